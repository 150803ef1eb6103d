apiVersion: v2
name: coordinator
description: Keeps exactly one primary among the instances of an application
type: application
version: 2.0.0
appVersion: 2.0.0
