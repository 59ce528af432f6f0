/** Sends searches through one console per node, and judges each answer by the lines that were written. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { ListedRule } from "../../../src/cluster/alerts/listed-rule.js";
import { ScriptError } from "../../command-line.js";
import type { LiveCluster } from "../live/live-cluster.js";

/** How long a client waits for its answer. */
const TIMEOUT_MS = 20_000;

export const OUTCOMES = ["complete", "incomplete", "refused", "timed out", "failed"] as const;

export interface Search {
  /** Monotonic time. */
  readonly startMs: number;
  readonly endMs: number;
  readonly outcome: (typeof OUTCOMES)[number];
}

type Post = (route: string, body: object, signal: AbortSignal) => Promise<Response>;

async function startConsole(cluster: LiveCluster, build: string, turn: number): Promise<Post> {
  const words = ["ui", "--listen", "127.0.0.1:0", "--no-open", "--node", cluster.address(turn)];
  const child = spawn(process.execPath, [join(build, "dist/bin/logmr.js"), ...words], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  cluster.processes.adopt(child);
  const [line] = await once(createInterface(child.stdout), "line");
  const url = new URL(JSON.parse(line).url);
  const headers = { Authorization: `Bearer ${url.hash.slice("#token=".length)}` };
  return (route, body, signal) =>
    fetch(new URL(`api/v1/${route}`, url), { method: "POST", headers, body: JSON.stringify(body), signal });
}

export class ConsoleSearches {
  readonly #cluster: LiveCluster;
  readonly #consoles: readonly Post[];
  #turn = 0;

  private constructor(cluster: LiveCluster, consoles: readonly Post[]) {
    this.#cluster = cluster;
    this.#consoles = consoles;
  }

  /** `build` is a built checkout. The consoles end with the cluster. */
  static async start(cluster: LiveCluster, build: string): Promise<ConsoleSearches> {
    const consoles = await Promise.all(cluster.machines.map((_, turn) => startConsole(cluster, build, turn)));
    return new ConsoleSearches(cluster, consoles);
  }

  /** Searches for the newest line of a service. By default, the consoles take turns. Throws if the answer is wrong. */
  async search(via = this.#turn): Promise<Search> {
    const { machines } = this.#cluster;
    const holder = Math.floor(this.#turn++ / machines.length) % machines.length;
    const id = machines[holder]?.records.findLast(({ source }) => source === "system")?.id ?? "";
    const startMs = performance.now();
    const ended = (outcome: Search["outcome"]): Search => ({ startMs, endMs: performance.now(), outcome });
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const answer = await this.#post(via, "search", { text: id, since: "5m", limit: 50 }, signal)
      .then(async (response) => ({ response, text: await response.text() }))
      .catch(() => undefined);
    if (answer === undefined) return ended(signal.aborted ? "timed out" : "failed");
    const { response, text } = answer;
    if (!response.ok) return ended(response.headers.has("Retry-After") ? "refused" : "failed");
    const missing = response.headers.get("Logmr-Missing");
    const lines: readonly { readonly raw: string }[] = JSON.parse(text);
    const isRight =
      lines.length === 1 ? lines[0]?.raw.includes(id) : lines.length === 0 && missing?.includes(`node${holder + 1}`);
    if (isRight !== true) throw new ScriptError(`a search for ${id} found ${lines.length} lines, and lacks ${missing}`);
    return ended(missing === null ? "complete" : "incomplete");
  }

  /** Returns the longest time from a tick to its result, or 0 if the node does not say. */
  async ruleDelayMs(): Promise<number> {
    const rules: readonly Partial<ListedRule>[] = await this.#post(0, "alerts", {}, AbortSignal.timeout(TIMEOUT_MS))
      .then(async (response) => (response.ok ? JSON.parse(await response.text()) : []))
      .catch(() => []);
    return Math.max(0, ...rules.map(({ delayMs = 0 }) => delayMs));
  }

  #post(via: number, ...request: Parameters<Post>): Promise<Response> {
    const post = this.#consoles[via % this.#consoles.length];
    return post === undefined ? Promise.reject(new ScriptError("there is no console")) : post(...request);
  }
}
