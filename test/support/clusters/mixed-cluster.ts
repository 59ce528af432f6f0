/** A secured cluster of real processes, in which any node can be restricted. */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { ListedMember } from "../../../src/wire/wire-cluster.js";
import { freePort, type NodeProcess, Processes, runClient } from "../node-process.js";
import { eventually } from "../polling.js";
import { nodeFile } from "../spawn-node.js";

export class MixedCluster {
  readonly processes = new Processes();
  readonly nodes: Record<string, NodeProcess> = {};
  readonly #flags: Record<string, readonly string[]> = {};
  readonly #build: string | undefined;
  /** The full node through which commands run and nodes join. */
  entry = "";

  /** `build` is the built checkout whose nodes run, by default this one. */
  constructor(build?: string) {
    this.#build = build;
  }

  get #seed(): string {
    return this.nodes[this.entry]?.listen ?? "";
  }

  path(...parts: string[]): string {
    return join(this.processes.directory, ...parts);
  }

  /** `file` is `SOURCE/path`. */
  append(node: string, file: string, text: string | Buffer): void {
    mkdirSync(dirname(this.path("logs", node, file)), { recursive: true });
    writeFileSync(this.path("logs", node, file), text, { flag: "a" });
  }

  run(command: readonly string[], node = this.entry) {
    return runClient(command, { LOGMR_DATA_DIR: this.path(node) });
  }

  async token(...flags: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(["cluster", "token", ...flags]);
    if (code !== 0) throw new Error(stderr);
    return stdout.trim();
  }

  /** The first node creates the cluster. */
  async addFull(name: string, sources: readonly string[], flags: readonly string[] = [], variables = {}) {
    const joining = this.entry ? ["--join", this.#seed, "--token", await this.token()] : ["--new-cluster"];
    const ports = [
      "--listen",
      `127.0.0.1:${await freePort()}`,
      "--grpc",
      `127.0.0.1:${await freePort()}`,
      "--http",
      "127.0.0.1:0",
    ];
    this.entry ||= name;
    return await this.#add(name, sources, [...joining, ...ports, ...flags], variables);
  }

  async addRestricted(name: string, sources: readonly string[], flags: readonly string[] = [], variables = {}) {
    const token = await this.token("--restricted", "--sources", sources.join());
    return await this.#add(name, sources, ["--join", this.#seed, "--token", token, ...flags], variables);
  }

  #add(name: string, sources: readonly string[], flags: readonly string[], variables: NodeJS.ProcessEnv) {
    for (const source of sources) mkdirSync(this.path("logs", name, source), { recursive: true });
    const logs = sources.flatMap((source) => ["--logs", `${source}=${this.path("logs", name, source)}`]);
    this.#flags[name] = [...flags, ...logs, "--name", name, "--data-dir", this.path(name), "--threads", "1"];
    return this.start(name, variables);
  }

  /** Restarts a node from another built checkout, by default this one. */
  async restartFrom(name: string, build?: string): Promise<void> {
    await this.stop(name, "SIGTERM");
    this.nodes[name] = await this.processes.command(process.execPath, [nodeFile(build), ...(this.#flags[name] ?? [])]);
  }

  async start(name: string, variables = {}): Promise<NodeProcess> {
    this.nodes[name] = await this.processes.command(
      process.execPath,
      [nodeFile(this.#build), ...(this.#flags[name] ?? [])],
      variables,
    );
    return this.nodes[name];
  }

  /** A full node whose seed is gone would wait for it after a restart. */
  dropSeed(name: string): void {
    const flags = this.#flags[name] ?? [];
    this.#flags[name] = flags.slice(flags.indexOf("--listen"));
  }

  async stop(name: string, signal: NodeJS.Signals) {
    this.nodes[name]?.process.kill(signal);
    return await this.nodes[name]?.ended;
  }

  /** Waits until the members, by name, pass the test. */
  members(
    test = (all: Record<string, ListedMember>) => Object.keys(this.nodes).every((name) => all[name]?.state === "alive"),
    node = this.entry,
  ) {
    return eventually(async () => {
      const listed: ListedMember[] = JSON.parse((await this.run(["members", "--output", "json"], node)).stdout || "[]");
      const seen = Object.fromEntries(listed.map((member) => [member.name, member]));
      return { found: test(seen) ? seen : undefined, seen };
    });
  }
}
