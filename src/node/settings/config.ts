/**
 * A node's settings: one schema that gives type, default, unit, description, flag and environment name, and says how the
 * three places win over each other (flags, then environment, then file). Parsed once, frozen; everything else takes values.
 */

import { resolve } from "node:path";
import { durationMs } from "../../base/duration.js";
import { isHost, isHostPort } from "../../base/host-port.js";
import { nearestName } from "../../engine/sql/nearest-name.js";
import { LOG_FORMATS, LOG_LEVELS, type LogFormat, type LogLevel } from "../../ports/log.js";
import { MEMORY_SIZE_HINT, parseMemorySize } from "../../runtime/memory-size.js";
import { defaultDataDir } from "./default-data-dir.js";
import { PART_SIZE_HINT, parsePartSize } from "./part-size.js";
import { parseResultCap, RESULT_CAP_HINT } from "./result-cap.js";

/** `address`: HOST:PORT, port 0 picks a free one. `source`: NAME=DIR. */
export type SettingType =
  | "address"
  | "host"
  | "text"
  | "directory"
  | "count"
  | "size"
  | "part-size"
  | "duration"
  | "result-cap"
  | "switch"
  | "choice"
  | "source";

export interface Setting {
  readonly type: SettingType;
  /** Whether it may be given several times; in the environment the values are separated by commas. */
  readonly repeated: boolean;
  /** What the value is called in the help. */
  readonly placeholder: string;
  readonly description: string;
  /** Of a `choice`: the texts that it may be. */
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

/** Keys are the flags without their dashes, and the keys of the file; the environment has LOGMR_ and capitals. */
export const NODE_SETTINGS = {
  listen: setting(
    "address",
    "HOST:PORT",
    "listener for other nodes (default: port 7400 on loopback; with --join, on the interface that reaches that node)",
  ),
  grpc: setting(
    "address",
    "HOST:PORT",
    "listener for clients and other nodes (default: port 7401 on the host of --listen)",
  ),
  http: setting(
    "address",
    "HOST:PORT",
    "listener for /healthz and /metrics (default: port 7402 on the host of --listen)",
  ),
  advertise: setting("host", "HOST", "the host that others reach this node by (default: that of each listener)"),
  join: repeated(
    "address",
    "HOST:PORT",
    "--listen address of any running node, or a DNS name with several addresses; retried for ever",
  ),
  "peers-file": setting("text", "FILE", "nodes to join, one HOST:PORT a line; read again whenever it changes"),
  name: setting("text", "NAME", "this node's name in listings; it is remembered (default: the host's name)"),
  "data-dir": setting(
    "directory",
    "DIR",
    "where the node keeps its identity, jobs and cache; one node each (default: ~/.local/share/logmr)",
  ),
  logs: repeated("source", "NAME=DIR", "offer the logs in DIR under NAME; the files are this node's own"),
  "shared-logs": repeated(
    "source",
    "NAME=DIR",
    "the same for a DIR with the same files on every node that offers NAME",
  ),
  "follow-links": repeated(
    "directory",
    "DIR",
    "links in the directories above may lead there too, such as /var/log/pods (default: to those directories alone)",
  ),
  "cache-size": setting(
    "size",
    "SIZE",
    "most that finished work, kept for later queries, takes of --data-dir (default: 16GiB)",
  ),
  zone: setting("text", "ZONE", "rack or data centre, as logmr members shows it"),
  threads: setting("count", "COUNT", "scanning threads (default: one a processor)"),
  memory: setting(
    "size",
    "SIZE",
    "limit the memory of queries; groups spill to --data-dir (default: half of the available memory, at most 4GiB)",
  ),
  "part-size": setting(
    "part-size",
    "SIZE",
    "a larger GROUP BY is split into parts of this size, merged by all nodes; give all nodes the same (default: 16MiB)",
  ),
  "max-result": setting(
    "result-cap",
    "SIZE",
    "jobs that ask for a larger result are refused; give all nodes the same (default: 256MiB, at most 1GiB)",
  ),
  "max-jobs": setting(
    "count",
    "COUNT",
    "unfinished jobs that one signed-in person may have at a time; give all nodes the same (default: 16)",
  ),
  "log-level": choice(LOG_LEVELS, "least severe messages that the log on stderr has (default: info)"),
  "log-format": choice(
    LOG_FORMATS,
    "lines of text, of JSON, or of JSON with the fields of the Elastic Common Schema (default: text on a terminal, else json)",
  ),
  "back-within": setting(
    "duration",
    "TIME",
    "how long queries wait for this node's own logs after it was stopped in order (default: 60s)",
  ),
  "gone-after": setting(
    "duration",
    "TIME",
    "leave members out of answers that were dead or away for so long, as when machines are scaled down (default: never)",
  ),
  "new-identity": setting(
    "switch",
    "",
    "become another node, once: forget members and jobs; for a retired node that is to come back",
  ),
  "new-cluster": setting(
    "switch",
    "",
    "make a new cluster, whose nodes and clients need credentials; without effect where --data-dir has some already",
  ),
  token: setting(
    "text",
    "TOKEN",
    "what --new-cluster or logmr cluster token printed: lets this node in at the --join address, once",
  ),
  "token-file": setting(
    "text",
    "FILE",
    "read --token from FILE, which must not be world-readable; ignored once the node has credentials",
  ),
  trust: setting(
    "text",
    "FILE",
    "the cluster's file, made by logmr cluster init: lets this node in without a token (default: cluster.json in --data-dir)",
  ),
  insecure: setting("switch", "", "listen beyond loopback without credentials: anyone who connects may read the logs"),
} as const satisfies Record<string, Setting>;

export type SettingName = keyof typeof NODE_SETTINGS;

export const SETTING_NAMES = Object.keys(NODE_SETTINGS) as readonly SettingName[];

export interface NamedDirectory {
  readonly name: string;
  readonly directory: string;
  readonly shared: boolean;
}

/** What {@link parseNodeConfig} gives; undefined where the default depends on the machine. */
export interface NodeConfig {
  readonly listen: string | undefined;
  readonly grpc: string | undefined;
  readonly http: string | undefined;
  readonly advertise: string | undefined;
  readonly join: readonly string[];
  readonly peersFile: string | undefined;
  readonly name: string | undefined;
  readonly dataDir: string;
  readonly sources: readonly NamedDirectory[];
  readonly followLinks: readonly string[];
  readonly cacheBytes: number | undefined;
  readonly zone: string;
  readonly threads: number | undefined;
  readonly memoryBytes: number | undefined;
  readonly partBytes: number | undefined;
  readonly maxResultBytes: number | undefined;
  readonly maxJobs: number | undefined;
  readonly logLevel: LogLevel;
  readonly logFormat: LogFormat | undefined;
  readonly backWithinMs: number | undefined;
  readonly goneAfterMs: number | undefined;
  readonly newIdentity: boolean;
  readonly newCluster: boolean;
  readonly token: string | undefined;
  readonly tokenFile: string | undefined;
  readonly trust: string | undefined;
  readonly insecure: boolean;
}

/** A setting that cannot be used. The message names where it was given, its value and what would do. */
export class ConfigError extends Error {
  readonly code: "unknown-setting" | "bad-value" | "insecure-listener" | "unreadable" | "copied-data-dir" | "refused";

