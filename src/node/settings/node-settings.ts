/** The schema of a node's settings, from which the flags, environment variables and documentation are derived. */

import { LOG_FORMATS, LOG_LEVELS } from "../../ports/log.js";

/** An `address` is HOST:PORT, where port 0 picks a free port. A `source` is NAME=DIR. */
export type SettingType =
  | "address"
  | "host"
  | "url"
  | "nats-url"
  | "name"
  | "text"
  | "directory"
  | "absolute-glob"
  | "count"
  | "size"
  | "size-or-zero"
  | "part-size"
  | "duration"
  | "result-cap"
  | "switch"
  | "choice"
  | "source-zone"
  | "keep-rule"
  | "destination"
  | "percent"
  | "source";

export interface Setting {
  readonly type: SettingType;
  /** Whether the setting can be repeated. In the environment, values are separated by commas. */
  readonly repeated: boolean;
  /** The name of the value in the help text. */
  readonly placeholder: string;
  readonly description: string;
  /** The allowed values of a `choice`. */
  readonly choices?: readonly string[];
}

const setting = (type: SettingType, placeholder: string, description: string): Setting => ({
  type,
  repeated: false,
  placeholder,
  description,
});
const repeated = (type: SettingType, placeholder: string, description: string): Setting => ({
  ...setting(type, placeholder, description),
  repeated: true,
});

const choice = <Choice extends string>(choices: readonly Choice[], description: string): Setting => ({
  ...setting("choice", choices.join("|"), description),
  choices,
});

