# yaml-language-server: $schema=lab.schema.json
#
# Faults of three managers and a worker: who leads, what still works, and when all is well again. Slow connections, full disks and wrong
# clocks are in hardware-faults.yaml.
name: faults
description:
  en: Cut off, hang and kill the machines of a swarm, and see what still works.
  fr: Isoler, figer et tuer les machines d'un swarm, et voir ce qui fonctionne encore.
lesson:
  title: {en: "When things fail", fr: "Quand tout tombe en panne"}
  part: operations
  picture: diagrams/faults.svg
  order: 230
  level: advanced
  duration: 25m
  restartable: true
  goals:
    en: |
      * See what a swarm does when connections, programs and machines fail.
      * Know what still works without a majority.
    fr: |
      * Voir ce que fait un swarm quand des connexions, des programmes et des machines tombent.
      * Savoir ce qui fonctionne encore sans majorité.
  summary:
    en: |
      * A majority of managers elects a leader in 10 to 20 seconds. A minority can change nothing.
      * Containers go on without their managers, but nobody replaces them.
    fr: |
      * Une majorité de managers élit un leader en 10 à 20 secondes. Une minorité ne peut rien changer.
      * Les conteneurs continuent sans leurs managers, mais personne ne les remplace.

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
        # The leader is cut off
        Three managers share the state of this swarm, and `manager-1` leads them. Now its connections to all other machines break. Docker
        has no command for that: `lab fault` belongs to this lab, and plays the broken cable.

        ```bash on=host
        lab fault cut manager-1 --for 10m
        ```

        Two of three managers are a majority. After 10 to 20 seconds, they elect a new leader: watch `docker node ls` on `manager-2`.
      fr: |
        # Le leader est isolé
        Trois managers partagent l'état de ce swarm, et `manager-1` les dirige. Ses connexions à toutes les autres machines sont maintenant
        coupées. Docker n'a pas de commande pour cela : `lab fault` appartient à ce lab, et joue le rôle du câble rompu.

        ```bash on=host
        lab fault cut manager-1 --for 10m
        ```

        Deux managers sur trois forment une majorité. Après 10 à 20 secondes, ils élisent un nouveau leader : observez `docker node ls` sur
        `manager-2`.
    fault: {cut: manager-1}
    until: 2m
    check:
      - on: manager-1
        run: systemctl is-active docker
        missing:
          en: Docker has stopped on `manager-1`. Start it, and cut only the connections.
          fr: Docker est arrêté sur `manager-1`. Démarrez-le, et ne coupez que les connexions.
      - on: manager-2
        run: docker node ls
        expect:
          table:
            has:
              - where: {HOSTNAME: manager-1}
                cells: {STATUS: Down, MANAGER STATUS: Unreachable}
              - where: {MANAGER STATUS: Leader}
                cells: {HOSTNAME: '/manager-[23]/'}
        missing: {en: The other managers have not elected a new leader yet., fr: Les autres managers n'ont pas encore élu de nouveau leader.}
    # A manager that starts alone gets no task.
    afterRestart:
      - fault: {heal: manager-1}
      - {on: manager-1, run: &has-task docker ps --quiet --filter name=web | grep ., until: 3m}
      - {on: host, run: *ask-all, until: 2m}
      - fault: {cut: manager-1, for: 10m}
      - {on: manager-2, run: docker node ls, expect: {table: {has: [{where: {HOSTNAME: manager-1}, cells: {STATUS: Down}}]}}, until: 2m}
    mistakes:
      - {on: manager-1, run: lab fault cut manager-1, says: have not elected}

  - name: the former leader can change nothing
    text:
      en: |
        # Alone
        What does `manager-1` know about this?

        ${run}

        It has no majority, so it neither reads nor changes the swarm: nobody can give it orders that contradict those of the new leader.
        Its containers continue. It balances requests over all containers of the service, also over those that it no longer reaches, so
        some requests succeed and others do not.
      fr: |
        # Seul
        Que sait `manager-1` de tout cela ?

        ${run}

        Sans majorité, il ne lit ni ne modifie le swarm : personne ne peut lui donner d'ordres qui contredisent ceux du nouveau leader. Ses
        conteneurs continuent. Il répartit les requêtes sur tous les conteneurs du service, même sur ceux qu'il n'atteint plus : certaines
        requêtes réussissent, d'autres non.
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
        # Together again
        The connections would return after 10 minutes. End the fault now:

        ```bash on=host
        lab fault heal
        ```

        `manager-1` follows the new leader, and does not get its old role back.
      fr: |
        # De nouveau ensemble
        Les connexions reviendraient après 10 minutes. Terminez la panne maintenant :

        ```bash on=host
        lab fault heal
        ```

        `manager-1` suit le nouveau leader, et ne retrouve pas son ancien rôle.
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
        missing: {en: Not all machines are ready yet., fr: Toutes les machines ne sont pas encore prêtes.}
    mistakes:
      - {on: manager-1, run: lab fault heal, says: does not reach `manager-2`}

  # ---- A connection that works in one direction
  - name: nobody hears the worker
    text:
      en: |
        # Heard by nobody
        A broken firewall often loses packets in one direction only. `worker-1` still receives what the managers send, but they do not
        hear it:

        ```bash on=host
        lab fault cut worker-1 --to managers
        ```

        A node that is not heard is as good as lost: 10 to 15 seconds later it is `Down`.
      fr: |
        # Personne ne l'entend
        Un pare-feu mal réglé perd souvent les paquets dans un seul sens. `worker-1` reçoit encore ce que les managers envoient, mais ils ne
        l'entendent plus :

        ```bash on=host
        lab fault cut worker-1 --to managers
        ```

        Un nœud qu'on n'entend pas est perdu : 10 à 15 secondes plus tard, il est `Down`.
    fault: {cut: worker-1, to: managers}
    until: 2m
    check:
      - &worker-down
        on: manager-1
        run: docker node ls
        expect: {table: {has: [{where: {HOSTNAME: worker-1}, cells: {STATUS: Down}}]}}
        missing: {en: The managers still wait for worker-1., fr: Les managers attendent encore worker-1.}
      # No answer comes back, so the worker has to count what arrives.
      - on: host
        run: |-
          before=$(docker-machine ssh worker-1 nstat -asz IcmpInEchos)
          docker-machine ssh manager-1 '! ping -c 1 -W 1 worker-1'
          after=$(docker-machine ssh worker-1 nstat -asz IcmpInEchos)
          test "$before" != "$after"
        missing:
          en: The packets of the managers have to reach `worker-1`, and only its own must be lost. `lab fault heal` lets you try again.
          fr: Les paquets des managers doivent atteindre `worker-1`, et seuls les siens doivent se perdre. `lab fault heal` permet de réessayer.
    afterRestart: &worker-back
      - fault: {heal: worker-1}
      - {on: worker-1, run: *has-task, until: 3m}
    mistakes:
      - {on: manager-1, run: lab fault cut worker-1, says: still wait for worker-1}
    afterwards: &ends {en: "`lab` ends this fault before the next exercise.", fr: "`lab` met fin à cette panne avant l'exercice suivant."}

  - name: heal the worker
    fault: {heal: worker-1}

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
        # A program crashes
        The engine, `dockerd`, connects `worker-1` to the swarm. Kill it:

        ```bash on=host
        lab fault kill worker-1 --process docker
        ```

        systemd starts it again, too quickly for the node to count as `Down`. But the engine stops its old containers when it starts, and
        the swarm replaces their tasks: see `docker service ps web`.
      fr: |
        # Un programme s'arrête
        Le moteur, `dockerd`, relie `worker-1` au swarm. Tuez-le :

        ```bash on=host
        lab fault kill worker-1 --process docker
        ```

        systemd le relance, trop vite pour que le nœud passe pour `Down`. Mais le moteur arrête ses anciens conteneurs en démarrant, et le
        swarm remplace leurs tâches : voyez `docker service ps web`.
    fault: {kill: worker-1, process: docker}
    until: 3m
    check:
      - on: worker-1
        run: sudo journalctl --quiet --unit docker --grep status=9/KILL
        missing: {en: The engine has not crashed yet., fr: Le moteur ne s'est pas encore arrêté.}
      # The managers count the old container until the engine is back, so only the worker can tell.
      - on: worker-1
        run: docker ps --quiet --filter name=web | grep . && curl --silent --fail --max-time 2 http://127.0.0.1:8080/
        missing: {en: "`worker-1` has no new container of `web` yet.", fr: "`worker-1` n'a pas encore de nouveau conteneur de `web`."}
      - {service: web, replicas: 4}
    afterRestart: *worker-back
    mistakes:
      - {on: worker-1, run: pkill dockerd, says: has not crashed}

  - name: let the engine of the worker hang
    aliases: let swarmd hang on the worker
    text:
      en: |
        # A program hangs
        That is worse than a crash, because nothing starts it again:

        ```bash on=host
        lab fault pause worker-1 --process docker
        ```

        The swarm reports the node as `Down`. Its containers continue, and still answer requests.
      fr: |
        # Un programme se fige
        C'est pire qu'un arrêt, car rien ne le relance :

        ```bash on=host
        lab fault pause worker-1 --process docker
        ```

        Le swarm signale le nœud comme `Down`. Ses conteneurs continuent, et répondent encore aux requêtes.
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
    afterwards: *ends

  - name: the worker still answers requests
    proof: true
    on: host
    run: until curl --silent --fail --max-time 1 http://${machine.worker-1.ip}:8080/; do :; done
    timeout: 1m

  - name: let the engine continue
    aliases: let swarmd continue
    fault: {heal: worker-1}

  - name: the worker is ready again
    on: manager-2
    run: docker node ls
    until: 1m
    expect: {table: {has: [{cells: {STATUS: Ready}, count: 4}]}}

  # ---- Power
  - name: cut the power of two managers
    text:
      en: |
        # Without a majority
        Three managers survive the loss of one. What if two lose their power?

        ```bash on=host
        lab fault kill manager-2 manager-3
        ```

        Nothing can be changed now, and nothing is repaired: `docker node ls` on `manager-1` fails. The containers on the other machines
        still answer, but requests fail for as long as a node still sends them to the lost containers.
      fr: |
        # Sans majorité
        Trois managers survivent à la perte de l'un d'eux. Et si deux sont privés de courant ?

        ```bash on=host
        lab fault kill manager-2 manager-3
        ```

        Plus rien ne peut être modifié, et rien n'est réparé : `docker node ls` échoue sur `manager-1`. Les conteneurs des autres machines
        répondent encore, mais des requêtes échouent tant qu'un nœud les envoie encore aux conteneurs perdus.
    fault: {kill: [manager-2, manager-3]}
    until: 2m
    check:
      # The loss of the leader alone also makes `docker node ls` fail, until the election ends.
      - on: manager-1
        run: for name in manager-2 manager-3; do if ping -c 1 -W 2 $name >/dev/null; then echo $name; exit 1; fi; done
        missing: {en: "`${output}` still runs.", fr: "`${output}` tourne encore."}
      - on: manager-1
        run: docker node ls
        expect: {exit: nonzero}
        missing: {en: There is still a majority., fr: Il y a encore une majorité.}
    # Without a majority, each check would wait for its timeout.
    afterRestart: {on: manager-1, run: docker ps, until: 1m}
    mistakes:
      - {on: manager-1, run: lab fault kill manager-2, says: "`manager-2` still runs"}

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
        # Power is back
        ```bash on=host
        lab fault start manager-2 manager-3
        ```

        As soon as two managers reach each other, they elect a leader, and the swarm is as it was.
      fr: |
        # Le courant revient
        ```bash on=host
        lab fault start manager-2 manager-3
        ```

        Dès que deux managers peuvent communiquer, ils élisent un leader, et le swarm est comme avant.
    fault: {start: [manager-2, manager-3]}
    until: 3m
    # A new leader takes some time to notice that a node is still missing.
    check: [{node: manager-2, on: manager-2}, {node: manager-3}, *all-well]
    mistakes:
      - {on: manager-1, run: docker start manager-2, says: "`manager-2` is off"}

  - name: every machine answers again
    proof: true
    on: host
    run: *ask-all
    until: 2m
