# yaml-language-server: $schema=lab.schema.json
#
# Rolling updates: their pace, a health check, a broken release that customers never see, and rollbacks by hand and by the swarm.
name: updates
description:
  en: Release a new version while customers shop, and take a broken one back.
  fr: Livrer une nouvelle version sans fermer la boutique, et retirer une version défectueuse.
lesson:
  title: {en: Updates and rollbacks, fr: Mises à jour et retours en arrière}
  part: basics
  picture: diagrams/updates.svg
  order: 40
  level: beginner
  duration: 25m
  restartable: true
  goals:
    en: |
      * Update a service, one task after the other.
      * Keep a broken release away from customers with a health check.
      * Roll back, by hand and automatically.
    fr: |
      * Mettre un service à jour, une tâche après l'autre.
      * Épargner aux clients une version défectueuse grâce à un test de santé.
      * Revenir en arrière, à la main et automatiquement.
  summary:
    en: |
      | you want | option of `docker service update` |
      |---|---|
      | a new version | `--image` |
      | no gap | `--update-order start-first` |
      | requests only for tasks that work | `--health-cmd` |
      | the former version | `--rollback` |
      | that, without you | `--update-failure-action rollback` |
    fr: |
      | vous voulez | option de `docker service update` |
      |---|---|
      | une nouvelle version | `--image` |
      | aucune interruption | `--update-order start-first` |
      | des requêtes seulement pour les tâches saines | `--health-cmd` |
      | la version précédente | `--rollback` |
      | la même chose, sans vous | `--update-failure-action rollback` |

standIns: true
defaults: {memory: 768}
managers: 1
workers: 1

