# The machines of a Vagrantfile of 33 lines, and the groups of its inventory. Rocky Linux 9 takes the place of 8, and needs more memory.
# https://github.com/geerlingguy/ansible-for-devops/blob/86e1bf80098239cd995d54217585e8d61117d2e7/orchestration/Vagrantfile
name: orchestration
defaults: {system: rocky-9}
groups: {app: , db: }
machines:
  orc-app1.test: {group: app, ip: 192.168.56.4}
  orc-app2.test: {group: app, ip: 192.168.56.5}
  orc-db.test: {group: db, ip: 192.168.56.6}
