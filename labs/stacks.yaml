# yaml-language-server: $schema=lab.schema.json
#
# A stack file is deployed, changed, extended, pruned and removed.
name: stacks
description:
  en: Describe an application in a stack file, deploy it, and change it through that file.
  fr: Décrire une application dans un fichier de stack, la déployer, puis la faire évoluer par ce fichier.
lesson:
  title: {en: Stack files, fr: Les fichiers de stack}
  part: basics
  picture: diagrams/stacks.svg
  order: 30
  level: beginner
  duration: 30m
  restartable: true
  goals:
    en: |
      * Deploy a stack from a Compose file.
      * Scale it and add a service, by changing the file.
      * Remove a leftover service, and then the whole stack.
    fr: |
      * Déployer une stack à partir d'un fichier Compose.
      * Y ajouter des répliques et un service, en modifiant le fichier.
      * Supprimer un service obsolète, puis toute la stack.
  summary:
    en: |
      * A **stack** is a group of services that one Compose file describes. Keep that file in version control.
      * `docker stack deploy` creates and updates the services of the file. Repeat it after each change.
      * The services of a stack share a network, and find each other by their names in the file.
      * A deployment removes services that have left the file only with `--prune`.
      * `docker stack rm` removes the services and networks of a stack.
    fr: |
      * Une **stack** est un ensemble de services décrits par un fichier Compose. Versionnez ce fichier.
      * `docker stack deploy` crée et met à jour les services du fichier. Relancez-le après chaque modification.
      * Les services d'une stack partagent un réseau, et s'y joignent par le nom qu'ils ont dans le fichier.
      * Un déploiement ne supprime les services retirés du fichier qu'avec `--prune`.
      * `docker stack rm` supprime les services et les réseaux d'une stack.

standIns: true
defaults: {memory: 768}
managers: 1
workers: 1

