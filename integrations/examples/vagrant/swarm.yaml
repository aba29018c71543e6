# The machines of a Vagrantfile of 54 lines, which installs Docker, writes /etc/hosts and forms a swarm. Roles do all of that here.
# https://github.com/tdi/vagrant-docker-swarm/blob/0d33c51e821a929fbdaa61453a6c33f16fd8fefd/Vagrantfile
name: swarm
defaults: {system: ubuntu-24.04, folders: '.:/vagrant'}
machines:
  manager: {role: manager, ip: 192.168.10.2}
  worker1: {role: worker, ip: 192.168.10.3}
  worker2: {role: worker, ip: 192.168.10.4}
