# yaml-language-server: $schema=lab.schema.json
#
# Faults of three managers and a worker: who leads, what still works, and when all is well again. Slow connections, full disks and wrong
# clocks are in hardware-faults.yaml.
name: faults
description:
  en: Cut the network, crash the engine and switch off managers, and see what still works.
  fr: Couper le réseau, faire planter le moteur, éteindre des managers, et voir ce qui fonctionne encore.
lesson:
  title: {en: Fault tolerance, fr: La tolérance aux pannes}
  part: operations
  picture: diagrams/faults.svg
  order: 230
  level: advanced
  duration: 35m
  restartable: true
  goals:
    en: |
      * Understand the quorum of the managers and the election of a leader.
      * Recognize a network partition, a crashed engine and a frozen one.
      * Know what still works when the quorum is lost.
    fr: |
      * Comprendre le quorum des managers et l'élection du leader.
      * Reconnaître une partition réseau, un moteur qui a planté et un moteur figé.
      * Savoir ce qui fonctionne encore quand le quorum est perdu.
  summary:
    en: |
      * Every decision needs a **quorum**, more than half of the managers. If the leader is lost, they elect another in 10 to 20 seconds.
      * `Down` only means that a node's **heartbeats** no longer arrive. Its containers may well be running.
      * Without a quorum, containers keep running, but the swarm can neither change nor replace them.
      * The swarm recovers by itself as soon as enough managers are back, so try that first.
    fr: |
      * Toute décision exige un **quorum** : plus de la moitié des managers. Si le leader tombe, ils en élisent un autre en 10 à 20
        secondes.
      * `Down` signifie seulement que les **heartbeats** d'un nœud n'arrivent plus. Ses conteneurs tournent peut-être encore.
      * Sans quorum, les conteneurs continuent de tourner, mais le swarm ne peut ni les modifier ni les remplacer.
      * Le swarm se rétablit tout seul dès qu'assez de managers sont revenus : commencez donc par là.

standIns: true
defaults: {memory: 768}
managers: 3
workers: 1

