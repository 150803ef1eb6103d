- name: Save a backup
  coordinator.cluster.save_backup:
  when: _coordinator_plan.upgrades and inventory_hostname == _coordinator_plan.hosts.upgrade[0]

- name: Drain the node if the others are healthy
  coordinator.cluster.drain_node:
  when: _coordinator_plan.upgrades and not ansible_check_mode
  register: _coordinator_drain

- name: Replace the package, which restarts the node
  block:
    - name: Install the package
      coordinator.cluster.install_package:
  rescue:
    - name: End the drain  # noqa: no-handler
      coordinator.cluster.drain_node:
        undo: true
      when: _coordinator_drain is changed

    - name: Stop the upgrade
      ansible.builtin.fail:
        msg: "The package was not installed on {{ inventory_hostname }}: {{ ansible_failed_result.msg }}"

# The package starts no node that is disabled, as one is that the package coordctl has replaced.
- name: Start the node
  ansible.builtin.systemd:
    name: coordinator-server
    enabled: true
    state: started
    no_block: true
  when: inventory_hostname in _coordinator_site.nodes and _coordinator_survey.node_id is not none and not ansible_check_mode

- name: Wait until all nodes are healthy
  coordinator.cluster.await_cluster:
    all_nodes: true
  when: _coordinator_plan.upgrades and not ansible_check_mode
