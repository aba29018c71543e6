# yaml-language-server: $schema=lab.schema.json
#
# An encrypted overlay network: WireGuard between the nodes. Packet counters show that no plain text crosses the machines' network. Large packets
# pass, and the encryption recovers after a restart of swarmd, the removal of its device and a power failure.
name: encrypted-network
description: An encrypted overlay network between two machines, checked with packet counters.

standIns: true
orchestrator: swarmd
defaults: {memory: 768}
managers: 1
workers: 1

steps:
  - name: create an encrypted network
    on: manager-1
    run: docker network create --driver overlay --opt encrypted --attachable secret
    expect:
      stdout: {pattern: '^[a-z0-9]{25}$'}

  - name: the network is encrypted
    on: manager-1
    run: docker network inspect --format '{{json .Options}}' secret
    expect:
      stdout: {contains: '"encrypted":""'}

  - name: count the packets between the machines on the manager
    on: manager-1
    run: &count |
      sudo nft -f - <<'RULES'
      table inet watch {
        counter sealed { }
        counter plain { }
        chain sent {
          type filter hook output priority 0;
          oifname "eth0" udp dport 4790 counter name "sealed"
          oifname "eth0" udp dport 4789 counter name "plain"
        }
        chain received {
          type filter hook prerouting priority -400;
          iifname "eth0" udp dport 4790 counter name "sealed"
          iifname "eth0" udp dport 4789 counter name "plain"
        }
      }
      RULES

  - name: count them on the worker
    on: worker-1
    run: *count

  - name: create a service with one task per machine
    on: manager-1
    run: |
      docker service create --detach --name pair --mode global --network secret --stop-grace-period 1s busybox \
        sh -c 'mkdir /www; yes 0123456789 | head -c 3000000 > /www/big; hostname > /www/name; exec httpd -f -h /www'
    timeout: 10m
    expect:
      stdout: {pattern: '^[a-z0-9]{25}$'}

  - name: both tasks run
    on: manager-1
    run: docker service ls
    until: 5m
    expect:
      table:
        has:
          - where: {NAME: pair}
            cells: {REPLICAS: 2/2}

  - name: the worker's task reaches both tasks with ping and HTTP
    on: worker-1
    run: &reach |
      docker exec $(docker ps --quiet --filter name=pair) sh -c '
        for address in $(nslookup -type=a tasks.pair | sed -n "s/^Address: *//p" | grep -v :53); do
          ping -c 2 -s 1342 $address
          ping -c 2 -s 4000 $address
          echo "name $(wget -T 10 -qO- http://$address/name)"
          echo "sum $(wget -T 60 -qO- http://$address/big | md5sum)"
        done'
    until: {within: 3m, every: 5s}
    expect: &reached
      stdout:
        lines: {exactly: 4, matching: ' 2 packets received, 0% packet loss'}
        pattern: '^sum [0-9a-f]{32}'
      distinct: {pattern: '^name ([0-9a-f]{12})$', exactly: 2}

  - name: the manager's task reaches both tasks
    on: manager-1
    run: *reach
    until: {within: 1m, every: 5s}
    expect: *reached

  - name: both tasks send the same data
    on: manager-1
    run: *reach
    expect:
      distinct: {pattern: '^sum ([0-9a-f]{32})', exactly: 1}

  - name: the manager saw only WireGuard packets
    on: manager-1
    run: &counters sudo nft list table inet watch | tr -s '\n\t ' ' '
    expect: &nothing-in-clear
      stdout:
        pattern: ['counter sealed \{ packets [1-9][0-9]{2,} ', 'counter plain \{ packets 0 bytes 0 \}']

  - name: the worker saw only WireGuard packets
    on: worker-1
    run: *counters
    expect: *nothing-in-clear

  - name: plain packets go through the WireGuard device
    on: worker-1
    run: |
      ip -brief -6 address show dev sww-nodes
      ip -brief -details link show dev sww-nodes
      ip -details link show type vxlan
      cat /sys/class/net/sww-nodes/statistics/rx_packets
    expect:
      stdout:
        pattern: ['^sww-nodes .* fd73:7761:726d:[0-9a-f:]+/48', '^[1-9][0-9]{2,}$', 'swv-.* mtu 1370 ']

  - name: plain frames from other machines are dropped
    on: manager-1
    run: sudo nft list chain inet swarmd unsealed
    expect:
      stdout: {contains: '@th,96,24'}

  # ---- Recovery of nodes
  - name: read the key of the worker
    on: worker-1
    run: sudo stat --format '%a' /run/swarmd/tunnel.key && sudo sha256sum /run/swarmd/tunnel.key
    expect:
      stdout: {pattern: '^600$'}
    capture:
      key: '([0-9a-f]{64})'

  - name: remove the WireGuard device
    on: worker-1
    run: sudo ip link delete sww-nodes

  - name: the device is restored
    on: worker-1
    run: ip -brief -6 address show dev sww-nodes
    until: {within: 30s, every: 1s}
    expect:
      stdout: {contains: 'fd73:7761:726d:'}

  - name: the tasks reach each other again
    on: worker-1
    run: *reach
    until: {within: 1m, every: 5s}
    expect: *reached

  - name: restart swarmd
    on: worker-1
    run: sudo systemctl restart swarmd

  - name: swarmd keeps its key
    on: worker-1
    run: sudo sha256sum /run/swarmd/tunnel.key
    until: 30s
    expect:
      stdout: {contains: '${key}'}

  - name: the tasks reach each other after the restart
    on: worker-1
    run: *reach
    until: {within: 1m, every: 5s}
    expect: *reached

  - name: cut the power of the worker
    fault: {kill: worker-1}

  - name: start the worker
    fault: {start: worker-1}

  - name: the worker has a new key
    on: worker-1
    run: sudo sha256sum /run/swarmd/tunnel.key
    until: 2m
    expect:
      stdout: {lacks: '${key}'}

  - name: count the packets on the worker again
    on: worker-1
    run: *count

  - name: both tasks run again
    on: manager-1
    run: docker service ls
    until: 3m
    expect:
      table:
        has:
          - where: {NAME: pair}
            cells: {REPLICAS: 2/2}

  - name: the worker's new task reaches both tasks
    on: worker-1
    run: *reach
    until: {within: 3m, every: 5s}
    expect: *reached

  - name: the manager's task reaches the worker's new task
    on: manager-1
    run: *reach
    until: {within: 1m, every: 5s}
    expect: *reached

  - name: the manager still saw no plain text
    on: manager-1
    run: *counters
    expect: *nothing-in-clear

  - name: the worker still saw no plain text
    on: worker-1
    run: *counters
    expect: *nothing-in-clear

  # ---- Removal
  - name: remove the service
    on: manager-1
    run: docker service rm pair
    expect:
      stdout: pair

  - name: the WireGuard device is removed
    on: worker-1
    run: ip -brief link show
    until: {within: 1m, every: 1s}
    expect:
      stdout: {lacks: sww-nodes}

  # ---- Routing mesh
  - name: recreate the ingress network with encryption
    on: manager-1
    run: |
      echo y | docker network rm ingress
      docker network create --driver overlay --ingress --opt encrypted mesh
    expect:
      stdout: {pattern: '^[a-z0-9]{25}$'}

  - name: publish a port of a task on the worker
    on: manager-1
    run: docker service create --detach --name web --constraint node.hostname==worker-1 --publish 8080:80 whoami
    expect:
      stdout: {pattern: '^[a-z0-9]{25}$'}

  - name: the manager answers on the published port
    on: host
    run: curl --silent --fail --max-time 10 http://${machine.manager-1.ip}:8080/
    until: {within: 3m, every: 2s}
    expect:
      stdout: {contains: 'Hostname: '}

  - name: the request crossed the network encrypted
    on: manager-1
    run: *counters
    expect: *nothing-in-clear

  - name: recreate the ingress network without encryption
    on: manager-1
    run: |
      docker service rm web
      echo y | docker network rm mesh
      docker network create --driver overlay --ingress ingress
    expect:
      stdout: {pattern: '^[a-z0-9]{25}$'}

  - name: the WireGuard device is removed again
    on: manager-1
    run: ip -brief link show
    until: {within: 1m, every: 1s}
    expect:
      stdout: {lacks: sww-nodes}
