/** The full nodes and a restricted one, which keep their logs in a bucket. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { NodeClient } from "../../../src/client/remote/node-client.js";
import { runClient } from "../../../test/support/node-process.js";
import { eventually } from "../../../test/support/polling.js";
import { BUCKET } from "../../../test/support/servers/seaweed.js";
import { ScriptError } from "../../command-line.js";
import { ChaosNode } from "../chaos/chaos-node.js";
import type { ArenaCredentials } from "../chaos/credentials.js";
import type { Host } from "../chaos/host.js";
import { METRICS_FILE } from "./log-metric.js";
import { NOISE, RESTRICTED, SOURCES } from "./model.js";
import { type Plan, STEADY_NODE, zoneOf } from "./plan.js";
import { ThreadProbe } from "./thread-probe.js";
import { logsOf } from "./traffic.js";
import { scrape } from "./usage.js";

export interface Release {
  readonly name: "this build" | "the previous release";
  /** Returns the words that run its `logmr-node` as the node of that name. */
  programOf(node: string): readonly string[];
}

/** Runs `logmr` and returns its output. Throws a {@link ScriptError} if it fails. */
export const logmr = (...words: readonly string[]): Promise<string> => logmrWith({}, words);

async function logmrWith(variables: NodeJS.ProcessEnv, words: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runClient(words, variables);
  if (code !== 0) throw new ScriptError(`logmr ${words[0]} exited with code ${code}: ${stderr}`);
  return stdout.trim();
}

export class Fleet {
  /** The full nodes. */
  readonly nodes: readonly ChaosNode[];
  readonly restricted: ChaosNode;
  readonly host: Host;
  /** Applies to {@link STEADY_NODE}. */
  readonly threadProbe: ThreadProbe;
  readonly #directory: string;
  readonly #credentials: ArenaCredentials;

  constructor(directory: string, host: Host, credentials: ArenaCredentials, { nodes, retentionMs, cacheBytes }: Plan) {
    this.#directory = directory;
    this.#credentials = credentials;
    const age = `${retentionMs / 1000}s`;
    this.host = host;
    mkdirSync(join(directory, "threads"));
    this.threadProbe = new ThreadProbe(join(directory, "threads"));
    writeFileSync(join(directory, "metrics.yaml"), METRICS_FILE);
    mkdirSync(join(directory, "nodes"));
    this.nodes = nodes.map((name, index) => {
      const flags = [
        ...[1, 2].flatMap((step) => ["--join", host.addressesOf((index + step) % nodes.length).listen]),
        ...SOURCES.flatMap((source) => ["--logs", `${source}=${join(logsOf(directory, name), source)}`]),
        ...SOURCES.flatMap((source) => ["--keep", `${source}=${age}`]),
        ...["--keep", `${NOISE.input}=${age}:${NOISE.quotaBytes}`, "--metrics", join(directory, "metrics.yaml")],
        ...["--keep-in", `s3://${BUCKET}/kept`, "--keep-min-free", "0", "--cache-size", `${cacheBytes}`],
        // One user sends the requests of many.
        ...["--trust", credentials.trust, "--threads", "1", "--max-jobs", "100"],
      ];
      return this.#newNode(index, name, flags);
    });
    this.restricted = this.#newNode(nodes.length, RESTRICTED.name, [
      ...RESTRICTED.sources.flatMap((source) => [
        ...["--logs", `${source}=${join(logsOf(directory, RESTRICTED.name), source)}`],
        ...["--keep", `${source}=${age}`],
      ]),
      ...["--keep-in", "cluster", "--keep-min-free", "0", "--cache-size", `${cacheBytes}`],
      ...["--join", this.node(STEADY_NODE).listen, "--threads", "1"],
    ]);
  }

  #newNode(index: number, name: string, flags: readonly string[]): ChaosNode {
    const dataDir = join(this.#directory, "nodes", name);
    const addresses = this.host.addressesOf(index);
    const probe = name === STEADY_NODE ? [`NODE_OPTIONS=${this.threadProbe.variables.NODE_OPTIONS}`] : [];
    const command = [...this.host.commandOf(index), "env", `TZ=${zoneOf(index)}`, ...probe];
    return new ChaosNode({ index, name, dataDir, logPath: `${dataDir}.log`, addresses, command, flags });
  }

  node(name: string): ChaosNode {
    const node = this.nodes.find((one) => one.name === name);
    if (node === undefined) throw new Error(`there is no node named ${name}`);
    return node;
  }

  /** Returns a value for `--node` that has all nodes, starting with a different one at each turn. */
  addresses(turn: number): string {
    return this.nodes.map((_, index) => this.nodes[(index + turn) % this.nodes.length]?.grpc).join(",");
  }

  /** Without `release`, the node keeps its own. Throws a {@link ScriptError} if the node exits instead. */
  async start(node: ChaosNode, release?: Release, onceFlags: readonly string[] = []): Promise<void> {
    if (release !== undefined) node.program = release.programOf(node.name);
    if (!(await node.start(onceFlags))) throw new ScriptError(`${node.name} did not start:\n${node.lastLines()}`);
  }

  async addRestricted(release: Release): Promise<void> {
    const token = await this.#token(["--restricted", "--sources", RESTRICTED.sources.join()]);
    await this.start(this.restricted, release, ["--token", token]);
    await this.converge();
  }

  async retireRestricted(): Promise<void> {
    await this.restricted.leave();
    await logmr("members", "retire", RESTRICTED.name, "--yes", "--data-dir", this.node(STEADY_NODE).dataDir);
    await this.converge();
  }

  /** Returns the node's `/metrics`. */
  scrape({ index }: ChaosNode): Promise<string> {
    return scrape(this.host.addressesOf(index).http, this.#credentials.client);
  }

  /** Waits until every node lists all others as alive. */
  async converge(): Promise<void> {
    const members = this.nodes.length + Number(this.restricted.isRunning);
    for (const { grpc } of this.nodes) {
      const client = new NodeClient(grpc, this.#credentials.client);
      await eventually(async () => {
        const alive = (await client.members().catch(() => [])).filter(({ state }) => state === "alive");
        const seen = alive.map(({ name }) => name);
        return { ...(seen.length === members && { found: true }), seen };
      }).finally(() => client.close());
    }
  }

  /** Signs this process and its children in, without touching the user's own configuration. */
  async signIn(): Promise<void> {
    for (const name of ["XDG_CONFIG_HOME", "XDG_DATA_HOME"]) process.env[name] = join(this.#directory, "home");
    await this.logIn(["--user", "soak", "--roles", "admin"]);
  }

  /** `flags` describe the user's token, and `variables` can name another configuration directory. */
  async logIn(flags: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<void> {
    await logmrWith(variables, ["login", this.node(STEADY_NODE).listen, "--token", await this.#token(flags)]);
  }

  #token(flags: readonly string[]): Promise<string> {
    return logmr("cluster", "token", "--data-dir", this.node(STEADY_NODE).dataDir, ...flags);
  }

  async close(): Promise<void> {
    await Promise.all([...this.nodes, this.restricted].map((node) => node.kill()));
  }
}