  constructor(code: ConfigError["code"], message: string) {
    super(message);
    this.name = "ConfigError";
    this.code = code;
  }
}

/** One place where settings are given. */
export interface SettingSource {
  /** For messages: how a setting is written there. */
  readonly label: (name: string) => string;
  readonly values: Readonly<Record<string, unknown>>;
}

const MAX_THREADS = 1024;
export const isSourceName = (text: string): boolean => /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/.test(text);

/** What Kubernetes and Docker links set for a service named logmr or logmr-…: addresses, no settings. */
const SERVICE_LINK = /_(?:SERVICE_HOST|SERVICE_PORT(?:_.+)?|PORT(?:_\d+_(?:TCP|UDP)(?:_.+)?)?)$/;

/** The client reads the first three; the last names the file of settings. */
const NOT_OF_NODES: ReadonlySet<string> = new Set(["LOGMR_NODE", "LOGMR_FORMATS", "LOGMR_COUNTRIES", "LOGMR_CONFIG"]);

/**
 * The environment's settings: every variable that begins with LOGMR_, but those of the client. An empty one is none: Compose
 * files set those for which there is no value.
 */
export function environmentSettings(environment: Readonly<Record<string, string | undefined>>): SettingSource {
  const values: Record<string, unknown> = {};
  for (const [variable, text] of Object.entries(environment)) {
    if (!variable.startsWith("LOGMR_") || NOT_OF_NODES.has(variable)) continue;
    if (text === undefined || text === "" || SERVICE_LINK.test(variable)) continue;
    const name = variable.slice("LOGMR_".length).toLowerCase().replaceAll("_", "-");
    const known = (NODE_SETTINGS as Readonly<Record<string, Setting>>)[name];
    values[name] = known?.repeated === true ? text.split(",").map((part) => part.trim()) : text;
  }
  return { label: environmentName, values };
}

/** `LOGMR_DATA_DIR` for `data-dir`. */
export const environmentName = (setting: string): string => `LOGMR_${setting.toUpperCase().replaceAll("-", "_")}`;

/** Merges the places, the first that gives a setting wins. Throws a {@link ConfigError}. */
export function parseNodeConfig(sources: readonly SettingSource[]): NodeConfig {
  for (const source of sources) refuseUnknown(source);
  const given = (name: SettingName): readonly string[] => {
    for (const source of sources) {
      const value = source.values[name];
      if (value !== undefined) return textsOf(name, source, value);
    }
    return [];
  };
  const first = (name: SettingName): string | undefined => given(name)[0];
  const threads = first("threads");
  const memory = first("memory");
  const cache = first("cache-size");
  const part = first("part-size");
  const maxResult = first("max-result");
  const maxJobs = first("max-jobs");
  return Object.freeze({
    listen: first("listen"),
    grpc: first("grpc"),
    http: first("http"),
    advertise: first("advertise"),
    join: given("join"),
    peersFile: first("peers-file"),
    name: first("name"),
    dataDir: resolve(first("data-dir") ?? defaultDataDir()),
    sources: declaredSources(given("logs"), given("shared-logs")),
    followLinks: given("follow-links").map((directory) => resolve(directory)),
    cacheBytes: cache === undefined ? undefined : parseMemorySize(cache),
    zone: first("zone") ?? "",
    threads: threads === undefined ? undefined : Number(threads),
    memoryBytes: memory === undefined ? undefined : parseMemorySize(memory),
    partBytes: part === undefined ? undefined : parsePartSize(part),
    maxResultBytes: maxResult === undefined ? undefined : parseResultCap(maxResult),
    maxJobs: maxJobs === undefined ? undefined : Number(maxJobs),
    logLevel: (first("log-level") as LogLevel | undefined) ?? "info",
    logFormat: first("log-format") as LogFormat | undefined,
    backWithinMs: durationMs(first("back-within") ?? ""),
    goneAfterMs: durationMs(first("gone-after") ?? ""),
    newIdentity: first("new-identity") === "true",
    newCluster: first("new-cluster") === "true",
    token: first("token"),
    tokenFile: first("token-file"),
    trust: first("trust"),
    insecure: first("insecure") === "true",
  });
}

function refuseUnknown(source: SettingSource): void {
  for (const name of Object.keys(source.values)) {
    if (name in NODE_SETTINGS) continue;
    const nearest = nearestName(name, SETTING_NAMES);
    const hint =
      nearest === undefined ? `there are ${SETTING_NAMES.join(", ")}` : `did you mean ${source.label(nearest)}?`;
    throw new ConfigError("unknown-setting", `${source.label(name)} is no setting of a node; ${hint}`);
  }
}

/** The checked values of one setting at the place that gives it. */
function textsOf(name: SettingName, source: SettingSource, value: unknown): readonly string[] {
  const { type, repeated: mayRepeat, placeholder, choices }: Setting = NODE_SETTINGS[name];
  const values: readonly unknown[] = Array.isArray(value) ? value : [value];
  if (values.length > 1 && !mayRepeat) {
    throw new ConfigError("bad-value", `${source.label(name)} is given ${values.length} times; once is enough`);
  }
  return values.map((one) => {
    const isPlain = typeof one === "string" || typeof one === "number" || typeof one === "boolean";
    const wanted = mayRepeat ? `${placeholder}, or a list of such texts` : "a plain value";
    const problem = isPlain ? problemWith(type, String(one), choices) : `it is ${wanted}`;
    if (problem === undefined) return String(one);
    throw new ConfigError("bad-value", `${source.label(name)} is ${JSON.stringify(one)}; ${problem}`);
  });
}

function problemWith(type: SettingType, text: string, choices: readonly string[] = []): string | undefined {
  switch (type) {
    case "address":
      return isHostPort(text) ? undefined : "it is HOST:PORT, such as 10.0.0.5:7400 or [::1]:7400";
    case "host":
      return isHost(text) ? undefined : "it is a host without a port, such as 10.0.0.5 or logs-1.example.com";
    case "count": {
      const isCount = /^\d{1,4}$/.test(text) && Number(text) >= 1 && Number(text) <= MAX_THREADS;
      return isCount ? undefined : `it is a whole number from 1 to ${MAX_THREADS}`;
    }
    case "size":
      return parseMemorySize(text) === undefined ? MEMORY_SIZE_HINT : undefined;
    case "part-size":
      return parsePartSize(text) === undefined ? PART_SIZE_HINT : undefined;
    case "result-cap":
      return parseResultCap(text) === undefined ? RESULT_CAP_HINT : undefined;
    case "duration":
      return durationMs(text) === undefined ? "it is a duration such as 90s, 5m or 7d" : undefined;
    case "switch":
      return text === "true" || text === "false" ? undefined : "it is true or false";
    case "choice":
      return choices.includes(text) ? undefined : `it is one of ${choices.join(", ")}`;
    case "source":
      return isSourceName(/^([^=]*)=./.exec(text)?.[1] ?? "")
        ? undefined
        : "it is NAME=DIR, such as web=/var/log/nginx; a name has letters, digits, dots, dashes and underscores";
    case "text":
    case "directory":
      return text === "" ? "it is not empty" : undefined;
  }
}

function declaredSources(own: readonly string[], shared: readonly string[]): readonly NamedDirectory[] {
  const declared = [
    ...own.map((text) => namedDirectory(text, false)),
    ...shared.map((text) => namedDirectory(text, true)),
  ];
  const names = declared.map(({ name }) => name);
  const twice = names.find((name, index) => names.indexOf(name) !== index);
  if (twice === undefined) return declared;
  throw new ConfigError("bad-value", `the source "${twice}" is declared twice; give each directory its own name`);
}

function namedDirectory(text: string, shared: boolean): NamedDirectory {
  const separator = text.indexOf("=");
  return { name: text.slice(0, separator), directory: resolve(text.slice(separator + 1)), shared };
}
