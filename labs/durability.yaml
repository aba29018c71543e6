# yaml-language-server: $schema=lab.schema.json
#
# A database confirms an order, and loses it although it has a volume. Then the settings that keep it.
name: durability
description:
  en: A confirmed order is lost in spite of a volume, and the setting that keeps it.
  fr: Une commande confirmée se perd malgré un volume, et le réglage qui la conserve.
lesson:
  title: {en: Did it keep what it confirmed?, fr: A-t-il gardé ce qu'il a confirmé ?}
  part: applications
  picture: diagrams/durability.svg
  order: 130
  level: intermediate
  duration: 15m
  restartable: true
  goals:
    en: |
      * See a database lose an order that it has confirmed.
      * Configure it to keep every order, and prove that.
    fr: |
      * Voir une base de données perdre une commande qu'elle a confirmée.
      * La régler pour qu'elle garde chaque commande, et le prouver.
  summary:
    en: |
      * A **volume** only keeps what the program has written to it.
      * A confirmed write outlives a crash once it has left the program, and a power failure once it is **synced** to the disk.
      * `lab try compose.yaml --survive` makes this test with your own stack.
    fr: |
      * Un **volume** ne garde que ce que le programme y a écrit.
      * Une écriture confirmée survit à un plantage dès qu'elle a quitté le programme, et à une panne de courant dès qu'elle est
        **synchronisée** sur le disque.
      * `lab try compose.yaml --survive` fait ce test avec votre propre stack.

standIns: true
defaults: {memory: 768}
managers: 1

steps:
  - name: create the database
    on: manager-1
    run: docker service create --quiet --name orders --mount source=orders,target=/data --workdir /data --restart-delay 1s swarmlab/valkey:1

  - name: take an order
    text:
      en: |
        # An order
        The service `orders` runs Valkey, a database like Redis. It has a volume, and the swarm restarts it after a crash.

        Add an order to the list `orders`. The answer, the length of the list, is the confirmation on which a shop relies.

        ${run}
      fr: |
        # Une commande client
        Le service `orders` fait tourner Valkey, une base de données comme Redis. Il a un volume, et le swarm le relance après un plantage.

        Ajoutez une commande client à la liste `orders`. La réponse, la longueur de la liste, est la confirmation sur laquelle compte une boutique.

        ${run}
    on: manager-1
    run: docker exec $(docker ps --quiet --filter name=orders) valkey-cli rpush orders "3 books"
    check:
      - &has-order
        on: manager-1
        run: docker exec $(docker ps --quiet --filter name=orders) valkey-cli llen orders
        expect: {stdout: {pattern: '^[1-9]'}}
        missing: &no-order {en: The list `orders` is empty., fr: La liste `orders` est vide.}
      - on: manager-1
        run: docker exec $(docker ps --quiet --filter name=orders) valkey-cli --csv lrange orders 0 99 | sed 's/","/" "/g'
        capture: {orders: {whole: true}}
        missing: *no-order
    accepts:
      - "\"4 books\" for \"3 books\""
    afterRestart:
      on: manager-1
      run: docker exec --interactive $(docker ps --quiet --filter name=orders) valkey-cli
      input: |
        del orders
        rpush orders ${orders}
      expect: {stdout: {pattern: '^[1-9]'}}
      until: 2m
    mistakes:
      - {run: docker exec $(docker ps --quiet --filter name=orders) valkey-cli rpush order "3 books", says: is empty}

  - name: a crash
    text:
      en: |
        # A crash
        Programs run out of memory, or have bugs. Kill the container of `orders`, so that it has no time to shut down.
      fr: |
        # Un plantage
        Les programmes manquent de mémoire, ou ont des bogues. Tuez le conteneur de `orders`, sans lui laisser le temps de s'arrêter.
    hint:
      en: "`docker kill`, with the container that `docker ps` shows."
      fr: "`docker kill`, avec le conteneur qu'affiche `docker ps`."
    on: manager-1
    run: docker kill $(docker ps --quiet --filter name=orders)
    check:
      - &was-killed
        on: manager-1
        run: docker service ps --no-trunc --format '{{.Error}}' orders | sed -n 2p
        expect: {stdout: {contains: "(137)"}}
        missing:
          en: The last task of `orders` was not killed. `docker stop` and an update give it time to save its data.
          fr: La dernière tâche de `orders` n'a pas été tuée. `docker stop` et une mise à jour lui laissent le temps de sauvegarder.
      - &runs {service: orders}
    alternatives:
      - run: docker rm --force $(docker ps --quiet --filter name=orders)
    afterRestart: &answers {on: manager-1, run: docker exec $(docker ps --quiet --filter name=orders) valkey-cli ping, until: 2m}
    mistakes:
      - run: docker service update --quiet --force orders
        says: was not killed
        undo: docker exec $(docker ps --quiet --filter name=orders) sh -c 'valkey-cli flushall; valkey-cli save; valkey-cli rpush orders "3 books"'

  - name: the order is gone
    proof: true
    on: manager-1
    run: docker exec $(docker ps --quiet --filter name=orders) valkey-cli llen orders
    expect: {stdout: "0"}

  - name: why the order is gone
    text:
      en: |
        # Where is the order?
        The service runs again, with the same volume. Count the orders:

        ```
        docker exec $(docker ps --quiet --filter name=orders) valkey-cli llen orders
        ```

        Why does a crash lose a new order?
      fr: |
        # Où est la commande ?
        Le service tourne de nouveau, avec le même volume. Comptez les commandes :

        ```
        docker exec $(docker ps --quiet --filter name=orders) valkey-cli llen orders
        ```

        Pourquoi un plantage fait-il perdre une nouvelle commande ?
    answers:
      - text: {en: The order was only in Valkey's memory., fr: La commande n'était que dans la mémoire de Valkey.}
        right: true
        why:
          en: Yes. By default, Valkey and Redis save a single change only after an hour, or when they shut down.
          fr: Oui. Par défaut, Valkey et Redis ne sauvegardent un changement isolé qu'au bout d'une heure, ou à leur arrêt.
      - text: {en: The new task has got a new volume., fr: La nouvelle tâche a reçu un nouveau volume.}
        why: {en: "No. It runs on the same node, so it has the same volume.", fr: "Non. Elle tourne sur le même nœud, et a donc le même volume."}
      - text: {en: The swarm empties the volume of a failed task., fr: Le swarm vide le volume d'une tâche en échec.}
        why: {en: "No. The swarm never touches the files of a named volume.", fr: "Non. Le swarm ne touche jamais aux fichiers d'un volume nommé."}

  - name: keep every order
    text:
      en: |
        # Write first, confirm afterwards
        ![An order goes from Valkey's memory through that of Linux to the disk](diagrams/durability.svg)

        With the option `--appendonly yes`, `valkey-server` adds each change to a file. With `--appendfsync always`, it also waits for the
        disk before it confirms. Let the service `orders` run the command `valkey-server` with both options.
      fr: |
        # Écrire d'abord, confirmer ensuite
        ![Une commande passe de la mémoire de Valkey au disque par celle de Linux](diagrams/durability.svg)

        Avec l'option `--appendonly yes`, `valkey-server` ajoute chaque changement à un fichier. Avec `--appendfsync always`, il attend
        aussi le disque avant de confirmer. Faites exécuter `valkey-server` avec ces deux options par le service `orders`.
    hint:
      en: ["`docker service update --args` replaces the command.", "Its value is one text in quotes, which begins with `valkey-server`."]
      fr: ["`docker service update --args` remplace la commande.", "Sa valeur est un seul texte entre guillemets, qui commence par `valkey-server`."]
    on: manager-1
    run: docker service update --detach --args 'valkey-server --appendonly yes --appendfsync always' orders
    check:
      - on: manager-1
        run: docker service inspect --format '{{json .Spec.TaskTemplate.ContainerSpec}}' orders
        expect: {stdout: {pattern: '--appendonly.*--appendfsync|--appendfsync.*--appendonly'}}
        missing:
          en: The command of `orders` does not have both options, so its next task would start without them.
          fr: La commande de `orders` n'a pas les deux options, et sa prochaine tâche démarrerait donc sans elles.
      - *runs
      - on: manager-1
        run: docker exec $(docker ps --quiet --filter name=orders) valkey-cli config get appendonly appendfsync
        expect: {stdout: {pattern: ['^yes$', '^always$']}}
        missing:
          en: The server that runs does not have `appendonly yes` and `appendfsync always`.
          fr: Le serveur en marche n'a pas `appendonly yes` et `appendfsync always`.
    alternatives:
      - run: docker service update --detach --entrypoint valkey-server --args '--appendfsync always --appendonly yes' orders
    mistakes:
      - run: docker exec $(docker ps --quiet --filter name=orders) valkey-cli config set appendfsync always
        says: its next task would start without them
      - run: docker service update --quiet --args 'valkey-server --appendonly yes --appendfsync everysec' orders
        says: The server that runs

  - name: prove it
    text:
      en: |
        # Prove it
        A setting that you have not tested is a hope. Add an order to the list `orders` again, and kill the container again.
      fr: |
        # Prouvez-le
        Un réglage que vous n'avez pas testé n'est qu'un espoir. Ajoutez de nouveau une commande à la liste `orders`, et tuez de nouveau
        le conteneur.
    hint:
      en: The commands of the first two exercises, in the same order.
      fr: Les commandes des deux premiers exercices, dans le même ordre.
    on: manager-1
    run: |-
      docker exec $(docker ps --quiet --filter name=orders) valkey-cli rpush orders "2 pens"
      docker kill $(docker ps --quiet --filter name=orders)
    check:
      - *runs
      - *has-order
      - *was-killed
      - on: manager-1
        run: docker exec $(docker ps --quiet --filter name=orders) valkey-cli info commandstats
        expect: {stdout: {lacks: push}}
        missing:
          en: The running task has taken the order itself. Kill it, so that its successor has to find the order.
          fr: La tâche en marche a pris la commande elle-même. Tuez-la, pour que la suivante doive retrouver la commande.
    alternatives:
      - run: docker exec $(docker ps -q -f name=orders) valkey-cli lpush orders lamp && sudo pkill -KILL -x valkey-server
    accepts:
      - "\"3 pens\" for \"2 pens\""
    afterRestart: *answers
    mistakes:
      - run: docker exec $(docker ps --quiet --filter name=orders) valkey-cli rpush orders "1 lamp"
        says: was not killed

  - name: what a power failure does
    text:
      en: |
        # A question
        Another server has `--appendonly yes`, but the default `--appendfsync everysec`. What can it lose?
      fr: |
        # Une question
        Un autre serveur a `--appendonly yes`, mais la valeur par défaut `--appendfsync everysec`. Que peut-il perdre ?
    answers:
      - text: {en: "The last second, when its container is killed.", fr: "La dernière seconde, quand son conteneur est tué."}
        why: {en: "Hardly. Linux has the changes by then, and writes them to the disk.", fr: "Guère. Linux a déjà les changements, et les écrit sur le disque."}
      - text: {en: "The last second, when its node loses power.", fr: "La dernière seconde, quand son nœud perd le courant."}
        right: true
        why:
          en: Yes. So `docker kill` does not test a power failure. Virtual machines do.
          fr: Oui. `docker kill` ne teste donc pas une panne de courant. Des machines virtuelles, si.
      - text: {en: "Nothing: each change is in a file.", fr: "Rien : chaque changement est dans un fichier."}
        why: {en: "No. Until it is synced, the file is only in the memory of Linux.", fr: "Non. Tant qu'il n'est pas synchronisé, le fichier n'est que dans la mémoire de Linux."}
