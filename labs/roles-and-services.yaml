# yaml-language-server: $schema=lab.schema.json
#
# Roles of managers and workers: a drained manager, replicated and global services, a failing worker whose tasks move, DNS names, a
# published port chosen by the swarm, and an overlay network.
name: roles-and-services
description:
  en: Roles, services and tasks, an overlay network, and a failing worker.
  fr: Rôles, services et tâches, un réseau overlay et un worker qui tombe en panne.
lesson:
  title: {en: "Roles and services", fr: "Rôles et services"}
  part: tutorials
  picture: diagrams/roles-and-services.svg
  order: 420
  level: beginner
  duration: 25m
  restartable: true
  goals:
    en: |
      * Change the roles of nodes.
      * Run replicated and global services in a network, and find them by name.
      * See what a failing worker does to them.
    fr: |
      * Changer le rôle des nœuds.
      * Lancer des services répliqués et globaux dans un réseau, et les trouver par leur nom.
      * Voir ce que leur fait la panne d'un worker.
  summary:
    en: |
      * A **replicated** service has a number of tasks, a **global** one a task on each node.
      * In an overlay network, the name of a service leads to its tasks.
      * The swarm replaces lost tasks, but does not move healthy ones.
    fr: |
      * Un service **répliqué** a un nombre de tâches, un service **global** une tâche sur chaque nœud.
      * Dans un réseau overlay, le nom d'un service mène à ses tâches.
      * Le swarm remplace les tâches perdues, mais ne déplace pas celles qui vont bien.

standIns: true
defaults:
  role: none
  memory: 768
  cpus: 1

machines:
  manager:
  worker1:
  worker2:

