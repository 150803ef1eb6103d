- name: Run coordinator-server install
  coordinator.cluster.install_node:
  register: _coordinator_node

- name: Let the node join the cluster
  coordinator.cluster.join_node:
  when:
    - not ansible_check_mode and not _coordinator_plan.is_new
    - _coordinator_node.started or _coordinator_plan.machines[inventory_hostname].may_join

- name: Wait for a quorum before the next node
  coordinator.cluster.await_cluster:
  when: not ansible_check_mode and _coordinator_plan.has_quorum and _coordinator_node.started
