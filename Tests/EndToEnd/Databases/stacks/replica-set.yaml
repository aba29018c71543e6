# A replica set of MongoDB in directories of the node. A job initiates it.
x-member: &member
  image: trial/mongo:4.2
  command: --replSet rs0
  deploy: {endpoint_mode: dnsrr}
services:
  first: {<<: *member, hostname: first, volumes: ["/mnt/first:/data/db"]}
  second: {<<: *member, hostname: second, volumes: ["second:/data/db"]}
  init:
    image: trial/mongo:4.2
    command:
      - mongo
      - --host=first
      - --eval
      - "quit(1 - rs.initiate({_id: 'rs0', members: [{_id: 0, host: 'first'}, {_id: 1, host: 'second', priority: 0}]}).ok)"
    deploy: {restart_policy: {condition: on-failure}}
volumes:
  second: {driver_opts: {type: none, o: bind, device: /mnt/second}}
