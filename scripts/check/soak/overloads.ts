/** Adds a surge of searches, or starves a node, with the phases and the judgment of the overload benchmark. */

import { join } from "node:path";
import { Cgroup } from "../../../test/support/cgroups.js";
import { startConsole } from "../../../test/support/console-process.js";
import { ruleDelayMs, type Search } from "./console-search.js";
import { traceOf } from "./model.js";
import { capacityOf, LOAD, openLoop, type Phase, phaseText, type Searcher, STARVED_CORES } from "./overload-phases.js";
import { OVERLOAD_SHARES, type PlannedOverload } from "./plan.js";
import type { Parts } from "./workload.js";

/** Searches per second. On a slow machine, the measured capacity can be 0. */
const MIN_CAPACITY = 0.5;

export interface Overload extends Pick<PlannedOverload, "starved"> {
  /** The searches per second that the cluster answered in addition to its usual load. */
  readonly capacity: number;
  readonly peak: Phase;
  readonly recovery: Phase;
}

export const overloadName = ({ starved }: Pick<Overload, "starved">): string =>
  starved === undefined ? "surge" : `starvation of ${starved}`;

export class Overloads implements Searcher {
  readonly #parts: Parts;
  /** The URL of each node's console. */
  readonly #consoles: readonly string[];
  #turn = 0;

  /** The consoles belong to a user of their own, whose flood must not starve the usual searches. */
  static async start(directory: string, parts: Parts): Promise<Overloads> {
    const { fleet, processes } = parts;
    const home = { XDG_CONFIG_HOME: join(directory, "flood-home") };
    await fleet.logIn(["--user", "flood", "--roles", "admin"], home);
    const consoles: string[] = [];
    for (const { index } of fleet.nodes)
      consoles.push((await startConsole(processes, ["--node", fleet.addresses(index)], home)).url);
    return new Overloads(parts, consoles);
  }

  private constructor(parts: Parts, consoles: readonly string[]) {
    this.#parts = parts;
    this.#consoles = consoles;
  }

  async run({ durationMs, starved }: PlannedOverload): Promise<void> {
    const { recorder } = this.#parts;
    const target = starved === undefined ? {} : { starved };
    recorder.event(`beginning the ${overloadName(target)}`);
    const period = { fromMs: Date.now(), toMs: Number.POSITIVE_INFINITY };
    recorder.overloadPeriods.push(period);
    // The first search of a console loads its code.
    await Promise.all(this.#consoles.map(() => this.search()));
    const capacity = Math.max(MIN_CAPACITY, await capacityOf(this, OVERLOAD_SHARES.capacity * durationMs));
    const send = (part: keyof typeof OVERLOAD_SHARES, load: number): ReturnType<typeof openLoop> =>
      openLoop(this, { durationMs: OVERLOAD_SHARES[part] * durationMs, load, capacity });
    const sentPeak = await (starved === undefined
      ? send("peak", LOAD.surge)
      : this.#whileStarving(starved, () => send("peak", LOAD.calm)));
    const sentRecovery = await send("recovery", LOAD.calm);
    const [peak, recovery] = await Promise.all([sentPeak.ended, sentRecovery.ended]);
    period.toMs = Date.now();
    const overload: Overload = { ...target, capacity, peak, recovery };
    recorder.overloads.push(overload);
    recorder.append("overloads", { ...period, ...overload });
    const answers = peak.searches.filter(({ outcome }) => outcome === "complete" || outcome === "incomplete");
    recorder.checked(
      starved === undefined ? "answers judged in a surge" : "answers judged while a node was starved",
      answers.length,
    );
    recorder.event(`the ${overloadName(target)} has ended: ${phaseText(peak)}`);
  }

  /** Searches for the newest line of a node. The consoles and the nodes take turns. */
  async search(): Promise<Search> {
    const { plan, traffic, client, recorder } = this.#parts;
    const url = this.#consoles[this.#turn % this.#consoles.length] ?? "";
    const node = plan.nodes[Math.floor(this.#turn / this.#consoles.length) % plan.nodes.length] ?? "";
    this.#turn += 1;
    const [line, atMs] = [traffic.newestLineOf(node), Date.now()];
    const search = await client.call("searchConsole", url, { id: traceOf(line), node, since: "5m" });
    if (search.outcome === "wrong")
      recorder.found({ kind: "wrong answer", atMs, text: `overload: ${search.problem}`, evidence: { line, search } });
    return search;
  }

  ruleDelayMs(): Promise<number> {
    return ruleDelayMs(this.#consoles[0] ?? "");
  }

  /** To the ledger, a starvation is an outage: answers may omit the node if they name it. */
  async #whileStarving<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
    const { fleet, recorder } = this.#parts;
    const { pid } = fleet.node(name);
    if (pid === undefined) throw new Error(`${name} is not running`);
    const group = Cgroup.withOneCpu();
    const remove = (): void => {
      group.release();
      group.remove();
    };
    // A cgroup would outlast an interrupted run.
    process.once("exit", remove);
    const outage = recorder.ledger.beginOutage(name, Date.now());
    try {
      group.add(pid);
      group.limitCpu(STARVED_CORES);
      return await work();
    } finally {
      process.off("exit", remove);
      remove();
      outage.toMs = Date.now();
    }
  }
}
