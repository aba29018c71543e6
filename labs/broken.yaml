# yaml-language-server: $schema=lab.schema.json
#
# The puzzles of lab learn --broken: a shop on five machines, and twenty ways to break it. A learner gets one. lab run proves all, one
# after the other, so each solution restores what the next puzzle needs. A comment names a public report of the same trouble.
name: broken
description:
  en: You are on call, and all you have is a symptom. Find the cause, and repair it.
  fr: Vous êtes d'astreinte, avec un symptôme pour seul indice. Trouvez la cause, et corrigez-la.
lesson:
  title: {en: Repair a broken swarm, fr: Dépanner un swarm}
  part: practice
  picture: diagrams/broken.svg
  order: 300
  level: advanced
  duration: 20m
  goals:
    en: |
      You are on call for a shop on three managers and two workers. A request passes through three services in the overlay network `back`:

      ![Customers reach web on the managers, which asks api on the workers, which asks db](diagrams/broken.svg)

      | Service | Tasks | Needs |
      |---|---|---|
      | `web` | 2, on managers | `api` |
      | `api` | one on each worker | `db`, a password |
      | `db` | 1 | its volume with the orders |

      Look before you change anything. Go through these questions in order, until you have a suspect:

      1. **What fails?** Repeat `curl -m 5 NODE:8080` for each node. Always, or only on some nodes, or for some requests?
      2. **Are the nodes well?** Read every column of `docker node ls`.
      3. **Do the tasks run?** `docker service ls` counts them, and `docker service ps --no-trunc SERVICE` says why one does not.
      4. **What does the program say?** Read `docker service logs SERVICE`.
      5. **What has changed?** Compare `Spec` and `PreviousSpec` in `docker service inspect SERVICE`.
      6. **How do the machines differ?** Compare their firewalls, network interfaces and kernel settings. `ssh NODE` works between them.

      Then change one thing, and repeat the request that failed.
    fr: |
      Vous êtes d'astreinte pour une boutique qui tourne sur trois managers et deux workers. Une requête traverse trois services, dans le
      réseau overlay `back` :

      ![Les clients atteignent web sur les managers, qui interroge api sur les workers, qui interroge db](diagrams/broken.svg)

      | Service | Tâches | Dépend de |
      |---|---|---|
      | `web` | 2, sur des managers | `api` |
      | `api` | une par worker | `db`, un mot de passe |
      | `db` | 1 | son volume, avec les commandes |

      Observez avant de toucher à quoi que ce soit. Posez-vous ces questions dans l'ordre, jusqu'à tenir une piste :

      1. **Qu'est-ce qui échoue ?** Répétez `curl -m 5 NŒUD:8080` pour chaque nœud. Tout, certains nœuds, certaines requêtes ?
      2. **Les nœuds vont-ils bien ?** Lisez toutes les colonnes de `docker node ls`.
      3. **Les tâches tournent-elles ?** `docker service ls` les compte, et `docker service ps --no-trunc SERVICE` explique les échecs.
      4. **Que dit le programme ?** Lisez `docker service logs SERVICE`.
      5. **Qu'est-ce qui a changé ?** Comparez `Spec` et `PreviousSpec` dans `docker service inspect SERVICE`.
      6. **En quoi les machines diffèrent-elles ?** Comparez pare-feu, interfaces réseau et paramètres du noyau. `ssh NŒUD` fonctionne entre
         elles.

      Ne changez ensuite qu'une chose à la fois, et rejouez la requête qui échouait.
  summary:
    en: |
      * Reproduce the symptom first. Whether it hits all requests, some nodes or only large answers already narrows the search.
      * Then ask the swarm: `docker node ls`, `docker service ls`, `docker service ps --no-trunc`, `docker service logs`.
      * If the swarm looks healthy and requests still fail, compare the networks and firewalls of the machines.
      * A repair is only complete if it survives the next reboot.

      There are twenty causes. Begin the lesson again for another one.
    fr: |
      * Reproduisez d'abord le symptôme. Savoir s'il touche toutes les requêtes, certains nœuds ou les grosses réponses oriente déjà la
        recherche.
      * Interrogez ensuite le swarm : `docker node ls`, `docker service ls`, `docker service ps --no-trunc`, `docker service logs`.
      * Si le swarm paraît sain et que des requêtes échouent quand même, comparez le réseau et le pare-feu des machines.
      * Une réparation n'est terminée que si elle résiste au prochain redémarrage.

      Il existe vingt causes. Recommencez la leçon pour en affronter une autre.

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
      # Intermittent failures
      Support keeps getting calls: the shop loads, then it does not, and a moment later it works again. A colleague has tried it once, got a
      page, and closed the ticket.

      Customers arrive at any of the five nodes, on port 8080. One good answer proves little, so ask each node several times.
    fr: |
      # Des échecs intermittents
      Le support reçoit appel sur appel : la boutique s'affiche, ne répond plus, puis refonctionne un instant plus tard. Un collègue a fait
      un essai, obtenu une page et fermé le ticket.

      Les clients arrivent sur n'importe lequel des cinq nœuds, au port 8080. Une seule bonne réponse ne prouve rien : interrogez chaque
      nœud plusieurs fois.
  - &many
    en: |
      # Many requests fail
      Since this morning, many customers get an error page, or wait in vain for an answer. The developers assure you that they have not
      deployed anything.

      Customers arrive at any of the five nodes, on port 8080. Ask each node several times, and note which requests fail, and how.
    fr: |
      # De nombreuses requêtes échouent
      Depuis ce matin, beaucoup de clients tombent sur une page d'erreur, ou attendent une réponse qui ne vient pas. Les développeurs vous
      assurent qu'ils n'ont rien déployé.

      Les clients arrivent sur n'importe lequel des cinq nœuds, au port 8080. Interrogez chaque nœud plusieurs fois, et notez quelles
      requêtes échouent, et comment.
  - &none
    en: |
      # The shop is down
      The shop has not served a customer since last night. Several people worked on the swarm yesterday, and none of them can be reached.

      Begin with a request to port 8080 of any node. An error page and no answer at all are different clues: the page shows that `web`, at
      least, is reached.
    fr: |
      # La boutique est en panne
      La boutique n'a servi aucun client depuis hier soir. Plusieurs personnes sont intervenues sur le swarm dans la journée, et aucune
      n'est joignable.

      Commencez par une requête sur le port 8080 d'un nœud. Une page d'erreur et une absence de réponse sont deux indices différents : la
      page prouve au moins que la requête arrive jusqu'à `web`.
  - &large
    en: |
      # The catalogue does not load
      The shop's front page loads at once, and the monitoring, which only asks for that page, reports no problem. Yet customers complain
      that the catalogue at `/?large` often does not load.

      Request both pages several times, on port 8080 of each node. Both pass through the same three services.
    fr: |
      # Le catalogue ne se charge pas
      La page d'accueil s'affiche aussitôt, et la supervision, qui ne teste qu'elle, ne signale rien. Pourtant, des clients se plaignent :
      le catalogue, à l'adresse `/?large`, refuse souvent de se charger.

      Demandez plusieurs fois les deux pages, sur le port 8080 de chaque nœud. Elles passent par les trois mêmes services.
  - &alarm
    en: |
      # A monitoring alert
      The monitoring has woken you up: it says that the swarm is not in good health, and gives no details. No customer has called so far.

      At night, that proves little, so try the shop yourself on port 8080. Even if it answers, do not go back to sleep. A swarm can hide one
      failure from its customers, and then have no reserve left for the next.
    fr: |
      # Une alerte de la supervision
      La supervision vient de vous réveiller : le swarm serait en mauvaise santé, sans plus de détails. Aucun client n'a encore appelé.

      En pleine nuit, cela ne prouve rien : testez vous-même la boutique sur le port 8080. Même si elle répond, ne vous rendormez pas. Un
      swarm peut masquer une première panne à ses clients, et ne plus avoir de marge pour la suivante.
  - &orders
    en: |
      # The orders are missing
      The shop answers quickly and without errors, but its page no longer shows any orders. Yesterday they were still there, and everybody
      denies having deleted anything.

      There is no backup, so be careful with commands that remove or overwrite data.
    fr: |
      # Les commandes ont disparu
      La boutique répond vite et sans erreur, mais sa page n'affiche plus aucune commande. Hier, elles étaient encore là, et tout le monde
      jure n'avoir rien effacé.

      Il n'y a pas de sauvegarde : soyez prudent avec tout ce qui supprime ou écrase des données.

