# yaml-language-server: $schema=lab.schema.json
#
# A fragile stack is mended, one finding of lab try --survive after the other. Tests/EndToEnd/Survival/test_project.py proves these findings, and
# that the solutions pass all trials.
name: project
description:
  en: Make a fragile stack survive crashes, maintenance and a broken release.
  fr: Rendre une stack fragile résistante aux plantages, à la maintenance et à une version défectueuse.
lesson:
  title: {en: "Project: a resilient stack", fr: "Projet : une stack résiliente"}
  part: practice
  picture: diagrams/project.svg
  order: 310
  level: advanced
  duration: 60m
  restartable: true
  goals:
    en: |
      The stack in `shop.yml` works, as long as nothing goes wrong. Prepare it for production:

      * Recover from crashes, without losing an order.
      * Keep the data when a node is drained.
      * Roll back a broken release automatically.
      * Test the result with `lab try --survive`.
    fr: |
      La stack de `shop.yml` fonctionne, tant que tout va bien. Préparez-la pour la production :

      * Repartir après un plantage, sans perdre de commande.
      * Conserver les données quand un nœud passe en `drain`.
      * Annuler automatiquement une version défectueuse.
      * Valider le résultat avec `lab try --survive`.
  summary:
    en: |
      A stack that runs is not yet a stack that recovers. Ask four questions about each of your services:

      * Does its **restart policy** always bring it back?
      * Is a write **on the disk** before it is confirmed?
      * Does a **constraint** keep it with its local volume?
      * Do a **health check** and a **rollback** stop a broken release?

      `lab try compose.yaml --survive` tests the answers. Run it on your own stack, and in your CI.
    fr: |
      Une stack qui tourne n'est pas forcément une stack qui se rétablit. Posez-vous quatre questions pour chaque service :

      * Sa **politique de redémarrage** le relance-t-elle toujours ?
      * Une écriture est-elle **sur le disque** avant d'être confirmée ?
      * Une **contrainte** le retient-elle près de son volume local ?
      * Un **health check** et un **rollback** arrêtent-ils une version défectueuse ?

      `lab try compose.yaml --survive` vérifie vos réponses. Lancez-le sur votre propre stack, et dans votre CI.

standIns: true
defaults: {memory: 768}
managers: 1
workers: {count: 1, labels: {storage: ssd}}

