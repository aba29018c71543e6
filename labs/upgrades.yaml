# yaml-language-server: $schema=lab.schema.json
#
# Docker is upgraded from 26 to 28, one node after the other. The first run downloads Docker 28 from Debian.
name: upgrades
description:
  en: Bring a new version of Docker to all nodes, while the shop stays open.
  fr: Installer une nouvelle version de Docker sur tous les nœuds, sans fermer la boutique.
lesson:
  title: {en: Upgrading nodes, fr: Mettre les nœuds à niveau}
  part: operations
  picture: diagrams/upgrades.svg
  order: 220
  level: advanced
  duration: 15m
  restartable: true
  goals:
    en: |
      * Upgrade Docker on one node after the other.
      * Spread the tasks again afterwards.
    fr: |
      * Mettre Docker à niveau sur un nœud après l'autre.
      * Répartir de nouveau les tâches ensuite.
  summary:
    en: |
      * For each node: drain it, upgrade it, wait until it is `Ready`, and activate it.
      * Begin with the managers, one at a time, and with the leader as the last of them.
      * Tasks do not return by themselves: `docker service update --force`.
    fr: |
      * Pour chaque nœud : videz-le, mettez-le à niveau, attendez qu'il soit `Ready`, et réactivez-le.
      * Commencez par les managers, un par un, en terminant par le leader.
      * Les tâches ne reviennent pas d'elles-mêmes : `docker service update --force`.

standIns: true
defaults: {memory: 768, engine: {version: 26}}
managers: 1
workers: 1

