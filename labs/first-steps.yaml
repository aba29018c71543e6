# yaml-language-server: $schema=lab.schema.json
#
# The first lesson of the course: three machines form a swarm, and keep a service running when a container and a node fail.
name: first-steps
description:
  en: Join three machines, run a shop on them, and try to break it.
  fr: Réunir trois machines, y lancer une boutique, et tenter de la casser.
lesson:
  title: {en: A swarm of three, fr: Un swarm à trois}
  part: basics
  picture: diagrams/first-steps.svg
  order: 10
  level: beginner
  duration: 15m
  restartable: true
  goals:
    en: |
      * Join three machines to a swarm.
      * Run a service, and see the swarm repair it.
    fr: |
      * Réunir trois machines en un swarm.
      * Lancer un service, et voir le swarm le réparer.
  summary:
    en: |
      * `docker swarm init` and `docker swarm join` form a swarm. **Managers** decide, and all nodes run containers.
      * A **service** says what should run. The swarm keeps it so.
      * A published port is open on every node.
    fr: |
      * `docker swarm init` et `docker swarm join` forment un swarm. Les **managers** décident, et tous les nœuds font tourner des conteneurs.
      * Un **service** dit ce qui doit tourner. Le swarm y veille.
      * Un port publié est ouvert sur chaque nœud.

standIns: true
defaults: {role: none, memory: 768}
machines:
  manager-1:
  worker-1:
  worker-2:

