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
const ERROR_RANGE_MS = 120_000;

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
  readonly #since: string;
  #turn = 0;

  private constructor(cluster: LiveCluster, consoles: readonly Post[], since: string) {
    this.#since = since;
    this.#cluster = cluster;
    this.#consoles = consoles;
  }

  /** `build` is a built checkout. The consoles end with the cluster. `since` is the range of a search for an ID. */
  static async start(cluster: LiveCluster, build: string, since = "5m"): Promise<ConsoleSearches> {
    const consoles = await Promise.all(cluster.machines.map((_, turn) => startConsole(cluster, build, turn)));
    return new ConsoleSearches(cluster, consoles, since);
  }

  /** Searches for the newest line of a service. By default, the consoles take turns. Throws if the answer is wrong. */
  async search(via = this.#turn): Promise<Search> {
    const { machines } = this.#cluster;
    const holder = Math.floor(this.#turn++ / machines.length) % machines.length;
    const id = machines[holder]?.records.findLast(({ source }) => source === "system")?.id ?? "";
    const startMs = performance.now();
    const ended = (outcome: Search["outcome"]): Search => ({ startMs, endMs: performance.now(), outcome });
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const answer = await this.#post(via, "search", { text: id, since: this.#since, limit: 50 }, signal)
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

  /** Searches for the errors of an action in the last minutes. Throws if the answer is wrong or incomplete. */
  async searchErrors(action: string): Promise<void> {
    const untilMs = Date.now() - 1000;
    const sinceMs = untilMs - ERROR_RANGE_MS;
    const [since, until] = [sinceMs, untilMs].map((ms) => new Date(ms).toISOString());
    const request = { text: `${action} level:error`, since, until };
    const response = await this.#post(this.#turn++, "search", request, AbortSignal.timeout(TIMEOUT_MS));
    const lines: readonly unknown[] = JSON.parse(await response.text());
    const { length } = this.#cluster.machines.flatMap(({ records }) =>
      records.filter(
        (one) => one.action === action && one.level === "error" && one.timeMs >= sinceMs && one.timeMs < untilMs,
      ),
    );
    if (lines.length !== length)
      throw new ScriptError(`a search for ${action} found ${lines.length} of ${length} errors`);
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
