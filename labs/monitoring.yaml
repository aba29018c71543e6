# yaml-language-server: $schema=lab.schema.json
#
# The logs of all tasks, their rotation, a log driver, and the metrics of an engine.
name: monitoring
description:
  en: Search the logs of all nodes, keep them small, and switch metrics on.
  fr: Fouiller les journaux de tous les nœuds, limiter leur taille, et activer les métriques.
lesson:
  title: {en: Logs and metrics, fr: Journaux et métriques}
  part: operations
  picture: diagrams/monitoring.svg
  order: 200
  level: intermediate
  duration: 20m
  restartable: true
  goals:
    en: |
      * Find one line in the logs of many tasks.
      * Keep logs from filling a disk, and from ending with their container.
      * Let an engine report its numbers.
    fr: |
      * Trouver une ligne dans les journaux de nombreuses tâches.
      * Empêcher les journaux de remplir un disque, et de disparaître avec leur conteneur.
      * Faire publier ses chiffres par un moteur.
  summary:
    en: |
      * `docker service logs` collects the logs of all nodes, as long as the containers exist.
      * A **log driver** decides where the lines go. The default one has no limit.
      * With `metrics-addr`, an engine serves **metrics**, which a program such as Prometheus collects.
    fr: |
      * `docker service logs` rassemble les journaux de tous les nœuds, tant que les conteneurs existent.
      * Un **pilote de journaux** (log driver) décide où vont les lignes. Celui par défaut n'a pas de limite.
      * Avec `metrics-addr`, un moteur publie des **métriques**, que collecte un programme comme Prometheus.

standIns: true
defaults: {memory: 768}
managers: 1
workers: 1

