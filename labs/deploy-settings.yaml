# yaml-language-server: $schema=lab.schema.json
#
# The key deploy of a stack file: the pace of updates, the monitor period, limits, and a restart policy.
name: deploy-settings
description:
  en: Put the pace of updates, limits and restarts into the stack file.
  fr: Inscrire le rythme des mises à jour, les limites et les relances dans le fichier de stack.
lesson:
  title: {en: Deployment settings, fr: Les réglages de déploiement}
  part: applications
  picture: diagrams/deploy-settings.svg
  order: 90
  level: intermediate
  duration: 25m
  restartable: true
  goals:
    en: |
      * Update several tasks at once, and notice a release that crashes late.
      * Limit memory, and the number of restarts.
    fr: |
      * Mettre à jour plusieurs tâches à la fois, et repérer une version qui plante tard.
      * Limiter la mémoire, et le nombre de relances.
  summary:
    en: |
      | under `deploy` | decides |
      |---|---|
      | `update_config` | how many tasks change at once, for how long they are watched, and what follows a failure |
      | `resources` | what a task needs, and what it may take |
      | `restart_policy` | whether, when and how often a task that ends is replaced |
    fr: |
      | sous `deploy` | décide |
      |---|---|
      | `update_config` | combien de tâches changent à la fois, combien de temps elles sont surveillées, et ce qui suit un échec |
      | `resources` | ce dont une tâche a besoin, et ce qu'elle peut prendre |
      | `restart_policy` | si, quand et combien de fois une tâche terminée est remplacée |

standIns: true
defaults: {memory: 768}
managers: 1
workers: 1

