# yaml-language-server: $schema=lab.schema.json
#
# A registry gets a password. The manager logs in, and passes the login on to the nodes.
name: private-registry
description:
  en: Protect a registry with a password, and let all nodes pull from it.
  fr: Protéger un registre par un mot de passe, et permettre à tous les nœuds d'y puiser.
lesson:
  title: {en: A private registry, fr: Un registre privé}
  part: applications
  picture: diagrams/private-registry.svg
  order: 110
  level: intermediate
  duration: 20m
  restartable: true
  goals:
    en: |
      * Let a registry ask for a password.
      * Push an image to it, and run that image on nodes that have never logged in.
    fr: |
      * Faire demander un mot de passe par un registre.
      * Y pousser une image, et la lancer sur des nœuds qui ne s'y sont jamais connectés.
  summary:
    en: |
      * `docker login` only concerns your own client.
      * `--with-registry-auth` stores the login with the service, for all nodes. `docker stack deploy` has this option, too.
      * Give the swarm an account that can only pull, and whose password does not expire unnoticed.
    fr: |
      * `docker login` ne concerne que votre propre client.
      * `--with-registry-auth` enregistre les identifiants avec le service, pour tous les nœuds. `docker stack deploy` a aussi cette option.
      * Donnez au swarm un compte en lecture seule, dont le mot de passe n'expire pas à votre insu.

standIns: true
defaults: {memory: 768}
managers: 1
workers: 1

