# yaml-language-server: $schema=lab.schema.json
#
# Forms a swarm of three machines by hand: init, join, promote. Then creates, scales and removes a service, and creates it again with
# five replicas behind port 80. Every node distributes requests over all of them.
name: tutorial-3-nodes
description:
  en: Form a swarm of three machines and run a web service with five replicas.
  fr: Former un swarm de trois machines et y lancer un service web en cinq exemplaires.

standIns: true
strict: true
defaults:
  role: none          # the steps form the swarm
  driver: virtualbox
  memory: 512
  cpus: 1

machines:
  master:
  node1:
  node2:

steps:
  # ---- The swarm
  - name: init makes master a manager
    text:
      en: |
        # The first manager
        You have three machines with Docker: `master`, `node1` and `node2`. Nothing connects them yet. A **swarm** is a group of
        machines that run containers together. Its first machine creates it, and becomes its **manager**:

        ${run}

        Type this command into the shell below, or press `r`.
      fr: |
        # Le premier manager
        Vous avez trois machines avec Docker : `master`, `node1` et `node2`. Rien ne les relie encore. Un **swarm** est un groupe de
        machines qui font tourner des conteneurs ensemble. La première le crée et devient son **manager** :

        ${run}

        Tapez cette commande dans le shell ci-dessous, ou appuyez sur `r`.
    on: master
    run: docker swarm init --advertise-addr ${machine.master.ip}
    expect:
      stdout:
        pattern:
          - 'Swarm initialized: current node \([a-z0-9]{25}\) is now a manager\.'
          - 'docker swarm join --token SWMTKN-1-[a-z0-9]{50}-[a-z0-9]{25} ${machine.master.ip}:2377'
        contains: To add a manager to this swarm, run 'docker swarm join-token manager' and follow the instructions.
    check:
      on: master
      run: docker swarm join-token worker
      capture:
        workerToken: '(SWMTKN-1-\S+)'
      missing: {en: master is not a manager yet., fr: master n'est pas encore manager.}

  - name: node1 joins as a worker
    text:
      en: |
        # A worker joins
        `docker swarm init` has printed a command with a **token**. Any machine that knows the token can join the swarm as a worker.
        Run it on `node1`:

        ${run}
      fr: |
        # Un worker rejoint le swarm
        `docker swarm init` a affiché une commande avec un **jeton** (token). Toute machine qui connaît ce jeton peut rejoindre le
        swarm comme worker. Lancez-la sur `node1` :

        ${run}
    on: node1
    run: |-
      docker swarm join \
          --token ${workerToken} \
          ${machine.master.ip}:2377
    expect:
      stdout: This node joined a swarm as a worker.
    check:
      on: node1
      run: docker info --format '{{.Swarm.LocalNodeState}}'
      expect: {stdout: active}
      missing: {en: node1 is not part of the swarm yet., fr: node1 ne fait pas encore partie du swarm.}

  - name: node2 joins as a worker
    text:
      en: |
        # And another one
        Let `node2` join in the same way. Its shell is in the tab `node2` at the bottom.
      fr: |
        # Et encore un
        Faites de même avec `node2`. Son shell est dans l'onglet `node2`, tout en bas.
    hint:
      en:
        - The command is the same as on `node1`.
        - If you have lost it, `docker swarm join-token worker` on `master` prints it again.
      fr:
        - La commande est la même que sur `node1`.
        - Si vous l'avez perdue, `docker swarm join-token worker` l'affiche de nouveau sur `master`.
    on: node2
    run: |-
      docker swarm join \
          --token ${workerToken} \
          ${machine.master.ip}:2377
    expect:
      stdout: This node joined a swarm as a worker.
    check:
      on: node2
      run: docker info --format '{{.Swarm.LocalNodeState}}'
      expect: {stdout: active}
      missing: {en: node2 is not part of the swarm yet., fr: node2 ne fait pas encore partie du swarm.}

  - name: master lists three nodes and leads
    text:
      en: |
        # Who is there?
        Managers know all **nodes**, as the machines of a swarm are called. Ask `master`:

        ${run}

        The star marks the node that you are asking. `Leader` is the manager that decides. Workers have no entry in the last column.
      fr: |
        # Qui est là ?
        Les managers connaissent tous les **nœuds** : c'est ainsi qu'on appelle les machines d'un swarm. Demandez à `master` :

        ${run}

        L'étoile marque le nœud que vous interrogez. `Leader` est le manager qui décide. Les workers n'ont rien dans la dernière colonne.
    on: master
    run: docker node ls
    until: 2m
    expect:
      table:
        rows: 3
        has:
          - cells: {STATUS: Ready, AVAILABILITY: Active}
          - where: {HOSTNAME: master}
            cells: {ID: '/^[a-z0-9]{25} \*$/', MANAGER STATUS: Leader}
          - where: {HOSTNAME: node1}
            cells: {MANAGER STATUS: }
          - where: {HOSTNAME: node2}
            cells: {MANAGER STATUS: }

  - name: promote node2
    text:
      en: |
        # A second manager
        A worker can become a manager at any time. Promote `node2`.
      fr: |
        # Un deuxième manager
        Un worker peut devenir manager à tout moment. Promouvez `node2`.
    hint:
      en: ['Only a manager can do that: work on `master`.', '`docker node --help` lists what you can do with nodes.']
      fr: ['Seul un manager peut le faire : travaillez sur `master`.', '`docker node --help` montre ce que l''on peut faire des nœuds.']
    on: master
    run: docker node promote node2
    expect:
      stdout: Node node2 promoted to a manager in the swarm.
    check:
      on: master
      run: docker node ls
      expect:
        table:
          has:
            - where: {HOSTNAME: node2}
              cells: {STATUS: Ready, MANAGER STATUS: Reachable}
      missing: {en: node2 is not a manager yet., fr: node2 n'est pas encore manager.}

  - name: node2 is reachable as a manager
    on: master
    run: docker node ls
    until: 3m
    expect:
      table:
        rows: 3
        has:
          - where: {HOSTNAME: node2}
            cells: {STATUS: Ready, MANAGER STATUS: Reachable}
          - where: {HOSTNAME: node1}
            cells: {STATUS: Ready, MANAGER STATUS: }
          - where: {HOSTNAME: master}
            cells: {STATUS: Ready, MANAGER STATUS: Leader}

  - name: node2 can control the swarm, too
    text:
      en: |
        # Any manager will do
        `node2` now knows the swarm as well as `master` does. Ask it:

        ${run}

        Workers refuse such questions. Try it on `node1`.
      fr: |
        # N'importe quel manager convient
        `node2` connaît maintenant le swarm aussi bien que `master`. Interrogez-le :

        ${run}

        Les workers refusent ces questions. Essayez sur `node1`.
    on: node2
    run: docker node ls
    until: 1m
    expect:
      table:
        rows: 3
        has:
          - where: {HOSTNAME: node2}
            cells: {ID: '/\*$/'}

  # ---- A service
  - name: create a service with one replica
    text:
      en: |
        # A service
        You don't start containers in a swarm. You describe a **service**, and the swarm starts its containers and replaces those that
        fail. This one is a web server that listens on port 8080. Port 80 of every node leads to it:

        ${run}
      fr: |
        # Un service
        Dans un swarm, on ne lance pas de conteneurs. On décrit un **service** : le swarm lance ses conteneurs et remplace ceux qui
        tombent. Celui-ci est un serveur web qui écoute sur le port 8080. Le port 80 de chaque nœud y mène :

        ${run}
    on: master
    run: docker service create --replicas 1 --name web -p 80:8080 xataz/nginx:mainline
    timeout: 10m
    expect:
      stdout:
        pattern: '^[a-z0-9]{25}$'
    check:
      on: master
      run: docker service ls
      expect:
        table:
          has:
            - where: {NAME: web}
              cells: {REPLICAS: 1/1}
      missing: {en: No service `web` runs yet., fr: Aucun service `web` ne tourne encore.}

  - name: the service runs
    on: master
    run: docker service ls
    until: 3m
    expect:
      table:
        rows: 1
        has:
          - where: {NAME: web}
            cells: {REPLICAS: 1/1, IMAGE: 'xataz/nginx:mainline'}

  - name: its task runs on a node
    text:
      en: |
        # Where does it run?
        You did not choose a node: the swarm did. This command shows which one:

        ${run}
      fr: |
        # Où tourne-t-il ?
        Vous n'avez pas choisi de nœud : le swarm l'a fait. Cette commande montre lequel :

        ${run}
    on: master
    run: docker service ps web
    until: 1m
    expect:
      table:
        has:
          - where: {DESIRED STATE: Running}
            cells: {NAME: web.1, IMAGE: 'xataz/nginx:mainline', NODE: /^(master|node1|node2)$/, CURRENT STATE: /^Running /}
            count: 1

  - name: scale the service to five
    text:
      en: |
        # Five instead of one
        One container is not enough? **Scale** the service `web` to five.
      fr: |
        # Cinq au lieu d'un
        Un conteneur ne suffit pas ? Passez le service `web` à cinq **répliques**.
    hint: ['`docker service scale --help`']
    on: master
    run: docker service scale web=5
    timeout: 10m
    expect:
      stdout:
        contains: web scaled to 5
    check:
      on: master
      run: docker service ls
      expect:
        table:
          has:
            - where: {NAME: web}
              cells: {REPLICAS: 5/5}
      missing: {en: '`web` does not have five running replicas yet.', fr: '`web` n''a pas encore cinq répliques en marche.'}

  - name: all five replicas run
    on: master
    run: docker service ls
    until: 5m
    expect:
      table:
        has:
          - where: {NAME: web}
            cells: {REPLICAS: 5/5}

  - name: the replicas are distributed over the nodes
    text:
      en: |
        # Spread over the nodes
        ${run}

        Each node has its part of the five. If one node failed, the others would take over its containers.
      fr: |
        # Répartis sur les nœuds
        ${run}

        Chaque nœud a sa part des cinq. Si un nœud tombait, les autres reprendraient ses conteneurs.
    on: master
    run: docker service ps web
    until: 1m
    expect:
      table:
        has:
          - where: {DESIRED STATE: Running}
            cells: {CURRENT STATE: /^Running /}
            count: 5
          - where: {DESIRED STATE: Running, NODE: master}
          - where: {DESIRED STATE: Running, NODE: node1}
          - where: {DESIRED STATE: Running, NODE: node2}

  - name: remove the service
    text:
      en: |
        # Clean up
        Remove the service. Its containers disappear with it, on all nodes.
      fr: |
        # Faire le ménage
        Supprimez le service. Ses conteneurs disparaissent avec lui, sur tous les nœuds.
    hint: ['`docker service rm --help`']
    on: master
    run: docker service rm web
    expect:
      stdout: web
    check:
      on: master
      run: docker service ls
      expect: {table: {rows: 0}}
      missing: {en: The service is still there., fr: Le service est toujours là.}

  - name: no service is left
    on: master
    run: docker service ls
    expect:
      table:
        rows: 0

  # ---- Five replicas behind one port
  - name: create a service with five replicas
    text:
      en: |
        # All at once
        Create the service `web` again, with five replicas from the start: the image `xataz/nginx:mainline`, and port 80 that leads to
        port 8080 of the containers.
      fr: |
        # Tout d'un coup
        Créez de nouveau le service `web`, avec cinq répliques dès le début : l'image `xataz/nginx:mainline`, et le port 80 qui mène au
        port 8080 des conteneurs.
    hint:
      en: ['You used `docker service create` before. The arrow keys bring it back.', 'Only the number after `--replicas` changes.']
      fr: ['Vous avez déjà utilisé `docker service create`. Les flèches le ramènent.', 'Seul le nombre après `--replicas` change.']
    on: master
    run: docker service create --name web --replicas 5 -p 80:8080 xataz/nginx:mainline
    timeout: 10m
    expect:
      stdout:
        pattern: '^[a-z0-9]{25}$'
    check:
      on: master
      run: docker service ls
      expect:
        table:
          has:
            - where: {NAME: web}
              cells: {REPLICAS: 5/5, PORTS: '*:80->8080/tcp'}
      missing:
        en: There is no service `web` with five running replicas behind port 80 yet.
        fr: Il n'y a pas encore de service `web` avec cinq répliques en marche derrière le port 80.

  - name: all five replicas run again
    on: master
    run: docker service ls
    until: 5m
    expect:
      table:
        has:
          - where: {NAME: web}
            cells: {REPLICAS: 5/5, PORTS: '*:80->8080/tcp'}

  - name: the service has five tasks
    on: master
    run: docker service ps web
    until: 1m
    expect:
      table:
        has:
          - where: {DESIRED STATE: Running}
            cells: {CURRENT STATE: /^Running /}
            count: 5

  - name: ten requests to master rotate over the five containers
    text:
      en: |
        # Who answers?
        Each container writes its name into its page. Ask `master` ten times from your own computer, in the tab `host`:

        ${run}

        All five take turns, also those on other nodes: the swarm passes each request on to the next container.
      fr: |
        # Qui répond ?
        Chaque conteneur écrit son nom dans sa page. Interrogez `master` dix fois depuis votre propre ordinateur, dans l'onglet `host` :

        ${run}

        Les cinq répondent à tour de rôle, même ceux des autres nœuds : le swarm transmet chaque requête au conteneur suivant.
    on: host
    run: |-
      i=0; while [ $i -lt 10 ]; do curl http://${machine.master.ip} 2> /dev/null | grep h1; sleep 1; i=$(($i+1)); done
    until: {within: 5m, every: 5s}
    expect:
      stdout:
        lines: {exactly: 10, each: '<h1>Nginx .* on [0-9a-f]{12}</h1>'}
      distinct: {pattern: 'on ([0-9a-f]{12})', exactly: 5, rotating: true}

  - name: ten requests to node1 rotate, too
    text:
      en: |
        # Any door leads inside
        The same with `node1`. It does not matter which node you ask, not even whether it runs one of the containers:

        ${run}

        This is the **routing mesh**: a published port is open on every node.
      fr: |
        # Toutes les portes mènent à l'intérieur
        La même chose avec `node1`. Peu importe le nœud interrogé, et même s'il fait tourner un des conteneurs :

        ${run}

        C'est le **routing mesh** : un port publié est ouvert sur chaque nœud.
    on: host
    run: |-
      i=0; while [ $i -lt 10 ]; do curl http://${machine.node1.ip} 2> /dev/null | grep h1; sleep 1; i=$(($i+1)); done
    until: {within: 5m, every: 5s}
    expect:
      stdout:
        lines: {exactly: 10, each: '<h1>Nginx .* on [0-9a-f]{12}</h1>'}
      distinct: {pattern: 'on ([0-9a-f]{12})', exactly: 5, rotating: true}
