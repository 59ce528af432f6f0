/** Sends searches through one console per node, and judges each answer by the lines that were written. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { ScriptError } from "../../command-line.js";
import type { LiveCluster } from "../live/live-cluster.js";
import { post, ruleDelayMs, type Search, searchConsole } from "./console-search.js";
import type { Searcher } from "./phases.js";

const ERROR_RANGE_MS = 120_000;

/** Returns the console's URL. */
async function startConsole(cluster: LiveCluster, build: string, turn: number): Promise<string> {
  const words = ["ui", "--listen", "127.0.0.1:0", "--no-open", "--node", cluster.address(turn)];
  const child = spawn(process.execPath, [join(build, "dist/bin/logmr.js"), ...words], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  cluster.processes.adopt(child);
  const [line] = await once(createInterface(child.stdout), "line");
  return JSON.parse(line).url;
}

export class ConsoleSearches implements Searcher {
  readonly #cluster: LiveCluster;
  readonly #consoles: readonly string[];
  readonly #since: string;
  #turn = 0;

  private constructor(cluster: LiveCluster, consoles: readonly string[], since: string) {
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
    const search = await searchConsole(this.#urlOf(via), { id, node: `node${holder + 1}`, since: this.#since });
    if (search.outcome === "wrong") throw new ScriptError(search.problem);
    return search;
  }

  /** Searches for the errors of an action in the last minutes. Throws if the answer is wrong or incomplete. */
  async searchErrors(action: string): Promise<void> {
    const untilMs = Date.now() - 1000;
    const sinceMs = untilMs - ERROR_RANGE_MS;
    const [since, until] = [sinceMs, untilMs].map((ms) => new Date(ms).toISOString());
    const request = { text: `${action} level:error`, since, until };
    const response = await post(this.#urlOf(this.#turn++), "search", request);
    const lines: readonly unknown[] = JSON.parse(await response.text());
    const { length } = this.#cluster.machines.flatMap(({ records }) =>
      records.filter(
        (one) => one.action === action && one.level === "error" && one.timeMs >= sinceMs && one.timeMs < untilMs,
      ),
    );
    if (lines.length !== length)
      throw new ScriptError(`a search for ${action} found ${lines.length} of ${length} errors`);
  }

  ruleDelayMs(): Promise<number> {
    return ruleDelayMs(this.#urlOf(0));
  }

  #urlOf(via: number): string {
    return this.#consoles[via % this.#consoles.length] ?? "";
  }
}