x-task: &task
  en: |
    Find the cause and repair it, so that:

    * All five nodes are `Ready` and `Active`, and three are working managers.
    * The original services run, not new ones: `web` and `api` with two tasks each, `db` with one.
    * Every node answers `/` and `/?large` on port 8080 in full, with the existing orders from `db`, and with the line `password`,
      for which `api` reads the secret of that name.
    * No saved setting of a machine would bring the fault back.
  fr: |
    Trouvez la cause et corrigez-la. À la fin :

    * Les cinq nœuds sont `Ready` et `Active`, et trois sont des managers opérationnels.
    * Les services d'origine tournent, sans avoir été recréés : `web` et `api` avec deux tâches chacun, `db` avec une.
    * Sur le port 8080, chaque nœud sert `/` et `/?large` en entier, avec les commandes existantes de `db` et la ligne `password`,
      pour laquelle `api` lit le secret du même nom.
    * Aucun réglage enregistré sur une machine ne peut faire revenir la panne.

x-hints: &hints
  en:
    - Are all nodes and all tasks there? Read `docker node ls` and `docker service ls`.
    - What do the tasks say? Read `docker service ps --no-trunc web api db`, and `docker service logs --tail 20` of each service.
    - >-
      If all of that looks fine, ask each node with `curl`, and compare the machines: `sudo iptables -S`, `ip link show eth0`,
      `sysctl net.ipv4.ip_forward`, and the peers in `docker network inspect back`.
    - >-
      If it works, but would not for long: what does a machine load when it starts? See `/etc/iptables`, `/etc/sysctl.d` and
      `/etc/systemd/network`.
  fr:
    - Tous les nœuds et toutes les tâches sont-ils là ? Lisez `docker node ls` et `docker service ls`.
    - Que disent les tâches ? Lisez `docker service ps --no-trunc web api db`, puis `docker service logs --tail 20` pour chaque service.
    - >-
      Si tout cela semble correct, interrogez chaque nœud avec `curl`, et comparez les machines : `sudo iptables -S`, `ip link show eth0`,
      `sysctl net.ipv4.ip_forward`, et les pairs dans `docker network inspect back`.
    - >-
      Si cela fonctionne, mais pas pour longtemps : que charge une machine à son démarrage ? Voyez `/etc/iptables`, `/etc/sysctl.d` et
      `/etc/systemd/network`.

