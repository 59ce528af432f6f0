/** Parses a node's settings. Flags override the environment, which overrides the file. The result is frozen. */

import { realpathSync } from "node:fs";
import { resolve } from "node:path";
import { parseByteSize } from "../../base/byte-size.js";
import { CodedError } from "../../base/coded-error.js";
import { durationMs } from "../../base/duration.js";
import { isHost, isHostPort } from "../../base/host-port.js";
import { orElse } from "../../base/or-else.js";
import { nearestName } from "../../engine/front/display.js";
import { timeZoneNamed } from "../../engine/front/time.js";
import type { Submitter } from "../../job/submitter.js";
import { KEEP_RULE_HINT, type KeepSettings, parseKeepRule } from "../../keep/keep-settings.js";
import type { LogFormat, LogLevel } from "../../ports/log.js";
import { machineZone } from "../../runtime/machine-zone.js";
import { MEMORY_SIZE_HINT, parseMemorySize } from "../../runtime/memory-size.js";
import type { DeclaredSource } from "../../sources/catalog/node-catalog.js";
import { sourceTypeOf } from "../../sources/catalog/source-types.js";
import { defaultDataDir } from "../../transport/local/default-data-dir.js";
import { keepSettingsOf, problemWithDestination, problemWithKeeping, segmentDirectories } from "./keeping.js";
import {
  type KubernetesSettings,
  kubernetesOf,
  type PodCredentials,
  podCredentialsOf,
  problemWithPodEnrollment,
} from "./kubernetes-settings.js";
import {
  type Given,
  NODE_SETTINGS,
  SETTING_NAMES,
  type Setting,
  type SettingName,
  type SettingType,
} from "./node-settings.js";
import { PART_SIZE_HINT, parsePartSize } from "./part-size.js";
import { ignoredOnRestrictedNode, isRestrictedNode, problemOnRestrictedNode } from "./restricted-settings.js";
import { parseResultCap, RESULT_CAP_HINT } from "./result-cap.js";

export interface QueueConfig {
  readonly url: string;
  readonly name: string;
  readonly submitter: Submitter;
  readonly credentialsFile: string | undefined;
}

/** The result of {@link parseNodeConfig}. A value is undefined if its default is determined later. */
export interface NodeConfig {
  readonly listen: string | undefined;
  readonly grpc: string | undefined;
  readonly http: string | undefined;
  readonly advertise: string | undefined;
  readonly join: readonly string[];
  readonly peersFile: string | undefined;
  readonly consul: string | undefined;
  readonly consulService: string;
  readonly consulTokenFile: string | undefined;
  readonly name: string | undefined;
  readonly dataDir: string;
  readonly encryptionKeyFile: string | undefined;
  readonly oldEncryptionKeyFile: string | undefined;
  readonly ageIdentity: string | undefined;
  readonly sources: readonly DeclaredSource[];
  readonly followLinks: readonly string[];
  readonly keep: KeepSettings;
  readonly metricsFile: string | undefined;
  readonly allowCode: boolean;
  readonly cacheBytes: number | undefined;
  readonly indexBytes: number | undefined;
  readonly zone: string;
  readonly threads: number | undefined;
  readonly memoryBytes: number | undefined;
  readonly partBytes: number | undefined;
  readonly maxResultBytes: number | undefined;
  readonly maxJobs: number | undefined;
  readonly queue: QueueConfig | undefined;
  readonly kubernetes: KubernetesSettings | undefined;
  readonly proxyReceivers: boolean;
  readonly logLevel: LogLevel;
  readonly logFormat: LogFormat | undefined;
  readonly backWithinMs: number | undefined;
  readonly goneAfterMs: number | undefined;
  readonly ephemeral: boolean;
  readonly replaceDead: boolean;
  readonly newIdentity: boolean;
  readonly newCluster: boolean;
  readonly token: string | undefined;
  readonly tokenFile: string | undefined;
  readonly trust: string | undefined;
  readonly insecure: boolean;
  /** Set for a restricted node, with a warning for each setting that it ignores. */
  readonly restricted?: { readonly ignored: readonly string[]; readonly pod: PodCredentials | undefined };
}

/** An invalid setting. The message says where it was set, its value, and what is expected. */
export class ConfigError extends CodedError<
  "unknown-setting" | "bad-value" | "insecure-listener" | "unreadable" | "copied-data-dir" | "refused"
> {
  override readonly name = "ConfigError";
}

/** The flags, the environment or the configuration file. */
export interface SettingSource {
  /** Formats a setting's name as it is written in this source, for error messages. */
  readonly label: (name: string) => string;
  readonly values: Readonly<Record<string, unknown>>;
  readonly isEnvironment?: boolean;
}

