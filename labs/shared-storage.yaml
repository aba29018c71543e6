# yaml-language-server: $schema=lab.schema.json
#
# A task that moves to another node finds an empty volume, unless the volume is on a file server. That server then is a single point of
# failure. Needs virtual machines.
name: shared-storage
description: A task moves and finds its data on a file server, which then is cut off.

standIns: true
defaults: {memory: 768}
managers: 1
workers: 1
fileServer: nas

steps:
  - name: create a service with a local volume, and one on the file server
    on: manager-1
    run: >
      docker service create --quiet --name notes --constraint node.role==manager --init
      --mount type=volume,source=local,target=/local
      --mount type=volume,source=shared,target=/shared,volume-opt=type=nfs,volume-opt=o=addr=nas,volume-opt=device=:/srv/nfs
      busybox sleep 100000
    timeout: 10m

  - name: write to both
    on: manager-1
    run: docker exec $(docker ps -q) sh -c 'echo first | tee /local/notes >/shared/notes'

  - name: move the task
    on: manager-1
    run: docker service update --quiet --constraint-rm node.role==manager --constraint-add node.role==worker notes
    timeout: 10m

  - name: the local volume is empty there
    on: worker-1
    run: docker exec $(docker ps -q) ls -A /local
    expect: {stdout: {lines: 0}}

  - name: the file server has the data
    on: worker-1
    run: &read docker exec $(docker ps -q) cat /shared/notes
    expect: {stdout: first}

  - name: save the lab, with the file server
    checkpoint: first

  - name: cut the file server off
    fault: {cut: nas}

  - name: the task waits for it
    on: worker-1
    run: timeout 5 docker exec $(docker ps -q) sh -c 'echo second >>/shared/notes'
    expect: {exit: 124}

  - name: the swarm notices nothing
    expect: {services: {notes: 1}}

  - name: connect the file server again
    fault: {heal: nas}

  - name: the task has finished its write
    on: nas
    run: cat /srv/nfs/notes
    until: 3m
    expect: {stdout: {contains: second}}

  - name: return to the checkpoint
    rewind: first

  - name: the file is as it was then
    on: worker-1
    run: *read
    expect: {stdout: first}