/** Each key is a flag without its dashes and a key of the file. Variables are uppercase with the prefix LOGMR_. */
export const NODE_SETTINGS = {
  listen: setting(
    "address",
    "HOST:PORT",
    "listen for other nodes (default: port 7400 on loopback or, with --join, on the interface that reaches that node)",
  ),
  grpc: setting(
    "address",
    "HOST:PORT",
    "listen for gRPC calls from clients and other nodes (default: port 7401 on the host of --listen)",
  ),
  http: setting("address", "HOST:PORT", "serve health checks and metrics (default: port 7402 on the host of --listen)"),
  advertise: setting("host", "HOST", "advertise this host to other nodes and clients (default: each listener's host)"),
  join: repeated(
    "address",
    "HOST:PORT",
    "join the node with this --listen address, or all addresses of a DNS name; retried indefinitely",
  ),
  "peers-file": setting(
    "text",
    "FILE",
    "join the nodes listed in FILE, one HOST:PORT per line; reloaded when it changes",
  ),
  consul: setting(
    "url",
    "URL",
    "register with the Consul agent at URL, such as http://127.0.0.1:8500, and join the nodes registered there",
  ),
  "consul-service": setting("text", "NAME", "use this Consul service name, one per cluster (default: logmr)"),
  "consul-token-file": setting("text", "FILE", "read a Consul ACL token from FILE, which must not be world-readable"),
  name: setting("text", "NAME", "set the node's name, which is kept across restarts (default: the hostname)"),
  "data-dir": setting(
    "directory",
    "DIR",
    "store the node's identity, jobs and cache in DIR, which nodes cannot share (default: ~/.local/share/logmr)",
  ),
  "encryption-key-file": setting(
    "text",
    "FILE",
    "encrypt the jobs, cache and temporary files in --data-dir with the key in FILE",
  ),
  "old-encryption-key-file": setting(
    "text",
    "FILE",
    "convert --data-dir from the key in FILE to --encryption-key-file, or decrypt it if that is not set",
  ),
  "age-identity": setting("text", "FILE", "decrypt age-encrypted logs with this identity file"),
  logs: repeated(
    "source",
    "NAME=DIR",
    "serve the logs in DIR or journal:, which only this node has, as the source NAME",
  ),
  "shared-logs": repeated(
    "source",
    "NAME=DIR",
    "serve the logs in DIR, s3://BUCKET/PREFIX or an HTTP URL, which are identical on every node that serves NAME",
  ),
  exclude: repeated(
    "absolute-glob",
    "GLOB",
    "omit the matching files and directories, such as /var/log/btmp*, from all sources",
  ),
  "log-tz": repeated(
    "source-zone",
    "NAME=ZONE",
    "assume ZONE for the source's timestamps without one: Europe/Berlin, +02:00 or local (default: inferred for each log)",
  ),
  "follow-links": repeated(
    "directory",
    "DIR",
    "also follow symlinks that point into DIR, such as /var/log/pods (default: only into source directories)",
  ),
  keep: repeated(
    "keep-rule",
    "NAME[:GLOB]=AGE[:SIZE]",
    "copy the source's logs into segments and keep them for AGE, such as web=30d (default SIZE: no limit, except that of the disk); a GLOB has its own limits, or is off",
  ),
  "keep-in": setting(
    "destination",
    "DIR",
    "store the segments in DIR or s3://BUCKET/PREFIX, where other nodes read them if this one dies; on a restricted node, cluster stores them through full nodes (default: in --data-dir)",
  ),
  "keep-sse": choice(["AES256", "aws:kms", "aws:kms:dsse"], "request server-side encryption from the bucket"),
  "keep-sse-key": setting("text", "ARN", "encrypt with this KMS key (default: the AWS managed key)"),
  "keep-delay": setting("duration", "TIME", "store new lines at least this often (default: 10s)"),
  "keep-min-free": setting(
    "percent",
    "PERCENT",
    "pause keeping while less of the disk is free (default: replace the oldest lines below 20% or 20GiB, and pause below 5% or 1GiB)",
  ),
  metrics: setting("text", "FILE", "compute the counters and histograms in FILE from this node's logs, for /metrics"),
  "allow-code": setting("switch", "", "run the map and reduce functions of logmr run, for users with the role code"),
  "cache-size": setting("size", "SIZE", "limit the size of the query cache in --data-dir (default: 16GiB)"),
  "index-size": setting(
    "size-or-zero",
    "SIZE",
    "limit the size of the indexes of compressed logs in --data-dir; 0 disables them (default: 2GiB)",
  ),
  zone: setting(
    "text",
    "ZONE",
    "set the node's data center; jobs are replicated across zones, and partials are merged within them",
  ),
  threads: setting("count", "COUNT", "use this many scan threads (default: one per CPU)"),
  memory: setting(
    "size",
    "SIZE",
    "limit the memory of queries; groups spill to --data-dir (default: half of the available memory, at most 4GiB)",
  ),
  "part-size": setting(
    "part-size",
    "SIZE",
    "merge a large GROUP BY across nodes in hash buckets of this size; use the same value on all nodes (default: 16MiB)",
  ),
  "max-result": setting(
    "result-cap",
    "SIZE",
    "refuse jobs that request a larger result; use the same value on all nodes (default: 256MiB, at most 1GiB)",
  ),
  "max-jobs": setting(
    "count",
    "COUNT",
    "limit the unfinished jobs per signed-in user; use the same value on all nodes (default: 16)",
  ),
  queue: setting("nats-url", "URL", "run the jobs from a NATS JetStream queue at URL, such as nats://127.0.0.1:4222"),
  "queue-sources": repeated("name", "NAME", "let jobs from the queue read the source NAME; required with --queue"),
  "queue-user": setting("name", "NAME", "run jobs from the queue as this user (default: queue)"),
  "queue-name": setting(
    "name",
    "NAME",
    "prefix the queue's streams and subjects with NAME, one per cluster (default: logmr)",
  ),
  "queue-credentials": setting(
    "text",
    "FILE",
    "read NATS credentials, USER:PASSWORD or a token from FILE, which must not be world-readable",
  ),
  "kubernetes-node": setting(
    "text",
    "NAME",
    "read the labels and owners of the pods on this Kubernetes node from the Kubernetes API",
  ),
  "kubernetes-api": setting("url", "URL", "use this Kubernetes API server (default: that of the node's pod)"),
  "kubernetes-account": setting(
    "directory",
    "DIR",
    "read the files token and ca.crt for the Kubernetes API from DIR (default: the pod's service account)",
  ),
  "kubernetes-retire-after": setting(
    "duration",
    "TIME",
    "retire a dead member once its Kubernetes node has been deleted for this long (default: 2m)",
  ),
  "kubernetes-enroll": setting(
    "text",
    "ACCOUNT",
    "enroll the pods of the service account NAMESPACE:NAME as restricted nodes",
  ),
  "kubernetes-enroll-sources": repeated(
    "name",
    "NAME",
    "let enrolled pods offer the source NAME; required with --kubernetes-enroll",
  ),
  "kubernetes-token-file": setting(
    "text",
    "FILE",
    "enroll as a restricted node with the projected service account token in FILE",
  ),
  "issuer-fingerprint": setting(
    "text",
    "HEX",
    "send --kubernetes-token-file only to the cluster whose issuer has this fingerprint",
  ),
  "proxy-receivers": setting(
    "switch",
    "",
    "send notifications through https_proxy or http_proxy, except to hosts in no_proxy",
  ),
  "log-level": choice(LOG_LEVELS, "log messages of at least this severity (default: info)"),
  "log-format": choice(
    LOG_FORMATS,
    "log as text, JSON, or Elastic Common Schema JSON (default: text on a terminal, otherwise json)",
  ),
  "back-within": setting(
    "duration",
    "TIME",
    "make queries wait this long for this node after a graceful shutdown (default: 60s)",
  ),
  "gone-after": setting(
    "duration",
    "TIME",
    "exclude members from queries once they have been absent this long, for autoscaling (default: never)",
  ),
  ephemeral: setting(
    "switch",
    "",
    "run a stateless worker, which is removed from the cluster when it stops or dies; cannot be used with --logs",
  ),
  "replace-dead": setting("switch", "", "retire dead members that have this node's name and an older identity"),
  "new-identity": setting(
    "switch",
    "",
    "discard the node's identity, members and jobs; pass it once, for example to bring back a retired node",
  ),
  "new-cluster": setting("switch", "", "create a secured cluster; ignored if --data-dir already has credentials"),
  token: setting(
    "text",
    "TOKEN",
    "obtain credentials from the --join node with a token from --new-cluster or logmr cluster token",
  ),
  "token-file": setting(
    "text",
    "FILE",
    "read --token from FILE, which must not be world-readable; ignored once the node has credentials",
  ),
  trust: setting(
    "text",
    "FILE",
    "use the credentials from logmr cluster init instead of a token (default: cluster.json in --data-dir)",
  ),
  insecure: setting(
    "switch",
    "",
    "allow other users and non-loopback listeners without credentials; anyone who can connect can read the logs",
  ),
} as const satisfies Record<string, Setting>;

export type SettingName = keyof typeof NODE_SETTINGS;

export const SETTING_NAMES = Object.keys(NODE_SETTINGS) as readonly SettingName[];

/** Returns the validated values of a setting. */
export type Given = (name: SettingName) => readonly string[];
