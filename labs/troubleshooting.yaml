# yaml-language-server: $schema=lab.schema.json
#
# Four services that do not start, each for another reason. The learner gets no commands.
name: troubleshooting
description:
  en: Four services do not start. Find out why, and repair them.
  fr: Quatre services ne démarrent pas. Trouvez pourquoi, et réparez-les.
lesson:
  title: {en: "Why does my service not start?", fr: "Pourquoi mon service ne démarre-t-il pas ?"}
  part: applications
  picture: diagrams/troubleshooting.svg
  order: 80
  level: intermediate
  duration: 25m
  restartable: true
  goals:
    en: |
      * Read the state of a task, and know where to look next.
      * Repair a service without removing it.
    fr: |
      * Lire l'état d'une tâche, et savoir où chercher ensuite.
      * Réparer un service sans le supprimer.
  summary:
    en: |
      Begin with `docker service ps --no-trunc NAME`:

      | state | meaning | look at |
      |---|---|---|
      | Pending | no node fits | constraints, reservations, ports |
      | Rejected | the node cannot create the container | image, mounts |
      | Failed | the program has ended | `docker service logs` |
    fr: |
      Commencez par `docker service ps --no-trunc NOM` :

      | état | signification | à examiner |
      |---|---|---|
      | Pending | aucun nœud ne convient | contraintes, réservations, ports |
      | Rejected | le nœud ne peut pas créer le conteneur | image, montages |
      | Failed | le programme s'est arrêté | `docker service logs` |

standIns: true
defaults: {memory: 768}
managers: 1
workers: {count: 1, labels: {zone: north}}

