# yaml-language-server: $schema=lab.schema.json
#
# Works from the host only: docker-machine creates four machines, and the docker client talks to one after the other. Shows two managers
# and two workers, the rotation of the worker token, and the demotion of a manager.
name: tutorial-4-nodes
description:
  en: Create four machines with docker-machine and form a swarm with the docker client on the host.
  fr: Créer quatre machines avec docker-machine et en faire un swarm depuis son propre ordinateur.
lesson:
  title: {en: "A swarm with docker-machine", fr: "Un swarm avec docker-machine"}
  part: tutorials
  picture: diagrams/tutorial-4-nodes.svg
  order: 430
  level: beginner
  duration: 25m
  restartable: true
  goals:
    en: |
      * Create machines, and drive their engines from your own computer.
      * Replace a token.
    fr: |
      * Créer des machines, et piloter leurs moteurs depuis votre ordinateur.
      * Renouveler un jeton.
  summary:
    en: |
      * `docker` only sends requests. `eval $(docker-machine env NAME)` decides where to.
      * Only managers change the swarm.
    fr: |
      * `docker` ne fait qu'envoyer des requêtes. `eval $(docker-machine env NOM)` décide à qui.
      * Seuls les managers modifient le swarm.

standIns: true
defaults:
  role: none
  driver: virtualbox
  create: steps       # by docker-machine create, below

machines:
  node-01:
  node-02:
  node-03:
  node-04:

