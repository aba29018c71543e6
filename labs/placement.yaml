# yaml-language-server: $schema=lab.schema.json
#
# Labels, constraints, preferences, limits and reservations. A node with tasks is drained.
name: placement
description:
  en: Decide where tasks run, and empty a node for maintenance.
  fr: Décider où tournent les tâches, et vider un nœud pour le réparer.
lesson:
  title: {en: Placement, fr: Le placement}
  part: applications
  picture: diagrams/placement.svg
  order: 50
  level: intermediate
  duration: 25m
  restartable: true
  goals:
    en: |
      * Bind a service to nodes, and spread another one over zones.
      * Reserve and limit memory.
      * Take a node out of service.
    fr: |
      * Lier un service à des nœuds, et en répartir un autre entre des zones.
      * Réserver et limiter la mémoire.
      * Mettre un nœud hors service.
  summary:
    en: |
      * A **constraint** is a rule: without a fitting node, the task waits.
      * A **preference** is a wish: the swarm follows it as far as it can.
      * A **reservation** counts when a node is chosen, a **limit** while the task runs.
      * **Drain** moves tasks away. They do not return by themselves.
    fr: |
      * Une **contrainte** est une règle : sans nœud qui convienne, la tâche attend.
      * Une **préférence** est un souhait : le swarm la suit autant qu'il peut.
      * Une **réservation** compte au moment de choisir un nœud, une **limite** pendant que la tâche tourne.
      * **Drain** déplace les tâches. Elles ne reviennent pas d'elles-mêmes.

standIns: true
defaults: {memory: 768}
machines:
  manager-1: {role: manager, labels: {zone: a}}
  worker-1: {labels: {zone: a}}
  worker-2: {labels: {zone: b}}