steps:
  - name: create front
    on: manager-1
    run: docker service create --detach --no-resolve-image --name front --replicas 2 swarmlab/shop:two

  - name: a wrong image
    text:
      en: |
        # front
        A task passes through several states, and the one in which it stops tells you where to look.

        ![A task is pending, then preparing, then running. It can wait for a node, be rejected, or fail](diagrams/troubleshooting.svg)

        `front` should run version 2 of the shop twice, but `docker service ls` shows `0/2`. Repair it.
      fr: |
        # front
        Une tâche passe par plusieurs états, et celui où elle s'arrête vous dit où chercher.

        ![Une tâche est en attente, puis en préparation, puis en marche. Elle peut attendre un nœud, être rejetée, ou échouer](diagrams/troubleshooting.svg)

        `front` devrait faire tourner deux fois la version 2 de la boutique, mais `docker service ls` affiche `0/2`. Réparez-le.
    hint:
      en: ["`docker service ps --no-trunc front` shows the tasks, and their whole errors.", "The image is called `swarmlab/shop:2`."]
      fr: ["`docker service ps --no-trunc front` montre les tâches, et leurs erreurs en entier.", "L'image s'appelle `swarmlab/shop:2`."]
    on: manager-1
    run: docker service update --detach --image swarmlab/shop:2 front
    check:
      - on: manager-1
        run: docker service inspect --format '{{.Spec.Mode.Replicated.Replicas}}' front
        expect: {stdout: "2"}
        missing: {en: "The shop needs `front` with two replicas. Fewer are no repair.", fr: "La boutique a besoin de `front` avec deux répliques. En retirer ne répare rien."}
      - service: front
        image: swarmlab/shop:2
        missing: {en: "`front` does not run version 2 twice yet.", fr: "`front` ne fait pas encore tourner deux fois la version 2."}
    alternatives:
      - run: docker service rm front && docker service create --detach --name front --replicas 2 swarmlab/shop:2
        undo: docker service rm front && docker service create --detach --no-resolve-image --name front --replicas 2 swarmlab/shop:two
    mistakes:
      - {run: docker service scale --detach front=0, says: Fewer are no repair, undo: docker service scale --detach front=2}
    afterwards:
      en: "The tasks were **rejected**: no registry has the tag `two`. The swarm accepts such a service, because the image may still appear."
      fr: "Les tâches étaient **rejetées** : aucun registre n'a le tag `two`. Le swarm accepte un tel service, car l'image peut encore apparaître."

  - name: create cart
    on: manager-1
    run: docker service create --detach --name cart --constraint node.labels.zone==nord swarmlab/shop:2

  - name: an impossible constraint
    text:
      en: |
        # cart
        `cart` may only run in the northern zone. It runs nowhere. Repair it, and keep that rule.
      fr: |
        # cart
        `cart` ne doit tourner que dans la zone nord. Il ne tourne nulle part. Réparez-le, en gardant cette règle.
    hint:
      en: ["Its task is pending. What does it ask for? `docker service inspect --pretty cart`", "What does the worker offer? `docker node inspect --pretty worker-1`", "`--constraint-rm` and `--constraint-add` go into one update."]
      fr: ["Sa tâche est en attente. Que demande-t-elle ? `docker service inspect --pretty cart`", "Qu'offre le worker ? `docker node inspect --pretty worker-1`", "`--constraint-rm` et `--constraint-add` tiennent dans une même mise à jour."]
    on: manager-1
    run: docker service update --detach --constraint-rm node.labels.zone==nord --constraint-add node.labels.zone==north cart
    check:
      - on: manager-1
        run: docker service inspect --format '{{json .Spec.TaskTemplate.Placement}}' cart
        expect: {stdout: {pattern: 'node\.labels\.zone *=='}}
        missing: {en: "`cart` is no longer bound to a zone.", fr: "`cart` n'est plus lié à une zone."}
      - {service: cart, replicas: 1, missing: {en: "`cart` does not run yet.", fr: "`cart` ne tourne pas encore."}}
      - service: cart
        nodes: worker-1
        missing:
          en: "`cart` runs outside the northern zone. A new label does not move a machine there."
          fr: "`cart` tourne hors de la zone nord. Une nouvelle étiquette n'y déplace pas une machine."
    alternatives:
      - run: docker node update --label-add zone=nord worker-1
        undo: docker node update --label-add zone=north worker-1
    mistakes:
      - {run: docker node update --label-add zone=nord manager-1, says: outside the northern zone, undo: docker node update --label-rm zone manager-1}
      - {run: docker service update --detach --constraint-rm node.labels.zone==nord cart, says: no longer bound to a zone}
    afterwards:
      en: "The task was **pending**: it asked for `nord`, and the worker's label is `north`. The swarm waits for a fitting node for ever."
      fr: "La tâche était **en attente** : elle demandait `nord`, et l'étiquette du worker est `north`. Le swarm attend indéfiniment un nœud qui convienne."

  - name: create pay
    on: manager-1
    run: |-
      docker secret inspect password >/dev/null 2>&1 || openssl rand -hex 12 | docker secret create password -
      docker service create --detach --name pay --env PASSWORD_FILE=/run/secrets/password swarmlab/shop:2

  - name: a crash
    text:
      en: |
        # pay
        `pay` starts, and starts, and starts. Make it stay.
      fr: |
        # pay
        `pay` démarre, et redémarre, et redémarre encore. Faites-le tenir.
    hint:
      en: ["The swarm only knows the exit status. The program itself says more: `docker service logs pay`", "`docker secret ls`", "A service only gets the secrets that it asks for: `--secret-add`."]
      fr: ["Le swarm ne connaît que le code de sortie. Le programme en dit plus : `docker service logs pay`", "`docker secret ls`", "Un service ne reçoit que les secrets qu'il demande : `--secret-add`."]
    on: manager-1
    run: docker service update --detach --secret-add password pay
    check:
      - on: manager-1
        run: docker service inspect --format '{{json .Spec.TaskTemplate.ContainerSpec.Env}}' pay
        expect: {stdout: {contains: PASSWORD_FILE=/run/secrets/}}
        missing: {en: "`pay` needs its password. Without `PASSWORD_FILE` it only stops complaining.", fr: "`pay` a besoin de son mot de passe. Sans `PASSWORD_FILE`, il cesse seulement de se plaindre."}
      - {service: pay, replicas: 1, missing: {en: "`pay` does not stay up yet.", fr: "`pay` ne tient pas encore."}}
    alternatives:
      - run: docker service update --detach --secret-add source=password,target=pay --env-add PASSWORD_FILE=/run/secrets/pay pay
        undo: docker service update --detach --secret-rm password --env-add PASSWORD_FILE=/run/secrets/password pay
    mistakes:
      - run: docker service update --detach --env-rm PASSWORD_FILE pay
        says: only stops complaining
        undo: docker service update --detach --env-add PASSWORD_FILE=/run/secrets/password pay
    afterwards:
      en: "The tasks had **failed**: the program did not find a file, said so in its log, and ended."
      fr: "Les tâches avaient **échoué** : il manquait un fichier au programme, qui l'a dit dans son journal et s'est arrêté."

  - name: create search
    on: manager-1
    run: docker service create --detach --name search --replicas 3 --publish mode=host,published=8081,target=80 swarmlab/shop:2

  - name: a port in use
    text:
      en: |
        # search
        `search` should have three replicas behind port 8081. One of them never starts.
      fr: |
        # search
        `search` devrait avoir trois répliques derrière le port 8081. L'une d'elles ne démarre jamais.
    hint:
      en: ["How many nodes are there? And how is the port published? `docker service inspect --pretty search`", "In the mode `host`, each task takes the port of its node. In the mode `ingress`, all share it.", "`--publish-rm` needs the mode and the target port, as in `mode=host,target=80`."]
      fr: ["Combien y a-t-il de nœuds ? Et comment le port est-il publié ? `docker service inspect --pretty search`", "En mode `host`, chaque tâche occupe le port de son nœud. En mode `ingress`, toutes le partagent.", "`--publish-rm` attend le mode et le port cible, comme dans `mode=host,target=80`."]
    on: manager-1
    run: docker service update --detach --publish-rm mode=host,target=80 --publish-add 8081:80 search
    check:
      - on: manager-1
        run: docker service inspect --format '{{.Spec.Mode.Replicated.Replicas}}' search
        expect: {stdout: "3"}
        missing: {en: "The shop needs `search` with three replicas.", fr: "La boutique a besoin de `search` avec trois répliques."}
      - service: search
        ports: "8081:80"
        missing: {en: "`search` does not have three running tasks behind port 8081 yet.", fr: "`search` n'a pas encore trois tâches en marche derrière le port 8081."}
    alternatives:
      - run: docker service rm search && docker service create --detach --name search --replicas 3 --publish 8081:80 swarmlab/shop:2
        undo: docker service rm search && docker service create --detach --name search --replicas 3 --publish mode=host,published=8081,target=80 swarmlab/shop:2
    mistakes:
      - {run: docker service scale --detach search=2, says: needs `search` with three replicas, undo: docker service scale --detach search=3}
    afterwards:
      en: "The task was **pending**: each of the two nodes has only one port 8081."
      fr: "La tâche était **en attente** : chacun des deux nœuds n'a qu'un seul port 8081."

  - name: where to look first
    text:
      en: |
        # A question
        A service shows `0/1`, and `docker service logs` prints nothing. What is most likely?
      fr: |
        # Une question
        Un service affiche `0/1`, et `docker service logs` n'affiche rien. Qu'est-ce qui est le plus probable ?
    answers:
      - text: {en: Its container has never started., fr: Son conteneur n'a jamais démarré.}
        right: true
        why: {en: "Yes. Pending and rejected tasks have no log: ask `docker service ps --no-trunc`.", fr: "Oui. Les tâches en attente ou rejetées n'ont pas de journal : voyez `docker service ps --no-trunc`."}
      - text: {en: Its log is on another node., fr: Son journal est sur un autre nœud.}
        why: {en: "No. `docker service logs` collects the logs of all nodes.", fr: "Non. `docker service logs` rassemble les journaux de tous les nœuds."}
      - text: {en: The swarm deletes the logs of failed tasks at once., fr: Le swarm efface aussitôt les journaux des tâches en échec.}
        why: {en: "No. You have read those of `pay`.", fr: "Non. Vous avez lu ceux de `pay`."}
