# yaml-language-server: $schema=lab.schema.json
#
# Two services in an overlay network, a service of somebody else that has to be inspected, and a global service.
name: services
description:
  en: Connect two services, look into a third, and run one on every node.
  fr: Relier deux services, en examiner un troisième, et en lancer un sur chaque nœud.
lesson:
  title: {en: Services and tasks, fr: Services et tâches}
  part: basics
  picture: diagrams/services.svg
  order: 20
  level: beginner
  duration: 20m
  restartable: true
  goals:
    en: |
      * Let one service call another by its name.
      * Find out how a service is set up, and change it.
      * Run a task on every node.
    fr: |
      * Faire appeler un service par un autre, sous son nom.
      * Découvrir les réglages d'un service, et les modifier.
      * Lancer une tâche sur chaque nœud.
  summary:
    en: |
      * In an **overlay network**, the name of a service leads to its tasks.
      * `docker service inspect`, `ps` and `logs` show what a service should do, where it runs, and what it says.
      * A **replicated** service has a number of tasks, a **global** one a task on each node.
    fr: |
      * Dans un **réseau overlay**, le nom d'un service mène à ses tâches.
      * `docker service inspect`, `ps` et `logs` montrent ce qu'un service doit faire, où il tourne, et ce qu'il dit.
      * Un service **répliqué** a un nombre de tâches, un service **global** une tâche sur chaque nœud.

standIns: true
defaults: {memory: 768}
managers: 1
workers: 1

