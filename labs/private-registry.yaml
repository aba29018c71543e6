# yaml-language-server: $schema=lab.schema.json
#
# A registry gets a password. The manager logs in, and passes the login on to the nodes.
name: private-registry
description:
  en: Protect a registry with a password, and deploy a service from it.
  fr: Protéger un registre par mot de passe, et déployer un service à partir de ses images.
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
      * Protect a registry with a password.
      * Log in, and push an image.
      * Run a private image on nodes on which nobody has logged in.
    fr: |
      * Protéger un registre par mot de passe.
      * S'authentifier, et pousser une image.
      * Déployer une image privée sans lancer `docker login` sur chaque nœud.
  summary:
    en: |
      * `docker login` stores credentials for your own client. The swarm does not read them.
      * `--with-registry-auth` copies them into a service, for all nodes. `docker stack deploy` has this option, too.
      * After a change of the password, send the credentials again for each service.
      * Give the swarm an account of its own that can only pull, and whose password does not expire unnoticed.
    fr: |
      * `docker login` enregistre des identifiants pour votre client. Le swarm ne les lit pas.
      * `--with-registry-auth` les copie dans un service, à l'usage de tous les nœuds. `docker stack deploy` a aussi cette option.
      * Après un changement de mot de passe, renvoyez les identifiants pour chaque service.
      * Réservez au swarm un compte en lecture seule, dont le mot de passe n'expire pas à votre insu.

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
      docker image inspect --format 'image {{.Id}}' 127.0.0.1:5000/recipe:1
    capture: {image: '^image (\S+)'}

  - name: ask for a password
    text:
      en: |
        # Protect a registry with a password
        The service `registry` answers anybody who reaches port 5000. A stranger can read your code, or push an image of their own under
        your name, and so decide what your nodes run.

        The registry can check passwords against a file of users and password hashes, as `htpasswd -Bbn USER PASSWORD` prints them. Such a
        file belongs in a secret, which a task sees as `/run/secrets/NAME`.

        Two environment variables switch the check on:

        * `REGISTRY_AUTH_HTPASSWD_PATH` is the path of that file in the container.
        * `REGISTRY_AUTH_HTPASSWD_REALM` is any name. Clients show it when they ask for the password.

        One update can add a secret and several variables:

        ```text
        docker service update --secret-add token \
          --env-add TOKEN_FILE=/run/secrets/token \
          --env-add MODE=strict api
        ```
      fr: |
        # Protéger un registre par mot de passe
        Le service `registry` répond à quiconque atteint le port 5000. Un inconnu peut lire votre code, ou remplacer votre image par la
        sienne, et décider ainsi de ce que vos nœuds exécutent.

        Le registre sait vérifier les mots de passe dans un fichier d'utilisateurs et de hachages, tel que le produit
        `htpasswd -Bbn NOM MOT_DE_PASSE`. Ce fichier a sa place dans un secret, que la tâche voit sous `/run/secrets/NOM`.

        Deux variables d'environnement activent ce contrôle :

        * `REGISTRY_AUTH_HTPASSWD_PATH` est le chemin du fichier dans le conteneur.
        * `REGISTRY_AUTH_HTPASSWD_REALM` est un nom libre, que les clients affichent en demandant le mot de passe.

        Une seule mise à jour peut ajouter un secret et plusieurs variables :

        ```text
        docker service update --secret-add token \
          --env-add TOKEN_FILE=/run/secrets/token \
          --env-add MODE=strict api
        ```
    task:
      en: |
        The secret `users` is a password file with the user `anna` and the password `tomato`. Make the service `registry` use this secret,
        so that it accepts `anna` on port 5000, and refuses anonymous requests. The registry takes the path of the file from the variable
        `REGISTRY_AUTH_HTPASSWD_PATH`, and also needs any name in `REGISTRY_AUTH_HTPASSWD_REALM`.
      fr: |
        Le secret `users` est un fichier de mots de passe, avec le compte `anna` et le mot de passe `tomato`. Configurez le service
        `registry` avec ce secret, pour qu'il accepte `anna` sur le port 5000 et refuse les requêtes anonymes. Le registre lit le chemin du
        fichier dans la variable `REGISTRY_AUTH_HTPASSWD_PATH`, et attend aussi un nom quelconque dans `REGISTRY_AUTH_HTPASSWD_REALM`.
    hint:
      en: ["You need `--secret-add` once, and `--env-add` twice.", "The path is `/run/secrets/users`."]
      fr: ["Il vous faut une fois `--secret-add`, et deux fois `--env-add`.", "Le chemin est `/run/secrets/users`."]
    on: manager-1
    run: >-
      docker service update --secret-add users --env-add REGISTRY_AUTH_HTPASSWD_PATH=/run/secrets/users
      --env-add REGISTRY_AUTH_HTPASSWD_REALM=shop registry
    check:
      - {service: registry, specOnly: true}
      - on: manager-1
        run: |-
          docker service inspect registry | jq -r '["REGISTRY_AUTH_HTPASSWD_PATH", "REGISTRY_AUTH_HTPASSWD_REALM"] -
            [.[0].Spec.TaskTemplate.ContainerSpec.Env[]? | split("=")[0]] | select(length == 1)[0]'
        expect: {stdout: {lacks: REGISTRY}}
        missing:
          en: The service `registry` has only one of the two variables. It lacks `${output}`.
          fr: Le service `registry` n'a qu'une des deux variables. Il lui manque `${output}`.
      - {service: registry, ports: "5000:5000"}
      - &closed
        expect: {http: {url: "http://${machine.manager-1.ip}:5000/v2/", status: 401, timeout: 5s}}
        missing: {en: The registry does not ask for a password., fr: Le registre ne demande pas de mot de passe.}
      - on: manager-1
        run: docker service inspect --format '{{range .Spec.TaskTemplate.ContainerSpec.Secrets}}{{println .SecretName}}{{end}}' registry
        expect: {stdout: {pattern: '^users$'}}
        missing:
          en: The registry asks for a password, but the service does not have the secret `users`.
          fr: Le registre demande un mot de passe, mais le service n'a pas le secret `users`.
      - on: manager-1
        run: |-
          docker service inspect --format '{{json .Spec.TaskTemplate.ContainerSpec.Env}}' registry | grep -o '_PATH=[^"]*' | cut -d= -f2
          curl --silent --fail --max-time 5 --user anna:tomato --output /dev/null 127.0.0.1:5000/v2/
        missing:
          en: The registry has the secret, but refuses `anna`. It looks for its users in `${output}`.
          fr: Le registre a bien le secret, mais refuse `anna`. Il cherche ses utilisateurs dans `${output}`.
    alternatives:
      - run: >-
          docker service update --detach --secret-add source=users,target=/auth/htpasswd --env-add REGISTRY_AUTH=htpasswd
          --env-add REGISTRY_AUTH_HTPASSWD_PATH=/auth/htpasswd --env-add 'REGISTRY_AUTH_HTPASSWD_REALM=Our images' registry
        undo: docker service rollback --detach registry
    accepts:
      - REGISTRY_AUTH_HTPASSWD_REALM=shopx for REGISTRY_AUTH_HTPASSWD_REALM=shop
    mistakes:
      - run: docker service update --detach --env-add REGISTRY_AUTH_HTPASSWD_PATH=/run/secrets/users registry
        says: lacks `REGISTRY_AUTH_HTPASSWD_REALM`
      - run: >-
          docker service update --detach --env-add REGISTRY_AUTH_HTPASSWD_PATH=/tmp/users
          --env-add REGISTRY_AUTH_HTPASSWD_REALM=shop registry
        says: does not have the secret `users`
      - run: >-
          docker service update --detach --secret-add users --env-add REGISTRY_AUTH_HTPASSWD_PATH=/tmp/users
          --env-add REGISTRY_AUTH_HTPASSWD_REALM=shop registry
        says: looks for its users in `/tmp/users`
        undo: docker service update --detach --secret-rm users registry
    afterwards:
      en: |
        The swarm has replaced the registry's task with one that has the file. Ask it without a password, and then with one:

        ```bash
        curl 127.0.0.1:5000/v2/_catalog
        curl -u anna:tomato 127.0.0.1:5000/v2/_catalog
        ```

        ```text
        {"errors":[{"code":"UNAUTHORIZED", …
        {"repositories":[]}
        ```

        Only the second request gets the list of images, which is still empty.

        This registry speaks plain HTTP, so the password crosses the network unencrypted. A registry in production also needs TLS. And a
        password file knows no roles: each user in it may both pull and push.
      fr: |
        Le swarm a remplacé la tâche du registre par une autre, qui dispose du fichier. Interrogez-la sans mot de passe, puis avec :

        ```bash
        curl 127.0.0.1:5000/v2/_catalog
        curl -u anna:tomato 127.0.0.1:5000/v2/_catalog
        ```

        ```text
        {"errors":[{"code":"UNAUTHORIZED", …
        {"repositories":[]}
        ```

        Seule la seconde requête obtient la liste des images, encore vide.

        Ce registre est en HTTP simple : le mot de passe circule donc en clair. En production, il faut aussi TLS. Notez enfin qu'un tel
        fichier ne gère pas de rôles : chaque utilisateur peut aussi bien lire qu'écrire.

  - name: log in and push
    text:
      en: |
        # Log in to a registry
        The registry now refuses your own `docker push`, too, with the error `no basic auth credentials`. Your Docker client has to know
        the password.

        `docker login` asks for it, tries it, and stores it. From then on, the client sends it with each push or pull for that registry:

        ```text
        docker login --username bob hub.example.com:5000
        docker push hub.example.com:5000/blog:7
        ```

        Do not forget the address, or you log in to Docker Hub. Write it exactly as in the name of the image: for Docker, `localhost:5000`
        and `127.0.0.1:5000` are two registries.

        In a script, pass the password through a pipe, with `--password-stdin`. That keeps it out of the list of processes.
      fr: |
        # S'authentifier auprès d'un registre
        Désormais, le registre refuse aussi votre propre `docker push`, avec l'erreur `no basic auth credentials`. Votre client Docker doit
        connaître le mot de passe.

        `docker login` le demande, le vérifie et l'enregistre. Le client le joint ensuite à chaque push ou pull vers ce registre :

        ```text
        docker login --username bob hub.example.com:5000
        docker push hub.example.com:5000/blog:7
        ```

        N'oubliez pas l'adresse, sinon c'est Docker Hub qui est contacté. Écrivez-la comme dans le nom de l'image : pour Docker,
        `localhost:5000` et `127.0.0.1:5000` sont deux registres distincts.

        Dans un script, fournissez le mot de passe par un pipe, avec `--password-stdin`. Il n'apparaîtra pas dans la liste des processus.
    task:
      en: |
        `manager-1` has the image `127.0.0.1:5000/recipe:1`. Store it in the registry under that name, as the user `anna` with the password
        `tomato`. The registry must stay protected.
      fr: |
        `manager-1` possède l'image `127.0.0.1:5000/recipe:1`. Déposez-la sous ce nom dans le registre, avec le compte `anna` et le mot de
        passe `tomato`. Le registre doit rester protégé.
    hint:
      en: ["Log in to `127.0.0.1:5000`. The password stays invisible while you type it.", "The image has its full name already: push it."]
      fr: ["Authentifiez-vous sur `127.0.0.1:5000`. Le mot de passe ne s'affiche pas.", "L'image porte déjà son nom complet : poussez-la."]
    on: manager-1
    run: |-
      echo tomato | docker login --username anna --password-stdin 127.0.0.1:5000
      docker push 127.0.0.1:5000/recipe:1
    check:
      - *closed
      - on: manager-1
        run: curl --silent --max-time 5 --user anna:tomato 127.0.0.1:5000/v2/recipe/tags/list
        expect: {stdout: {contains: '"1"'}}
        missing: {en: The registry does not have `recipe:1` yet., fr: Le registre n'a pas encore `recipe:1`.}
      # The ID of an image is the digest of its configuration or, with containerd, of its index.
      - on: manager-1
        run: |-
          types=application/vnd.docker.distribution.manifest.v2+json,application/vnd.oci.image.manifest.v1+json
          curl -sim 5 -u anna:tomato -H "Accept: $types,application/vnd.oci.image.index.v1+json" 127.0.0.1:5000/v2/recipe/manifests/1
        expect: {stdout: {contains: "${image}"}}
        missing:
          en: The registry has a `recipe:1`, but it is not the image that was on `manager-1`.
          fr: Le registre a bien une image `recipe:1`, mais ce n'est pas celle qui se trouvait sur `manager-1`.
    alternatives:
      - run: |-
          docker login -u anna -p tomato localhost:5000
          docker tag 127.0.0.1:5000/recipe:1 localhost:5000/recipe:1
          docker push localhost:5000/recipe:1
        undo: &unpush |-
          docker exec $(docker ps --quiet --filter name=registry) rm -rf /var/lib/registry/docker
          docker logout localhost:5000
          docker image rm localhost:5000/recipe:1
    mistakes:
      - {run: "docker push 127.0.0.1:5000/recipe:1", says: does not have `recipe:1` yet}
      - run: |-
          docker login -u anna -p tomato localhost:5000
          echo 'FROM swarmlab/shop:2' | docker build --quiet -t localhost:5000/recipe:1 -
          docker push localhost:5000/recipe:1
        says: not the image that was on `manager-1`
        undo: *unpush
    afterwards:
      en: |
        The registry has the image, and shows it to those who know the password:

        ```bash
        curl -u anna:tomato 127.0.0.1:5000/v2/_catalog
        ```

        ```text
        {"repositories":["recipe"]}
        ```

        `docker login` opens no session. It only writes the credentials into the file `~/.docker/config.json`, for one user on one machine.
        Neither the Docker Engine nor the swarm reads that file.

        The password in it is encoded in Base64, which is no encryption. On a shared machine, remove it with `docker logout ADDRESS` when
        you have finished your work.
      fr: |
        Le registre a reçu l'image, et la montre à qui connaît le mot de passe :

        ```bash
        curl -u anna:tomato 127.0.0.1:5000/v2/_catalog
        ```

        ```text
        {"repositories":["recipe"]}
        ```

        `docker login` n'ouvre aucune session. Il écrit simplement les identifiants dans le fichier `~/.docker/config.json`, pour un
        utilisateur et sur une machine. Ni le moteur Docker ni le swarm ne lisent ce fichier.

        Le mot de passe y est encodé en Base64, ce qui n'est pas un chiffrement. Sur une machine partagée, effacez-le avec
        `docker logout ADRESSE` une fois votre travail terminé.

  - name: a colleague creates the service
    on: manager-1
    run: |-
      echo tomato | docker login --username anna --password-stdin 127.0.0.1:5000
      docker service create --detach --name recipe --mode global --publish 8080:80 127.0.0.1:5000/recipe:1

  - name: pass the login on
    text:
      en: |
        # Deploy a private image
        A colleague has logged in on `manager-1`, and created the global service `recipe`. It runs there, because the image was built
        there. But `docker service ps recipe` shows that `worker-1` rejects its tasks with `No such image`. That error misleads: the image
        exists, but the registry refuses to hand it out without a password.

        Logging in on the worker does not help, because the swarm does not read a client's credentials. Copying the image there by hand
        only lasts until the next release, or the next node.

        ![The manager passes the credentials to the worker, which pulls the image with them](diagrams/private-registry.svg)

        With `--with-registry-auth`, your client sends its credentials along. The managers store them with the service, and hand them to
        each node that gets a task. `docker service create`, `docker service update` and `docker stack deploy` all have this option:

        ```text
        docker stack deploy --with-registry-auth \
          -c blog.yml blog
        ```
      fr: |
        # Déployer une image privée
        Un collègue s'est authentifié sur `manager-1`, puis a créé le service global `recipe`. Celui-ci y tourne, car l'image a été
        construite sur place. Mais `docker service ps recipe` montre que `worker-1` rejette ses tâches avec `No such image`. Ce message
        est trompeur : l'image existe, mais le registre refuse de la fournir sans mot de passe.

        Un `docker login` sur le worker n'y changerait rien, car le swarm ne lit pas les identifiants d'un client. Y copier l'image à la
        main ne tiendrait que jusqu'à la prochaine version, ou au prochain nœud.

        ![Le manager transmet les identifiants au worker, qui s'en sert pour télécharger l'image](diagrams/private-registry.svg)

        Avec `--with-registry-auth`, votre client joint ses identifiants à la commande. Les managers les conservent avec le service, et les
        remettent à chaque nœud qui reçoit une tâche. Cette option existe pour `docker service create`, `docker service update` et
        `docker stack deploy` :

        ```text
        docker stack deploy --with-registry-auth \
          -c blog.yml blog
        ```
    task:
      en: |
        Make the global service `recipe` run on `worker-1`, too. The swarm itself must pull its image `127.0.0.1:5000/recipe:1` there: do
        not log in on `worker-1`, and do not bring the image there by hand. The registry must stay protected. On `manager-1`, you are
        logged in as `anna`, with the password `tomato`.
      fr: |
        Le service global `recipe` doit aussi tourner sur `worker-1`. C'est au swarm d'y télécharger l'image `127.0.0.1:5000/recipe:1` :
        ne lancez pas `docker login` sur ce nœud, et n'y copiez pas l'image à la main. Le registre doit rester protégé. Sur `manager-1`,
        vous êtes authentifié avec le compte `anna` et le mot de passe `tomato`.
    hint:
      en: ["The service exists already, so update it.", "`docker service update` needs nothing but the option and the name of the service."]
      fr: ["Le service existe déjà : mettez-le à jour.", "`docker service update` n'a besoin que de l'option et du nom du service."]
    on: manager-1
    run: docker service update --detach --with-registry-auth recipe
    check:
      - on: worker-1
        run: sudo cat .docker/config.json /root/.docker/config.json
        expect: {exit: any, stdout: {lacks: ":5000"}}
        missing:
          en: "`worker-1` has credentials of its own. Remove them with `docker logout` and the address of the registry."
          fr: "`worker-1` a ses propres identifiants. Effacez-les avec `docker logout`, suivi de l'adresse du registre."
      - *closed
      - {service: recipe, mode: global, image: "127.0.0.1:5000/recipe:1", specOnly: true}
      - on: manager-1
        run: docker service ps --filter node=worker-1 --filter desired-state=running --format '{{.CurrentState}}' recipe
        expect: {stdout: {contains: Running}}
        missing: {en: "`recipe` does not run on `worker-1` yet.", fr: "`recipe` ne tourne pas encore sur `worker-1`."}
      # The API hides a service's credentials, but they leave one of two traces. A service gets platforms only if the registry has answered
      # to the credentials that came with it. And the registry logs the pull for a task, which unlike `docker pull` names no Docker client.
      - on: manager-1
        run: |-
          docker service inspect --format '{{json .Spec.TaskTemplate.Placement}}' recipe | grep Architecture || {
            task=$(docker service ps --quiet --filter node=worker-1 --filter desired-state=running recipe | tail -n 1)
            docker service logs --raw --since "$(docker inspect "$task" | jq -r '.[0].CreatedAt')" registry 2>&1 |
              grep -E '/v2/recipe/manifests/\S+ HTTP/1.1" 200 .*"docker/' | grep -v Docker-Client
          }
        missing:
          en: >-
            The task on `worker-1` has started from a copy of the image that was already there, which a new node would not have.
            Once the service has the credentials, replace its tasks with `docker service update --force`.
          fr: >-
            La tâche de `worker-1` a démarré avec une copie de l'image déjà présente, qu'un nouveau nœud n'aurait pas.
            Une fois les identifiants transmis au service, remplacez ses tâches avec `docker service update --force`.
      # A logged pull proves nothing if the registry was open at the time, and only its present task is known to be protected.
      - on: manager-1
        run: |-
          docker service inspect --format '{{json .Spec.TaskTemplate.Placement}}' recipe | grep Architecture ||
            docker inspect $(docker service ps --quiet --filter desired-state=running registry | tail -n 1) \
              $(docker service ps --quiet --filter node=worker-1 --filter desired-state=running recipe | tail -n 1) |
            jq -e '.[0].CreatedAt < .[1].CreatedAt'
        missing:
          en: >-
            The registry has restarted since `worker-1` pulled the image, so nothing shows that this pull used a password.
            Once `recipe` has the credentials, replace its tasks with `docker service update --force`.
          fr: >-
            Le registre a redémarré depuis que `worker-1` a téléchargé l'image : rien ne prouve qu'un mot de passe a servi.
            Une fois les identifiants transmis à `recipe`, remplacez ses tâches avec `docker service update --force`.
      # An open registry hands out the platforms, too. So its present task must have answered for the image.
      - on: manager-1
        run: |-
          ! docker service inspect --format '{{json .Spec.TaskTemplate.Placement}}' recipe | grep Architecture ||
            docker service logs --raw $(docker service ps --quiet --filter desired-state=running registry | tail -n 1) 2>&1 |
            grep -E '/v2/recipe/manifests/\S+ HTTP/1.1" 200 .*"docker/'
        missing:
          en: >-
            The registry has restarted since the swarm looked the image up, so nothing shows that `recipe` has a password.
            Update the service with its credentials and with `--image 127.0.0.1:5000/recipe:1`, which repeats the lookup.
          fr: >-
            Le registre a redémarré depuis que le swarm y a cherché l'image : rien ne prouve que `recipe` a un mot de passe.
            Mettez le service à jour avec ses identifiants et avec `--image 127.0.0.1:5000/recipe:1`, ce qui relance la recherche.
      - {service: recipe, nodes: [manager-1, worker-1]}
    # After a restart, the worker has the image already, and may start its task before the registry answers.
    afterRestart: {on: manager-1, run: "curl --silent --fail --max-time 5 --user anna:tomato 127.0.0.1:5000/v2/", until: 2m}
    alternatives:
      - run: |-
          docker service rm recipe
          docker service create --detach --with-registry-auth --name recipe --mode global 127.0.0.1:5000/recipe:1
        undo: &forget |-
          docker service ls --quiet --filter name=recipe | xargs -r docker service rm
          ssh worker-1 'docker ps -aq --filter name=recipe | xargs -r docker rm -f'
          ssh worker-1 'docker image ls -q 127.0.0.1:5000/recipe | sort -u | xargs -r docker image rm -f'
          docker service create --detach --name recipe --mode global --publish 8080:80 127.0.0.1:5000/recipe:1
      - run: |-
          docker save 127.0.0.1:5000/recipe:1 | ssh worker-1 docker load
          docker service update --detach --with-registry-auth --force recipe
        undo: *forget
    mistakes:
      - on: worker-1
        run: docker login -u anna -p tomato 127.0.0.1:5000
        says: credentials of its own
        undo: docker logout 127.0.0.1:5000
      - run: >-
          ssh worker-1 'docker login -u anna -p tomato 127.0.0.1:5000 && docker pull 127.0.0.1:5000/recipe:1 &&
          docker logout 127.0.0.1:5000'
        says: a copy of the image that was already there
        undo: *forget
      - run: docker save 127.0.0.1:5000/recipe:1 | ssh worker-1 docker load
        says: a copy of the image that was already there
        undo: *forget
      - run: |-
          docker service update --detach --env-rm REGISTRY_AUTH_HTPASSWD_PATH --env-rm REGISTRY_AUTH_HTPASSWD_REALM registry
          until docker service ps --filter node=worker-1 --format '{{.CurrentState}}' recipe | grep -q Running; do sleep 1; done
          docker service rollback --detach registry
        says: nothing shows that this pull used a password
        undo: *forget
      - run: |-
          docker service rm recipe
          docker service update --quiet --env-rm REGISTRY_AUTH_HTPASSWD_PATH --env-rm REGISTRY_AUTH_HTPASSWD_REALM registry
          docker service create --quiet --name recipe --mode global 127.0.0.1:5000/recipe:1
          docker service rollback --detach registry
        says: nothing shows that `recipe` has a password
        undo: *forget
    afterwards:
      en: |
        The worker has received the credentials with its new task, and now runs the image:

        ```bash
        docker service ps recipe
        ```

        ```text
        NODE       DESIRED STATE  CURRENT STATE
        manager-1  Running        Running
        worker-1   Running        Running
        ```

        Any older lines with `Rejected` are attempts without credentials.

        Nobody is logged in on `worker-1`, so a `docker pull` there still fails. The credentials belong to this one service. The managers
        keep them in their encrypted store, `docker service inspect` does not show them, and later updates keep them.
      fr: |
        Le worker a reçu les identifiants avec sa nouvelle tâche, et exécute maintenant l'image :

        ```bash
        docker service ps recipe
        ```

        ```text
        NODE       DESIRED STATE  CURRENT STATE
        manager-1  Running        Running
        worker-1   Running        Running
        ```

        S'il reste des lignes `Rejected`, elles correspondent aux tentatives sans identifiants.

        Personne n'est authentifié sur `worker-1` : un `docker pull` y échoue toujours. Les identifiants sont propres à ce service. Les
        managers les gardent dans leur base chiffrée, `docker service inspect` ne les affiche pas, et les mises à jour suivantes les
        conservent.

  - name: what a new password does
    text:
      en: |
        # A changed registry password
        `anna` has deployed a global service from a private registry, with `--with-registry-auth`. Later, she changes her password, and
        runs `docker login` on the manager with the new one. The service is not updated.

        A month later, a new node joins the swarm. Can it start its task?
      fr: |
        # Un changement de mot de passe
        `anna` a déployé un service global depuis un registre privé, avec `--with-registry-auth`. Plus tard, elle change de mot de passe, et
        relance `docker login` sur le manager avec le nouveau. Le service n'est pas mis à jour.

        Un mois après, un nouveau nœud rejoint le swarm. Peut-il démarrer sa tâche ?
    answers:
      - text: {en: "No: the service still has the old password.", fr: "Non : le service a gardé l'ancien mot de passe."}
        right: true
        why:
          en: >-
            Right. The service has a copy from the day of its deployment. The other nodes have the image, so nobody has noticed.
            Another update with `--with-registry-auth` repairs it.
          fr: >-
            Exact. Le service détient une copie qui date de son déploiement. Comme les autres nœuds ont déjà l'image, personne n'a rien
            remarqué. Il suffit d'une mise à jour avec `--with-registry-auth`.
      - text: {en: "Yes: the manager now has the new password.", fr: "Oui : le manager a le nouveau mot de passe."}
        why:
          en: No. `docker login` has only changed the file of her client, and the swarm never reads that file.
          fr: Non. `docker login` n'a modifié que le fichier de son client, que le swarm ne lit jamais.
      - text: {en: "Yes: it gets the image from another node.", fr: "Oui : il récupère l'image sur un autre nœud."}
        why:
          en: No. Nodes never exchange images. Each one pulls from the registry, with the credentials of the service.
          fr: Non. Les nœuds n'échangent jamais d'images. Chacun s'adresse au registre, avec les identifiants du service.