steps:
  - name: open the shop
    on: manager-1
    run: docker service create --name shop --replicas 2 --publish 8080:80 swarmlab/shop:1

  - name: drain the manager
    text:
      en: |
        # Make room
        `docker node ls` shows Docker 26 on both nodes. An upgrade restarts the engine, which stops its containers.

        ![A node is drained, upgraded and activated, while the other one runs the tasks](diagrams/upgrades.svg)

        Managers come first. Move all tasks away from `manager-1`.
      fr: |
        # Faire de la place
        `docker node ls` affiche Docker 26 sur les deux nœuds. Une mise à niveau redémarre le moteur, ce qui arrête ses conteneurs.

        ![Un nœud est vidé, mis à niveau et réactivé, pendant que l'autre fait tourner les tâches](diagrams/upgrades.svg)

        On commence par les managers. Retirez toutes les tâches de `manager-1`.
    hint: {en: "Change the node's availability.", fr: "Changez la disponibilité (availability) du nœud."}
    on: manager-1
    run: docker node update --availability drain manager-1
    check: [{node: manager-1, availability: drain}, {service: shop, replicas: 2, nodes: worker-1}]
    alternatives:
      - run: docker node update --availability=drain $(docker node inspect --format '{{.ID}}' self)
    mistakes:
      - {run: docker node update --availability pause manager-1, says: "is `pause`, not `drain`"}

  - name: upgrade the manager
    text:
      en: |
        # The new version
        On a server, you would now run `apt-get install docker-ce`. For these machines, your own computer does it:

        ${run}

        The first time, it has to download Docker 28.
      fr: |
        # La nouvelle version
        Sur un serveur, vous lanceriez maintenant `apt-get install docker-ce`. Pour ces machines, c'est votre ordinateur qui s'en charge :

        ${run}

        La première fois, il doit télécharger Docker 28.
    on: host
    run: docker-machine upgrade --engine-version 28 manager-1
    timeout: 15m
    check:
      - on: manager-1
        run: &version docker version --format '{{.Server.Version}}'
        expect: &new {stdout: {pattern: '^28\.'}}
        missing: {en: "`manager-1` has Docker `${output}`.", fr: "`manager-1` a Docker `${output}`."}
      - {node: manager-1, role: manager}
    mistakes:
      - {on: manager-1, run: docker-machine upgrade --engine-version 28 manager-1, says: has Docker `26}

  - name: which manager comes when
    text:
      en: |
        # A question
        Another swarm has three managers. How do you upgrade them?
      fr: |
        # Une question
        Un autre swarm a trois managers. Comment les mettez-vous à niveau ?
    answers:
      - text: {en: "All at once, so that their versions never differ.", fr: "Tous à la fois, pour que leurs versions ne diffèrent jamais."}
        why: {en: "No. The swarm would have no majority, and a failed upgrade would hit all three.", fr: "Non. Le swarm n'aurait plus de majorité, et un échec les toucherait tous les trois."}
      - text: {en: "One at a time, the leader first.", fr: "Un par un, le leader en premier."}
        why: {en: "That works, but its successor has to restart later, which costs another election.", fr: "Cela fonctionne, mais son successeur devra redémarrer à son tour, ce qui coûte une élection de plus."}
      - text: {en: "One at a time, the leader last.", fr: "Un par un, le leader en dernier."}
        right: true
        why: {en: "Yes. And wait each time until `docker node ls` says `Reachable`.", fr: "Oui. Et attendez chaque fois que `docker node ls` affiche `Reachable`."}

  - name: swap the nodes
    text:
      en: |
        # The other one
        Now it is the turn of `worker-1`. Prepare it for its upgrade, during which the shop has to run.
      fr: |
        # Au tour de l'autre
        C'est maintenant le tour de `worker-1`. Préparez-le pour sa mise à niveau, pendant laquelle la boutique doit tourner.
    hint: {en: "Its tasks need a node that takes them.", fr: "Ses tâches ont besoin d'un nœud qui les accepte."}
    on: manager-1
    run: |-
      docker node update --availability active manager-1
      docker node update --availability drain worker-1
    check: [{node: worker-1, availability: drain}, {service: shop, replicas: 2, nodes: manager-1}]
    alternatives:
      - run: docker node update --availability active manager-1 && docker node update --availability pause worker-1 && docker service update --force shop && docker node update --availability drain worker-1
    mistakes:
      - {run: docker node update --availability drain worker-1, says: no suitable node}
    afterwards:
      en: A drain stops all tasks of a node at once. If a service has no others, it is away for some seconds. To avoid that, spread it first.
      fr: >-
        Vider un nœud arrête toutes ses tâches à la fois. Un service qui n'en a pas d'autres est absent quelques secondes. Pour l'éviter,
        répartissez-le d'abord.

  - name: upgrade the worker
    text:
      en: |
        # All of them
        Upgrade `worker-1`, too.
      fr: |
        # Tous à niveau
        Mettez aussi `worker-1` à niveau.
    hint: {en: "As with `manager-1`, from your own computer.", fr: "Comme pour `manager-1`, depuis votre ordinateur."}
    on: host
    run: docker-machine upgrade --engine-version 28 worker-1
    timeout: 15m
    check:
      - on: worker-1
        run: *version
        expect: *new
        missing: {en: "`worker-1` has Docker `${output}`.", fr: "`worker-1` a Docker `${output}`."}
      - {node: worker-1}
    alternatives:
      - run: docker-machine upgrade --engine-version=28 manager-1 worker-1
    mistakes:
      - {run: docker-machine restart worker-1, says: has Docker `26}

  - name: spread the tasks
    text:
      en: |
        # Back to normal
        Both tasks of `shop` are on `manager-1`, so one failure would close the shop. Give each node one of them again.
      fr: |
        # Retour à la normale
        Les deux tâches de `shop` sont sur `manager-1` : une seule panne fermerait la boutique. Rendez-en une à chaque nœud.
    hint:
      en: ["Is `worker-1` available?", "The swarm does not move healthy tasks, unless you force an update."]
      fr: ["`worker-1` est-il disponible ?", "Le swarm ne déplace pas des tâches saines, sauf si vous forcez une mise à jour."]
    on: manager-1
    run: |-
      docker node update --availability active worker-1
      docker service update --force shop
    check: [{node: worker-1, availability: active}, {service: shop, replicas: 2, nodes: [manager-1, worker-1]}]
    alternatives:
      - run: docker node update --availability active worker-1 && docker service scale shop=1 && docker service scale shop=2
    mistakes:
      - {run: docker node update --availability active worker-1, says: has no task on `worker-1`}
