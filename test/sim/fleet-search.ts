/** The client's side of a search in a simulated fleet: small queries over one snapshot, which may continue as jobs. */

import { ok } from "node:assert";
import type { FinishedJob } from "../../src/node/node-service.js";
import type { SmallOutcome } from "../../src/node/small/small-service.js";
import type { SimulatedFleet } from "./simulated-fleet.js";
import {
  connectionTo,
  countSql,
  LISTING_SQL,
  type QueryOutcome,
  SimulatedSnapshot,
  searchRequest,
} from "./simulated-snapshot.js";

export interface SearchOutcome {
  /** Undefined if the query was still running at the time limit. */
  readonly job: FinishedJob | undefined;
  readonly way: "small" | "job";
}

const STEP_MS = 50;

export class FleetSearch {
  readonly #fleet: SimulatedFleet;
  readonly #key: string;
  readonly #snapshot: SimulatedSnapshot;
  #via = 0;

  constructor(fleet: SimulatedFleet, key: string) {
    this.#fleet = fleet;
    this.#key = key;
    this.#snapshot = new SimulatedSnapshot(
      connectionTo(() => fleet.nodes[this.#via]),
      key,
      false,
    );
  }

  /** Makes only the first call, without waiting for it. Returns a function that withdraws it. */
  start(done: (outcome: SmallOutcome) => void): () => void {
    const snapshot = { key: this.#key, request: searchRequest(LISTING_SQL) };
    const small = this.#fleet.nodes[0]?.small;
    ok(small !== undefined);
    return small.run({ clientKey: `${this.#key} 1`, request: searchRequest(countSql(this.#key)), snapshot }, done);
  }

  /** Runs the next query for up to `limitMs` of simulated time. Throws if it is refused. */
  next(limitMs: number, via = 0): SearchOutcome {
    const { time, traffic } = this.#fleet;
    const endMs = time.nowMs + limitMs;
    const outcomes: QueryOutcome[] = [];
    traffic.reset();
    this.#via = via;
    this.#snapshot.query((outcome) => outcomes.push(outcome));
    while (outcomes.length === 0 && time.nowMs < endMs) time.runUntil(time.nowMs + STEP_MS);
    const [outcome] = outcomes;
    if (outcome?.kind === "refused") throw new Error(outcome.message);
    return outcome?.kind === "result" ? outcome : { job: undefined, way: "small" };
  }
}
