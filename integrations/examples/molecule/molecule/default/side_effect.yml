- hosts: localhost
  gather_facts: false
  tasks:
    - ansible.builtin.command: lab fault kill worker-1