steps:
  - name: create a service on every machine
    on: manager-1
    run: docker service create --detach --name web --mode global --publish 8080:80 whoami

  # A step of its own, which a lesson can repeat when a busy host needs longer.
  - name: the service runs
    timeout: 10m
    expect: {services: {web: 4}}

  - name: every machine answers
    proof: true
    on: host
    run: &ask-all |
      for machine in ${machine.manager-1.ip} ${machine.manager-2.ip} ${machine.manager-3.ip} ${machine.worker-1.ip}; do
        curl --silent --fail --max-time 5 http://$machine:8080/ | grep Hostname || exit 1
      done
    until: 2m

  - name: manager-1 leads
    proof: true
    on: manager-1
    run: docker node ls
    expect:
      table: {has: [{where: {HOSTNAME: manager-1}, cells: {MANAGER STATUS: Leader}}]}

  # ---- One port, and large packets. Only lab run does these steps.
  - {name: block the overlay networks of the worker, proof: true, fault: {block: worker-1, port: 4789/udp}}

  - name: only its own container answers at the worker
    proof: true
    on: manager-1
    run: for _ in 1 2 3 4; do curl --silent --max-time 1 http://${machine.worker-1.ip}:8080/ | grep Hostname || true; done
    until: 1m
    expect: {stdout: {lines: 1}}

  - {name: open the port, proof: true, fault: {heal: worker-1}}
  - {name: lose large packets, proof: true, fault: {mtu: worker-1, size: 1400}}

  - name: small packets arrive, and large ones do not
    proof: true
    on: manager-1
    run: ping -c 1 -W 10 -s 1372 worker-1 && ! ping -c 1 -W 1 -s 1373 worker-1 && ping -c 1 -W 10 -s 1373 manager-2

  - {name: let large packets pass, proof: true, fault: {heal: worker-1}}
  - {name: they arrive again, proof: true, on: manager-1, run: ping -c 1 -W 10 -s 1373 worker-1}

  # ---- A cut connection
  - name: cut off the leader
    text:
      en: |
        # Leader election
        Sooner or later, a switch fails and a manager finds itself alone. That is a **network partition**, and it is one reason to have
        three managers.

        Each manager keeps a copy of the swarm's state. One of them, the **leader**, makes the decisions. With the Raft protocol, a decision
        only counts once more than half of the managers have stored it. That majority is the **quorum**: here, two of three.

        ![manager-1 is cut off. manager-2 becomes the leader, and manager-3 follows it](diagrams/faults.svg)

        If the other managers hear nothing from the leader for 10 to 20 seconds, they elect a new one. At the moment `manager-1` leads, as
        `docker node ls` shows.

        You cause the failures of this lesson with `lab fault` on the host. It is part of Swarmlab, not of Docker. `lab fault cut MACHINE`
        drops all packets between one machine and the others, for ten minutes. Your shells stay connected.
      fr: |
        # L'élection du leader
        Tôt ou tard, un switch tombe en panne et un manager se retrouve seul. On parle de **partition réseau**, et c'est l'une des raisons
        d'avoir trois managers.

        Chaque manager garde une copie de l'état du swarm. L'un d'eux, le **leader**, prend les décisions. Avec le protocole Raft, une
        décision n'est acquise que si plus de la moitié des managers l'ont enregistrée. Cette majorité est le **quorum** : ici, deux sur
        trois.

        ![manager-1 est isolé. manager-2 devient leader, et manager-3 le suit](diagrams/faults.svg)

        Sans nouvelles du leader pendant 10 à 20 secondes, les autres managers en élisent un nouveau. Pour l'instant, c'est `manager-1`,
        comme l'indique `docker node ls`.

        Vous provoquerez les pannes avec `lab fault`, sur l'hôte : une commande de Swarmlab, pas de Docker. `lab fault cut MACHINE` bloque
        tous les paquets entre une machine et les autres, pendant dix minutes. Vos shells restent connectés.
    task:
      en: |
        Cut `manager-1` off from the three other machines, and leave its Docker engine running. Wait until the other managers have a new
        leader and list `manager-1` as `Down`, which takes up to a minute.

        ```bash on=host
        lab fault cut manager-1
        ```
      fr: |
        Isolez `manager-1` des trois autres machines, sans arrêter son moteur Docker. Attendez que les autres managers aient un nouveau
        leader et affichent `manager-1` comme `Down` : comptez jusqu'à une minute.

        ```bash on=host
        lab fault cut manager-1
        ```
    fault: {cut: manager-1}
    until: 2m
    check:
      - on: manager-1
        run: systemctl is-active docker
        missing:
          en: Docker is not running on `manager-1`. Start it, and cut only the connections.
          fr: Docker ne tourne pas sur `manager-1`. Démarrez-le, et ne coupez que les connexions.
      - on: manager-1
        run: |-
          reached=$(for name in manager-2 manager-3 worker-1; do (if ping -c 1 -W 1 $name >/dev/null; then echo $name; fi) & done)
          echo "$reached" | sort | xargs | sed 's/ /, /g'
          test -z "$reached"
        missing: {en: "`manager-1` still reaches ${output}.", fr: "`manager-1` peut encore joindre ${output}."}
      - on: manager-2
        run: docker node ls
        expect: {table: {has: [{where: {MANAGER STATUS: Leader}, cells: {HOSTNAME: '/manager-[23]/'}}]}}
        missing: {en: The other managers have not elected a new leader yet., fr: Les autres managers n'ont pas encore élu de leader.}
      - on: manager-2
        run: docker node ls
        expect: {table: {has: [{where: {HOSTNAME: manager-1}, cells: {STATUS: Down, MANAGER STATUS: Unreachable}}]}}
        missing:
          en: There is a new leader. It does not list `manager-1` as `Down` yet.
          fr: Un nouveau leader est élu. Il n'affiche pas encore `manager-1` comme `Down`.
    # A manager that starts alone gets no task.
    afterRestart:
      - fault: {heal: manager-1}
      - {on: manager-1, run: &has-task docker ps --quiet --filter name=web | grep ., until: 3m}
      - {on: host, run: *ask-all, until: 2m}
      - fault: {cut: manager-1, for: 10m}
      - {on: manager-2, run: docker node ls, expect: {table: {has: [{where: {HOSTNAME: manager-1}, cells: {STATUS: Down}}]}}, until: 2m}
    mistakes:
      - {on: manager-1, run: lab fault cut manager-1, says: "still reaches manager-2, manager-3, worker-1"}
      - on: manager-1
        run: sudo iptables -I OUTPUT -d ${machine.manager-2.ip},${machine.manager-3.ip} -j DROP
        says: still reaches worker-1
        undo: sudo iptables -D OUTPUT -d ${machine.manager-2.ip},${machine.manager-3.ip} -j DROP
    afterwards:
      en: |
        `manager-2` and `manager-3` are two of three, so they could elect a leader. Either of them may have won.

        ```bash on=manager-2
        docker node ls
        ```

        ```text
        HOSTNAME    STATUS   MANAGER STATUS
        manager-1   Down     Unreachable
        manager-2   Ready    Reachable
        manager-3   Ready    Leader
        worker-1    Ready
        ```

        Two columns report the loss. `MANAGER STATUS` is about Raft: an `Unreachable` manager no longer votes. `STATUS` is about running
        tasks: a node that is `Down` gets none. The new leader gives all nodes time to reconnect, so `Down` appears about 30 seconds after
        the election.

        The swarm works as before, but it would not survive the loss of another manager.
      fr: |
        À deux sur trois, `manager-2` et `manager-3` ont pu élire un leader. L'un comme l'autre peut l'avoir emporté.

        ```bash on=manager-2
        docker node ls
        ```

        ```text
        HOSTNAME    STATUS   MANAGER STATUS
        manager-1   Down     Unreachable
        manager-2   Ready    Reachable
        manager-3   Ready    Leader
        worker-1    Ready
        ```

        Deux colonnes signalent la panne. `MANAGER STATUS` concerne Raft : un manager `Unreachable` ne vote plus. `STATUS` concerne les
        tâches : un nœud `Down` n'en reçoit plus. Le nouveau leader laisse aux nœuds le temps de se reconnecter, si bien que `Down`
        n'apparaît qu'environ 30 secondes après l'élection.

        Le swarm fonctionne comme avant, mais ne supporterait pas la perte d'un autre manager.

  - name: the former leader can change nothing
    text:
      en: |
        # A manager in the minority
        `manager-1` is still running. If it went on giving orders, the swarm would have two leaders that contradict each other, which is
        known as **split brain**. The quorum rules that out: only one side of a partition can have more than half of the managers.

        Ask `manager-1` for the list of nodes. The answer may take 20 seconds.

        ${run}

        ```text
        … The swarm does not have a leader. It's
        possible that too few managers are online. …
        ```

        The command fails with this error, or with a timeout. Without a quorum, a manager does not even read the swarm's state.

        Commands for the local engine still work: `docker ps` shows that its container of `web` is running. Port 8080 is open, too. But the
        routing mesh of `manager-1` also sends requests to the tasks that it can no longer reach, so only some of them succeed.
      fr: |
        # Un manager en minorité
        `manager-1` tourne toujours. S'il continuait à donner des ordres, le swarm aurait deux leaders qui se contredisent : c'est le
        **split brain**. Le quorum l'empêche, car un seul côté d'une partition peut réunir plus de la moitié des managers.

        Demandez la liste des nœuds à `manager-1`. La réponse peut prendre 20 secondes.

        ${run}

        ```text
        … The swarm does not have a leader. It's
        possible that too few managers are online. …
        ```

        La commande échoue avec cette erreur, ou sur un timeout. Sans quorum, un manager refuse même de lire l'état du swarm.

        Les commandes du moteur local fonctionnent encore : `docker ps` montre que son conteneur de `web` tourne. Le port 8080 reste ouvert,
        lui aussi. Mais le routing mesh de `manager-1` envoie également des requêtes aux tâches devenues injoignables : seule une partie
        aboutit.
    on: manager-1
    run: docker node ls
    until: 1m
    expect:
      exit: nonzero
      stderr: {pattern: 'does not have a leader|deadline exceeded|lost quorum'}

  - name: it still answers some requests
    proof: true
    on: host
    run: until curl --silent --fail --max-time 1 http://${machine.manager-1.ip}:8080/; do :; done
    timeout: 1m

  - name: restore the connections
    text:
      en: |
        # The end of a partition
        The switch has been replaced. Meanwhile, the two other managers may have deployed services or moved tasks, so the state on
        `manager-1` is out of date. Do you have to repair it, or join it to the swarm again?

        No. Raft keeps all changes in a numbered **log**, and counts the elections. A manager that returns sees that there has been a newer
        election, accepts its winner, and receives the entries that it has missed. Nothing has to be merged, because `manager-1` could not
        change anything while it was alone.

        `lab fault heal` on the host ends all network faults. If you have been reading for more than ten minutes, this one has already ended
        by itself.
      fr: |
        # La fin d'une partition
        Le switch a été remplacé. Entre-temps, les deux autres managers ont pu déployer des services ou déplacer des tâches : l'état que
        connaît `manager-1` est périmé. Faut-il le réparer, ou lui faire rejoindre le swarm une nouvelle fois ?

        Non. Raft consigne tous les changements dans un **journal** numéroté, et compte les élections. À son retour, un manager constate
        qu'une élection plus récente a eu lieu, en reconnaît le vainqueur et reçoit les entrées qui lui manquent. Il n'y a rien à fusionner,
        puisque `manager-1` ne pouvait rien modifier pendant son isolement.

        Sur l'hôte, `lab fault heal` met fin à toutes les pannes réseau. Si plus de dix minutes ont passé, celle-ci a déjà cessé
        d'elle-même.
    task:
      en: |
        Restore the connections between `manager-1` and all other machines. Wait until all four nodes are `Ready` and no manager is
        `Unreachable`.

        ```bash on=host
        lab fault heal
        ```
      fr: |
        Rétablissez les connexions entre `manager-1` et toutes les autres machines. Attendez que les quatre nœuds soient `Ready` et qu'aucun
        manager ne soit `Unreachable`.

        ```bash on=host
        lab fault heal
        ```
    fault: {heal: manager-1}
    until: 1m
    check:
      # Its connection to the leader alone would make it look healthy.
      - on: manager-1
        run: for name in manager-2 manager-3 worker-1; do ping -c 1 -W 2 $name >/dev/null || { echo $name; exit 1; }; done
        missing: {en: "`manager-1` does not reach `${output}` yet.", fr: "`manager-1` n'atteint pas encore `${output}`."}
      - &all-well
        on: manager-2
        run: docker node ls
        expect:
          table:
            has:
              - cells: {STATUS: Ready}
                count: 4
              - where: {MANAGER STATUS: /Leader|Reachable/}
                count: 3
        missing:
          en: The swarm does not have four ready nodes and three reachable managers yet.
          fr: Le swarm n'a pas encore quatre nœuds prêts et trois managers joignables.
    mistakes:
      - {on: manager-1, run: lab fault heal, says: does not reach `manager-2`}
    afterwards:
      en: |
        `manager-1` has caught up, and answers again:

        ```bash on=manager-1
        docker node ls
        ```

        ```text
        HOSTNAME    STATUS   MANAGER STATUS
        manager-1   Ready    Reachable
        manager-2   Ready    Reachable
        manager-3   Ready    Leader
        worker-1    Ready
        ```

        Look at `MANAGER STATUS`. `Reachable` means that a manager votes and follows the leader. A former leader does not claim its role
        back: the current one stays until there is a reason for another election.

        So never write a script that relies on a certain machine being the leader. You do not need to, because every manager accepts
        commands and passes them on.
      fr: |
        `manager-1` a rattrapé son retard et répond de nouveau :

        ```bash on=manager-1
        docker node ls
        ```

        ```text
        HOSTNAME    STATUS   MANAGER STATUS
        manager-1   Ready    Reachable
        manager-2   Ready    Reachable
        manager-3   Ready    Leader
        worker-1    Ready
        ```

        Regardez `MANAGER STATUS`. Un manager `Reachable` vote et suit le leader. Un ancien leader ne réclame pas sa place : le leader
        actuel la garde tant que rien ne déclenche une nouvelle élection.

        Dans vos scripts, ne supposez donc jamais que telle machine est le leader. C'est d'ailleurs inutile : tout manager accepte les
        commandes et les lui transmet.

  # ---- A connection that works in one direction
  - name: nobody hears the worker
    text:
      en: |
        # Heartbeats
        How does a swarm know that a node is alive? Every five seconds, the node sends a **heartbeat** to the managers. If none has arrived
        for 10 to 15 seconds, the leader marks the node as `Down`, and replaces the tasks of its replicated services on other nodes.

        The leader cannot tell why a node is silent. The machine may have burnt down, or it may be in perfect health behind a wrong firewall
        rule. Such a rule often drops packets in one direction only:

        ![The packets of the managers reach worker-1, but its heartbeats are lost](diagrams/faults-heartbeat.svg)

        To imitate that, give the fault a direction. `lab fault cut A --to B` drops only what A sends to B. In place of a name, you can
        write `managers` or `workers`.
      fr: |
        # Les heartbeats
        Comment le swarm sait-il qu'un nœud est en vie ? Toutes les cinq secondes, le nœud envoie un **heartbeat** aux managers. Après 10 à
        15 secondes de silence, le leader le déclare `Down`, et relance sur d'autres nœuds les tâches de ses services répliqués.

        Le leader ignore la raison de ce silence. La machine a pu brûler, ou se porter à merveille derrière une mauvaise règle de pare-feu.
        Souvent, une telle règle ne bloque les paquets que dans un sens :

        ![Les paquets des managers arrivent à worker-1, mais ses heartbeats se perdent](diagrams/faults-heartbeat.svg)

        Pour reproduire ce cas, donnez un sens à la panne. `lab fault cut A --to B` ne bloque que ce que A envoie à B. À la place d'un nom,
        vous pouvez écrire `managers` ou `workers`.
    task:
      en: |
        Drop all packets that `worker-1` sends to the three managers, while their packets still reach it. Wait until `worker-1` is `Down`.

        ```bash on=host
        lab fault cut worker-1 --to managers
        ```
      fr: |
        Bloquez tous les paquets que `worker-1` envoie aux trois managers, en laissant passer ceux qu'ils lui envoient. Attendez que
        `worker-1` soit `Down`.

        ```bash on=host
        lab fault cut worker-1 --to managers
        ```
    fault: {cut: worker-1, to: managers}
    until: 2m
    check:
      - on: worker-1
        run: |-
          reached=$(for name in manager-1 manager-2 manager-3; do (if ping -c 1 -W 1 $name >/dev/null; then echo $name; fi) & done)
          echo "$reached" | sort | xargs | sed 's/ /, /g'
          test -z "$reached"
        missing: {en: "The packets of `worker-1` still reach ${output}.", fr: "Les paquets de `worker-1` parviennent encore à ${output}."}
      # No answer comes back, so the worker has to count what arrives.
      - on: host
        run: |-
          before=$(docker-machine ssh worker-1 nstat -asz IcmpInEchos)
          docker-machine ssh manager-1 'ping -c 1 -W 1 worker-1 || true'
          after=$(docker-machine ssh worker-1 nstat -asz IcmpInEchos)
          test "$before" != "$after"
        missing:
          en: The packets of `manager-1` no longer reach `worker-1`. End this fault with `lab fault heal`, and cut only the other direction.
          fr: Les paquets de `manager-1` n'arrivent plus à `worker-1`. Annulez la panne avec `lab fault heal`, et ne coupez que l'autre sens.
      - &worker-down
        on: manager-1
        run: docker node ls
        expect: {table: {has: [{where: {HOSTNAME: worker-1}, cells: {STATUS: Down}}]}}
        missing:
          en: The managers do not list `worker-1` as `Down` yet.
          fr: Les managers n'affichent pas encore `worker-1` comme `Down`.
    afterRestart: &worker-back
      - fault: {heal: worker-1}
      - {on: worker-1, run: *has-task, until: 3m}
    mistakes:
      - {on: manager-1, run: lab fault cut worker-1, says: still reach manager-1}
      - on: worker-1
        run: sudo iptables -I INPUT -s ${machine.manager-1.ip},${machine.manager-2.ip},${machine.manager-3.ip} -j DROP
        says: no longer reach `worker-1`
        undo: sudo iptables -D INPUT -s ${machine.manager-1.ip},${machine.manager-2.ip},${machine.manager-3.ip} -j DROP
    afterwards:
      en: |
        For the managers, `worker-1` is lost. Now ask the machine itself:

        ```bash on=worker-1
        docker ps
        ```

        ```text
        IMAGE           STATUS         NAMES
        whoami:latest   Up 2 minutes   web.6hjaleu3…
        ```

        Its container is still up. `Down` means "not heard", and not "stopped". `web` is a global service, so its task is not replaced
        elsewhere. That of a replicated service would be, and would then **run twice** until the node returns. Remember this for programs
        that must be the only writer of their data, such as a database on shared storage.

        The lesson ends the fault of `lab fault` when you continue. If you have added firewall rules of your own, delete them first.
      fr: |
        Pour les managers, `worker-1` est perdu. Interrogez maintenant la machine elle-même :

        ```bash on=worker-1
        docker ps
        ```

        ```text
        IMAGE           STATUS         NAMES
        whoami:latest   Up 2 minutes   web.6hjaleu3…
        ```

        Son conteneur tourne toujours : `Down` veut dire « sans nouvelles », pas « arrêté ». Comme `web` est un service global, sa tâche
        n'est pas relancée ailleurs. Celle d'un service répliqué le serait, et **tournerait en double** jusqu'au retour du nœud. Pensez-y
        pour les programmes qui doivent être seuls à écrire leurs données, comme une base sur un stockage partagé.

        La leçon annulera la panne de `lab fault` quand vous passerez à la suite. Si vous avez ajouté vos propres règles de pare-feu,
        supprimez-les d'abord.

  - name: heal the worker
    fault: {heal: worker-1}

  - name: cut the worker off by hand
    proof: true
    on: host
    run: |-
      docker-machine ssh manager-1 sudo iptables -I INPUT -s ${machine.worker-1.ip} -j DROP
      docker-machine ssh worker-1 sudo iptables -I OUTPUT -d ${machine.manager-2.ip} -j REJECT
      docker-machine ssh worker-1 sudo ip route add blackhole ${machine.manager-3.ip}

  # The learner may have dropped the packets without `lab fault`, at either end.
  - name: end a cut by hand
    on: host
    run: |-
      for name in manager-1 manager-2 manager-3 worker-1; do
        docker-machine ssh $name '
          sudo iptables -S | grep -E "^-A (INPUT|OUTPUT) .*-[sd] .*-j (DROP|REJECT)" | sed s/-A/-D/ | xargs -r -L 1 sudo iptables
          for type in blackhole unreachable prohibit; do sudo ip route flush type $type; done'
      done

  - name: the worker reaches the managers
    proof: true
    on: worker-1
    run: for name in manager-1 manager-2 manager-3; do ping -c 1 -W 10 $name || exit 1; done

  - name: the worker is ready
    on: manager-2
    run: docker node ls
    until: 3m
    # The next exercise is about the worker's container, so it has to be back.
    expect: {table: {has: [{cells: {STATUS: Ready}, count: 4}]}, services: {web: 4}}

  # ---- Programs
  - name: kill the engine of the worker
    aliases: kill swarmd on the worker
    text:
      en: |
        # A crash of the Docker engine
        Programs fail more often than machines. The Docker engine, `dockerd`, can crash because of a bug, or be killed by the kernel when
        memory runs out.

        Two supervisors then share the work. On the machine, **systemd** notices that the process has ended, and starts the unit `docker`
        again within seconds. The new engine stops the containers that its predecessor has left behind. In the swarm, the **leader** learns
        that these tasks have ended, and creates new ones.

        `lab fault kill MACHINE --process UNIT` ends the process of a systemd unit with the signal `KILL`, which leaves it no time to clean
        up. Without `--process`, the whole machine would lose its power.
      fr: |
        # Un crash du moteur Docker
        Les programmes tombent plus souvent que les machines. Le moteur Docker, `dockerd`, peut planter à cause d'un bug, ou être tué par le
        noyau quand la mémoire vient à manquer.

        La reprise se fait alors à deux niveaux. Sur la machine, **systemd** constate la fin du processus et relance l'unité `docker` en
        quelques secondes. Le nouveau moteur arrête les conteneurs laissés par l'ancien. Dans le swarm, le **leader** apprend que ces tâches
        sont terminées et en crée de nouvelles.

        `lab fault kill MACHINE --process UNITÉ` tue le processus d'une unité systemd avec le signal `KILL`, sans lui laisser le temps de
        s'arrêter proprement. Sans `--process`, c'est toute la machine qui serait privée de courant.
    task:
      en: |
        Crash the Docker engine of `worker-1` with the signal `KILL`. Wait until `web` has four running tasks again, and `worker-1` answers
        on port 8080.

        ```bash on=host
        lab fault kill worker-1 --process docker
        ```
      fr: |
        Faites planter le moteur Docker de `worker-1` avec le signal `KILL`. Attendez que `web` ait de nouveau quatre tâches en marche et
        que `worker-1` réponde sur le port 8080.

        ```bash on=host
        lab fault kill worker-1 --process docker
        ```
    fault: {kill: worker-1, process: docker}
    until: 3m
    check:
      - on: worker-1
        run: sudo journalctl --quiet --unit docker --grep status=9/KILL
        missing: {en: The engine of `worker-1` has not crashed yet., fr: Le moteur de `worker-1` n'a pas encore planté.}
      # The managers count the old container until the engine is back, so only the worker can tell.
      - on: worker-1
        run: *has-task
        missing: {en: "`worker-1` has no new container of `web` yet.", fr: "`worker-1` n'a pas encore de nouveau conteneur de `web`."}
      - on: worker-1
        run: curl --silent --fail --max-time 2 http://127.0.0.1:8080/
        missing: {en: "`worker-1` does not answer on port 8080 yet.", fr: "`worker-1` ne répond pas encore sur le port 8080."}
      - {service: web, replicas: 4}
    afterRestart: *worker-back
    mistakes:
      - {on: worker-1, run: pkill dockerd, says: has not crashed}
    afterwards:
      en: |
        Everything has recovered without you. The engine is usually back before the node counts as `Down`, so `docker node ls` shows
        nothing. The history of the tasks does:

        ```bash on=manager-1
        docker service ps --filter node=worker-1 web
        ```

        ```text
        NODE       DESIRED STATE   CURRENT STATE
        worker-1   Running         Running 10 seconds ago
        worker-1   Shutdown        Complete 19 seconds ago
        ```

        The first line is the new task. The one below it has ended with the engine, as `Complete`, `Shutdown` or `Failed`. If all tasks of
        one node ended at the same moment, suspect the node, and not your application. On that machine, `sudo journalctl -u docker` tells
        you what happened to the engine.
      fr: |
        Tout s'est rétabli sans vous. En général, le moteur revient avant que le nœud soit déclaré `Down` : `docker node ls` ne montre donc
        rien. L'historique des tâches, lui, en garde la trace :

        ```bash on=manager-1
        docker service ps --filter node=worker-1 web
        ```

        ```text
        NODE       DESIRED STATE   CURRENT STATE
        worker-1   Running         Running 10 seconds ago
        worker-1   Shutdown        Complete 19 seconds ago
        ```

        La première ligne est la nouvelle tâche ; celle du dessous s'est arrêtée avec le moteur, dans l'état `Complete`, `Shutdown` ou
        `Failed`. Si toutes les tâches d'un nœud se sont arrêtées au même instant, soupçonnez le nœud plutôt que votre application. Sur
        cette machine, `sudo journalctl -u docker` vous dira ce qui est arrivé au moteur.

  - name: let the engine of the worker hang
    aliases: let swarmd hang on the worker
    text:
      en: |
        # A frozen Docker engine
        A program can also hang without ending, for example in a deadlock, or while it waits for a dead disk. That is worse than a crash.
        The process still exists, so systemd sees no reason to start it again, and the failure lasts until somebody acts.

        The heartbeats stop, so the swarm does notice. The containers, however, are processes of their own, and the kernel carries their
        traffic. The engine starts and stops them, but they keep running without it.

        `lab fault pause MACHINE --process UNIT` freezes a process with the signal `STOP`. Meanwhile, `docker` commands on that machine
        hang, too.
      fr: |
        # Un moteur Docker figé
        Un programme peut aussi se bloquer sans s'arrêter, par exemple sur un deadlock ou en attendant un disque mort. C'est pire qu'un
        crash : le processus existe toujours, systemd n'a donc aucune raison de le relancer, et la panne dure jusqu'à ce que quelqu'un
        intervienne.

        Le swarm s'en aperçoit, car les heartbeats cessent. Les conteneurs, eux, sont des processus à part entière, dont le noyau achemine
        le trafic. Ils ont besoin du moteur pour démarrer et s'arrêter, pas pour tourner.

        `lab fault pause MACHINE --process UNITÉ` fige un processus avec le signal `STOP`. Pendant ce temps, les commandes `docker` restent
        elles aussi bloquées sur cette machine.
    task:
      en: |
        Freeze the process of the Docker engine on `worker-1` without ending it. Wait until the node is `Down`.

        ```bash on=host
        lab fault pause worker-1 --process docker
        ```
      fr: |
        Figez le processus du moteur Docker sur `worker-1`, sans le tuer. Attendez que le nœud soit `Down`.

        ```bash on=host
        lab fault pause worker-1 --process docker
        ```
    fault: {pause: worker-1, process: docker}
    until: 2m
    check:
      - on: worker-1
        run: ps -o state= -C dockerd
        expect: {stdout: {contains: T}}
        missing: {en: The engine of `worker-1` does not hang yet., fr: Le moteur de `worker-1` n'est pas encore figé.}
      - *worker-down
    afterRestart: *worker-back
    mistakes:
      - {on: manager-1, run: lab fault pause worker-1, says: does not hang}
    afterwards:
      en: |
        To the managers, this looks just like the broken network: the node is `Down`. Only the machine can tell you the difference:

        ```bash on=worker-1
        ps -o state,comm -C dockerd,nginx
        ```

        ```text
        S COMMAND
        T dockerd
        S nginx
        S nginx
        ```

        `T` is a stopped process. The processes of nginx, in the container of `web`, are in the normal state `S` and wait for requests. So
        monitor an engine by asking it something, such as `docker info` with a timeout, and not by looking for its process. The usual remedy
        is `sudo systemctl restart docker`.

        The lesson ends this fault when you continue.
      fr: |
        Pour les managers, rien ne distingue ce cas de la panne réseau : le nœud est `Down`. La différence ne se voit que sur la machine :

        ```bash on=worker-1
        ps -o state,comm -C dockerd,nginx
        ```

        ```text
        S COMMAND
        T dockerd
        S nginx
        S nginx
        ```

        `T` désigne un processus suspendu. Ceux de nginx, dans le conteneur de `web`, sont dans l'état normal `S` et attendent des requêtes.
        Pour superviser un moteur, interrogez-le donc, par exemple avec `docker info` et un timeout : la présence du processus ne prouve
        rien. Le remède habituel est `sudo systemctl restart docker`.

        La leçon mettra fin à cette panne quand vous passerez à la suite.

  - name: the worker still answers requests
    proof: true
    on: host
    run: until curl --silent --fail --max-time 1 http://${machine.worker-1.ip}:8080/; do :; done
    timeout: 1m

  - name: let the engine continue
    aliases: let swarmd continue
    fault: {heal: worker-1}

  # The learner may have sent the signal without `lab fault`.
  - name: end a freeze by hand
    on: worker-1
    run: sudo systemctl kill --kill-whom=main --signal CONT docker || true

  - name: the worker is ready again
    on: manager-2
    run: docker node ls
    until: 1m
    expect: {table: {has: [{cells: {STATUS: Ready}, count: 4}]}}

  # ---- Power
  - name: cut the power of two managers
    text:
      en: |
        # Loss of the quorum
        Three managers tolerate the loss of one. But if two of them share a rack, one power failure takes both, and the third is no
        majority.

        ![Two of three managers are a quorum. One of three is not](diagrams/recovery.svg)

        | Managers | Quorum | May fail |
        |--:|--:|--:|
        | 2 | 2 | 0 |
        | 3 | 2 | 1 |
        | 4 | 3 | 1 |
        | 5 | 3 | 2 |

        An even number tolerates no more failures than the odd one below it. Production swarms therefore have three or five managers, in
        different racks or zones. Workers do not vote, however many there are.

        `lab fault kill MACHINE…` cuts the power of machines, without a shutdown.
      fr: |
        # La perte du quorum
        Trois managers tolèrent la perte de l'un d'eux. Mais si deux sont dans la même baie, une seule coupure de courant les emporte, et le
        troisième n'a pas la majorité.

        ![Deux managers sur trois forment un quorum. Un sur trois, non](diagrams/recovery.svg)

        | Managers | Quorum | Pannes tolérées |
        |--:|--:|--:|
        | 2 | 2 | 0 |
        | 3 | 2 | 1 |
        | 4 | 3 | 1 |
        | 5 | 3 | 2 |

        Un nombre pair ne tolère pas plus de pannes que le nombre impair qui le précède. En production, on prévoit donc trois ou cinq
        managers, dans des baies ou des zones différentes. Les workers ne votent pas, quel que soit leur nombre.

        `lab fault kill MACHINE…` coupe le courant des machines, sans arrêt propre.
    task:
      en: |
        Switch off `manager-2` and `manager-3`, and leave `manager-1` running, so that it loses the quorum.

        ```bash on=host
        lab fault kill manager-2 manager-3
        ```
      fr: |
        Éteignez `manager-2` et `manager-3` en laissant tourner `manager-1`, pour lui faire perdre le quorum.

        ```bash on=host
        lab fault kill manager-2 manager-3
        ```
    fault: {kill: [manager-2, manager-3]}
    until: 2m
    check:
      # The loss of the leader alone also makes `docker node ls` fail, until the election ends.
      - on: host
        run: for name in manager-3 manager-2; do test "$(docker-machine status $name)" = Stopped || echo $name; done
        expect: {stdout: {lacks: manager}}
        missing: {en: "`${output}` still runs.", fr: "`${output}` tourne encore."}
      - on: manager-1
        run: docker node ls
        expect: {exit: nonzero}
        missing: {en: "`manager-1` has not noticed the loss yet.", fr: "`manager-1` n'a pas encore constaté la panne."}
    # Without a majority, each check would wait for its timeout.
    afterRestart: {on: manager-1, run: docker ps, until: 1m}
    mistakes:
      - {on: manager-1, run: lab fault kill manager-2, says: "`manager-2` still runs"}
      - on: manager-1
        run: sudo iptables -I OUTPUT -d ${machine.manager-2.ip},${machine.manager-3.ip} -j DROP
        says: "`manager-2` still runs"
        undo: sudo iptables -D OUTPUT -d ${machine.manager-2.ip},${machine.manager-3.ip} -j DROP
    afterwards:
      en: |
        There is no leader anywhere now. You cannot deploy or scale, and a task that fails is not replaced. Yet the remaining containers
        still serve requests:

        ```bash on=manager-1
        for i in 1 2 3 4; do
          curl -sS -m 2 127.0.0.1:8080 | grep Hostname
        done
        ```

        ```text
        curl: (28) Connection timed out after 2001 …
        Hostname: f90abbc903a0
        Hostname: f23b5643d29f
        curl: (28) Connection timed out after 2003 …
        ```

        Here, two of four requests got an answer. Without a leader, nobody takes the tasks of the lost machines out of the routing mesh, so
        it keeps sending them their share. Monitor the managers themselves: had those two run no tasks, your customers would notice nothing.
      fr: |
        Il n'y a plus de leader nulle part. Impossible de déployer ou de changer le nombre de répliques, et une tâche qui tombe n'est plus
        remplacée. Pourtant, les conteneurs restants répondent toujours :

        ```bash on=manager-1
        for i in 1 2 3 4; do
          curl -sS -m 2 127.0.0.1:8080 | grep Hostname
        done
        ```

        ```text
        curl: (28) Connection timed out after 2001 …
        Hostname: f90abbc903a0
        Hostname: f23b5643d29f
        curl: (28) Connection timed out after 2003 …
        ```

        Ici, deux requêtes sur quatre ont abouti. Sans leader, personne ne retire du routing mesh les tâches des machines perdues, qui
        continuent de recevoir leur part. Supervisez donc les managers eux-mêmes : si ces deux-là n'avaient porté aucune tâche, vos clients
        ne remarqueraient rien.

  - name: the remaining machines still answer some requests
    proof: true
    on: host
    run: |
      for machine in ${machine.manager-1.ip} ${machine.worker-1.ip}; do
        until curl --silent --fail --max-time 1 http://$machine:8080/; do :; done
      done
    timeout: 1m

  - name: start them again
    text:
      en: |
        # Restore the quorum
        A swarm without a quorum looks alarming, because every command fails. It is tempting to make the last manager leave, and to start
        again. Do not: that would erase its copy of your services, secrets and configs.

        Nothing is lost so far. Each manager writes the Raft log to its disk, in `/var/lib/docker/swarm`. When the machine starts, the
        manager reads that log and contacts the others, without a new `docker swarm join`. As soon as two of the three reach each other,
        they elect a leader.

        So the first remedy is always to bring the missing managers back. Here, `lab fault start MACHINE…` switches machines on.
      fr: |
        # Rétablir le quorum
        Un swarm sans quorum a de quoi inquiéter, puisque toutes ses commandes échouent. On est tenté d'en sortir le dernier manager pour
        repartir de zéro. Surtout pas : vous effaceriez sa copie de vos services, secrets et configs.

        Pour l'instant, rien n'est perdu. Chaque manager écrit le journal Raft sur son disque, dans `/var/lib/docker/swarm`. Au démarrage,
        il le relit et contacte les autres, sans nouveau `docker swarm join`. Dès que deux des trois managers communiquent, ils élisent un
        leader.

        Le premier réflexe est donc toujours de faire revenir les managers manquants. Ici, `lab fault start MACHINE…` rallume des machines.
    task:
      en: |
        Bring `manager-2` and `manager-3` back. Wait until all four nodes are `Ready`, and all three managers take part in the quorum again.

        ```bash on=host
        lab fault start manager-2 manager-3
        ```
      fr: |
        Remettez en service `manager-2` et `manager-3`. Attendez que les quatre nœuds soient `Ready` et que les trois managers participent
        de nouveau au quorum.

        ```bash on=host
        lab fault start manager-2 manager-3
        ```
    fault: {start: [manager-2, manager-3]}
    until: 3m
    # A new leader takes some time to notice that a node is still missing.
    check: [{node: manager-2, on: manager-2}, {node: manager-3}, *all-well]
    mistakes:
      - {on: manager-1, run: docker start manager-2, says: "`manager-2` is off"}
    afterwards:
      en: |
        The managers have read their logs and elected a leader, which can be any of the three:

        ```bash on=manager-1
        docker node ls
        ```

        ```text
        HOSTNAME    STATUS   MANAGER STATUS
        manager-1   Ready    Leader
        manager-2   Ready    Reachable
        manager-3   Ready    Reachable
        worker-1    Ready
        ```

        The nodes have the same IDs and roles as before. The leader now compares what runs with what should run, and replaces the two tasks
        of `web` that ended with the power. You did not need a single `docker` command.

        This only works as long as the managers' disks survive. The next lesson deals with managers that never return.
      fr: |
        Les managers ont relu leur journal et élu un leader, qui peut être n'importe lequel des trois :

        ```bash on=manager-1
        docker node ls
        ```

        ```text
        HOSTNAME    STATUS   MANAGER STATUS
        manager-1   Ready    Leader
        manager-2   Ready    Reachable
        manager-3   Ready    Reachable
        worker-1    Ready
        ```

        Les nœuds ont gardé leur ID et leur rôle. Le leader compare maintenant ce qui tourne à ce qui devrait tourner, et remplace les deux
        tâches de `web` arrêtées par la coupure. Vous n'avez pas eu besoin d'une seule commande `docker`.

        Encore faut-il que les disques des managers aient survécu. La leçon suivante traite des managers qui ne reviennent jamais.

  - name: every machine answers again
    proof: true
    on: host
    run: *ask-all
    until: 2m
