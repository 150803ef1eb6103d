apiVersion: v2
name: coordinator
description: Keeps exactly one primary among the instances of an application
type: application
version: 1.6.0
appVersion: 1.6.0
