# yaml-language-server: $schema=lab.schema.json
#
# Jobs that end, and an image of one's own that reaches all nodes through a registry in the swarm.
name: jobs-and-images
description:
  en: Run work that ends, and bring an image of your own to all nodes.
  fr: Lancer un travail qui se termine, et apporter votre propre image sur tous les nœuds.
lesson:
  title: {en: Jobs and your own images, fr: Les jobs et vos propres images}
  part: applications
  picture: diagrams/jobs-and-images.svg
  order: 100
  level: intermediate
  duration: 25m
  restartable: true
  goals:
    en: |
      * Run a command a number of times, or once on each node.
      * Build an image, and run it on all nodes through a registry.
    fr: |
      * Exécuter une commande un certain nombre de fois, ou une fois sur chaque nœud.
      * Construire une image, et la faire tourner sur tous les nœuds grâce à un registre.
  summary:
    en: |
      * A service is restarted when it ends. A **job** is done.
      * An image that you build is only on that machine. The other nodes pull it from a **registry**, whose address is at the start of the image's name.
    fr: |
      * Un service est relancé quand il se termine. Un **job** est achevé.
      * Une image que vous construisez n'est que sur cette machine. Les autres nœuds la tirent d'un **registre**, dont l'adresse figure au début du nom de l'image.

standIns: true
defaults: {memory: 768}
managers: 1
workers: 1

