/** The client's side of a search in a simulated fleet: small queries over one snapshot, which may continue as jobs. */

import { ok } from "node:assert";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES, type JobRequest } from "../../src/job/request.js";
import type { FinishedJob } from "../../src/node/node-service.js";
import type { SmallOutcome } from "../../src/node/small/small-service.js";
import type { SimulatedFleet } from "./simulated-fleet.js";

export interface SearchOutcome {
  /** Undefined if the query was still running at the time limit. */
  readonly job: FinishedJob | undefined;
  readonly way: "small" | "job";
}

const STEP_MS = 50;

export const searchRequest = (sql: string): JobRequest => ({
  ...{ sql, allowIncomplete: true, dropsHolders: true },
  ...{ deadlineMs: DEFAULT_DEADLINE_MS, maxResultBytes: DEFAULT_MAX_RESULT_BYTES },
});

export class FleetSearch {
  readonly #fleet: SimulatedFleet;
  readonly #key: string;
  #state: Uint8Array | undefined;
  #queries = 0;
  #series: Pick<JobRequest, "continues" | "series"> | undefined;
  #snapshot: JobRequest["continues"];

  constructor(fleet: SimulatedFleet, key: string) {
    this.#fleet = fleet;
    this.#key = key;
  }

  /** Sends the next query, without waiting for it. Returns a function that withdraws it. */
  start(done: (outcome: SmallOutcome) => void, via = 0): () => void {
    this.#queries += 1;
    const snapshot = { key: this.#key, request: searchRequest("SELECT 1 FROM 'web:**' LIMIT 1"), state: this.#state };
    const small = this.#fleet.smallQueries.get(this.#fleet.nodes[via]?.id as never);
    ok(small !== undefined);
    return small.run({ clientKey: this.#clientKey, request: this.#request, snapshot }, (outcome) => {
      this.#state = outcome.state ?? this.#state;
      this.#snapshot = outcome.opened?.id ?? this.#snapshot;
      done(outcome);
    });
  }

  get #clientKey(): string {
    return `${this.#key} ${this.#queries}`;
  }

  get #request(): JobRequest {
    return searchRequest(`SELECT _raw, count(*) FROM 'web:**' WHERE _raw <> '${this.#clientKey}' GROUP BY 1`);
  }

  /** Runs the next query for up to `limitMs` of simulated time. Throws if it is refused. */
  next(limitMs: number, via = 0): SearchOutcome {
    const { time, traffic } = this.#fleet;
    const endMs = time.nowMs + limitMs;
    const outcomes: SmallOutcome[] = [];
    traffic.reset();
    if (this.#series === undefined) this.start((outcome) => outcomes.push(outcome), via);
    else this.#queries += 1;
    while (this.#series === undefined && outcomes.length === 0 && time.nowMs < endMs)
      time.runUntil(time.nowMs + STEP_MS);
    const [outcome] = outcomes;
    if (outcome?.kind === "refused") throw new Error(outcome.refusal.message);
    if (outcome?.kind === "result") return { job: outcome, way: "small" };
    if (outcome === undefined && this.#series === undefined) return { job: undefined, way: "small" };
    const continues = this.#series ?? (outcome?.kind === "job" && this.#snapshot ? { continues: this.#snapshot } : {});
    const { job } = this.#fleet.run(this.#clientKey, { dropsHolders: true, ...continues }, endMs - time.nowMs, via);
    if (job !== undefined) this.#series = { continues: job.status.id, series: this.#series?.series ?? job.status.id };
    return { job, way: "job" };
  }
}
