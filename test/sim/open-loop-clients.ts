/** Clients that send searches whatever became of the earlier ones. Each gives up after a while, and never retries. */

import { Lifetime } from "../../src/base/lifetime.js";
import { messageOf } from "../../src/base/message-of.js";
import type { JobRequest } from "../../src/job/request.js";
import type { SmallOutcome } from "../../src/node/small/small-service.js";
import { RandomStream } from "../support/random-stream.js";
import type { OverloadPlan } from "./overload-plan.js";
import type { SimulatedFleet } from "./simulated-fleet.js";
import { countSql, LISTING_SQL, searchRequest } from "./simulated-snapshot.js";

const TIMEOUT_MS = 20_000;
/** Between two queries of a search, the client has no slot. */
const ROUND_TRIP_MS = 5;

/** `answered` means exact, for all holders but those in `absent`. */
export type SearchEnd = "answered" | "refused" | "refused-halfway" | "timeout" | "job" | "wrong" | "failed";

export interface Search {
  readonly user: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly end: SearchEnd;
  /** The holders that an answer names as missing. */
  readonly absent: readonly string[];
  readonly detail?: string;
}

type Verdict = Pick<Search, "end"> & Partial<Pick<Search, "absent" | "detail">>;

export interface Traffic {
  readonly users: readonly string[];
  readonly perSecond: number;
  readonly fromMs: number;
  readonly untilMs: number;
}

export class OpenLoopClients {
  /** The searches that have ended. */
  readonly searches: Search[] = [];
  readonly #fleet: SimulatedFleet;
  readonly #plan: OverloadPlan;
  readonly #random: RandomStream;
  #started = 0;

  constructor(fleet: SimulatedFleet, plan: OverloadPlan) {
    this.#fleet = fleet;
    this.#plan = plan;
    this.#random = new RandomStream(plan.seed, "searches");
  }

  /** Schedules searches at random entry nodes. Their intervals vary by half. */
  send({ users, perSecond, fromMs, untilMs }: Traffic): void {
    const { time } = this.#fleet;
    const random = this.#random;
    for (let atMs = fromMs; atMs < untilMs; atMs += (random.between(0.5, 1.5) * 1000) / perSecond) {
      const [user, via] = [random.pick(users), random.integer(0, this.#plan.entryNodes - 1)];
      time.schedule(atMs - time.nowMs, () => this.#search(user, via));
    }
  }

  #search(user: string, via: number): void {
    const { time, nodes } = this.#fleet;
    const [key, startMs, lifetime] = [`search ${this.#started++}`, time.nowMs, new Lifetime()];
    const finish = lifetime.endWith((verdict: Verdict) => {
      this.searches.push({ user, startMs, endMs: time.nowMs, absent: [], ...verdict });
    });
    lifetime.own(time.schedule(TIMEOUT_MS, () => finish({ end: "timeout" })));
    const requestOf = (sql: string): JobRequest => ({
      ...searchRequest(sql),
      submitter: { name: user, sources: "all" },
    });
    const query = (index: number, state: Uint8Array | undefined, before: readonly string[]): void => {
      const call = {
        clientKey: `${key} ${index}`,
        request: requestOf(countSql(`query ${index}`)),
        snapshot: { key, request: requestOf(LISTING_SQL), state },
        omitsLateNodes: this.#plan.client === "console",
      };
      const cancel = nodes[via]?.small?.run(call, (outcome) => {
        const verdict = this.#judge(outcome, index);
        const absent = [...new Set([...before, ...(verdict.absent ?? [])])];
        if (verdict.end !== "answered" || index + 1 === this.#plan.queriesPerSearch) finish({ ...verdict, absent });
        else lifetime.own(time.schedule(ROUND_TRIP_MS, () => query(index + 1, outcome.state ?? state, absent)));
      });
      if (cancel !== undefined) lifetime.own(cancel);
    };
    query(0, undefined, []);
  }

  #judge(outcome: SmallOutcome, index: number): Verdict {
    if (outcome.kind === "job" || outcome.kind === "declined") return { end: "job" };
    if (outcome.kind === "refused") {
      const { code, message: detail } = outcome.refusal;
      if (code !== "full" && code !== "too-many-jobs") return { end: "failed", detail };
      // A holder refuses only what an entry node has admitted.
      return { end: index > 0 || detail.startsWith("a node with these logs") ? "refused-halfway" : "refused", detail };
    }
    if (outcome.kind !== "result") return { end: "failed", detail: outcome.kind };
    const absent = outcome.status.absentHolders;
    try {
      this.#fleet.checkResult({ job: outcome }, absent);
      return { end: "answered", absent };
    } catch (error) {
      return { end: "wrong", detail: messageOf(error) };
    }
  }
}
