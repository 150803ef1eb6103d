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

- name: Wait until all nodes are healthy
  coordinator.cluster.await_cluster:
    all_nodes: true
  when: _coordinator_plan.upgrades and not ansible_check_mode