steps:
  - name: a crash of web
    files:
      shop.yml: |
        version: "3.8"
        volumes:
          orders:
        services:
          db:
            image: swarmlab/valkey:1
            working_dir: /data
            volumes: ["orders:/data"]
            deploy:
              replicas: 1
          web:
            image: swarmlab/shop:1
            ports: ["8080:80"]
            deploy:
              replicas: 2
              restart_policy: {condition: none}
    text:
      en: |
        # Recover from a crash
        You inherit `shop.yml`, with the shop `web` and the database `db`. Before it goes into production, Swarmlab's command
        `lab try --survive` has put it through **trials**, each of which is one update or one fault. Every exercise begins with a trial
        that the stack has failed.

        ![The trials update the stack, kill its tasks, and cut the power of its nodes](diagrams/project.svg)

        **Trial `kill`:** a task of `web` was killed, and never came back. After a second crash, the shop would be closed.

        Whether the swarm replaces a task depends on `restart_policy`, under `deploy`. Its `condition` is `any`, `on-failure` or `none`,
        and `max_attempts` makes the swarm give up after that many restarts. Without a policy, the swarm always restarts.

        Edit the file with `nano shop.yml`, and apply it with `docker stack deploy -c FILE STACK`.
      fr: |
        # Repartir après un plantage
        Vous héritez de `shop.yml`, avec la boutique `web` et la base de données `db`. Avant la mise en production, la commande
        `lab try --survive` de Swarmlab lui a fait subir des **épreuves** : une mise à jour ou une panne à chaque fois. Chaque exercice part
        d'une épreuve à laquelle la stack a échoué.

        ![Les épreuves mettent la stack à jour, tuent ses tâches, et coupent le courant de ses nœuds](diagrams/project.svg)

        **Épreuve `kill` :** une tâche de `web` a été tuée, et n'a jamais été remplacée. Un second plantage fermerait la boutique.

        Le remplacement d'une tâche dépend de `restart_policy`, sous `deploy`. Sa `condition` vaut `any`, `on-failure` ou `none`, et
        `max_attempts` fixe le nombre de redémarrages avant abandon. Sans ce bloc, le swarm relance toujours.

        Modifiez le fichier avec `nano shop.yml`, puis appliquez-le avec `docker stack deploy -c FICHIER STACK`.
    task:
      en: |
        Change `shop.yml` on `manager-1` so that the swarm replaces a crashed task of `web`, however often that happens. Deploy the file as
        the stack `shop`. `web` must run with 2 replicas and its port 80 published as 8080, and `db` with 1 replica.
      fr: |
        Modifiez `shop.yml` sur `manager-1` pour que le swarm remplace toute tâche de `web` qui plante, aussi souvent qu'il le faut.
        Déployez ce fichier sous le nom de stack `shop`. `web` doit tourner avec 2 répliques et son port 80 publié sur le port 8080, et `db`
        avec 1 réplique.
    hint:
      en: ["Read the last line of `shop.yml`.", "The default policy is the right one here. The lesson `deploy-settings` explains it."]
      fr: ["Lisez la dernière ligne de `shop.yml`.", "La politique par défaut convient ici. La leçon `deploy-settings` la présente."]
    on: manager-1
    run: |-
      sed -i /restart_policy/d shop.yml
      docker stack deploy -c shop.yml shop
    check:
      - &valid
        on: manager-1
        run: docker stack config -c shop.yml >/dev/null
        missing: {en: "Docker cannot read `shop.yml`: `${output}`", fr: "Docker ne peut pas lire `shop.yml` : `${output}`"}
      - &web-exists {service: shop_web, specOnly: true}
      - &db-exists {service: shop_db, specOnly: true}
      # With this, the other checks only have to examine the services.
      - &deployed
        on: manager-1
        run: >-
          jq -r "$(cat)" --slurpfile file <(docker compose -f shop.yml config --format json 2>/dev/null)
          <(docker service inspect shop_db shop_web)
        input: |
          def words: [.] | flatten | map(select(. != null) | gsub("[$]+"; "$"));
          .[].Spec | (.Name | ltrimstr("shop_")) as $name | $file[0].services[$name] as $f | .TaskTemplate as $t
          | {
              restart_policy: [
                ($f.deploy.restart_policy | [.condition == "none", .max_attempts // 0]),
                ($t.RestartPolicy | [.Condition == "none", .MaxAttempts // 0])
              ],
              command: [[$f.entrypoint, $f.command], ($t.ContainerSpec | [.Command, .Args])] | map(words),
              constraints: [$f.deploy.placement.constraints, $t.Placement.Constraints] | map(words | sort),
              update_config: [$f.deploy.update_config.failure_action, .UpdateConfig.FailureAction] | map(. == "rollback"),
              healthcheck: [$f.healthcheck.test, $t.ContainerSpec.Healthcheck.Test] | map(words)
            }
          | to_entries[] | select(.value[0] != .value[1]) | "\($name): \(.key)"
        expect: {stdout: {lines: 0}}
        missing:
          en: "`shop.yml` and the deployed stack differ in `${output}`. Make each change in the file, and deploy it."
          fr: "`shop.yml` et la stack déployée diffèrent sur `${output}`. Faites chaque modification dans le fichier, puis déployez-le."
      - &restarts
        on: manager-1
        run: &web-spec jq -e "$(cat)" <(docker service inspect --format '{{json .Spec}}' shop_web)
        input: .TaskTemplate.RestartPolicy | .Condition != "none" and (.MaxAttempts // 0) == 0
        missing:
          en: With its restart policy, the swarm would give up on a task of `web` that keeps crashing.
          fr: Avec sa politique de redémarrage, le swarm abandonnerait une tâche de `web` qui plante à répétition.
      - &web {service: shop_web, replicas: 2, ports: "8080:80"}
      - &db {service: shop_db, replicas: 1}
    alternatives:
      - run: "sed -i 's/condition: none/condition: on-failure, delay: 1s/' shop.yml && docker stack deploy -c shop.yml shop"
        undo: "sed -i 's/condition: on-failure, delay: 1s/condition: none/' shop.yml"
    mistakes:
      - run: "sed -i 's/condition: none/max_attempts: 3/' shop.yml && docker stack deploy -c shop.yml shop"
        says: would give up on a task of `web`
      - {run: docker service update --detach --restart-max-attempts 0 shop_web, says: "differ in `web: restart_policy`"}
    afterwards:
      en: |
        The stack runs, and the swarm will now restore both replicas of `web` after any crash:

        ```bash
        docker stack services shop
        ```

        ```text
        NAME      MODE        REPLICAS
        shop_db   replicated  1/1
        shop_web  replicated  2/2
        ```

        The fragile file would have printed the same. That is why such a mistake reaches production: it only shows at the first crash, as a
        `1/2` that stays.

        `condition: none` and `max_attempts` are meant for programs that must not be repeated. A server should always be restarted.
        `any` is the safest choice, because `on-failure` does not replace a task that ends with the status 0.
      fr: |
        La stack tourne, et le swarm rétablira désormais les deux répliques de `web` après chaque plantage :

        ```bash
        docker stack services shop
        ```

        ```text
        NAME      MODE        REPLICAS
        shop_db   replicated  1/1
        shop_web  replicated  2/2
        ```

        Le fichier d'origine aurait donné le même affichage. C'est ainsi qu'une telle erreur arrive en production : elle ne se voit qu'au
        premier plantage, sous la forme d'un `1/2` qui ne remonte plus.

        `condition: none` et `max_attempts` sont faits pour les programmes à ne pas rejouer. Un serveur doit toujours être relancé.
        `any` est le choix le plus sûr, car `on-failure` ne remplace pas une tâche qui se termine avec le code 0.

  - name: a crash of db
    text:
      en: |
        # Durable writes
        **Trial `kill`:** `db` came back after its crash, on the same node and with the same volume. But orders that it had confirmed were
        missing.

        A volume only keeps what a program writes to it. Valkey holds its data in memory, and by default saves a snapshot only now and
        then. Two options of `valkey-server` change that:

        * `--appendonly yes` adds each write to a file.
        * `--appendfsync` says when that file is forced onto the disk: `no` leaves it to Linux, `everysec` does it once a second, and
          `always` before each confirmation.

        In a stack file, the key `command` replaces the command of the image. It stands beside `image`, and begins with the name of the
        program:

        ```yaml
        cache:
          image: swarmlab/valkey:1
          command: valkey-server --maxmemory 64mb
        ```
      fr: |
        # Des écritures durables
        **Épreuve `kill` :** `db` est reparti après son plantage, sur le même nœud et avec le même volume. Pourtant, il manquait des
        commandes qu'il avait confirmées.

        Un volume ne conserve que ce que le programme y écrit. Or Valkey garde ses données en mémoire, et n'enregistre par défaut qu'un
        snapshot de temps en temps. Deux options de `valkey-server` y remédient :

        * `--appendonly yes` ajoute chaque écriture à un fichier.
        * `--appendfsync` indique quand forcer ce fichier sur le disque : `no` laisse faire Linux, `everysec` le fait chaque seconde, et
          `always` avant chaque confirmation.

        Dans un fichier de stack, la clé `command` remplace la commande de l'image. Elle se place au niveau d'`image`, et commence par le
        nom du programme :

        ```yaml
        cache:
          image: swarmlab/valkey:1
          command: valkey-server --maxmemory 64mb
        ```
    task:
      en: |
        Change `shop.yml` so that the Valkey server `db` confirms a write only when it is on the disk, in the volume `orders`. Not even a
        power failure may lose it. Deploy the stack `shop`. `db` must run with 1 replica, and `web` must still be restarted after any crash.
      fr: |
        Modifiez `shop.yml` pour que le serveur Valkey `db` ne confirme une écriture qu'une fois celle-ci sur le disque, dans le volume
        `orders`. Même une coupure de courant ne doit pas l'effacer. Déployez la stack `shop`. `db` doit tourner avec 1 réplique, et `web`
        toujours redémarrer après un plantage.
    hint:
      en: ["`db` needs a `command` with both options. The lesson `durability` explains them.", "`everysec` can lose the last second."]
      fr: ["Donnez à `db` une clé `command` avec les deux options, vues dans la leçon `durability`.", "`everysec` peut perdre une seconde."]
    on: manager-1
    run: |-
      sed -i '/working_dir/a\    command: valkey-server --appendonly yes --appendfsync always' shop.yml
      docker stack deploy -c shop.yml shop
    check:
      - *valid
      - *web-exists
      - *db-exists
      - *deployed
      - *db
      - &appends
        on: manager-1
        # Runs the input in the container of db, on whichever node that is.
        run: &in-db |-
          node=$(docker service ps --filter desired-state=running --format '{{.Node}}' shop_db | tail -n 1)
          ssh "$node" 'docker exec -i $(docker ps -lq --filter status=running --filter label=com.docker.swarm.service.name=shop_db) sh'
        input: valkey-cli config get appendonly appendfsync
        expect: {stdout: {pattern: ['^yes$', '^always$']}}
        missing:
          en: The running `db` does not wait for the disk before it confirms a write.
          fr: Le serveur `db` en cours d'exécution n'attend pas le disque pour confirmer une écriture.
      - on: manager-1
        run: *in-db
        input: valkey-cli info commandstats
        expect: {stdout: {lacks: "config|set"}}
        missing:
          en: The running `db` was changed with `CONFIG SET`, which its next task would forget. It has to start with the right settings.
          fr: "`db` a été modifié par `CONFIG SET`, ce que sa prochaine tâche oublierait. Il doit démarrer avec les bons réglages."
      - &in-volume
        on: manager-1
        run: *in-db
        input: |
          folder=$(valkey-cli config get dir | tail -n 1)
          echo "$folder"
          awk -v folder="$folder/" '$4 ~ /orders\/_data$/ && index(folder, $5 "/") == 1 { found = 1 } END { exit !found }' /proc/1/mountinfo
        missing:
          en: "`db` writes its files to `${output}`, which is not in the volume `orders`."
          fr: "`db` écrit ses fichiers dans `${output}`, hors du volume `orders`."
      - *restarts
    alternatives:
      - run: |-
          cp shop.yml shop.yml.bak
          printf 'appendonly yes\nappendfsync always\n' >valkey.conf
          sed -i '/working_dir/a\    command: [valkey-server, /valkey]\n    configs: [valkey]' shop.yml
          echo 'configs: {valkey: {file: valkey.conf}}' >>shop.yml
          docker stack deploy -c shop.yml shop
        undo: mv shop.yml.bak shop.yml
    mistakes:
      - run: |-
          sed -i '/working_dir/a\    command: valkey-server --appendonly yes --appendfsync always --dir /tmp' shop.yml
          docker stack deploy -c shop.yml shop
        says: writes its files to `/tmp`
        undo: sed -i /command/d shop.yml
      - run: |-
          sed -i '/working_dir/a\    command: valkey-server --appendonly yes' shop.yml
          docker stack deploy -c shop.yml shop
        says: does not wait for the disk
      - run: |-
          node=$(docker service ps --filter desired-state=running --format '{{.Node}}' shop_db)
          ssh "$node" 'docker exec $(docker ps -q --filter name=shop_db) valkey-cli config set appendfsync always'
        says: was changed with `CONFIG SET`
        undo: sed -i /command/d shop.yml
    afterwards:
      en: |
        The swarm has replaced the task of `db`. Its log shows that the new server keeps an append-only file, or AOF:

        ```bash
        docker service logs --raw shop_db | grep AOF
        ```

        ```text
        * Creating AOF incr file appendonly.aof.1.incr.aof
        ```

        After a crash, Valkey replays this file, and so has every order that it has confirmed.

        Each write now waits for the disk, which makes it slower. That is the right choice for orders. A cache, whose content can be
        computed again, does not need it.
      fr: |
        Le swarm a remplacé la tâche de `db`. Son log montre que le nouveau serveur tient un journal des écritures, appelé AOF :

        ```bash
        docker service logs --raw shop_db | grep AOF
        ```

        ```text
        * Creating AOF incr file appendonly.aof.1.incr.aof
        ```

        Après un plantage, Valkey rejoue ce journal, et retrouve toutes les commandes qu'il a confirmées.

        Chaque écriture attend désormais le disque, ce qui la ralentit. C'est le bon choix pour des commandes de clients. Un cache, dont le
        contenu peut se recalculer, s'en passe très bien.

  - name: a drained node
    text:
      en: |
        # Keep the data during a drain
        **Trial `drain`:** the node of `db` was drained for maintenance. The swarm started `db` on another node, where it had no orders.

        A local volume belongs to one node. On any other, Docker creates an empty volume of the same name, without a warning. The database
        looks healthy, and takes new orders into a second set of data.

        ![db moves to another node and gets an empty volume, while its data stays behind](diagrams/project-drain.svg)

        It is better that `db` waits for its node. A **constraint** achieves that, if only this node can ever meet it. In a stack file,
        constraints are a list under `placement`:

        ```yaml
        deploy:
          placement:
            constraints:
              - node.labels.zone == north
        ```

        The shop has no orders yet, so you can still choose the node.
      fr: |
        # Conserver les données lors d'un drain
        **Épreuve `drain` :** le nœud de `db` a été vidé pour une maintenance. Le swarm a relancé `db` sur un autre nœud, où il n'avait plus
        aucune commande.

        Un volume local appartient à un nœud. Partout ailleurs, Docker crée sans prévenir un volume vide du même nom. La base semble en
        bonne santé, et range les nouvelles commandes dans un second jeu de données.

        ![db change de nœud et reçoit un volume vide, tandis que ses données restent sur place](diagrams/project-drain.svg)

        Mieux vaut que `db` attende son nœud. Il suffit d'une **contrainte** que lui seul puisse satisfaire. Dans un fichier de stack, les
        contraintes forment une liste sous `placement` :

        ```yaml
        deploy:
          placement:
            constraints:
              - node.labels.zone == north
        ```

        La boutique n'a encore rien vendu : il est encore temps de choisir ce nœud.
    task:
      en: |
        `worker-1` is the only node with the label `storage=ssd`. Change `shop.yml` so that the one replica of `db` runs there, and can
        never move, even if more workers join. Deploy the stack `shop`. Keep the durable writes of `db` and the restarts of `web`.
      fr: |
        `worker-1` est le seul nœud à porter le label `storage=ssd`. Modifiez `shop.yml` pour que l'unique réplique de `db` y tourne et ne
        puisse jamais en partir, même si d'autres workers arrivent. Déployez la stack `shop`. Conservez les écritures durables de `db` et
        les redémarrages de `web`.
    hint:
      en: ["`placement:` is indented as far as the `replicas:` of `db`.", "The constraint is `node.labels.storage == ssd`."]
      fr: ["`placement:` s'aligne sur le `replicas:` de `db`.", "La contrainte est `node.labels.storage == ssd`."]
    on: manager-1
    run: |-
      sed -i '/replicas: 1/a\      placement: {constraints: [node.labels.storage == ssd]}' shop.yml
      docker stack deploy -c shop.yml shop
    check:
      - *valid
      - *web-exists
      - *db-exists
      - *deployed
      - &bound
        on: manager-1
        run: &db-spec jq -e "$(cat)" <(docker service inspect --format '{{json .Spec}}' shop_db)
        input: any(.TaskTemplate.Placement.Constraints[]?; test("^ *node[.](labels[.][^=! ]+|hostname|id) *=="; "i"))
        missing: {en: "`db` can still move to another node.", fr: "`db` peut encore changer de nœud."}
      - &db-placed {service: shop_db, replicas: 1, nodes: worker-1}
      - *appends
      - *in-volume
      - *restarts
    alternatives:
      - run: |-
          sed -i '/replicas: 1/a\      placement: {constraints: ["node.hostname==worker-1"]}' shop.yml
          docker stack deploy -c shop.yml shop
        undo: sed -i /placement/d shop.yml && docker stack deploy -c shop.yml shop
    mistakes:
      - run: |-
          sed -i '/replicas: 1/a\      placement: {constraints: [node.role == worker]}' shop.yml
          docker stack deploy -c shop.yml shop
        says: can still move
        undo: sed -i /placement/d shop.yml
    afterwards:
      en: |
        `db` runs on `worker-1`, and the scheduler has no other choice any more:

        ```bash
        docker service ps shop_db
        ```

        ```text
        NAME       NODE      DESIRED STATE
        shop_db.1  worker-1  Running
        ```

        If you drain that node now, the new task stays `Pending` until the node is active again, and then finds its data.

        You have traded availability for safety: the database is away while its node is. To have both, you need storage that all nodes
        share, or a database that replicates itself.
      fr: |
        `db` tourne sur `worker-1`, et le scheduler n'a plus d'autre choix :

        ```bash
        docker service ps shop_db
        ```

        ```text
        NAME       NODE      DESIRED STATE
        shop_db.1  worker-1  Running
        ```

        Si vous passez maintenant ce nœud en `drain`, la nouvelle tâche reste `Pending` jusqu'à son retour, puis retrouve ses données.

        Vous avez préféré la sûreté des données à la disponibilité : la base est absente tant que son nœud l'est. Pour avoir les deux, il
        faut un stockage partagé entre les nœuds, ou une base qui se réplique elle-même.

  - name: a broken release
    text:
      en: |
        # Survive a broken release
        **Trial `release`:** each service got a broken version, and kept it. The new `db` did not start, so the swarm paused its update.
        The new `web` started but served nobody, and the swarm took that for a success.

        The swarm has to *notice* a failure, and to *react*. It notices a program that ends. For one that runs without working, it needs a
        **health check**: a command in the container whose exit status is not 0 when something is wrong. The reaction is the
        `failure_action` of `update_config`: `pause`, `continue` or `rollback`.

        ```yaml
        api:
          healthcheck:
            test: curl --fail http://127.0.0.1:3000/
            interval: 5s
          deploy:
            update_config:
              failure_action: pause
        ```

        The shop listens on port 80. It has no `curl`, but `wget -q -O /dev/null URL` fails on an error, too. Choose a short `interval`: a
        task has to fail three checks, and the default is 30 seconds. Test a release with `docker service update --image`.
      fr: |
        # Résister à une version défectueuse
        **Épreuve `release` :** chaque service a reçu une version défectueuse, et l'a gardée. Celle de `db` ne démarrait pas, et le swarm a
        suspendu la mise à jour. Celle de `web` démarrait sans servir personne, et le swarm y a vu un succès.

        Le swarm doit *détecter* l'échec, puis *réagir*. Il détecte un programme qui s'arrête. Pour celui qui tourne sans fonctionner, il
        lui faut un **health check** : une commande lancée dans le conteneur, dont le code de sortie n'est pas 0 en cas de problème. La
        réaction est la `failure_action` d'`update_config` : `pause`, `continue` ou `rollback`.

        ```yaml
        api:
          healthcheck:
            test: curl --fail http://127.0.0.1:3000/
            interval: 5s
          deploy:
            update_config:
              failure_action: pause
        ```

        La boutique écoute sur le port 80. Elle n'a pas `curl`, mais `wget -q -O /dev/null URL` échoue aussi en cas d'erreur. Choisissez un
        `interval` court : il faut trois échecs, espacés par défaut de 30 secondes. Testez une version avec `docker service update --image`.
    task:
      en: |
        1. Change `shop.yml` so that the swarm undoes a failed update of `db` or `web` by itself, also if `web` runs but answers with
           errors. The shop has `wget`. Two tasks of `db` must never run at once. Keep the restarts of `web`, and the durable
           writes of `db` on `worker-1`. Deploy the stack `shop`.
        2. Then release the broken image `swarmlab/shop:3` to `shop_web`. Wait until the swarm has refused it, and 2 replicas of
           `swarmlab/shop:1` run again. In the end, the file must not name the broken image.
      fr: |
        1. Modifiez `shop.yml` pour que le swarm annule de lui-même une mise à jour ratée de `db` ou de `web`, même si `web` tourne mais
           répond par des erreurs. La boutique dispose de `wget`. Deux tâches de `db` ne doivent jamais tourner en même temps. Conservez les
           redémarrages de `web`, et les écritures durables de `db` sur `worker-1`. Déployez la stack `shop`.
        2. Livrez ensuite l'image défectueuse `swarmlab/shop:3` à `shop_web`. Attendez que le swarm l'ait refusée, et que 2 répliques de
           `swarmlab/shop:1` tournent de nouveau. À la fin, le fichier ne doit pas mentionner l'image défectueuse.
    hint:
      en:
        - "Both services need `failure_action: rollback`. Only `web` needs a `healthcheck`, which stands beside `image`."
        - "Use `test: wget -q -O /dev/null http://127.0.0.1/` and `interval: 2s`."
        - Deploy the file first, and then run `docker service update --image swarmlab/shop:3 shop_web`.
      fr:
        - "Les deux services ont besoin de `failure_action: rollback`. Seul `web` reçoit un `healthcheck`, au niveau d'`image`."
        - "Utilisez `test: wget -q -O /dev/null http://127.0.0.1/` et `interval: 2s`."
        - Déployez d'abord le fichier, puis lancez `docker service update --image swarmlab/shop:3 shop_web`.
    on: manager-1
    run: |-
      sed -i '/replicas/a\      update_config: {failure_action: rollback}' shop.yml
      cat >>shop.yml <<'EOF'
          healthcheck:
            test: wget -q -O /dev/null http://127.0.0.1/
            interval: 2s
      EOF
      docker stack deploy -c shop.yml shop
      docker service update --detach --image swarmlab/shop:3 shop_web
    check:
      - *valid
      - *web-exists
      - *db-exists
      # The swarm rolls back a deployment whose health check always fails, so the file then differs although it was deployed.
      - on: manager-1
        run: >-
          jq -r "$(cat)" --slurpfile file <(docker compose -f shop.yml config --format json 2>/dev/null)
          --slurpfile web <(docker service inspect shop_web) <(docker inspect $(docker service ps --quiet shop_web))
        input: |
          def words: [.] | flatten | map(select(. != null) | gsub("[$]+"; "$"));
          ($file[0].services.web.healthcheck.test | words) as $test
          | select($test != [] and $test != ($web[0][0].Spec.TaskTemplate.ContainerSpec.Healthcheck.Test | words))
          | select($web[0][0].UpdateStatus.State // "" | startswith("rollback"))
          | .[] | select(.Status.State == "complete" or .Status.State == "failed")
          | select(.Spec.ContainerSpec | (.Image | contains("shop:1")) and (.Healthcheck.Test | words) == $test) | .ID
        expect: {stdout: {lines: 0}}
        missing:
          en: Even `swarmlab/shop:1` did not become healthy with the health check in `shop.yml`, so the swarm has undone your deployment.
          fr: Même `swarmlab/shop:1` n'a pas passé le health check de `shop.yml`. Le swarm a donc annulé votre déploiement.
      - *deployed
      - on: manager-1
        run: >-
          docker service inspect shop_web shop_db |
          jq -r '.[].Spec | select(.UpdateConfig | .FailureAction != "rollback" or .MaxFailureRatio >= 1) | .Name'
        expect: {stdout: {lines: 0}}
        missing:
          en: The swarm would not undo a failed update of `${output}` yet.
          fr: Le swarm n'annulerait pas encore une mise à jour ratée de `${output}`.
      - on: manager-1
        run: *db-spec
        input: .UpdateConfig.Order != "start-first"
        missing:
          en: With `start-first`, two servers would write to the volume of `db` at once.
          fr: Avec `start-first`, deux serveurs écriraient en même temps dans le volume de `db`.
      - on: manager-1
        run: *web-spec
        input: (.TaskTemplate.ContainerSpec.Healthcheck.Test[0] // "NONE") != "NONE"
        missing:
          en: The swarm would not notice a `web` that runs, but answers with errors.
          fr: Le swarm ne détecterait pas un `web` qui tourne, mais répond par des erreurs.
      - on: manager-1
        # Prints the tasks that have tried the broken release with the present health check.
        run: &trials |-
          test=$(docker service inspect shop_web | jq -c '.[0].Spec.TaskTemplate.ContainerSpec.Healthcheck.Test')
          docker inspect $(docker service ps --quiet shop_web) | jq -r --argjson test "$test" '
            .[] | select(.Spec.ContainerSpec | (.Image | contains("shop:3")) and .Healthcheck.Test == $test) | .Status.State'
        expect: {stdout: {lines: {atLeast: 1}}}
        missing:
          en: "`shop_web` has not tried `swarmlab/shop:3` with its present health check yet."
          fr: "`shop_web` n'a pas encore essayé `swarmlab/shop:3` avec son health check actuel."
      - on: manager-1
        run: *trials
        expect: {stdout: {lacks: running}}
        missing:
          en: The broken version has passed your health check, and answers customers. Correct the check, deploy the file, and try again.
          fr: La version défectueuse a passé votre health check, et répond aux clients. Corrigez-le, déployez le fichier, et réessayez.
      # The shop exits with 0 when the swarm stops it for being unhealthy. A task that an update has stopped is "shutdown" instead.
      - on: manager-1
        run: *trials
        expect: {stdout: {pattern: '^(complete|failed)$'}}
        missing:
          en: The health check has not stopped a task of `swarmlab/shop:3` yet.
          fr: Le health check n'a encore arrêté aucune tâche de `swarmlab/shop:3`.
      - {service: shop_web, image: "swarmlab/shop:1", replicas: 2}
      - on: manager-1
        run: docker stack config -c shop.yml
        expect: {stdout: {lacks: "shop:3"}}
        missing:
          en: "`shop.yml` names the broken image, so the next deployment would release it again."
          fr: "`shop.yml` mentionne l'image défectueuse : le prochain déploiement la livrerait de nouveau."
      - *restarts
      - *bound
      - *db-placed
      - *appends
      - *in-volume
    # The swarm forgets old tasks, and the checks read those of the broken release.
    afterRestart: {on: manager-1, run: "curl --silent --fail --max-time 5 127.0.0.1:8080", until: 2m}
    alternatives:
      - run: |-
          sed -i '/replicas/a\      update_config: {failure_action: rollback, monitor: 6s}' shop.yml
          echo '    healthcheck: {test: "wget -qO- localhost/?$$HOSTNAME | grep -q Shop", interval: 1s, retries: 5}' >>shop.yml
          docker stack deploy -c shop.yml shop
          sed s/shop:1/shop:3/ shop.yml | docker stack deploy -c - shop
        undo: &fragile sed -i '/update_config/d; /healthcheck/d' shop.yml
    accepts:
      - "interval: 3s for interval: 2s"
      - "without interval: 2s"
    mistakes:
      - run: |-
          sed -i '/replicas/a\      update_config: {failure_action: rollback}' shop.yml
          docker stack deploy -c shop.yml shop
        says: would not notice
        undo: *fragile
      - run: |-
          sed -i '/replicas/a\      update_config: {failure_action: rollback}' shop.yml
          echo '    healthcheck: {test: "curl --fail http://127.0.0.1/", interval: 1s}' >>shop.yml
          docker stack deploy -c shop.yml shop
        says: has undone your deployment
        undo: *fragile
      - run: |-
          sed -i '/replicas/a\      update_config: {failure_action: rollback, order: start-first}' shop.yml
          docker stack deploy -c shop.yml shop
        says: two servers would write
        undo: *fragile
      - run: |-
          sed -i '/replicas/a\      update_config: {failure_action: rollback}' shop.yml
          echo '    healthcheck: {test: "wget -qO- http://localhost/ || echo down", interval: 1s}' >>shop.yml
          docker stack deploy -c shop.yml shop
          docker service update --detach --image swarmlab/shop:3 shop_web
        says: has passed your health check
        undo: *fragile
    afterwards:
      en: |
        The broken release never became healthy, so it got no requests, and the swarm has returned to version 1:

        ```bash
        docker service ps shop_web
        ```

        ```text
        IMAGE            DESIRED STATE  CURRENT STATE
        swarmlab/shop:1  Running        Running
        swarmlab/shop:3  Shutdown       Complete
        swarmlab/shop:1  Running        Running
        ```

        The swarm has stopped the unhealthy task. It is listed as `Complete`, because the shop exits with the status 0 when stopped.

        Both settings were needed. Without the health check, the swarm would have seen no failure. Without the rollback, it would have
        paused the update, and waited for you.
      fr: |
        La version défectueuse n'a jamais été déclarée saine : elle n'a reçu aucune requête, et le swarm est revenu à la version 1.

        ```bash
        docker service ps shop_web
        ```

        ```text
        IMAGE            DESIRED STATE  CURRENT STATE
        swarmlab/shop:1  Running        Running
        swarmlab/shop:3  Shutdown       Complete
        swarmlab/shop:1  Running        Running
        ```

        Le swarm a arrêté la tâche défaillante. Elle apparaît comme `Complete`, car la boutique sort avec le code 0 quand on l'arrête.

        Les deux réglages étaient nécessaires. Sans health check, le swarm n'aurait vu aucun échec. Sans rollback, il aurait suspendu la
        mise à jour en attendant votre intervention.

  - name: all trials
    text:
      en: |
        # Run the survival trials
        You have corrected four findings, one at a time. Now test the whole file. `lab try --survive` deploys it on a swarm of its own, and
        causes each fault while clients send requests and write orders. Docker has no such command. This takes a few minutes:

        ```bash on=host
        cd "$(mktemp -d)" &&
          docker-machine ssh manager-1 cat shop.yml \
            >shop.yml &&
          lab try shop.yml --survive --no-advice
        ```

        The report has one row for each trial, with its failed requests and lost writes. `ok` means that the stack has recovered by itself,
        with all its data. You are done when no row says `FAIL`. On light machines, the blackout gets a `?`, because only virtual machines
        can lose data in a power failure.

        For a harder goal, add `--max-outage 10s --only update:web,release:web`.

        In a class, give `shop.yml` to your trainer, whose computer can run the trials.
      fr: |
        # Lancer les épreuves de résilience
        Vous avez corrigé quatre défauts, un par un. Testez maintenant le fichier dans son ensemble. `lab try --survive` le déploie sur un
        swarm à part, et provoque chaque panne pendant que des clients envoient des requêtes et passent des commandes. Docker n'a pas
        d'équivalent. Comptez quelques minutes :

        ```bash on=host
        cd "$(mktemp -d)" &&
          docker-machine ssh manager-1 cat shop.yml \
            >shop.yml &&
          lab try shop.yml --survive --no-advice
        ```

        Le rapport donne une ligne par épreuve, avec les requêtes en échec et les écritures perdues. `ok` signifie que la stack s'est
        rétablie seule, avec toutes ses données. Vous avez terminé quand aucune ligne n'indique `FAIL`. Sur des machines légères, la coupure
        générale reçoit un `?`, car seules des machines virtuelles peuvent y perdre des données.

        Pour aller plus loin, ajoutez `--max-outage 10s --only update:web,release:web`.

        En classe, remettez `shop.yml` à votre formateur, qui lancera les épreuves sur son ordinateur.
