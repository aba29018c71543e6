# yaml-language-server: $schema=lab.schema.json
#
# Forms a classic Swarm, as before Docker 1.12: Consul knows the engines, and a manager on port 4000 serves them as one Docker host. Then a
# firewall hides a node from the manager, which lists it as (unknown) until the port is open again.
name: classic-swarm
description:
  en: Combine engines into one Docker host with classic Swarm and Consul.
  fr: Réunir plusieurs moteurs en un seul hôte Docker avec le Swarm classique et Consul.
lesson:
  title: {en: "Classic Swarm (before 2016)", fr: "Le Swarm classique (avant 2016)"}
  part: tutorials
  picture: diagrams/classic-swarm.svg
  order: 440
  level: advanced
  duration: 25m
  restartable: true
  goals:
    en: |
      * Understand the tutorials from before swarm mode.
      * Find a firewall that hides a node.
    fr: |
      * Comprendre les tutoriels d'avant le mode swarm.
      * Trouver un pare-feu qui cache un nœud.
  summary:
    en: |
      * Classic Swarm made many engines look like one, and needed a directory for that.
      * Docker has replaced it by swarm mode.
    fr: |
      * Le Swarm classique faisait passer plusieurs moteurs pour un seul, et avait besoin d'un annuaire.
      * Docker l'a remplacé par le mode swarm.

standIns: true
defaults:
  role: none
  driver: virtualbox
  memory: 512
  create: steps       # by docker-machine create, below

machines:
  consul:
  manager:
  node1:
  node2:

