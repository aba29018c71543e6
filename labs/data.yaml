# yaml-language-server: $schema=lab.schema.json
#
# A volume stays on its node. Then a config, the rotation of a secret, and a template.
name: data
description:
  en: Volumes that stay behind, configs, a new password, and templates.
  fr: Des volumes qui restent sur place, des configs, un nouveau mot de passe, et des modèles.
lesson:
  title: {en: "Data, configs and secrets", fr: "Données, configs et secrets"}
  part: applications
  picture: diagrams/data.svg
  order: 60
  level: intermediate
  duration: 30m
  restartable: true
  goals:
    en: |
      * Find out where the data of a service is.
      * Give a service a file, and replace a password.
      * Tell each task something about itself.
    fr: |
      * Savoir où sont les données d'un service.
      * Fournir un fichier à un service, et remplacer un mot de passe.
      * Donner à chaque tâche une information sur elle-même.
  summary:
    en: |
      * A local **volume** belongs to one node. Bind its service to that node, or use storage that all nodes share.
      * **Configs** and **secrets** belong to the swarm, and follow the tasks.
      * They never change: create a new one, and mount it under the same file name.
    fr: |
      * Un **volume** local appartient à un nœud. Liez son service à ce nœud, ou utilisez un stockage partagé par tous.
      * Les **configs** et les **secrets** appartiennent au swarm, et suivent les tâches.
      * Ils ne changent jamais : créez-en un nouveau, et montez-le sous le même nom de fichier.

standIns: true
defaults: {memory: 768}
managers: 1
workers: 1

