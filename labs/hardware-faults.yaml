# yaml-language-server: $schema=lab.schema.json
#
# Faults that only virtual machines can have, because light machines share the kernel, the disk and the clock of this computer: slow
# connections, a slow disk, a full disk, and a wrong clock.
name: hardware-faults
description: Slow connections, slow and full disks, and a wrong clock in a swarm of virtual machines.

standIns: true
defaults: {memory: 768}
managers: 1
workers: 1

steps:
  - name: create a service on both machines
    on: manager-1
    run: docker service create --quiet --name web --mode global --publish 8080:80 whoami
    timeout: 10m

  # ---- Slow connections
  - name: delay all packets of the worker
    fault: {slow: worker-1, delay: 300ms, loss: 1%, rate: 1mbit, for: 5m}

  # A packet and its answer are both delayed.
  - name: answers need 600 ms longer
    on: manager-1
    run: ping -c 5 ${machine.worker-1.ip}
    until: 1m
    expect: {stdout: {pattern: 'min/avg/max/mdev = [67]\d\d\.'}}

  - name: the swarm does not mind
    on: manager-1
    run: docker node ls
    expect: &worker-ready
      table: {has: [{where: {HOSTNAME: worker-1}, cells: {STATUS: Ready}}]}

  - name: restore the connections
    fault: {heal: worker-1}

  # ---- Disks
  - name: slow down the disk
    fault: {slow: worker-1, disk: 1M, for: 5m}

  - name: 5 MB need 5 seconds
    on: worker-1
    run: dd if=/dev/zero of=large bs=1M count=5 oflag=direct; rm large
    expect: {stderr: {pattern: 'copied, [5-9](\.\d+)? s'}}

  - name: fill the disk
    fault: {fill: worker-1, for: 5m}

  - name: nothing more fits on it
    on: worker-1
    run: trap 'rm large' EXIT; head -c 50M /dev/zero > large
    expect: {exit: nonzero, stderr: {contains: No space left on device}}

  - name: the service still answers
    until: 30s
    expect: {http: {url: 'http://${machine.worker-1.ip}:8080/', contains: Hostname}}

  - name: repair the disk
    fault: {heal: worker-1}

  - name: there is room again
    on: worker-1
    run: head -c 50M /dev/zero > large && rm large

  # ---- The clock
  - name: set the worker's clock ahead by an hour
    fault: {clock: worker-1, ahead: 1h, for: 5m}

  - name: it is an hour later there
    on: host
    run: &difference |
      echo $(($(docker-machine ssh worker-1 date +%s) - $(date +%s)))
    expect: {stdout: {pattern: '^3(59\d|60\d)$'}}

  - name: the worker is still ready
    on: manager-1
    run: docker node ls
    expect: *worker-ready

  - name: correct the clock
    fault: {heal: worker-1}

  - name: the time is right again
    on: host
    run: *difference
    expect: {stdout: {pattern: '^-?[0-3]$'}}

  - name: the worker is ready
    on: manager-1
    run: docker node ls
    until: 1m
    expect: *worker-ready
