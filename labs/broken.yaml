# yaml-language-server: $schema=lab.schema.json
#
# The puzzles of lab learn --broken: a shop on five machines, and twenty ways to break it. A learner gets one. lab run proves all, one
# after the other, so each solution restores what the next puzzle needs. A comment names a public report of the same trouble.
name: broken
description:
  en: A swarm with a symptom, and nothing else. Find the cause, and repair it.
  fr: Un swarm, un symptôme, et rien d'autre. Trouvez la cause, et réparez-la.
lesson:
  title: {en: A broken swarm, fr: Un swarm en panne}
  part: practice
  picture: diagrams/broken.svg
  order: 300
  level: advanced
  duration: 15m
  goals:
    en: |
      You are on call for a shop on three managers and two workers. Every node answers at port 8080, at `/` and `/?large`.

      ![Customers reach web on the managers, which asks api on the workers, which asks db](diagrams/broken.svg)

      | service | tasks | needs |
      |---|---|---|
      | `web` | 2, on managers | `api` |
      | `api` | one on each worker | `db`, a password |
      | `db` | 1 | its volume with the orders |

      Repair the cause. Keep all nodes, all services and the orders.
    fr: |
      Vous êtes d'astreinte pour une boutique sur trois managers et deux workers. Chaque nœud répond sur le port 8080, à `/` et `/?large`.

      ![Les clients atteignent web sur les managers, qui interroge api sur les workers, qui interroge db](diagrams/broken.svg)

      | service | tâches | dépend de |
      |---|---|---|
      | `web` | 2, sur des managers | `api` |
      | `api` | une par worker | `db`, un mot de passe |
      | `db` | 1 | son volume avec les commandes |

      Réparez la cause. Gardez tous les nœuds, tous les services et les commandes des clients.
  summary:
    en: |
      Work from the outside in: `docker node ls`, `docker service ls`, `docker service ps --no-trunc`, `docker service logs`, and then the
      network of the machines. Begin the lesson again for another cause.
    fr: |
      Allez de l'extérieur vers l'intérieur : `docker node ls`, `docker service ls`, `docker service ps --no-trunc`, `docker service logs`,
      puis le réseau des machines. Recommencez la leçon pour une autre cause.

standIns: true
defaults: {memory: 768}
managers: 3
machines:
  worker-1: {labels: {storage: ssd}}
  worker-2:

variables:
  worker: [worker-1, worker-2]

x-symptoms:
  - &some
    en: |
      # Now and then
      Customers say that the shop works now and then.
    fr: |
      # De temps en temps
      Des clients disent que la boutique ne fonctionne que de temps en temps.
  - &many
    en: |
      # Complaints
      Many customers get an error, or no answer at all.
    fr: |
      # Des plaintes
      Beaucoup de clients reçoivent une erreur, ou aucune réponse.
  - &none
    en: |
      # Closed
      The shop has been out of order since last night.
    fr: |
      # Fermé
      La boutique est hors service depuis hier soir.
  - &large
    en: |
      # The catalogue
      The front page works, but the catalogue at `/?large` often does not load.
    fr: |
      # Le catalogue
      La page d'accueil fonctionne, mais le catalogue, à `/?large`, ne se charge souvent pas.
  - &alarm
    en: |
      # An alarm
      The monitoring says that the swarm is not in good health.
    fr: |
      # Une alerte
      La supervision signale que le swarm n'est pas en bonne santé.
  - &orders
    en: |
      # The orders
      The shop works, but all orders have disappeared.
    fr: |
      # Les commandes
      La boutique fonctionne, mais toutes les commandes ont disparu.

x-hints: &hints
  en:
    - "Are all nodes and all tasks there? `docker node ls`, `docker service ls`"
    - "What do the tasks say? `docker service ps --no-trunc web api db`, `docker service logs --tail 20 web`"
    - "If all of that looks fine, ask each node with `curl`, and compare the machines: firewall, network card, `docker info`."
    - "If it works, but would not for long: what does a machine load when it starts? See `/etc/iptables`, `/etc/sysctl.d` and `/etc/systemd/network`."
  fr:
    - "Tous les nœuds et toutes les tâches sont-ils là ? `docker node ls`, `docker service ls`"
    - "Que disent les tâches ? `docker service ps --no-trunc web api db`, `docker service logs --tail 20 web`"
    - "Si tout cela semble correct, interrogez chaque nœud avec `curl`, et comparez les machines : pare-feu, carte réseau, `docker info`."
    - "Si cela fonctionne, mais pas pour longtemps : que charge une machine à son démarrage ? Voyez `/etc/iptables`, `/etc/sysctl.d` et `/etc/systemd/network`."

