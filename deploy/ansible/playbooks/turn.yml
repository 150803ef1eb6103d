# A part of site.yml.
- name: Install groups and crontabs, in the turn {{ _coordinator_turn }}
  hosts: _coordinator_machines
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  become: true
  vars:
    ansible_pipelining: true
  tasks:
    - name: Run coordctl install
      coordinator.cluster.install_work:
        pool: "{{ item }}"
      loop: "{{ _coordinator_turns.machines[inventory_hostname][_coordinator_turn] }}"
