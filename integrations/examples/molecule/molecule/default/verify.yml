- hosts: localhost
  gather_facts: false
  tasks:
    - ansible.builtin.command: lab wait shop_web --timeout 2m
