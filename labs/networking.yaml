# yaml-language-server: $schema=lab.schema.json
#
# Ports in the modes ingress and host, separate networks, a virtual address and dnsrr, and a firewall between the nodes.
name: networking
description:
  en: Follow a request through ports, overlay networks and a firewall.
  fr: Suivre une requête à travers les ports, les réseaux overlay et un pare-feu.
lesson:
  title: {en: Networking, fr: Le réseau}
  part: applications
  picture: diagrams/networking.svg
  order: 70
  level: intermediate
  duration: 30m
  restartable: true
  goals:
    en: |
      * Publish a port on all nodes, or on one.
      * Decide which services reach each other, and what their names stand for.
      * Open the ports that a swarm needs.
    fr: |
      * Publier un port sur tous les nœuds, ou sur un seul.
      * Décider quels services communiquent, et ce que désignent leurs noms.
      * Ouvrir les ports dont un swarm a besoin.
  summary:
    en: |
      * `ingress` opens a port on every node, `host` only beside the task.
      * Services reach each other only in a common network.
      * Nodes need 2377/tcp (orders), 7946/tcp and udp (discovery of nodes), and 4789/udp (the containers' packets).
    fr: |
      * `ingress` ouvre un port sur chaque nœud, `host` seulement sur le nœud de la tâche.
      * Les services ne communiquent que dans un réseau commun.
      * Les nœuds ont besoin de 2377/tcp (ordres), 7946/tcp et udp (découverte des nœuds), et 4789/udp (paquets des conteneurs).

standIns: true
defaults: {memory: 768}
managers: 1
workers: 1

steps:
  - name: a port on every node
    text:
      en: |
        # Any door
        ![A request to manager-1 travels through the overlay network to the task on worker-1](diagrams/networking.svg)

        Create `web` from `swarmlab/shop:1`, with the constraint `node.role==worker`. It listens on port 80. Customers must reach it
        at port 8080 of *every* node.
      fr: |
        # Par n'importe quelle porte
        ![Une requête à manager-1 traverse le réseau overlay jusqu'à la tâche de worker-1](diagrams/networking.svg)

        Créez `web` à partir de `swarmlab/shop:1`, avec la contrainte `node.role==worker`. Il écoute sur le port 80. Les clients doivent
        l'atteindre sur le port 8080 de *chaque* nœud.
    hint: {en: "That is what `--publish` does by default.", fr: "C'est ce que fait `--publish` par défaut."}
    on: manager-1
    run: docker service create --name web --constraint node.role==worker --publish 8080:80 swarmlab/shop:1
    check:
      - {service: web, image: "swarmlab/shop:1", ports: "8080:80", specOnly: true}
      - &on-worker
        on: manager-1
        run: docker service inspect --format '{{json .Spec.TaskTemplate.Placement}}' web
        expect: &workers {stdout: {pattern: 'node\.role *== *worker *"'}}
        missing: {en: "`web` is not bound to the workers.", fr: "`web` n'est pas lié aux workers."}
      - {service: web}
      - expect: &mesh {http: {url: "http://${machine.manager-1.ip}:8080/", contains: Shop 1, timeout: 3s}}
        missing: {en: Port 8080 of `manager-1` does not answer., fr: Le port 8080 de `manager-1` ne répond pas.}
    alternatives:
      - run: docker service create --detach --name web --mode global --constraint 'node.role == worker' --publish published=8080,target=80 swarmlab/shop:1
        undo: docker service rm web
    mistakes:
      - {run: "docker service create --detach --name web --constraint node.role==workers --publish 8080:80 swarmlab/shop:1", says: not bound to the workers, undo: docker service rm web}
      - {run: "docker service create --detach --name web --publish 80:8080 swarmlab/shop:1", says: "It publishes `80:8080`", undo: docker service rm web}
    afterwards:
      en: "http://${machine.manager-1.ip}:8080/ answers, although no task runs there. This mode is called **ingress**."
      fr: "http://${machine.manager-1.ip}:8080/ répond, alors qu'aucune tâche n'y tourne. Ce mode s'appelle **ingress**."

  - name: a port on one node
    text:
      en: |
        # One door
        In the mode **host**, a port leads straight to the task on its node, and to no other. Create `direct` like `web`, but with
        port 8081 in that mode.
      fr: |
        # Par une seule porte
        En mode **host**, un port mène droit à la tâche de son nœud, et à aucune autre. Créez `direct` comme `web`, mais avec le port
        8081 dans ce mode.
    hint: {en: "The long form is `--publish mode=…,published=…,target=…`.", fr: "La forme longue est `--publish mode=…,published=…,target=…`."}
    on: manager-1
    run: docker service create --name direct --constraint node.role==worker --publish mode=host,published=8081,target=80 swarmlab/shop:1
    check:
      - {service: direct, image: "swarmlab/shop:1", ports: "8081:80", specOnly: true}
      - on: manager-1
        run: docker service inspect --format '{{(index .Spec.EndpointSpec.Ports 0).PublishMode}}' direct
        expect: {stdout: host}
        missing: {en: "The port of `direct` has the mode `${output}`.", fr: "Le port de `direct` est en mode `${output}`."}
      - on: manager-1
        run: docker service inspect --format '{{json .Spec.TaskTemplate.Placement}}' direct
        expect: *workers
        missing: {en: "`direct` is not bound to the workers, as `web` is.", fr: "`direct` n'est pas lié aux workers, comme l'est `web`."}
      - {service: direct}
    alternatives:
      - run: docker service create --detach --name direct --mode global --constraint node.role==worker -p target=80,published=8081,mode=host swarmlab/shop:1
        undo: docker service rm direct
    mistakes:
      - {run: "docker service create --detach --name direct --publish mode=host,published=8081,target=80 swarmlab/shop:1", says: not bound to the workers, undo: docker service rm direct}
      - {run: "docker service create --detach --name direct --publish 8081:80 swarmlab/shop:1", says: has the mode `ingress`, undo: docker service rm direct}
    afterwards:
      en: Only the node with the task answers at port 8081. Try both with `curl`.
      fr: Seul le nœud de la tâche répond sur le port 8081. Essayez les deux avec `curl`.

  - name: only one node answers
    proof: true
    on: manager-1
    run: |-
      curl --silent --fail --max-time 10 http://${machine.worker-1.ip}:8081/
      ! curl --silent --max-time 3 http://${machine.manager-1.ip}:8081/

  - name: two services in two networks
    on: manager-1
    run: |-
      for network in front back; do docker network inspect $network >/dev/null 2>&1 || docker network create --driver overlay $network; done
      docker service create --detach --name api --replicas 2 --network back swarmlab/shop:2
      docker service create --name tool --network front --constraint node.role==manager swarmlab/shop:1

  - name: a common network
    text:
      en: |
        # Strangers
        There are two new services. From the container of `tool`, this fails:

        ```bash on=manager-1
        docker exec $(docker ps -q -f name=tool) wget -q -O - http://api/
        ```

        Make it work, without opening `api` to the world.
      fr: |
        # Des inconnus
        Il y a deux nouveaux services. Depuis le conteneur de `tool`, ceci échoue :

        ```bash on=manager-1
        docker exec $(docker ps -q -f name=tool) wget -q -O - http://api/
        ```

        Faites-le fonctionner, sans ouvrir `api` au monde entier.
    hint:
      en: ["Which networks are they in? `docker service inspect --pretty tool api`", "`docker service update --network-add`"]
      fr: ["Dans quels réseaux sont-ils ? `docker service inspect --pretty tool api`", "`docker service update --network-add`"]
    on: manager-1
    run: docker service update --network-add back tool
    check:
      - on: manager-1
        run: docker service inspect --format '{{json .Endpoint.Ports}}' api
        expect: {stdout: {lacks: TargetPort}}
        missing: {en: "`api` has a published port, so everybody reaches it.", fr: "`api` a un port publié : tout le monde peut l'atteindre."}
      - on: manager-1
        run: docker exec $(docker ps -q -f name=tool) wget -q -T 3 -O - http://api/
        missing: {en: "`tool` does not reach `api`.", fr: "`tool` n'atteint pas `api`."}
    alternatives:
      - {run: docker service update --detach --network-add front api, undo: docker service update --detach --network-rm front api}
    mistakes:
      - {run: "docker service update --detach --publish-add 8082:80 api", says: everybody reaches it, undo: docker service update --detach --publish-rm 80 api}

  - name: one address for two tasks
    proof: true
    on: manager-1
    run: &lookup docker exec $(docker ps -q -f name=tool) nslookup -type=a api.
    until: 1m
    expect: {distinct: {pattern: '^Address.*[: \t](10\.[0-9.]+)$', exactly: 1}}

  - name: the addresses of the tasks
    text:
      en: |
        # One address, or all
        The name `api` stands for one **virtual address**, behind which the swarm takes turns:

        ```bash on=manager-1
        docker exec $(docker ps -q -f name=tool) nslookup -type=a api.
        ```

        Some clients want to choose for themselves. Let the name stand for the addresses of both tasks.
      fr: |
        # Une adresse, ou toutes
        Le nom `api` désigne une seule **adresse virtuelle**, derrière laquelle le swarm alterne :

        ```bash on=manager-1
        docker exec $(docker ps -q -f name=tool) nslookup -type=a api.
        ```

        Certains clients veulent choisir eux-mêmes. Faites en sorte que le nom désigne les adresses des deux tâches.
    hint: {en: "A service has an *endpoint mode*: `vip` or `dnsrr`.", fr: "Un service a un *endpoint mode* : `vip` ou `dnsrr`."}
    on: manager-1
    run: docker service update --detach --endpoint-mode dnsrr api
    check:
      - on: manager-1
        run: docker service inspect --format '{{.Spec.EndpointSpec.Mode}}' api
        expect: {stdout: dnsrr}
        missing:
          en: "`api` has a virtual address. The mode belongs to the service that is asked for, not to the one that asks."
          fr: "`api` a une adresse virtuelle. Le mode appartient au service demandé, pas à celui qui demande."
      - {service: api, replicas: 2}
      - on: manager-1
        run: *lookup
        expect: {distinct: {pattern: '^Address.*[: \t](10\.[0-9.]+)$', atLeast: 2}}
        missing: {en: "For `tool`, the name does not have two addresses yet.", fr: "Pour `tool`, le nom n'a pas encore deux adresses."}
    alternatives:
      - run: docker service rm api && docker service create --detach --name api --replicas 2 --network back --endpoint-mode dnsrr swarmlab/shop:2
        undo: docker service update --detach --endpoint-mode vip api
    mistakes:
      - {run: docker service update --detach --endpoint-mode dnsrr tool, says: not to the one that asks}
    afterwards:
      en: |
        Choose the mode when you create a service. After such an update, Docker's own Swarm mode can keep the former virtual address as a
        third answer.
      fr: |
        Choisissez le mode dès la création du service. Après une telle mise à jour, le mode Swarm de Docker peut garder l'ancienne adresse
        virtuelle comme troisième réponse.

  - name: a firewall on the worker
    on: worker-1
    run: |-
      sudo iptables -I INPUT -i eth0 -p udp --dport 1024:9999 -j DROP
      sudo iptables -I INPUT -i eth0 -p udp --dport 7946 -j ACCEPT

  - name: open the port of the overlay networks
    text:
      en: |
        # A new firewall
        `worker-1` has a new firewall, made with `iptables`. All nodes are `Ready`, and port 8080 of `worker-1` answers.
        That of `manager-1` does not.

        Open what the swarm needs, and keep the firewall.
      fr: |
        # Un nouveau pare-feu
        `worker-1` a reçu un pare-feu, réglé avec `iptables`.
        Tous les nœuds sont `Ready`, et le port 8080 de `worker-1` répond. Celui de `manager-1`, non.

        Ouvrez ce dont le swarm a besoin, et gardez le pare-feu.
    hint:
      en: ["`sudo iptables -S INPUT` on `worker-1` lists its rules.", "Overlay networks travel in UDP packets to port 4789.", "`sudo iptables -I INPUT` puts a rule before the others."]
      fr: ["`sudo iptables -S INPUT` sur `worker-1` liste ses règles.", "Les réseaux overlay voyagent dans des paquets UDP vers le port 4789.", "`sudo iptables -I INPUT` place une règle avant les autres."]
    on: worker-1
    run: sudo iptables -I INPUT -p udp --dport 4789 -j ACCEPT
    check:
      - on: worker-1
        run: |-
          timeout 60 nc -dul 4790 &
          ssh manager-1 'echo open | nc -uw 1 ${machine.worker-1.ip} 4790'
          kill $!
        expect: {stdout: {lacks: open}}
        missing: {en: "The firewall also lets packets through that the swarm does not need.", fr: "Le pare-feu laisse aussi passer des paquets dont le swarm n'a pas besoin."}
      - on: worker-1
        run: sudo iptables -S INPUT | grep -e 'udp.*4789' || ! sudo iptables -S INPUT | grep 'tcp.*4789'
        missing: {en: "The number is right, but these packets are not TCP.", fr: "Le numéro est le bon, mais ces paquets ne sont pas du TCP."}
      - on: worker-1
        run: sudo iptables -S INPUT
        capture: {rules: {whole: true}}
        missing: {en: "`worker-1` does not list its rules.", fr: "`worker-1` n'affiche pas ses règles."}
      - *on-worker
      - expect: *mesh
        missing: {en: Port 8080 of `manager-1` does not answer., fr: Le port 8080 de `manager-1` ne répond pas.}
    alternatives:
      - run: |-
          sudo iptables -A INPUT -i eth0 -p udp -m multiport --dports 1024:4788,4790:9999 -j DROP
          sudo iptables -D INPUT -i eth0 -p udp --dport 1024:9999 -j DROP
        undo: |-
          sudo iptables -A INPUT -i eth0 -p udp --dport 1024:9999 -j DROP
          sudo iptables -D INPUT -i eth0 -p udp -m multiport --dports 1024:4788,4790:9999 -j DROP
    afterRestart: {on: worker-1, run: sudo iptables -F INPUT && xargs -L 1 sudo iptables, input: "${rules}"}
    mistakes:
      - {run: sudo iptables -I INPUT -j ACCEPT, says: does not need, undo: sudo iptables -D INPUT -j ACCEPT}
      - {run: sudo iptables -I INPUT -p tcp --dport 4789 -j ACCEPT, says: are not TCP}

  - name: why the node was ready
    text:
      en: |
        # A question
        Why was `worker-1` `Ready` all the time?
      fr: |
        # Une question
        Pourquoi `worker-1` est-il resté `Ready` tout ce temps ?
    answers:
      - text: {en: It reports to the managers at port 2377., fr: Il donne de ses nouvelles aux managers sur le port 2377.}
        right: true
        why: {en: "Yes. `Ready` says nothing about the containers' packets.", fr: "Oui. `Ready` ne dit rien des paquets des conteneurs."}
      - text: {en: The managers need a few minutes to notice., fr: Les managers mettent quelques minutes à s'en apercevoir.}
        why: {en: "No. They would never have noticed.", fr: "Non. Ils ne s'en seraient jamais aperçus."}
      - text: {en: A node is ready as long as a task runs on it., fr: Un nœud est prêt tant qu'une tâche y tourne.}
        why: {en: "No. An empty node is ready, too.", fr: "Non. Un nœud vide est prêt, lui aussi."}
