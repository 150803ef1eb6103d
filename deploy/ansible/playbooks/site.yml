# Installs, changes and upgrades the site of an inventory. docs/reference/ansible.md describes its variables.
#
# Each play ends the playbook at its first failure. The first two change nothing. The order of the steps
# matters, so the plays ignore the strategy of ansible.cfg.
- name: Read the inventory
  # The first host reads it, so that must not be a stranger. With localhost, an inventory without nodes gets an error too.
  hosts: coordinator_nodes,localhost,all
  gather_facts: false
  strategy: linear
  any_errors_fatal: true
  tasks:
    - name: Check the variables and the packages
      coordinator.cluster.read_inventory:
      run_once: true
      register: _coordinator_site

    - name: Choose the machines
      ansible.builtin.group_by:
        key: _coordinator_machines
      when: inventory_hostname in _coordinator_site.machines
      changed_when: false

- name: Check the machines
  hosts: _coordinator_machines
  gather_facts: false
  strategy: linear
  any_errors_fatal: true
  become: true
  vars: &connection
    # Otherwise Ansible writes each module, with its secrets, to the machine's disk.
    ansible_pipelining: true
  tasks:
    - name: Survey each machine
      coordinator.cluster.survey:
      register: _coordinator_survey

    - name: Compare the machines with the inventory
      coordinator.cluster.check_machines:
      run_once: true

    - name: Let each installed node check the folder
      coordinator.cluster.install_node:
      check_mode: true
      when: inventory_hostname in _coordinator_site.nodes and _coordinator_survey.node_id is not none
      register: _coordinator_node_check
      changed_when: false

    - name: Ask the cluster, and plan the steps
      coordinator.cluster.make_plan:
      run_once: true
      register: _coordinator_plan

- name: Prepare an upgrade
  hosts: _coordinator_machines
  gather_facts: false
  strategy: linear
  any_errors_fatal: true
  tasks:
    - name: Save a backup
      coordinator.cluster.save_backup:
      run_once: true
      when: _coordinator_plan.upgrades

- name: Upgrade one machine at a time
  hosts: _coordinator_machines
  gather_facts: false
  strategy: linear
  serial: 1
  any_errors_fatal: true
  become: true
  vars: *connection
  tasks:
    - name: Upgrade the machine
      ansible.builtin.include_tasks: tasks/upgrade.yml
      when: _coordinator_plan.machines[inventory_hostname].package_step == "upgrade"

- name: Install the packages, and write the folder
  hosts: _coordinator_machines
  gather_facts: false
  strategy: linear
  any_errors_fatal: true
  become: true
  vars: *connection
  tasks:
    - name: Install the package
      ansible.builtin.include_tasks: tasks/package.yml
      when: _coordinator_plan.machines[inventory_hostname].package_step == "install"

    - name: Write the folder, and push it to the running nodes
      coordinator.cluster.update_folder:
      run_once: true

# They run before any empty machine gets a node, so that they can refuse one that has lost its data.
- name: Update the installed nodes
  hosts: coordinator_nodes
  gather_facts: false
  strategy: linear
  serial: 1
  any_errors_fatal: true
  become: true
  vars: *connection
  tasks:
    - name: Update the node
      ansible.builtin.include_tasks: tasks/node.yml
      when:
        - _coordinator_survey.node_id is not none
        - >-
          _coordinator_node_check.started or _coordinator_node_check.written | length > 0
          or _coordinator_plan.changes_folder or _coordinator_plan.machines[inventory_hostname].may_join

- name: Install the new nodes
  hosts: coordinator_nodes
  gather_facts: false
  strategy: linear
  serial: 1
  any_errors_fatal: true
  become: true
  vars: *connection
  tasks:
    - name: Install the node
      ansible.builtin.include_tasks: tasks/node.yml
      when: _coordinator_survey.node_id is none

- name: Prepare the pools
  hosts: _coordinator_machines
  gather_facts: false
  strategy: linear
  any_errors_fatal: true
  become: true
  vars: *connection
  tasks:
    - name: Wait for a quorum
      coordinator.cluster.await_cluster:
      run_once: true
      when: not ansible_check_mode and not _coordinator_plan.has_quorum

    - name: Apply the settings of the pools
      coordinator.cluster.apply_pools:
      run_once: true

    - name: Find the primaries
      coordinator.cluster.survey:
      register: _coordinator_survey

    - name: Choose the order of the hosts
      coordinator.cluster.choose_turns:
      run_once: true
      register: _coordinator_turns

- name: Begin each new group on the host that serves today
  hosts: _coordinator_machines
  gather_facts: false
  strategy: linear
  serial: 1
  any_errors_fatal: true
  become: true
  vars: *connection
  tasks:
    - name: Run coordctl install
      coordinator.cluster.install_work:
        pool: "{{ item }}"
      loop: "{{ _coordinator_turns.machines[inventory_hostname].serving }}"

- name: Install the standbys and the crontabs
  hosts: _coordinator_machines
  gather_facts: false
  strategy: linear
  serial: 1
  any_errors_fatal: true
  become: true
  vars: *connection
  tasks:
    - name: Run coordctl install
      coordinator.cluster.install_work:
        pool: "{{ item }}"
      loop: "{{ _coordinator_turns.machines[inventory_hostname].standby }}"

- name: Install the primaries
  hosts: _coordinator_machines
  gather_facts: false
  strategy: linear
  serial: 1
  any_errors_fatal: true
  become: true
  vars: *connection
  tasks:
    - name: Run coordctl install
      coordinator.cluster.install_work:
        pool: "{{ item }}"
      loop: "{{ _coordinator_turns.machines[inventory_hostname].primary }}"

- name: Start the timers, and diagnose the site
  hosts: _coordinator_machines
  gather_facts: false
  strategy: linear
  any_errors_fatal: true
  become: true
  vars: *connection
  tasks:
    - name: Install the timers
      ansible.builtin.include_tasks: tasks/timers.yml
      when: inventory_hostname in _coordinator_site.timer_hosts

    - name: Run coordctl doctor
      coordinator.cluster.diagnose:
      run_once: true
      register: _coordinator_verdict

    - name: Show the verdict
      ansible.builtin.debug:
        msg: "{{ _coordinator_verdict.lines }}"
      run_once: true
      failed_when: _coordinator_verdict.problems > 0 and not ansible_check_mode
