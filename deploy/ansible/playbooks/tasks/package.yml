- name: Report the package
  ansible.builtin.debug:
    msg: Would install {{ _coordinator_plan.machines[inventory_hostname].package }}
  changed_when: true
  when: ansible_check_mode

- name: Install the package
  when: not ansible_check_mode
  vars:
    _coordinator_deb: /var/cache/apt/archives/coordinator-from-ansible.deb
  block:
    - name: Copy the package
      ansible.builtin.copy:
        src: "{{ _coordinator_plan.machines[inventory_hostname].package }}"
        dest: "{{ _coordinator_deb }}"
        mode: "0644"
      diff: false

    # The module apt needs python3-apt, and skips another build of the installed version. The lists of a new machine may be
    # too old for Java, and an interrupted dpkg must finish first. needrestart would restart the application.
    - name: Run apt-get install  # noqa: command-instead-of-module
      ansible.builtin.shell: |
        install() {
          apt-get install --yes --reinstall --no-install-recommends -o DPkg::Lock::Timeout=300 \
            -o Dpkg::Options::=--force-confold {{ _coordinator_deb }}
        }
        install || { dpkg --configure --pending --force-confold; apt-get update; install; }
      environment:
        DEBIAN_FRONTEND: noninteractive
        NEEDRESTART_SUSPEND: "1"
      changed_when: true

    - name: Delete the copy
      ansible.builtin.file:
        path: "{{ _coordinator_deb }}"
        state: absent
