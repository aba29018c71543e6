# yaml-language-server: $schema=lab.schema.json
#
# A checkpoint of three managers with a service. The steps then break the swarm until it loses its quorum, and rewind it. Finally the
# whole lab is suspended and resumed.
name: rewind
description: Break a swarm beyond repair, rewind it to a checkpoint, and suspend and resume the lab.

standIns: true
defaults: {memory: 768}
managers: {count: 3, names: "m{n}"}

steps:
  # ---- A healthy swarm
  - name: create a service with three replicas
    on: m1
    run: docker service create --name web --replicas 3 --publish 80:8080 xataz/nginx:mainline
    timeout: 10m
    expect:
      stdout: {pattern: '^[a-z0-9]{25}$'}

  - name: all three replicas run
    on: m1
    run: docker service ls
    until: 5m
    expect:
      table: &three-replicas
        rows: 1
        has:
          - where: {NAME: web}
            cells: {MODE: replicated, REPLICAS: 3/3}

  - name: every node answers
    on: host
    run: &ask-every-node |
      for address in ${machine.m1.ip} ${machine.m2.ip} ${machine.m3.ip}; do
        curl --fail --silent --show-error --max-time 10 http://$address/
        echo
      done
    until: {within: 3m, every: 5s}
    expect: &three-answers
      stdout:
        lines: {exactly: 3, matching: '<h1>Nginx .* on [0-9a-f]{12}</h1>'}

  - name: record the tasks
    on: m1
    run: docker service ps --quiet --no-trunc --filter desired-state=running web | sort
    expect:
      stdout:
        lines: 3
    capture:
      tasks: {whole: true}

  - name: write a marker to the memory and the disk of a machine
    on: m2
    run: echo before > /dev/shm/mark && echo before > mark

  - name: create a checkpoint
    checkpoint: all-well

  # ---- Failures
  - name: overwrite the marker
    on: m2
    run: echo after > /dev/shm/mark && echo after > mark

  - name: remove the service
    on: m1
    run: docker service rm web
    expect:
      stdout: web

  - name: demote a manager
    on: m1
    run: docker node demote m3
    expect:
      stdout: Manager m3 demoted in the swarm.

  - name: two managers are left
    on: m1
    run: docker node ls
    until: 3m
    expect:
      table:
        has:
          - where: {HOSTNAME: m3}
            cells: {MANAGER STATUS: ''}
          - where: {HOSTNAME: m2}
            cells: {MANAGER STATUS: /^(Leader|Reachable)$/}

  - name: cut the power of one of them
    fault: {kill: m2}

  - name: the swarm has lost its quorum
    on: m1
    run: docker node ls
    timeout: 2m
    until: 5m
    expect:
      exit: nonzero
      stderr:
        pattern: 'does not have a leader|context deadline exceeded|lost quorum'

  # ---- Rewind
  - name: rewind to the checkpoint
    rewind: all-well

  - name: all nodes are ready and all managers reachable
    on: m1
    run: docker node ls
    expect:
      table: &three-managers
        rows: 3
        has:
          - cells: {STATUS: Ready, AVAILABILITY: Active}
            count: 3
          - where: {MANAGER STATUS: Leader}
            count: 1
          - where: {MANAGER STATUS: Reachable}
            count: 2

  - name: the service exists again
    on: m1
    run: docker service ls
    until: 1m
    expect:
      table: *three-replicas

  - name: the tasks are the same
    on: m1
    run: docker service ps --quiet --no-trunc --filter desired-state=running web | sort
    expect:
      stdout: '${tasks}'

  - name: every node answers again
    on: host
    run: *ask-every-node
    until: {within: 1m, every: 2s}
    expect: *three-answers

  - name: memory and disk are restored
    on: m2
    run: cat /dev/shm/mark mark
    expect:
      stdout: |
        before
        before

  - name: the clocks are correct
    on: host
    run: &compare-clocks |
      for machine in m1 m2 m3; do
        there=$(docker-machine ssh $machine date +%s)
        echo "$machine is $(($(date +%s) - there)) s behind"
      done
    expect: &right-clocks
      stdout:
        lines: {exactly: 3, each: '^m[123] is -?[0-9] s behind$'}

  # ---- Suspend and resume
  - name: suspend the lab
    suspend: true

  - name: wait
    wait: 20s

  - name: resume the lab
    resume: true

  - name: all nodes are ready and all managers reachable after the resume
    on: m1
    run: docker node ls
    expect:
      table: *three-managers

  - name: the service exists after the resume
    on: m1
    run: docker service ls
    until: 1m
    expect:
      table: *three-replicas

  - name: the tasks are the same after the resume
    on: m1
    run: docker service ps --quiet --no-trunc --filter desired-state=running web | sort
    expect:
      stdout: '${tasks}'

  - name: every node answers after the resume
    on: host
    run: *ask-every-node
    until: {within: 1m, every: 2s}
    expect: *three-answers

  - name: the clocks are correct after the resume
    on: host
    run: *compare-clocks
    expect: *right-clocks

  # ---- A checkpoint can be used repeatedly
  - name: rewind a second time
    rewind: all-well

  - name: all nodes are ready after the second rewind
    on: m1
    run: docker service ls
    until: 1m
    expect:
      table: *three-replicas