steps:
  # ---- Create the swarm
  - name: init
    text:
      en: |
        # Three machines, one swarm
        `manager`, `worker1` and `worker2` have Docker, and nothing else in common. A **swarm** makes them run containers together. The
        first machine creates it:

        ${run}

        Type this command into the shell that it names.
      fr: |
        # Trois machines, un swarm
        `manager`, `worker1` et `worker2` ont Docker, et rien d'autre en commun. Dans un **swarm**, elles font tourner des conteneurs
        ensemble. La première machine le crée :

        ${run}

        Tapez cette commande dans le shell indiqué.
    on: manager
    run: docker swarm init --advertise-addr=${machine.manager.ip}
    expect:
      stdout:
        contains: is now a manager.
    check:
      - {node: manager, role: manager}
      - on: manager
        run: docker node inspect --format '{{.ManagerStatus.Addr}}' self
        expect: {stdout: '${machine.manager.ip}:2377'}
        missing:
          en: "`manager` advertises `${output}`, not `${machine.manager.ip}:2377`. Run `docker swarm leave --force` on it, and begin again."
          fr: "`manager` annonce `${output}`, et non `${machine.manager.ip}:2377`. Lancez-y `docker swarm leave --force`, et recommencez."
      - on: worker1
        run: nc -zw 3 ${machine.manager.ip} 2377
        missing:
          en: "`worker1` does not reach port 2377 of `manager`."
          fr: "`worker1` n'atteint pas le port 2377 de `manager`."
      - on: manager
        run: docker swarm join-token worker
        capture:
          token: '(SWMTKN-1-\S+)'
        missing: {en: There is no swarm yet., fr: Il n'y a pas encore de swarm.}
    accepts:
      - without --advertise-addr=${machine.manager.ip}
    mistakes:
      - {on: worker1, run: docker swarm init, says: "was created on `worker1`", undo: docker swarm leave --force}
      - {run: "docker swarm init --advertise-addr=${machine.worker1.ip}", says: advertises, undo: docker swarm leave --force}

  - name: worker1 joins
    text:
      en: |
        # The first worker
        `docker swarm init` has printed a command that lets other machines join. Run it on `worker1`:

        ${run}
      fr: |
        # Le premier worker
        `docker swarm init` a affiché une commande qui permet aux autres machines de rejoindre le swarm. Lancez-la sur `worker1` :

        ${run}
    on: worker1
    run: docker swarm join --token ${token} ${machine.manager.ip}:2377
    expect:
      stdout: This node joined a swarm as a worker.
    check: {node: worker1, role: worker}
    mistakes:
      - {run: "docker swarm join ${machine.manager.ip}:2377", says: not part of the swarm}

  - name: worker2 joins
    text:
      en: |
        # The second worker
        Let `worker2` join, too.
      fr: |
        # Le deuxième worker
        Faites de même avec `worker2`.
    hint:
      en:
        - The command is the same as on `worker1`.
        - If you have lost it, `docker swarm join-token worker` on `manager` prints it again.
      fr:
        - La commande est la même que sur `worker1`.
        - Si vous l'avez perdue, `docker swarm join-token worker` l'affiche de nouveau sur `manager`.
    on: worker2
    run: docker swarm join --token ${token} ${machine.manager.ip}:2377
    expect:
      stdout: This node joined a swarm as a worker.
    check: {node: worker2, role: worker}
    alternatives:
      - run: $(ssh manager docker swarm join-token worker | grep SWMTKN)
        undo: docker swarm leave && ssh manager docker node rm --force worker2
    mistakes:
      - {run: docker swarm init, says: has a swarm of its own, undo: docker swarm leave --force}

  - name: the manager prints the join command for workers
    proof: true
    on: manager
    run: docker swarm join-token worker
    expect:
      stdout:
        contains: 'docker swarm join --token ${token} ${machine.manager.ip}:2377'

  - name: the manager prints the join command for managers
    proof: true
    on: manager
    run: docker swarm join-token manager
    expect:
      stdout:
        pattern: 'docker swarm join --token SWMTKN-1-\S+ ${machine.manager.ip}:2377'
        lacks: '${token}'

  # ---- Roles
  - name: promote a worker
    text:
      en: |
        # Two roles
        A **manager** decides what runs where. A **worker** runs it. These roles are not for life: make `worker1` a manager.
      fr: |
        # Deux rôles
        Un **manager** décide de ce qui tourne, et où. Un **worker** le fait tourner. Ces rôles ne sont pas définitifs : faites de `worker1`
        un manager.
    hint:
      en: ['Only a manager can do that: work on `manager`.', '`docker node --help` lists what you can do with nodes.']
      fr: ['Seul un manager peut le faire : travaillez sur `manager`.', '`docker node --help` montre ce que l''on peut faire des nœuds.']
    on: manager
    run: docker node promote worker1
    expect:
      stdout: Node worker1 promoted to a manager in the swarm.
    check: {node: worker1, role: manager}
    alternatives:
      - run: docker node update --role manager worker1
        undo: docker node demote worker1
    mistakes:
      - {on: worker1, run: docker node promote worker1, says: "is a worker, not a manager"}

  - name: the promoted worker is reachable as a manager
    proof: true
    on: manager
    run: docker node ls
    until: 3m
    expect:
      table:
        has:
          - where: {HOSTNAME: worker1}
            cells: {STATUS: Ready, MANAGER STATUS: Reachable}

  - name: demote it
    text:
      en: |
        # And back
        One manager is enough here. Turn `worker1` into a worker again.
      fr: |
        # Et retour
        Un seul manager suffit ici. Refaites de `worker1` un worker.
    hint: {en: You need the opposite of `promote`., fr: Il vous faut le contraire de `promote`.}
    on: manager
    run: docker node demote worker1
    expect:
      stdout: Manager worker1 demoted in the swarm.
    check: {node: worker1, role: worker}
    alternatives:
      - run: docker node update --role worker worker1
        undo: docker node promote worker1
    mistakes:
      - {run: docker node demote worker2, says: "is a manager, not a worker"}

  - name: it is a worker again
    proof: true
    on: manager
    run: docker node ls
    until: 3m
    expect:
      table:
        rows: 3
        has:
          - cells: {STATUS: Ready}
          - where: {HOSTNAME: /^worker/}
            cells: {MANAGER STATUS: ''}
            count: 2

  - name: drain the manager
    text:
      en: |
        # A manager that only manages
        Managers run containers, too, and a greedy one could slow down their decisions. **Drain** `manager`: its containers move away, and
        no new ones arrive.

        ${run}
      fr: |
        # Un manager qui ne fait que gérer
        Les managers font aussi tourner des conteneurs, et un conteneur trop gourmand pourrait ralentir leurs décisions. Videz `manager`
        (**drain**) : ses conteneurs partent ailleurs, et il n'en reçoit plus.

        ${run}
    on: manager
    run: docker node update --availability drain manager
    expect:
      stdout: manager
    check: [{node: manager, availability: drain}, {node: worker1, availability: active}, {node: worker2, availability: active}]
    mistakes:
      - {run: docker node update --availability pause manager, says: "is `pause`, not `drain`"}
      - run: docker node update --availability drain worker1 && docker node update --availability drain manager
        says: is `drain`, not `active`
        undo: docker node update --availability active manager && docker node update --availability active worker1

  - name: the manager is drained
    proof: true
    on: manager
    run: docker node ls
    expect:
      table:
        has:
          - where: {HOSTNAME: manager}
            cells: {AVAILABILITY: Drain, MANAGER STATUS: Leader}

  # ---- An overlay network, a replicated and a global service
  - name: create an overlay network
    text:
      en: |
        # A network across machines
        Soon, containers on different machines will have to talk to each other. An **overlay network** connects them as if they were all on
        one machine:

        ${run}
      fr: |
        # Un réseau qui relie les machines
        Bientôt, des conteneurs de différentes machines devront se parler. Un **réseau overlay** les relie comme s'ils étaient tous sur la
        même machine :

        ${run}
    on: manager
    run: docker network create --driver overlay backend
    expect:
      stdout: {pattern: '^[a-z0-9]{25}$'}
    check:
      on: manager
      run: docker network ls
      expect:
        table:
          has:
            - where: {NAME: backend}
              cells: {DRIVER: overlay}
      missing:
        en: There is no overlay network `backend` yet. Without `--driver overlay`, a network stays on one machine.
        fr: Il n'y a pas encore de réseau overlay `backend`. Sans `--driver overlay`, un réseau reste sur une seule machine.
    mistakes:
      - {run: docker network create backend, says: stays on one machine, undo: docker network rm backend}

  - name: the network spans the swarm
    proof: true
    on: manager
    run: docker network ls
    expect:
      table:
        has:
          - where: {NAME: backend}
            cells: {DRIVER: overlay, SCOPE: swarm}
          - where: {NAME: ingress}
            cells: {DRIVER: overlay, SCOPE: swarm}

  - name: create a replicated service on a port chosen by the swarm
    text:
      en: |
        # Four of a kind
        You don't start containers one by one. You describe a **service**, and the swarm keeps it running. This one has four equal
        containers, its **replicas**:

        ${run}

        They listen on port 8080. You name no port for the outside, so the swarm chooses one.
      fr: |
        # Quatre fois le même
        On ne lance pas les conteneurs un par un. On décrit un **service**, et le swarm veille à ce qu'il tourne. Celui-ci a quatre
        conteneurs identiques, ses **répliques** :

        ${run}

        Ils écoutent sur le port 8080. Vous n'indiquez pas de port pour l'extérieur : le swarm en choisit un.
    on: manager
    run: docker service create --name web --replicas 4 --network backend --publish 8080 xataz/nginx:mainline
    timeout: 10m
    expect:
      stdout: {pattern: '^[a-z0-9]{25}$'}
    check:
      - {service: web, image: "xataz/nginx:mainline", replicas: 4, ports: "8080", networks: backend}
      - on: manager
        run: docker service inspect --format '{{(index .Spec.EndpointSpec.Ports 0).PublishedPort}}' web
        expect: {stdout: '0'}
        missing:
          en: You have named port ${output} for the outside. Let the swarm choose one.
          fr: Vous avez indiqué le port ${output} pour l'extérieur. Laissez le swarm en choisir un.
    mistakes:
      - {run: "docker service create --detach --name web --publish 8080 xataz/nginx:mainline", says: not in the network `backend`, undo: docker service rm web}
      - run: docker service create --name web --replicas 4 --network backend --publish 8080:8080 xataz/nginx:mainline
        says: Let the swarm choose
        undo: docker service rm web

  - name: create a global service
    text:
      en: |
        # One on every node
        Some programs belong on every machine, such as one that collects logs. They are **global** services: the swarm starts one container
        on each node.

        Create one with the name `agent`, in the network `backend`. It need not do anything: let the image `busybox` run `sleep 1000000`.
      fr: |
        # Un sur chaque nœud
        Certains programmes ont leur place sur chaque machine, par exemple pour collecter les journaux. Ce sont des services **globaux** :
        le swarm lance un conteneur sur chaque nœud.

        Créez-en un, nommé `agent`, dans le réseau `backend`. Il n'a rien à faire : que l'image `busybox` exécute `sleep 1000000`.
    hint:
      en:
        - '`docker service create --help` has an option for the mode.'
        - Write the image after all options, and behind it the command that it runs.
      fr:
        - '`docker service create --help` connaît une option pour le mode.'
        - Écrivez l'image après toutes les options, puis la commande qu'elle exécute.
    on: manager
    run: docker service create --name agent --mode global --network backend busybox sleep 1000000
    timeout: 10m
    expect:
      stdout: {pattern: '^[a-z0-9]{25}$'}
    check: {service: agent, mode: global, networks: backend, image: busybox, command: sleep 1000000, nodes: [worker1, worker2]}
    alternatives:
      - run: docker service create --detach --name agent --mode global --network backend --init busybox:latest sh -c 'sleep 1000000'
        undo: docker service rm agent
    mistakes:
      - {run: docker service create --detach --name agent --replicas 0 busybox sleep 1000000, says: "is `replicated`, not `global`", undo: docker service rm agent}
      - run: docker service create --name agent --mode global --network backend --constraint node.hostname==worker1 busybox sleep 1000000
        says: worker2
        undo: docker service rm agent

  - name: the services have the expected number of tasks
    proof: true
    on: manager
    run: docker service ls
    until: 5m
    expect:
      table:
        has:
          - where: {NAME: web}
            cells: {MODE: replicated, REPLICAS: 4/4, PORTS: '/^\*:[0-9]+->8080/tcp$/'}
          - where: {NAME: agent}
            cells: {MODE: global, REPLICAS: 2/2}

  - name: no task runs on the manager
    text:
      en: |
        # Who runs what?
        ${run}

        Each line is a **task**: one container of a service, and the node that has to run it. `web` has shared its four among the workers,
        and each worker has its `agent`. `manager` has none, because you have drained it.
      fr: |
        # Qui fait tourner quoi ?
        ${run}

        Chaque ligne est une **tâche** : un conteneur d'un service, et le nœud qui en est chargé. Les quatre de `web` sont répartis entre
        les workers, et chaque worker a son `agent`. `manager` n'en a aucun, puisque vous l'avez vidé.
    on: manager
    run: docker service ps web agent
    until: 1m
    expect:
      table:
        has:
          - where: {NODE: manager}
            count: 0
          - where: {NAME: '/^web\./', DESIRED STATE: Running, CURRENT STATE: /^Running /, NODE: worker1}
            count: 2
          - where: {NAME: '/^web\./', DESIRED STATE: Running, CURRENT STATE: /^Running /, NODE: worker2}
            count: 2
          - where: {NAME: '/^agent\./', DESIRED STATE: Running, CURRENT STATE: /^Running /}
            count: 2

  # ---- Load balancing
  - name: the port is between 30000 and 32767
    on: manager
    run: "docker service inspect --format '{{(index .Endpoint.Ports 0).PublishedPort}}' web"
    capture:
      port: {whole: true}

  - name: the swarm has chosen it
    proof: true
    on: manager
    run: test ${port} -ge 30000 -a ${port} -le 32767

  - name: the manager answers although it has no task
    proof: true
    until: 3m
    expect:
      http: {url: 'http://${machine.manager.ip}:${port}/', pattern: '<h1>Nginx .* on [0-9a-f]{12}</h1>'}

  - name: a worker answers
    proof: true
    until: 1m
    expect:
      http: {url: 'http://${machine.worker1.ip}:${port}/', pattern: '<h1>Nginx .* on [0-9a-f]{12}</h1>'}

  - name: requests are distributed over the four replicas
    text:
      en: |
        # Who answers?
        The swarm has opened port ${port} for `web`, on every node. Ask `manager` several times, from your own computer:

        ${run}

        Each container writes its name into its page. All four take turns, although none of them runs on `manager`.
      fr: |
        # Qui répond ?
        Le swarm a ouvert le port ${port} pour `web`, sur chaque nœud. Interrogez `manager` plusieurs fois, depuis votre propre ordinateur :

        ${run}

        Chaque conteneur écrit son nom dans sa page. Les quatre répondent à tour de rôle, alors qu'aucun ne tourne sur `manager`.
    on: host
    run: curl --silent --show-error --max-time 10 http://${machine.manager.ip}:${port}/
    repeat: {times: 8, every: 200ms}
    until: {within: 3m, every: 5s}
    expect:
      distinct: {pattern: 'on ([0-9a-f]{12})', exactly: 4}

  - name: the service name resolves inside the swarm
    text:
      en: |
        # Names instead of addresses
        In a network of the swarm, containers find a service by its name. Ask from inside the `agent` on `worker1`:

        ${run}

        The whole service has one address, and the swarm passes on what arrives there to one of the four. (If there is an error, it only
        means that there is no IPv6.) Now ask for `tasks.web`: whose addresses are these?
      fr: |
        # Des noms plutôt que des adresses
        Dans un réseau du swarm, les conteneurs trouvent un service par son nom. Posez la question depuis l'`agent` de `worker1` :

        ${run}

        Le service entier n'a qu'une adresse, et ce qui y arrive, le swarm le transmet à l'un des quatre. (Une éventuelle erreur dit
        seulement qu'il n'y a pas d'IPv6.) Demandez maintenant `tasks.web` : à qui sont ces adresses ?
    on: worker1
    run: docker exec $(docker ps --quiet --filter name=agent) nslookup web
    until: 2m
    expect:
      exit: any       # nslookup also asks for an IPv6 address, and there is none
      stdout:
        lines: {exactly: 1, matching: '^Address.*[: \t]10\.[0-9.]+$'}

  - name: task names resolve to the addresses of the tasks
    proof: true
    on: worker1
    run: docker exec $(docker ps --quiet --filter name=agent) nslookup tasks.web
    until: 2m
    expect:
      exit: any
      distinct: {pattern: '^Address.*[: \t](10\.[0-9.]+)$', exactly: 4}

  - name: requests to the name reach the service
    proof: true
    on: worker1
    run: docker exec $(docker ps --quiet --filter name=agent) wget -q -O - http://web:8080/
    until: 2m
    expect:
      stdout: {pattern: '<h1>Nginx .* on [0-9a-f]{12}</h1>'}

  # ---- A worker fails
  - name: cut the power of worker2
    text:
      en: |
        # A machine fails
        `worker2` runs half of `web`. What happens if it loses its power, right now? Find out, from your own computer:

        ```bash on=host
        docker-machine kill worker2
        ```
      fr: |
        # Une machine tombe
        `worker2` fait tourner la moitié de `web`. Que se passe-t-il si on lui coupe le courant, là, maintenant ? Essayez, depuis votre
        propre ordinateur :

        ```bash on=host
        docker-machine kill worker2
        ```
    fault: {kill: worker2}
    check: {node: worker2, state: down}
    mistakes:
      - {on: worker2, run: docker kill worker2, says: is still alive}

  - name: the manager reports worker2 as down
    proof: true
    on: manager
    run: docker node ls
    until: 3m
    expect:
      table:
        has:
          - where: {HOSTNAME: worker2}
            cells: {STATUS: Down}

  - name: its tasks move to worker1
    text:
      en: |
        # Four again
        You have ordered four containers, so the swarm replaces the two that are lost:

        ${run}

        Repeat the command until all four run on `worker1`. Nobody had to do anything.
      fr: |
        # De nouveau quatre
        Vous avez commandé quatre conteneurs : le swarm remplace donc les deux qui sont perdus.

        ${run}

        Répétez la commande jusqu'à ce que les quatre tournent sur `worker1`. Personne n'a eu à intervenir.
    on: manager
    run: docker service ps --filter desired-state=running web
    until: 6m
    expect:
      table:
        has:
          - where: {NODE: worker1, CURRENT STATE: /^Running /}
            count: 4
          - where: {NODE: worker2}
            count: 0

  - name: the service still answers
    proof: true
    until: 3m
    expect:
      http: {url: 'http://${machine.worker1.ip}:${port}/', pattern: '<h1>Nginx .* on [0-9a-f]{12}</h1>'}

  - name: start worker2
    text:
      en: |
        # Power is back
        Switch `worker2` on again, from your own computer. Will it get its containers back?
      fr: |
        # Le courant revient
        Rallumez `worker2`, depuis votre propre ordinateur. Retrouvera-t-il ses conteneurs ?
    hint:
      en: ['On your own computer, as before.', '`docker-machine --help` lists what you can do with machines.']
      fr: ["Sur votre propre ordinateur, comme avant.", "`docker-machine --help` montre ce que l'on peut faire des machines."]
    fault: {start: worker2}
    check: {node: worker2}
    alternatives:
      - on: host
        run: docker-machine restart worker2
        undo: docker-machine kill worker2
    # A restart spreads the tasks over both workers.
    afterRestart:
      - {on: manager, run: docker node update --availability drain worker2, until: 1m}
      - {on: worker1, run: docker ps --quiet --filter name=web, expect: {stdout: {lines: 4}}, until: 2m}
      - {on: manager, run: docker node update --availability active worker2, until: 1m}
    mistakes:
      - {on: manager, run: docker node update --availability active worker2, says: "`worker2` is off"}

  - name: worker2 is ready again
    proof: true
    on: manager
    run: docker node ls
    until: 5m
    expect:
      table:
        has:
          - where: {HOSTNAME: worker2}
            cells: {STATUS: Ready}

  - name: worker2 runs a task of the global service again
    proof: true
    on: manager
    run: docker service ls
    until: 5m
    expect:
      table:
        has:
          - where: {NAME: agent}
            cells: {REPLICAS: 2/2}

  - name: the replicated service stays on worker1
    text:
      en: |
        # Containers stay where they are
        ${run}

        `worker2` has its `agent` back, but `web` stays where it is: the swarm does not stop healthy containers only to spread them better.
        If you want that, say so: `docker service update --force web`.
      fr: |
        # On ne déplace pas un conteneur qui tourne
        ${run}

        `worker2` a retrouvé son `agent`, mais `web` reste où il est : le swarm n'arrête pas des conteneurs en bonne santé juste pour mieux
        les répartir. Si vous le souhaitez, dites-le-lui : `docker service update --force web`.
    on: manager
    run: docker service ps --filter desired-state=running web
    expect:
      table:
        has:
          - where: {NODE: worker1, CURRENT STATE: /^Running /}
            count: 4
