name: page-lesson
description: {en: Exercises for the tests of the page., fr: Des exercices pour les tests de la page.}
managers: 1
workers: 1
steps:
  - name: a service
    text:
      en: |
        # Start a service

        Start `web` with **two** replicas. <img src=x onerror="document.title='hacked'"><script>document.title='hacked'</script>
        [A link](javascript:alert(1)) and <token> are only text.

        ![a picture](picture.svg)

        | a | *table* |
        |---|---|
        | with | cells |

        <details><summary>Folded</summary>

        > ```bash on=host
        > echo no command
        > ```

        </details>

        ${run}
      fr: |
        # Démarrer un service

        Démarrez `web` avec **deux** réplicas.

        ${run}
    hint: 'Use `--replicas 2`.'
    on: manager-1
    files: {stack.yml: "services:\n"}
    run: docker service create --quiet --name web --replicas 2 --publish 8080:80 whoami
    check: {service: web, replicas: 2}
  # The file has to survive an undo, so it is in the test environment.
  - name: wait for the test
    on: host
    run: test -e /run/go
    until: 10m
  - name: read
    text: {en: Read this., fr: Lisez ceci.}
  - name: read on
    text: {en: 'Read this, too.', fr: Lisez aussi ceci.}
  - name: scale
    text: {en: 'Scale `web` to one replica.', fr: 'Réduisez `web` à un réplica.'}
    on: manager-1
    run: docker service scale --detach web=1
    check: {service: web, replicas: 1}