x-checks: &healthy
  - on: manager-1
    run: docker service ls --quiet | sort | xargs
    timeout: 30s
    expect: {stdout: {contains: ["${web}", "${api}", "${db}"]}}
    missing:
      en: The swarm does not show the services that it had. New ones are no repair.
      fr: Le swarm ne montre pas les services qu'il avait. En créer de nouveaux ne répare rien.
  - on: manager-1
    run: docker node ls
    timeout: 30s
    expect:
      table:
        has:
          - {where: {STATUS: Ready, AVAILABILITY: Active}, count: 5}
          - {where: {MANAGER STATUS: /^(Leader|Reachable)$/}, count: 3}
    missing: {en: The swarm does not have five working nodes with three managers., fr: Le swarm n'a pas cinq nœuds en service dont trois managers.}
  - service: db
    replicas: 1
    missing: &tasks
      en: "Not every service runs with its number of tasks: `web` 2, `api` 2, `db` 1."
      fr: "Les services n'ont pas tous leur nombre de tâches : `web` 2, `api` 2, `db` 1."
  - {service: api, replicas: 2, missing: *tasks}
  - {service: web, replicas: 2, missing: *tasks}
  - on: host
    run: |-
      nodes='${machine.manager-1.ip} ${machine.manager-2.ip} ${machine.manager-3.ip} ${machine.worker-1.ip} ${machine.worker-2.ip}'
      for node in $nodes; do
        for path in '' '' '?large' '?large'; do curl --silent --fail --max-time 5 "http://$node:8080/$path" | grep -v catalogue; done
      done
    expect: {stdout: {lines: {exactly: 20, matching: '^password: '}}}
    missing: {en: Not every request to every node gets its whole answer., fr: Toutes les requêtes à tous les nœuds n'obtiennent pas leur réponse complète.}
  - expect: {http: {url: "http://${machine.manager-1.ip}:8080/", contains: "orders: ${orders}"}}
    missing: {en: The shop does not show its orders., fr: La boutique n'affiche pas ses commandes.}
  - on: manager-1
    run: ssh ${worker} sudo sh
    input: |
      if systemctl is-enabled --quiet firewall; then
        for port in 4789 2377; do grep -s -m 1 "^-.*--dport $port" /etc/iptables/rules.v4 | grep DROP; done
      fi
      cat /etc/sysctl.d/*.conf | grep '^net.ipv4.ip_forward' | tail -n 1 | grep '= *0'
      grep -hs '^MTUBytes' /etc/systemd/network/*eth0.network.d/*.conf | grep -v '= *1500'
      grep -Es '^[^#]*(DROP|mtu 1280|ip_forward=0)' /var/lib/boot2docker/bootlocal.sh
      echo examined
    expect: {stdout: examined}
    missing:
      en: It works now, but the cause is still in the saved settings of a machine. It will return when they are loaded again.
      fr: Cela fonctionne, mais la cause est toujours dans les réglages enregistrés d'une machine. Elle reviendra à leur prochain chargement.

x-firewall: &firewall
  on: manager-1
  run: ssh ${worker} 'sudo tee /etc/systemd/system/firewall.service && sudo systemctl daemon-reload && sudo systemctl enable --now firewall'
  input: |
    [Unit]
    Description=The saved rules of the firewall
    [Service]
    Type=oneshot
    ExecStart=iptables-restore --wait --noflush /etc/iptables/rules.v4
    [Install]
    WantedBy=multi-user.target

steps:
  - name: take orders
    on: worker-1
    run: docker run --rm -v orders:/data swarmlab/shop:2 sh -c "echo $RANDOM-books | tee /data/orders"
    capture: {orders: {whole: true}}

  - name: open the shop
    on: manager-1
    run: |-
      docker network create --driver overlay --subnet 10.20.0.0/27 back >/dev/null
      openssl rand -hex 12 | docker secret create password - >/dev/null
      create() { echo "$1 $(docker service create --detach --network back --update-parallelism 0 --restart-delay 2s --name "$@" swarmlab/shop:2)"; }
      create db --constraint node.labels.storage==ssd --mount source=orders,target=/data
      create api --mode global --constraint node.role==worker --env BACKEND=http://db --secret password --env PASSWORD_FILE=/run/secrets/password
      create web --replicas 2 --constraint node.role==manager --env BACKEND=http://api --publish 8080:80
    capture: {db: '^db (\w{12})', api: '^api (\w{12})', web: '^web (\w{12})'}

  # docker-archive/classicswarm#2687
  - name: a closed port 4789
    break:
      - on: manager-1
        run: printf '%s\n' '*filter' '-I INPUT -p udp --dport 4789 -j DROP' COMMIT | ssh ${worker} 'sudo mkdir -p /etc/iptables && sudo tee /etc/iptables/rules.v4'
      - *firewall
    text: *many
    hint: *hints
    check: *healthy
    on: manager-1
    run: |-
      ssh ${worker} sudo iptables -D INPUT -p udp --dport 4789 -j DROP
      ssh ${worker} sudo sed -i /4789/d /etc/iptables/rules.v4
    alternatives:
      - run: ssh ${worker} 'sudo systemctl disable firewall && sudo iptables -I INPUT -p udp --dport 4789 -j ACCEPT'
        undo: ssh ${worker} 'sudo systemctl enable firewall && sudo iptables -D INPUT -p udp --dport 4789 -j ACCEPT'
    accepts:
      - on manager-2
    mistakes:
      - run: docker node update --availability drain ${worker}
        says: five working nodes
        undo: docker node update --availability active ${worker}
      - run: ssh ${worker} sudo iptables -I INPUT -p udp --dport 4789 -j ACCEPT
        says: still in the saved settings
        undo: ssh ${worker} sudo iptables -D INPUT -p udp --dport 4789 -j ACCEPT
    afterwards:
      en: |
        **The cause.** The firewall of `${worker}` dropped UDP port 4789, which carries the overlay networks.
        The unit `firewall` loads that rule from `/etc/iptables/rules.v4` at each start.

        **The shortest way.** All nodes and tasks look fine, but requests between nodes fail: compare `sudo iptables -S INPUT`.
      fr: |
        **La cause.** Le pare-feu de `${worker}` bloquait le port UDP 4789, qui transporte les réseaux overlay.
        L'unité `firewall` charge cette règle depuis `/etc/iptables/rules.v4` à chaque démarrage.

        **Le plus court chemin.** Tous les nœuds et toutes les tâches semblent en ordre, mais les requêtes entre nœuds échouent :
        comparez `sudo iptables -S INPUT`.

  # moby/moby#38315
  - name: an unknown image
    break:
      - on: manager-1
        run: docker service update --detach --no-resolve-image --image swarmlab/shop:2.0 api
    text: *none
    hint: *hints
    check: *healthy
    on: manager-1
    run: docker service update --detach --image swarmlab/shop:2 api
    alternatives:
      - run: docker service rollback --detach api
        undo: docker service update --detach --no-resolve-image --image swarmlab/shop:2.0 api
    mistakes:
      - run: docker service update --detach --force api
        says: its number of tasks
    afterwards:
      en: |
        **The cause.** `api` was updated to the tag `2.0`, which does not exist.

        **The shortest way.** `docker service ps --no-trunc api` shows rejected tasks.
      fr: |
        **La cause.** `api` a été mis à jour vers le tag `2.0`, qui n'existe pas.

        **Le plus court chemin.** `docker service ps --no-trunc api` montre des tâches rejetées.

  # moby/moby#26491
  - name: a lost quorum
    break:
      - fault: {kill: [manager-2, manager-3]}
    text: *alarm
    hint: *hints
    check: *healthy
    fault: {start: [manager-2, manager-3]}
    alternatives:
      - on: host
        run: docker-machine start manager-3 && docker-machine start manager-2
        undo: docker-machine kill manager-2 manager-3
    mistakes:
      - on: manager-1
        run: docker node rm --force manager-2
        says: majority
    afterwards:
      en: |
        **The cause.** Two of three managers were off, so the last one had no majority. They only had to start: `--force-new-cluster` is for
        managers that are lost for good.

        **The shortest way.** `docker node ls` says that there is no leader.
      fr: |
        **La cause.** Deux managers sur trois étaient éteints : le dernier n'avait plus de majorité. Il suffisait de les démarrer :
        `--force-new-cluster` est réservé aux managers perdus pour de bon.

        **Le plus court chemin.** `docker node ls` dit qu'il n'y a pas de leader.

  # moby/moby#24089
  - name: a volume left behind
    break:
      - on: manager-1
        run: |-
          docker node update --label-add storage=ssd worker-2
          docker node update --label-rm storage worker-1
    text: *orders
    hint: *hints
    check: *healthy
    on: manager-1
    run: |-
      docker node update --label-add storage=ssd worker-1
      docker node update --label-rm storage worker-2
    alternatives:
      - run: docker service update --detach --constraint-rm node.labels.storage==ssd --constraint-add node.hostname==worker-1 db
        undo: docker service rollback --detach db
    mistakes:
      - run: ssh worker-2 "docker run --rm -v orders:/data swarmlab/shop:2 sh -c 'echo 1 book >/data/orders'"
        says: does not show its orders
    afterwards:
      en: |
        **The cause.** The label `storage` had moved to `worker-2`, and `db` with it. Its volume stayed on `worker-1`.

        **The shortest way.** `docker service ps db` shows the move.
      fr: |
        **La cause.** L'étiquette `storage` était passée sur `worker-2`, et `db` avec elle. Son volume est resté sur `worker-1`.

        **Le plus court chemin.** `docker service ps db` montre le déplacement.

  # moby/moby#41775
  - name: a wrong MTU
    break:
      # A real card loses frames that exceed its MTU. Virtual ones accept them.
      - on: manager-1
        run: ssh ${worker} 'sudo tee /etc/systemd/system/card.service && sudo systemctl enable --now card'
        input: |
          [Service]
          ExecStart=sh -c 'until grep -qvx 1500 /sys/class/net/eth0/mtu; do sleep 1; done; \
            nft "table inet card { chain in { type filter hook prerouting priority -450; udp dport 4789 ip length > 1280 drop; }; }"; \
            until grep -qx 1500 /sys/class/net/eth0/mtu; do sleep 1; done; nft delete table inet card'
          [Install]
          WantedBy=multi-user.target
      - on: manager-1
        run: ssh ${worker} sudo sh -e
        input: |
          for file in /etc/systemd/network/*eth0.network; do
            mkdir -p $file.d
            printf '[Link]\nMTUBytes=1280\n' >$file.d/mtu.conf
          done
          ip link set eth0 mtu 1280
    text: *large
    hint: *hints
    check: *healthy
    on: manager-1
    run: |-
      ssh ${worker} sudo ip link set eth0 mtu 1500
      ssh ${worker} 'sudo rm /etc/systemd/network/*/mtu.conf'
    alternatives:
      - run: ssh ${worker} 'sudo sed -i s/1280/1500/ /etc/systemd/network/*/mtu.conf && sudo ip link set eth0 mtu 1500'
        undo: ssh ${worker} 'sudo sed -i s/1500/1280/ /etc/systemd/network/*/mtu.conf && sudo systemctl restart card && sudo ip link set eth0 mtu 1280 && sleep 2'
    accepts:
      - eth1 for eth0   # another name of the same card
      - on manager-2
    mistakes:
      - run: docker service update --detach --force web
        says: gets its whole answer
      - run: ssh ${worker} sudo ip link set eth0 mtu 1500
        says: still in the saved settings
    afterwards:
      en: |
        **The cause.** The network interface of `${worker}` had an MTU of 1280, all others 1500. Full packets of the overlay networks did not fit.
        A file `mtu.conf` in `/etc/systemd/network` sets it at each start.

        **The shortest way.** Small answers arrive and large ones do not: compare `ip link show eth0` on all nodes.
      fr: |
        **La cause.** La carte réseau de `${worker}` avait un MTU de 1280, toutes les autres de 1500. Les paquets pleins des réseaux overlay n'y
        passaient pas. Un fichier `mtu.conf` dans `/etc/systemd/network` le règle à chaque démarrage.

        **Le plus court chemin.** Les petites réponses arrivent, les grandes non : comparez `ip link show eth0` sur tous les nœuds.

  # portainer/portainer#5037
  - name: a missing secret
    break:
      - on: manager-1
        run: docker service update --detach --secret-rm password api
    text: *none
    hint: *hints
    check: *healthy
    on: manager-1
    run: docker service update --detach --secret-add password api
    alternatives:
      - run: docker service rollback --detach api
        undo: docker service update --detach --secret-rm password api
    mistakes:
      - run: docker service update --detach --env-rm PASSWORD_FILE api
        says: gets its whole answer
        undo: docker service update --detach --env-add PASSWORD_FILE=/run/secrets/password api
    afterwards:
      en: |
        **The cause.** `api` no longer got the secret `password`, and ended at each start.

        **The shortest way.** Its tasks have failed, so read `docker service logs api`.
      fr: |
        **La cause.** `api` ne recevait plus le secret `password`, et s'arrêtait à chaque démarrage.

        **Le plus court chemin.** Ses tâches ont échoué : lisez donc `docker service logs api`.

  # docker/docs#6089
  - name: a closed port 2377
    break:
      - on: manager-1
        run: printf '%s\n' '*filter' '-I OUTPUT -p tcp --dport 2377 -j DROP' COMMIT | ssh ${worker} 'sudo mkdir -p /etc/iptables && sudo tee /etc/iptables/rules.v4'
      - *firewall
    text: *alarm
    hint: *hints
    check: *healthy
    on: manager-1
    run: |-
      ssh ${worker} sudo iptables -D OUTPUT -p tcp --dport 2377 -j DROP
      ssh ${worker} sudo sed -i /2377/d /etc/iptables/rules.v4
    alternatives:
      - run: ssh ${worker} 'sudo mv /etc/iptables/rules.v4 . && sudo iptables -D OUTPUT -p tcp --dport 2377 -j DROP'
        undo: ssh ${worker} 'sudo mv rules.v4 /etc/iptables && sudo systemctl restart firewall' && until docker node ls | grep Down; do sleep 1; done
    accepts:
      - on manager-2
    mistakes:
      - run: docker node update --availability active ${worker}
        says: five working nodes
    afterwards:
      en: |
        **The cause.** The firewall of `${worker}` kept it from port 2377 of the managers. The unit `firewall` loads that rule from
        `/etc/iptables/rules.v4` at each start.

        **The shortest way.** The node is `Down` although it runs: `nc -zw2 manager-1 2377` there, then `sudo iptables -S`.
      fr: |
        **La cause.** Le pare-feu de `${worker}` l'empêchait d'atteindre le port 2377 des managers. L'unité `firewall` charge cette règle
        depuis `/etc/iptables/rules.v4` à chaque démarrage.

        **Le plus court chemin.** Le nœud est `Down` alors qu'il tourne : `nc -zw2 manager-1 2377` sur celui-ci, puis `sudo iptables -S`.

  # moby/moby#43052
  - name: a full subnet
    break:
      - on: manager-1
        run: |-
          docker service scale --detach web=0
          sleep 5
          for number in $(seq 24); do docker service create --detach --no-resolve-image --name review-$number --replicas 0 --network back swarmlab/shop:2 || break; done
          docker service scale --detach web=2
    text: *none
    hint: *hints
    check: *healthy
    on: manager-1
    run: docker service rm $(docker service ls --quiet --filter name=review-)
    alternatives:
      - run: docker service rm $(seq -f review-%g 8)
        undo: |-
          docker service scale --detach web=0
          sleep 5
          for number in $(seq 8) $(seq 25 32); do docker service create --detach --no-resolve-image --name review-$number --replicas 0 --network back swarmlab/shop:2 || break; done
          docker service scale --detach web=2
    mistakes:
      - run: docker service scale --detach web=0
        says: its number of tasks
        undo: docker service scale --detach web=2
    afterwards:
      en: |
        **The cause.** Forgotten services had taken all addresses of the network `back`. Each holds one, even without a task.

        **The shortest way.** The tasks of `web` wait. `docker network inspect back` shows a `/27`, and `docker service ls` who lives in it.
      fr: |
        **La cause.** Des services oubliés occupaient toutes les adresses du réseau `back`. Chacun en garde une, même sans tâche.

        **Le plus court chemin.** Les tâches de `web` attendent. `docker network inspect back` montre un `/27`, et `docker service ls` qui
        l'habite.

  # docker/docs#5647
  - name: a wrong target port
    break:
      - on: manager-1
        run: docker service update --detach --publish-rm 80 --publish-add 8080:8080 web
    text: *none
    hint: *hints
    check: *healthy
    on: manager-1
    run: docker service update --detach --publish-rm 8080 --publish-add 8080:80 web
    alternatives:
      - run: docker service update --detach --env-add PORT=8080 web
        undo: docker service update --detach --env-rm PORT web
    mistakes:
      - run: docker service update --detach --publish-add 80:80 web
        says: gets its whole answer
        undo: docker service update --detach --publish-rm 80 web
    afterwards:
      en: |
        **The cause.** Port 8080 led to port 8080 of the containers, but the shop listens on 80.

        **The shortest way.** Compare the ports in `docker service ls` with `docker service logs web`.
      fr: |
        **La cause.** Le port 8080 menait au port 8080 des conteneurs, alors que la boutique écoute sur le 80.

        **Le plus court chemin.** Comparez les ports de `docker service ls` avec `docker service logs web`.

  # moby/moby#37536
  - name: a wrong address for data
    break:
      - on: manager-1
        run: |-
          ssh worker-2 docker swarm leave
          docker node rm --force worker-2
          ssh worker-2 docker swarm join --data-path-addr docker0 --token $(docker swarm join-token --quiet worker) ${machine.manager-1.ip}:2377
    text: *some
    hint: *hints
    check: *healthy
    on: manager-1
    run: |-
      ssh worker-2 docker swarm leave
      docker node rm --force worker-2
      ssh worker-2 docker swarm join --token $(docker swarm join-token --quiet worker) ${machine.manager-1.ip}:2377
    alternatives:
      - run: |-
          ssh worker-2 docker swarm leave
          docker node rm --force worker-2
          ssh worker-2 docker swarm join --data-path-addr eth0 --token $(docker swarm join-token --quiet worker) ${machine.manager-1.ip}:2377
        undo: |-
          ssh worker-2 docker swarm leave
          docker node rm --force worker-2
          ssh worker-2 docker swarm join --data-path-addr docker0 --token $(docker swarm join-token --quiet worker) ${machine.manager-1.ip}:2377
    accepts:
      - without command 2
      - without --force
      - on manager-2
    mistakes:
      - run: docker node update --availability drain worker-2
        says: five working nodes
    afterwards:
      en: |
        **The cause.** `worker-2` had joined with the address of `docker0` for its data, which no other node reaches.

        **The shortest way.** Requests that cross one node fail, and no firewall is in the way. `docker network inspect back` lists the
        addresses of the peers.
      fr: |
        **La cause.** `worker-2` était entré avec l'adresse de `docker0` pour ses données, qu'aucun autre nœud n'atteint.

        **Le plus court chemin.** Les requêtes qui traversent un nœud échouent, sans pare-feu en cause. `docker network inspect back` liste
        les adresses des pairs.

  # nightscout/cgm-remote-monitor#8369
  - name: a health check without its program
    break:
      - on: manager-1
        run: docker service update --detach --health-cmd 'curl -f 127.0.0.1' --health-interval 2s db
    text: *none
    hint: *hints
    check: *healthy
    on: manager-1
    run: docker service update --detach --health-cmd 'wget -q -O /dev/null 127.0.0.1' db
    alternatives:
      - run: docker service update --detach --no-healthcheck db
        undo: docker service rollback --detach db
    mistakes:
      - run: docker service update --detach --health-retries 5 db
        says: its number of tasks
    afterwards:
      en: |
        **The cause.** The health check of `db` called `curl`, which its image does not have.

        **The shortest way.** `docker service ps --no-trunc db` says `unhealthy`, and `docker inspect` of its container why.
      fr: |
        **La cause.** Le test de santé de `db` appelait `curl`, absent de son image.

        **Le plus court chemin.** `docker service ps --no-trunc db` indique `unhealthy`, et `docker inspect` sur son conteneur dit pourquoi.

  # dockersamples/docker-swarm-visualizer#35
  - name: a forgotten drain
    break:
      - on: manager-1
        run: docker node update --availability drain ${worker}
    text: *alarm
    hint: *hints
    check: *healthy
    on: manager-1
    run: docker node update --availability active ${worker}
    alternatives:
      - run: for node in $(docker node ls --quiet); do docker node update --availability active $node; done
        undo: docker node update --availability drain ${worker}
    mistakes:
      - run: docker service update --detach --force api
        says: five working nodes
    afterwards:
      en: |
        **The cause.** `${worker}` was still drained after a repair.

        **The shortest way.** `docker node ls` has a column `AVAILABILITY`.
      fr: |
        **La cause.** `${worker}` était resté vidé après une réparation.

        **Le plus court chemin.** `docker node ls` a une colonne `AVAILABILITY`.

  # odoo/docker#231
  - name: a missing network
    break:
      - on: manager-1
        run: docker service update --detach --network-rm back db
    text: *none
    hint: *hints
    check: *healthy
    on: manager-1
    run: docker service update --detach --network-add back db
    alternatives:
      - run: docker service rollback --detach db
        undo: docker service update --detach --network-rm back db
    mistakes:
      - run: docker service update --detach --publish-add 8081:80 db
        says: gets its whole answer
        undo: docker service update --detach --publish-rm 80 db
    afterwards:
      en: |
        **The cause.** `db` had left the network `back`, so `api` did not know its name.

        **The shortest way.** `docker service logs api` says `bad address`. Compare the networks in `docker service inspect api db`.
      fr: |
        **La cause.** `db` avait quitté le réseau `back` : `api` ne connaissait donc plus son nom.

        **Le plus court chemin.** `docker service logs api` indique `bad address`. Comparez les réseaux dans `docker service inspect api
        db`.

  # moby/moby#25069
  - name: a reservation that fits nowhere
    break:
      - on: manager-1
        run: docker service update --detach --reserve-memory 64T web
    text: *none
    hint: *hints
    check: *healthy
    on: manager-1
    run: docker service update --detach --reserve-memory 64M web
    alternatives:
      - run: docker service update --detach --reserve-memory 0 web
        undo: docker service update --detach --reserve-memory 64T web
    accepts:
      - 65M for 64M
    mistakes:
      - run: docker service scale --detach web=1
        says: its number of tasks
        undo: docker service scale --detach web=2
    afterwards:
      en: |
        **The cause.** `web` reserved 64 terabytes of memory instead of megabytes.

        **The shortest way.** `docker service ps --no-trunc web` says `insufficient resources`.
      fr: |
        **La cause.** `web` réservait 64 téraoctets de mémoire au lieu de mégaoctets.

        **Le plus court chemin.** `docker service ps --no-trunc web` indique `insufficient resources`.

  # moby/moby#38723
  - name: no forwarding
    break:
      - on: manager-1
        run: echo 'net.ipv4.ip_forward = 0' | ssh ${worker} 'sudo tee /etc/sysctl.d/90-hardening.conf | sudo sysctl --load=-'
    text: *some
    hint: *hints
    check: *healthy
    on: manager-1
    run: |-
      ssh ${worker} sudo sysctl net.ipv4.ip_forward=1
      ssh ${worker} sudo rm /etc/sysctl.d/90-hardening.conf
    alternatives:
      - run: ssh ${worker} 'sudo sed -i s/0/1/ /etc/sysctl.d/90-hardening.conf && sudo sysctl --load /etc/sysctl.d/90-hardening.conf'
        undo: ssh ${worker} 'sudo sed -i s/1/0/ /etc/sysctl.d/90-hardening.conf && sudo sysctl --load /etc/sysctl.d/90-hardening.conf'
    accepts:
      - net.ipv4.ip_forward=2 for net.ipv4.ip_forward=1
      - on manager-2
    mistakes:
      - run: ssh ${worker} sudo iptables -I INPUT -p tcp --dport 8080 -j ACCEPT
        says: gets its whole answer
      - run: ssh ${worker} sudo sysctl net.ipv4.ip_forward=1
        says: still in the saved settings
    afterwards:
      en: |
        **The cause.** `${worker}` no longer forwarded packets, because of `/etc/sysctl.d/90-hardening.conf`. Docker switches forwarding on
        when it starts, but each `sysctl --system` switches it off again.

        **The shortest way.** One node does not answer at port 8080. `docker info` warns there, and `sysctl net.ipv4.ip_forward` confirms
        it.
      fr: |
        **La cause.** `${worker}` ne transférait plus les paquets, à cause de `/etc/sysctl.d/90-hardening.conf`. Docker active le transfert
        à son démarrage, mais chaque `sysctl --system` le désactive de nouveau.

        **Le plus court chemin.** Un nœud ne répond pas sur le port 8080. `docker info` y affiche un avertissement, que `sysctl
        net.ipv4.ip_forward` confirme.

  # moby/moby#29219
  - name: a missing folder
    break:
      - on: manager-1
        run: docker service update --detach --mount-add type=bind,source=/srv/pictures,target=/pictures api
    text: *none
    hint: *hints
    check: *healthy
    on: manager-1
    run: docker service update --detach --mount-rm /pictures api
    alternatives:
      - run: for node in worker-1 worker-2; do ssh $node sudo mkdir -p /srv/pictures; done
        undo: for node in worker-1 worker-2; do ssh $node sudo rm -rf /srv/pictures; done; docker service update --detach --force api
    mistakes:
      - run: sudo mkdir -p /srv/pictures
        says: its number of tasks
    afterwards:
      en: |
        **The cause.** `api` mounted a folder that the workers do not have. Unlike `docker run -v`, a swarm does not create it.

        **The shortest way.** `docker service ps --no-trunc api` names the path.
      fr: |
        **La cause.** `api` montait un dossier que les workers n'ont pas. Contrairement à `docker run -v`, un swarm ne le crée pas.

        **Le plus court chemin.** `docker service ps --no-trunc api` indique le chemin.

  # traefik/traefik#4324
  - name: a port in the mode host
    break:
      - on: manager-1
        run: docker service update --detach --publish-rm 80 --publish-add mode=host,published=8080,target=80 web
    text: *some
    hint: *hints
    check: *healthy
    on: manager-1
    run: docker service update --detach --publish-rm mode=host,target=80 --publish-add 8080:80 web
    alternatives:
      - run: docker service rollback --detach web
        undo: docker service update --detach --publish-rm 80 --publish-add mode=host,published=8080,target=80 web
    mistakes:
      - run: docker service scale --detach web=3
        says: its number of tasks
        undo: docker service scale --detach web=2
    afterwards:
      en: |
        **The cause.** The port had the mode `host`, so only the two nodes with a task answered.

        **The shortest way.** `docker service ls` shows no port, and `docker service ps web` does.
      fr: |
        **La cause.** Le port était en mode `host` : seuls les deux nœuds ayant une tâche répondaient.

        **Le plus court chemin.** `docker service ls` n'affiche aucun port, mais `docker service ps web`, si.

  # moby/moby#33807
  - name: a renamed label
    break:
      - on: manager-1
        run: |-
          docker node update --label-rm storage worker-1
          docker node update --label-add disk=ssd worker-1
    text: *none
    hint: *hints
    check: *healthy
    on: manager-1
    run: docker node update --label-add storage=ssd worker-1
    alternatives:
      - run: docker service update --detach --constraint-rm node.labels.storage==ssd --constraint-add node.labels.disk==ssd db
        undo: docker service rollback --detach db
    mistakes:
      - run: docker node update --label-add storage=ssd worker-2
        says: does not show its orders
        undo: docker node update --label-rm storage worker-2
    afterwards:
      en: |
        **The cause.** The label `storage` of `worker-1` had become `disk`, so no node fitted `db`.

        **The shortest way.** The task is pending. Compare `docker service inspect --pretty db` with `docker node inspect --pretty
        worker-1`.
      fr: |
        **La cause.** L'étiquette `storage` de `worker-1` était devenue `disk` : aucun nœud ne convenait plus à `db`.

        **Le plus court chemin.** La tâche est en attente. Comparez `docker service inspect --pretty db` et `docker node inspect --pretty
        worker-1`.

  # docker-flow/docker-flow-swarm-listener#6
  - name: the published port inside a network
    break:
      - on: manager-1
        run: docker service update --detach --env-add BACKEND=http://api:8080 web
    text: *none
    hint: *hints
    check: *healthy
    on: manager-1
    run: docker service update --detach --env-add BACKEND=http://api web
    alternatives:
      - run: docker service update --detach --env-add BACKEND=http://api:80 web
        undo: docker service update --detach --env-add BACKEND=http://api:8080 web
    mistakes:
      - run: docker service update --detach --publish-add 8081:80 api
        says: gets its whole answer
        undo: docker service update --detach --publish-rm 80 api
    afterwards:
      en: |
        **The cause.** `web` asked `api` at port 8080. Inside a network, only the port of the container counts.

        **The shortest way.** `docker service logs web` names the address that refuses.
      fr: |
        **La cause.** `web` interrogeait `api` sur le port 8080. À l'intérieur d'un réseau, seul compte le port du conteneur.

        **Le plus court chemin.** `docker service logs web` indique l'adresse qui refuse.

  # docker/docs#694
  - name: a locked manager
    break:
      - on: manager-1
        run: docker swarm update --autolock && sleep 5
      - fault: {kill: manager-3}
      - fault: {start: manager-3}
      - on: manager-1
        run: "ssh manager-3 docker info | grep 'Swarm: locked'"
        until: 2m
    text: *alarm
    hint: *hints
    check: *healthy
    on: manager-1
    run: docker swarm unlock-key --quiet | ssh manager-3 docker swarm unlock
    alternatives:
      - run: ssh manager-3 docker swarm unlock <<<"$(ssh manager-2 docker swarm unlock-key --quiet)"
        undo: ssh manager-3 sudo systemctl restart docker && until docker node ls | grep Unreachable; do sleep 1; done
    accepts:
      - on manager-2
    mistakes:
      - run: docker swarm unlock-key --quiet | docker swarm unlock
        says: five working nodes
    afterwards:
      en: |
        **The cause.** The swarm has autolock, and `manager-3` had restarted. The other managers still knew the key.

        **The shortest way.** The manager is `Unreachable` although it runs: `docker node ls` there says why.
      fr: |
        **La cause.** Le swarm utilise autolock, et `manager-3` avait redémarré. Les autres managers connaissaient encore la clé.

        **Le plus court chemin.** Le manager est `Unreachable` alors qu'il tourne : `docker node ls` sur celui-ci dit pourquoi.
