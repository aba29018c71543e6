# yaml-language-server: $schema=lab.schema.json
#
# A fragile stack is mended, one finding of lab try --survive after the other. Tests/Survival/test_project.py proves these findings, and
# that the solutions pass all trials.
name: project
description:
  en: Take a fragile stack, and make it pass lab try --survive.
  fr: Prendre une stack fragile, et lui faire réussir lab try --survive.
lesson:
  title: {en: "Project: make it survive", fr: "Projet : qu'elle survive"}
  part: practice
  picture: diagrams/project.svg
  order: 310
  level: advanced
  duration: 60m
  restartable: true
  goals:
    en: |
      The stack in `shop.yml` can run, and that is all that can be said for it. `lab try --survive` has updated it, crashed it and cut its
      power. Each exercise quotes a trial that it has failed. Mend the file, and deploy it as the stack `shop`.
    fr: |
      La stack de `shop.yml` peut tourner, et c'est tout ce qu'on peut dire en sa faveur. `lab try --survive` l'a mise à jour, fait planter et
      privée de courant. Chaque exercice cite une épreuve qu'elle a manquée. Corrigez le fichier, et déployez-le sous le nom de stack `shop`.
  summary:
    en: |
      A stack that runs proves little. Run `lab try compose.yaml --survive` with your own, and in your CI.
    fr: |
      Une stack qui tourne ne prouve pas grand-chose. Lancez `lab try compose.yaml --survive` sur la vôtre, et dans votre CI.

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
        # It never comes back
        ![The trials update the stack, kill its tasks, and cut the power of its nodes](diagrams/project.svg)

        In the trial `kill`, a task of `web` was killed, and never came back. The shop has to return after any number of crashes.
      fr: |
        # Elle ne revient jamais
        ![Les épreuves mettent la stack à jour, tuent ses tâches, et coupent le courant de ses nœuds](diagrams/project.svg)

        Dans l'épreuve `kill`, une tâche de `web` a été tuée, et n'est jamais revenue. La boutique doit repartir après n'importe quel nombre
        de plantages.
    hint: {en: "See the lesson “Deployment settings”.", fr: "Voyez la leçon « Les réglages de déploiement »."}
    on: manager-1
    run: |-
      sed -i /restart_policy/d shop.yml
      docker stack deploy -c shop.yml shop
    check:
      - &valid
        on: manager-1
        run: docker stack config -c shop.yml >/dev/null
        missing: {en: "Docker cannot read `shop.yml`: `${output}`", fr: "Docker ne peut pas lire `shop.yml` : `${output}`"}
      - on: manager-1
        run: &file jq -e "$(cat)" <(docker compose -f shop.yml config --format json)
        input: .services.web.deploy.restart_policy | .condition != "none" and (.max_attempts // 0) == 0
        missing: {en: "With `shop.yml`, the swarm would give up on `web`.", fr: "Avec `shop.yml`, le swarm finirait par abandonner `web`."}
      - {service: shop_web, specOnly: true}
      - on: manager-1
        run: docker service inspect --format '{{json .Spec.TaskTemplate.RestartPolicy}}' shop_web
        expect: {stdout: {lacks: '"none"'}}
        missing: &undeployed {en: "The file is right, but it is not deployed.", fr: "Le fichier est correct, mais il n'est pas déployé."}
      - &web {service: shop_web, replicas: 2, ports: "8080:80"}
      - &db {service: shop_db, replicas: 1}
    alternatives:
      - run: "sed -i 's/condition: none/condition: on-failure, delay: 1s/' shop.yml && docker stack deploy -c shop.yml shop"
    mistakes:
      - {run: "sed -i 's/condition: none/max_attempts: 3/' shop.yml", says: would give up on `web`}

  - name: a crash of db
    text:
      en: |
        # Confirmed, and gone
        `db` came back after the trial `kill`, but without the orders that it had confirmed. It must keep each of them, also in a power
        failure.
      fr: |
        # Confirmées, et perdues
        `db` est revenu après l'épreuve `kill`, mais sans les commandes qu'il avait confirmées. Il doit toutes les garder, même lors d'une
        panne de courant.
    hint:
      en: ["See the lesson “Did it keep what it confirmed?”.", "The key `command` takes `valkey-server` with `--appendonly` and `--appendfsync`."]
      fr: ["Voyez la leçon « A-t-il gardé ce qu'il a confirmé ? ».", "La clé `command` accepte `valkey-server` avec `--appendonly` et `--appendfsync`."]
    on: manager-1
    run: |-
      sed -i '/working_dir/a\    command: valkey-server --appendonly yes --appendfsync always' shop.yml
      docker stack deploy -c shop.yml shop
    check:
      - *valid
      - on: manager-1
        run: *file
        input: .services.db | [.entrypoint, .command] | flatten | join(" ") | test("appendonly +yes") and test("appendfsync +always")
        missing:
          en: With `shop.yml`, `db` would confirm an order before it is on the disk.
          fr: Avec `shop.yml`, `db` confirmerait une commande avant qu'elle soit sur le disque.
      - on: manager-1
        run: docker service inspect --format '{{json .Spec.TaskTemplate.ContainerSpec}}' shop_db
        expect: {stdout: {contains: always}}
        missing: *undeployed
      - *db
    alternatives:
      - run: |-
          sed -i '/working_dir/a\    command: [valkey-server, --appendfsync, always, --appendonly, "yes"]' shop.yml
          docker stack deploy -c shop.yml shop
    mistakes:
      - {run: "sed -i '/working_dir/a\\    command: valkey-server --appendonly yes' shop.yml", says: before it is on the disk, undo: sed -i /command/d shop.yml}

  - name: a drained node
    text:
      en: |
        # The volume stayed behind
        In the trial `drain`, `db` moved to another node, and began there with an empty volume. It should wait for its node instead.
        The shop has no orders yet, so this is the time to choose that node: the one with the label `storage=ssd`.
      fr: |
        # Le volume est resté sur place
        Dans l'épreuve `drain`, `db` est parti sur un autre nœud, et y a démarré avec un volume vide. Il devrait plutôt attendre son nœud.
        La boutique n'a encore rien vendu, c'est donc le moment de choisir ce nœud : celui qui porte l'étiquette `storage=ssd`.
    hint:
      en: ["See the lessons “Placement” and “Data, configs and secrets”.", "Under `deploy`, `placement` has a list `constraints`."]
      fr: ["Voyez les leçons « Le placement » et « Données, configs et secrets ».", "Sous `deploy`, `placement` contient une liste `constraints`."]
    on: manager-1
    run: |-
      sed -i '/replicas: 1/a\      placement: {constraints: [node.labels.storage == ssd]}' shop.yml
      docker stack deploy -c shop.yml shop
    check:
      - *valid
      - on: manager-1
        run: *file
        input: .services.db.deploy.placement.constraints // [] | any(test("^node.(labels.storage|hostname) *=="))
        missing: {en: "With `shop.yml`, `db` could still move to another node.", fr: "Avec `shop.yml`, `db` pourrait encore changer de nœud."}
      - on: manager-1
        run: docker service inspect --format '{{json .Spec.TaskTemplate.Placement}}' shop_db
        expect: {stdout: {pattern: 'storage|hostname'}}
        missing: *undeployed
      - {service: shop_db, replicas: 1, nodes: worker-1}
    alternatives:
      - run: |-
          sed -i '/replicas: 1/a\      placement: {constraints: ["node.hostname==worker-1"]}' shop.yml
          docker stack deploy -c shop.yml shop
    mistakes:
      - {run: "sed -i '/replicas: 1/a\\      placement: {constraints: [node.role == worker]}' shop.yml", says: could still move, undo: sed -i /placement/d shop.yml}

  - name: a broken release
    text:
      en: |
        # Broken until you act
        In the trial `release`, each service got a broken version, and kept it. The new `db` did not start. The new `web` started, but never
        answered. Let the swarm take both back by itself. In a stack file, the options `--health-…` go under the key `healthcheck`.
      fr: |
        # En panne jusqu'à votre retour
        Dans l'épreuve `release`, chaque service a reçu une version défectueuse, et l'a gardée. Celle de `db` ne démarrait pas. Celle de
        `web` démarrait, mais ne répondait jamais. Faites en sorte que le swarm les retire toutes deux de lui-même.
        Dans un fichier de stack, les options `--health-…` se placent sous la clé `healthcheck`.
    hint:
      en: ["See the lesson “Updates and rollbacks”.", "`healthcheck` is beside `image`, and has the keys `test` and `interval`. The shop has `wget`."]
      fr: ["Voyez la leçon « Mises à jour et retours en arrière ».", "`healthcheck` se place au niveau de `image`, avec les clés `test` et `interval`. La boutique a `wget`."]
    on: manager-1
    run: |-
      sed -i '/replicas/a\      update_config: {failure_action: rollback}' shop.yml
      cat >>shop.yml <<'EOF'
          healthcheck:
            test: wget -q -O /dev/null http://127.0.0.1/
            interval: 2s
      EOF
      docker stack deploy -c shop.yml shop
    check:
      - *valid
      - on: manager-1
        run: *file
        input: '[.services.db, .services.web] | all(.deploy.update_config.failure_action == "rollback")'
        missing: {en: "With `shop.yml`, a failed update would not be taken back for both services.", fr: "Avec `shop.yml`, une mise à jour ratée ne serait pas annulée pour les deux services."}
      - on: manager-1
        run: *file
        input: '[.services.web.healthcheck.test] | flatten | join(" ") | test("wget.*(127.0.0.1|localhost)") and (test("[|] *(true|exit 0)") | not)'
        missing: {en: "With `shop.yml`, the swarm would not notice that `web` does not answer.", fr: "Avec `shop.yml`, le swarm ne remarquerait pas que `web` ne répond pas."}
      - on: manager-1
        run: *file
        input: .services.db.deploy.update_config.order != "start-first"
        missing: {en: "With `start-first`, two servers would write to the volume of `db` at once.", fr: "Avec `start-first`, deux serveurs écriraient en même temps dans le volume de `db`."}
      - on: manager-1
        run: docker service inspect --format '{{.Spec.UpdateConfig.FailureAction}} {{json .Spec.TaskTemplate.ContainerSpec.Healthcheck}}' shop_db shop_web
        expect: {stdout: {contains: wget, lines: {exactly: 2, each: '^rollback'}}}
        missing: *undeployed
      - *web
      - *db
    alternatives:
      - run: |-
          sed -i '/replicas/a\      update_config: {failure_action: rollback, monitor: 6s}' shop.yml
          echo '    healthcheck: {test: [CMD, wget, -qO-, "localhost:80"], interval: 1s, retries: 5}' >>shop.yml
          docker stack deploy -c shop.yml shop
    accepts:
      - "interval: 3s for interval: 2s"
      - "without interval: 2s"
    mistakes:
      - {run: "sed -i '/replicas/a\\      update_config: {failure_action: rollback}' shop.yml", says: would not notice, undo: sed -i /update_config/d shop.yml}

  - name: all trials
    text:
      en: |
        # The real test
        So far, `lab` has only read your settings. Now let it try them, on a swarm of their own. This takes a few minutes:

        ```bash on=host
        cd "$(mktemp -d)" && docker-machine ssh manager-1 cat shop.yml >shop.yml && lab try shop.yml --survive --no-advice
        ```

        You are done when no trial fails. On light machines, the blackout gets a `?`, because only virtual ones can lose data in a power failure.
        Then make it harder: add `--max-outage 10s --only update:web,release:web`.

        In a class, give `shop.yml` to your trainer, whose computer can run the trials.
      fr: |
        # La véritable épreuve
        Jusqu'ici, `lab` n'a fait que lire vos réglages. Laissez-le maintenant les éprouver, sur un swarm à part. Cela prend quelques minutes :

        ```bash on=host
        cd "$(mktemp -d)" && docker-machine ssh manager-1 cat shop.yml >shop.yml && lab try shop.yml --survive --no-advice
        ```

        Vous avez terminé quand aucune épreuve n'échoue. Sur des machines légères, la panne générale reçoit un `?`, car seules les machines virtuelles
        peuvent perdre des données dans une panne de courant. Corsez ensuite l'épreuve : ajoutez
        `--max-outage 10s --only update:web,release:web`.

        En classe, remettez `shop.yml` à votre formateur, dont l'ordinateur peut lancer les épreuves.
