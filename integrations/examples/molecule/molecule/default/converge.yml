- hosts: managers
  gather_facts: false
  tasks:
    - ansible.builtin.copy: {src: ../../../compose.yaml, dest: compose.yaml, mode: "0644"}
    - ansible.builtin.command: docker stack deploy -c compose.yaml shop
    - {ansible.builtin.command: lab wait shop_web --timeout 5m, delegate_to: localhost}
