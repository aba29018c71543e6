# A swarm of cloud images, whose Docker comes from get.docker.com. scripts/test/originals runs it for each system.
name: installer
defaults: {system: debian-13}
machines: {n1: manager, n2: worker}
steps:
  - name: a service runs on both nodes
    on: n1
    run: docker service create --quiet --name web --mode global --publish 8080:80 nginx
  - name: its port answers
    on: n2
    run: curl --fail --silent --retry 30 --retry-all-errors http://127.0.0.1:8080/
