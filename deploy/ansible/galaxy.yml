namespace: coordinator
name: cluster
version: 2.0.0
description: Installs, changes and upgrades a cluster of Coordinator and the hosts of its applications
readme: README.md
authors:
  - Coordinator maintainers
license:
  - Apache-2.0
tags:
  - infrastructure
  - linux
repository: https://coordinator.example
build_ignore:
  - .ansible
  - .ansible-lint
  - tests
