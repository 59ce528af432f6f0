apiVersion: v2
name: logmr
description: SQL queries over the logs of all pods, without an ingestion step
type: application
version: 0.10.0
appVersion: 0.10.0
# The pods use the sleep action of preStop hooks.
kubeVersion: ">=1.30.0-0"
