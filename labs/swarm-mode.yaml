# yaml-language-server: $schema=lab.schema.json
#
# The effects of docker swarm init: docker info before and after, a single leader, and its certificate. Then the commands that need
# swarm mode: service, stack and secret.
name: swarm-mode
description:
  en: docker info before and after docker swarm init, a stack and a secret.
  fr: docker info avant et après docker swarm init, une stack et un secret.
lesson:
  title: {en: "Inside swarm mode", fr: "Au cœur du mode swarm"}
  part: tutorials
  picture: diagrams/swarm-mode.svg
  order: 410
  level: beginner
  duration: 20m
  restartable: true
  goals:
    en: |
      * See what `docker swarm init` changes in an engine.
      * Hand a secret to one service of a stack.
    fr: |
      * Voir ce que `docker swarm init` change dans un moteur.
      * Confier un secret à un seul service d'une stack.
  summary:
    en: |
      * A swarm is also an authority: each node has a certificate with its role.
      * A **secret** is a file in the containers that ask for it, and nowhere else.
    fr: |
      * Un swarm est aussi une autorité : chaque nœud a un certificat qui porte son rôle.
      * Un **secret** est un fichier dans les conteneurs qui le demandent, et nulle part ailleurs.

standIns: true
machines:
  manager:
    role: none
    memory: 768

