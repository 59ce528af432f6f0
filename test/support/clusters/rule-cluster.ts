/** A secured cluster with the shared source `web`, and a webhook for its alert rules. */

import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import type { ListedRule } from "../../../src/cluster/alerts/listed-rule.js";
import { type Finished, type NodeProcess, Processes, runClient } from "../node-process.js";
import { eventually } from "../polling.js";

export interface Posted {
  readonly id: string;
  readonly rule: string;
  readonly state: string;
  readonly samples: readonly unknown[];
  /** When the webhook received it, in Unix milliseconds. */
  readonly atMs: number;
}

export const requestLine = (status: number, timeMs = Date.now()): string =>
  `${JSON.stringify({ time: new Date(timeMs).toISOString(), status, message: "request" })}\n`;

export class RuleCluster {
  readonly processes = new Processes();
  readonly running = new Map<string, NodeProcess>();
  readonly posted: Posted[] = [];
  /** Runs before the webhook responds. */
  onPosted: () => unknown = () => undefined;
  readonly #known = new Set<string>();
  readonly #webhook = createServer(async (request, response) => {
    this.posted.push({ ...((await json(request)) as Posted), atMs: Date.now() });
    await this.onPosted();
    response.end();
  });

  constructor() {
    for (const source of ["web", "app"]) {
      mkdirSync(this.path(source));
      this.append(requestLine(200), source);
    }
  }

  path(...names: readonly string[]): string {
    return join(this.processes.directory, ...names);
  }

  append(lines: string, source = "web"): void {
    appendFileSync(this.path(source, "requests.log"), lines);
  }

  /** Starts the webhook, and returns its URL. */
  async listen(): Promise<string> {
    await new Promise<void>((resolve) => this.#webhook.listen(0, "127.0.0.1", resolve));
    return `http://127.0.0.1:${(this.#webhook.address() as AddressInfo).port}/hook-secret`;
  }

  /** Runs a command with local access to a node, by default the oldest running one. */
  run(command: readonly string[], name = [...this.running.keys()][0] ?? ""): Promise<Finished> {
    return runClient([...command, "--data-dir", this.path(name)]);
  }

  /** Starts or restarts a node, and waits until it sees the running ones. */
  async start(name: string): Promise<void> {
    const isNew = !this.#known.has(name);
    const token = async (): Promise<string> => (await this.run(["cluster", "token"])).stdout.trim();
    const credentials = !isNew ? [] : this.#known.size === 0 ? ["--new-cluster"] : ["--token", await token()];
    const seeds = [...this.running.values()].flatMap(({ listen }) => ["--join", listen]);
    const sources = ["web", "app"].flatMap((source) => ["--shared-logs", `${source}=${this.path(source)}`]);
    const own = ["--name", name, "--data-dir", this.path(name), "--threads", "1"];
    this.running.set(name, await this.processes.node([...own, ...sources, ...seeds, ...credentials]));
    this.#known.add(name);
    await eventually(async () => {
      const { stdout } = await this.run(["members"], name);
      return { ...((stdout.match(/"alive"/g)?.length ?? 0) >= this.running.size && { found: true }), seen: stdout };
    });
  }

  async kill(name: string): Promise<void> {
    const node = this.running.get(name);
    this.running.delete(name);
    node?.process.kill("SIGKILL");
    await node?.ended;
  }

  /** Writes a rules file, and returns its path. */
  file(yaml: string): string {
    writeFileSync(this.path("rules.yaml"), yaml);
    return this.path("rules.yaml");
  }

  async list(name?: string): Promise<readonly ListedRule[]> {
    const { stdout, stderr, code } = await this.run(["alerts", "list", "--output", "json"], name);
    if (code !== 0) throw new Error(stderr);
    return JSON.parse(stdout) as ListedRule[];
  }

  /** Waits until a rule is listed and meets a condition. */
  untilRule(name: string, holds: (rule: ListedRule) => boolean, node?: string): Promise<ListedRule> {
    return eventually(async () => {
      const seen = (await this.list(node)).find((rule) => rule.name === name);
      return { ...(seen !== undefined && holds(seen) && { found: seen }), seen };
    });
  }

  untilPosted(rule: string, state: string): Promise<Posted> {
    return eventually(async () => {
      const found = this.posted.find((posted) => posted.rule === rule && posted.state === state);
      return { ...(found && { found }), seen: this.posted };
    });
  }

  async close(): Promise<void> {
    await this.processes.close();
    this.#webhook.close();
  }
}
