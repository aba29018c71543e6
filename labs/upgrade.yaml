# yaml-language-server: $schema=lab.schema.json
#
# Rehearses an upgrade of Docker from 26 to 28, one node after the other, while a service answers. With --orchestrator engine, the swarm
# is Docker's own, as on your servers. The first run downloads Docker 28 from Debian.
name: upgrade
description: A rolling upgrade from Docker 26 to 28, while requests are counted.

standIns: true
defaults: {memory: 768, engine: {version: 26}}
managers: 1
workers: 2

steps:
  - name: create a service
    on: manager-1
    run: docker service create --quiet --name web --replicas 3 --publish 8080:80 whoami
    timeout: 10m

  - name: all nodes have Docker 26
    on: manager-1
    run: docker node ls
    expect: {table: {has: [{where: {ENGINE VERSION: /^26\./}, count: 3}]}}

  - name: upgrade the manager
    upgrade: {to: 28, machines: managers}

  # Half-upgraded swarms fail in their own ways.
  - name: the mixed swarm can update a service
    on: manager-1
    run: docker service update --quiet --env-add RELEASE=2 web
    timeout: 10m

  # With maxFailures, the step fails if more requests do.
  - name: upgrade the workers
    upgrade: {to: 28, machines: workers}

  - name: all nodes have Docker 28, and take tasks again
    on: manager-1
    run: docker node ls
    until: 1m
    expect:
      table: {has: [{where: {ENGINE VERSION: /^28\./}, cells: {STATUS: Ready, AVAILABILITY: Active}, count: 3}]}

  - name: the service runs and answers
    until: 1m
    expect:
      services: {web: 3}
      http: {url: 'http://${machine.worker-2.ip}:8080/', contains: Hostname}
