# yaml-language-server: $schema=lab.schema.json
#
# Two tasks have a local volume each, and then one on a file server. Needs virtual machines.
name: shared-volumes
description:
  en: Give the tasks on all nodes the same files, from an NFS server.
  fr: Donner les mêmes fichiers aux tâches de tous les nœuds, depuis un serveur NFS.
lesson:
  title: {en: Shared storage, fr: Le stockage partagé}
  part: applications
  picture: diagrams/shared-volumes.svg
  order: 140
  level: intermediate
  duration: 15m
  goals:
    en: |
      * Put a volume on a file server.
      * Know what that solves, and what it does not.
    fr: |
      * Placer un volume sur un serveur de fichiers.
      * Savoir ce que cela résout, et ce que cela ne résout pas.
  summary:
    en: |
      * The options of a volume let each node mount the same directory of an **NFS** server.
      * A node only reads them when it creates the volume. New options need a new name.
      * The file server is now a single point of failure, and a database must still have only one writer.
    fr: |
      * Les options d'un volume permettent à chaque nœud de monter le même dossier d'un serveur **NFS**.
      * Un nœud ne les lit qu'en créant le volume. De nouvelles options exigent un nouveau nom.
      * Le serveur de fichiers est désormais un point unique de défaillance, et une base de données doit toujours n'avoir qu'un seul écrivain.

standIns: true
defaults: {memory: 768}
managers: 1
workers: 1
fileServer: nas

steps:
  - name: the file server has the orders
    on: nas
    run: echo $RANDOM-books | sudo tee /srv/nfs/orders
    capture: {orders: {whole: true}}

  - name: open the shop
    on: manager-1
    run: >-
      docker service create --quiet --name shop --mode global --update-parallelism 0 --publish mode=host,published=8080,target=80
      --mount source=orders,target=/data swarmlab/shop:2
    timeout: 10m

  - name: mount the file server
    text:
      en: |
        # The same orders everywhere
        Each task of `shop` has an empty volume on its own node. The orders are on the machine `nas`, which exports `/srv/nfs`.

        ![The tasks on both nodes mount the same directory of the file server](diagrams/shared-volumes.svg)

        Let both tasks find that directory at `/data`. A volume on an NFS server has these options:

        ```
        volume-opt=type=nfs,volume-opt=o=addr=nas,volume-opt=device=:/srv/nfs
        ```
      fr: |
        # Les mêmes commandes partout
        Chaque tâche de `shop` a un volume vide sur son propre nœud. Les commandes sont sur la machine `nas`, qui exporte `/srv/nfs`.

        ![Les tâches des deux nœuds montent le même dossier du serveur de fichiers](diagrams/shared-volumes.svg)

        Faites en sorte que les deux tâches trouvent ce dossier sous `/data`. Un volume sur un serveur NFS a ces options :

        ```
        volume-opt=type=nfs,volume-opt=o=addr=nas,volume-opt=device=:/srv/nfs
        ```
    hint:
      en: ["The options follow `source=…,target=…,` in `--mount-add`, which replaces the mount with the same target.", "A volume that a node already has keeps its options. Choose a new name."]
      fr: ["Les options suivent `source=…,target=…,` dans `--mount-add`, qui remplace le montage de même cible.", "Un volume qu'un nœud possède déjà garde ses options. Choisissez un nouveau nom."]
    on: manager-1
    run: docker service update --quiet --mount-add source=shared,target=/data,volume-opt=type=nfs,volume-opt=o=addr=nas,volume-opt=device=:/srv/nfs shop
    timeout: 10m
    check:
      - {service: shop, nodes: [manager-1, worker-1]}
      - on: manager-1
        run: for node in manager-1 worker-1; do ssh $node 'docker exec $(docker ps -q -f name=shop) sh -c "grep \" /data nfs\" /proc/mounts && cat /data/orders"'; done | grep -cx ${orders}
        expect: {stdout: "2"}
        missing:
          en: The tasks do not have the directory of `nas` at `/data`. A volume that a node already has keeps its old options.
          fr: Les tâches n'ont pas le dossier de `nas` sous `/data`. Un volume qu'un nœud possède déjà garde ses anciennes options.
    alternatives:
      - run: >-
          docker service update --quiet --mount-add
          'source=nfs4,target=/data,volume-opt=type=nfs,"volume-opt=o=addr=${machine.nas.ip},nfsvers=4",volume-opt=device=:/srv/nfs' shop
        undo: docker service update --quiet --mount-add source=orders,target=/data shop
    mistakes:
      - run: docker service update --quiet --mount-add source=orders,target=/data,volume-opt=type=nfs,volume-opt=o=addr=nas,volume-opt=device=:/srv/nfs shop
        says: keeps its old options

  - name: take an order
    text:
      en: |
        # One writes, all read
        Take an order through the task on `worker-1`:

        ${run}

        Then look at the other one: http://${machine.manager-1.ip}:8080/
      fr: |
        # L'un écrit, tous lisent
        Prenez une commande client par la tâche de `worker-1` :

        ${run}

        Regardez ensuite l'autre : http://${machine.manager-1.ip}:8080/
    on: worker-1
    run: docker exec $(docker ps -q -f name=shop) sh -c 'echo a lamp >>/data/orders'

  - name: the other task shows the order
    proof: true
    until: 2m
    expect: {http: {url: "http://${machine.manager-1.ip}:8080/", contains: a lamp}}

  - name: what a failure of the file server does
    text:
      en: |
        # A question
        `nas` loses its power. What does the swarm do?
      fr: |
        # Une question
        `nas` est privé de courant. Que fait le swarm ?
    answers:
      - text: {en: "Nothing: the tasks hang, and still count as running.", fr: "Rien : les tâches se figent, et comptent toujours comme en marche."}
        right: true
        why: {en: "Yes. They wait for the server, on all nodes at once. Only a health check would show it.", fr: "Oui. Elles attendent le serveur, sur tous les nœuds à la fois. Seul un test de santé le révélerait."}
      - text: {en: It falls back to a copy on each node., fr: Il se rabat sur une copie présente sur chaque nœud.}
        why: {en: "No. There is no copy.", fr: "Non. Il n'y a pas de copie."}

  - name: whether a database can have two replicas
    text:
      en: |
        # Another question
        The files of a PostgreSQL server are on `nas`. Can you now give it two replicas?
      fr: |
        # Une autre question
        Les fichiers d'un serveur PostgreSQL sont sur `nas`. Pouvez-vous maintenant lui donner deux répliques ?
    answers:
      - text: {en: "Yes: both see the same files.", fr: "Oui : les deux voient les mêmes fichiers."}
        why: {en: "No. Each would overwrite the other's changes.", fr: "Non. Chacune écraserait les modifications de l'autre."}
      - text: {en: "No, but its one task can move to another node.", fr: "Non, mais son unique tâche peut changer de nœud."}
        right: true
        why: {en: "Right, as long as the old task has really stopped. A node that is only cut off goes on writing.", fr: "Exact, à condition que l'ancienne tâche soit vraiment arrêtée. Un nœud simplement isolé continue d'écrire."}
