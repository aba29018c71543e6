# Installs Docker, forms a swarm, and proves that a node returns after a reboot. A second run changes nothing.
- name: Install Docker
  hosts: all
  become: true
  gather_subset: [min]
  tasks:
    - name: Install the distribution's engine
      ansible.builtin.apt: {name: docker.io, update_cache: true}
      when: ansible_facts.os_family == 'Debian'

    - name: Install Docker's engine
      when: ansible_facts.os_family == 'RedHat'
      block:
        - ansible.builtin.get_url: {url: 'https://download.docker.com/linux/rhel/docker-ce.repo', dest: /etc/yum.repos.d/, mode: '644'}
        - ansible.builtin.dnf: {name: docker-ce}
        - ansible.builtin.service: {name: docker, state: started, enabled: true}

    - name: Open the ports of the swarm, if firewalld runs
      ansible.builtin.shell: |
        systemctl is-active -q firewalld && ! grep -qs docker-swarm /etc/firewalld/zones/public.xml || exit 0
        firewall-cmd --add-service=docker-swarm && firewall-cmd --permanent --add-service=docker-swarm
      register: firewall
      changed_when: firewall.stdout != ''

- name: Form the swarm
  hosts: all
  become: true
  gather_facts: false
  vars:
    leader: '{{ groups.leader[0] }}'
    state: /var/lib/docker/swarm/docker-state.json
  tasks:
    - name: Start the swarm
      ansible.builtin.command: {cmd: 'docker swarm init --advertise-addr {{ ansible_host }}', creates: '{{ state }}'}
      when: inventory_hostname == leader

    - name: Read the token
      ansible.builtin.command: docker swarm join-token --quiet worker
      register: token
      changed_when: false
      when: inventory_hostname == leader

    - name: Join
      ansible.builtin.command:
        cmd: docker swarm join --token {{ hostvars[leader].token.stdout }} {{ hostvars[leader].ansible_host }}
        creates: '{{ state }}'
      register: join
      when: inventory_hostname != leader

    - name: Reboot the last node
      ansible.builtin.reboot:
      when: join is changed and inventory_hostname == groups.followers[-1]

    - name: Wait for the engines
      ansible.builtin.command: docker info --format '{{ "{{.Swarm.LocalNodeState}}" }}'
      register: node
      changed_when: false
      until: node.stdout == 'active'
      retries: 30

    - name: Wait until all nodes are ready
      ansible.builtin.command: docker node ls --format '{{ "{{.Status}}" }}'
      register: nodes
      changed_when: false
      until: nodes.stdout_lines == ['Ready'] * groups.all | length
      retries: 30
      when: inventory_hostname == leader
