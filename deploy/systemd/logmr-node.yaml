# Configuration of a logmr node. The keys are the flags in `logmr-node --help`, without the leading dashes.

# The node's identity, credentials, jobs and cache. The service cannot write anywhere else.
data-dir: /var/lib/logmr

# Encrypts jobs, results, the cache and temporary files. To create the key:
#   sudo logmr encryption keygen /etc/logmr/data.key && sudo chown logmr /etc/logmr/data.key
# encryption-key-file: /etc/logmr/data.key

# Logs that exist only on this machine. Queries refer to them by name: FROM 'nginx:access*.log'
logs:
  - system=/var/log
#  - nginx=/var/log/nginx
# Docker's containers, which only root may read: see docs/guide/keep-logs.md.
#  - docker=/var/lib/docker/containers
# Enable the systemd journal if this machine has no syslog files. Queries can select units: FROM 'journal:ssh.service'
#  - "journal=journal:"

# Files and directories that are not part of any source. These are binary, or readable only by root.
exclude:
  - /var/log/{btmp,wtmp,lastlog,faillog,tallylog}*
  - /var/log/{journal,private,README}

# Keeps the logs after rotation has deleted them: here for 30 days, in the data directory.
# keep: [system=30d]
# With a bucket, they also outlive this machine. Put its AWS_ variables in /etc/logmr/node.env, readable only by root.
# keep-in: s3://example-logs/production

# Counters and histograms from the logs, for Prometheus. After a change, run: systemctl reload logmr-node
# metrics: /etc/logmr/metrics.yaml

# Directories with the same files on every node that offers the name, such as a network mount.
# shared-logs:
#  - archive=/mnt/logs

# The node listens on loopback by default. To form a cluster, listen on an address that the other machines can reach.
# Open ports 7400 and 7401 between nodes, 7401 for clients, and 7402 for Prometheus.
# listen: 10.0.0.5:7400

# To join a cluster at any time, run: sudo logmr-join HOST:7400 --token TOKEN
# That command writes /etc/logmr/join.env, which overrides `new-cluster`, `join` and `token-file`.
# A restricted token must name every source in `logs`, and needs no `listen` or open port.
#
# Otherwise, choose one of the following before the first start. To switch later, stop the node and empty its data directory.

# 1. Create a new cluster. Only root and the logmr user can query it until you create tokens for others.
#    Remove this line after the first start: with an empty data directory, it would create another cluster.
new-cluster: true

# 2. Join an existing cluster. Run `sudo logmr cluster token` on the node named in `join`, and store the token with:
#      install -o logmr -m 600 /dev/stdin /etc/logmr/token
# join: [10.0.0.6:7400]
# token-file: /etc/logmr/token

# 3. Run without credentials. Anyone who can connect, including every local user, can then read the logs.
# insecure: true