/** The files that these settings name are excluded from all sources. */
const KEY_SETTINGS: readonly SettingName[] = ["encryption-key-file", "old-encryption-key-file", "age-identity"];

const MAX_THREADS = 1024;
export const isSourceName = (text: string): boolean => /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/.test(text);

/** Matches the variables that Kubernetes and Docker links set for a service named logmr or logmr-…. */
const SERVICE_LINK = /_(?:SERVICE_HOST|SERVICE_PORT(?:_.+)?|PORT(?:_\d+_(?:TCP|UDP)(?:_.+)?)?)$/;

/** Variables that are not node settings. LOGMR_CONFIG names the configuration file, and the client reads those before it. */
const NON_NODE_VARIABLES: ReadonlySet<string> = new Set([
  "LOGMR_NODE",
  "LOGMR_FORMATS",
  "LOGMR_COUNTRIES",
  "LOGMR_STDIN",
  "LOGMR_CONFIG",
  "LOGMR_DISABLED_SKIPS",
]);

/** Collects the LOGMR_ variables. Empty ones are ignored, because Compose sets variables that have no value to "". */
export function environmentSettings(environment: Readonly<Record<string, string | undefined>>): SettingSource {
  const values: Record<string, unknown> = {};
  for (const [variable, text] of Object.entries(environment)) {
    if (!variable.startsWith("LOGMR_") || NON_NODE_VARIABLES.has(variable)) continue;
    if (text === undefined || text === "" || SERVICE_LINK.test(variable)) continue;
    const name = variable.slice("LOGMR_".length).toLowerCase().replaceAll("_", "-");
    const known = (NODE_SETTINGS as Readonly<Record<string, Setting>>)[name];
    // The glob of a retention rule can have commas between its braces.
    const separator = name === "keep" ? /,(?![^{=]*\})/ : ",";
    values[name] = known?.repeated === true ? text.split(separator).map((part) => part.trim()) : text;
  }
  return { label: environmentName, values, isEnvironment: true };
}

/** For example, `LOGMR_DATA_DIR` for `data-dir`. */
export const environmentName = (setting: string): string => `LOGMR_${setting.toUpperCase().replaceAll("-", "_")}`;

/** Merges the sources; the first one that has a setting wins. Throws a {@link ConfigError}. */
export function parseNodeConfig(sources: readonly SettingSource[]): NodeConfig {
  for (const source of sources) refuseUnknown(source);
  const given = (name: SettingName): readonly string[] => valuesIn(sources, name);
  const first = (name: SettingName): string | undefined => given(name)[0];
  const threads = first("threads");
  const memory = first("memory");
  const cache = first("cache-size");
  const part = first("part-size");
  const maxResult = first("max-result");
  const maxJobs = first("max-jobs");
  const ephemeral = first("ephemeral") === "true";
  const keyPaths = KEY_SETTINGS.flatMap(given).flatMap(absolutePathsOf);
  const dataDir = resolve(first("data-dir") ?? defaultDataDir());
  const restricted = restrictionOf(given, dataDir);
  const keep = keepSettingsOf(given, restricted !== undefined);
  const keptPaths = segmentDirectories(keep, dataDir).flatMap(absolutePathsOf);
  const sourceDirectories = withLogZones(
    declaredSources(given("logs"), given("shared-logs"), [...given("exclude"), ...keyPaths, ...keptPaths]),
    given("log-tz"),
  );
  if (ephemeral) refusePrivateSources(sourceDirectories);
  const problem = problemWithKeeping(keep, sourceDirectories, dataDir) ?? problemWithPodEnrollment(given);
  if (problem !== undefined) throw new ConfigError("bad-value", problem);
  return Object.freeze({
    listen: first("listen"),
    grpc: first("grpc"),
    http: first("http"),
    advertise: first("advertise"),
    join: given("join"),
    peersFile: first("peers-file"),
    consul: first("consul"),
    consulService: first("consul-service") ?? "logmr",
    consulTokenFile: first("consul-token-file"),
    name: first("name"),
    dataDir,
    encryptionKeyFile: first("encryption-key-file"),
    oldEncryptionKeyFile: first("old-encryption-key-file"),
    ageIdentity: first("age-identity"),
    sources: sourceDirectories,
    followLinks: given("follow-links").map((directory) => resolve(directory)),
    keep,
    metricsFile: first("metrics"),
    allowCode: first("allow-code") === "true",
    cacheBytes: cache === undefined ? undefined : parseMemorySize(cache),
    indexBytes: parseByteSize(first("index-size") ?? ""),
    zone: first("zone") ?? "",
    threads: threads === undefined ? undefined : Number(threads),
    memoryBytes: memory === undefined ? undefined : parseMemorySize(memory),
    partBytes: part === undefined ? undefined : parsePartSize(part),
    maxResultBytes: maxResult === undefined ? undefined : parseResultCap(maxResult),
    maxJobs: maxJobs === undefined ? undefined : Number(maxJobs),
    queue: queueOf(given),
    kubernetes: kubernetesOf(given),
    proxyReceivers: first("proxy-receivers") === "true",
    logLevel: (first("log-level") as LogLevel | undefined) ?? "info",
    logFormat: first("log-format") as LogFormat | undefined,
    backWithinMs: durationMs(first("back-within") ?? ""),
    goneAfterMs: durationMs(first("gone-after") ?? ""),
    ephemeral,
    replaceDead: first("replace-dead") === "true",
    newIdentity: first("new-identity") === "true",
    newCluster: first("new-cluster") === "true",
    token: first("token"),
    tokenFile: first("token-file"),
    trust: first("trust"),
    insecure: first("insecure") === "true",
    ...(restricted && { restricted }),
  });
}

