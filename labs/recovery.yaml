# yaml-language-server: $schema=lab.schema.json
#
# A backup, a manager that is lost and replaced, and a swarm that has lost its majority for good.
name: recovery
description:
  en: Save the swarm's state, replace a manager, and survive the loss of the majority.
  fr: Sauvegarder l'état du swarm, remplacer un manager, et survivre à la perte de la majorité.
lesson:
  title: {en: Recovery, fr: La reprise après sinistre}
  part: operations
  picture: diagrams/recovery.svg
  order: 240
  level: advanced
  duration: 30m
  restartable: true
  goals:
    en: |
      * Make a backup of a swarm, and restore it.
      * Replace a manager that will not return.
      * Bring back a swarm that has lost its majority.
    fr: |
      * Sauvegarder un swarm, et le restaurer.
      * Remplacer un manager qui ne reviendra pas.
      * Rétablir un swarm qui a perdu sa majorité.
  summary:
    en: |
      * Replace a lost manager soon: demote it, remove it, and let another one join.
      * Without a majority, tasks go on, but nothing can be changed or repaired.
      * `docker swarm init --force-new-cluster` continues with the state of one manager. Use it only if the others are lost for good.
    fr: |
      * Remplacez vite un manager perdu : rétrogradez-le, supprimez-le, et faites-en entrer un autre.
      * Sans majorité, les tâches continuent, mais rien ne peut être modifié ni réparé.
      * `docker swarm init --force-new-cluster` repart de l'état d'un seul manager. Ne l'utilisez que si les autres sont perdus pour de bon.

standIns: true
defaults: {memory: 768}
managers: 3
machines:
  spare: none

