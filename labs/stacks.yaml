# yaml-language-server: $schema=lab.schema.json
#
# A stack file is deployed, changed, extended, pruned and removed.
name: stacks
description:
  en: Describe an application in one file, change the file, and deploy it again.
  fr: Décrire une application dans un fichier, le modifier, et la redéployer.
lesson:
  title: {en: Stack files, fr: Les fichiers de stack}
  part: basics
  picture: diagrams/stacks.svg
  order: 30
  level: beginner
  duration: 20m
  restartable: true
  goals:
    en: |
      * Deploy a stack, and change it through its file.
      * Connect two services.
      * Remove what the file no longer names.
    fr: |
      * Déployer une stack, et la modifier par son fichier.
      * Relier deux services.
      * Supprimer ce que le fichier ne nomme plus.
  summary:
    en: |
      * `docker stack deploy` makes the swarm match a file. Repeat it after each change.
      * The services of a stack share a network, and find each other by their names in the file.
      * Only `--prune` removes services that have left the file.
    fr: |
      * `docker stack deploy` aligne le swarm sur un fichier. Répétez-le après chaque modification.
      * Les services d'une stack partagent un réseau, et se trouvent par leur nom dans le fichier.
      * Seul `--prune` supprime les services qui ont quitté le fichier.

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
        # From a file to a swarm
        Long commands are soon forgotten. A **stack file** says the same, and can be kept, reviewed and repeated.

        ![A stack file becomes two services and their network](diagrams/stacks.svg)

        Read `shop.yml` on `manager-1`. Then deploy it as the stack `shop`.
      fr: |
        # D'un fichier au swarm
        Les longues commandes s'oublient vite. Un **fichier de stack** dit la même chose, mais on peut le garder, le relire et le rejouer.

        ![Un fichier de stack devient deux services et leur réseau](diagrams/stacks.svg)

        Lisez `shop.yml` sur `manager-1`. Déployez-le ensuite sous le nom de stack `shop`.
    hint:
      en: ["`docker stack --help` lists the commands.", "`docker stack deploy` needs the file after `-c`, and then the name of the stack."]
      fr: ["`docker stack --help` liste les commandes.", "`docker stack deploy` attend le fichier après `-c`, puis le nom de la stack."]
    on: manager-1
    run: docker stack deploy -c shop.yml shop
    check: {service: shop_web, ports: "8080:80"}
    alternatives:
      - run: docker stack deploy --compose-file - shop <shop.yml
    mistakes:
      - {run: docker stack deploy -c shop.yml shpo, says: "but one called `shpo_web`", undo: docker stack rm shpo}
    afterwards:
      en: "The service is called `shop_web`: the stack puts its name in front. It answers at http://${machine.manager-1.ip}:8080/."
      fr: "Le service s'appelle `shop_web` : la stack met son nom devant. Il répond sur http://${machine.manager-1.ip}:8080/."

  - name: three replicas
    text:
      en: |
        # Change the file, not the service
        The shop needs three replicas of `web`, also after the next deployment.
      fr: |
        # Modifier le fichier, pas le service
        La boutique a besoin de trois répliques de `web`, y compris après le prochain déploiement.
    hint:
      en: ["Edit `shop.yml`, for example with `nano shop.yml`.", "The swarm does not watch the file: deploy it again."]
      fr: ["Modifiez `shop.yml`, par exemple avec `nano shop.yml`.", "Le swarm ne surveille pas le fichier : redéployez-le."]
    on: manager-1
    run: |-
      sed -i 's/replicas: .*/replicas: 3/' shop.yml
      docker stack deploy -c shop.yml shop
    check:
      - &valid
        on: manager-1
        run: docker stack config -c shop.yml >/dev/null
        missing: {en: "Docker cannot read `shop.yml`: `${output}`", fr: "Docker ne peut pas lire `shop.yml` : `${output}`"}
      - on: manager-1
        run: docker stack config -c shop.yml
        expect: {stdout: {contains: "replicas: 3"}}
        missing:
          en: "`shop.yml` does not ask for three replicas. The next deployment would undo any change that is not in the file."
          fr: "`shop.yml` ne demande pas trois répliques. Le prochain déploiement annulerait tout changement absent du fichier."
      - {service: shop_web, replicas: 3}
    alternatives:
      - run: docker service scale --detach shop_web=3 && sed -i '/replicas/s/1/3/' shop.yml
        undo: docker service scale --detach shop_web=1 && sed -i '/replicas/s/3/1/' shop.yml
    mistakes:
      - {run: docker service scale --detach shop_web=3, says: does not ask for three replicas}
      - {run: sed -i 's/^      replicas/\treplicas/' shop.yml, says: Docker cannot read, undo: sed -i 's/^\t/      /' shop.yml}

  - name: a second service
    text:
      en: |
        # A second service
        The shop gets a backend. Add it to the file, and deploy:

        | service | image | setting |
        |---|---|---|
        | `api` | `swarmlab/shop:2` | publishes no port |
        | `web` | as before | the variable `BACKEND` is `http://api` |
      fr: |
        # Un deuxième service
        La boutique reçoit un backend. Ajoutez-le au fichier, et déployez :

        | service | image | réglage |
        |---|---|---|
        | `api` | `swarmlab/shop:2` | ne publie aucun port |
        | `web` | inchangée | la variable `BACKEND` vaut `http://api` |
    hint:
      en: ["`api:` is indented as far as `web:`, with spaces.", "Variables go under the key `environment`, as `NAME: value`."]
      fr: ["`api:` est indenté comme `web:`, avec des espaces.", "Les variables se placent sous la clé `environment`, sous la forme `NOM: valeur`."]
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
      - {service: shop_api, image: "swarmlab/shop:2", specOnly: true}
      - on: manager-1
        run: docker service inspect --format '{{json .Endpoint.Ports}}' shop_api
        expect: {stdout: {lacks: TargetPort}}
        missing: {en: "`api` publishes a port. `web` reaches it without one.", fr: "`api` publie un port. `web` l'atteint sans cela."}
      - {service: shop_web, image: "swarmlab/shop:1", replicas: 3, ports: "8080:80"}
      - {service: shop_api}
      - expect: {http: {url: "http://${machine.manager-1.ip}:8080/", contains: "backend: Shop 2", timeout: 5s}}
        missing:
          en: "`web` shows no answer of `api`. Is `BACKEND` exactly `http://api`?"
          fr: "`web` n'affiche aucune réponse de `api`. `BACKEND` vaut-il exactement `http://api` ?"
    alternatives:
      - run: |-
          printf '    environment: [BACKEND=http://api]\n  api: {image: "swarmlab/shop:2", deploy: {mode: global}}\n' >>shop.yml
          docker stack deploy -c shop.yml shop
    accepts:
      - "without version: \"3.8\""
    mistakes:
      - run: |-
          printf '  api:\n    image: swarmlab/shop:2\n' >>shop.yml
          docker stack deploy -c shop.yml shop
        says: shows no answer of `api`
      - {run: "docker service update --detach --publish-add 8081:80 shop_api", says: publishes a port, undo: docker service rm shop_api}
    afterwards:
      en: "http://${machine.manager-1.ip}:8080/ now shows both. The stack has created the network `shop_default` for them."
      fr: "http://${machine.manager-1.ip}:8080/ montre maintenant les deux. La stack leur a créé le réseau `shop_default`."

  - name: the stack has a network
    proof: true
    on: manager-1
    run: docker network inspect --format '{{.Driver}}' shop_default
    expect: {stdout: overlay}

  - name: what happens to a service that leaves the file
    text:
      en: |
        # A question
        You delete a service from the file, and run `docker stack deploy -c shop.yml shop`. What happens to the service?
      fr: |
        # Une question
        Vous effacez un service du fichier, et lancez `docker stack deploy -c shop.yml shop`. Que devient ce service ?
    answers:
      - text: {en: It is removed., fr: Il est supprimé.}
        why: {en: "No. Docker does not remove anything unless you ask for it.", fr: "Non. Docker ne supprime rien sans qu'on le lui demande."}
      - text: {en: The deployment fails., fr: Le déploiement échoue.}
        why: {en: "No. The file is valid.", fr: "Non. Le fichier est valide."}
      - text: {en: It goes on running., fr: Il continue de tourner.}
        right: true
        why: {en: "Yes. A deployment only creates and updates.", fr: "Oui. Un déploiement ne fait que créer et mettre à jour."}

  - name: a colleague has left a service behind
    on: manager-1
    run: |-
      printf 'version: "3.8"\nservices: {banner: {image: "swarmlab/shop:1"}}\n' | docker stack deploy -c - shop

  - name: prune the stack
    text:
      en: |
        # A leftover
        `docker stack services shop` lists a service that is not in your file. Make the stack match the file again.
      fr: |
        # Un reste
        `docker stack services shop` liste un service absent de votre fichier. Alignez de nouveau la stack sur le fichier.
    hint: {en: "`docker stack deploy --help` has an option for that.", fr: "`docker stack deploy --help` propose une option pour cela."}
    on: manager-1
    run: docker stack deploy --prune -c shop.yml shop
    check: [{service: shop_banner, exists: false}, {service: shop_web}, {service: shop_api}]
    alternatives:
      - run: docker service rm shop_banner
    mistakes:
      - {run: docker stack deploy -c shop.yml shop, says: "`shop_banner` is still there"}

  - name: remove the stack
    text:
      en: |
        # Closing time
        Remove the whole shop.
      fr: |
        # Fermeture
        Supprimez toute la boutique.
    hint: "`docker stack --help`"
    on: manager-1
    run: docker stack rm shop
    check: [{service: shop_web, exists: false}, {service: shop_api, exists: false}]
    alternatives:
      - run: docker service rm $(docker stack services --quiet shop)
    mistakes:
      - {run: docker service rm shop_web, says: "`shop_api` is still there"}
