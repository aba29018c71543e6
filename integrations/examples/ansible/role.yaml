# Three servers for site.yml: lab run role.yaml -- ansible-playbook site.yml
name: role
allow: [internet]  # the playbook downloads packages
defaults: {system: debian-13}
groups: {leader: , followers: }
machines:
  n1: {group: leader}
  n2: {group: followers}
  n3: {group: followers}
