#!/usr/bin/env node
/**
 * `logmr-node`, the node. One JSON line on stdout when its listeners are open; its log goes to stderr. SIGTERM and SIGINT
 * let it leave the cluster and end with 0; a second one ends it at once.
 */

import "../node/adapters/libp2p/with-resolvers.js";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { CommanderError } from "commander";
import { parse as parseYaml } from "yaml";
import { EXIT } from "../client/exit-codes.js";
import { type LevelledLog, openStderrLog } from "../node/adapters/log/stderr-log.js";
import { RetiredError } from "../node/data-dir/retired-node.js";
import type { Trust } from "../node/security/trust.js";
import { changedForRestart } from "../node/settings/changed-settings.js";
import {
  ConfigError,
  environmentSettings,
  type NodeConfig,
  parseNodeConfig,
  SETTING_NAMES,
  type SettingSource,
} from "../node/settings/config.js";
import { type Listeners, resolveListeners } from "../node/settings/listeners.js";
import { seedsOf } from "../node/settings/seeds.js";
import type { RunningNode } from "../node/start-node.js";
import type { Log } from "../ports/log.js";
import { unreachableNote } from "./cluster/others-reach.js";
import { nodeCommand } from "./program/node-command.js";

const RESOLVE_AGAIN_MS = 1_000;

/** A node ends within ten seconds of SIGTERM. What it has on disk is whole at any time. */
const STOP_TIMEOUT_MS = 9_500;

/** The flags, the environment and the file, in the order in which they win. */
function readConfig(arguments_: readonly string[]): NodeConfig {
  const command = nodeCommand().parse(arguments_, { from: "user" });
  const given = command.opts<Record<string, unknown>>();
  const flags = SETTING_NAMES.map((name) => [name, given[camelCase(name)]]).filter(([, value]) => value !== undefined);
  const sources: SettingSource[] = [
    { label: (name) => `--${name}`, values: Object.fromEntries(flags) as Record<string, unknown> },
    environmentSettings(process.env),
  ];
  const file = given.config ?? (process.env.LOGMR_CONFIG || undefined);
  if (typeof file === "string") sources.push(fileSettings(file));
  return parseNodeConfig(sources);
}

const camelCase = (name: string): string => name.replace(/-([a-z])/g, (_dash, letter: string) => letter.toUpperCase());

function fileSettings(path: string): SettingSource {
  const label = (name: string): string => `"${name}" in ${path}`;
  let content: unknown;
  try {
    content = parseYaml(readFileSync(path, "utf8"));
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new ConfigError("unreadable", `cannot read the configuration file ${path}: ${reason}`);
  }
  if (content === null) return { label, values: {} };
  if (typeof content === "object" && "token" in content && (statSync(path).mode & 0o004) !== 0) {
    process.stderr.write(
      `logmr-node: warning: ${path} contains a token and is world-readable; use token-file instead\n`,
    );
  }
  if (typeof content === "object" && !Array.isArray(content)) return { label, values: { ...content } };
  throw new ConfigError("unreadable", `${path} is not a YAML mapping of settings, such as "name: node-1"`);
}

function stopOnSignals(node: RunningNode, log: Log): void {
  let isStopping = false;
  const stop = (signal: NodeJS.Signals): void => {
    if (isStopping) process.exit(EXIT.internal);
    isStopping = true;
    log.info({ signal }, "Leaving the cluster");
    globalThis.setTimeout(() => {
      log.warn({}, "Not everything could be closed in time; the node ends all the same");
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

/** SIGHUP: reads the settings again. Sources and the log's level change at once; what is wrong changes nothing. */
function reloadOnSignal(node: RunningNode, log: LevelledLog, started: NodeConfig): void {
  process.on("SIGHUP", () => {
    try {
      const config = readConfig(process.argv.slice(2));
      node.reload(config);
      log.setLevel(config.logLevel);
      const sources = config.sources.map(({ name }) => name);
      log.info({ sources, needRestart: changedForRestart(started, config) }, "The settings were read again");
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      log.error({ reason }, "The settings cannot be used; the node goes on with those that it had");
    }
  });
}

function fail(error: unknown): never {
  if (error instanceof CommanderError) process.exit(error.exitCode === 0 ? EXIT.done : EXIT.usage);
  const message = error instanceof Error ? error.message : String(error);
  process.stderr.write(`logmr-node: ${message}\n`);
  if (error instanceof RetiredError) process.exit(EXIT.retired);
  process.exit(error instanceof ConfigError ? EXIT.usage : EXIT.internal);
}

/** A node to join whose name does not resolve yet may come: it is asked for again, for ever. */
async function listenersOf(config: NodeConfig, log: Log): Promise<Listeners> {
  for (;;) {
    const found = await resolveListeners({ ...config, join: seedsOf(config) });
    if (!("unresolved" in found)) return found;
    log.warn({ unresolved: found.unresolved }, "No node to join is known by name yet; asking again");
    await setTimeout(RESOLVE_AGAIN_MS);
  }
}

const INVITATION = { uses: 10, redeemMs: 30 * 60_000 } as const;

function joinLine({ tokens, file }: Trust, listen: string): string {
  const token = tokens.make(file.issuer, INVITATION);
  return `Within 30 minutes, on up to 10 other machines:  logmr-node --join ${listen} --token ${token}`;
}

/** For the eyes of who has founded a cluster: the token is a secret, and logs are kept. */
function invite(founded: Trust, { dataDir }: NodeConfig, listen: string): void {
  if (!process.stderr.isTTY) return;
  const recoveryKey = join(dataDir, "recovery.key");
  const made = `Made cluster ${founded.cluster}. Only ${recoveryKey} can put out a stolen machine: move it off this one.`;
  process.stderr.write(`${made}\n${unreachableNote(listen) ?? joinLine(founded, listen)}\n`);
}

/** Other users of the machine see command lines: what stands there of a token is overwritten. */
function hideToken(token: string | undefined): void {
  const words = process.argv.slice(2);
  if (token === undefined || !words.some((word) => word.includes(token))) return;
  process.title = ["logmr-node", ...words.map((word) => word.replace(token, "…"))].join(" ");
}

async function main(): Promise<void> {
  // Whoever reads the help, or waits for the first line, may go away after it.
  process.stdout.on("error", () => undefined);
  const config = readConfig(process.argv.slice(2));
  hideToken(config.token);
  const log = openStderrLog(config.logLevel, config.logFormat);
  const listeners = await listenersOf(config, log);
  // A stream that a peer resets, a commit that a full disk refuses: each caller hears of it, the library repeats it here.
  process.on("unhandledRejection", (reason) => log.error({ reason: String(reason) }, "An operation failed unheard"));
  // Loaded late: what refuses a setting need not wait for the libraries of a running node, and in a bundle these would
  // otherwise load before the polyfill that they need.
  const { startNode } = await import("../node/start-node.js");
  const node = await startNode(config, listeners, log, fail);
  const { id, listen, grpc, http, name } = node.self;
  stopOnSignals(node, log);
  reloadOnSignal(node, log, config);
  process.stdout.write(`${JSON.stringify({ ready: true, id, listen, grpc, http })}\n`);
  log.info({ id, name, listen, grpc, http, insecure: config.insecure }, "The node is ready");
  if (node.founded !== undefined) invite(node.founded, config, listen);
}

void main().catch(fail);
