/**
 * The `logmr-node` daemon. It prints one JSON line on stdout once its listeners are open, and logs to stderr. SIGTERM
 * and SIGINT shut it down gracefully with exit code 0; a second signal exits immediately.
 */

import { platform } from "../runtime/platform.js";
import { returnGarbage } from "../runtime/return-memory.js";
import "../transport/libp2p/with-resolvers.js";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { CommanderError } from "commander";
import { messageOf } from "../base/message-of.js";
import { YamlError, YamlFile } from "../base/yaml-file.js";
import { EXIT } from "../client/exit-codes.js";
import { hasSimd, UnsupportedCpuError } from "../engine/front/simd-support.js";
import { type LeveledLog, openStderrLog } from "../node/adapters/log/stderr-log.js";
import { RetiredError } from "../node/data-dir/retired-node.js";
import type { Trust } from "../node/security/trust.js";
import { Seeds } from "../node/seeds.js";
import { settingsNeedingRestart } from "../node/settings/changed-settings.js";
import {
  ConfigError,
  environmentSettings,
  type NodeConfig,
  parseNodeConfig,
  type SettingSource,
} from "../node/settings/config.js";
import { ignoredSettings } from "../node/settings/ignored-settings.js";
import { type Listeners, loopbackWarning, resolveListeners, restrictedListeners } from "../node/settings/listeners.js";
import { SETTING_NAMES } from "../node/settings/node-settings.js";
import type { RunningNode } from "../node/start-node.js";
import type { Log } from "../ports/log.js";
import { loopbackNote } from "./cluster/loopback-note.js";
import { nodeCommand } from "./program/node-command.js";
import { overwrittenFlags, overwrittenNote, recordFlags } from "./program/written-flags.js";

const RESOLVE_RETRY_MS = 1_000;

/** A node exits within ten seconds of SIGTERM. Its on-disk state is consistent at all times. */
const STOP_TIMEOUT_MS = 9_500;

/** Startup writes `age-identity` into `process.env`, where a reload would mistake it for a setting. */
const ORIGINAL_ENVIRONMENT = { ...process.env };

/** Reads the flags, the environment and the configuration file, in that order of precedence. */
function readConfig(arguments_: readonly string[]): { config: NodeConfig; ignored: readonly string[] } {
  const command = nodeCommand();
  const written = recordFlags(command);
  const given = command.parse(arguments_, { from: "user" }).opts<Record<string, unknown>>();
  const flags = SETTING_NAMES.map((name) => [name, given[camelCase(name)]]).filter(([, value]) => value !== undefined);
  const sources: SettingSource[] = [
    { label: (name) => `--${name}`, values: Object.fromEntries(flags) as Record<string, unknown> },
    environmentSettings(ORIGINAL_ENVIRONMENT),
  ];
  const file = given.config ?? (ORIGINAL_ENVIRONMENT.LOGMR_CONFIG || undefined);
  if (typeof file === "string") sources.push(fileSettings(file));
  const overwritten = overwrittenFlags(written).map(overwrittenNote);
  const config = parseNodeConfig(sources);
  return { config, ignored: [...overwritten, ...ignoredSettings(sources), ...(config.restricted?.ignored ?? [])] };
}

function logIgnored(ignored: readonly string[], log: Log): void {
  if (ignored.length > 0) log.warn({ ignored }, "Some settings have no effect");
}

const camelCase = (name: string): string => name.replace(/-([a-z])/g, (_dash, letter: string) => letter.toUpperCase());

function fileSettings(path: string): SettingSource {
  const label = (name: string): string => `"${name}" in ${path}`;
  let content: unknown;
  try {
    content = new YamlFile(path, readFileSync(path, "utf8")).toJs();
  } catch (error) {
    const place = error instanceof YamlError ? "" : `${path}: `;
    throw new ConfigError("unreadable", `cannot read the configuration file ${place}${messageOf(error)}`);
  }
  if (content === null) return { label, values: {} };
  if (typeof content === "object" && "token" in content && (statSync(path).mode & 0o004) !== 0) {
    process.stderr.write(
      `logmr-node: warning: ${path} contains a token and is world-readable; use token-file instead\n`,
    );
  }
  if (typeof content === "object" && !Array.isArray(content)) return { label, values: { ...content } };
  throw new ConfigError("unreadable", `${path} must be a YAML mapping of settings, such as "name: node-1"`);
}

function stopOnSignals(node: RunningNode, log: Log): void {
  let isStopping = false;
  const stop = (signal: NodeJS.Signals): void => {
    if (isStopping) process.exit(EXIT.internal);
    isStopping = true;
    log.info({ signal }, "Shutting down");
    globalThis.setTimeout(() => {
      log.warn({}, "Shutdown timed out; exiting anyway");
      process.exit(EXIT.done);
    }, STOP_TIMEOUT_MS);
    node.stop().then(
      () => process.exit(EXIT.done),
      (error: unknown) => {
        log.error({ error: String(error) }, "The node did not stop cleanly");
        process.exit(EXIT.internal);
      },
    );
  };
  process.on("SIGTERM", stop);
  process.on("SIGINT", stop);
  void node.retired.then(async (retirement) => {
    if (isStopping) return;
    isStopping = true;
    await node.stop();
    fail(new RetiredError(retirement));
  });
}