steps:
  - name: create the swarm
    text:
      en: |
        # The manager
        You have three machines with Docker. A **swarm** lets them run containers together.

        ![A manager gives tasks to two workers](diagrams/first-steps.svg)

        The first machine creates the swarm, and becomes its **manager**. Type this command into the shell that it names:

        ${run}
      fr: |
        # Le manager
        Vous avez trois machines avec Docker. Un **swarm** leur permet de faire tourner des conteneurs ensemble.

        ![Un manager confie des tâches à deux workers](diagrams/first-steps.svg)

        La première machine crée le swarm, et devient son **manager**. Tapez cette commande dans le shell indiqué :

        ${run}
    on: manager-1
    run: docker swarm init
    check:
      - {node: manager-1, role: manager}
      - on: manager-1
        run: docker swarm join-token --quiet worker
        capture: {token: '(SWMTKN-1-\S+)'}
        missing: {en: There is no swarm yet., fr: Il n'y a pas encore de swarm.}
    mistakes:
      - {on: worker-1, run: docker swarm init, says: "was created on `worker-1`", undo: docker swarm leave --force}

  - name: the workers join
    text:
      en: |
        # Two workers
        The manager has printed a command with a **token**. A machine that runs it joins the swarm as a **worker**.

        Let `worker-1` and `worker-2` join, each in its own shell.
      fr: |
        # Deux workers
        Le manager a affiché une commande avec un **jeton** (token). Une machine qui la lance rejoint le swarm comme **worker**.

        Faites entrer `worker-1` et `worker-2`, chacune dans son propre shell.
    hint:
      en: "`docker swarm join-token worker` on `manager-1` prints the command again."
      fr: "`docker swarm join-token worker` sur `manager-1` affiche de nouveau la commande."
    on: worker-1
    run: |-
      docker swarm join --token ${token} ${machine.manager-1.ip}:2377
      ssh worker-2 docker swarm join --token ${token} ${machine.manager-1.ip}:2377
    check: [{node: worker-1, role: worker}, {node: worker-2, role: worker}]
    alternatives:
      - on: manager-1
        run: for node in worker-2 worker-1; do ssh $node $(docker swarm join-token worker | grep SWMTKN); done
    mistakes:
      - {run: docker swarm init, says: has a swarm of its own, undo: docker swarm leave --force}

  - name: list the nodes
    text:
      en: |
        # Who is there?
        The machines of a swarm are its **nodes**. Only a manager can list them:

        ${run}
      fr: |
        # Qui est là ?
        Les machines d'un swarm sont ses **nœuds**. Seul un manager peut les lister :

        ${run}
    on: manager-1
    run: docker node ls
    expect: {table: {rows: 3}}

  - name: open the shop
    text:
      en: |
        # A service
        In a swarm, you do not start containers. You describe a **service**, and the swarm starts them. This one is a shop that listens
        on port 80, and that customers reach at port 8080:

        ${run}
      fr: |
        # Un service
        Dans un swarm, on ne lance pas de conteneurs. On décrit un **service**, et le swarm les lance. Celui-ci est une boutique qui écoute
        sur le port 80, et que les clients atteignent sur le port 8080 :

        ${run}
    on: manager-1
    run: docker service create --name shop --publish 8080:80 swarmlab/shop:1
    check: {service: shop, image: "swarmlab/shop:1", ports: "8080:80"}
    mistakes:
      - {run: "docker service create --detach --name shop --publish 80:8080 swarmlab/shop:1", says: "It publishes `80:8080`", undo: docker service rm shop}
    afterwards:
      en: The shop is open at http://${machine.worker-2.ip}:8080/.
      fr: La boutique est ouverte sur http://${machine.worker-2.ip}:8080/.

  - name: which nodes answer
    text:
      en: |
        # A question
        The shop has one container, on one node. Which nodes answer at port 8080? Try `curl worker-1:8080`, and the other two.
      fr: |
        # Une question
        La boutique a un seul conteneur, sur un seul nœud. Quels nœuds répondent sur le port 8080 ? Essayez `curl worker-1:8080`, puis les
        deux autres.
    answers:
      - text: {en: Only the node with the container., fr: Seulement le nœud du conteneur.}
        why: {en: "No. Ask another one.", fr: "Non. Interrogez-en un autre."}
      - text: {en: Only the manager., fr: Seulement le manager.}
        why: {en: "No. Requests do not need a manager.", fr: "Non. Les requêtes n'ont pas besoin de manager."}
      - text: {en: All three., fr: Les trois.}
        right: true
        why: {en: "Yes. Each node passes requests on to a container. This is the **routing mesh**.", fr: "Oui. Chaque nœud transmet les requêtes à un conteneur. C'est le **routing mesh**."}

  - name: three replicas
    text:
      en: |
        # More customers
        One container is not enough. **Scale** the service `shop` to three **replicas**.
      fr: |
        # Plus de clients
        Un conteneur ne suffit plus. Passez le service `shop` à trois **répliques** (scale).
    hint: ["`docker service scale --help`"]
    on: manager-1
    run: docker service scale shop=3
    check: &three {service: shop, replicas: 3}
    alternatives:
      - {run: docker service update --detach --replicas 3 shop, undo: docker service scale shop=1}
    mistakes:
      - {on: worker-1, run: docker service scale shop=3, says: "is 1, not 3"}
    afterwards:
      en: "`docker service ps shop` lists three **tasks**. A task is one container, and the node that has to run it."
      fr: "`docker service ps shop` liste trois **tâches**. Une tâche, c'est un conteneur et le nœud qui en est chargé."

  - name: kill a container
    text:
      en: |
        # A crash
        What if a container crashes? Kill the one on `worker-1`:

        ${run}
      fr: |
        # Un plantage
        Et si un conteneur plante ? Tuez celui de `worker-1` :

        ${run}
    on: worker-1
    run: docker kill $(docker ps --quiet)
    check:
      - {node: worker-1}
      - on: manager-1
        run: docker service ps --no-trunc --format '{{.Node}} {{.Error}}' shop
        expect: {stdout: {pattern: '^worker-1 .*\(137\)'}}
        missing: {en: No container has been killed on `worker-1` yet., fr: Aucun conteneur n'a encore été tué sur `worker-1`.}
      - *three
    afterRestart: {on: manager-1, run: docker service inspect shop, until: 1m}
    mistakes:
      - {run: docker kill shop, says: has been killed}
    afterwards:
      en: The swarm has started another one. `docker service ps shop` shows the failed task, and its successor.
      fr: Le swarm en a lancé un autre. `docker service ps shop` montre la tâche en échec, et sa remplaçante.

  - name: cut the power of a worker
    text:
      en: |
        # Lights out
        Now a whole machine fails. Cut the power of `worker-2`, and watch its task:

        ```bash on=host
        docker-machine kill worker-2
        ```
      fr: |
        # Coupure de courant
        Cette fois, c'est toute une machine qui tombe. Coupez le courant de `worker-2`, et observez sa tâche :

        ```bash on=host
        docker-machine kill worker-2
        ```
    fault: {kill: worker-2}
    check:
      - {node: worker-2, state: down}
      - {service: shop, replicas: 3, nodes: [manager-1, worker-1]}
    mistakes:
      - {on: worker-2, run: docker kill worker-2, says: is still alive}
    afterwards:
      en: You asked for three replicas, so the other nodes now run three. Nobody had to do anything.
      fr: Vous avez demandé trois répliques, et les autres nœuds en font donc tourner trois. Personne n'a eu à intervenir.