steps:
  - name: swarm mode is available but inactive
    text:
      en: |
        # Asleep
        Every Docker Engine can run a **swarm**, a group of machines that run containers together. But it does not do so by itself:

        ${run}

        Type this command into the shell that it names. Then scroll up to the line `Swarm`.
      fr: |
        # Endormi
        Tout moteur Docker sait gérer un **swarm**, un groupe de machines qui font tourner des conteneurs ensemble. Mais il ne le fait pas
        de lui-même :

        ${run}

        Tapez cette commande dans le shell indiqué. Remontez ensuite jusqu'à la ligne `Swarm`.
    on: manager
    run: docker info
    expect:
      stdout:
        pattern: '^ Swarm: inactive$'
        lacks: 'Is Manager:'

  - name: node commands fail without a swarm
    text:
      en: |
        # No swarm, no nodes
        Some commands need a swarm, such as this one, which lists its machines:

        ${run}

        Read the answer to the end: it says what is missing.
      fr: |
        # Sans swarm, pas de nœuds
        Certaines commandes ont besoin d'un swarm, comme celle-ci, qui liste ses machines :

        ${run}

        Lisez la réponse jusqu'au bout : elle dit ce qui manque.
    on: manager
    run: docker node ls
    expect:
      exit: nonzero
      stderr: {contains: This node is not a swarm manager.}

  - name: docker swarm init
    text:
      en: |
        # Wake it up
        Create a swarm. One machine is enough.
      fr: |
        # Le réveil
        Créez un swarm. Une seule machine suffit.
    hint:
      en: The last error message names two commands. One creates a swarm, the other one joins an existing one.
      fr: Le dernier message d'erreur cite deux commandes. L'une crée un swarm, l'autre en rejoint un.
    on: manager
    run: docker swarm init
    expect:
      stdout: {pattern: 'Swarm initialized: current node \([a-z0-9]{25}\) is now a manager\.'}
    check:
      on: manager
      run: docker info --format '{{.Swarm.NodeID}}'
      capture:
        node: '^([a-z0-9]{25})$'
      missing: {en: This machine is not part of a swarm yet., fr: Cette machine ne fait encore partie d'aucun swarm.}
    alternatives:
      - run: docker swarm init --advertise-addr eth0
        undo: docker swarm leave --force
    mistakes:
      - {run: docker swarm join, says: not part of a swarm}

  - name: docker info describes the swarm
    text:
      en: |
        # What has changed?
        ${run}

        A whole section now follows the line `Swarm`. Your machine is a **manager**: it decides what runs where. With several managers,
        `Raft` would be the protocol by which they agree.
      fr: |
        # Qu'est-ce qui a changé ?
        ${run}

        Toute une section suit maintenant la ligne `Swarm`. Votre machine est un **manager** : elle décide de ce qui tourne, et où. S'il y
        en avait plusieurs, ils se mettraient d'accord grâce au protocole `Raft`.
    on: manager
    run: docker info
    until: 30s
    expect:
      stdout:
        pattern:
          - '^ Swarm: active$'
          - '^  NodeID: ${node}$'
          - '^  Is Manager: true$'
          - '^  ClusterID: [a-z0-9]{25}$'
          - '^  Managers: 1$'
          - '^  Nodes: 1$'
          - '^  Data Path Port: 4789$'
          - '^   Task History Retention Limit: 5$'
          - '^   Snapshot Interval: 10000$'
          - '^   Number of Old Snapshots to Retain: 0$'
          - '^   Heartbeat Tick: 1$'
          - '^   Election Tick: 10$'
          - '^   Heartbeat Period: 5 seconds$'
          - '^   Expiry Duration: 3 months$'
          - '^   Force Rotate: 0$'
          - '^  Autolock Managers: false$'
          - '^  Root Rotation In Progress: false$'
          - '^  Node Address: ${machine.manager.ip}$'
          - '^   ${machine.manager.ip}:2377$'

  - name: the only node is the leader
    proof: true
    on: manager
    run: docker node ls
    expect:
      table:
        rows: 1
        has:
          - cells:
              ID: '/\*$/'
              HOSTNAME: manager
              STATUS: Ready
              AVAILABILITY: Active
              MANAGER STATUS: Leader

  - name: the certificate has the manager role
    text:
      en: |
        # An identity card
        The swarm has also become an authority that issues certificates. With them, its machines recognise each other, and encrypt what they
        say. This is yours:

        ${run}

        `OU` is the role, and `CN` the `NodeID` that you have seen in `docker info`.
      fr: |
        # Une carte d'identité
        Le swarm est aussi devenu une autorité qui délivre des certificats. Grâce à eux, ses machines se reconnaissent et chiffrent ce
        qu'elles se disent. Voici le vôtre :

        ${run}

        `OU` est le rôle, et `CN` le `NodeID` que vous avez vu dans `docker info`.
    on: manager
    run: sudo openssl x509 -noout -subject -in /var/lib/docker/swarm/certificates/swarm-node.crt
    expect:
      stdout: {pattern: 'OU ?= ?swarm-manager.*CN ?= ?${node}'}

  - name: each role has a join token
    text:
      en: |
        # Two keys
        Other machines need a **token** to join. There are two: one for **workers**, which only run containers, and one for managers.

        ${run}

        The middle part is the same. It is the fingerprint of your swarm, by which a newcomer recognises the right one.
      fr: |
        # Deux clés
        Pour entrer, les autres machines ont besoin d'un **jeton** (token). Il y en a deux : un pour les **workers**, qui se contentent de
        faire tourner des conteneurs, et un pour les managers.

        ${run}

        La partie du milieu est la même. C'est l'empreinte de votre swarm, à laquelle une nouvelle machine reconnaît le bon.
    on: manager
    run: docker swarm join-token --quiet worker; docker swarm join-token --quiet manager
    expect:
      stdout:
        lines: {exactly: 2, each: '^SWMTKN-1-[a-z0-9]{50}-[a-z0-9]{25}$'}
      distinct: {pattern: '^SWMTKN-\S+$', exactly: 2}

  # ---- docker secret
  - name: create a secret
    files: {password.txt: open sesame}
    text:
      en: |
        # Tell it a secret
        Passwords do not belong in images or commands. A swarm keeps them as **secrets**. This one is called `password`, and comes from a
        file:

        ${run}
      fr: |
        # Confiez-lui un secret
        Les mots de passe n'ont leur place ni dans les images ni dans les commandes. Un swarm les garde comme **secrets**. Celui-ci
        s'appelle `password`, et vient d'un fichier :

        ${run}
    on: manager
    run: docker secret create password password.txt
    expect:
      stdout: {pattern: '^[a-z0-9]{25}$'}
    check:
      - on: manager
        run: docker secret ls
        expect:
          table:
            has:
              - where: {NAME: password}
        missing: {en: The swarm knows no secret `password` yet., fr: Le swarm ne connaît pas encore de secret `password`.}
      # Only a task can read a secret. Its value never changes, so one job for each ID is enough.
      - on: manager
        run: |-
          value=/tmp/.secret-$(docker secret inspect --format '{{.ID}}' password)
          if [ ! -s $value ]; then
            docker service rm lesson-check >/dev/null 2>&1 || :
            trap 'docker service rm lesson-check >/dev/null' EXIT
            docker service create --detach --name lesson-check --restart-condition none --secret password busybox sh -c 'echo "<$(cat /run/secrets/password)>"' >/dev/null
            until docker service logs --raw lesson-check | grep . >$value; do sleep 0.5; done
          fi
          cat $value
        timeout: 1m
        expect: {stdout: <open sesame>}
        missing:
          en: The secret does not have the text of `password.txt`. A secret cannot be changed, so remove it and create it again.
          fr: Le secret ne contient pas le texte de `password.txt`. Un secret ne se modifie pas, donc supprimez-le et recréez-le.
    mistakes:
      - {run: docker secret create password.txt password, says: no secret `password`}
      - {run: echo password.txt | docker secret create password -, says: does not have the text, undo: docker secret rm password}

  - name: the secret is listed
    proof: true
    on: manager
    run: docker secret ls
    expect:
      table:
        rows: 1
        has:
          - where: {NAME: password}

  - name: the secret's value is not shown
    text:
      en: |
        # Its lips are sealed
        Can you get the password back?

        ${run}

        You see its name and its age, but not its value. Only containers get that.
      fr: |
        # Motus et bouche cousue
        Pouvez-vous récupérer le mot de passe ?

        ${run}

        Vous voyez son nom et son âge, mais pas sa valeur. Seuls des conteneurs la reçoivent.
    on: manager
    run: docker secret inspect password
    expect:
      stdout:
        contains: '"Name": "password"'
        lacks: [open sesame, b3BlbiBzZXNhbWU]

  # ---- docker stack
  - name: write a stack file
    on: manager
    run: |-
      cat > stack.yml <<'EOF'
      version: "3.8"
      services:
        web:
          image: xataz/nginx:mainline
          ports: ["8000:8080"]
          deploy: {replicas: 2}
        reader:
          image: busybox
          command: sleep 1000000
          secrets: [password]
      secrets:
        password: {external: true}
      EOF

  - name: deploy the stack
    text:
      en: |
        # Everything in one file
        A **service** describes containers that the swarm keeps running. Several services that belong together are a **stack**, and fit into
        one file. `stack.yml` is ready on your machine: read it with `cat stack.yml`. Which service gets the secret? Then start everything:

        ${run}
      fr: |
        # Tout dans un fichier
        Un **service** décrit des conteneurs que le swarm maintient en marche. Plusieurs services qui vont ensemble forment une **stack**,
        et tiennent dans un fichier. `stack.yml` est prêt sur votre machine : lisez-le avec `cat stack.yml`. Quel service reçoit le secret ?
        Lancez ensuite le tout :

        ${run}
    on: manager
    run: docker stack deploy --compose-file stack.yml demo
    timeout: 10m
    expect:
      stdout:
        contains: [Creating network demo_default, Creating service demo_web, Creating service demo_reader]
    check:
      - {service: demo_web, replicas: 2}
      - {service: demo_reader}
      - on: manager
        run: docker exec $(docker ps --quiet --latest --filter status=running --filter name=demo_reader) test -f /run/secrets/password
        missing:
          en: The container of `demo_reader` does not have the secret `password`.
          fr: Le conteneur de `demo_reader` n'a pas le secret `password`.
    mistakes:
      - {run: docker stack deploy --compose-file stack.yml dmeo, says: but one called `dmeo_web`, undo: docker stack rm dmeo}
      - run: sed '/\[password\]/d' stack.yml | docker stack deploy --compose-file - demo
        says: does not have the secret
        undo: docker stack rm demo && while docker network inspect demo_default; do sleep 1; done

  - name: the stack is listed
    proof: true
    on: manager
    run: docker stack ls
    expect:
      table:
        rows: 1
        has:
          - where: {NAME: demo}
            cells: {SERVICES: '2'}

  - name: the services of the stack run
    proof: true
    on: manager
    run: docker stack services demo
    until: 5m
    expect:
      table:
        rows: 2
        has:
          - where: {NAME: demo_web}
            cells: {REPLICAS: 2/2, PORTS: '*:8000->8080/tcp'}
          - where: {NAME: demo_reader}
            cells: {REPLICAS: 1/1}

  - name: the web service answers
    proof: true
    until: 2m
    expect:
      http: {url: 'http://${machine.manager.ip}:8000/', pattern: '<h1>Nginx .* on [0-9a-f]{12}</h1>'}

  - name: the secret is a file in the container of its service
    text:
      en: |
        # Open sesame
        In the containers of `reader`, the secret is a file. Look inside:

        ${run}

        Does `web` know it, too? Try the same with `demo_web.1`, its first container.
      fr: |
        # Sésame, ouvre-toi
        Dans les conteneurs de `reader`, le secret est un fichier. Regardez à l'intérieur :

        ${run}

        Et `web`, le connaît-il aussi ? Essayez avec `demo_web.1`, son premier conteneur.
    on: manager
    run: docker exec $(docker ps --quiet --filter name=demo_reader) cat /run/secrets/password
    until: 1m
    expect:
      stdout: open sesame

  - name: other containers have no access to the secret
    proof: true
    on: manager
    run: docker exec $(docker ps --quiet --filter name=demo_web.1) sh -c 'ls /run/secrets' || echo none
    expect:
      stdout: {lacks: password}

  - name: a secret in use cannot be removed
    text:
      en: |
        # Still needed
        What if you remove the secret while `reader` needs it?

        ${run}

        The swarm refuses, and says who is in the way.
      fr: |
        # Encore utile
        Et si vous supprimez le secret alors que `reader` en a besoin ?

        ${run}

        Le swarm refuse, et dit qui l'en empêche.
    on: manager
    run: docker secret rm password
    expect:
      exit: nonzero
      stderr: {contains: "secret 'password' is in use by the following service: demo_reader"}

  - name: remove the stack
    text:
      en: |
        # Clean up
        Remove the whole stack at once: services, containers and network.
      fr: |
        # Faire le ménage
        Supprimez toute la stack d'un coup : services, conteneurs et réseau.
    hint:
      en: ['`docker stack --help`', '`docker stack ls` shows its name.']
      fr: ['`docker stack --help`', '`docker stack ls` affiche son nom.']
    on: manager
    run: docker stack rm demo
    expect:
      stdout:
        contains: [Removing service demo_web, Removing service demo_reader]
    check:
      - {service: demo_web, exists: false}
      - {service: demo_reader, exists: false}
      - on: manager
        run: docker network ls
        expect: {table: {has: [{where: {NAME: demo_default}, count: 0}]}}
        missing: {en: The network `demo_default` is still there., fr: Le réseau `demo_default` est toujours là.}
    alternatives:
      - run: docker service rm demo_web demo_reader && until docker network rm demo_default; do sleep 1; done
        undo: docker stack deploy -c stack.yml demo
    mistakes:
      - {run: docker service rm demo, says: "`demo_web` is still there"}
      - {run: docker service rm demo_web demo_reader, says: "`demo_default` is still there", undo: docker stack deploy -c stack.yml demo}

  - name: the stack is gone
    proof: true
    on: manager
    run: docker stack ls
    until: 2m
    expect:
      table:
        rows: 0

  - name: remove the secret
    text:
      en: |
        # Forget it
        Nobody needs the secret any more. Now the swarm lets you remove it.
      fr: |
        # Oubliez-le
        Plus personne n'a besoin du secret. Maintenant, le swarm vous laisse le supprimer.
    hint: {en: You have already tried it once., fr: Vous avez déjà essayé une fois.}
    on: manager
    run: docker secret rm password
    until: 2m
    expect:
      stdout: password
    check:
      on: manager
      run: docker secret ls
      expect: {table: {has: [{where: {NAME: password}, count: 0}]}}
      missing: {en: The swarm still keeps the secret., fr: Le swarm garde toujours le secret.}
    alternatives:
      - run: docker secret rm $(docker secret ls --quiet)
        undo: docker secret create password password.txt
    mistakes:
      - {run: rm password.txt, says: still keeps the secret}

  - name: the last manager only leaves with --force
    text:
      en: |
        # The last one
        A machine can leave its swarm at any time:

        ${run}

        Well, almost. What would be lost here?
      fr: |
        # Le dernier
        Une machine peut quitter son swarm à tout moment :

        ${run}

        Ou presque. Que perdrait-on ici ?
    on: manager
    run: docker swarm leave
    expect:
      exit: nonzero
      stderr: {contains: Removing the last manager erases all current state of the swarm.}

  - name: leave the swarm
    text:
      en: |
        # Good night
        You no longer need any of it. Leave the swarm anyway.
      fr: |
        # Bonne nuit
        Vous n'avez plus besoin de tout cela. Quittez le swarm quand même.
    hint: {en: The refusal named an option that helps., fr: Le refus citait une option qui aide.}
    on: manager
    run: docker swarm leave --force
    expect:
      stdout: Node left the swarm.
    check:
      on: manager
      run: docker info --format '{{.Swarm.LocalNodeState}}'
      expect: {stdout: inactive}
      missing: {en: This machine is still part of the swarm., fr: Cette machine fait toujours partie du swarm.}
    alternatives:
      - run: docker swarm leave -f
        undo: docker swarm init
    mistakes:
      - {run: docker swarm leave, says: still part of the swarm}

  - name: swarm mode is inactive again
    proof: true
    on: manager
    run: docker info
    until: 30s
    expect:
      stdout: {pattern: '^ Swarm: inactive$'}