steps:
  - name: create the shop
    on: manager-1
    run: docker service create --detach --name shop --publish 8080:80 --constraint node.hostname==worker-1 swarmlab/shop:2

  - name: add a volume
    text:
      en: |
        # A place for orders
        What a container writes ends with it. A **volume** lasts.

        ![Each node has a volume of its own. Configs and secrets come from the manager](diagrams/data.svg)

        The service `shop` runs on `worker-1`. Give it the volume `orders`, at `/data`.
      fr: |
        # Une place pour les commandes
        Ce qu'un conteneur écrit disparaît avec lui. Un **volume** dure.

        ![Chaque nœud a son propre volume. Les configs et les secrets viennent du manager](diagrams/data.svg)

        Le service `shop` tourne sur `worker-1`. Donnez-lui le volume `orders`, monté sur `/data`.
    hint:
      en: ["Services have no `-v`. Look for `--mount-add` in `docker service update --help`.", "Its value has the form `source=…,target=…`."]
      fr: ["Les services n'ont pas de `-v`. Cherchez `--mount-add` dans `docker service update --help`.", "Sa valeur a la forme `source=…,target=…`."]
    on: manager-1
    run: docker service update --detach --mount-add source=orders,target=/data shop
    check:
      - on: manager-1
        run: docker service inspect --format '{{range .Spec.TaskTemplate.ContainerSpec.Mounts}}{{.Source}}:{{.Target}} {{end}}' shop
        expect: {stdout: {contains: "orders:/data "}}
        missing: {en: "`shop` has no volume `orders` at `/data`.", fr: "`shop` n'a pas de volume `orders` sur `/data`."}
      - &runs {service: shop}
    alternatives:
      - run: docker service update --detach --mount-add type=volume,src=orders,dst=/data shop
        undo: docker service update --detach --mount-rm /data shop
    mistakes:
      - {run: docker volume create orders, says: has no volume `orders`}

  - name: take an order
    text:
      en: |
        # The first order
        Write an order into the volume, through the container on `worker-1`:

        ${run}

        Then look at http://${machine.manager-1.ip}:8080/.
      fr: |
        # Le premier achat
        Écrivez une commande client dans le volume, en passant par le conteneur de `worker-1` :

        ${run}

        Regardez ensuite http://${machine.manager-1.ip}:8080/.
    on: worker-1
    run: docker exec $(docker ps --quiet --filter name=shop) sh -c 'echo 3 books >/data/orders'
    check: &has-orders
      expect: {http: {url: "http://${machine.manager-1.ip}:8080/", pattern: '^orders: (?!none)\S', timeout: 5s}}
      missing:
        en: The shop shows no orders. Its container and its volume are on one node only.
        fr: La boutique n'affiche aucune commande. Son conteneur et son volume ne sont que sur un seul nœud.
    accepts:
      - "'echo 4 books >/data/orders' for 'echo 3 books >/data/orders'"
    mistakes:
      - {on: manager-1, run: "docker run --rm -v orders:/data busybox sh -c 'echo 3 books >/data/orders'", says: on one node only, undo: docker volume rm orders}

  - name: what a move does to a volume
    text:
      en: |
        # A question
        The task of `shop` moves to another node. What does it find in `/data`?
      fr: |
        # Une question
        La tâche de `shop` part sur un autre nœud. Que trouve-t-elle dans `/data` ?
    answers:
      - text: {en: The orders., fr: Les commandes.}
        why: {en: "No. The swarm copies no data between nodes.", fr: "Non. Le swarm ne copie aucune donnée entre les nœuds."}
      - text: {en: An empty volume., fr: Un volume vide.}
        right: true
        why: {en: "Yes. The other node creates a volume of that name, without a warning.", fr: "Oui. L'autre nœud crée un volume de ce nom, sans prévenir."}
      - text: {en: "Nothing: it does not start.", fr: "Rien : elle ne démarre pas."}
        why: {en: "No. It would be safer if it were so.", fr: "Non. Ce serait pourtant plus sûr."}

  - name: somebody moves the shop
    on: manager-1
    run: docker service update --constraint-rm node.hostname==worker-1 --constraint-add node.hostname==manager-1 shop
    timeout: 1m

  - name: the orders are gone
    proof: true
    until: 1m
    expect: {http: {url: "http://${machine.manager-1.ip}:8080/", contains: "orders: none"}}

  - name: bring the orders back
    text:
      en: |
        # Where are the orders?
        A colleague has just moved the service, and http://${machine.manager-1.ip}:8080/ shows no orders any more. Bring them back.
      fr: |
        # Où sont les commandes ?
        Un collègue vient de déplacer le service, et http://${machine.manager-1.ip}:8080/ n'affiche plus de commandes. Faites-les revenir.
    hint:
      en: ["Nothing is lost: `docker volume ls` on `worker-1`.", "Replace the constraint of the service, or roll the last update back."]
      fr: ["Rien n'est perdu : `docker volume ls` sur `worker-1`.", "Remplacez la contrainte du service, ou annulez la dernière mise à jour."]
    on: manager-1
    run: docker service update --detach --constraint-rm node.hostname==manager-1 --constraint-add node.hostname==worker-1 shop
    check: [*runs, *has-orders, {service: shop, nodes: worker-1}]
    alternatives:
      - run: docker service rollback --detach shop
        undo: docker service rollback --detach shop
    mistakes:
      - run: docker service update --detach --constraint-add node.hostname==worker-1 shop
        says: no suitable node

  - name: a config
    files:
      message.txt: |
        Open on Sundays
    text:
      en: |
        # A file for every task
        The shop shows the file `/etc/shop/message`, if there is one. The swarm can bring such files to any node: they are **configs**.

        Create the config `message` from `message.txt` on `manager-1`, and give it to `shop` under that path.
      fr: |
        # Un fichier pour chaque tâche
        La boutique affiche le fichier `/etc/shop/message`, s'il existe. Le swarm sait apporter de tels fichiers sur n'importe quel nœud :
        ce sont des **configs**.

        Créez la config `message` à partir de `message.txt` sur `manager-1`, et donnez-la à `shop` sous ce chemin.
    hint:
      en: ["`docker config create --help`", "`--config-add` takes `source=…,target=…`, as a mount does."]
      fr: ["`docker config create --help`", "`--config-add` accepte `source=…,target=…`, comme un montage."]
    on: manager-1
    run: |-
      docker config create message message.txt
      docker service update --detach --config-add source=message,target=/etc/shop/message shop
    check:
      - {on: manager-1, run: docker config inspect message, missing: {en: There is no config `message` yet., fr: Il n'y a pas encore de config `message`.}}
      - *runs
      - expect: {http: {url: "http://${machine.manager-1.ip}:8080/", contains: "message: Open on Sundays", timeout: 5s}}
        missing:
          en: The config exists, but `shop` does not have it at `/etc/shop/message`.
          fr: La config existe, mais `shop` ne l'a pas sous `/etc/shop/message`.
    alternatives:
      - run: docker config create message - <message.txt && docker service update --detach --config-add src=message,target=/etc/shop/message,mode=0444 shop
        undo: docker service update --detach --config-rm message shop && docker config rm message
    mistakes:
      - {run: docker config create message message.txt, says: does not have it at, undo: docker config rm message}

  - name: the shop gets a password
    on: manager-1
    run: |-
      docker secret inspect password-1 >/dev/null 2>&1 || echo tomato | docker secret create password-1 -
      docker service update --detach --secret-add source=password-1,target=password --env-add PASSWORD_FILE=/run/secrets/password shop
      openssl rand -hex 12 >new-password.txt

  - name: rotate a secret
    text:
      en: |
        # A new password
        A **secret** is like a config, but only its tasks can read it. The shop now reads the secret `password-1` from
        `/run/secrets/password`. That password is too short, but a secret cannot be changed.

        Create `password-2` from `new-password.txt`, let the shop find it in the same place, and remove the old secret.
      fr: |
        # Un nouveau mot de passe
        Un **secret** ressemble à une config, mais seules ses tâches peuvent le lire.
        La boutique lit maintenant le secret `password-1` dans `/run/secrets/password`. Ce mot de passe est trop court, mais un secret ne
        se modifie pas.

        Créez `password-2` à partir de `new-password.txt`, faites en sorte que la boutique le trouve au même endroit, et supprimez l'ancien.
    hint:
      en: ["`--secret-rm` and `--secret-add` go into one update.", "`source=` is the name of the secret, `target=` that of the file."]
      fr: ["`--secret-rm` et `--secret-add` tiennent dans une même mise à jour.", "`source=` est le nom du secret, `target=` celui du fichier."]
    on: manager-1
    run: |-
      docker secret create password-2 new-password.txt
      docker service update --secret-rm password-1 --secret-add source=password-2,target=password shop
      docker secret rm password-1
    check:
      - {on: manager-1, run: docker secret inspect password-2, missing: {en: There is no secret `password-2` yet., fr: Il n'y a pas encore de secret `password-2`.}}
      - on: manager-1
        run: docker service inspect --format '{{range .Spec.TaskTemplate.ContainerSpec.Secrets}}{{.SecretName}}:{{.File.Name}} {{end}}' shop
        expect: {stdout: {pattern: 'password-2:(/run/secrets/)?password '}}
        missing:
          en: "`shop` does not get `password-2` as the file `password`. Its secrets and their files: `${output}`"
          fr: "`shop` ne reçoit pas `password-2` sous le nom de fichier `password`. Ses secrets et leurs fichiers : `${output}`"
      - *runs
      - expect: {http: {url: "http://${machine.manager-1.ip}:8080/", contains: "password: 24 characters", timeout: 5s}}
        missing: {en: The shop's password is not the one from `new-password.txt`., fr: Le mot de passe de la boutique n'est pas celui de `new-password.txt`.}
      - on: manager-1
        run: docker secret ls
        expect: {stdout: {lacks: password-1}}
        missing: {en: The swarm still keeps `password-1`., fr: Le swarm garde toujours `password-1`.}
    alternatives:
      - run: |-
          docker secret create password-2 - <new-password.txt
          docker service update --secret-rm password-1 --secret-add src=password-2,target=/run/secrets/password shop
          docker secret rm password-1
    mistakes:
      - {run: docker secret create password-2 new-password.txt, says: "`password-1:password", undo: docker secret rm password-2}

  - name: a template
    text:
      en: |
        # Where am I?
        The shop also shows its variable `MESSAGE`. The swarm fills in **templates** such as `{{.Task.Slot}}` or `{{.Node.Hostname}}` for
        each task. Let `MESSAGE` name the node, wherever the task runs.
      fr: |
        # Où suis-je ?
        La boutique affiche aussi sa variable `MESSAGE`. Le swarm remplit pour chaque tâche des **modèles** (templates) comme
        `{{.Task.Slot}}` ou `{{.Node.Hostname}}`. Faites en sorte que `MESSAGE` nomme le nœud, où que tourne la tâche.
    hint: {en: "`--env-add`, with the value in single quotes.", fr: "`--env-add`, avec la valeur entre apostrophes."}
    on: manager-1
    run: docker service update --detach --env-add 'MESSAGE={{.Node.Hostname}}' shop
    check:
      - on: manager-1
        run: docker service inspect --format '{{json .Spec.TaskTemplate.ContainerSpec.Env}}' shop
        expect: {stdout: {pattern: 'MESSAGE=[^"]*\{\{ *\.Node\.Hostname'}}
        missing:
          en: "`MESSAGE` contains no template for the node's name. The variables are `${output}`."
          fr: "`MESSAGE` ne contient pas de modèle pour le nom du nœud. Les variables sont `${output}`."
      - *runs
    alternatives:
      - run: docker service update --detach --env-add 'MESSAGE=task {{.Task.Slot}} on {{ .Node.Hostname }}' shop
        undo: docker service update --detach --env-rm MESSAGE shop
    accepts:
      - "'MESSAGE={{.Node.Hostname}}'x for 'MESSAGE={{.Node.Hostname}}'"
    mistakes:
      - {run: docker service update --detach --env-add "MESSAGE=$(hostname)" shop, says: MESSAGE=manager-1}

  - name: the task names its node
    proof: true
    until: 1m
    expect: {http: {url: "http://${machine.manager-1.ip}:8080/", contains: ["message: worker-1", "password: 24 characters"]}}