steps:
  - name: label a node
    text:
      en: |
        # What a node has to offer
        The swarm knows nothing about disks or rooms, unless you tell it with **labels**.

        ![Two nodes are in zone a, one in zone b. Only worker-1 has an SSD](diagrams/placement.svg)

        The zones are there already. Give `worker-1` the label `disk=ssd`.
      fr: |
        # Ce qu'un nœud peut offrir
        Le swarm ne sait rien des disques ni des salles, sauf si vous le lui dites avec des **étiquettes** (labels).

        ![Deux nœuds sont dans la zone a, un dans la zone b. Seul worker-1 a un SSD](diagrams/placement.svg)

        Les zones existent déjà. Donnez à `worker-1` l'étiquette `disk=ssd`.
    hint: {en: "On the manager: `docker node update --help`", fr: "Sur le manager : `docker node update --help`"}
    on: manager-1
    run: docker node update --label-add disk=ssd worker-1
    check: {node: worker-1, labels: {disk: ssd}}
    alternatives:
      - run: docker node update --label-add disk=ssd --label-add rack=7 $(docker node ls -q -f name=worker-1)
        undo: docker node update --label-rm disk --label-rm rack worker-1
    mistakes:
      - {run: "docker node update --label-add disk:ssd worker-1", says: "It has `disk:ssd`", undo: "docker node update --label-rm disk:ssd worker-1"}

  - name: a constraint
    text:
      en: |
        # Only there
        Create the service `db` from the image `swarmlab/shop:1`. It may only ever run on nodes with an SSD.
      fr: |
        # Seulement là
        Créez le service `db` à partir de l'image `swarmlab/shop:1`. Il ne doit jamais tourner ailleurs que sur un nœud avec SSD.
    hint:
      en: ["You need `--constraint`.", "A label is called `node.labels.NAME` there, and compared with `==`."]
      fr: ["Il vous faut `--constraint`.", "Une étiquette s'y écrit `node.labels.NOM`, et se compare avec `==`."]
    on: manager-1
    run: docker service create --name db --constraint node.labels.disk==ssd swarmlab/shop:1
    check:
      - &db {service: db, image: "swarmlab/shop:1"}
      - &on-ssd
        on: manager-1
        run: docker service inspect --format '{{json .Spec.TaskTemplate.Placement}}' db
        expect: {stdout: {pattern: 'node\.labels\.disk *== *ssd'}}
        missing: {en: "`db` has no constraint on the label `disk`.", fr: "`db` n'a pas de contrainte sur l'étiquette `disk`."}
    alternatives:
      - run: docker service create --detach --name db --mode global --constraint 'node.labels.disk == ssd' swarmlab/shop:1
    mistakes:
      - {run: docker service create --detach --name db --constraint engine.labels.disk==ssd swarmlab/shop:1, says: no suitable node, undo: docker service rm db}

  - name: a preference
    text:
      en: |
        # Not all in one zone
        A whole zone can fail. Create `web` from the same image with four replicas, and ask the swarm to spread them evenly over the
        label `zone`.
      fr: |
        # Pas tous dans la même zone
        Une zone entière peut tomber. Créez `web` à partir de la même image avec quatre répliques, et demandez au swarm de les répartir
        équitablement selon l'étiquette `zone`.
    hint:
      en: ["You need `--placement-pref`.", "Its value begins with `spread=`, followed by the label."]
      fr: ["Il vous faut `--placement-pref`.", "Sa valeur commence par `spread=`, suivi de l'étiquette."]
    on: manager-1
    run: docker service create --name web --replicas 4 --placement-pref spread=node.labels.zone swarmlab/shop:1
    check:
      - {service: web, image: "swarmlab/shop:1", replicas: 4, specOnly: true}
      - on: manager-1
        run: docker service inspect --format '{{json .Spec.TaskTemplate.Placement}}' web
        expect: {stdout: {contains: '"SpreadDescriptor":"node.labels.zone"'}}
        missing: {en: "`web` is not spread over `node.labels.zone`.", fr: "`web` n'est pas réparti selon `node.labels.zone`."}
      - {service: web}
    alternatives:
      - run: docker service create --detach --name web --replicas 0 swarmlab/shop:1 && docker service update --detach --placement-pref-add spread=node.labels.zone --replicas 4 web
    mistakes:
      - {run: docker service create --detach --name web --replicas 4 --placement-pref spread=zone swarmlab/shop:1, says: is not spread over, undo: docker service rm web}
    afterwards:
      en: "`docker service ps web` shows two tasks on `worker-2`: it is all of zone `b`."
      fr: "`docker service ps web` montre deux tâches sur `worker-2` : il forme à lui seul la zone `b`."

  - name: each zone has two tasks
    proof: true
    on: manager-1
    run: docker service ps web
    expect: {table: {has: [{where: {NODE: worker-2}, count: 2}]}}

  - name: reserve and limit memory
    text:
      en: |
        # Room to work
        Reserve 32 MB of memory for `db`, so that it only goes to a node with that much to spare. And limit it to 64 MB, so that it
        cannot take its neighbours' memory.
      fr: |
        # De la place pour travailler
        Réservez 32 Mo de mémoire pour `db`, afin qu'il n'aille que sur un nœud qui en dispose. Et limitez-le à 64 Mo, afin qu'il ne
        prenne pas la mémoire de ses voisins.
    hint: {en: "`--reserve-memory` and `--limit-memory` take sizes such as `32M`.", fr: "`--reserve-memory` et `--limit-memory` acceptent des tailles comme `32M`."}
    on: manager-1
    run: docker service update --detach --reserve-memory 32M --limit-memory 64M db
    check:
      - {service: db, specOnly: true}
      - on: manager-1
        run: >-
          docker service inspect db --format
          '{{with .Spec.TaskTemplate.Resources}}{{with .Reservations}}reserve {{.MemoryBytes}}{{end}} {{with .Limits}}limit {{.MemoryBytes}}{{end}}{{end}}'
        expect: {stdout: reserve 33554432 limit 67108864}
        missing: {en: "`db` does not have a reservation of 32 MB and a limit of 64 MB.", fr: "`db` n'a pas une réservation de 32 Mo et une limite de 64 Mo."}
      - *db
    alternatives:
      - run: docker service update --detach --reserve-memory 32768k --limit-memory 64MB db
        undo: docker service update --detach --reserve-memory 0 --limit-memory 0 db
    mistakes:
      - {run: docker service update --detach --reserve-memory 32T db, says: does not have a reservation of 32 MB}

  - name: what a drain does
    text:
      en: |
        # A question
        `worker-1` needs a repair, so you will **drain** it, which takes it out of service. What will happen to `db`?
      fr: |
        # Une question
        `worker-1` doit être réparé : vous allez le vider (**drain**), ce qui le met hors service. Que va devenir `db` ?
    answers:
      - text: {en: It moves to another node., fr: Il part sur un autre nœud.}
        why: {en: "No. Which other node has an SSD?", fr: "Non. Quel autre nœud a un SSD ?"}
      - text: {en: "It stays, because it has nowhere to go.", fr: "Il reste, faute de pouvoir aller ailleurs."}
        why: {en: "No. A drain stops every task of the node.", fr: "Non. Un drain arrête toutes les tâches du nœud."}
      - text: {en: "It stops, and waits for a node.", fr: "Il s'arrête, et attend un nœud."}
        right: true
        why: {en: "Yes. The swarm never breaks a constraint.", fr: "Oui. Le swarm n'enfreint jamais une contrainte."}

  - name: drain the worker
    text:
      en: |
        # Maintenance
        Empty `worker-1`, and see what happens to both services.
      fr: |
        # Maintenance
        Videz `worker-1`, et observez ce qui arrive aux deux services.
    hint: {en: "A node has an *availability*: `docker node update --help`", fr: "Un nœud a une *disponibilité* (availability) : `docker node update --help`"}
    on: manager-1
    run: docker node update --availability drain worker-1
    check: [&drained {node: worker-1, availability: drain}, {service: web, replicas: 4}]
    alternatives:
      - run: docker node update --availability=drain $(docker node ls -q -f node.label=disk=ssd)
        undo: docker node update --availability active worker-1
    mistakes:
      - {run: docker node update --availability pause worker-1, says: "is `pause`, not `drain`"}

  - name: db waits
    proof: true
    on: manager-1
    run: docker service ps --filter desired-state=running db
    until: 1m
    expect: {table: {has: [{cells: {CURRENT STATE: /^Pending/}}]}}

  - name: another node for db
    text:
      en: |
        # A way out
        `db` is waiting. A technician has just put an SSD into `worker-2`. Get `db` running, without a change to the service.
      fr: |
        # Une issue
        `db` attend. Un technicien vient d'installer un SSD dans `worker-2`. Faites tourner `db`, sans modifier le service.
    hint: {en: The swarm does not know about the new disk., fr: Le swarm ignore l'existence du nouveau disque.}
    on: manager-1
    run: docker node update --label-add disk=ssd worker-2
    check: [*drained, *on-ssd, {service: db, nodes: worker-2}]
    alternatives:
      - run: docker node update --label-add disk=SSD worker-2
        undo: docker node update --label-rm disk worker-2
    mistakes:
      - {run: docker node update --availability active worker-1, says: "is `active`, not `drain`", undo: docker node update --availability drain worker-1}
