/** Carries out the steps of the production `SnapshotMachine` against simulated nodes, as `SnapshotCalls` does over gRPC. */

import { MAX_STEPS, SnapshotMachine, type SnapshotStep } from "../../src/client/remote/snapshot-machine.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES, type JobRequest } from "../../src/job/request.js";
import type { FinishedJob } from "../../src/node/node-service.js";
import type { SmallOutcome } from "../../src/node/small/small-service.js";
import type { SimulatedNode } from "./simulated-node.js";

export type QueryOutcome =
  | { readonly kind: "result"; readonly job: FinishedJob; readonly way: "small" | "job" }
  | { readonly kind: "refused"; readonly code: string; readonly message: string }
  | { readonly kind: "opened" | "rewrite" };

/** Makes a call on some node, and repeats it elsewhere if that node fails or the reply is `elsewhere`. */
export type Connection = <Reply>(
  call: (node: SimulatedNode, reply: (value: Reply | "elsewhere") => void) => void,
  done: (reply: Reply) => void,
) => void;

/** A connection that never fails over. */
export const connectionTo =
  (node: () => SimulatedNode | undefined): Connection =>
  (call, done) =>
    call(node() as SimulatedNode, (reply) => {
      if (reply === "elsewhere") throw new Error("the node sent the client elsewhere");
      done(reply);
    });

export const searchRequest = (sql: string): JobRequest => ({
  ...{ sql, allowIncomplete: true, dropsHolders: true },
  ...{ deadlineMs: DEFAULT_DEADLINE_MS, maxResultBytes: DEFAULT_MAX_RESULT_BYTES },
});

/** The refusals after which the client tries another node. */
const FAILOVER_CODES: readonly string[] = ["leaving", "not-joined"];

type Done = (outcome: QueryOutcome) => void;

export class SimulatedSnapshot {
  readonly machine: SnapshotMachine;
  /** The client key of the last job. */
  jobKey: string | undefined;
  readonly #connection: Connection;
  readonly #key: string;
  readonly #listing: JobRequest;
  #queries = 0;

  /** Unless `listing` drops holders, the queries are jobs, like those of a report. */
  constructor(connection: Connection, key: string, mayGuess: boolean, listing = searchRequest(LISTING_SQL)) {
    this.machine = new SnapshotMachine({ mayGuess, waits: false, hasStartTime: false });
    this.#connection = connection;
    this.#key = key;
    this.#listing = listing;
  }

  open(done: Done): void {
    this.#step(this.#nextKey(), undefined, 0, done);
  }

  /** Counts the lines by key, with a filter that no cache has seen. */
  query(done: Done): void {
    const key = this.#nextKey();
    this.#step(key, { ...this.#listing, sql: countSql(key) }, 0, done);
  }

  #nextKey(): string {
    this.#queries += 1;
    return `${this.#key} ${this.#queries}`;
  }

  #step(key: string, request: JobRequest | undefined, steps: number, done: Done): void {
    const { machine } = this;
    const step = machine.next();
    const proceed = (): void => this.#step(key, request, steps + 1, done);
    if (request === undefined && machine.facts !== undefined) done({ kind: "opened" });
    else if (steps === MAX_STEPS) done({ kind: "refused", code: "too-many-steps", message: machine.state });
    else if (step.kind === "rewrite") done(step);
    else if (step.kind === "call") this.#call(step, key, request, (outcome) => (outcome ? done(outcome) : proceed()));
    else if (step.kind === "wait")
      this.#runJob(this.#nextKey(), this.#listing, (outcome) => {
        if (outcome.kind !== "result" || outcome.job.table === undefined) return done(outcome);
        machine.waited();
        proceed();
      });
    else
      this.#runJob(key, { ...this.#listing, ...request, ...step.fields }, (outcome) => {
        if (outcome.kind === "result") machine.jobEnded(outcome.job.status.id);
        if (outcome.kind !== "refused" || outcome.code !== "invalid-argument" || step.fields.series)
          return done(outcome);
        machine.handoverLost();
        this.#step(this.#nextKey(), request, steps + 1, done);
      });
  }

  #runJob(key: string, request: JobRequest, done: Done): void {
    this.jobKey = key;
    runJob(this.#connection, key, request, done);
  }

  #call(
    { state, mayGuess }: Extract<SnapshotStep, { kind: "call" }>,
    clientKey: string,
    request: JobRequest | undefined,
    done: (outcome?: QueryOutcome) => void,
  ): void {
    const snapshot = { key: this.#key, request: this.#listing, state, isForJobs: !this.#listing.dropsHolders };
    this.#connection<SmallOutcome>(
      ({ small }, reply) =>
        small?.run({ clientKey, request, snapshot, mayGuess }, (outcome) =>
          reply(outcome.kind === "refused" && FAILOVER_CODES.includes(outcome.refusal.code) ? "elsewhere" : outcome),
        ),
      (outcome) => {
        const { kind } = outcome;
        this.machine.replied({ ...outcome, kind: kind === "refused" || kind === "canceled" ? "failed" : kind });
        if (this.machine.state === "refuted") done();
        else if (kind === "refused") done({ kind, ...outcome.refusal });
        else done("status" in outcome ? { kind: "result", job: outcome, way: "small" } : undefined);
      },
    );
  }
}

export const LISTING_SQL = "SELECT 1 FROM 'web:**' LIMIT 1";
export const countSql = (key: string): string =>
  `SELECT _raw, count(*) FROM 'web:**' WHERE _raw <> '${key}' GROUP BY 1`;

export function runJob(connection: Connection, key: string, request: JobRequest, done: Done): void {
  connection<QueryOutcome>(
    ({ driver }, reply) =>
      driver?.submit(key, request, (outcome) => {
        if ("code" in outcome)
          reply(FAILOVER_CODES.includes(outcome.code) ? "elsewhere" : { ...outcome, kind: "refused" });
        else driver.result(outcome.jobId, (job) => reply(job ? { kind: "result", job, way: "job" } : "elsewhere"));
      }),
    done,
  );
}
