# Values that enable every optional resource, for scripts/release/lint.sh.
settings: { gone-after: 10m, max-jobs: 50 }
zone: east
join: ["logmr.west.example.com:7400"]
encryption: { secret: logmr-encryption, keys: { age-identity: identity.txt } }
keep: { age: 30d, size: 200GiB, bucket: "s3://example-logs/kept", credentialsSecret: log-keeper, region: eu-west-1 }
priorityClass: { nodePreempts: true }
nodes:
  serviceAccount:
    annotations: { eks.amazonaws.com/role-arn: "arn:aws:iam::111122223333:role/log-keeper" }
  logs: { containers: /var/log/containers }
  followLinks: [/var/log/pods]
workers:
  enabled: true
  sharedLogs:
    archive: { persistentVolumeClaim: { claimName: log-archive } }
  buckets: { alb: "s3://example-logs/AWSLogs" }
  s3: { region: eu-west-1, endpoint: "https://s3.example.com", credentialsSecret: log-reader }
  serviceAccount:
    create: true
    annotations: { eks.amazonaws.com/role-arn: "arn:aws:iam::111122223333:role/log-reader" }
  autoscaling: { enabled: true }
console: { enabled: true, url: "https://logs.example.com", tlsSecret: logs-tls }
networkPolicy:
  enabled: true
  clients: [{ namespaceSelector: { matchLabels: { team: operations } } }]
  monitoring: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } } }]
metrics: [{ name: log_records_total, sources: [containers], labels: { level: _level } }]
podMonitor: { enabled: true, serverName: example.logmr.internal }
extraEnv: [{ name: NODE_EXTRA_CA_CERTS, value: /etc/private-ca/ca.crt }]
extraVolumes: [{ name: private-ca, configMap: { name: private-ca, optional: true } }]
extraVolumeMounts: [{ name: private-ca, mountPath: /etc/private-ca, readOnly: true }]
