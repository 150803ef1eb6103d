- name: Create the folders of the timers
  ansible.builtin.file:
    path: /etc/coordinator/{{ item }}
    state: directory
    mode: "0755"
  loop: "{{ _coordinator_site.timers | list }}"
  register: _coordinator_timer_folder
  changed_when: _coordinator_timer_folder is changed or _coordinator_cannot_look | bool
  vars: &look
    # Check mode has installed no package, and written no connection file.
    _coordinator_cannot_look: >-
      {{ ansible_check_mode and (
           _coordinator_plan.machines[inventory_hostname].package_step == "install"
           or _coordinator_site.timers.values() | intersect(_coordinator_plan.outdated_files) | length > 0) }}

- name: Install the timers
  when: not _coordinator_cannot_look | bool
  vars: *look
  block:
    - name: Copy their connection files
      ansible.builtin.copy:
        src: "{{ _coordinator_site.timers[item] }}"
        dest: /etc/coordinator/{{ item }}/{{ _coordinator_site.name }}.connection
        mode: "0600"
      loop: "{{ _coordinator_site.timers | list }}"
      diff: false

    - name: Write the script that notifies you
      ansible.builtin.template:
        src: notify-{{ _coordinator_site.notify_kind }}.j2
        dest: /etc/coordinator/doctor/{{ _coordinator_site.name }}.notify
        mode: "0700"
      vars:
        _coordinator_target: "{{ hostvars[_coordinator_site.nodes[0]].coordinator_notify }}"
      when: "'doctor' in _coordinator_site.timers"
      diff: false

    - name: Start the timers
      ansible.builtin.systemd:
        name: coordctl-{{ item }}@{{ _coordinator_site.name }}.timer
        enabled: true
        state: started
      loop: "{{ _coordinator_site.timers | list }}"

    # This shows now whether backups work. systemd remembers no run across a boot, so the state is a file.
    - name: Save the first backup  # noqa: command-instead-of-module
      ansible.builtin.shell: systemctl start coordctl-backup@{{ _coordinator_site.name }}.service && touch {{ _coordinator_mark }}
      args:
        creates: "{{ _coordinator_mark }}"
      vars:
        _coordinator_mark: /etc/coordinator/backup/{{ _coordinator_site.name }}.tested
