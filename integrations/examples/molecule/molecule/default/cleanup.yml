- hosts: all
  gather_facts: false
  tasks:
    - {ansible.builtin.command: lab reset, delegate_to: localhost, run_once: true}
    - {ansible.builtin.command: docker ps --quiet, register: containers, failed_when: containers.rc != 0 or containers.stdout != ""}