x-checks: &healthy
  - on: manager-1
    run: docker service ls --quiet | sort | xargs
    timeout: 30s
    expect: {stdout: {contains: ["${web}", "${api}", "${db}"]}}
    missing:
      en: The swarm does not show the services that it had. New ones are no repair.
      fr: Le swarm ne montre pas les services qu'il avait. En créer de nouveaux ne répare rien.
  - on: manager-1
    run: docker service ls --format '{{.Name}} {{.Replicas}}' | awk '$1 !~ /^(web|api|db)$/ && $2 !~ /^0\// { print $1; exit }'
    timeout: 30s
    expect: {stdout: ''}
    missing:
      en: The new service `${output}` is running. Remove it, because the original services have to do the work.
      fr: Le nouveau service `${output}` tourne. Supprimez-le, car c'est aux services d'origine de faire le travail.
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
      en: "Not every service has run steadily with its number of tasks yet. That is 2 for `web` and `api`, and 1 for `db`."
      fr: "Tous les services ne tournent pas encore de façon stable avec leur nombre de tâches : 2 pour `web` et `api`, 1 pour `db`."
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
  - expect: {http: {url: "http://${machine.manager-1.ip}:8080/", contains: "password: 24 characters"}}
    missing:
      en: "`api` reads another password than the one in the secret `password`."
      fr: "`api` lit un autre mot de passe que celui du secret `password`."
  - on: manager-1
    run: ssh ${worker} sudo sh
    input: |
      # Loads the saved rules in an empty network, whose only card has a manager's address, and waits there for a refused packet.
      is_dropped() {
        grep -qs "^-.*--dport $2.*DROP" /etc/iptables/rules.v4 || return
        unshare --net sh -c "ip link set lo name eth0 up; ip address add ${machine.manager-1.ip}/32 dev eth0
          iptables-restore /etc/iptables/rules.v4
          timeout 3 bash -c 'exec 3<>/dev/$1/${machine.manager-1.ip}/$2 && echo >&3 && read <&3'" 2>/dev/null
        [ $? = 124 ]
      }
      if systemctl is-enabled --quiet firewall && { is_dropped udp 4789 || is_dropped tcp 2377; }; then echo dropped; fi
      cat /etc/sysctl.d/*.conf | grep '^net.ipv4.ip_forward' | tail -n 1 | grep '= *0'
      set -- /etc/systemd/network/*eth0.network
      grep -hs '^MTUBytes' "$1".d/*.conf | tail -n 1 | grep -v '= *1500'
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
    task: *task
    hint: *hints
    check: *healthy
    on: manager-1
    run: |-
      ssh ${worker} sudo iptables -D INPUT -p udp --dport 4789 -j DROP
      ssh ${worker} sudo sed -i /4789/d /etc/iptables/rules.v4
    alternatives:
      - run: ssh ${worker} 'sudo systemctl disable firewall && sudo iptables -I INPUT -p udp --dport 4789 -j ACCEPT'
        undo: ssh ${worker} 'sudo systemctl enable firewall && sudo iptables -D INPUT -p udp --dport 4789 -j ACCEPT'
      - run: ssh ${worker} 'sudo sed -i "/^COMMIT/i -I INPUT -p udp --dport 4789 -j ACCEPT" /etc/iptables/rules.v4 && sudo iptables -I INPUT -p udp --dport 4789 -j ACCEPT'
        undo: ssh ${worker} 'sudo sed -i /ACCEPT/d /etc/iptables/rules.v4 && sudo iptables -D INPUT -p udp --dport 4789 -j ACCEPT'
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
        **The cause.** The firewall of `${worker}` dropped incoming packets for UDP port 4789, which carries the overlay networks.

        **How to find it.** All nodes were `Ready` and all tasks ran, because the swarm is managed through other ports. Yet requests that
        passed through `${worker}` failed. That points to the network between the nodes, so compare their firewalls:

        ```bash
        ssh ${worker} sudo iptables -S INPUT
        ```

        Only this machine had a rule with `DROP` for port 4789.

        **The repair.** Open the port in the running firewall, and in its saved rules: the unit `firewall` loads `/etc/iptables/rules.v4` at
        each boot.
      fr: |
        **La cause.** Le pare-feu de `${worker}` bloquait en entrée le port UDP 4789, qui transporte les réseaux overlay.

        **Le diagnostic.** Tous les nœuds étaient `Ready` et toutes les tâches tournaient, car le swarm est piloté par d'autres ports.
        Pourtant, les requêtes qui passaient par `${worker}` échouaient. Cela désigne le réseau entre les nœuds ; comparez donc leurs
        pare-feu :

        ```bash
        ssh ${worker} sudo iptables -S INPUT
        ```

        Cette machine était la seule à avoir une règle `DROP` pour le port 4789.

        **La correction.** Il faut ouvrir le port dans le pare-feu actif, mais aussi dans ses règles enregistrées : l'unité `firewall`
        charge `/etc/iptables/rules.v4` à chaque démarrage.

  # moby/moby#38315
  - name: an unknown image
    break:
      - on: manager-1
        run: docker service update --detach --no-resolve-image --image swarmlab/shop:2.0 api
    text: *none
    task: *task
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
        **The cause.** `api` had been updated to `swarmlab/shop:2.0`, a tag that does not exist. The right one is `2`.

        **How to find it.** The error page of `web` named `api`, and `docker service ls` showed that it had no running task. The history of
        the tasks tells why:

        ```bash
        docker service ps --no-trunc api
        ```

        They were `Rejected`: the node could not even create a container, so there were no logs to read. The column `ERROR` names the image
        that it could not get.

        **The repair.** Set an existing tag with `--image`, or roll the service back. `--force` only tries the same image again.
      fr: |
        **La cause.** `api` avait été mis à jour vers `swarmlab/shop:2.0`, un tag qui n'existe pas. Le bon tag est `2`.

        **Le diagnostic.** La page d'erreur de `web` désignait `api`, et `docker service ls` ne lui comptait aucune tâche en marche.
        L'historique des tâches en donne la raison :

        ```bash
        docker service ps --no-trunc api
        ```

        Elles étaient `Rejected` : le nœud n'avait même pas pu créer de conteneur, d'où l'absence de logs. La colonne `ERROR` nomme l'image
        introuvable.

        **La correction.** Indiquer un tag existant avec `--image`, ou faire un rollback. `--force` ne fait que réessayer la même image.

  # moby/moby#26491
  - name: a lost quorum
    break:
      - fault: {kill: [manager-2, manager-3]}
    text: *alarm
    task: *task
    hint: *hints
    check: *healthy
    fault: {start: [manager-2, manager-3]}
    alternatives:
      - on: host
        run: docker-machine start manager-3 && docker-machine start manager-2
        undo: docker-machine kill manager-2 manager-3
      - on: host
        run: |-
          docker-machine start manager-2
          until docker-machine ssh manager-1 docker node demote manager-3; do sleep 1; done
          docker-machine start manager-3
          until docker-machine ssh manager-3 docker ps --quiet --filter name=api | grep .; do sleep 1; done
          docker-machine ssh manager-1 docker node promote manager-3
        undo: docker-machine kill manager-2 manager-3
    mistakes:
      - on: manager-1
        run: docker node rm --force manager-2
        says: majority
    afterwards:
      en: |
        **The cause.** `manager-2` and `manager-3` were off. One manager of three is no quorum, so the swarm had no leader.

        **How to find it.** On `manager-1`, `docker node ls` failed, while the local `docker ps` worked. So the engine was well, and the
        other managers were missing. The swarm cannot tell you why, so look at the machines themselves:

        ```bash on=host
        docker-machine ls
        ```

        The column `STATE` showed two that were not running. In production, you would ask your hypervisor or cloud console.

        **The repair.** Start the machines, and they rejoin by themselves. Keep `--force-new-cluster` for managers that are lost for good.
      fr: |
        **La cause.** `manager-2` et `manager-3` étaient éteints. À un manager sur trois, il n'y a pas de quorum, donc pas de leader.

        **Le diagnostic.** Sur `manager-1`, `docker node ls` échouait, alors que `docker ps`, une commande locale, fonctionnait. Le moteur
        allait donc bien, et c'étaient les autres managers qui manquaient. Le swarm ne peut pas dire pourquoi ; regardez les machines
        elles-mêmes :

        ```bash on=host
        docker-machine ls
        ```

        La colonne `STATE` en montrait deux à l'arrêt. En production, vous consulteriez votre hyperviseur ou la console de votre cloud.

        **La correction.** Il suffit de démarrer les machines : elles reprennent leur place toutes seules. Réservez `--force-new-cluster`
        aux managers définitivement perdus.

  # moby/moby#24089
  - name: a volume left behind
    break:
      - on: manager-1
        run: |-
          docker node update --label-add storage=ssd worker-2
          docker node update --label-rm storage worker-1
    text: *orders
    task: *task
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
        **The cause.** The label `storage=ssd` had moved from `worker-1` to `worker-2`, and `db` had followed it. A local volume stays on
        its node, so Docker created an empty one with the same name.

        **How to find it.** If a healthy service has lost its data, first ask where it runs, and where it ran before:

        ```bash
        docker service ps db
        ```

        The column `NODE` shows the move. `docker volume ls` on the workers finds a volume `orders` on each of them.

        **The repair.** The orders were never gone. Bring `db` back to `worker-1`, through the label or through its constraint. Only shared
        storage lets data follow a task.
      fr: |
        **La cause.** Le label `storage=ssd` était passé de `worker-1` à `worker-2`, et `db` l'avait suivi. Un volume local reste sur son
        nœud : Docker en a donc créé un autre, vide, sous le même nom.

        **Le diagnostic.** Quand un service en bonne santé a perdu ses données, demandez-vous d'abord où il tourne, et où il tournait
        avant :

        ```bash
        docker service ps db
        ```

        La colonne `NODE` révèle le déplacement. Sur chacun des deux workers, `docker volume ls` trouve un volume `orders`.

        **La correction.** Les commandes n'ont jamais été effacées. Il faut ramener `db` sur `worker-1`, par le label ou par sa contrainte.
        Seul un stockage partagé permet aux données de suivre une tâche.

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
          Restart=always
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
    task: *task
    hint: *hints
    check: *healthy
    on: manager-1
    run: |-
      ssh ${worker} sudo ip link set eth0 mtu 1500
      ssh ${worker} 'sudo rm /etc/systemd/network/*/mtu.conf'
    alternatives:
      - run: ssh ${worker} 'sudo sed -i s/1280/1500/ /etc/systemd/network/*/mtu.conf && sudo ip link set eth0 mtu 1500'
        undo: ssh ${worker} 'sudo sed -i s/1500/1280/ /etc/systemd/network/*/mtu.conf && sudo ip link set eth0 mtu 1280 && sleep 3'
      - run: ssh ${worker} 'for folder in /etc/systemd/network/*eth0.network.d; do printf "[Link]\nMTUBytes=1500\n" | sudo tee $folder/zz.conf; done && sudo ip link set eth0 mtu 1500'
        undo: ssh ${worker} 'sudo rm /etc/systemd/network/*/zz.conf && sudo ip link set eth0 mtu 1280 && sleep 3'
    accepts:
      - eth1 for eth0   # another name of the same card
      - on manager-2
    mistakes:
      - run: docker service update --detach --force web
        says: gets its whole answer
      - run: ssh ${worker} 'sudo ip link set eth0 mtu 1500 && sleep 3 && sudo ip link set eth0 mtu 1280 && sleep 3'
        says: gets its whole answer
      - run: ssh ${worker} sudo ip link set eth0 mtu 1500
        says: still in the saved settings
    afterwards:
      en: |
        **The cause.** The network interface of `${worker}` had an MTU of 1280 bytes, and all others 1500. Full packets of the overlay
        networks did not fit, and were lost.

        **How to find it.** If small answers arrive and large ones hang, suspect the MTU, the size of the largest packet. Compare it between
        the nodes:

        ```bash
        ip link show eth0
        ssh ${worker} ip link show eth0
        ```

        The number after `mtu` has to be the same everywhere.

        **The repair.** Set it to 1500 with `ip link set`, and correct `mtu.conf` under `/etc/systemd/network`, which applies at each boot.
        Where the smaller MTU is intended, as in a VPN, create the overlay networks with a lower `com.docker.network.driver.mtu`.
      fr: |
        **La cause.** L'interface réseau de `${worker}` avait un MTU de 1280 octets, contre 1500 partout ailleurs. Les paquets pleins des
        réseaux overlay n'y passaient pas et se perdaient.

        **Le diagnostic.** Quand les petites réponses arrivent et que les grosses restent bloquées, pensez au MTU, la taille maximale d'un
        paquet. Comparez-le d'un nœud à l'autre :

        ```bash
        ip link show eth0
        ssh ${worker} ip link show eth0
        ```

        Le nombre qui suit `mtu` doit être le même partout.

        **La correction.** Le remettre à 1500 avec `ip link set`, et corriger `mtu.conf`, sous `/etc/systemd/network`, qui s'applique à
        chaque démarrage. Si le MTU réduit est voulu, comme dans un VPN, créez les réseaux overlay avec un `com.docker.network.driver.mtu`
        plus bas.

  # portainer/portainer#5037
  - name: a missing secret
    break:
      - on: manager-1
        run: docker service update --detach --secret-rm password api
    text: *none
    task: *task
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
      - run: docker service update --detach --env-add PASSWORD_FILE=/etc/hostname api
        says: another password
        undo: docker service update --detach --env-add PASSWORD_FILE=/run/secrets/password api
    afterwards:
      en: |
        **The cause.** The secret `password` had been removed from `api`. The program did not find its password file, and ended at each
        start.

        **How to find it.** `docker service ps api` showed one `Failed` task after another. That state means that the container did start,
        so the program itself can tell you more:

        ```bash
        docker service logs --tail 20 api
        ```

        It named a file under `/run/secrets`. `docker secret ls` still listed the secret, but `docker service inspect --pretty api` did not.

        **The repair.** Attach it again with `--secret-add`, or roll the service back. A service only sees the secrets that it has been
        given.
      fr: |
        **La cause.** Le secret `password` avait été retiré d'`api`. Faute de trouver son fichier de mot de passe, le programme s'arrêtait à
        chaque démarrage.

        **Le diagnostic.** `docker service ps api` montrait une succession de tâches `Failed`. Cet état signifie que le conteneur a bien
        démarré ; c'est donc le programme qui peut vous en dire plus :

        ```bash
        docker service logs --tail 20 api
        ```

        Il réclamait un fichier dans `/run/secrets`. Le secret figurait toujours dans `docker secret ls`, mais plus dans
        `docker service inspect --pretty api`.

        **La correction.** Le rattacher avec `--secret-add`, ou faire un rollback. Un service ne voit que les secrets qu'on lui a attribués.

  # docker/docs#6089
  - name: a closed port 2377
    break:
      - on: manager-1
        run: printf '%s\n' '*filter' '-I OUTPUT -p tcp --dport 2377 -j DROP' COMMIT | ssh ${worker} 'sudo mkdir -p /etc/iptables && sudo tee /etc/iptables/rules.v4'
      - *firewall
    text: *alarm
    task: *task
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
        **The cause.** The firewall of `${worker}` dropped its outgoing packets to TCP port 2377, so its heartbeats did not reach the
        managers.

        **How to find it.** `docker node ls` showed the node as `Down`, although you could log in to it, and its engine ran. That leaves the
        path to the managers. On the worker, `nc -zw2 manager-1 2377` tests it, and the firewall explains the result:

        ```bash
        ssh ${worker} sudo iptables -S OUTPUT
        ```

        The rule with `DROP` was in the chain `OUTPUT`, so read both directions.

        **The repair.** Remove the rule from the running firewall, and from `/etc/iptables/rules.v4`, which the unit `firewall` loads at
        each boot. The node then reconnects by itself.
      fr: |
        **La cause.** Le pare-feu de `${worker}` bloquait ses paquets sortants vers le port TCP 2377 : ses heartbeats n'arrivaient plus aux
        managers.

        **Le diagnostic.** `docker node ls` affichait le nœud `Down`, alors qu'on pouvait s'y connecter et que son moteur tournait. Reste le
        chemin vers les managers. Depuis le worker, `nc -zw2 manager-1 2377` le teste, et le pare-feu explique le résultat :

        ```bash
        ssh ${worker} sudo iptables -S OUTPUT
        ```

        La règle `DROP` se trouvait dans la chaîne `OUTPUT` : pensez à vérifier les deux sens.

        **La correction.** Retirer la règle du pare-feu actif, et de `/etc/iptables/rules.v4`, que l'unité `firewall` charge à chaque
        démarrage. Le nœud se reconnecte alors tout seul.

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
    task: *task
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
        **The cause.** Forgotten services named `review-…` had used up the addresses of the network `back`. Each service holds a virtual IP
        address, even without a task.

        **How to find it.** The tasks of `web` stayed in the state `New`, without a node or an error. A task gets its addresses before it is
        scheduled, so count what its network has to hold:

        ```bash
        docker network inspect back | grep Subnet
        docker service ls
        ```

        A `/27` has only 30 usable addresses, for all services, tasks and nodes together.

        **The repair.** Remove services that nobody needs, and the waiting tasks start. A subnet cannot be enlarged later, so give new
        networks enough room.
      fr: |
        **La cause.** Des services oubliés, nommés `review-…`, avaient épuisé les adresses du réseau `back`. Chaque service réserve une
        adresse IP virtuelle, même sans aucune tâche.

        **Le diagnostic.** Les tâches de `web` restaient à l'état `New`, sans nœud ni erreur. Une tâche reçoit ses adresses avant d'être
        placée ; comptez donc ce que son réseau doit accueillir :

        ```bash
        docker network inspect back | grep Subnet
        docker service ls
        ```

        Un `/27` n'offre que 30 adresses utilisables, pour l'ensemble des services, des tâches et des nœuds.

        **La correction.** Supprimer les services inutiles : les tâches en attente démarrent. On ne peut pas agrandir un sous-réseau après
        coup, alors voyez large en créant un réseau.

  # docker/docs#5647
  - name: a wrong target port
    break:
      - on: manager-1
        run: docker service update --detach --publish-rm 80 --publish-add 8080:8080 web
    text: *none
    task: *task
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
        **The cause.** The published port 8080 led to port 8080 of the containers, but the shop listened on port 80.

        **How to find it.** All tasks ran, yet no node gave an answer, not even an error page. So the requests never reached `web`. Compare
        where the swarm sends them with where the program listens:

        ```bash
        docker service ls
        docker service logs --tail 20 web
        ```

        In `PORTS`, the number after the arrow is the target port. The shop logs its own port when it starts.

        **The repair.** The two numbers have to agree: publish `8080:80`, or make the program listen on the target port. Docker does not
        check that anything listens there.
      fr: |
        **La cause.** Le port publié 8080 menait au port 8080 des conteneurs, alors que la boutique écoutait sur le port 80.

        **Le diagnostic.** Toutes les tâches tournaient, mais aucun nœud ne répondait, pas même par une page d'erreur. Les requêtes
        n'arrivaient donc pas jusqu'à `web`. Comparez le port où le swarm les envoie et celui où le programme écoute :

        ```bash
        docker service ls
        docker service logs --tail 20 web
        ```

        Dans `PORTS`, le nombre après la flèche est le port cible. La boutique écrit le sien dans ses logs au démarrage.

        **La correction.** Les deux doivent concorder : publier `8080:80`, ou régler le programme sur le port cible. Docker ne vérifie pas
        que quelqu'un y écoute.

  # moby/moby#37536
  - name: a wrong address for data
    break:
      - on: manager-1
        run: |-
          ssh worker-2 docker swarm leave
          docker node rm --force worker-2
          ssh worker-2 docker swarm join --data-path-addr docker0 --token $(docker swarm join-token --quiet worker) ${machine.manager-1.ip}:2377
    text: *some
    task: *task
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
        **The cause.** `worker-2` had joined with `--data-path-addr docker0`. The other nodes therefore sent its overlay traffic to the
        address of a local bridge, where it never arrived.

        **How to find it.** The node was `Ready`, because the swarm is managed through another address. Only requests that crossed
        `worker-2` failed, and no firewall was in the way. So ask which addresses the overlay network uses:

        ```bash
        docker network inspect -f '{{json .Peers}}' back
        ```

        Each peer should have the address of its `eth0`. One did not fit the others.

        **The repair.** The address is fixed when a node joins. The node has to leave the swarm and join it again, with the right address or
        without the option.
      fr: |
        **La cause.** `worker-2` avait rejoint le swarm avec `--data-path-addr docker0`. Les autres nœuds envoyaient donc son trafic overlay
        à l'adresse d'un bridge local, et il n'arrivait jamais.

        **Le diagnostic.** Le nœud était `Ready`, car le swarm est piloté par une autre adresse. Seules échouaient les requêtes passant par
        `worker-2`, sans qu'aucun pare-feu soit en cause. Regardez alors quelles adresses utilise le réseau overlay :

        ```bash
        docker network inspect -f '{{json .Peers}}' back
        ```

        Chaque pair doit avoir l'adresse de son `eth0`. L'une d'elles détonnait.

        **La correction.** Cette adresse est fixée à l'arrivée du nœud. Il doit quitter le swarm, puis le rejoindre avec la bonne adresse,
        ou sans cette option.

  # nightscout/cgm-remote-monitor#8369
  - name: a health check without its program
    break:
      - on: manager-1
        run: docker service update --detach --health-cmd 'curl -f 127.0.0.1' --health-interval 2s db
    text: *none
    task: *task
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
        **The cause.** The health check of `db` called `curl`, which its image does not contain. The swarm kept replacing a program that
        worked.

        **How to find it.** `db` had no running task, although its logs showed a normal start. So something else was ending it:

        ```bash
        docker service ps --no-trunc db
        ```

        The column `ERROR` blames the health check. On the task's node, `docker inspect` of the container shows the output of the last
        probes, under `State.Health.Log`.

        **The repair.** A health check runs inside the container, so use a program that is there, such as `wget`. Switching the check off
        also ends the outage, but leaves `db` unwatched.
      fr: |
        **La cause.** Le health check de `db` appelait `curl`, absent de son image. Le swarm remplaçait sans cesse un programme qui
        fonctionnait.

        **Le diagnostic.** `db` n'avait aucune tâche en marche, alors que ses logs montraient un démarrage normal. Autre chose l'arrêtait
        donc :

        ```bash
        docker service ps --no-trunc db
        ```

        La colonne `ERROR` met en cause le health check. Sur le nœud de la tâche, `docker inspect` du conteneur donne la sortie des derniers
        essais, sous `State.Health.Log`.

        **La correction.** Un health check s'exécute dans le conteneur : il faut un programme qui s'y trouve, comme `wget`. Le désactiver
        met aussi fin à la panne, mais laisse `db` sans surveillance.

  # dockersamples/docker-swarm-visualizer#35
  - name: a forgotten drain
    break:
      - on: manager-1
        run: docker node update --availability drain ${worker}
    text: *alarm
    task: *task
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
        **The cause.** `${worker}` had been drained for maintenance, and nobody had made it active again.

        **How to find it.** `docker service ls` is misleading here. A global service only expects tasks on available nodes, so `api` looked
        complete with a single one. Read all columns of the list of nodes:

        ```bash
        docker node ls
        ```

        `STATUS` was `Ready`, because the machine was well. `AVAILABILITY` was `Drain`, which keeps all tasks away.

        **The repair.** Set the availability to `active` with `docker node update`. A drain never expires, not even with a reboot, so make
        this the last step of every maintenance.
      fr: |
        **La cause.** `${worker}` avait été mis en drain pour une maintenance, et personne ne l'avait réactivé.

        **Le diagnostic.** Ici, `docker service ls` est trompeur. Un service global n'attend de tâches que sur les nœuds disponibles : avec
        une seule, `api` paraissait au complet. Lisez toutes les colonnes de la liste des nœuds :

        ```bash
        docker node ls
        ```

        `STATUS` valait `Ready`, car la machine allait bien. `AVAILABILITY` valait `Drain`, ce qui en écarte toutes les tâches.

        **La correction.** Remettre la disponibilité à `active` avec `docker node update`. Un drain n'expire jamais, pas même au
        redémarrage : terminez chaque maintenance par cette étape.

  # odoo/docker#231
  - name: a missing network
    break:
      - on: manager-1
        run: docker service update --detach --network-rm back db
    text: *none
    task: *task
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
      - run: docker service create --detach --name db2 --network name=back,alias=db --constraint node.labels.storage==ssd --mount source=orders,target=/data swarmlab/shop:2
        says: The new service `db2`
        undo: docker service rm db2
    afterwards:
      en: |
        **The cause.** `db` had been taken out of the network `back`. A service's name only resolves in the networks to which it is
        attached, so `api` could no longer find it.

        **How to find it.** All tasks ran, but `web` answered with an error. Follow the request: `web` blamed `api`, so read the logs of
        that service next:

        ```bash
        docker service logs --tail 20 api
        ```

        It could not resolve the name `db`. If the service behind such a name is running, compare the `Networks` of both in
        `docker service inspect api db`.

        **The repair.** Attach `db` again with `--network-add`, or roll it back. Publishing a port does not help, because it makes no name
        known.
      fr: |
        **La cause.** `db` avait été retiré du réseau `back`. Le nom d'un service ne se résout que dans les réseaux auxquels il est
        rattaché : `api` ne le trouvait donc plus.

        **Le diagnostic.** Toutes les tâches tournaient, mais `web` répondait par une erreur. Suivez la requête : `web` accusait `api`,
        lisez donc les logs de ce service :

        ```bash
        docker service logs --tail 20 api
        ```

        Il ne parvenait pas à résoudre le nom `db`. Si le service visé tourne bien, comparez les `Networks` des deux dans
        `docker service inspect api db`.

        **La correction.** Rattacher `db` avec `--network-add`, ou faire un rollback. Publier un port ne sert à rien : cela ne rend aucun
        nom visible.

  # moby/moby#25069
  - name: a reservation that fits nowhere
    break:
      - on: manager-1
        run: docker service update --detach --reserve-memory 64T web
    text: *none
    task: *task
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
        **The cause.** `web` reserved `64T` of memory instead of `64M`. No node has 64 terabytes.

        **How to find it.** `docker service ls` showed that `web` had no running task. Ask the tasks why:

        ```bash
        docker service ps --no-trunc web
        ```

        They were `Pending` and had no node, which means that the scheduler found no place for them. `ERROR` counted the nodes that lacked
        resources. `docker service inspect --pretty web` then shows how much the service asks for.

        **The repair.** Correct `--reserve-memory`, or remove the reservation with the value 0. The scheduler only looks at what a task
        reserves, never at what it really uses.
      fr: |
        **La cause.** `web` réservait `64T` de mémoire au lieu de `64M`. Aucun nœud n'a 64 téraoctets.

        **Le diagnostic.** `docker service ls` ne comptait aucune tâche en marche pour `web`. Demandez-en la raison aux tâches :

        ```bash
        docker service ps --no-trunc web
        ```

        Elles étaient `Pending`, sans nœud : le scheduler ne leur trouvait pas de place. `ERROR` comptait les nœuds à court de ressources.
        `docker service inspect --pretty web` indique ensuite ce que demande le service.

        **La correction.** Rectifier `--reserve-memory`, ou supprimer la réservation avec la valeur 0. Le scheduler ne regarde que ce qu'une
        tâche réserve, jamais ce qu'elle consomme réellement.

  # moby/moby#38723
  - name: no forwarding
    break:
      - on: manager-1
        run: echo 'net.ipv4.ip_forward = 0' | ssh ${worker} 'sudo tee /etc/sysctl.d/90-hardening.conf | sudo sysctl --load=-'
    text: *some
    task: *task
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
        **The cause.** `/etc/sysctl.d/90-hardening.conf` had switched off IP forwarding on `${worker}`. A node needs it to pass packets
        between its network interface and containers.

        **How to find it.** Nodes and tasks looked healthy, but `${worker}` did not answer on port 8080. If one node behaves differently and
        its firewall is in order, compare the kernel's settings:

        ```bash
        ssh ${worker} sudo sysctl net.ipv4.ip_forward
        ```

        The value has to be 1, and was 0 on this machine only.

        **The repair.** Set it with `sysctl`, and correct the file, too. Docker switches forwarding on when it starts, but each
        `sysctl --system` would switch it off again.
      fr: |
        **La cause.** `/etc/sysctl.d/90-hardening.conf` avait désactivé le routage IP sur `${worker}`. Un nœud en a besoin pour faire passer
        les paquets entre son interface réseau et les conteneurs.

        **Le diagnostic.** Nœuds et tâches semblaient en bonne santé, mais `${worker}` ne répondait pas sur le port 8080. Quand un nœud se
        distingue des autres et que son pare-feu est en ordre, comparez les paramètres du noyau :

        ```bash
        ssh ${worker} sudo sysctl net.ipv4.ip_forward
        ```

        La valeur doit être 1 ; elle était à 0 sur cette seule machine.

        **La correction.** La rétablir avec `sysctl`, et corriger aussi le fichier. Docker active le routage à son démarrage, mais chaque
        `sysctl --system` le désactiverait de nouveau.

  # moby/moby#29219
  - name: a missing folder
    break:
      - on: manager-1
        run: docker service update --detach --mount-add type=bind,source=/srv/pictures,target=/pictures api
    text: *none
    task: *task
    hint: *hints
    check: *healthy
    on: manager-1
    run: docker service update --detach --mount-rm /pictures api
    alternatives:
      - run: for node in worker-1 worker-2; do ssh $node sudo mkdir -p /srv/pictures; done
        undo: for node in worker-1 worker-2; do ssh $node sudo rm -rf /srv/pictures; done; docker service update --detach --force api
      - run: |-
          for node in worker-1 manager-3; do ssh $node sudo mkdir -p /srv/pictures; done
          docker service update --detach --constraint-rm node.role==worker $(printf -- '--constraint-add node.hostname!=%s ' worker-2 manager-1 manager-2) api
        undo: for node in worker-1 manager-3; do ssh $node sudo rm -rf /srv/pictures; done; docker service rollback --detach api; docker service update --detach --force api
    mistakes:
      - run: sudo mkdir -p /srv/pictures
        says: its number of tasks
    afterwards:
      en: |
        **The cause.** `api` had a bind mount of `/srv/pictures`, a folder that the workers did not have. Unlike `docker run -v`, a swarm
        does not create it.

        **How to find it.** The error page of `web` named `api`, which had no running task. Its history tells why:

        ```bash
        docker service ps --no-trunc api
        ```

        The tasks were `Rejected`, so the nodes could not create their containers. `ERROR` names the missing path, which is cut off without
        `--no-trunc`.

        **The repair.** Remove the mount with `--mount-rm`, or create the folder on every node that may get a task. Creating it on the
        manager, where you type the command, changes nothing.
      fr: |
        **La cause.** `api` avait un bind mount de `/srv/pictures`, un dossier absent des workers. Contrairement à `docker run -v`, un swarm
        ne le crée pas.

        **Le diagnostic.** La page d'erreur de `web` désignait `api`, qui n'avait aucune tâche en marche. Son historique en donne la
        raison :

        ```bash
        docker service ps --no-trunc api
        ```

        Les tâches étaient `Rejected` : les nœuds ne pouvaient pas créer leurs conteneurs. `ERROR` indique le chemin manquant, qui est
        tronqué sans `--no-trunc`.

        **La correction.** Retirer le montage avec `--mount-rm`, ou créer le dossier sur chaque nœud susceptible de recevoir une tâche. Le
        créer sur le manager où vous tapez la commande ne change rien.

  # traefik/traefik#4324
  - name: a port in the mode host
    break:
      - on: manager-1
        run: docker service update --detach --publish-rm 80 --publish-add mode=host,published=8080,target=80 web
    text: *some
    task: *task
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
      - run: docker service create --detach --name web2 --mode global --constraint node.role==worker --network back --env BACKEND=http://api --publish mode=host,published=8080,target=80 swarmlab/shop:2
        says: The new service `web2`
        undo: docker service rm web2
    afterwards:
      en: |
        **The cause.** Port 8080 was published in the mode `host`, which bypasses the routing mesh. Only the two nodes with a task of `web`
        answered.

        **How to find it.** The failures were not random: two nodes always answered, and three never did. Compare the good ones with the
        places of the tasks, and look at `PORTS`:

        ```bash
        docker service ls
        docker service ps web
        ```

        A port in the mode `host` appears with the tasks, in the second list. A port of the routing mesh appears with the service, in the
        first.

        **The repair.** Publish the port in the default mode, `ingress`, or roll the service back. The mode `host` only suits clients that
        know where the tasks run.
      fr: |
        **La cause.** Le port 8080 était publié en mode `host`, qui contourne le routing mesh. Seuls répondaient les deux nœuds portant une
        tâche de `web`.

        **Le diagnostic.** Les échecs ne devaient rien au hasard : deux nœuds répondaient toujours, trois jamais. Rapprochez-les de
        l'emplacement des tâches, et regardez `PORTS` :

        ```bash
        docker service ls
        docker service ps web
        ```

        Un port en mode `host` apparaît avec les tâches, dans la seconde liste. Un port du routing mesh apparaît avec le service, dans la
        première.

        **La correction.** Publier le port dans le mode par défaut, `ingress`, ou faire un rollback. Le mode `host` ne convient qu'à des
        clients qui savent où tournent les tâches.

  # moby/moby#33807
  - name: a renamed label
    break:
      - on: manager-1
        run: |-
          docker node update --label-rm storage worker-1
          docker node update --label-add disk=ssd worker-1
    text: *none
    task: *task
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
        **The cause.** The label `storage` of `worker-1` had been renamed to `disk`. No node satisfied the constraint of `db` any more, so
        its task was stopped, and the next one found no place.

        **How to find it.** `docker service ps --no-trunc db` showed a `Pending` task, and blamed the constraints. Compare what the service
        demands with what its former node offers:

        ```bash
        docker service inspect --pretty db
        docker node inspect --pretty worker-1
        ```

        The constraint asked for `storage`, but `Labels` only had `disk`.

        **The repair.** Make the label and the constraint agree again. The node has to be `worker-1`: on any other, `db` would start with an
        empty volume.
      fr: |
        **La cause.** Le label `storage` de `worker-1` avait été renommé en `disk`. Plus aucun nœud ne respectait la contrainte de `db` : sa
        tâche a été arrêtée, et la suivante n'a pas trouvé de place.

        **Le diagnostic.** `docker service ps --no-trunc db` montrait une tâche `Pending`, et mettait en cause les contraintes. Comparez ce
        qu'exige le service et ce qu'offre son ancien nœud :

        ```bash
        docker service inspect --pretty db
        docker node inspect --pretty worker-1
        ```

        La contrainte demandait `storage`, mais `Labels` ne contenait que `disk`.

        **La correction.** Remettre en accord le label et la contrainte. Le nœud doit être `worker-1` : partout ailleurs, `db` démarrerait
        avec un volume vide.

  # docker-flow/docker-flow-swarm-listener#6
  - name: the published port inside a network
    break:
      - on: manager-1
        run: docker service update --detach --env-add BACKEND=http://api:8080 web
    text: *none
    task: *task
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
        **The cause.** The variable `BACKEND` sent `web` to `http://api:8080`, but `api` listened on port 80. 8080 is only the port that the
        nodes publish for `web`.

        **How to find it.** All tasks ran, and `web` answered with an error, so requests got that far. Its logs show the next hop:

        ```bash
        docker service logs --tail 20 web
        ```

        They name the address, and a refused connection. So the name was resolved and a task was reached, but nothing listened on that port.
        `docker service logs api` shows the right one.

        **The repair.** Correct the variable with `--env-add`. Inside an overlay network, services use the port of the container, never a
        published one.
      fr: |
        **La cause.** La variable `BACKEND` envoyait `web` vers `http://api:8080`, alors qu'`api` écoutait sur le port 80. 8080 n'est que le
        port publié par les nœuds pour `web`.

        **Le diagnostic.** Toutes les tâches tournaient, et `web` répondait par une erreur : les requêtes arrivaient donc jusqu'à lui. Ses
        logs montrent l'étape suivante :

        ```bash
        docker service logs --tail 20 web
        ```

        On y lit l'adresse, et un refus de connexion. Le nom était donc résolu et une tâche atteinte, mais rien n'écoutait sur ce port.
        `docker service logs api` indique le bon.

        **La correction.** Rectifier la variable avec `--env-add`. Dans un réseau overlay, les services utilisent le port du conteneur,
        jamais un port publié.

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
    task: *task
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
        **The cause.** The swarm has autolock, and `manager-3` had restarted. It could not decrypt its copy of the state without the unlock
        key.

        **How to find it.** `docker node ls` showed the manager as `Unreachable`, although you could log in to it. The other managers only
        know that it is silent, so ask the machine itself:

        ```bash
        ssh manager-3 docker info | grep Swarm
        ```

        It reported the swarm as locked, where a working node says that it is active.

        **The repair.** `docker swarm unlock-key` on a working manager prints the key, and `docker swarm unlock` on the locked one asks for
        it. Keep a copy outside the swarm: if all managers restart, none can print it.
      fr: |
        **La cause.** L'autolock est activé, et `manager-3` avait redémarré. Sans la clé de déverrouillage, il ne pouvait pas déchiffrer sa
        copie de l'état.

        **Le diagnostic.** `docker node ls` affichait ce manager `Unreachable`, alors qu'on pouvait s'y connecter. Les autres managers
        savent seulement qu'il se tait ; interrogez donc la machine elle-même :

        ```bash
        ssh manager-3 docker info | grep Swarm
        ```

        Elle déclarait le swarm verrouillé, là où un nœud en service le déclare actif.

        **La correction.** Sur un manager en service, `docker swarm unlock-key` affiche la clé ; sur le manager verrouillé,
        `docker swarm unlock` la demande. Gardez-en une copie hors du swarm : si tous les managers redémarrent, aucun ne pourra l'afficher.