steps:
  - name: deploy the stack
    files:
      shop.yml: |
        version: "3.8"
        services:
          web:
            image: swarmlab/shop:1
            ports:
              - "8080:80"
            deploy:
              replicas: 1
    text:
      en: |
        # Deploy a stack
        Six months after a `docker service create`, nobody remembers its options. In production, you write them into a file that can be
        reviewed, versioned and deployed again.

        A **stack file** describes the services of an application in the Compose format, which is YAML. Deployed under a name, they form
        a **stack**.

        ![A stack file becomes services and their network](diagrams/stacks.svg)

        Read the shop's file with `cat shop.yml`. Each entry under `services` is a service, and its keys stand for options that you know:
        `ports` for `--publish`, and `replicas` under `deploy` for `--replicas`.

        To deploy a stack, give the file after `-c`, and then the name of the stack:

        ```text
        docker stack deploy -c blog.yml blog
        ```
      fr: |
        # Déployer une stack
        Six mois après un `docker service create`, plus personne ne se souvient de ses options. En production, on les écrit dans un fichier,
        que l'on peut relire, versionner et redéployer.

        Un **fichier de stack** décrit les services d'une application au format Compose, en YAML. Déployés sous un même nom, ils forment une
        **stack**.

        ![Un fichier de stack devient des services et leur réseau](diagrams/stacks.svg)

        Lisez celui de la boutique avec `cat shop.yml`. Chaque entrée de `services` est un service, dont les clés correspondent à des
        options connues : `ports` à `--publish`, et `replicas`, sous `deploy`, à `--replicas`.

        Pour déployer, indiquez le fichier après `-c`, puis le nom de la stack :

        ```text
        docker stack deploy -c blog.yml blog
        ```
    task:
      en: The file `shop.yml` is in your home directory on `manager-1`. Deploy it as the stack `shop`, and wait until its service runs.
      fr: |
        Le fichier `shop.yml` se trouve dans votre répertoire personnel sur `manager-1`. Déployez-le sous le nom de stack `shop`, et
        attendez que son service soit en marche.
    hint:
      en: In the example, replace `blog.yml` with the shop's file, and `blog` with the name of the stack.
      fr: Dans l'exemple, remplacez `blog.yml` par le fichier de la boutique, et `blog` par le nom de la stack.
    on: manager-1
    run: docker stack deploy -c shop.yml shop
    check:
      - on: manager-1
        run: docker stack ls --format '{{.Name}}'
        expect: {stdout: {pattern: '\S'}}
        missing: {en: There is no stack yet., fr: Il n'y a pas encore de stack.}
      - on: manager-1
        run: docker stack ls --format '{{.Name}}'
        expect: {stdout: {pattern: '^shop$'}}
        missing:
          en: There is no stack `shop`, but one called `${output}`. `docker stack rm` removes a stack.
          fr: Il n'y a pas de stack `shop`, mais une stack `${output}`. `docker stack rm` permet de la supprimer.
      - {service: shop_web, image: "swarmlab/shop:1", ports: "8080:80"}
    alternatives:
      - run: docker stack deploy --compose-file - shop <shop.yml
    mistakes:
      - {run: docker stack deploy -c shop.yml shpo, says: "but one called `shpo`", undo: docker stack rm shpo}
      - run: docker service create --detach --name shop_web --publish 8080:80 swarmlab/shop:1
        says: There is no stack yet
        undo: docker service rm shop_web
    afterwards:
      en: |
        Docker has read the file, and created a network and a service. The shop answers at http://${machine.manager-1.ip}:8080/.

        ```bash
        docker stack services shop
        ```

        ```text
        NAME      REPLICAS  PORTS
        shop_web  1/1       *:8080->80/tcp
        ```

        The file says `web`, but the service is called `shop_web`. A stack puts its name in front, so that two stacks can each have a `web`.
        It is an ordinary service, and `docker service` commands need this full name.

        `docker stack deploy` does not wait for the tasks, so always look at `REPLICAS` afterwards.
      fr: |
        Docker a lu le fichier, puis créé un réseau et un service. La boutique répond sur http://${machine.manager-1.ip}:8080/.

        ```bash
        docker stack services shop
        ```

        ```text
        NAME      REPLICAS  PORTS
        shop_web  1/1       *:8080->80/tcp
        ```

        Le service `web` du fichier s'appelle ici `shop_web` : la stack ajoute son nom en préfixe, si bien que deux stacks peuvent avoir
        chacune leur `web`. C'est un service ordinaire, et les commandes `docker service` attendent ce nom complet.

        `docker stack deploy` rend la main sans attendre les tâches : pensez à vérifier la colonne `REPLICAS`.

  - name: three replicas
    text:
      en: |
        # Scale a service of a stack
        The shop expects more customers. `docker service scale` would help at once, but the file would still have the old number. The next
        deployment, perhaps by a colleague on a busy day, would silently scale the shop down again.

        So treat the file as the only truth, and make every change in two steps:

        1. Edit the file, for example with `nano shop.yml`.
        2. Deploy it again, with the same command and the same stack name. The swarm does not watch the file.

        Settings that concern the swarm, and not a single container, are under `deploy`:

        ```yaml
        services:
          wiki:
            image: nginx
            deploy:
              replicas: 5
        ```

        In YAML, the indentation shows what belongs together. Indent with spaces only.
      fr: |
        # Ajouter des répliques dans une stack
        La boutique attend plus de clients. `docker service scale` ferait l'affaire sur le moment, mais le fichier garderait l'ancien
        nombre. Au déploiement suivant, peut-être un jour d'affluence, les répliques ajoutées disparaîtraient sans prévenir.

        Le fichier doit donc faire foi, et tout changement se fait en deux temps :

        1. Modifiez le fichier, par exemple avec `nano shop.yml`.
        2. Redéployez-le, avec la même commande et le même nom de stack. Le swarm ne surveille pas le fichier.

        Les réglages qui concernent le swarm, et non un conteneur isolé, se placent sous `deploy` :

        ```yaml
        services:
          wiki:
            image: nginx
            deploy:
              replicas: 5
        ```

        En YAML, c'est l'indentation qui donne la structure. N'utilisez que des espaces.
    task:
      en: |
        The service `web` of the stack `shop` needs three running replicas. They must also survive the next deployment of `shop.yml` on
        `manager-1`.
      fr: |
        Le service `web` de la stack `shop` doit avoir trois répliques en marche, et les conserver au prochain déploiement de `shop.yml`
        depuis `manager-1`.
    hint:
      en: [Change the number after `replicas` in `shop.yml`., Then run `docker stack deploy -c shop.yml shop` again.]
      fr: [Changez le nombre qui suit `replicas` dans `shop.yml`., Relancez ensuite `docker stack deploy -c shop.yml shop`.]
    on: manager-1
    run: |-
      sed -i 's/replicas: .*/replicas: 3/' shop.yml
      docker stack deploy -c shop.yml shop
    check:
      - &valid
        on: manager-1
        run: docker stack config -c shop.yml >/dev/null
        missing: {en: "Docker cannot read `shop.yml`: `${output}`", fr: "Docker ne peut pas lire `shop.yml` : `${output}`"}
      - {service: shop_web, specOnly: true}
      - on: manager-1
        run: |-
          wanted=$(docker stack config -c shop.yml | sed -n '/^  web:/,/^ \{0,2\}[^ ]/s/^      replicas: //p')
          test "$wanted" != 3 || docker service inspect --format '{{json .Spec.Mode}}' shop_web | grep -F '"Replicas":3}'
        missing:
          en: "`shop.yml` asks for three replicas, but that has not been deployed to the stack `shop`."
          fr: "`shop.yml` demande trois répliques, mais ce changement n'a pas été déployé dans la stack `shop`."
      - {service: shop_web, replicas: 3, specOnly: true}
      - &three
        on: manager-1
        # `stack config` prints each way to write the file in the same form.
        run: &web docker stack config -c shop.yml | sed -n '/^  web:/,/^ \{0,2\}[^ ]/p'
        expect: {stdout: {pattern: '^      replicas: 3$'}}
        missing:
          en: "`shop.yml` does not ask for three replicas of `web`, so its next deployment would not keep them."
          fr: "`shop.yml` ne demande pas trois répliques de `web` : son prochain déploiement ne les garantirait pas."
      - {service: shop_web, replicas: 3}
    alternatives:
      - run: docker service scale --detach shop_web=3 && sed -i '/replicas/s/1/3/' shop.yml
        undo: docker service scale --detach shop_web=1 && sed -i '/replicas/s/3/1/' shop.yml
    mistakes:
      - {run: sed -i '/replicas/s/1/3/' shop.yml, says: has not been deployed, undo: sed -i '/replicas/s/3/1/' shop.yml}
      - {run: sed -i 's/^      replicas/\treplicas/' shop.yml, says: Docker cannot read, undo: sed -i 's/^\t/      /' shop.yml}
      - {run: docker service scale --detach shop_web=3, says: does not ask for three replicas}
    afterwards:
      en: |
        The file and the swarm agree again. List the tasks of the whole stack:

        ```bash
        docker stack ps shop
        ```

        ```text
        NAME        CURRENT STATE
        shop_web.1  Running about a minute ago
        shop_web.2  Running 21 seconds ago
        shop_web.3  Running 19 seconds ago
        ```

        Compare their ages. A new number of replicas only adds or removes tasks, so the first one did not have to stop.

        A deployment compares the file with the running services, and changes only what differs. You can therefore repeat it safely, for
        example from a pipeline after every commit.
      fr: |
        Le fichier et le swarm concordent de nouveau. Listez les tâches de toute la stack :

        ```bash
        docker stack ps shop
        ```

        ```text
        NAME        CURRENT STATE
        shop_web.1  Running about a minute ago
        shop_web.2  Running 21 seconds ago
        shop_web.3  Running 19 seconds ago
        ```

        Comparez leur ancienneté. Changer le nombre de répliques ne fait qu'ajouter ou retirer des tâches : la première n'a pas eu à
        s'arrêter.

        Un déploiement compare le fichier aux services existants, et ne modifie que ce qui diffère. Vous pouvez donc le rejouer sans risque,
        par exemple dans un pipeline, après chaque commit.

  - name: the first task has stayed
    proof: true
    on: manager-1
    # An undo on light machines restarts the task, so the length of its history proves nothing.
    run: |-
      docker stack services shop && docker stack ps shop
      tasks=$(docker service ps --quiet --filter desired-state=running shop_web)
      docker inspect --format '{{json .CreatedAt}} is the oldest task, in slot {{.Slot}}' $tasks | sort | head -n 1
      docker service inspect --format '{{if not .UpdateStatus}}no update has replaced a task{{end}}' shop_web
    expect: {stdout: {contains: ["is the oldest task, in slot 1", no update has replaced a task]}}

  - name: a second service
    text:
      en: |
        # Add a service to a stack
        The shop gets a backend, which `web` has to reach. By hand, you would create an overlay network, and attach both services to it.

        A stack does that for you. Services that name no network join the stack's **default network**. There, they find each other by
        their **names in the file**, without the stack's prefix. The same file thus works under any stack name.

        A second service is another entry under `services`, indented like the first. Variables go under `environment`:

        ```yaml
        services:
          portal:
            image: nginx
            environment:
              WIKI_URL: http://wiki
          wiki:
            image: nginx
        ```

        `wiki` has no `ports`, so only services in its network can call it. `docker stack config -c FILE` checks a file before you deploy.
      fr: |
        # Ajouter un service à une stack
        La boutique se dote d'un backend, que `web` doit pouvoir joindre. À la main, il faudrait créer un réseau overlay et y rattacher les
        deux services.

        Une stack s'en charge. Les services qui ne précisent aucun réseau rejoignent son **réseau par défaut**. Ils s'y joignent par leur
        **nom dans le fichier**, sans le préfixe : le même fichier fonctionne ainsi sous n'importe quel nom de stack.

        Un deuxième service est une autre entrée de `services`, indentée comme la première. Les variables vont sous `environment` :

        ```yaml
        services:
          portal:
            image: nginx
            environment:
              WIKI_URL: http://wiki
          wiki:
            image: nginx
        ```

        Sans `ports`, `wiki` n'est joignable que depuis son réseau. `docker stack config -c FICHIER` vérifie un fichier sans le déployer.
    task:
      en: |
        Extend `shop.yml` on `manager-1`, and deploy it as the stack `shop`:

        * A new service `api` runs `swarmlab/shop:2`. It listens on port 80, and publishes no port.
        * `web` gets the URL of `api` in its variable `BACKEND`, so that the page at port 8080 shows the answer of `api`.
        * `web` keeps its image, its published port and its three replicas.
      fr: |
        Complétez `shop.yml` sur `manager-1`, puis redéployez la stack `shop` :

        * Un nouveau service `api` exécute `swarmlab/shop:2`. Il écoute sur le port 80 et ne publie aucun port.
        * `web` reçoit l'URL d'`api` dans sa variable `BACKEND`, pour que la page du port 8080 affiche la réponse d'`api`.
        * `web` conserve son image, son port publié et ses trois répliques.
    hint:
      en: ["`api:` is indented as far as `web:`, and `environment:` as far as `image:`.", "The variable is `BACKEND: http://api`."]
      fr: ["`api:` s'indente comme `web:`, et `environment:` comme `image:`.", "La variable s'écrit `BACKEND: http://api`."]
    on: manager-1
    run: |-
      cat >shop.yml <<'EOF'
      version: "3.8"
      services:
        web:
          image: swarmlab/shop:1
          ports:
            - "8080:80"
          environment:
            BACKEND: http://api
          deploy:
            replicas: 3
        api:
          image: swarmlab/shop:2
      EOF
      docker stack deploy -c shop.yml shop
    check:
      - *valid
      - on: manager-1
        run: &api docker stack config -c shop.yml | sed -n '/^  api:/,/^ \{0,2\}[^ ]/p'
        expect: {stdout: {contains: "api:"}}
        missing: {en: "`shop.yml` has no service `api` yet.", fr: "`shop.yml` ne contient pas encore de service `api`."}
      - on: manager-1
        run: *api
        expect: {stdout: {pattern: '^    image: (docker\.io/)?swarmlab/shop:2$'}}
        missing:
          en: In `shop.yml`, `api` does not have the image `swarmlab/shop:2`.
          fr: Dans `shop.yml`, `api` n'a pas l'image `swarmlab/shop:2`.
      - on: manager-1
        run: *web
        expect: {stdout: {pattern: '^      BACKEND: '}}
        missing: {en: "In `shop.yml`, `web` has no variable `BACKEND`.", fr: "Dans `shop.yml`, `web` n'a pas de variable `BACKEND`."}
      - *three
      - on: manager-1
        run: docker stack services --format '{{.Name}}' shop
        expect: {stdout: {pattern: '^shop_api$'}}
        missing:
          en: "`api` is in the file, but has not been deployed to the stack `shop`."
          fr: "`api` figure dans le fichier, mais n'a pas été déployé dans la stack `shop`."
      - on: manager-1
        run: |-
          url=$(docker stack config -c shop.yml | sed -n '/^  web:/,/^ \{0,2\}[^ ]/s/^      BACKEND: //p')
          docker service inspect --format '{{json .Spec.TaskTemplate.ContainerSpec.Env}}' shop_web | grep -F "\"BACKEND=$url\""
        missing:
          en: The service `shop_web` does not have the value of `BACKEND` that is in `shop.yml`.
          fr: Le service `shop_web` n'a pas la valeur de `BACKEND` qui figure dans `shop.yml`.
      - {service: shop_api, image: "swarmlab/shop:2", specOnly: true}
      - on: manager-1
        run: docker service inspect --format '{{json .Endpoint.Ports}}' shop_api
        expect: {stdout: {lacks: TargetPort}}
        missing: {en: "`api` publishes a port. `web` reaches it without one.", fr: "`api` publie un port. `web` le joint sans cela."}
      - {service: shop_web, image: "swarmlab/shop:1", replicas: 3, ports: "8080:80"}
      - {service: shop_api}
      - on: manager-1
        run: curl --silent --show-error --max-time 5 ${machine.manager-1.ip}:8080
        expect: {stdout: {pattern: '^backend: Shop 2 '}}
        missing:
          en: "The page at port 8080 shows no answer of `api`: `${output}`"
          fr: "Sur le port 8080, la page n'affiche pas de réponse d'`api` : `${output}`"
    alternatives:
      - run: |-
          printf '    environment: [BACKEND=http://shop_api]\n  api: {image: "swarmlab/shop:2", deploy: {mode: global}}\n' >>shop.yml
          docker stack deploy -c shop.yml shop
        undo: sed -i '/environment:/,$d' shop.yml && docker stack deploy --prune -c shop.yml shop
    accepts:
      - "without version: \"3.8\""
    mistakes:
      - run: "printf '  api:\\n    image: swarmlab/shop:2\\n' >>shop.yml"
        says: has no variable `BACKEND`
      - run: "sed -i '/^  web:/a\\    environment: [BACKEND=http://api]' shop.yml"
        says: has not been deployed
      - run: "echo '    ports: [\"8081:80\"]' >>shop.yml && docker stack deploy -c shop.yml shop"
        says: publishes a port
      - run: sed -i 's|http://api|http://backend|' shop.yml
        says: does not have the value of `BACKEND`
        undo: docker service rm shop_api
    afterwards:
      en: |
        Deploying the file has done two things. It has created `shop_api`, and it has replaced the tasks of `shop_web`, because a running
        container cannot get a new variable.

        ```bash
        curl manager-1:8080
        ```

        ```text
        Shop 1 on bd735a035a5c
        backend: Shop 2 on e5837cca7414
        ```

        The first line comes from `web`, and the second from `api`. They talk through an overlay network of the stack. `docker network ls`
        lists it as `shop_default`, unless your file names its own. Another stack gets another network, so its services do not reach your
        `api`.
      fr: |
        Le déploiement du fichier a eu deux effets. Il a créé `shop_api`, et il a remplacé les tâches de `shop_web`, car on ne peut pas ajouter de
        variable à un conteneur en marche.

        ```bash
        curl manager-1:8080
        ```

        ```text
        Shop 1 on bd735a035a5c
        backend: Shop 2 on e5837cca7414
        ```

        La première ligne vient de `web`, la seconde d'`api`. Ils communiquent par un réseau overlay de la stack, que `docker network ls`
        affiche sous le nom `shop_default`, sauf si votre fichier définit le sien. Une autre stack aurait son propre réseau, et ne pourrait
        pas joindre votre `api`.

  - name: the stack has a network
    proof: true
    on: manager-1
    run: curl --silent --max-time 5 manager-1:8080 && docker network inspect --format '{{.Driver}}' shop_default
    expect: {stdout: {pattern: '^overlay$'}}

  - name: what happens to a service that leaves the file
    text:
      en: |
        # A service leaves the file
        The stack `shop` was deployed from `shop.yml`, with the services `web` and `api`. You delete the entry `api` from the file, and run
        `docker stack deploy -c shop.yml shop`.

        What happens to the service `shop_api`?
      fr: |
        # Un service retiré du fichier
        La stack `shop` a été déployée depuis `shop.yml`, avec les services `web` et `api`. Vous effacez l'entrée `api` du fichier, puis
        vous lancez `docker stack deploy -c shop.yml shop`.

        Que devient le service `shop_api` ?
    answers:
      - text: {en: "It is removed, together with its tasks.", fr: "Il est supprimé, ainsi que ses tâches."}
        why:
          en: A deployment removes nothing unless you ask for that. Otherwise, deploying an incomplete file would take services down.
          fr: Un déploiement ne supprime rien sans demande explicite. Sinon, un fichier incomplet suffirait à faire tomber des services.
      - text: {en: "It stays, and its tasks keep running.", fr: "Il reste, et ses tâches continuent de tourner."}
        right: true
        why:
          en: By default, a deployment only creates and updates the services that the file names. It gives no warning about the others.
          fr: Par défaut, un déploiement ne fait que créer et mettre à jour les services du fichier. Il ne dit rien des autres.
      - text: {en: "It stays, but is scaled to zero tasks.", fr: "Il reste, mais passe à zéro réplique."}
        why:
          en: That would be an update, and a deployment updates only the services that are in the file.
          fr: Ce serait une mise à jour, or un déploiement ne met à jour que les services présents dans le fichier.

  - name: a colleague has left a service behind
    on: manager-1
    run: |-
      printf 'version: "3.8"\nservices: {banner: {image: "swarmlab/shop:1"}}\n' | docker stack deploy -c - shop
      docker service inspect --format '{{.Spec.Name}} {{.ID}}' shop_web shop_api
    capture: {web: '^shop_web (\w+)', api: '^shop_api (\w+)'}

  - name: prune the stack
    text:
      en: |
        # Remove a leftover service
        Over the months, services leave a stack file, but stay in the swarm. They use memory, keep their ports open, and get no more
        security updates, because nobody remembers them.

        That has happened here: a colleague once deployed another version of the file. Compare the stack with your `shop.yml`:

        ```bash
        docker stack services shop
        ```

        With `--prune`, a deployment also removes every service of the stack that the file does not name:

        ```text
        docker stack deploy --prune -c blog.yml blog
        ```

        It does not ask first. Make sure that the file describes the whole stack, and that you have the right stack name.
      fr: |
        # Supprimer un service obsolète
        Au fil des mois, des services disparaissent du fichier, mais restent dans le swarm. Oubliés de tous, ils occupent de la mémoire,
        gardent leurs ports ouverts et ne reçoivent plus de correctifs.

        C'est le cas ici : un collègue a un jour déployé une autre version du fichier. Comparez la stack à votre `shop.yml` :

        ```bash
        docker stack services shop
        ```

        Avec `--prune`, un déploiement supprime aussi tous les services de la stack qui ne figurent pas dans le fichier :

        ```text
        docker stack deploy --prune -c blog.yml blog
        ```

        Aucune confirmation n'est demandée. Assurez-vous que le fichier décrit toute la stack, et que le nom de la stack est le bon.
    task:
      en: |
        The stack `shop` has a service that `shop.yml` on `manager-1` does not describe. Remove that service. `web` and `api` must keep
        running: do not remove them, not even for a moment.
      fr: |
        La stack `shop` contient un service absent de `shop.yml`, sur `manager-1`. Supprimez ce service. `web` et `api` doivent rester en
        marche : ne les supprimez pas, même un instant.
    hint:
      en: Deploy `shop.yml` as before, with `--prune`.
      fr: Déployez `shop.yml` comme précédemment, en ajoutant `--prune`.
    on: manager-1
    run: docker stack deploy --prune -c shop.yml shop
    check:
      - service: shop_banner
        exists: false
        missing: {en: The leftover service is still in the stack., fr: Le service obsolète est toujours dans la stack.}
      - on: manager-1
        run: docker service inspect --format '{{.ID}}' shop_web shop_api
        expect: {stdout: {contains: ["${web}", "${api}"]}}
        missing:
          en: "`web` or `api` was removed, too. Go back to the start of the exercise."
          fr: "`web` ou `api` a aussi été supprimé. Revenez au début de l'exercice."
      - {service: shop_web}
      - {service: shop_api}
    alternatives:
      - run: docker service rm shop_banner
        undo: |-
          printf 'version: "3.8"\nservices: {banner: {image: "swarmlab/shop:1"}}\n' | docker stack deploy -c - shop
    mistakes:
      - {run: docker stack deploy -c shop.yml shop, says: is still in the stack}
    afterwards:
      en: |
        `shop_banner` is gone, and the stack has exactly the services of the file:

        ```bash
        docker stack services shop
        ```

        ```text
        NAME      REPLICAS  IMAGE
        shop_api  1/1       swarmlab/shop:2
        shop_web  3/3       swarmlab/shop:1
        ```

        How does Docker know what belongs to a stack? It does not keep your file. It only gives each service the label
        `com.docker.stack.namespace`, with the name of the stack. `--prune` removes the services that have this label and are not in the
        file, so those of other stacks are safe.
      fr: |
        `shop_banner` a disparu, et la stack contient exactement les services du fichier :

        ```bash
        docker stack services shop
        ```

        ```text
        NAME      REPLICAS  IMAGE
        shop_api  1/1       swarmlab/shop:2
        shop_web  3/3       swarmlab/shop:1
        ```

        Comment Docker sait-il ce qui appartient à une stack ? Il ne conserve pas votre fichier. Il pose simplement sur chaque service le
        label `com.docker.stack.namespace`, avec le nom de la stack. `--prune` supprime les services qui portent ce label sans figurer dans
        le fichier : ceux des autres stacks ne risquent rien.

  - name: the stack has the services of the file
    proof: true
    on: manager-1
    run: docker stack services shop
    expect: {table: {rows: 2}}

  - name: remove the stack
    text:
      en: |
        # Remove an application
        Stacks are often temporary: a copy of the application for a test, a demonstration or a branch. If you remove their services one by
        one, you will forget something, usually the network.

        Docker can remove everything that carries a stack's label. It needs only the name of the stack, and no file:

        ```text
        docker stack ls
        docker stack rm blog
        ```

        The first command lists the stacks. The second removes the services and networks of one, without asking. It leaves volumes alone,
        so their data stays.

        The containers take a few seconds to stop. If you deploy the same stack again at once, that can fail until its old network is gone.
      fr: |
        # Supprimer une application
        Une stack est souvent temporaire : une copie de l'application pour un test, une démonstration ou une branche. En supprimant ses
        services un par un, on oublie toujours quelque chose, en général le réseau.

        Docker sait supprimer tout ce qui porte le label d'une stack. Le nom de la stack lui suffit, sans fichier :

        ```text
        docker stack ls
        docker stack rm blog
        ```

        La première commande liste les stacks. La seconde supprime les services et les réseaux de l'une d'elles, sans confirmation. Elle ne
        touche pas aux volumes, dont les données sont conservées.

        Les conteneurs mettent quelques secondes à s'arrêter. Un redéploiement immédiat peut échouer tant que l'ancien réseau existe.
    task:
      en: Remove the stack `shop` completely, with all its services and networks.
      fr: Supprimez entièrement la stack `shop`, avec tous ses services et ses réseaux.
    hint:
      en: "`docker stack rm` takes the name of the stack, not that of the file."
      fr: "`docker stack rm` attend le nom de la stack, et non celui du fichier."
    on: manager-1
    run: docker stack rm shop
    check:
      - {service: shop_web, exists: false}
      - {service: shop_api, exists: false}
      - on: manager-1
        run: docker service ls --filter label=com.docker.stack.namespace=shop --format '{{.Name}}'
        expect: {stdout: {lacks: shop}}
        missing: {en: "The service `${output}` is still there.", fr: "Le service `${output}` est toujours là."}
      - on: manager-1
        run: docker network ls --filter label=com.docker.stack.namespace=shop --format '{{.Name}}'
        expect: {stdout: {lines: 0}}
        missing: {en: "The network `${output}` is still there.", fr: "Le réseau `${output}` est toujours là."}
    alternatives:
      - run: docker service rm $(docker stack services --quiet shop) && docker network rm shop_default
        undo: docker stack deploy -c shop.yml shop
    mistakes:
      - {run: docker service rm shop_web, says: "`shop_api` is still there"}
      - {run: docker service rm shop_api, says: "The network `shop_default` is still there"}
    afterwards:
      en: |
        The services, their containers and the network are gone, and port 8080 is free again.

        ```bash
        docker stack services shop
        ```

        ```text
        Nothing found in stack: shop
        ```

        A stack is nothing but the objects with its label, so no empty stack remains.

        You have lost nothing, though. `shop.yml` describes the whole application, and one `docker stack deploy` brings it back, on this
        swarm or on any other. That is the reason to make every change in the file.
      fr: |
        Les services, leurs conteneurs et le réseau ont disparu, et le port 8080 est de nouveau libre.

        ```bash
        docker stack services shop
        ```

        ```text
        Nothing found in stack: shop
        ```

        Une stack n'est rien d'autre que les objets qui portent son label : il ne reste donc pas de stack vide.

        Pour autant, rien n'est perdu. `shop.yml` décrit toute l'application, et un seul `docker stack deploy` la recrée, sur ce swarm ou
        sur un autre. Voilà pourquoi chaque changement doit passer par le fichier.

  - name: no empty stack remains
    proof: true
    on: manager-1
    run: docker stack services shop
    expect: {exit: any, output: {contains: "Nothing found in stack: shop"}}