/** Reloads the sources, the metrics and the log level on SIGHUP. An invalid configuration changes nothing. */
function reloadOnSignal(node: RunningNode, log: LeveledLog, started: NodeConfig): void {
  process.on("SIGHUP", () => {
    try {
      const { config, ignored } = readConfig(process.argv.slice(2));
      node.reload(config);
      log.setLevel(config.logLevel);
      logIgnored(ignored, log);
      const sources = config.sources.map(({ name }) => name);
      log.info({ sources, needRestart: settingsNeedingRestart(started, config) }, "Reloaded the configuration");
    } catch (error) {
      const reason = messageOf(error);
      log.error({ reason }, "The configuration is invalid; keeping the previous one");
    }
  });
}

function fail(error: unknown): never {
  if (error instanceof CommanderError) process.exit(error.exitCode === 0 ? EXIT.done : EXIT.usage);
  const message = messageOf(error);
  process.stderr.write(`logmr-node: ${message}\n`);
  if (error instanceof RetiredError) process.exit(EXIT.retired);
  process.exit(error instanceof ConfigError ? EXIT.usage : EXIT.internal);
}

/** Retries indefinitely while no seed has a route, because the network or a DNS record may not be up yet. */
async function listenersOf(config: NodeConfig, log: Log): Promise<Listeners> {
  if (config.restricted) return await restrictedListeners(config);
  for (;;) {
    const seeds = new Seeds(config, log);
    const found = await resolveListeners(config, () => seeds.routeTargets());
    if (!("unresolved" in found)) return found;
    log.warn({ unresolved: found.unresolved }, "Cannot resolve any address to join, or find a route to it; retrying");
    await setTimeout(RESOLVE_RETRY_MS);
  }
}

const INVITATION = { uses: 10, redeemMs: 30 * 60_000, grant: { admits: "node" } } as const;

function joinLine({ tokens, file }: Trust, listen: string): string {
  const token = tokens.make(file.issuer, INVITATION);
  return `To add up to 10 nodes within 30 minutes, run:  logmr-node --join ${listen} --token ${token}`;
}

/** Prints a join token for a new cluster, but only on a terminal: the token is a secret and must not end up in logs. */
function invite(founded: Trust, { dataDir }: NodeConfig, listen: string): void {
  if (!process.stderr.isTTY) return;
  const recoveryKey = join(dataDir, "recovery.key");
  const made = `Created cluster ${founded.cluster}. Move ${recoveryKey} off this machine; you need it to remove a compromised node.`;
  process.stderr.write(`${made}\n${loopbackNote(listen) ?? joinLine(founded, listen)}\n`);
}

/** Removes the token from the process title, which other users of the machine can see. */
function hideToken(token: string | undefined): void {
  const words = process.argv.slice(2);
  if (token === undefined || !words.some((word) => word.includes(token))) return;
  process.title = ["logmr-node", ...words.map((word) => word.replace(token, "…"))].join(" ");
}

async function main(): Promise<void> {
  // Otherwise, the node would join and then fail every query over its logs.
  if (!hasSimd()) throw new UnsupportedCpuError();
  if (platform.nodeProblem !== undefined) {
    process.stderr.write(`logmr-node: ${platform.nodeProblem}\n`);
    process.exit(EXIT.usage);
  }
  // The reader of stdout may close the pipe after the help text or the ready line.
  process.stdout.on("error", () => undefined);
  const { config, ignored } = readConfig(process.argv.slice(2));
  if (nodeCommand().parse(process.argv.slice(2), { from: "user" }).opts().checkConfig === true) {
    const { checkSources } = await import("../node/settings/check-sources.js");
    checkSources(config.sources);
    (await import("../node/log-metrics/metrics-file.js")).readMetricsFile(config);
    for (const warning of ignored) process.stderr.write(`logmr-node: warning: ${warning}\n`);
    return;
  }
  hideToken(config.token);
  const log = openStderrLog(config.logLevel, config.logFormat);
  logIgnored(ignored, log);
  const listeners = await listenersOf(config, log);
  // Libraries report some errors, such as a reset stream or a failed commit, both to the caller and as a rejection.
  process.on("unhandledRejection", (reason) => log.error({ reason: String(reason) }, "Unhandled promise rejection"));
  // Loaded lazily so that configuration errors are reported quickly, and so that a bundle loads the polyfill before the
  // libraries that need it.
  const { startMovableNode } = await import("../node/start-movable-node.js");
  returnGarbage();
  const node = await startMovableNode(config, listeners, log, fail);
  const { id, listen, grpc, http, name } = node.self;
  stopOnSignals(node, log);
  reloadOnSignal(node, log, config);
  process.stdout.write(`${JSON.stringify({ ready: true, id, listen, grpc, http })}\n`);
  log.info({ id, name, listen, grpc, http, insecure: config.insecure }, "The node is ready");
  if (node.founded !== undefined) invite(node.founded, config, listen);
  const warning = config.restricted ? undefined : await loopbackWarning(listeners, node.self, config.join);
  if (warning !== undefined) log.warn({}, warning);
}

void main().catch(fail);