steps:
  - name: create a network
    text:
      en: |
        # A network across machines
        The shop will have two services, whose containers may be on different nodes.

        ![Customers reach web, which asks api through the network back](diagrams/services.svg)

        An **overlay network** connects them as if they were on one machine:

        ${run}
      fr: |
        # Un réseau entre les machines
        La boutique aura deux services, dont les conteneurs peuvent se trouver sur des nœuds différents.

        ![Les clients atteignent web, qui interroge api par le réseau back](diagrams/services.svg)

        Un **réseau overlay** les relie comme s'ils étaient sur une même machine :

        ${run}
    on: manager-1
    run: docker network create --driver overlay back
    check:
      on: manager-1
      run: docker network ls
      expect: {table: {has: [{where: {NAME: back}, cells: {DRIVER: overlay}}]}}
      missing:
        en: There is no overlay network `back` yet. Without `--driver overlay`, a network stays on one machine.
        fr: Il n'y a pas encore de réseau overlay `back`. Sans `--driver overlay`, un réseau reste sur une seule machine.
    mistakes:
      - {run: docker network create back, says: stays on one machine, undo: docker network rm back}

  - name: create the backend
    text:
      en: |
        # Behind the scenes
        Create the service `api` from the image `swarmlab/shop:2`, with two replicas in the network `back`. Customers must not reach it,
        so it publishes no port.
      fr: |
        # En coulisses
        Créez le service `api` à partir de l'image `swarmlab/shop:2`, avec deux répliques dans le réseau `back`. Les clients ne doivent pas
        l'atteindre : il ne publie donc aucun port.
    hint:
      en: ["`docker service create --help` lists the options. The image comes last.", "You need `--name`, `--replicas` and `--network`."]
      fr: ["`docker service create --help` liste les options. L'image vient en dernier.", "Il vous faut `--name`, `--replicas` et `--network`."]
    on: manager-1
    run: docker service create --name api --replicas 2 --network back swarmlab/shop:2
    check:
      - {service: api, image: "swarmlab/shop:2", networks: back, replicas: 2, specOnly: true}
      - on: manager-1
        run: docker service inspect --format '{{json .Endpoint.Ports}}' api
        expect: {stdout: {lacks: TargetPort}}
        missing: {en: "`api` publishes a port, so everybody reaches it.", fr: "`api` publie un port : tout le monde peut l'atteindre."}
      - {service: api}
    alternatives:
      - run: docker service create --detach --name api --network back swarmlab/shop:2 && docker service scale --detach api=2
    mistakes:
      - {run: "docker service create --detach --name api --replicas 2 --network back -p 8081:80 swarmlab/shop:2", says: publishes a port, undo: docker service rm api}

  - name: create the front
    text:
      en: |
        # The shop window
        Create `web` from `swarmlab/shop:1`, and publish its port 80 as 8080. It has to show the answer of `api`. For that, it needs the
        same network, and the variable `BACKEND` with the value `http://api`.
      fr: |
        # La vitrine
        Créez `web` à partir de `swarmlab/shop:1`, et publiez son port 80 en 8080. Il doit afficher la réponse de `api`. Il lui faut pour
        cela le même réseau, et la variable `BACKEND` avec la valeur `http://api`.
    hint: {en: "`--env NAME=VALUE` sets a variable.", fr: "`--env NOM=VALEUR` définit une variable."}
    on: manager-1
    run: docker service create --name web --network back --env BACKEND=http://api --publish 8080:80 swarmlab/shop:1
    check:
      - {service: web, image: "swarmlab/shop:1", networks: back, ports: "8080:80"}
      - expect: {http: {url: "http://${machine.manager-1.ip}:8080/", contains: "backend: Shop 2", timeout: 5s}}
        missing:
          en: "`web` shows no answer of `api`. Is `BACKEND` exactly `http://api`?"
          fr: "`web` n'affiche aucune réponse de `api`. `BACKEND` vaut-il exactement `http://api` ?"
    alternatives:
      - run: docker service create --detach --name web --network back -e BACKEND=http://api:80 -p published=8080,target=80 swarmlab/shop:1
    mistakes:
      - {run: "docker service create --detach --name web --env BACKEND=http://api -p 8080:80 swarmlab/shop:1", says: not in the network `back`, undo: docker service rm web}
    afterwards:
      en: Load http://${machine.manager-1.ip}:8080/ several times. The two containers of `api` take turns.
      fr: Chargez plusieurs fois http://${machine.manager-1.ip}:8080/. Les deux conteneurs de `api` répondent à tour de rôle.

  - name: a colleague has created a service
    on: manager-1
    run: docker service create --detach --name outlet --env PORT=9123 swarmlab/shop:1

  - name: publish an unknown port
    text:
      en: |
        # Somebody else's service
        A colleague has created `outlet`, and gone on holiday. Find out on which port it listens, and publish that port as 8081. You can
        change a service without removing it.
      fr: |
        # Le service d'un autre
        Un collègue a créé `outlet`, puis est parti en vacances. Trouvez sur quel port il écoute, et publiez ce port en 8081. On peut
        modifier un service sans le supprimer.
    hint:
      en: ["`docker service logs outlet` shows what it says, and `docker service inspect --pretty outlet` how it is set up.", "`docker service update` has the option `--publish-add`."]
      fr: ["`docker service logs outlet` montre ce qu'il dit, et `docker service inspect --pretty outlet` ses réglages.", "`docker service update` a l'option `--publish-add`."]
    on: manager-1
    run: docker service update --publish-add 8081:9123 outlet
    check:
      - service: outlet
        ports: "8081:9123"
        specOnly: true
        missing:
          en: Port 8081 does not lead to the port on which `outlet` listens.
          fr: Le port 8081 ne mène pas au port sur lequel `outlet` écoute.
      - {service: outlet}
    alternatives:
      - {run: "docker service update --detach --publish-add published=8081,target=9123 outlet", undo: docker service update --publish-rm 9123 outlet}
    mistakes:
      - {run: "docker service update --detach --publish-add 8081:80 outlet", says: does not lead to the port, undo: docker service update --detach --publish-rm 80 outlet}

  - name: a global service
    text:
      en: |
        # One on every node
        Some programs belong on every machine, such as one that collects logs. A service in the mode **global** has a task on each node.

        Create one with the name `agent`, from the image `swarmlab/shop:1`.
      fr: |
        # Un sur chaque nœud
        Certains programmes ont leur place sur chaque machine, par exemple pour collecter les journaux. Un service en mode **global** a une
        tâche sur chaque nœud.

        Créez-en un, nommé `agent`, à partir de l'image `swarmlab/shop:1`.
    hint: {en: "`docker service create --help` has an option for the mode.", fr: "`docker service create --help` propose une option pour le mode."}
    on: manager-1
    run: docker service create --name agent --mode global swarmlab/shop:1
    check: {service: agent, mode: global, image: "swarmlab/shop:1", nodes: [manager-1, worker-1]}
    alternatives:
      - run: docker service create --detach --mode=global --name=agent --network back docker.io/swarmlab/shop:1
    mistakes:
      - {run: docker service create --detach --name agent --replicas 2 swarmlab/shop:1, says: "is `replicated`, not `global`", undo: docker service rm agent}

  - name: what a new node gets
    text:
      en: |
        # A question
        A third machine joins the swarm. Which tasks start on it?
      fr: |
        # Une question
        Une troisième machine rejoint le swarm. Quelles tâches y démarrent ?
    answers:
      - text: {en: One of `agent`., fr: Une de `agent`.}
        right: true
        why: {en: "Yes. The other services have all their replicas.", fr: "Oui. Les autres services ont toutes leurs répliques."}
      - text: {en: "One of `agent`, and some that move from the other nodes.", fr: "Une de `agent`, et quelques-unes venues des autres nœuds."}
        why: {en: "No. The swarm does not stop healthy tasks to spread them better.", fr: "Non. Le swarm n'arrête pas des tâches saines pour mieux les répartir."}
      - text: {en: None., fr: Aucune.}
        why: {en: "No. One service wants a task on every node.", fr: "Non. Un service veut une tâche sur chaque nœud."}
