/** A real NATS server on loopback, and nodes that consume its queue. Needs `nats-server` on the PATH. */

import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { jetstreamManager } from "@nats-io/jetstream";
import { connect, type NatsConnection } from "@nats-io/transport-node";
import { freePort } from "../node-process.js";
import { eventually, until } from "../polling.js";
import { TailCluster } from "./tail-cluster.js";

export const hasNats = spawnSync("nats-server", ["--version"]).error === undefined;

const TOKEN = "test-token";
const LINES = 1000;

export interface QueueResult {
  readonly subject: string;
  readonly id: string;
  readonly job: string | null;
  readonly state: string;
  readonly rows?: readonly unknown[];
  readonly error?: { readonly code: string; readonly message: string };
}

/** Retries `attempt` until it resolves. */
const retried = <Output>(attempt: () => Promise<Output>): Promise<Output> =>
  eventually(() =>
    attempt().then(
      (found) => ({ found, seen: undefined }),
      (error) => ({ seen: String(error) }),
    ),
  );

export class QueueCluster {
  readonly nodes = new TailCluster();
  readonly #names: readonly string[];
  #port = 0;
  #server: ChildProcess | undefined;
  #connection: NatsConnection | undefined;

  constructor(names: readonly string[]) {
    this.#names = names;
  }

  get url(): string {
    return `nats://${TOKEN}@127.0.0.1:${this.#port}`;
  }

  /** The nodes start before the server, and have formed a cluster by the time it runs. */
  async start(): Promise<void> {
    this.#port = await freePort();
    writeFileSync(join(this.nodes.directory, "token"), `${TOKEN}\n`, { mode: 0o600 });
    const log = Array.from({ length: LINES }, (_, n) => `{"time":"2026-03-10T12:00:00Z","n":${n}}\n`).join("");
    for (const name of this.#names) {
      writeFileSync(join(this.nodes.logs(name), "app.log"), log);
      await this.startNode(name);
    }
    await this.nodes.converge();
    await this.startServer();
  }

  async startServer(): Promise<void> {
    const store = join(this.nodes.directory, "nats");
    const flags = [
      "--jetstream",
      "--store_dir",
      store,
      "--addr",
      "127.0.0.1",
      "--port",
      `${this.#port}`,
      "--auth",
      TOKEN,
    ];
    this.#server = spawn("nats-server", flags, { stdio: "ignore" });
    this.#connection = await retried(() => connect({ servers: `127.0.0.1:${this.#port}`, token: TOKEN }));
    await retried(() => this.#waiting());
  }

  async stopServer(): Promise<void> {
    await this.#connection?.close();
    if (this.#server?.kill("SIGINT") === true) await once(this.#server, "close");
  }

  async startNode(name: string): Promise<void> {
    const queue = [
      "--queue",
      `nats://127.0.0.1:${this.#port}`,
      "--queue-credentials",
      join(this.nodes.directory, "token"),
    ];
    await this.nodes.start(name, [
      ...queue,
      "--queue-sources",
      "web",
      "--logs",
      `private=${this.nodes.logs(`${name}-private`)}`,
    ]);
  }

  get connection(): NatsConnection {
    if (this.#connection === undefined) throw new Error("the server is not running");
    return this.#connection;
  }

  async publish(id: string | undefined, body: string): Promise<void> {
    const stream = (await jetstreamManager(this.connection)).jetstream();
    await stream.publish("logmr.jobs", body, id === undefined ? {} : { msgID: id });
  }

  /** Waits until every message is acknowledged, and then removes and returns the stored results. */
  async takeResults(timeoutMs?: number): Promise<readonly QueueResult[]> {
    await eventually(async () => {
      const seen = await this.#waiting();
      return { ...(seen === 0 && { found: true }), seen };
    }, timeoutMs);
    const { streams } = await jetstreamManager(this.connection);
    const { state } = await streams.info("logmr-results");
    const results: QueueResult[] = [];
    for (let seq = state.first_seq; results.length < state.messages; seq += 1) {
      const message = await streams.getMessage("logmr-results", { seq });
      if (message !== null) results.push({ ...message.json<QueueResult>(), subject: message.subject });
    }
    await streams.purge("logmr-results");
    return results;
  }

  /**
   * Publishes `jobs` different jobs, and kills and restarts `kills` nodes at even steps of their progress. Returns the
   * results, and the expected ones.
   */
  async runWithKills(jobs: number, kills: number, timeoutMs?: number) {
    let finished = 0;
    const subscription = this.connection.subscribe("logmr.results.>", { callback: () => void ++finished });
    const expected = Array.from({ length: jobs }, (_, index) => {
      const lines = (index % LINES) + 1;
      return { id: `job-${index}`, state: "COMPLETED", rows: [{ lines: lines * this.#names.length }] };
    });
    for (const [index, { id }] of expected.entries()) {
      await this.publish(id, `SELECT count(*) AS lines FROM 'web:app.log' WHERE n <= ${index % LINES}`);
    }
    for (let kill = 0; kill < kills; kill += 1) {
      const name = this.#names[kill % this.#names.length] ?? "";
      await until(
        () => finished > (jobs * kill) / (kills + 1),
        () => finished,
      );
      await this.nodes.kill(name);
      await this.startNode(name);
    }
    const results = (await this.takeResults(timeoutMs)).map(({ id, state, rows, error }) => ({
      id,
      state,
      rows,
      ...(error && { error }),
    }));
    subscription.unsubscribe();
    return {
      results: results.sort((left, right) => left.id.localeCompare(right.id, "en", { numeric: true })),
      expected,
    };
  }

  async close(): Promise<void> {
    await this.stopServer();
    await this.nodes.close();
  }

  async #waiting(): Promise<number> {
    return (await (await jetstreamManager(this.connection)).streams.info("logmr-jobs")).state.messages;
  }
}