steps:
  # ---- The discovery service
  - name: create the machine for Consul
    text:
      en: |
        # Swarm before Swarm
        Until 2016, Docker itself knew no swarms. A separate program made many Docker engines look like a single one. To find them, it needs
        a directory, and the directory needs a machine. Create it in the shell of your own computer:

        ${run}

        Type this command into the shell that it names.
      fr: |
        # Swarm avant Swarm
        Jusqu'en 2016, Docker lui-même ne connaissait pas les swarms. Un programme à part faisait passer plusieurs moteurs Docker pour un
        seul. Pour les trouver, il lui faut un annuaire, et à l'annuaire, une machine. Créez-la dans le shell de votre
        propre ordinateur :

        ${run}

        Tapez cette commande dans le shell indiqué.
    on: host
    run: docker-machine create -d virtualbox consul
    timeout: 15m
    expect:
      output: {contains: Docker is up and running!}
    check:
      on: consul
      run: docker info
      missing: {en: The machine `consul` does not run yet., fr: La machine `consul` ne tourne pas encore.}
    mistakes:
      - {run: docker-machine start consul, says: does not run yet}

  - name: start Consul
    text:
      en: |
        # The directory
        **Consul** will note which engines there are. Start it on its machine:

        ${run}

        `docker-machine config` prints the options that send this one command to the engine of `consul`.
      fr: |
        # L'annuaire
        **Consul** notera quels moteurs existent. Lancez-le sur sa machine :

        ${run}

        `docker-machine config` affiche les options qui adressent cette seule commande au moteur de `consul`.
    on: host
    run: docker $(docker-machine config consul) run -d --name consul -p 8500:8500 -h consul progrium/consul -server -bootstrap
    timeout: 10m
    expect:
      stdout: {pattern: '^[0-9a-f]{64}$'}
    check:
      expect:
        http: {url: 'http://${machine.consul.ip}:8500/v1/status/leader', contains: ':8300"'}
      missing: {en: Consul does not answer on port 8500 yet., fr: Consul ne répond pas encore sur le port 8500.}
    accepts:
      - without --name consul
      - manager for consul
      - without -h consul
      - manager for consul (2)
    # Its container has no restart policy.
    afterRestart: &consul
      on: consul
      run: docker start $(docker ps --all --latest --quiet --filter ancestor=progrium/consul) && curl -s 127.0.0.1:8500/v1/status/leader
      expect: {stdout: {contains: ':8300"'}}
      until: 1m
    mistakes:
      - {run: docker $(docker-machine config consul) run --rm progrium/consul --help, says: does not answer on port 8500}

  - name: Consul has a leader
    proof: true
    on: host
    run: curl -s http://$(docker-machine ip consul):8500/v1/status/leader
    until: 3m
    expect:
      stdout: {pattern: ':8300"'}

  # ---- The cluster
  - name: create the manager
    text:
      en: |
        # The manager
        The next machine runs the program that combines the engines, the **manager**. It listens on port 4000:

        ${run}

        `--swarm` also enters the machine's own engine in Consul, and `--swarm-master` starts the manager.
      fr: |
        # Le manager
        Sur la prochaine machine tourne le programme qui réunit les moteurs, le **manager**. Il écoute sur le port 4000 :

        ${run}

        `--swarm` inscrit aussi le moteur de la machine dans Consul, et `--swarm-master` lance le manager.
    on: host
    run: |-
      docker-machine create -d virtualbox --swarm --swarm-master --swarm-host tcp://0.0.0.0:4000 \
          --swarm-discovery consul://$(docker-machine ip consul):8500 manager
    timeout: 15m
    expect:
      output: {contains: Configuring swarm...}
    check:
      - on: manager
        run: docker ps --format '{{.Names}}'
        expect: {stdout: {pattern: '^swarm-agent-master$'}}
        missing: {en: No manager runs on the machine `manager` yet., fr: Aucun manager ne tourne encore sur la machine `manager`.}
      - on: consul
        run: nc -zw 3 ${machine.manager.ip} 4000
        missing: {en: The manager does not listen on port 4000., fr: Le manager n'écoute pas sur le port 4000.}
      # Consul keeps the entry of a removed machine for a while, and the next one gets the same address.
      - on: manager
        run: docker inspect --format '{{json .Args}}' swarm-agent-master
        expect: {stdout: {pattern: '"consul://(${machine.consul.ip}|consul):8500/?"'}}
        missing:
          en: "`manager` does not look for Consul at `consul://${machine.consul.ip}:8500`. Remove it with `docker-machine rm manager`."
          fr: "`manager` ne cherche pas Consul à `consul://${machine.consul.ip}:8500`. Supprimez-le avec `docker-machine rm manager`."
      - expect: {http: {url: 'http://${machine.consul.ip}:8500/v1/kv/?keys', contains: '${machine.manager.ip}:2376', timeout: 5s}}
        missing: {en: Consul does not know the engine of `manager`., fr: Consul ne connaît pas le moteur de `manager`.}
    afterRestart: *consul
    mistakes:
      - {run: docker-machine create -d virtualbox --swarm --swarm-master manager, says: No manager runs}
      - run: >-
          docker-machine create --swarm --swarm-master --swarm-host tcp://0.0.0.0:4000
          --swarm-discovery consul://${machine.consul.ip}:8501 manager
        says: does not look for Consul
        undo: docker-machine rm -y manager

  - name: create node1
    text:
      en: |
        # An engine to share
        Create `node1`. Its engine should appear in Consul, too, but one manager is enough.
      fr: |
        # Un moteur à partager
        Créez `node1`. Son moteur doit aussi figurer dans Consul, mais un seul manager suffit.
    hint:
      en:
        - Begin with the last command. What in it is only for the manager?
        - '`--swarm` and `--swarm-discovery` remain, with the address of Consul.'
      fr:
        - Partez de la dernière commande. Qu'est-ce qui n'y concerne que le manager ?
        - 'Il reste `--swarm` et `--swarm-discovery`, avec l''adresse de Consul.'
    on: host
    run: docker-machine create -d virtualbox --swarm --swarm-discovery consul://$(docker-machine ip consul):8500 node1
    timeout: 15m
    expect:
      output: {contains: Configuring swarm...}
    check:
      - on: node1
        run: docker ps --format '{{.Names}}'
        expect: {stdout: {pattern: '^swarm-agent$'}}
        missing: &node1-unknown {en: node1 has not registered with Consul yet., fr: node1 ne s'est pas encore inscrit dans Consul.}
      - on: node1
        run: docker ps --format '{{.Names}}'
        expect: {stdout: {lacks: swarm-agent-master}}
        missing:
          en: "`node1` runs a second manager. Remove it with `docker-machine rm node1`."
          fr: "`node1` fait tourner un deuxième manager. Supprimez-le avec `docker-machine rm node1`."
      - on: node1
        run: docker inspect --format '{{json .Args}}' swarm-agent
        expect: {stdout: {pattern: '"consul://(${machine.consul.ip}|consul):8500/?"'}}
        missing:
          en: "`node1` does not look for Consul at `consul://${machine.consul.ip}:8500`. Remove it with `docker-machine rm node1`."
          fr: "`node1` ne cherche pas Consul à `consul://${machine.consul.ip}:8500`. Supprimez-le avec `docker-machine rm node1`."
      - expect: {http: {url: 'http://${machine.consul.ip}:8500/v1/kv/?keys', contains: '${machine.node1.ip}:2376', timeout: 5s}}
        missing: *node1-unknown
    alternatives:
      - run: docker-machine create --swarm --swarm-discovery=consul://${machine.consul.ip}:8500 --engine-label disk=ssd -d virtualbox node1
        undo: docker-machine rm -y node1
    afterRestart: *consul
    mistakes:
      - {run: docker-machine create -d virtualbox --swarm node1, says: has not registered}
      - run: docker-machine create --swarm --swarm-master --swarm-discovery consul://${machine.consul.ip}:8500 node1
        says: a second manager
        undo: docker-machine rm -y node1

  - name: create node2
    text:
      en: |
        # One more
        Create `node2` in the same way.
      fr: |
        # Encore un
        Créez `node2` de la même façon.
    hint: {en: Only the name changes., fr: Seul le nom change.}
    on: host
    run: docker-machine create -d virtualbox --swarm --swarm-discovery consul://$(docker-machine ip consul):8500 node2
    timeout: 15m
    expect:
      output: {contains: Configuring swarm...}
    check:
      - on: node2
        run: docker ps --format '{{.Names}}'
        expect: {stdout: {pattern: '^swarm-agent$'}}
        missing: &node2-unknown {en: node2 has not registered with Consul yet., fr: node2 ne s'est pas encore inscrit dans Consul.}
      - on: node2
        run: docker ps --format '{{.Names}}'
        expect: {stdout: {lacks: swarm-agent-master}}
        missing:
          en: "`node2` runs a second manager. Remove it with `docker-machine rm node2`."
          fr: "`node2` fait tourner un deuxième manager. Supprimez-le avec `docker-machine rm node2`."
      - on: node2
        run: docker inspect --format '{{json .Args}}' swarm-agent
        expect: {stdout: {pattern: '"consul://(${machine.consul.ip}|consul):8500/?"'}}
        missing:
          en: "`node2` does not look for Consul at `consul://${machine.consul.ip}:8500`. Remove it with `docker-machine rm node2`."
          fr: "`node2` ne cherche pas Consul à `consul://${machine.consul.ip}:8500`. Supprimez-le avec `docker-machine rm node2`."
      - expect: {http: {url: 'http://${machine.consul.ip}:8500/v1/kv/?keys', contains: '${machine.node2.ip}:2376', timeout: 5s}}
        missing: *node2-unknown
    alternatives:
      - run: docker-machine create --swarm --swarm-discovery=consul://${machine.consul.ip}:8500 --engine-label disk=ssd -d virtualbox node2
        undo: docker-machine rm -y node2
    afterRestart: &cluster
      - *consul
      - {on: host, run: docker $(docker-machine config --swarm manager) info, expect: {stdout: {lines: {exactly: 3, matching: Healthy}}}, until: 3m}
    mistakes:
      - {run: docker-machine create -d virtualbox node1, says: has not registered}
      - run: docker-machine create --swarm --swarm-discovery consul://${machine.consul.ip}:8500/other node2
        says: does not look for Consul
        undo: docker-machine rm -y node2

  - name: docker-machine lists the members
    proof: true
    on: host
    run: docker-machine ls
    expect:
      table:
        has:
          - where: {NAME: manager}
            cells: {SWARM: manager (master)}
          - where: {NAME: node1}
            cells: {SWARM: manager}
          - where: {NAME: consul}
            cells: {SWARM: }

  # The certificates are those of the machines, so the commands below need no options for TLS.
  - name: point the client at the cluster
    text:
      en: |
        # Three engines, one address
        Variables of the shell tell `docker` which engine to talk to. Set them to the manager, which passes for one:

        ${run}

        Without `--swarm`, you would reach only the engine of the machine `manager`, on port 2376.
      fr: |
        # Trois moteurs, une adresse
        Des variables du shell disent à `docker` à quel moteur s'adresser. Donnez-leur l'adresse du manager, qui se fait passer pour un
        moteur :

        ${run}

        Sans `--swarm`, vous n'atteindriez que le moteur de la machine `manager`, sur le port 2376.
    on: host
    run: eval $(docker-machine env --swarm manager) && echo $DOCKER_HOST
    until: 2m
    expect:
      stdout: {pattern: '^tcp://[0-9.]+:4000$'}
    check:
      on: host
      run: echo $DOCKER_HOST
      expect: {stdout: {pattern: '^(tcp://)?${machine.manager.ip}:4000$'}}
      missing: {en: Your shell does not talk to the cluster yet., fr: Votre shell ne s'adresse pas encore au cluster.}
    accepts:
      - without command 2
    afterRestart: *cluster
    mistakes:
      - {run: eval $(docker-machine env manager), says: does not talk to the cluster}
    alternatives:
      - run: eval $(docker-machine env manager) && export DOCKER_HOST=${machine.manager.ip}:4000
        undo: eval $(docker-machine env manager)

  - name: the manager lists three nodes
    text:
      en: |
        # One big Docker host
        ${run}

        `Nodes: 3`, followed by what each of them has to offer. `Strategy: spread` means that a new container goes where the fewest are.
      fr: |
        # Un seul grand hôte Docker
        ${run}

        `Nodes: 3`, puis ce que chacun peut offrir. `Strategy: spread` veut dire qu'un nouveau conteneur va là où il y en a le moins.
    hint:
      en: Is one missing? The manager is still getting to know it. Ask again after a few seconds.
      fr: Il en manque un ? Le manager est encore en train de le découvrir. Redemandez dans quelques secondes.
    on: host
    run: docker -H $(docker-machine ip manager):4000 info
    until: 3m
    expect:
      stdout:
        contains:
          - 'Nodes: 3'
          - 'Strategy: spread'
        pattern:
          - 'manager: [0-9.]+:2376'
          - 'node1: [0-9.]+:2376'
          - 'node2: [0-9.]+:2376'

  - name: run a container somewhere
    text:
      en: |
        # Somewhere
        Run a container of the image `hello-world`. You do it as on a single machine, and the manager chooses the node.
      fr: |
        # Quelque part
        Lancez un conteneur de l'image `hello-world`. Vous faites comme sur une seule machine, et le manager choisit le nœud.
    hint:
      en: Your shell already talks to the cluster, so `docker run` needs no option.
      fr: "Votre shell s'adresse déjà au cluster : `docker run` n'a besoin d'aucune option."
    on: host
    run: docker -H $(docker-machine ip manager):4000 run hello-world
    timeout: 10m
    expect:
      stdout: {contains: Hello from Docker!}
    check:
      on: host
      run: docker $(docker-machine config --swarm manager) ps -a
      expect: {stdout: {pattern: 'hello-world.* Exited \(0\)'}}
      missing:
        en: The manager lists no `hello-world` that has run in the cluster. Do without `--rm`, because you will need the container.
        fr: Le manager ne liste aucun `hello-world` qui ait tourné dans le cluster. Évitez `--rm`, car le conteneur vous servira encore.
    alternatives:
      - run: docker run --name hello hello-world
        undo: docker rm hello
    afterRestart: *cluster
    mistakes:
      - {on: consul, run: docker run hello-world, says: has run in the cluster}
      - {run: docker create --name hello hello-world, says: has run in the cluster, undo: docker rm hello}
      - {run: docker run --rm hello-world, says: you will need the container}

  - name: the list shows where it ran
    text:
      en: |
        # But where?
        ${run}

        The last column has the answer, before the slash. `-H` names the manager for this command only. Your shell knows it already, so
        `docker ps -a` does the same.
      fr: |
        # Mais où ?
        ${run}

        La réponse est dans la dernière colonne, avant la barre oblique. `-H` indique le manager pour cette seule commande. Votre shell le
        connaît déjà : `docker ps -a` fait donc la même chose.
    on: host
    run: docker -H $(docker-machine ip manager):4000 ps -a
    expect:
      stdout: {pattern: 'hello-world .* Exited \(0\) .* (manager|node1|node2)/[a-z]+_[a-z]+'}

  - name: run a container on a certain node
    text:
      en: |
        # Exactly there
        Sometimes a container needs a certain machine, for example because of its disk. A **constraint** says which one:

        ${run}
      fr: |
        # Exactement là
        Parfois, un conteneur a besoin d'une machine précise, par exemple à cause de son disque. Une **contrainte** dit laquelle :

        ${run}
    on: host
    run: docker run --name there -e constraint:node==node1 busybox hostname && docker ps -a
    timeout: 10m
    expect:
      stdout: {contains: node1/there}
    check:
      - on: node1
        run: docker container inspect there
        missing: {en: There is no container `there` on node1 yet., fr: Il n'y a pas encore de conteneur `there` sur node1.}
      - on: node1
        run: docker container inspect --format '{{index .Config.Labels "com.docker.swarm.constraints"}}' there
        expect: {stdout: {contains: node}}
        missing:
          en: "`there` has no constraint, so it is on node1 only by chance. Remove it with `docker rm there`."
          fr: "`there` n'a pas de contrainte, il n'est donc sur node1 que par hasard. Supprimez-le avec `docker rm there`."
      - on: node1
        run: docker container inspect --format '{{.State.Status}} {{.State.ExitCode}}' there
        expect: {stdout: exited 0}
        missing: {en: The command of `there` has not succeeded., fr: La commande de `there` n'a pas réussi.}
    accepts:
      - without -a
      - without command 2
    afterRestart: *cluster
    mistakes:
      - {run: "docker run --name there -e constraint:node==node2 busybox hostname", says: on node1, undo: docker rm there}
      - {on: node1, run: docker run --name there busybox hostname, says: only by chance, undo: docker rm there && sleep 2}

  # ---- A firewall
  - name: node2 closes the engine's port
    on: host
    run: |-
      docker-machine ssh node2 sudo iptables -I INPUT -p tcp --dport 2376 -j DROP
      docker $(docker-machine config manager) restart swarm-agent-master
    timeout: 10m

  - name: the manager does not know node2
    text:
      en: |
        # Somebody is missing
        Something has just happened to one of the nodes. Ask the manager:

        ${run}

        Consul still lists all three, but one is `(unknown)`: the manager does not reach it. Its line `Error` tells you what to check.
      fr: |
        # Il manque quelqu'un
        Il vient d'arriver quelque chose à l'un des nœuds. Interrogez le manager :

        ${run}

        Consul connaît toujours les trois, mais l'un est `(unknown)` : le manager ne l'atteint pas. Sa ligne `Error` vous dit quoi vérifier.
    hint:
      en: Is there no `(unknown)` yet? Ask again after a few seconds.
      fr: Pas encore de `(unknown)` ? Redemandez dans quelques secondes.
    on: host
    run: docker info
    until: 3m
    expect:
      stdout:
        pattern: '\(unknown\): [0-9.]+:2376'
        contains:
          - 'Status: Pending'
          - 'Error: Cannot connect to the Docker daemon'
          - Check that the firewall allows port 2376

  - name: node2 opens the port
    text:
      en: |
        # Open the door
        Which node is it? Its firewall drops everything that is meant for its engine. Find the rule that does so, and delete it.
      fr: |
        # Ouvrez la porte
        De quel nœud s'agit-il ? Son pare-feu bloque tout ce qui est destiné à son moteur. Trouvez la règle responsable, et supprimez-la.
    hint:
      en:
        - The manager still knows the names of the other two.
        - 'Work in the shell of that node. `sudo iptables -S INPUT` lists the rules for what arrives.'
        - '`sudo iptables -D INPUT` deletes a rule. Behind it, repeat the words of the rule, or write its number.'
      fr:
        - Le manager connaît toujours le nom des deux autres.
        - 'Travaillez dans le shell de ce nœud. `sudo iptables -S INPUT` liste les règles pour ce qui arrive.'
        - '`sudo iptables -D INPUT` supprime une règle. Ajoutez-y les mots de la règle, ou son numéro.'
    on: host
    run: docker-machine ssh node2 sudo iptables -D INPUT -p tcp --dport 2376 -j DROP
    check:
      - on: manager
        run: nc -zw 2 ${machine.node2.ip} 2376
        missing: {en: Something still blocks port 2376., fr: Quelque chose bloque toujours le port 2376.}
      - on: node2
        run: sudo iptables -S INPUT
        expect: {stdout: {lacks: '--dport 2376 -j DROP'}}
        missing: {en: "The port is open, but the rule is still there.", fr: "Le port est ouvert, mais la règle est toujours là."}
    alternatives:
      - on: node2
        run: sudo iptables -R INPUT 1 -p tcp --dport 2376 -j ACCEPT
        undo: sudo iptables -R INPUT 1 -p tcp --dport 2376 -j DROP
      - on: node2
        run: sudo iptables -F INPUT
        undo: sudo iptables -I INPUT -p tcp --dport 2376 -j DROP
    afterRestart: *cluster
    mistakes:
      - {on: node1, run: sudo iptables -D INPUT -p tcp --dport 2376 -j DROP, says: still blocks}

  - name: the manager finds node2
    text:
      en: |
        # All together
        ${run}

        The manager keeps trying. After a few seconds, `node2` has its name back.

        Today, all this is part of Docker, without Consul and without a separate program: `docker swarm init`.
      fr: |
        # Au complet
        ${run}

        Le manager essaie sans relâche. Au bout de quelques secondes, `node2` a retrouvé son nom.

        Aujourd'hui, tout cela fait partie de Docker, sans Consul ni programme à part : `docker swarm init`.
    on: host
    run: docker info
    until: 3m
    expect:
      stdout: {pattern: 'node2: [0-9.]+:2376'}