function valuesIn(sources: readonly SettingSource[], name: SettingName): readonly string[] {
  const source = sources.find(({ values }) => values[name] !== undefined);
  return source === undefined ? [] : validatedValues(name, source, source.values[name]);
}

function restrictionOf(given: Given, dataDir: string): NodeConfig["restricted"] {
  if (!isRestrictedNode(given, dataDir)) return undefined;
  const problem = problemOnRestrictedNode(given);
  if (problem !== undefined) throw new ConfigError("bad-value", problem);
  return { ignored: ignoredOnRestrictedNode(given), pod: podCredentialsOf(given) };
}

/** Returns the absolute path, and also its target if it leads through a symlink. */
function absolutePathsOf(path: string): readonly string[] {
  // If the file is missing, loading the key reports the error.
  return orElse(() => [...new Set([resolve(path), realpathSync(path)])], [resolve(path)]);
}

function queueOf(given: Given): QueueConfig | undefined {
  const [[url], [name = "logmr"], [user = "queue"]] = [given("queue"), given("queue-name"), given("queue-user")];
  // The sources are part of each request, which must be the same on every node.
  const sources = [...new Set(given("queue-sources"))].sort();
  if (url === undefined) return undefined;
  if (sources.length === 0) {
    throw new ConfigError("bad-value", "--queue requires --queue-sources, with the sources that its jobs may read");
  }
  if (name.includes("."))
    throw new ConfigError("bad-value", `--queue-name is "${name}"; NATS allows no dot in a stream name`);
  return { url, name, submitter: { name: user, sources }, credentialsFile: given("queue-credentials")[0] };
}

function refuseUnknown(source: SettingSource): void {
  for (const name of Object.keys(source.values)) {
    if (Object.hasOwn(NODE_SETTINGS, name)) continue;
    const nearest = nearestName(name, SETTING_NAMES);
    const hint =
      nearest === undefined ? `the settings are ${SETTING_NAMES.join(", ")}` : `did you mean ${source.label(nearest)}?`;
    throw new ConfigError("unknown-setting", `${source.label(name)} is not a node setting; ${hint}`);
  }
}

/** Validates the values of one setting and returns them as strings. */
function validatedValues(name: SettingName, source: SettingSource, value: unknown): readonly string[] {
  const { type, repeated: mayRepeat, placeholder, choices }: Setting = NODE_SETTINGS[name];
  const values: readonly unknown[] = Array.isArray(value) ? value : [value];
  if (values.length > 1 && !mayRepeat) {
    throw new ConfigError(
      "bad-value",
      `${source.label(name)} is given ${values.length} times but accepts only one value`,
    );
  }
  return values.map((given) => {
    // YAML reads an unquoted `- system=journal:` as a key without a value.
    const one =
      type === "source" ? (/^\{"(.+=journal)":null\}$/.exec(JSON.stringify(given))?.[1]?.concat(":") ?? given) : given;
    const isPlain = typeof one === "string" || typeof one === "number" || typeof one === "boolean";
    const expected = mayRepeat ? `${placeholder}, or a list of them` : "a single value";
    const problem = isPlain ? problemWith(type, String(one), choices) : `expected ${expected}`;
    if (problem === undefined) return String(one);
    throw new ConfigError("bad-value", `${source.label(name)} is ${JSON.stringify(one)}; ${problem}`);
  });
}

