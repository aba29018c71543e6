# yaml-language-server: $schema=lab.schema.json
#
# Forms a swarm of three machines by hand: init, join, promote. Then creates, scales and removes a service, and creates it again with
# five replicas behind port 80. Every node distributes requests over all of them. With three managers, one loses its power.
name: tutorial-3-nodes
description:
  en: Form a swarm of three machines and run a web service with five replicas.
  fr: Former un swarm de trois machines et y lancer un service web en cinq exemplaires.
lesson:
  title: {en: "Your first swarm", fr: "Votre premier swarm"}
  part: tutorials
  picture: diagrams/tutorial-3-nodes.svg
  order: 400
  level: beginner
  duration: 25m
  restartable: true
  goals:
    en: |
      * Join three machines to a swarm.
      * Run a web service on all of them, and see it survive a power failure.
    fr: |
      * Réunir trois machines en un swarm.
      * Y lancer un service web, et le voir survivre à une panne de courant.
  summary:
    en: |
      * `docker swarm init` and `docker swarm join` form a swarm. Managers decide, workers run.
      * A **service** says what should run. The swarm keeps it so.
      * A published port is open on every node.
      * Managers need a majority: have one, three or five.
    fr: |
      * `docker swarm init` et `docker swarm join` forment un swarm. Les managers décident, les workers exécutent.
      * Un **service** dit ce qui doit tourner. Le swarm y veille.
      * Un port publié est ouvert sur chaque nœud.
      * Les managers ont besoin d'une majorité : ayez-en un, trois ou cinq.