steps:
  - name: open the shop
    on: manager-1
    run: docker service create --detach --name shop --publish 8080:80 --constraint node.hostname==manager-1 swarmlab/shop:1

  - name: find the state
    on: manager-3
    run: sudo test -d /var/lib/docker/swarm

  - name: make a backup
    text:
      en: |
        # A copy of everything
        Each manager has the whole state of the swarm: services, secrets, keys. Three managers go on when one is missing.

        ![Two of three managers are a majority. One of three is not](diagrams/recovery.svg)

        Docker keeps that state in `/var/lib/docker/swarm`. On `manager-3`,
        stop the unit `docker`, so that the files hold still, and `docker.socket`, through which any client would start it again. Pack the
        folder into `swarm.tgz` in your home, and start `docker` again.
      fr: |
        # Une copie de tout
        Chaque manager a tout l'état du swarm : services, secrets, clés. Trois managers continuent quand il en manque un.

        ![Deux managers sur trois forment une majorité. Un sur trois, non](diagrams/recovery.svg)

        Docker garde cet état dans `/var/lib/docker/swarm`. Sur `manager-3`,
        arrêtez l'unité `docker`, pour que les fichiers ne bougent plus, et `docker.socket`, par laquelle tout client la relancerait.
        Archivez le dossier sous le nom `swarm.tgz` dans votre dossier personnel, et redémarrez `docker`.
    hint: "`sudo systemctl stop …`, `sudo tar czf swarm.tgz …`, `sudo systemctl start …`"
    on: manager-3
    run: |-
      sudo systemctl stop docker.socket docker
      sudo tar czf swarm.tgz /var/lib/docker/swarm
      sudo systemctl start docker
    check:
      - on: manager-3
        run: for folder in $(sudo find /var/lib/docker/swarm/ -mindepth 1 -maxdepth 1 -type d ! -empty -printf '%f '); do sudo tar tf swarm.tgz | grep -E "(^|/)$folder/."; done
        expect: {stdout: {lines: {atLeast: 1}}}
        missing:
          en: "`manager-3` has no `swarm.tgz` with the files of the swarm. Only root can read them."
          fr: "`manager-3` n'a pas de `swarm.tgz` avec les fichiers du swarm. Seul root peut les lire."
      - {node: manager-3, role: manager}
      - on: manager-3
        run: sudo journalctl --quiet --output cat --until @$(stat -c %.6Y swarm.tgz) UNIT=docker.service | grep -E '^(Start|Stop)' | tail -n 1
        expect: {stdout: {pattern: ^Stopped}}
        missing:
          en: The unit `docker` was running while the files were packed, so they may not fit together.
          fr: L'unité `docker` tournait pendant l'archivage, les fichiers risquent donc d'être incohérents.
    alternatives:
      - run: sudo systemctl stop docker.socket docker && sudo tar -C /var/lib/docker -czf swarm.tgz swarm && sudo systemctl start docker
    afterRestart: {on: manager-3, run: sudo tar tf swarm.tgz}
    mistakes:
      - {run: "sudo tar czf swarm.tgz /var/lib/docker/swarm; sudo systemctl restart docker", says: was running, undo: sudo rm swarm.tgz}
      - {run: "sudo tar czf swarm.tgz /etc/ssh", says: with the files of the swarm, undo: sudo rm swarm.tgz}
      - {run: "tar czf swarm.tgz /var/lib/docker/swarm", says: Only root can read them}
    afterwards:
      en: A backup on the same machine is lost with it. And it contains all keys, so keep it elsewhere, and safe.
      fr: Une sauvegarde sur la même machine disparaît avec elle. Et elle contient toutes les clés, alors rangez-la ailleurs, en lieu sûr.

  - {name: manager-3 burns down, fault: {kill: manager-3}}

  - name: the swarm notices the loss
    on: manager-1
    run: docker node ls
    until: 3m
    expect: {table: {has: [{where: {HOSTNAME: manager-3}, cells: {STATUS: Down}}]}}

  - name: remove the lost manager
    text:
      en: |
        # Gone for good
        `manager-3` has burnt down. The swarm still counts it, so one more failure would cost the majority. Remove it from the swarm.
      fr: |
        # Perdu pour de bon
        `manager-3` a brûlé. Le swarm le compte toujours : une panne de plus coûterait la majorité. Retirez-le du swarm.
    hint:
      en: ["`docker node --help`", "Only a worker can be removed."]
      fr: ["`docker node --help`", "On ne peut supprimer qu'un worker."]
    on: manager-1
    run: docker node demote manager-3 && sleep 2 && docker node rm manager-3
    until: 1m
    check: {node: manager-3, exists: false}
    alternatives:
      - run: docker node update --role worker manager-3 && for _ in $(seq 30); do docker node rm --force manager-3 && break; sleep 1; done
    mistakes:
      - {run: docker node rm manager-3, says: still lists `manager-3`}

  - name: a new manager joins
    text:
      en: |
        # Three again
        Two managers need each other, which is worse than one. Make the machine `spare` the third.
      fr: |
        # De nouveau trois
        Deux managers dépendent l'un de l'autre, ce qui est pire qu'un seul. Faites de la machine `spare` le troisième.
    hint: {en: "`docker swarm join-token manager` on `manager-1` prints the command for `spare`.", fr: "`docker swarm join-token manager` sur `manager-1` affiche la commande pour `spare`."}
    on: spare
    run: docker swarm join --token $(ssh manager-1 docker swarm join-token --quiet manager) ${machine.manager-1.ip}:2377
    check: {node: spare, role: manager}
    alternatives:
      - run: $(ssh manager-1 docker swarm join-token worker | grep SWMTKN) && ssh manager-1 docker node promote spare
        undo: ssh manager-1 docker node demote spare && sleep 5 && docker swarm leave && ssh manager-1 docker node rm --force spare
    mistakes:
      - {run: docker swarm init, says: has a swarm of its own, undo: docker swarm leave --force}

  - {name: two managers are lost, fault: {kill: [manager-2, spare]}}

  - name: the majority is lost
    on: manager-1
    run: docker node ls
    until: 2m
    expect: {exit: nonzero}

  - name: what works without a majority
    text:
      en: |
        # A question
        A flood has just taken `manager-2` and `spare`. The shop's task runs on `manager-1`. What do its customers notice?
      fr: |
        # Une question
        Une inondation vient d'emporter `manager-2` et `spare`. La tâche de la boutique tourne sur `manager-1`. Que remarquent ses clients ?
    answers:
      - text: {en: Nothing., fr: Rien.}
        right: true
        why: {en: "Yes. Tasks need no manager, as long as they do not fail.", fr: "Oui. Les tâches n'ont pas besoin de manager, tant qu'elles ne tombent pas."}
      - text: {en: The shop stops at once., fr: La boutique s'arrête aussitôt.}
        why: {en: "No. Try it: http://${machine.manager-1.ip}:8080/", fr: "Non. Essayez : http://${machine.manager-1.ip}:8080/"}

  - name: the shop still answers
    proof: true
    expect: {http: {url: "http://${machine.manager-1.ip}:8080/", contains: Shop 1}}

  - name: force a new cluster
    text:
      en: |
        # The last manager
        `manager-1` waits for a majority that will never return. Let it lead alone, and keep the service `shop`.
      fr: |
        # Le dernier manager
        `manager-1` attend une majorité qui ne reviendra jamais. Laissez-le diriger seul, et gardez le service `shop`.
    hint:
      en: ["Do not leave the swarm: that would erase its state.", "`docker swarm init --help`"]
      fr: ["Ne quittez pas le swarm : cela effacerait son état.", "`docker swarm init --help`"]
    on: manager-1
    run: docker swarm init --force-new-cluster --advertise-addr ${machine.manager-1.ip}
    check:
      - {node: manager-1, role: manager}
      - service: shop
        missing:
          en: "`shop` does not run. If it is gone, the swarm has lost its state: go back to the start of the exercise."
          fr: "`shop` ne tourne pas. S'il a disparu, le swarm a perdu son état : revenez au début de l'exercice."
      # For a moment, the swarm still lists a task that has ended as running.
      - &open
        expect: {http: {url: "http://${machine.manager-1.ip}:8080/", contains: Shop 1}}
        missing:
          en: The shop does not answer at port 8080 yet. If that lasts, replace its task with `docker service update --force shop`.
          fr: La boutique ne répond pas encore sur le port 8080. Si cela dure, remplacez sa tâche avec `docker service update --force shop`.
    alternatives:
      - run: docker swarm init --force-new-cluster
    accepts:
      - without --advertise-addr ${machine.manager-1.ip}
    mistakes:
      - {run: docker swarm init, says: "manager"}

  - name: remove the lost nodes
    text:
      en: |
        # Tidy up
        `docker node ls` works again, and lists two nodes that no longer exist. Remove them.
      fr: |
        # Faire le ménage
        `docker node ls` fonctionne de nouveau, et liste deux nœuds qui n'existent plus. Supprimez-les.
    hint: {en: "They are no part of the new quorum, so `docker node rm` is enough.", fr: "Ils ne font pas partie du nouveau quorum : `docker node rm` suffit."}
    on: manager-1
    run: docker node rm --force manager-2 spare
    check: [{node: manager-2, exists: false}, {node: spare, exists: false}]
    alternatives:
      - run: for node in spare manager-2; do docker node demote $node; docker node rm --force $node; done
    accepts:
      - without --force
    mistakes:
      - {run: docker rm manager-2 spare, says: still lists `manager-2`}

  # The task has to run first. If Docker restarts between the creation of a container and its start, the routing mesh leaves it out.
  - name: make the backup of last night
    on: manager-1
    run: |
      curl --silent --fail --max-time 5 --retry 60 --retry-delay 1 --retry-all-errors --output /dev/null ${machine.manager-1.ip}:8080
      docker service inspect --format '{{.ID}}' shop
      sudo systemctl stop docker.socket docker
      sudo tar czf last-night.tgz /var/lib/docker/swarm
      sudo systemctl start docker
    capture: {shop: '^(\S+)'}

  - {name: a colleague removes the shop, on: manager-1, run: docker service rm shop, until: 2m}

  - name: restore the backup
    text:
      en: |
        # Back to last night
        A colleague has removed `shop`, and nobody remembers its options. No number of managers helps against that, but a backup does.

        `last-night.tgz` on `manager-1` was made as you made yours. Put its files in the place of `/var/lib/docker/swarm`, while `docker` and
        `docker.socket` are stopped.
      fr: |
        # Retour à la nuit dernière
        Un collègue a supprimé `shop`, et personne ne se souvient de ses options. Multiplier les managers n'y change rien : il faut une
        sauvegarde.

        `last-night.tgz`, sur `manager-1`, a été fait comme le vôtre. Mettez ses fichiers à la place de `/var/lib/docker/swarm`, pendant que
        `docker` et `docker.socket` sont arrêtés.
    hint:
      en: ["Remove the folder first: old and new files must not mix.", "`tar` has saved the paths without their first `/`. Unpack with `-C /`."]
      fr: ["Supprimez d'abord le dossier : anciens et nouveaux fichiers ne doivent pas se mêler.", "`tar` a enregistré les chemins sans leur premier `/`. Extrayez avec `-C /`."]
    on: manager-1
    run: |-
      sudo systemctl stop docker.socket docker
      sudo rm -r /var/lib/docker/swarm
      sudo tar xzf last-night.tgz -C /
      sudo systemctl start docker
    until: 2m
    check:
      - service: shop
      - on: manager-1
        run: docker service inspect ${shop}
        missing:
          en: This `shop` is a new service, not the one from the backup.
          fr: Ce `shop` est un nouveau service, pas celui de la sauvegarde.
      - *open
    alternatives:
      - run: |-
          sudo systemctl stop docker.socket docker
          sudo mv /var/lib/docker/swarm /var/lib/docker/swarm.old
          sudo tar -C / -xzf last-night.tgz
          sudo systemctl start docker
        undo: docker service rm shop
    accepts:
      - without command 2
      - xzfx for xzf
    mistakes:
      - {run: sudo tar xzf last-night.tgz, says: There is no service `shop`}
      - {run: docker service create --detach --name shop swarmlab/shop:1, says: is a new service}
    afterwards:
      en: |
        All changes since the backup are lost. If the backup is from a swarm of several managers, the restored one waits for the others:
        finish with `docker swarm init --force-new-cluster`.
      fr: |
        Tout ce qui a changé depuis la sauvegarde est perdu. Si elle vient d'un swarm à plusieurs managers, celui qui est restauré attend
        les autres : terminez par `docker swarm init --force-new-cluster`.

  - name: the shop answers again
    proof: true
    until: 2m
    expect: {http: {url: "http://${machine.manager-1.ip}:8080/", contains: Shop 1}}
