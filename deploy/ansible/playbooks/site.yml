# Installs, changes and upgrades what an inventory declares. docs/reference/ansible.md describes its variables.
#
# The first two plays change nothing. Each later one gets only the hosts that have work in it, in the order of the plan.

# The lookup of the next play needs the variables of the hosts, which Ansible offers only after a play.
- name: Load the inventory
  hosts: all
  gather_facts: false
  tasks: []

- name: Check the inventory and the machines
  hosts: "{{ query('coordinator.cluster.hosts', 'declared') }}"
  <<: &all_at_once
    <<: &every_play
      gather_facts: false
      become: true
      # The order of the steps matters, so the plays ignore the strategy of ansible.cfg.
      strategy: linear
      vars:
        # Otherwise Ansible writes each module, with its secrets, to the machine's disk.
        ansible_pipelining: true
    # The first failure ends the playbook. From ansible-core 2.17 on, a lost machine does that only with both settings.
    any_errors_fatal: true
    max_fail_percentage: 0
  tasks:
    - name: Check the variables and the packages
      coordinator.cluster.read_inventory:
      run_once: true
      register: _coordinator_site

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

# On all machines first, so that a machine without it stops the playbook before any node is upgraded.
- name: Install Java 25
  hosts: "{{ query('coordinator.cluster.hosts', 'java') }}"
  <<: *all_at_once
  tasks:
    - name: Install Java, unless the machine has it
      coordinator.cluster.install_java:

- name: Upgrade one machine at a time
  hosts: "{{ query('coordinator.cluster.hosts', 'upgrade') }}"
  <<: &host_by_host
    <<: *every_play
    serial: 1
    # A batch that has failed ends the playbook. With any_errors_fatal, ansible-core 2.17 and later count a lost machine
    # twice, and then go on to the next batch.
    any_errors_fatal: false
  tasks:
    - name: Upgrade the machine
      ansible.builtin.import_tasks: tasks/upgrade.yml

- name: Install the packages, and write the folder
  hosts: "{{ query('coordinator.cluster.hosts', 'machines') }}"
  <<: *all_at_once
  tasks:
    - name: Install the package
      coordinator.cluster.install_package:
      when: _coordinator_plan.machines[inventory_hostname].package_step == "install"

    - name: Write the folder, and push it to the running nodes
      coordinator.cluster.update_folder:
      run_once: true

- name: Correct the addresses of the first run
  hosts: "{{ query('coordinator.cluster.hosts', 'readdress') }}"
  <<: *all_at_once
  tasks:
    - name: Stop the nodes
      ansible.builtin.systemd:
        name: coordinator-server
        state: stopped

    # A node refuses the new addresses while another one responds at its old address. So only one may run at a time.
    - name: Give each node the new addresses
      coordinator.cluster.install_node:
        readdresses: true
      throttle: 1

- name: Install one node at a time
  hosts: "{{ query('coordinator.cluster.hosts', 'nodes') }}"
  <<: *host_by_host
  tasks:
    - name: Run coordinator-server install, and let the node join
      coordinator.cluster.install_node:

- name: Prepare the pools
  hosts: "{{ query('coordinator.cluster.hosts', 'machines') }}"
  <<: *all_at_once
  tasks:
    - name: Wait for a quorum
      coordinator.cluster.await_cluster:
      run_once: true

    - name: Apply the settings of the pools
      coordinator.cluster.apply_pools:
      run_once: true

    - name: Find the groups that need a change
      coordinator.cluster.survey:
        asks_install: true
      register: _coordinator_survey

    - name: Choose the order of the hosts
      coordinator.cluster.choose_turns:
      run_once: true
      register: _coordinator_turns

- name: Try each new or changed group on one host
  hosts: "{{ query('coordinator.cluster.hosts', 'first') }}"
  <<: *host_by_host
  tasks:
    - name: Run coordctl install, and wait until the group works here
      coordinator.cluster.install_work:
        turn: first

- name: Install the other hosts and the crontabs
  hosts: "{{ query('coordinator.cluster.hosts', 'rest') }}"
  <<: *host_by_host
  tasks:
    - name: Run coordctl install
      coordinator.cluster.install_work:
        turn: rest

- name: Install the timers, and diagnose the installation
  hosts: "{{ query('coordinator.cluster.hosts', 'timers') }}"
  <<: *all_at_once
  tasks:
    - name: Install the timers
      ansible.builtin.import_tasks: tasks/timers.yml

    - name: Run coordctl doctor
      coordinator.cluster.diagnose:
      run_once: true
      register: _coordinator_verdict

    - name: Show the verdict
      ansible.builtin.debug:
        msg: "{{ _coordinator_verdict.lines }}"
      run_once: true
