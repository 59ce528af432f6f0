/** The cluster under test: five nodes, a sixth that may join, and their links, disks and logs. */

import type { ChildProcess } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { NodeClient } from "../../../src/client/remote/node-client.js";
import { signedInOf } from "../../../src/client/remote/signed-in.js";
import { socketAddress } from "../../../src/transport/grpc/node-address.js";
import { adminSocket } from "../../../src/transport/local/admin-socket.js";
import { ChaosNode } from "./chaos-node.js";
import { type ArenaCredentials, CHAOS_USER } from "./credentials.js";
import type { Capability, Host } from "./host.js";
import type { Inputs } from "./inputs.js";
import { PacedClock } from "./paced-clock.js";

export const NODE_NAMES = ["anna", "bert", "cleo", "dora", "emil"] as const;
const JOINER_NAME = "fina";

/** Size of a node's private disk: enough for the vertices of a few jobs. */
const DISK_BYTES = 96 * 1024 * 1024;
/** Deadline for all nodes to see each other as alive after the last fault ends. */
export const SETTLE_MS = 60_000;

export class Arena {
  readonly nodes: readonly ChaosNode[];
  /** Joins late and leaves again. It serves only the shared logs. */
  readonly joiner: ChaosNode;
  readonly host: Host;
  readonly inputs: Inputs;
  readonly clock: PacedClock;
  readonly capabilities: ReadonlySet<Capability>;
  /** The commands that are running. Their wait for a CPU stops the clock too. */
  readonly commands = new Set<ChildProcess>();
  readonly #directory: string;
  readonly #clients = new Map<string, NodeClient>();
  /** Data directories that are on a private disk. */
  readonly #disks: string[] = [];

  readonly #credentials: ArenaCredentials | undefined;

  /** Creates `size` nodes and the joiner. Without `credentials`, the cluster is unsecured. */
  constructor(directory: string, host: Host, inputs: Inputs, size: number, credentials?: ArenaCredentials) {
    this.#directory = directory;
    this.#credentials = credentials;
    this.host = host;
    this.inputs = inputs;
    this.capabilities = new Set(host.links === undefined ? ["processes"] : ["processes", "links", "disks"]);
    const names = [...NODE_NAMES.slice(0, size), JOINER_NAME];
    const all = names.map((name, index) => this.#nodeOf(name, index, names.length));
    this.nodes = all.slice(0, size);
    this.joiner = all[size] ?? this.#nodeOf(JOINER_NAME, size, names.length);
    this.clock = new PacedClock(() => [...all, ...this.commands].flatMap(({ pid }) => pid ?? []));
  }

  get isSecured(): boolean {
    return this.#credentials !== undefined;
  }

  /** The user who submits jobs. Job IDs depend on it. */
  get submitter(): string | undefined {
    return this.isSecured ? CHAOS_USER : undefined;
  }

  /** `XDG_CONFIG_HOME` for commands, with the user's credentials. */
  get configHome(): string {
    return join(this.#directory, "config");
  }

  /** Starts the nodes on empty disks. */
  async open(): Promise<void> {
    this.clock.start();
    const { client } = this.#credentials ?? {};
    if (client !== undefined) {
      const directory = join(this.configHome, "logmr");
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      writeFileSync(
        join(directory, `${signedInOf(client).cluster}.pem`),
        client.key + client.certificate + client.issuer,
        { mode: 0o600 },
      );
    }
    for (const { dataDir } of [...this.nodes, this.joiner]) {
      if (await this.host.mountDisk(dataDir, DISK_BYTES)) this.#disks.push(dataDir);
    }
    await Promise.all(this.nodes.map((node) => node.start()));
  }

  /** Kills every node and removes its data directory. The nodes' own log output is kept. */
  async close(): Promise<void> {
    this.clock.stop();
    for (const command of this.commands) command.kill("SIGKILL");
    rmSync(this.configHome, { recursive: true, force: true });
    for (const client of this.#clients.values()) client.close();
    this.#clients.clear();
    for (const node of [...this.nodes, this.joiner]) await node.kill();
    for (const disk of this.#disks.splice(0)) await this.host.unmountDisk(disk);
    for (const { dataDir } of [...this.nodes, this.joiner]) rmSync(dataDir, { recursive: true, force: true });
  }

  /** Reuses one client per node, to test that the connection survives the node's faults. */
  clientOf(node: ChaosNode): NodeClient {
    const client = this.#clients.get(node.grpc) ?? new NodeClient(node.grpc, this.#credentials?.client);
    this.#clients.set(node.grpc, client);
    return client;
  }

  /** Retires a member through `node`. In a secured cluster, this requires the node's local admin socket. */
  async retireAt(node: ChaosNode, id: string): Promise<void> {
    const socket = this.isSecured ? adminSocket(node.dataDir) : undefined;
    const client = new NodeClient(socket === undefined ? node.grpc : socketAddress(socket));
    try {
      await client.retire(id);
    } finally {
      client.close();
    }
  }

  /** Waits for the views to converge, and describes each node whose view did not. */
  async unsettled(): Promise<readonly string[]> {
    const views = await Promise.all(
      this.nodes.map(async (node) => {
        let seen = "nothing";
        const settled = await this.clock.until(async () => {
          const members = await this.clientOf(node)
            .members()
            .catch(() => []);
          seen = members.map(({ name, state }) => `${name} ${state}`).join(", ");
          const alive = members.filter(({ state }) => state === "alive").map(({ name }) => name);
          return this.nodes.every(({ name }) => alive.includes(name)) ? true : undefined;
        }, SETTLE_MS);
        return settled === true ? [] : [`${node.name} sees ${seen}`];
      }),
    );
    return views.flat();
  }

  get #securityFlags(): readonly string[] {
    if (this.#credentials !== undefined) return ["--trust", this.#credentials.trust];
    return this.host.name === "loopback" ? [] : ["--insecure"];
  }

  #nodeOf(name: string, index: number, count: number): ChaosNode {
    const { addressesOf, commandOf } = this.host;
    const dataDir = join(this.#directory, "data", name);
    const logs = join(this.#directory, "log");
    mkdirSync(logs, { recursive: true });
    const seeds = [1, 2].map((step) => addressesOf((index + step) % (count - 1)).listen);
    const sources = [
      ...["--shared-logs", `web=${this.inputs.web}`, "--shared-logs", `live=${this.inputs.live}`],
      ...(name === JOINER_NAME ? [] : ["--logs", `app=${this.inputs.privateDirectory(name)}`]),
    ];
    const flags = [...seeds.flatMap((seed) => ["--join", seed]), ...sources, "--threads", "1", "--memory", "128MiB"];
    return new ChaosNode({
      index,
      name,
      dataDir,
      logPath: join(logs, `${name}.log`),
      addresses: addressesOf(index),
      command: commandOf(index),
      flags: [...flags, ...this.#securityFlags],
    });
  }
}