steps:
  # ---- The machines
  - name: create node-01
    text:
      en: |
        # A machine out of nothing
        You need four machines with Docker, and have none. **docker-machine** creates them, in the shell of your own computer:

        ${run}

        Type this command into the shell that it names.
      fr: |
        # Une machine à partir de rien
        Il vous faut quatre machines avec Docker, et vous n'en avez aucune. **docker-machine** les crée, dans le shell de votre
        propre ordinateur :

        ${run}

        Tapez cette commande dans le shell indiqué.
    on: host
    run: docker-machine create -d virtualbox node-01
    timeout: 15m
    expect:
      output:
        contains:
          - Docker is up and running!
          - "To see how to connect your Docker Client to the Docker Engine running on this virtual machine, run: docker-machine env node-01"
    check:
      on: node-01
      run: docker info
      missing: {en: node-01 does not run yet., fr: node-01 ne tourne pas encore.}
    mistakes:
      - {run: docker-machine start node-01, says: node-01 does not run}

  - name: create node-02
    text:
      en: |
        # Three more
        Create `node-02` in the same way. `node-03` and `node-04` come next.
      fr: |
        # Encore trois
        Créez `node-02` de la même façon. `node-03` et `node-04` suivront.
    hint:
      en: ['The arrow keys bring the last command back.', 'Or let the shell repeat it: `for name in …; do …; done`']
      fr: ['La flèche ↑ rappelle la dernière commande.', 'Ou laissez le shell la répéter : `for name in …; do …; done`']
    on: host
    run: docker-machine create -d virtualbox node-02
    timeout: 15m
    expect:
      output: {contains: Docker is up and running!}
    check:
      on: node-02
      run: docker info
      missing: {en: node-02 does not run yet., fr: node-02 ne tourne pas encore.}
    alternatives:
      - run: docker-machine create --driver=virtualbox --engine-label number=02 node-02
        undo: docker-machine rm -y node-02
    mistakes:
      - {run: docker-machine create -d virtualbox node-01, says: node-02 does not run}

  - name: create node-03
    text:
      en: |
        # The third
        Now create `node-03`.
      fr: |
        # La troisième
        Créez maintenant `node-03`.
    hint: {en: Only the name changes., fr: Seul le nom change.}
    on: host
    run: docker-machine create -d virtualbox node-03
    timeout: 15m
    expect:
      output: {contains: Docker is up and running!}
    check:
      on: node-03
      run: docker info
      missing: {en: node-03 does not run yet., fr: node-03 ne tourne pas encore.}
    alternatives:
      - run: docker-machine create --driver=virtualbox --engine-label number=03 node-03
        undo: docker-machine rm -y node-03
    mistakes:
      - {run: docker-machine create -d virtualbox node-01, says: node-03 does not run}

  - name: create node-04
    text:
      en: |
        # The fourth
        Only `node-04` is missing now.
      fr: |
        # La quatrième
        Il ne manque plus que `node-04`.
    hint: {en: Only the name changes., fr: Seul le nom change.}
    on: host
    run: docker-machine create -d virtualbox node-04
    timeout: 15m
    expect:
      output: {contains: Docker is up and running!}
    check:
      on: node-04
      run: docker info
      missing: {en: node-04 does not run yet., fr: node-04 ne tourne pas encore.}
    alternatives:
      - run: docker-machine create --driver=virtualbox --engine-label number=04 node-04
        undo: docker-machine rm -y node-04
    mistakes:
      - {run: docker-machine create -d virtualbox node-01, says: node-04 does not run}

  - name: four machines run
    text:
      en: |
        # Four engines
        ${run}

        Each machine runs a Docker **engine**, which you reach at the address under `URL`. `ACTIVE` marks the one that your shell talks to:
        none yet.
      fr: |
        # Quatre moteurs
        ${run}

        Sur chaque machine tourne un **moteur** Docker, joignable à l'adresse indiquée sous `URL`. `ACTIVE` signale celui auquel votre shell
        s'adresse : pour l'instant, aucun.
    on: host
    run: docker-machine ls
    until: 2m
    expect:
      table:
        columns: [NAME, ACTIVE, DRIVER, STATE, URL, SWARM, DOCKER, ERRORS]
        has:
          - where: {NAME: '/^node-0[1-4]$/'}
            cells:
              ACTIVE: '-'
              DRIVER: virtualbox
              STATE: Running
              URL: '/^tcp://[0-9.]+:2376$/'
              SWARM: ''
              DOCKER: '/^v[0-9]+\.[0-9]+/'
              ERRORS: ''
            count: 4

  # ---- The first manager
  - name: point the client at node-01
    text:
      en: |
        # Choose an engine
        The command `docker` runs no containers itself: it asks an engine to do so. Variables of the shell say which one, and docker-machine
        knows their values:

        ${run}

        From now on, `docker` talks to `node-01` in this shell.
      fr: |
        # Choisir un moteur
        La commande `docker` ne lance aucun conteneur elle-même : elle le demande à un moteur. Des variables du shell disent lequel, et
        docker-machine connaît leurs valeurs :

        ${run}

        Désormais, dans ce shell, `docker` s'adresse à `node-01`.
    on: host
    run: eval $(docker-machine env node-01)
    check:
      on: host
      run: echo $DOCKER_HOST
      expect: {stdout: '${machine.node-01.url}'}
      missing:
        en: In your shell, `DOCKER_HOST` does not name node-01 yet, and `docker-machine` needs that. Without `eval`, `docker-machine env` only prints the variables.
        fr: Dans votre shell, `DOCKER_HOST` ne désigne pas encore node-01, et `docker-machine` en a besoin. Sans `eval`, `docker-machine env` ne fait qu'afficher les variables.
    mistakes:
      - {run: docker-machine env node-01, says: only prints}

  - name: node-01 is the active machine
    proof: true
    on: host
    run: docker-machine active
    expect:
      stdout: node-01

  - name: init with both addresses
    text:
      en: |
        # The first manager
        A **swarm** is a group of machines that run containers together. Its first machine creates it, and becomes its **manager**:

        ${run}

        The first address is for the other machines, which will join there. The second one is where `node-01` listens.
      fr: |
        # Le premier manager
        Un **swarm** est un groupe de machines qui font tourner des conteneurs ensemble. La première le crée et devient son **manager** :

        ${run}

        La première adresse est destinée aux autres machines, qui s'y présenteront. La seconde est celle où `node-01` écoute.
    hint:
      en: '`docker-machine active` must print `node-01`. Otherwise, your shell talks to another engine.'
      fr: '`docker-machine active` doit afficher `node-01`. Sinon, votre shell s''adresse à un autre moteur.'
    on: host
    run: >-
      docker swarm init --advertise-addr $(docker-machine ip node-01):2377 --listen-addr $(docker-machine ip node-01):2377
    timeout: 5m
    expect:
      stdout:
        pattern:
          - 'Swarm initialized: current node \([a-z0-9]{25}\) is now a manager\.'
          - '${machine.node-01.ip}:2377'
    check:
      - {node: node-01, role: manager}
      - on: node-01
        run: docker node inspect --format '{{.ManagerStatus.Addr}}' self
        expect: {stdout: '${machine.node-01.ip}:2377'}
        missing:
          en: "`node-01` advertises `${output}`, not `${machine.node-01.ip}:2377`. Run `docker swarm leave --force` on it, and begin again."
          fr: "`node-01` annonce `${output}`, et non `${machine.node-01.ip}:2377`. Lancez-y `docker swarm leave --force`, et recommencez."
      - on: node-02
        run: nc -zw 3 ${machine.node-01.ip} 2377
        missing:
          en: "`node-02` does not reach port 2377 of `node-01`."
          fr: "`node-02` n'atteint pas le port 2377 de `node-01`."
      - on: node-01
        run: docker swarm join-token --quiet worker && docker swarm join-token --quiet manager
        capture:
          workerToken: '(SWMTKN-1-\S+)'
          managerToken: 'SWMTKN-1-\S+\s+(SWMTKN-1-\S+)'
        missing: {en: node-01 is not a manager yet., fr: node-01 n'est pas encore manager.}
    accepts:
      - without --advertise-addr $(docker-machine ip node-01):2377
      - without --listen-addr $(docker-machine ip node-01):2377
    mistakes:
      - {on: node-02, run: docker swarm init, says: "was created on `node-02`", undo: docker swarm leave --force}
      - run: docker swarm init --advertise-addr ${machine.node-01.ip}:2378 --listen-addr ${machine.node-01.ip}:2378
        says: advertises
        undo: docker swarm leave --force

  - name: show the join command for managers
    text:
      en: |
        # Two tokens
        To join a swarm, a machine needs a **token**. `docker swarm init` has printed the one for **workers**, which only run containers.
        Managers need another one:

        ${run}

        Compare the two. The middle part stands for the swarm, and only the last part for the role.
      fr: |
        # Deux jetons
        Pour rejoindre un swarm, une machine a besoin d'un **jeton** (token). `docker swarm init` a affiché celui des **workers**, qui se
        contentent de faire tourner des conteneurs. Pour les managers, il en faut un autre :

        ${run}

        Comparez les deux. La partie du milieu désigne le swarm ; seule la dernière désigne le rôle.
    on: host
    run: docker swarm join-token manager
    expect:
      stdout:
        contains: To add a manager to this swarm, run the following command

  # ---- A second manager
  - name: point the client at node-02
    text:
      en: |
        # Over to node-02
        `node-02` will be the second manager. Each machine has to join for itself, so point your shell at its engine first.
      fr: |
        # Au tour de node-02
        `node-02` sera le deuxième manager. C'est à lui de rejoindre le swarm : dirigez donc d'abord votre shell vers son moteur.
    hint:
      en: ['You did the same for `node-01`.', '`docker-machine env` prints the variables, and `eval` sets them.']
      fr: ['Vous avez fait la même chose pour `node-01`.', '`docker-machine env` affiche les variables, et `eval` les définit.']
    on: host
    run: eval $(docker-machine env node-02)
    check:
      on: host
      run: echo $DOCKER_HOST
      expect: {stdout: '${machine.node-02.url}'}
      missing:
        en: In your shell, `DOCKER_HOST` does not name node-02 yet, and `docker-machine` needs that. Without `eval`, `docker-machine env` only prints the variables.
        fr: Dans votre shell, `DOCKER_HOST` ne désigne pas encore node-02, et `docker-machine` en a besoin. Sans `eval`, `docker-machine env` ne fait qu'afficher les variables.
    alternatives:
      - run: source <(docker-machine env --shell bash node-02)
        undo: eval $(docker-machine env node-01)
    mistakes:
      - {run: docker-machine env node-02, says: only prints}

  - name: node-02 joins with the manager token
    text:
      en: |
        # A second manager
        Now `node-02` joins, with the token for managers and the address of `node-01`:

        ${run}
      fr: |
        # Un deuxième manager
        `node-02` peut maintenant rejoindre le swarm, avec le jeton des managers et l'adresse de `node-01` :

        ${run}
    on: host
    run: docker swarm join --token ${managerToken} $(docker-machine ip node-01)
    expect:
      stdout: This node joined a swarm as a manager.
    check: {node: node-02, role: manager}
    mistakes:
      - {run: docker swarm init, says: has a swarm of its own, undo: docker swarm leave --force}

  - name: the engine's log shows cluster events
    proof: true
    on: node-01
    # The tutorial follows the log with -f. The engine logs gossip, swarmd logs members.
    run: tail -n 1000 /var/log/docker.log
    until: 1m
    expect:
      stdout:
        pattern: 'Node [0-9a-z]+/${machine.node-02.ip},? joined'

  - name: one manager leads, the other is reachable
    text:
      en: |
        # Who decides?
        ${run}

        The machines of a swarm are its **nodes**. The star marks the one that you are asking. `Leader` is the manager that decides.

        It needs the consent of a majority, and of two managers, that is both: if one fails, nothing can be changed any more.
      fr: |
        # Qui décide ?
        ${run}

        Les machines d'un swarm sont ses **nœuds**. L'étoile marque celui que vous interrogez. `Leader` est le manager qui décide.

        Il lui faut l'accord de la majorité, et à deux managers, la majorité, c'est les deux : si l'un tombe, on ne peut plus rien changer.
    on: host
    run: docker node ls
    until: 3m
    expect:
      table:
        rows: 2
        has:
          - where: {HOSTNAME: node-01}
            cells: {STATUS: Ready, AVAILABILITY: Active}
          - where: {HOSTNAME: node-02}
            cells: {ID: '/\*$/', STATUS: Ready, AVAILABILITY: Active}
          # After an undo, either may lead.
          - {where: {MANAGER STATUS: Leader}, count: 1}
          - {where: {MANAGER STATUS: Reachable}, count: 1}

  # ---- Two workers, and a token rotation
  - name: point the client at node-03
    text:
      en: |
        # Over to node-03
        The other two machines will be workers. Begin with `node-03`: point your shell at it.
      fr: |
        # Au tour de node-03
        Les deux autres machines seront des workers. Commencez par `node-03` : dirigez votre shell vers lui.
    hint: {en: As before with `node-02`., fr: Comme pour `node-02`.}
    on: host
    run: eval $(docker-machine env node-03)
    check:
      on: host
      run: echo $DOCKER_HOST
      expect: {stdout: '${machine.node-03.url}'}
      missing:
        en: In your shell, `DOCKER_HOST` does not name node-03 yet, and `docker-machine` needs that. Without `eval`, `docker-machine env` only prints the variables.
        fr: Dans votre shell, `DOCKER_HOST` ne désigne pas encore node-03, et `docker-machine` en a besoin. Sans `eval`, `docker-machine env` ne fait qu'afficher les variables.
    alternatives:
      - run: source <(docker-machine env --shell bash node-03)
        undo: eval $(docker-machine env node-02)
    mistakes:
      - {run: docker-machine env node-03, says: only prints}

  - name: node-03 joins with the worker token
    text:
      en: |
        # The first worker
        Let `node-03` join the swarm as a worker.
      fr: |
        # Le premier worker
        Faites entrer `node-03` dans le swarm comme worker.
    hint:
      en:
        - The command is the same as for `node-02`, but with the token for workers.
        - '`docker swarm init` has printed that token. Scroll up, or ask `node-01` for it without leaving `node-03`:
          `docker-machine ssh node-01 docker swarm join-token worker`'
      fr:
        - La commande est la même que pour `node-02`, mais avec le jeton des workers.
        - '`docker swarm init` a affiché ce jeton. Remontez jusqu''à lui, ou demandez-le à `node-01` sans quitter `node-03` :
          `docker-machine ssh node-01 docker swarm join-token worker`'
    on: host
    run: docker swarm join --token ${workerToken} $(docker-machine ip node-01)
    expect:
      stdout: This node joined a swarm as a worker.
    check: {node: node-03, role: worker}
    alternatives:
      - on: node-03
        run: docker swarm join --token ${workerToken} ${machine.node-02.ip}:2377
        undo: docker swarm leave && ssh node-01 docker node rm --force node-03
    mistakes:
      - {run: docker swarm join $(docker-machine ip node-01), says: not part of the swarm}

  - name: a worker cannot rotate the token
    text:
      en: |
        # A leaked token
        Whoever knows a token can join your swarm. If it gets into the wrong hands, **rotate** it: the swarm makes a new one, and the old
        one loses its value. Try it:

        ${run}

        `node-03` refuses. Its answer says why.
      fr: |
        # Un jeton divulgué
        Quiconque connaît un jeton peut rejoindre votre swarm. S'il tombe entre de mauvaises mains, **renouvelez-le** : le swarm en crée un
        nouveau, et l'ancien perd sa valeur. Essayez :

        ${run}

        `node-03` refuse. Sa réponse dit pourquoi.
    on: host
    run: docker swarm join-token --rotate worker
    expect:
      exit: nonzero
      stderr:
        contains: This node is not a swarm manager.

  - name: a manager rotates the token
    text:
      en: |
        # Ask the right one
        The token for workers still has to be replaced. Which engine may do that?
      fr: |
        # S'adresser au bon moteur
        Le jeton des workers est toujours à remplacer. Quel moteur en a le droit ?
    hint:
      en:
        - Only managers can do that. Which machines are managers?
        - First point your shell at one of them, then repeat the command.
      fr:
        - Seuls les managers peuvent le faire. Quelles machines le sont ?
        - Dirigez d'abord votre shell vers l'une d'elles, puis répétez la commande.
    on: host
    run: |-
      eval $(docker-machine env node-01)
      docker swarm join-token --rotate worker
    expect:
      stdout:
        contains: To add a worker to this swarm, run the following command
    check:
      on: node-01
      run: docker swarm join-token --quiet worker
      expect:
        stdout: {lacks: '${workerToken}'}
      capture:
        newWorkerToken: '(SWMTKN-1-\S+)'
      missing: {en: Workers can still join with the old token., fr: "Les workers peuvent encore entrer avec l'ancien jeton."}
    alternatives:
      - run: docker-machine ssh node-02 docker swarm join-token --rotate worker
    mistakes:
      - {run: docker swarm join-token --rotate worker, says: old token}

  - name: point the client at node-04
    text:
      en: |
        # Over to node-04
        One machine is left. Point your shell at `node-04`.
      fr: |
        # Au tour de node-04
        Il reste une machine. Dirigez votre shell vers `node-04`.
    hint: {en: As before with `node-02` and `node-03`., fr: Comme pour `node-02` et `node-03`.}
    on: host
    run: eval $(docker-machine env node-04)
    check:
      on: host
      run: echo $DOCKER_HOST
      expect: {stdout: '${machine.node-04.url}'}
      missing:
        en: In your shell, `DOCKER_HOST` does not name node-04 yet, and `docker-machine` needs that. Without `eval`, `docker-machine env` only prints the variables.
        fr: Dans votre shell, `DOCKER_HOST` ne désigne pas encore node-04, et `docker-machine` en a besoin. Sans `eval`, `docker-machine env` ne fait qu'afficher les variables.
    alternatives:
      - run: source <(docker-machine env --shell bash node-04)
        undo: eval $(docker-machine env node-01)
    mistakes:
      - {run: docker-machine env node-04, says: only prints}

  - name: the old token is refused
    text:
      en: |
        # The old token
        What if a machine still comes with the old token? Try it with `node-04`:

        ${run}

        It stays outside. Nothing changes for `node-03`: the token only matters at the moment of joining.
      fr: |
        # L'ancien jeton
        Et si une machine se présente encore avec l'ancien jeton ? Essayez avec `node-04` :

        ${run}

        Elle reste dehors. Pour `node-03`, rien ne change : le jeton ne compte qu'au moment d'entrer.
    on: host
    run: docker swarm join --token ${workerToken} $(docker-machine ip node-01)
    expect:
      exit: 1
      stderr:
        pattern: '^Error response from daemon: .*A valid join token is necessary to join this cluster'

  - name: node-04 joins with the new token
    text:
      en: |
        # The new token
        Let `node-04` join with the token that is valid now.
      fr: |
        # Le nouveau jeton
        Faites entrer `node-04` avec le jeton valable maintenant.
    hint:
      en:
        - The manager printed it when you rotated the old one.
        - You can also ask `node-01` for it, as you can for any token.
      fr:
        - Le manager l'a affiché quand vous avez renouvelé l'ancien.
        - Vous pouvez aussi le demander à `node-01`, comme tout autre jeton.
    on: host
    run: docker swarm join --token ${newWorkerToken} $(docker-machine ip node-01)
    expect:
      stdout: This node joined a swarm as a worker.
    check: {node: node-04, role: worker}
    alternatives:
      - on: node-04
        run: $(ssh node-01 docker swarm join-token worker | grep SWMTKN)
        undo: docker swarm leave && ssh node-01 docker node rm --force node-04
    mistakes:
      - {run: "docker swarm join --token ${workerToken} $(docker-machine ip node-01)", says: not part of the swarm}

  # ---- One manager, three workers
  - name: point the client at node-01 again
    text:
      en: |
        # Back to node-01
        The swarm still has two managers that need each other. To change that, return to `node-01` with your shell.
      fr: |
        # Retour à node-01
        Le swarm a toujours deux managers qui dépendent l'un de l'autre. Pour y remédier, ramenez votre shell à `node-01`.
    hint: {en: '`docker-machine active` prints where you are.', fr: '`docker-machine active` affiche où vous êtes.'}
    on: host
    run: eval $(docker-machine env node-01)
    check:
      on: host
      run: echo $DOCKER_HOST
      expect: {stdout: '${machine.node-01.url}'}
      missing:
        en: In your shell, `DOCKER_HOST` does not name node-01 yet, and `docker-machine` needs that. Without `eval`, `docker-machine env` only prints the variables.
        fr: Dans votre shell, `DOCKER_HOST` ne désigne pas encore node-01, et `docker-machine` en a besoin. Sans `eval`, `docker-machine env` ne fait qu'afficher les variables.
    alternatives:
      - run: source <(docker-machine env --shell bash node-01)
        undo: eval $(docker-machine env node-04)
    mistakes:
      - {run: unset DOCKER_HOST; export DOCKER_CONTEXT=node-01, says: does not name node-01, undo: unset DOCKER_CONTEXT; eval $(docker-machine env node-04)}
      - {run: docker-machine env node-01, says: only prints}

  - name: demote node-02
    text:
      en: |
        # One is enough
        Turn `node-02` into a worker. It need not leave the swarm for that.
      fr: |
        # Un seul suffit
        Faites de `node-02` un worker. Pour cela, il n'a pas besoin de quitter le swarm.
    hint: ['`docker node --help`']
    on: host
    run: docker node demote node-02
    expect:
      stdout: Manager node-02 demoted in the swarm.
    check: {node: node-02, role: worker}
    alternatives:
      - run: docker node update --role worker node-02
        undo: docker node promote node-02
    mistakes:
      - {run: docker node demote node-03, says: "is a manager, not a worker"}

  - name: one manager and three workers are left
    text:
      en: |
        # Your swarm
        ${run}

        One manager, three workers, and you have not left your own computer. With three managers, the swarm would survive the loss of any
        one of them.
      fr: |
        # Votre swarm
        ${run}

        Un manager, trois workers, et vous n'avez pas quitté votre ordinateur. Avec trois managers, le swarm survivrait à la perte de
        n'importe lequel d'entre eux.
    on: host
    run: docker node ls
    until: 3m
    expect:
      table:
        rows: 4
        has:
          - cells: {STATUS: Ready, AVAILABILITY: Active}
          - where: {HOSTNAME: node-01}
            cells: {ID: '/\*$/', MANAGER STATUS: Leader}
          - where: {HOSTNAME: '/^node-0[234]$/'}
            cells: {MANAGER STATUS: ''}
            count: 3