standIns: true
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

        Type this command into the shell that it names.
      fr: |
        # Le premier manager
        Vous avez trois machines avec Docker : `master`, `node1` et `node2`. Rien ne les relie encore. Un **swarm** est un groupe de
        machines qui font tourner des conteneurs ensemble. La première le crée et devient son **manager** :

        ${run}

        Tapez cette commande dans le shell indiqué.
    on: master
    run: docker swarm init --advertise-addr ${machine.master.ip}
    expect:
      stdout:
        pattern:
          - 'Swarm initialized: current node \([a-z0-9]{25}\) is now a manager\.'
          - 'docker swarm join --token SWMTKN-1-[a-z0-9]{50}-[a-z0-9]{25} ${machine.master.ip}:2377'
        contains: To add a manager to this swarm, run 'docker swarm join-token manager' and follow the instructions.
    check:
      - {node: master, role: manager}
      - on: master
        run: docker node inspect --format '{{.ManagerStatus.Addr}}' self
        expect: {stdout: '${machine.master.ip}:2377'}
        missing:
          en: "`master` advertises `${output}`, not `${machine.master.ip}:2377`. Run `docker swarm leave --force` on it, and begin again."
          fr: "`master` annonce `${output}`, et non `${machine.master.ip}:2377`. Lancez-y `docker swarm leave --force`, et recommencez."
      - on: node1
        run: nc -zw 3 ${machine.master.ip} 2377
        missing:
          en: "`node1` does not reach port 2377 of `master`."
          fr: "`node1` n'atteint pas le port 2377 de `master`."
      - on: master
        run: docker swarm join-token worker
        capture:
          workerToken: '(SWMTKN-1-\S+)'
        missing: {en: master is not a manager yet., fr: master n'est pas encore manager.}
    accepts:
      - without --advertise-addr ${machine.master.ip}
    mistakes:
      - {on: node1, run: docker swarm init, says: "was created on `node1`", undo: docker swarm leave --force}
      - {run: docker swarm init --advertise-addr 127.0.0.1, says: "advertises `127.0.0.1:2377`", undo: docker swarm leave --force}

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
    check: {node: node1, role: worker}
    mistakes:
      - {run: docker swarm init, says: has a swarm of its own, undo: docker swarm leave --force}

  - name: node2 joins as a worker
    text:
      en: |
        # And another one
        Let `node2` join in the same way. The command has to run in its own shell.
      fr: |
        # Et encore un
        Faites de même avec `node2`. La commande doit être lancée dans son propre shell.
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
    check: {node: node2, role: worker}
    alternatives:
      - run: $(ssh master docker swarm join-token worker | grep SWMTKN)
        undo: docker swarm leave && ssh master docker node rm --force node2
    mistakes:
      - {on: node1, run: "docker swarm join --token ${workerToken} ${machine.master.ip}:2377", says: "`node2` is not part of the swarm"}

  - name: master lists three nodes and leads
    text:
      en: |
        # Who is there?
        Managers know all **nodes**, as the machines of a swarm are called. Ask `master`:

        ${run}

        The star marks the node that you are asking. `Leader` is the manager that decides. Workers have no `MANAGER STATUS`.
      fr: |
        # Qui est là ?
        Les managers connaissent tous les **nœuds** : c'est ainsi qu'on appelle les machines d'un swarm. Demandez à `master` :

        ${run}

        L'étoile marque le nœud que vous interrogez. `Leader` est le manager qui décide. Les workers n'ont pas de `MANAGER STATUS`.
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
    check: [{node: node2, role: manager}, {node: node1, role: worker}]
    alternatives:
      - run: docker node update --role manager node2
        undo: docker node demote node2
    mistakes:
      - {on: node2, run: docker node promote node2, says: "is a worker, not a manager"}
      - run: docker node promote node1 node2
        says: "`node1` is a manager, not a worker"
        undo: docker node demote node2 && sleep 5 && docker node demote node1

  - name: node2 is reachable as a manager
    proof: true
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
      - {service: web, replicas: 1, image: "xataz/nginx:mainline", ports: "80:8080"}
      - &master-answers
        expect: {http: {url: 'http://${machine.master.ip}/', timeout: 3s}}
        missing: {en: No web page comes from port 80 of `master`., fr: Aucune page web n'arrive du port 80 de `master`.}
      - &node1-answers
        expect: {http: {url: 'http://${machine.node1.ip}/', timeout: 3s}}
        missing: {en: No web page comes from port 80 of `node1`., fr: Aucune page web n'arrive du port 80 de `node1`.}
    accepts:
      - without --replicas 1
    mistakes:
      - {run: "docker service create --detach --name wbe xataz/nginx:mainline", says: but one called `wbe`, undo: docker service rm wbe}

  - name: the service runs
    proof: true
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
    check: {service: web, replicas: 5}
    alternatives:
      - run: docker service update --detach --replicas 5 web
        undo: docker service scale --detach web=1
    mistakes:
      - {run: docker service scale web 5, says: "is 1, not 5"}

  - name: all five replicas run
    proof: true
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

        Each node has its part of the five: the swarm puts a new container where the service has the fewest.
      fr: |
        # Répartis sur les nœuds
        ${run}

        Chaque nœud a sa part des cinq : le swarm place un nouveau conteneur là où le service en a le moins.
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
    check: {service: web, exists: false}
    alternatives:
      - run: docker service rm $(docker service ls --quiet)
        undo: docker service create --detach --name web -p 80:8080 xataz/nginx:mainline
    mistakes:
      - {run: docker rm web, says: is still there}

  - name: no service is left
    proof: true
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
      fr: ['Vous avez déjà utilisé `docker service create`. La flèche ↑ rappelle la commande.', 'Seul le nombre après `--replicas` change.']
    on: master
    run: docker service create --name web --replicas 5 -p 80:8080 xataz/nginx:mainline
    timeout: 10m
    expect:
      stdout:
        pattern: '^[a-z0-9]{25}$'
    check:
      - {service: web, replicas: 5, image: "xataz/nginx:mainline", ports: "80:8080"}
      - *master-answers
      - *node1-answers
    alternatives:
      - run: docker service create --detach --name web --publish published=80,target=8080 xataz/nginx:mainline && docker service scale --detach web=5
        undo: docker service rm web
    mistakes:
      - {run: "docker service create --detach --name web -p 8080:80 xataz/nginx:mainline", says: "It publishes `8080:80`", undo: docker service rm web}
      - {run: "docker service create --name web --replicas 5 -p 80:8080/udp xataz/nginx:mainline", says: "It publishes `80:8080/udp`", undo: docker service rm web}

  - name: all five replicas run again
    proof: true
    on: master
    run: docker service ls
    until: 5m
    expect:
      table:
        has:
          - where: {NAME: web}
            cells: {REPLICAS: 5/5, PORTS: '*:80->8080/tcp'}

  - name: the service has five tasks
    proof: true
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
        Each container writes its name into its page. Ask `master` ten times from your own computer:

        ${run}

        All five take turns, also those on other nodes: the swarm passes each request on to the next container.
        The requests of other clients take turns, too, so you may miss one.
      fr: |
        # Qui répond ?
        Chaque conteneur écrit son nom dans sa page. Interrogez `master` dix fois depuis votre propre ordinateur :

        ${run}

        Les cinq répondent à tour de rôle, même ceux des autres nœuds : le swarm transmet chaque requête au conteneur suivant.
        Les requêtes des autres clients comptent aussi, un nom peut donc vous échapper.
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
        La même chose avec `node1`. Peu importe le nœud interrogé, qu'il fasse tourner un des conteneurs ou non :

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

  # ---- A failure
  - name: what two managers survive
    text:
      en: |
        # A question
        `master` and `node2` are managers. Every decision needs *more than half* of them. What if `node2` lost its power now?
      fr: |
        # Une question
        `master` et `node2` sont managers. Chaque décision exige *plus de la moitié* d'entre eux. Et si `node2` perdait le courant ?
    answers:
      - text: {en: "`master` would replace its containers.", fr: "`master` remplacerait ses conteneurs."}
        why: {en: "No. One of two is not more than half.", fr: "Non. Un sur deux, ce n'est pas plus de la moitié."}
      - text: {en: Nothing could be changed or replaced., fr: Plus rien ne pourrait être modifié ni remplacé.}
        right: true
        why: {en: "Yes. Two managers are worse than one, because either can stop the swarm.", fr: "Oui. Deux managers valent moins qu'un, car chacun peut bloquer le swarm."}

  - name: promote node1
    text:
      en: |
        # A third manager
        Of three managers, any two are a majority. Make it three.
      fr: |
        # Un troisième manager
        Sur trois managers, deux suffisent à former une majorité. Passez à trois.
    hint: {en: As with `node2`., fr: Comme pour `node2`.}
    on: master
    run: docker node promote node1
    check: [{node: node1, role: manager}, {node: node2, role: manager}]
    alternatives:
      - on: node2
        run: docker node update --role manager node1
        undo: docker node demote node1
    mistakes:
      - {on: node1, run: docker node promote node1, says: "`node1` is a worker"}

  - name: cut the power of node2
    text:
      en: |
        # Lights out
        Now the swarm can take it. Cut the power of `node2`, and watch `docker service ps web` on `master`:

        ```bash on=host
        docker-machine kill node2
        ```
      fr: |
        # Coupure de courant
        Maintenant, le swarm peut tenir le coup. Coupez le courant de `node2`, et observez `docker service ps web` sur `master` :

        ```bash on=host
        docker-machine kill node2
        ```
    fault: {kill: node2}
    check:
      - {node: node2, state: down}
      - on: master
        run: docker service ps --filter desired-state=running web
        expect: {table: {has: [{where: {NODE: /^(master|node1)$/, CURRENT STATE: /^Running /}, count: 5}]}}
        missing: {en: The other nodes do not run five containers of `web` yet., fr: Les autres nœuds ne font pas encore tourner cinq conteneurs de `web`.}
    mistakes:
      - {on: node2, run: exit, says: is still alive}
    afterwards:
      en: The other two nodes have taken over its containers. Nobody had to do anything.
      fr: Les deux autres nœuds ont repris ses conteneurs. Personne n'a eu à intervenir.
