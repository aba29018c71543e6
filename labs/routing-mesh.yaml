# yaml-language-server: $schema=lab.schema.json
#
# Published ports and overlay networks on three machines: ports on every node, DNS names, isolated networks, UDP, SCTP and large transfers.
# Requests continue during a service update, a leader failure and a network partition.
name: routing-mesh
description: Published ports answer on every node, even during updates and failures.

standIns: true
orchestrator: swarmd
defaults: {memory: 768}
managers: 3

steps:
  - name: create two networks
    on: manager-1
    run: docker network create --driver overlay front && docker network create --driver overlay back

  - name: create the services
    on: manager-1
    run: |
      docker service create --detach --name web --replicas 2 --publish 8080:80 --network name=front,alias=www \
        --update-order start-first --update-monitor 2s --stop-grace-period 5s \
        --health-cmd 'wget -q -O /dev/null http://127.0.0.1/' --health-start-period 5m --health-interval 15s --health-timeout 1m whoami
      docker service create --detach --name everywhere --mode global --publish published=8081,target=80,mode=host whoami
      docker service create --detach --name asker --mode global --network front busybox sleep 100000
      docker service create --detach --name stranger --constraint node.hostname==manager-2 --network back busybox sleep 100000
      docker service create --detach --name files --constraint node.hostname==manager-3 --network front \
        --publish 9000:9/udp --publish 9000:9/sctp \
        busybox sh -c 'mkdir /www; yes 0123456789 | head -c 5000000 > /www/big; exec httpd -f -h /www'

  - name: all services run
    on: manager-1
    run: docker service ls
    until: 10m
    expect:
      table:
        has:
          - where: {NAME: web}
            cells: {REPLICAS: 2/2, PORTS: '*:8080->80/tcp'}
          - where: {NAME: everywhere}
            cells: {REPLICAS: 3/3}
          - where: {NAME: asker}
            cells: {REPLICAS: 3/3}
          - where: {NAME: stranger}
            cells: {REPLICAS: 1/1}
          - where: {NAME: files}
            cells: {REPLICAS: 1/1}

  # ---- Published ports
  - name: every node balances requests over both tasks
    on: host
    run: &ask-all |
      for node in ${machine.manager-1.ip} ${machine.manager-2.ip} ${machine.manager-3.ip}; do
        for i in 1 2 3 4; do curl --silent --fail --max-time 10 http://$node:8080/ | grep Hostname; done
      done
    until: {within: 1m, every: 2s}
    expect:
      stdout: {lines: 12}
      distinct: {pattern: '^Hostname: (\S+)', exactly: 2, rotating: true}

  - name: a host port reaches the task on that host
    on: host
    run: |
      for node in ${machine.manager-1.ip} ${machine.manager-2.ip} ${machine.manager-3.ip}; do
        for i in 1 2; do curl --silent --fail --max-time 10 http://$node:8081/ | grep Hostname; done
      done
    expect:
      stdout: {lines: 6}
      distinct: {pattern: '^Hostname: (\S+)', exactly: 3}

  - name: start UDP and SCTP servers in the service
    on: manager-3
    run: |
      where=$(docker inspect --format '{{.State.Pid}}' $(docker ps --quiet --filter name=files))
      sudo modprobe sctp
      sudo nsenter --target $where --net setsid perl -MSocket -e '
        socket my $at, PF_INET, SOCK_DGRAM, 0 or die; bind $at, sockaddr_in(9, INADDR_ANY) or die;
        while (my $from = recv $at, my $text, 65535, 0) { send $at, $text, 0, $from }' </dev/null >/dev/null 2>&1 &
      sudo nsenter --target $where --net setsid perl -MSocket -e '
        socket my $at, PF_INET, SOCK_STREAM, 132 or die; bind $at, sockaddr_in(9, INADDR_ANY) or die; listen $at, 5 or die;
        while (accept my $peer, $at) { sysread $peer, my $text, 65535; syswrite $peer, "heard $text"; close $peer }' \
        </dev/null >/dev/null 2>&1 &

  - name: UDP works on every node, also with fragmented datagrams
    on: host
    run: |
      python3 - <<'END'
      import socket
      for node in "${machine.manager-1.ip}", "${machine.manager-2.ip}", "${machine.manager-3.ip}":
          for size in 1, 1400, 8000:
              datagrams = socket.socket(type=socket.SOCK_DGRAM)
              datagrams.settimeout(5)
              datagrams.sendto(b"x" * size, (node, 9000))
              assert datagrams.recv(65535) == b"x" * size
              print(node, size)
      END
    until: 30s
    expect:
      stdout: {lines: 9}

  - name: SCTP works on every node
    on: manager-1
    run: |
      sudo modprobe sctp
      for node in ${machine.manager-1.ip} ${machine.manager-2.ip} ${machine.manager-3.ip}; do
        timeout 10 perl -MSocket -e '
          socket my $to, PF_INET, SOCK_STREAM, 132 or die; connect $to, sockaddr_in(9000, inet_aton($ARGV[0])) or die $!;
          syswrite $to, "$ARGV[0]\n"; sysread $to, my $text, 65535; print $text' $node
      done
    until: 30s
    expect:
      stdout:
        contains: ['heard ${machine.manager-1.ip}', 'heard ${machine.manager-2.ip}', 'heard ${machine.manager-3.ip}']

  # ---- Names and networks
  - name: service names resolve to a virtual address, task names to tasks
    on: manager-1
    run: &names |
      docker exec $(docker ps --quiet --filter name=asker) sh -c '
        for name in web www tasks.web; do
          nslookup -type=a $name | sed -n "s/^Address: */$name /p" | grep -v :53
        done
        for i in 1 2 3 4; do wget -T 10 -qO- http://web/ | grep Hostname; done'
    until: {within: 1m, every: 2s}
    expect: &named
      stdout: {pattern: ['^web 10\.', '^www 10\.'], lines: 8}
      distinct: {pattern: '^Hostname: (\S+)', exactly: 2}

  - name: names resolve on another node
    on: manager-3
    run: *names
    until: {within: 1m, every: 2s}
    expect: *named

  - name: find the tasks of the other network
    on: manager-1
    run: docker service inspect --format '{{(index .Endpoint.VirtualIPs 1).Addr}} {{(index .Endpoint.VirtualIPs 0).Addr}}' web
    expect:
      stdout: {pattern: '^10\.\d+\.\d+\.\d+/24 10\.\d+\.\d+\.\d+/24$'}
    capture:
      first: '^([0-9.]+)'
      second: ' ([0-9.]+)'

  - name: containers cannot resolve or reach tasks of another network
    on: manager-2
    run: |
      docker exec $(docker ps --quiet --filter name=stranger) sh -c '
        nslookup -type=a web
        for address in ${first} ${second}; do wget -T 5 -qO- http://$address/; done'
    expect:
      exit: nonzero
      stdout: {lacks: Hostname, pattern: '(?i)nxdomain|can.t find'}

  - name: a large transfer arrives unchanged
    on: manager-1
    run: |
      docker exec $(docker ps --quiet --filter name=asker) sh -c '
        wget -T 60 -qO- http://files/big | md5sum; yes 0123456789 | head -c 5000000 | md5sum; ping -c 3 -s 1400 tasks.files'
    timeout: 3m
    expect:
      stdout: {contains: '3 packets received'}
      distinct: {pattern: '^([0-9a-f]{32}) ', exactly: 1}

  # ---- Under load
  - name: send requests to every node continuously
    on: host
    run: |
      work=$(mktemp -d)
      for node in ${machine.manager-1.ip} ${machine.manager-2.ip} ${machine.manager-3.ip}; do
        while [ ! -e $work/enough ]; do
          curl --silent --fail --max-time 20 --output /dev/null http://$node:8080/ && echo well || echo "$? from $node"
          sleep 1
        done >> $work/$node 2>&1 < /dev/null &
      done

  - name: update the service, starting new tasks first
    on: manager-2
    run: docker service update --quiet --env-add VERSION=2 web
    timeout: 10m

  - name: the tasks are new
    on: manager-1
    run: docker service inspect --format '{{.UpdateStatus.State}}' web
    until: 1m
    expect:
      stdout: completed

  - name: no request has failed during the update
    on: host
    run: &verdict cat $work/1* | grep -c well; cat $work/1* | grep -v well
    expect: &none-failed
      exit: 1
      stdout: {lines: 1, pattern: '^\d{2,}$'}

  - name: kill swarmd on the leader
    on: manager-1
    run: sudo systemctl kill --signal=KILL swarmd; sudo systemctl stop swarmd

  - name: another manager leads
    on: manager-2
    run: docker node ls
    until: {within: 1m, every: 1s}
    expect:
      table:
        has:
          - where: {HOSTNAME: manager-1}
            cells: {MANAGER STATUS: Unreachable}
          - where: {MANAGER STATUS: Leader}
            cells: {HOSTNAME: '/manager-[23]/'}

  - name: restart swarmd
    on: manager-1
    run: sudo systemctl start swarmd

  - name: the former leader is reachable again
    on: manager-2
    run: docker node ls
    until: {within: 2m, every: 1s}
    expect:
      table:
        has:
          - where: {HOSTNAME: manager-1}
            cells: {STATUS: Ready, MANAGER STATUS: Reachable}

  - name: no request has failed during the leader change
    on: host
    run: *verdict
    expect: *none-failed

  - name: stop the requests
    on: host
    run: touch $work/enough; wait; rm -r $work

  # ---- A network partition
  # If the node is the leader, the others need an election first, and the new leader waits for all nodes before it reports one as down.
  - name: isolate a node for a minute
    on: manager-3
    run: sudo setsid sh -c 'sleep 1; ip link set eth0 down; sleep 60; ip link set eth0 up' </dev/null >/dev/null 2>&1 &

  - name: the other nodes report it as down
    on: manager-1
    run: docker node ls
    until: {within: 1m, every: 1s}
    expect:
      table:
        has:
          - where: {HOSTNAME: manager-3}
            cells: {STATUS: Down}

  - name: the other nodes still answer
    on: host
    run: for i in 1 2 3 4 5 6; do curl --silent --fail --max-time 10 http://${machine.manager-2.ip}:8080/ || exit 1; done
    until: {within: 1m, every: 1s}

  - name: the node is ready again
    on: manager-1
    run: docker node ls
    until: {within: 2m, every: 1s}
    expect:
      table:
        has:
          - where: {HOSTNAME: manager-3}
            cells: {STATUS: Ready, MANAGER STATUS: /Leader|Reachable/}

  - name: all services run again
    on: manager-1
    run: docker service ls
    until: 5m
    expect:
      table:
        has:
          - where: {NAME: web}
            cells: {REPLICAS: 2/2}
          - where: {NAME: everywhere}
            cells: {REPLICAS: 3/3}

  # Each node balances by itself, and starts at either task.
  - name: every node answers after the partition
    on: host
    run: *ask-all
    until: {within: 1m, every: 2s}
    expect:
      stdout: {lines: 12}
      distinct: {pattern: '^Hostname: (\S+)', exactly: 2}

  # ---- Removal
  - name: remove the services
    on: manager-1
    run: docker service rm web everywhere asker stranger files

  - name: their ports are closed on every node
    on: host
    run: |
      for node in ${machine.manager-1.ip} ${machine.manager-2.ip} ${machine.manager-3.ip}; do
        for port in 8080 8081; do curl --silent --max-time 3 http://$node:$port/ && echo answered || echo "curl $?"; done
      done
    until: {within: 1m, every: 2s}
    expect:
      stdout: {lines: {exactly: 6, each: '^curl 7$'}}

  - name: the nodes are only attached to the ingress network
    on: manager-3
    run: ip -brief link show
    until: {within: 3m, every: 2s}
    expect:
      stdout: {lines: {exactly: 1, matching: '^swv-'}}
