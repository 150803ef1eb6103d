# A sample inventory. Copy it to hosts.yml in a directory of its own, edit it, and run:
#
#   ansible-playbook -i hosts.yml coordinator.cluster.site --ask-become-pass
#
# The lines that are commented out are optional. docs/reference/ansible.md describes each variable.

# The machines that run a node of the cluster. Use three or five.
coordinator_nodes:
  hosts:
    h1:
      ansible_host: 192.0.2.11
      # The address for the ports 7400 to 7402, if it isn't that of ssh.
      # coordinator_address: 198.51.100.11
    h2:
      ansible_host: 192.0.2.12
    h3:
      ansible_host: 192.0.2.13

# The machines of an application. They may be nodes too, under the same names.
web:
  hosts:
    h1:
    h2:

all:
  vars:
    ansible_user: deploy
    # A built checkout, or a folder with the files of a release.
    coordinator_packages: ~/coordinator
    # The playbook creates this folder, with the CA's key and all tokens. Each inventory needs its own.
    coordinator_folder: prod

    # Who gets a message when a node dies or a service fails: a URL, or mail addresses.
    # coordinator_notify: ops@example.com

    # What runs on one host at a time, by pool. The first part of a pool's name is its application.
    coordinator_groups:
      orders/shop:
        hosts: web
        # The members, in the order of their start. Install the application on each host first.
        floating_ip: 192.0.2.10/24
        unit: [nginx]
        # Jobs that need the group, such as a dump of its database. The file lies beside the inventory.
        # crontab: shop.cron
        # Any other key is an option of `coordctl install`. A dead host costs one lease.
        lease_ttl: 10s
        # With a check, a change must also pass that before the other hosts get it.
        # liveness_http: http://127.0.0.1/

    # Jobs that need no group, and run on one host at a time.
    # coordinator_crontabs:
    #   orders/billing: {hosts: web, file: billing.cron, user: www-data}

    # The settings of pools, as for `coordctl apply`.
    # coordinator_pools:
    #   orders/shop: {failback: true}

    # Applications with a client library. Each gets a connection file in the folder.
    # coordinator_apps: [reports]