steps:
  - name: run a registry, and build an image
    on: manager-1
    run: |-
      docker service create --detach --name registry --constraint node.role==manager --mount source=images,target=/var/lib/registry \
        --publish 5000:5000 registry:2
      htpasswd -Bbn anna tomato | docker secret create users -
      printf 'FROM swarmlab/shop:2\nENV MESSAGE="our secret recipe"\n' | docker build --quiet -t 127.0.0.1:5000/recipe:1 -

  - name: ask for a password
    text:
      en: |
        # An open door
        Everybody can push to the service `registry`, and so decide what your nodes run: try `curl 127.0.0.1:5000/v2/_catalog`.

        The secret `users` has the output of `htpasswd -Bbn anna tomato`. Give it to `registry`, with these variables:

        | variable | value |
        |---|---|
        | `REGISTRY_AUTH_HTPASSWD_PATH` | the secret's file |
        | `REGISTRY_AUTH_HTPASSWD_REALM` | any name |
      fr: |
        # Une porte ouverte
        Tout le monde peut pousser vers le service `registry`, et décider ainsi de ce que vos nœuds exécutent : essayez
        `curl 127.0.0.1:5000/v2/_catalog`.

        Le secret `users` contient la sortie de `htpasswd -Bbn anna tomato`. Donnez-le à `registry`, avec ces variables :

        | variable | valeur |
        |---|---|
        | `REGISTRY_AUTH_HTPASSWD_PATH` | le fichier du secret |
        | `REGISTRY_AUTH_HTPASSWD_REALM` | un nom quelconque |
    hint:
      en: ["You need `--secret-add` and `--env-add`.", "Secrets are in `/run/secrets`."]
      fr: ["Il vous faut `--secret-add` et `--env-add`.", "Les secrets se trouvent dans `/run/secrets`."]
    on: manager-1
    run: >-
      docker service update --secret-add users --env-add REGISTRY_AUTH_HTPASSWD_PATH=/run/secrets/users
      --env-add REGISTRY_AUTH_HTPASSWD_REALM=shop registry
    check:
      - {service: registry}
      - &closed
        expect: {http: {url: "http://${machine.manager-1.ip}:5000/v2/", status: 401, timeout: 5s}}
        missing: {en: The registry does not ask for a password., fr: Le registre ne demande pas de mot de passe.}
      - on: manager-1
        run: curl --silent --fail --max-time 5 --user anna:tomato 127.0.0.1:5000/v2/
        missing:
          en: The registry refuses `anna`, too. Does it get the secret, at the path that the variable names?
          fr: Le registre refuse aussi `anna`. Reçoit-il le secret, au chemin que la variable indique ?
    alternatives:
      - run: >-
          docker service update --detach --secret-add source=users,target=/auth/htpasswd --env-add REGISTRY_AUTH=htpasswd
          --env-add REGISTRY_AUTH_HTPASSWD_PATH=/auth/htpasswd --env-add 'REGISTRY_AUTH_HTPASSWD_REALM=Our images' registry
    accepts:
      - REGISTRY_AUTH_HTPASSWD_REALM=shopx for REGISTRY_AUTH_HTPASSWD_REALM=shop
    mistakes:
      - run: docker service update --env-add REGISTRY_AUTH_HTPASSWD_PATH=/tmp/users --env-add REGISTRY_AUTH_HTPASSWD_REALM=shop registry
        says: refuses `anna`, too

  - name: log in and push
    text:
      en: |
        # The recipe
        `manager-1` has the image `127.0.0.1:5000/recipe:1`. Push it, as `anna` with the password `tomato`.
      fr: |
        # La recette
        `manager-1` a l'image `127.0.0.1:5000/recipe:1`. Poussez-la, en tant qu'`anna` avec le mot de passe `tomato`.
    hint: {en: "`docker login` needs the address of the registry. Without one, it asks Docker Hub.", fr: "`docker login` attend l'adresse du registre. Sans elle, il s'adresse à Docker Hub."}
    on: manager-1
    run: |-
      echo tomato | docker login --username anna --password-stdin 127.0.0.1:5000
      docker push 127.0.0.1:5000/recipe:1
    check:
      - *closed
      - on: manager-1
        run: curl --silent --max-time 5 --user anna:tomato 127.0.0.1:5000/v2/recipe/tags/list
        expect: {stdout: {contains: '"1"'}}
        missing:
          en: The registry does not have `recipe:1`. It only takes images from a client that has logged in.
          fr: Le registre n'a pas `recipe:1`. Il n'accepte que les images d'un client qui s'est connecté.
    alternatives:
      - run: |-
          docker login -u anna -p tomato localhost:5000
          docker tag 127.0.0.1:5000/recipe:1 localhost:5000/recipe:1
          docker push localhost:5000/recipe:1
    mistakes:
      - {run: "docker push 127.0.0.1:5000/recipe:1", says: that has logged in}

  - name: a colleague creates the service
    on: manager-1
    run: |-
      echo tomato | docker login --username anna --password-stdin 127.0.0.1:5000
      docker service create --detach --name recipe --mode global --publish 8080:80 127.0.0.1:5000/recipe:1

  - name: pass the login on
    text:
      en: |
        # It works on my node
        A colleague has created the global service `recipe`. It only runs on `manager-1`.

        ![The manager passes its login to the worker, which pulls the image with it](diagrams/private-registry.svg)

        Make it run on `worker-1`, too. Do not log in there: the next node would have the same problem.
      fr: |
        # Chez moi, ça marche
        Un collègue a créé le service global `recipe`. Il ne tourne que sur `manager-1`.

        ![Le manager transmet ses identifiants au worker, qui s'en sert pour tirer l'image](diagrams/private-registry.svg)

        Faites-le tourner aussi sur `worker-1`. Ne vous y connectez pas au registre : le prochain nœud aurait le même problème.
    hint:
      en: ["`docker service ps --no-trunc recipe` shows the error.", "`docker service update --help` has an option that sends your login to the nodes."]
      fr: ["`docker service ps --no-trunc recipe` montre l'erreur.", "`docker service update --help` propose une option qui envoie vos identifiants aux nœuds."]
    on: manager-1
    run: docker service update --detach --with-registry-auth recipe
    check:
      - on: worker-1
        run: sudo cat .docker/config.json /root/.docker/config.json
        expect: {exit: any, stdout: {lacks: ":5000"}}
        missing:
          en: "`worker-1` has a login of its own. Remove it with `docker logout`, and let the swarm bring yours."
          fr: "`worker-1` a ses propres identifiants. Retirez-les avec `docker logout`, et laissez le swarm apporter les vôtres."
      - *closed
      - {service: recipe, image: "127.0.0.1:5000/recipe:1", nodes: [manager-1, worker-1]}
    alternatives:
      - run: docker service rm recipe && docker service create --detach --with-registry-auth --name recipe --mode global 127.0.0.1:5000/recipe:1
    mistakes:
      - {on: worker-1, run: "docker login -u anna -p tomato 127.0.0.1:5000", says: a login of its own, undo: "docker logout 127.0.0.1:5000"}

  - name: what a new password does
    text:
      en: |
        # A question
        `anna` changes her password, and logs in again on `manager-1`. A month later, a new node joins. Can it start `recipe`?
      fr: |
        # Une question
        `anna` change de mot de passe, et se reconnecte sur `manager-1`. Un mois plus tard, un nouveau nœud arrive. Peut-il lancer `recipe` ?
    answers:
      - text: {en: "Yes: the manager has the new password.", fr: "Oui : le manager a le nouveau mot de passe."}
        why: {en: "No. Only her client has it, and the swarm does not read the client's file.", fr: "Non. Seul son client l'a, et le swarm ne lit pas le fichier du client."}
      - text: {en: "No: the service still has the old password.", fr: "Non : le service a toujours l'ancien mot de passe."}
        right: true
        why: {en: "Right. The other nodes have the image, so nobody notices until then.", fr: "Exact. Les autres nœuds ont l'image : personne ne s'en aperçoit d'ici là."}