steps:
  - name: two at a time
    files:
      shop.yml: |
        version: "3.8"
        services:
          web:
            image: swarmlab/shop:1
            ports:
              - "8080:80"
            deploy:
              replicas: 4
    text:
      en: |
        # Two at a time
        The options of `docker service create` are also keys of a stack file. Those for the swarm are under `deploy`.

        ![Two tasks are replaced, the swarm waits, and the next two are replaced](diagrams/deploy-settings.svg)

        Updates of `web` should replace two tasks at a time, with a pause of 1 second between the pairs. Add `update_config` to `shop.yml`,
        and deploy the file as the stack `shop`.
      fr: |
        # Deux à la fois
        Les options de `docker service create` sont aussi des clés d'un fichier de stack. Celles du swarm se placent sous `deploy`.

        ![Deux tâches sont remplacées, le swarm attend, puis les deux suivantes sont remplacées](diagrams/deploy-settings.svg)

        Les mises à jour de `web` doivent remplacer deux tâches à la fois, avec une pause de 1 seconde entre les paires. Ajoutez
        `update_config` à `shop.yml`, et déployez le fichier sous le nom de stack `shop`.
    hint:
      en: ["`update_config:` is indented as far as `replicas:`.", "Its keys are `parallelism` and `delay`. A time needs its unit, as in `1s`."]
      fr: ["`update_config:` est indenté comme `replicas:`.", "Ses clés sont `parallelism` et `delay`. Une durée a besoin de son unité, comme `1s`."]
    on: manager-1
    run: |-
      cat >>shop.yml <<'EOF'
            update_config:
              parallelism: 2
              delay: 1s
      EOF
      docker stack deploy -c shop.yml shop
    check:
      - &valid
        on: manager-1
        run: docker stack config -c shop.yml >/dev/null
        missing: {en: "Docker cannot read `shop.yml`: `${output}`", fr: "Docker ne peut pas lire `shop.yml` : `${output}`"}
      - on: manager-1
        run: &file docker stack config -c shop.yml
        expect: {stdout: {pattern: ['parallelism: 2$', ' delay: 1s$']}}
        missing: {en: "`shop.yml` does not ask for two tasks at a time, with a delay of `1s`.", fr: "`shop.yml` ne demande pas deux tâches à la fois, avec un délai de `1s`."}
      - {service: shop_web, specOnly: true}
      - on: manager-1
        run: docker service inspect --format '{{.Spec.UpdateConfig.Parallelism}} {{.Spec.UpdateConfig.Delay}}' shop_web
        expect: {stdout: 2 1s}
        missing: &undeployed
          en: The service does not have these settings. Are they in the right place, and have you deployed the file?
          fr: Le service n'a pas ces réglages. Sont-ils au bon endroit, et avez-vous déployé le fichier ?
      - &web {service: shop_web, replicas: 4}
    alternatives:
      - run: "echo '      update_config: {delay: 1000ms, parallelism: 2}' >>shop.yml && docker stack deploy -c shop.yml shop"
    mistakes:
      - {run: "echo '    update_config: {parallelism: 2}' >>shop.yml", says: Docker cannot read, undo: sed -i /update_config/d shop.yml}

  - name: what the swarm watches
    text:
      en: |
        # A question
        After a new task has started, the swarm watches it for the **monitor period**, which is 5 seconds by default. A release crashes
        after one minute. What happens?
      fr: |
        # Une question
        Une fois une nouvelle tâche démarrée, le swarm la surveille pendant la **période de surveillance** (monitor), de 5 secondes par
        défaut. Une version plante au bout d'une minute. Que se passe-t-il ?
    answers:
      - text: {en: "The update succeeds, and all tasks crash again and again.", fr: "La mise à jour réussit, et toutes les tâches plantent sans cesse."}
        right: true
        why: {en: "Yes. Only a failure within the period counts for the update.", fr: "Oui. Seul un échec pendant cette période compte pour la mise à jour."}
      - text: {en: The swarm pauses the update., fr: Le swarm suspend la mise à jour.}
        why: {en: "No. By then, the update has long been complete.", fr: "Non. La mise à jour est alors terminée depuis longtemps."}

  - name: watch for longer
    text:
      en: |
        # A longer look
        Let the swarm watch new tasks of `web` for 20 seconds, and roll back if one of them fails. Change the file, and deploy it.
      fr: |
        # Regarder plus longtemps
        Faites surveiller les nouvelles tâches de `web` pendant 20 secondes, avec un retour en arrière si l'une d'elles échoue. Modifiez le
        fichier, et déployez-le.
    hint: {en: "`update_config` also has the keys `monitor` and `failure_action`.", fr: "`update_config` a aussi les clés `monitor` et `failure_action`."}
    on: manager-1
    run: |-
      cat >>shop.yml <<'EOF'
              monitor: 20s
              failure_action: rollback
      EOF
      docker stack deploy -c shop.yml shop
    check:
      - *valid
      - on: manager-1
        run: *file
        expect: {stdout: {contains: ["monitor: 20s", "failure_action: rollback"]}}
        missing:
          en: "`shop.yml` does not ask for a period of `20s` and a rollback. The next deployment would undo any change that is not in the file."
          fr: "`shop.yml` ne demande pas une période de `20s` et un retour en arrière. Le prochain déploiement annulerait tout changement absent du fichier."
      - on: manager-1
        run: docker service inspect --format '{{.Spec.UpdateConfig.Monitor}} {{.Spec.UpdateConfig.FailureAction}}' shop_web
        expect: {stdout: 20s rollback}
        missing: *undeployed
    alternatives:
      - run: |-
          sed -i 's/^\( *\)parallelism.*/\1failure_action: "rollback"\n\1monitor: 0m20s\n&/' shop.yml
          docker stack deploy -c shop.yml shop
    mistakes:
      - {run: docker service update --detach --update-monitor 20s --update-failure-action rollback shop_web, says: not in the file}

  - name: a service that gives up
    text:
      en: |
        # Enough is enough
        By default, the swarm replaces a task that ends, every 5 seconds, for ever. Add the service `mailer`, which always fails:

        | key | value |
        |---|---|
        | `image` | `busybox` |
        | `command` | `"false"` |

        With `restart_policy`, let the swarm restart it only after a failure, and at most twice.
      fr: |
        # Trop, c'est trop
        Par défaut, le swarm remplace une tâche qui se termine, toutes les 5 secondes, indéfiniment. Ajoutez le service `mailer`, qui
        échoue toujours :

        | clé | valeur |
        |---|---|
        | `image` | `busybox` |
        | `command` | `"false"` |

        Avec `restart_policy`, faites-le relancer seulement après un échec, et deux fois au plus.
    hint:
      en: ["`restart_policy` is under `deploy`.", "You need `condition: on-failure` and `max_attempts`."]
      fr: ["`restart_policy` se place sous `deploy`.", "Il vous faut `condition: on-failure` et `max_attempts`."]
    on: manager-1
    run: |-
      cat >>shop.yml <<'EOF'
        mailer:
          image: busybox
          command: "false"
          deploy:
            restart_policy:
              condition: on-failure
              max_attempts: 2
      EOF
      docker stack deploy -c shop.yml shop
    check:
      - *valid
      - {service: shop_mailer, image: busybox, command: "false", specOnly: true}
      - on: manager-1
        run: docker service inspect --format '{{with .Spec.TaskTemplate.RestartPolicy}}{{.Condition}} {{.MaxAttempts}}{{end}}' shop_mailer
        expect: {stdout: on-failure 2}
        missing:
          en: The restart policy of `mailer` is not `on-failure` with two attempts.
          fr: La règle de relance de `mailer` n'est pas `on-failure` avec deux essais.
      - on: manager-1
        run: *file
        expect: {stdout: {contains: on-failure}}
        missing: &unsaved {en: The setting is not in `shop.yml`., fr: Le réglage ne figure pas dans `shop.yml`.}
    alternatives:
      - run: |-
          echo '  mailer: {image: "busybox:latest", command: ["false"], deploy: {restart_policy: {condition: on-failure, max_attempts: 2, delay: 1s}}}' >>shop.yml
          docker stack deploy -c shop.yml shop
    mistakes:
      - run: |-
          echo '  mailer: {image: busybox, command: "false", deploy: {restart_policy: {condition: on-failure}}}' >>shop.yml
          docker stack deploy -c shop.yml shop
        says: with two attempts
        undo: sed -i /mailer/d shop.yml && docker service rm shop_mailer
    afterwards:
      en: "`docker service ps shop_mailer` soon shows three failed tasks, and then no more. All restarts count, unless the key `window` limits them to a recent period."
      fr: "`docker service ps shop_mailer` montre bientôt trois tâches en échec, puis plus rien. Toutes les relances comptent, sauf si la clé `window` les limite à une période récente."

  - name: the mailer has had three tasks
    proof: true
    on: manager-1
    run: sleep 20; docker service ps shop_mailer
    until: 1m
    expect: {table: {rows: 3, has: [{cells: {DESIRED STATE: Shutdown}}]}}

  - name: limit the memory
    text:
      en: |
        # A limit
        A task without a limit can take all the memory of its node. Limit `mailer` to 32 MB, in the file.
      fr: |
        # Une limite
        Une tâche sans limite peut prendre toute la mémoire de son nœud. Limitez `mailer` à 32 Mo, dans le fichier.
    hint: {en: "Under `deploy`, the keys are `resources`, `limits` and `memory`, one inside the other.", fr: "Sous `deploy`, les clés sont `resources`, `limits` et `memory`, l'une dans l'autre."}
    on: manager-1
    run: |-
      cat >>shop.yml <<'EOF'
            resources:
              limits:
                memory: 32M
      EOF
      docker stack deploy -c shop.yml shop
    check:
      - *valid
      - on: manager-1
        run: docker service inspect --format '{{with .Spec.TaskTemplate.Resources.Limits}}{{.MemoryBytes}}{{end}}' shop_mailer
        expect: {stdout: "33554432"}
        missing: {en: "`mailer` has no limit of 32 MB. A reservation is no limit.", fr: "`mailer` n'a pas de limite de 32 Mo. Une réservation n'est pas une limite."}
      - {on: manager-1, run: *file, expect: {stdout: {contains: "33554432"}}, missing: *unsaved}
    alternatives:
      - run: "echo '      resources: {limits: {memory: 32768k, cpus: \"0.5\"}}' >>shop.yml && docker stack deploy -c shop.yml shop"
    mistakes:
      - {run: docker service update --detach --limit-memory 32M shop_mailer, says: is not in `shop.yml`}

  - name: a release that crashes late
    text:
      en: |
        # The test
        Does the longer look help? This release of `web` crashes after 8 seconds:

        ${run}

        With the default period, the update would have succeeded. Now the swarm takes it back.
      fr: |
        # L'épreuve
        La surveillance prolongée sert-elle à quelque chose ? Cette version de `web` plante au bout de 8 secondes :

        ${run}

        Avec la période par défaut, la mise à jour aurait réussi. Maintenant, le swarm l'annule.
    on: manager-1
    run: docker service update --args 'timeout 8 /start' shop_web
    expect: {exit: any}

  - name: the swarm has rolled back
    proof: true
    on: manager-1
    run: docker service inspect --format '{{.UpdateStatus.State}} {{.Spec.TaskTemplate.ContainerSpec.Args}}' shop_web
    until: 2m
    expect: {stdout: "rollback_completed []"}