steps:
  - name: a replicated job
    text:
      en: |
        # Work that ends
        The swarm restarts a service whose program ends. A **job** is a service that is meant to end.

        Create the job `report`. It runs `echo done` in the image `busybox`, three times.
      fr: |
        # Un travail qui se termine
        Le swarm relance un service dont le programme se termine. Un **job** est un service fait pour se terminer.

        Créez le job `report`. Il exécute `echo done` dans l'image `busybox`, trois fois.
    hint:
      en: ["`docker service create --help` lists the modes.", "`--replicas` is the number of runs."]
      fr: ["`docker service create --help` liste les modes.", "`--replicas` est le nombre d'exécutions."]
    on: manager-1
    run: docker service create --name report --mode replicated-job --replicas 3 busybox echo done
    check: {service: report, mode: replicated-job, image: busybox, command: echo done, replicas: 3}
    alternatives:
      - {run: "docker service create --name report --mode replicated-job --replicas 3 --max-concurrent 1 library/busybox:latest sh -c 'echo done'", undo: docker service rm report}
    mistakes:
      - {run: docker service create --detach --name report --mode replicated-job --replicas 3 busybox true, says: does not run `echo done`, undo: docker service rm report}
      - {run: docker service create --detach --name report --replicas 3 busybox echo done, says: "is `replicated`, not `replicated-job`", undo: docker service rm report}
    afterwards:
      en: "`docker service logs report` has the output of all three."
      fr: "`docker service logs report` contient la sortie des trois."

  - name: the job has printed three lines
    proof: true
    on: manager-1
    run: docker service logs --raw report
    until: 30s
    expect: {stdout: {lines: {exactly: 3, each: done}}}

  - name: a global job
    text:
      en: |
        # Once everywhere
        Create the job `inventory`, which runs `uname -a` in `busybox` once on *each* node.
      fr: |
        # Une fois partout
        Créez le job `inventory`, qui exécute `uname -a` dans `busybox` une fois sur *chaque* nœud.
    hint: {en: There is a fourth mode., fr: Il existe un quatrième mode.}
    on: manager-1
    run: docker service create --name inventory --mode global-job busybox uname -a
    check: {service: inventory, mode: global-job, image: busybox, command: uname -a, nodes: [manager-1, worker-1]}
    alternatives:
      - {run: docker service create --detach --name inventory --mode global-job --entrypoint uname busybox -a, undo: docker service rm inventory}
    mistakes:
      - run: docker service create --detach --name inventory --mode global-job --constraint node.role==manager busybox uname -a
        says: has no task on `worker-1`
        undo: docker service rm inventory
      - {run: docker service create --detach --name inventory --mode global busybox uname -a, says: "is `global`, not `global-job`", undo: docker service rm inventory}

  - name: fetch the base image
    on: manager-1
    run: docker pull --quiet swarmlab/shop:2

  - name: build an image
    files:
      myshop/Dockerfile: |
        FROM swarmlab/shop:2
        ENV MESSAGE="made by me"
    text:
      en: |
        # An image of your own
        The folder `myshop` on `manager-1` has a `Dockerfile`. Build the image `myshop:1` from it.
      fr: |
        # Votre propre image
        Le dossier `myshop` de `manager-1` contient un `Dockerfile`. Construisez-en l'image `myshop:1`.
    hint: {en: "`docker build` takes the name after `-t`, and then the folder.", fr: "`docker build` prend le nom après `-t`, puis le dossier."}
    on: manager-1
    run: docker build -t myshop:1 myshop
    check:
      - on: manager-1
        run: docker image inspect myshop:1
        missing: {en: "`manager-1` has no image `myshop` with the tag `1`.", fr: "`manager-1` n'a pas d'image `myshop` avec le tag `1`."}
      - on: manager-1
        run: docker image inspect --format '{{json .Config.Env}}' myshop:1
        expect: {stdout: {contains: MESSAGE=}}
        missing: {en: "`myshop:1` was not built from this `Dockerfile`.", fr: "`myshop:1` n'a pas été construite à partir de ce `Dockerfile`."}
    alternatives:
      - {run: docker build -t draft - <myshop/Dockerfile && docker tag draft myshop:1, undo: docker image rm myshop:1 draft}
    mistakes:
      - {run: docker tag swarmlab/shop:2 myshop:1, says: was not built from, undo: docker image rm myshop:1}
      - {run: docker build -t myshop myshop, says: with the tag `1`}

  - name: where a built image is
    text:
      en: |
        # A question
        You create a service from `myshop:1` now. Where can its tasks start?
      fr: |
        # Une question
        Vous créez maintenant un service à partir de `myshop:1`. Où ses tâches peuvent-elles démarrer ?
    answers:
      - text: {en: "Everywhere: the manager sends the image.", fr: "Partout : le manager envoie l'image."}
        why: {en: "No. Managers only send its name.", fr: "Non. Les managers n'envoient que son nom."}
      - text: {en: Only on `manager-1`., fr: Seulement sur `manager-1`.}
        right: true
        why: {en: "Yes. The worker would ask Docker Hub for it, in vain.", fr: "Oui. Le worker la demanderait en vain à Docker Hub."}

  - name: the worker lacks the image
    proof: true
    on: worker-1
    run: docker image inspect myshop:1
    expect: {exit: 1}

  - name: run a registry
    text:
      en: |
        # A registry
        Nodes pull their images from a **registry**. Yours can be a service of the swarm: then each node finds it at its own
        address `127.0.0.1:5000`, for which Docker needs no certificate.

        ![The manager pushes an image to the registry, and the worker pulls it](diagrams/jobs-and-images.svg)

        Create the service `registry` from the image `registry:2`, and publish its port 5000.
      fr: |
        # Un registre
        Les nœuds tirent leurs images d'un **registre** (registry). Le vôtre peut être un service du swarm : chaque nœud le trouve alors à
        sa propre adresse `127.0.0.1:5000`, pour laquelle Docker n'exige pas de certificat.

        ![Le manager pousse une image vers le registre, et le worker la tire](diagrams/jobs-and-images.svg)

        Créez le service `registry` à partir de l'image `registry:2`, et publiez son port 5000.
    hint: {en: "Name both ports: `5000:5000`.", fr: "Indiquez les deux ports : `5000:5000`."}
    on: manager-1
    run: docker service create --name registry --publish 5000:5000 registry:2
    check: {service: registry, image: "registry:2", ports: "5000:5000", replicas: 1}
    alternatives:
      - {run: "docker service create --name registry --publish published=5000,target=5000 --constraint node.role==worker registry:2", undo: docker service rm registry}
    mistakes:
      - {run: "docker service create --detach --name registry --publish 5000 registry:2", says: "does not publish `5000:5000`", undo: docker service rm registry}

  - name: push the image
    text:
      en: |
        # Deliver it
        Bring `myshop:1` into your registry.
      fr: |
        # Livraison
        Déposez `myshop:1` dans votre registre.
    hint:
      en: ["The name of an image says where it belongs: `127.0.0.1:5000/myshop:1`.", "`docker tag` gives it a second name, and `docker push` sends it."]
      fr: ["Le nom d'une image dit où elle va : `127.0.0.1:5000/myshop:1`.", "`docker tag` lui donne un second nom, et `docker push` l'envoie."]
    on: manager-1
    run: |-
      docker tag myshop:1 127.0.0.1:5000/myshop:1
      docker push 127.0.0.1:5000/myshop:1
    check:
      - on: manager-1
        run: curl -sm 5 127.0.0.1:5000/v2/myshop/tags/list | grep '"1"' || docker image ls --format '{{.Repository}}' | grep ':5000/myshop$'
        missing:
          en: The registry has no `myshop`. To be pushed there, the image needs a name that begins with the registry's address.
          fr: Le registre n'a pas de `myshop`. Pour y être poussée, l'image doit porter un nom qui commence par l'adresse du registre.
      - on: manager-1
        run: curl -sm 5 127.0.0.1:5000/v2/myshop/tags/list | grep '"1"' || docker image ls --format '{{.Repository}}:{{.Tag}}' | grep ':5000/myshop:1$'
        missing: {en: "The address is right, but the tag is not `1`.", fr: "L'adresse est la bonne, mais le tag n'est pas `1`."}
      - expect: {http: {url: "http://${machine.manager-1.ip}:5000/v2/myshop/tags/list", contains: '"1"', timeout: 5s}}
        missing: {en: "The name is right, but the registry does not have the image.", fr: "Le nom est le bon, mais le registre n'a pas l'image."}
    alternatives:
      - run: docker tag myshop:1 localhost:5000/myshop:1 && docker push localhost:5000/myshop:1 && docker image rm localhost:5000/myshop:1
        undo: docker service update --force --update-monitor 1s registry
    # The registry's new task has an empty volume.
    afterRestart: {on: manager-1, run: "docker tag myshop:1 127.0.0.1:5000/myshop:1 && docker push 127.0.0.1:5000/myshop:1", until: 2m}
    mistakes:
      - {run: "docker tag myshop:1 127.0.0.1:5000/myshop", says: the tag is not `1`}
      - {run: "docker tag myshop:1 127.0.0.1:5000/myshop:1", says: the registry does not have the image}

  - name: run it on all nodes
    text:
      en: |
        # Everywhere
        Run your image on every node, as the service `myshop`, with its port 80 published as 8080.
      fr: |
        # Partout
        Faites tourner votre image sur chaque nœud, sous le nom de service `myshop`, avec son port 80 publié en 8080.
    hint: {en: "The mode is `global`. Which of the two names can the worker pull?", fr: "Le mode est `global`. Lequel des deux noms le worker peut-il tirer ?"}
    on: manager-1
    run: docker service create --name myshop --mode global --publish 8080:80 127.0.0.1:5000/myshop:1
    check: {service: myshop, mode: global, image: "127.0.0.1:5000/myshop:1", ports: "8080:80", replicas: 2}
    alternatives:
      - {run: "docker service create --name myshop --mode global --publish 8080:80 localhost:5000/myshop:1", undo: docker service rm myshop}
    mistakes:
      - {run: "docker service create --detach --no-resolve-image --name myshop --mode global myshop:1", says: "has the image `myshop:1`", undo: docker service rm myshop}
    afterwards:
      en: "http://${machine.worker-1.ip}:8080/ shows your message."
      fr: "http://${machine.worker-1.ip}:8080/ affiche votre message."

  - name: the image shows its message
    proof: true
    until: 30s
    expect: {http: {url: "http://${machine.worker-1.ip}:8080/", contains: made by me}}