steps:
  - name: open the shop
    on: manager-1
    run: docker service create --detach --name shop --replicas 2 --publish 8080:80 swarmlab/shop:1

  - name: release version 2
    text:
      en: |
        # A new version
        The service `shop` answers at http://${machine.manager-1.ip}:8080/ with version 1. In a **rolling update**, the swarm replaces
        one task after the other, so that the others go on answering.

        ![Three moments of an update: old tasks, old and new ones, new tasks](diagrams/updates.svg)

        Bring `shop` to the image `swarmlab/shop:2`.
      fr: |
        # Une nouvelle version
        Le service `shop` répond sur http://${machine.manager-1.ip}:8080/ en version 1. Lors d'une **mise à jour progressive**, le swarm
        remplace une tâche après l'autre, pendant que les autres continuent de répondre.

        ![Trois moments d'une mise à jour : anciennes tâches, anciennes et nouvelles, nouvelles](diagrams/updates.svg)

        Passez `shop` à l'image `swarmlab/shop:2`.
    hint:
      en: ["Do not remove the service: `docker service update --help`.", "You need `--image`, and the name of the service at the end."]
      fr: ["Ne supprimez pas le service : `docker service update --help`.", "Il vous faut `--image`, et le nom du service à la fin."]
    on: manager-1
    run: docker service update --image swarmlab/shop:2 shop
    check: &version-2 {service: shop, image: "swarmlab/shop:2"}
    alternatives:
      - run: docker service update --detach --update-parallelism 2 --image docker.io/swarmlab/shop:2 shop
    mistakes:
      - {run: "docker service update --detach --image busybox shop", says: "has the image `busybox"}
    afterwards:
      en: "`docker service ps shop` still lists the former tasks. A task never changes: an update replaces it."
      fr: "`docker service ps shop` liste encore les anciennes tâches. Une tâche ne change jamais : une mise à jour la remplace."

  - name: the former tasks are listed
    proof: true
    on: manager-1
    run: docker service ps shop
    expect: {table: {has: [{where: {IMAGE: "swarmlab/shop:1"}, cells: {DESIRED STATE: Shutdown}}]}}

  - name: set the pace
    text:
      en: |
        # First the new, then the old
        The swarm has stopped each old task *before* it started the new one. Change that for all future updates:

        * the new task starts first;
        * the swarm waits 2 seconds before it turns to the next one.
      fr: |
        # D'abord le neuf, ensuite l'ancien
        Le swarm a arrêté chaque ancienne tâche *avant* de démarrer la nouvelle. Changez cela pour les prochaines mises à jour :

        * la nouvelle tâche démarre en premier ;
        * le swarm attend 2 secondes avant de passer à la suivante.
    hint:
      en: ["The options of `docker service update` that you need begin with `--update-`.", "They are about the order and the delay."]
      fr: ["Les options utiles de `docker service update` commencent par `--update-`.", "Elles concernent l'ordre et le délai."]
    on: manager-1
    run: docker service update --detach --update-order start-first --update-delay 2s shop
    check:
      - *version-2
      - on: manager-1
        run: docker service inspect --format '{{.Spec.UpdateConfig.Order}}' shop
        expect: {stdout: start-first}
        missing: {en: "The order of updates is `${output}`.", fr: "L'ordre des mises à jour est `${output}`."}
      - on: manager-1
        run: docker service inspect --format '{{.Spec.UpdateConfig.Delay}}' shop
        expect: {stdout: 2s}
        missing: {en: "The delay is `${output}`, not `2s`.", fr: "Le délai est de `${output}`, et non de `2s`."}
    alternatives:
      - run: docker service update --detach --update-delay 2000ms shop && docker service update --detach --update-order=start-first shop
        undo: docker service update --detach --update-delay 0s --update-order stop-first shop
    mistakes:
      - {run: docker service update --detach --update-order start-first --update-delay 2m shop, says: "The delay is `2m0s`"}

  - name: add a health check
    text:
      en: |
        # Running is not working
        For the swarm, a task is fine as soon as its program runs. A **health check** asks more: a command in the container has to
        succeed, again and again.

        Give `shop` the check `wget -q -O /dev/null 127.0.0.1`, every 2 seconds.
      fr: |
        # Tourner n'est pas fonctionner
        Pour le swarm, une tâche va bien dès que son programme tourne. Un **test de santé** (health check) en demande plus : une commande
        doit réussir dans le conteneur, encore et encore.

        Donnez à `shop` le test `wget -q -O /dev/null 127.0.0.1`, toutes les 2 secondes.
    hint:
      en: ["The options begin with `--health-`.", "Put the command in quotes, so that it is one word for your shell."]
      fr: ["Les options commencent par `--health-`.", "Mettez la commande entre guillemets, pour que votre shell y voie un seul mot."]
    on: manager-1
    run: docker service update --health-cmd 'wget -q -O /dev/null 127.0.0.1' --health-interval 2s shop
    check:
      - on: manager-1
        run: docker service inspect --format '{{json .Spec.TaskTemplate.ContainerSpec.Healthcheck}}' shop
        expect: {stdout: {contains: wget}}
        missing:
          en: "`shop` has no health check with `wget`. The command runs in the container, and this image has no `curl`."
          fr: "`shop` n'a pas de test de santé avec `wget`. La commande s'exécute dans le conteneur, et cette image n'a pas `curl`."
      - on: manager-1
        run: docker service inspect --format '{{join .Spec.TaskTemplate.ContainerSpec.Healthcheck.Test " "}}' shop
        expect: {stdout: {pattern: '^CMD(-SHELL)? wget [^|;&]*(127\.0\.0\.1|localhost)(:80)?/?( [^|;&]*)?( *\|\| *exit 1)?$'}}
        missing: {en: "The check has to ask `127.0.0.1`, and to fail if `wget` does.", fr: "Le test doit interroger `127.0.0.1`, et échouer si `wget` échoue."}
      - on: manager-1
        run: docker service inspect --format '{{.Spec.TaskTemplate.ContainerSpec.Healthcheck.Interval}}' shop
        expect: {stdout: 2s}
        missing: {en: "The check does not run every 2 seconds.", fr: "Le test n'est pas lancé toutes les 2 secondes."}
      - *version-2
    alternatives:
      - run: docker service update --detach --health-interval 2s --health-cmd 'wget -qO- http://localhost/ || exit 1' shop
    mistakes:
      - {run: docker service update --detach --health-cmd 'curl -f 127.0.0.1' --health-interval 2s shop, says: has no `curl`}
      - {run: docker service update --detach --health-cmd 'wget -q -O /dev/null 127.0.0.1 || true' --health-interval 2s shop, says: to fail if `wget` does}

  - name: release the broken version 3
    text:
      en: |
        # A bad day
        Version 3 starts, but answers every request with an error. Nobody knows that yet. Release `swarmlab/shop:3`, and watch what
        customers get.
      fr: |
        # Un mauvais jour
        La version 3 démarre, mais répond à chaque requête par une erreur. Personne ne le sait encore. Livrez `swarmlab/shop:3`, et
        observez ce que reçoivent les clients.
    hint: {en: As with version 2., fr: Comme pour la version 2.}
    on: manager-1
    run: docker service update --detach --image swarmlab/shop:3 shop
    check:
      - on: manager-1
        run: docker service inspect --format '{{.Spec.TaskTemplate.ContainerSpec.Image}}' shop
        expect: {stdout: {contains: "shop:3"}}
        missing: {en: "`shop` does not have version 3.", fr: "`shop` n'a pas la version 3."}
      - on: manager-1
        run: docker service inspect --format '{{.UpdateStatus.State}}' shop
        expect: {stdout: paused}
        missing: {en: "The swarm is trying version 3.", fr: "Le swarm essaie la version 3."}
    alternatives:
      - run: docker service update --detach --health-retries 1 --image docker.io/swarmlab/shop:3 shop
    # All new tasks get version 3, so the same release has to begin again.
    afterRestart:
      - {on: manager-1, run: "docker service inspect --format '{{json .Spec}}' shop >/tmp/release.json", until: 1m}
      - on: manager-1
        run: |-
          docker service rollback --detach shop
          until docker service inspect --format '{{.UpdateStatus.State}}' shop | grep rollback_completed; do sleep 1; done
          version=$(docker service inspect --format '{{.Version.Index}}' shop)
          curl --silent --show-error --fail --unix-socket /var/run/docker.sock --json @/tmp/release.json "localhost/services/shop/update?version=$version"
        timeout: 2m
      - {on: manager-1, run: "docker service inspect --format '{{.UpdateStatus.State}}' shop", expect: {stdout: paused}, until: 2m}
    mistakes:
      - {run: "docker pull --quiet swarmlab/shop:3", says: does not have version 3}
    afterwards:
      en: "The first new task never became healthy, so the swarm has **paused** the update. `docker service ps shop` shows the attempts."
      fr: "La première nouvelle tâche n'a jamais été saine : le swarm a **suspendu** la mise à jour. `docker service ps shop` montre les essais."

  - name: customers get version 2
    proof: true
    on: manager-1
    run: curl --silent --fail --max-time 10 http://${machine.manager-1.ip}:8080/
    repeat: 8
    expect: {stdout: {lines: {exactly: 8, each: '^Shop 2 '}}}

  - name: why no customer has noticed
    text:
      en: |
        # A question
        No customer has seen an error. Why?
      fr: |
        # Une question
        Aucun client n'a vu d'erreur. Pourquoi ?
    answers:
      - text: {en: The swarm tests each image before it starts a task., fr: Le swarm teste chaque image avant de démarrer une tâche.}
        why: {en: "No. It has started version 3.", fr: "Non. Il a bien démarré la version 3."}
      - text: {en: The swarm repeats a failed request with another task., fr: Le swarm rejoue une requête échouée sur une autre tâche.}
        why: {en: "No. It passes connections on, and never looks at the answers.", fr: "Non. Il transmet les connexions, sans regarder les réponses."}
      - text: {en: A task gets no requests until it is healthy., fr: Une tâche ne reçoit aucune requête tant qu'elle n'est pas saine.}
        right: true
        why: {en: "Yes. The tasks of version 2 have done all the work.", fr: "Oui. Les tâches de la version 2 ont fait tout le travail."}

  - name: roll back
    text:
      en: |
        # Back
        The service still *wants* version 3. The swarm remembers its previous description: return to that.
      fr: |
        # En arrière
        Le service *veut* toujours la version 3. Le swarm se souvient de sa description précédente : revenez-y.
    hint: "`docker service --help`"
    on: manager-1
    run: docker service rollback --detach shop
    check: *version-2
    alternatives:
      - run: docker service update --detach --rollback shop
    mistakes:
      - {on: worker-1, run: docker service rollback shop, says: "has the image `swarmlab/shop:3`"}

  - name: roll back automatically
    text:
      en: |
        # While you sleep
        Next time, the swarm should go back by itself when an update fails. Set that up. *Afterwards*, test it with version 3.
      fr: |
        # Pendant votre sommeil
        La prochaine fois, le swarm doit revenir en arrière de lui-même quand une mise à jour échoue. Réglez cela. *Ensuite*, testez-le
        avec la version 3.
    hint:
      en: ["An option of `docker service update` names the action on a failure.", "Use two commands: a rollback takes back everything that the last one has changed."]
      fr: ["Une option de `docker service update` indique l'action en cas d'échec.", "Utilisez deux commandes : un retour en arrière annule tout ce que la dernière a changé."]
    on: manager-1
    run: |-
      docker service update --detach --update-failure-action rollback shop
      docker service update --detach --image swarmlab/shop:3 shop
    check:
      - on: manager-1
        run: docker service inspect --format '{{.Spec.UpdateConfig.FailureAction}}' shop
        expect: {stdout: rollback}
        missing: {en: "The action on a failure is `${output}`.", fr: "L'action en cas d'échec est `${output}`."}
      - on: manager-1
        run: docker service inspect --format '{{with .UpdateStatus}}{{.State}}{{end}}' shop
        expect: {stdout: rollback_completed}
        missing: {en: "The swarm has not taken version 3 back by itself yet.", fr: "Le swarm n'a pas encore retiré la version 3 de lui-même."}
      - *version-2
    alternatives:
      - run: docker service update --detach --update-failure-action=rollback --rollback-order start-first shop && docker service update --detach --image swarmlab/shop:3 shop
    accepts:
      - swarmlab/shop:4 for swarmlab/shop:3
    mistakes:
      - {run: docker service update --detach --update-failure-action continue shop, says: "is `continue`"}
