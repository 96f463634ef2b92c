apiVersion: v2
name: skein
description: One region of a Skein cluster, with storage nodes and autoscaled gateways.
type: application
version: 0.3.0
appVersion: 0.3.0
kubeVersion: ">=1.27.0-0"
