# Values that enable every optional resource, for scripts/release/lint.sh.
settings: { gone-after: 10m, max-jobs: 50 }
nodes:
  logs: { containers: /var/log/containers }
  followLinks: [/var/log/pods]
workers:
  enabled: true
  sharedLogs:
    archive: { persistentVolumeClaim: { claimName: log-archive } }
  autoscaling: { enabled: true }
console: { enabled: true, url: "https://logs.example.com", tlsSecret: logs-tls }
networkPolicy:
  enabled: true
  clients: [{ namespaceSelector: { matchLabels: { team: operations } } }]
  monitoring: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } } }]
podMonitor: { enabled: true, serverName: example.logmr.internal }
