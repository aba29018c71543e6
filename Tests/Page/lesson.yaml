name: page-lesson
strict: true
description: {en: Exercises for the tests of the page., fr: Des exercices pour les tests de la page.}
managers: 1
workers: 1
steps:
  - name: a service
    text:
      en: |
        # Start a service

        Start `web` with **two** replicas. <img src=x onerror="document.title='hacked'"> is only text.

        ${run}
      fr: |
        # Démarrer un service

        Démarrez `web` avec **deux** réplicas.

        ${run}
    hint: 'Use `--replicas 2`.'
    on: manager-1
    run: docker service create --quiet --name web --replicas 2 --publish 8080:80 whoami
    check:
      on: manager-1
      run: docker service ls
      expect: {table: {has: [{where: {NAME: web}, cells: {REPLICAS: 2/2}}]}}
      missing: {en: There is no service `web` with 2/2 replicas yet., fr: Il n'y a pas encore de service `web` avec 2/2 réplicas.}
  - name: read
    text: {en: Read this., fr: Lisez ceci.}
  - name: scale
    text: {en: 'Scale `web` to one replica.', fr: 'Réduisez `web` à un réplica.'}
    on: manager-1
    run: docker service scale --detach web=1
    check: {on: manager-1, run: docker service ls, expect: {table: {has: [{where: {NAME: web}, cells: {REPLICAS: 1/1}}]}}}