steps:
  - name: create the services
    on: manager-1
    run: |-
      docker service create --detach --name shop --constraint node.role==worker --publish 8080:80 swarmlab/shop:1
      docker service create --name billing --mode global --init --env 'NODE={{.Node.Hostname}}' busybox sh -c '
        for order in $(seq 300); do
          if [ $NODE$order = worker-1217 ]; then echo "order $order: card declined" >&2; else echo "order $order: paid"; fi
        done
        exec sleep 1000000'

  - name: find a line
    text:
      en: |
        # One line of many
        ![Logs go from the tasks to their nodes, and the manager collects them. Prometheus asks each engine for its metrics](diagrams/monitoring.svg)

        `billing` has a task on each node. One of its orders was not `paid`. Write the line of that order, and no other, into the file
        `order.txt` on `manager-1`.
      fr: |
        # Une ligne parmi d'autres
        ![Les journaux vont des tâches à leur nœud, et le manager les rassemble. Prometheus demande ses métriques à chaque moteur](diagrams/monitoring.svg)

        `billing` a une tâche sur chaque nœud. L'un des achats n'a pas l'état `paid`. Écrivez la ligne de cet achat, et aucune
        autre, dans le fichier `order.txt` de `manager-1`.
    hint:
      en: ["`docker logs` only knows the containers of its node. `docker service logs` asks all nodes.", "Errors go to the second output of a program. `2>&1` sends them into a pipe, too."]
      fr: ["`docker logs` ne connaît que les conteneurs de son nœud. `docker service logs` interroge tous les nœuds.", "Les erreurs passent par la seconde sortie d'un programme. `2>&1` les envoie aussi dans un tube."]
    on: manager-1
    run: docker service logs billing 2>&1 | grep -v paid >order.txt
    check:
      - on: manager-1
        run: grep declined order.txt
        expect: {stdout: {contains: "217"}}
        missing:
          en: "`order.txt` does not have that line. A pipe only gets a program's errors with `2>&1`."
          fr: "`order.txt` ne contient pas cette ligne. Un tube ne reçoit les erreurs d'un programme qu'avec `2>&1`."
      - on: manager-1
        run: grep paid order.txt
        expect: {exit: 1}
        missing: {en: "`order.txt` also has orders that were paid.", fr: "`order.txt` contient aussi des achats payés."}
    alternatives:
      - {run: docker service logs --raw billing 2>order.txt >/dev/null, undo: rm order.txt}
    mistakes:
      - {run: docker service logs billing | grep -v paid >order.txt, says: only gets a program's errors}
      - {run: docker service logs billing >order.txt 2>&1, says: also has orders}

  - name: rotate the logs
    text:
      en: |
        # Before the disk is full
        Each container's log is a file on its node, and by default that file grows for ever. Let the **log driver** `json-file` keep at most
        3 files of `10m` each for the tasks of `billing`.
      fr: |
        # Avant que le disque soit plein
        Le journal de chaque conteneur est un fichier sur son nœud, qui par défaut grossit sans fin. Faites en sorte que le **pilote**
        `json-file` garde au plus 3 fichiers de `10m` chacun pour les tâches de `billing`.
    hint:
      en: ["You need `--log-driver`, and `--log-opt` twice.", "The options are `max-size` and `max-file`."]
      fr: ["Il vous faut `--log-driver`, et deux fois `--log-opt`.", "Les options sont `max-size` et `max-file`."]
    on: manager-1
    run: docker service update --log-driver json-file --log-opt max-size=10m --log-opt max-file=3 billing
    check:
      - on: manager-1
        run: docker service inspect --format '{{json .Spec.TaskTemplate.LogDriver}}' billing
        expect: {stdout: {pattern: ['"json-file"', '"max-size":"10[mM][bB]?"', '"max-file":"3"']}}
        missing:
          en: "`billing` does not have this driver with both options. An update only takes `--log-opt` together with `--log-driver`."
          fr: "`billing` n'a pas ce pilote avec les deux options. Une mise à jour ne tient compte de `--log-opt` qu'avec `--log-driver`."
      - {service: billing}
    alternatives:
      - run: docker service update --detach --log-driver=json-file --log-opt max-file=3 --log-opt max-size=10MB --log-opt compress=true billing
    mistakes:
      - {run: docker service update --detach --log-opt max-size=10m --log-opt max-file=3 billing, says: together with `--log-driver`}

  - name: how long a log lasts
    text:
      en: |
        # A question
        Somebody removes a service that has crashed. Where are its logs now?
      fr: |
        # Une question
        Quelqu'un supprime un service qui a planté. Où sont ses journaux à présent ?
    answers:
      - text: {en: They are gone., fr: Ils ont disparu.}
        right: true
        why: {en: "Yes. The files of `json-file` end with their containers.", fr: "Oui. Les fichiers de `json-file` disparaissent avec leurs conteneurs."}
      - text: {en: On the managers., fr: Sur les managers.}
        why: {en: "No. Managers only pass logs on.", fr: "Non. Les managers ne font que les transmettre."}

  - name: another log driver
    text:
      en: |
        # A log that stays
        Other drivers hand each line to a program that outlives the container. Send the log of `shop` to `journald`, with the option `tag`
        set to `shop`.
      fr: |
        # Un journal qui reste
        D'autres pilotes confient chaque ligne à un programme qui survit au conteneur. Envoyez le journal de `shop` à `journald`, avec
        l'option `tag` réglée sur `shop`.
    hint: {en: "As before, with another driver and `--log-opt tag=…`.", fr: "Comme avant, avec un autre pilote et `--log-opt tag=…`."}
    on: manager-1
    run: docker service update --log-driver journald --log-opt tag=shop shop
    check:
      - on: manager-1
        run: docker service inspect --format '{{json .Spec.TaskTemplate.LogDriver}}' shop
        expect: {stdout: {contains: ['"journald"', '"tag":"shop"']}}
        missing: {en: "`shop` does not have the driver `journald` with the tag `shop`.", fr: "`shop` n'a pas le pilote `journald` avec le tag `shop`."}
      - {service: shop}
      - on: worker-1
        run: sudo journalctl --quiet --identifier shop
        expect: {stdout: {contains: listens on port}}
        missing: {en: The journal of `worker-1` has no line with the tag `shop`., fr: Le journal de `worker-1` n'a aucune ligne avec le tag `shop`.}
    alternatives:
      - run: docker service rm shop && docker service create --detach --name shop --mode global --log-driver journald --log-opt tag=shop swarmlab/shop:1
    mistakes:
      - {run: docker service update --log-driver journald shop, says: with the tag `shop`}
    afterwards:
      en: "`sudo journalctl -t shop` on `worker-1` shows it. Drivers such as `syslog`, `fluentd` and `gelf` send the lines of all nodes to one server."
      fr: "`sudo journalctl -t shop` sur `worker-1` l'affiche. Des pilotes comme `syslog`, `fluentd` et `gelf` envoient les lignes de tous les nœuds à un même serveur."

  - name: switch the metrics on
    text:
      en: |
        # Numbers
        Logs tell what has happened. **Metrics** tell how things are. An engine serves them if its file `/etc/docker/daemon.json` has the key
        `metrics-addr`.

        Let other machines read the metrics of `manager-1` at port 9323. Keep the other settings in that file.
      fr: |
        # Des chiffres
        Les journaux disent ce qui s'est passé. Les **métriques** disent où l'on en est. Un moteur les publie si son fichier
        `/etc/docker/daemon.json` contient la clé `metrics-addr`.

        Permettez aux autres machines de lire les métriques de `manager-1` sur le port 9323. Gardez les autres réglages de ce fichier.
    hint:
      en: ['Edit the file with `sudo nano`. The value is `"0.0.0.0:9323"`, and JSON needs a comma between two keys.', "The engine reads this key when it starts: `sudo systemctl restart docker`."]
      fr: ['Modifiez le fichier avec `sudo nano`. La valeur est `"0.0.0.0:9323"`, et JSON exige une virgule entre deux clés.', "Le moteur lit cette clé à son démarrage : `sudo systemctl restart docker`."]
    on: manager-1
    run: |-
      jq '."metrics-addr" = "0.0.0.0:9323"' /etc/docker/daemon.json >daemon.json
      sudo cp daemon.json /etc/docker/daemon.json
      sudo systemctl restart docker
    check:
      - on: manager-1
        run: jq -e '."metrics-addr" and ."registry-mirrors"' /etc/docker/daemon.json
        missing:
          en: "`daemon.json` is not valid JSON with `metrics-addr` and its former keys."
          fr: "`daemon.json` n'est pas du JSON valide avec `metrics-addr` et ses anciennes clés."
      - on: worker-1
        run: curl --silent --max-time 5 manager-1:9323/metrics
        expect: {stdout: {contains: engine_daemon_}}
        missing:
          en: "`worker-1` gets no metrics from port 9323 of `manager-1`. Has the engine restarted, and does it listen on more than `127.0.0.1`?"
          fr: "`worker-1` n'obtient pas de métriques sur le port 9323 de `manager-1`. Le moteur a-t-il redémarré, et écoute-t-il ailleurs que sur `127.0.0.1` ?"
      - {node: manager-1, role: manager}
    alternatives:
      - run: |-
          sudo sed -i '1s/{/{"metrics-addr": "${machine.manager-1.ip}:9323",/' /etc/docker/daemon.json
          sudo systemctl restart docker
    mistakes:
      - {run: "jq '.\"metrics-addr\" = \"0.0.0.0:9323\"' /etc/docker/daemon.json >daemon.json && sudo cp daemon.json /etc/docker", says: Has the engine restarted}

  - name: read the metrics
    text:
      en: |
        # What Prometheus sees
        ${run}

        Prometheus asks each engine in this way, every few seconds, and raises an alarm when a number is wrong. For a quick look at the
        memory and the processor time of one node's containers, `docker stats` is enough.
      fr: |
        # Ce que voit Prometheus
        ${run}

        Prometheus interroge ainsi chaque moteur, toutes les quelques secondes, et donne l'alerte quand un chiffre est anormal. Pour un coup
        d'œil à la mémoire et au temps de calcul des conteneurs d'un nœud, `docker stats` suffit.
    on: worker-1
    run: curl -s manager-1:9323/metrics | grep -E '^(swarm_manager_nodes|engine_daemon_container_states)'
    until: 30s
    expect: {stdout: {contains: 'state="running"'}}