function problemWith(type: SettingType, text: string, choices: readonly string[] = []): string | undefined {
  switch (type) {
    case "address":
      return isHostPort(text) ? undefined : "expected HOST:PORT, such as 10.0.0.5:7400 or [::1]:7400";
    case "host":
      return isHost(text) ? undefined : "expected a host without a port, such as 10.0.0.5 or logs-1.example.com";
    case "url":
      return /^https?:\/\/[^@]+$/.test(text) && URL.canParse(text)
        ? undefined
        : "expected a URL such as http://127.0.0.1:8500";
    case "nats-url":
      return /^(?:nats|tls):\/\/[^@]+$/.test(text) && URL.canParse(text)
        ? undefined
        : "expected a URL such as nats://127.0.0.1:4222 or tls://nats:4222; credentials go in --queue-credentials";
    case "name":
      return isSourceName(text) ? undefined : "expected a name of letters, digits, dots, dashes and underscores";
    case "count": {
      const isCount = /^\d{1,4}$/.test(text) && Number(text) >= 1 && Number(text) <= MAX_THREADS;
      return isCount ? undefined : `expected an integer from 1 to ${MAX_THREADS}`;
    }
    case "size":
      return parseMemorySize(text) === undefined ? MEMORY_SIZE_HINT : undefined;
    case "size-or-zero":
      return parseByteSize(text) === undefined ? "expected a size such as 500MiB or 4GiB, or 0" : undefined;
    case "part-size":
      return parsePartSize(text) === undefined ? PART_SIZE_HINT : undefined;
    case "result-cap":
      return parseResultCap(text) === undefined ? RESULT_CAP_HINT : undefined;
    case "duration":
      return durationMs(text) === undefined ? "expected a duration such as 90s, 5m or 7d" : undefined;
    case "switch":
      return text === "true" || text === "false" ? undefined : "expected true or false";
    case "choice":
      return choices.includes(text) ? undefined : `expected one of ${choices.join(", ")}`;
    case "source":
      return isSourceName(/^([^=]*)=./.exec(text)?.[1] ?? "")
        ? undefined
        : "expected NAME=DIR, such as web=/var/log/nginx; a name may contain letters, digits, dots, dashes and underscores";
    case "absolute-glob":
      return text.startsWith("/") ? undefined : "expected an absolute path or glob, such as /var/log/btmp*";
    case "source-zone":
      return timeZoneNamed(namedZone(text).zone) === undefined || namedZone(text).name === ""
        ? "expected NAME=ZONE, such as web=Europe/Berlin, web=+02:00 or web=local"
        : undefined;
    case "keep-rule":
      return parseKeepRule(text) === undefined ? KEEP_RULE_HINT : undefined;
    case "destination":
      return problemWithDestination(text);
    case "percent":
      return /^\d{1,2}%?$/.test(text) ? undefined : "expected a percentage from 0 to 99, such as 10%";
    case "text":
    case "directory":
      return text === "" ? "expected a non-empty value" : undefined;
  }
}

/** The logs of an ephemeral node would silently disappear from results when it stops. */
export function refusePrivateSources(sources: readonly DeclaredSource[]): void {
  const own = sources.find(({ shared }) => !shared);
  if (own === undefined) return;
  const problem = `--ephemeral cannot be used with --logs, because queries would silently omit "${own.name}" once this node stops`;
  throw new ConfigError("bad-value", `${problem}; use --shared-logs, or remove --ephemeral`);
}

function declaredSources(
  own: readonly string[],
  shared: readonly string[],
  excluded: readonly string[],
): readonly DeclaredSource[] {
  const declared = [
    ...own.map((text) => declaredSource(text, false)),
    ...shared.map((text) => declaredSource(text, true)),
  ];
  const names = declared.map(({ name }) => name);
  const duplicate = names.find((name, index) => names.indexOf(name) !== index);
  if (duplicate === undefined)
    return declared.map((source) => ({ ...source, ...(excluded.length > 0 && { excluded }) }));
  throw new ConfigError("bad-value", `the source "${duplicate}" is declared twice; give each directory its own name`);
}

function namedZone(text: string): { readonly name: string; readonly zone: string } {
  const [, name = "", zone = ""] = /^([^=]*)=(.*)$/.exec(text) ?? [];
  return { name, zone: zone === "local" ? (machineZone() ?? "UTC") : zone };
}

function withLogZones(sources: readonly DeclaredSource[], settings: readonly string[]): readonly DeclaredSource[] {
  const zones = settings.map(namedZone);
  const unknown = zones.find(({ name }) => !sources.some((source) => source.name === name));
  if (unknown !== undefined) {
    throw new ConfigError(
      "bad-value",
      `log-tz names the source "${unknown.name}", which logs and shared-logs do not declare`,
    );
  }
  return sources.map((source) => {
    const logZone = zones.findLast(({ name }) => name === source.name)?.zone;
    return logZone === undefined ? source : { ...source, logZone };
  });
}

function declaredSource(text: string, shared: boolean): DeclaredSource {
  const separator = text.indexOf("=");
  const [name, location] = [text.slice(0, separator), text.slice(separator + 1)];
  return sourceTypeOf(location) === undefined
    ? { name, directory: resolve(location), shared }
    : { name, location, shared };
}
