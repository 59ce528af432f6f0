/**
 * Decides how the next query of a snapshot runs. It does no I/O, so the client and the simulator drive the same code.
 * See docs/internals/protocol.md#small-queries for the transitions.
 */

import type { JobId } from "../../base/ids.js";
import type { JobRequest } from "../../job/request.js";
import type { OpenedSnapshot, SnapshotFacts } from "../../planner/snapshot-facts.js";

type State =
  | { readonly name: "closed" }
  /** The node cannot list the files yet. A job waits for whatever is missing, or says why it cannot. */
  | { readonly name: "waiting"; readonly resumes: State }
  /** The facts are those of an earlier snapshot. The first query lists the files. */
  | { readonly name: "guessed"; readonly opened: OpenedSnapshot }
  /** The queries were written for a wrong guess. `resumes` has the real facts. */
  | { readonly name: "refuted"; readonly resumes: State }
  /** The files are listed, and the queries are small. */
  | { readonly name: "listed"; readonly opened: OpenedSnapshot }
  /** One node has the manifest in memory, for the first job. */
  | { readonly name: "handed-over"; readonly opened: OpenedSnapshot }
  /** Each job continues the previous one. */
  | { readonly name: "jobs"; readonly opened: OpenedSnapshot; readonly first: JobId; readonly last: JobId };

export type SnapshotStep =
  /** Call `Jobs.Query` with this signed manifest, and pass on the reply. */
  | { readonly kind: "call"; readonly state: Uint8Array | undefined; readonly mayGuess: boolean }
  /** Submit the query as a job with these fields. */
  | { readonly kind: "submit"; readonly fields: Pick<JobRequest, "continues" | "series"> }
  /** Run the listing query as a job. */
  | { readonly kind: "wait" }
  /** Discard the queries and their results, and write them again. */
  | { readonly kind: "rewrite" };

/** The reply to `Jobs.Query`. A call that has failed may still have opened the snapshot. */
export interface SnapshotReply {
  readonly kind: "opened" | "result" | "job" | "declined" | "failed";
  readonly opened?: OpenedSnapshot | undefined;
  readonly state?: Uint8Array | undefined;
}

interface SnapshotOptions {
  /** Whether the caller can write its queries again. */
  readonly mayGuess: boolean;
  /** Whether the caller waits for any missing holder, as with `--wait`. */
  readonly waits: boolean;
  readonly hasStartTime: boolean;
}

/** A query or an opening that needs more steps is going in circles. */
export const MAX_STEPS = 8;
/** Only the choice between equivalent queries depends on the size of a snapshot, so a guess may be off by this factor. */
const SIZE_TOLERANCE = 2;

export class SnapshotMachine {
  readonly #hasStartTime: boolean;
  #mayGuess: boolean;
  #state: State;
  #signedManifest: Uint8Array | undefined;

  constructor({ mayGuess, waits, hasStartTime }: SnapshotOptions) {
    this.#mayGuess = mayGuess;
    this.#hasStartTime = hasStartTime;
    this.#state = waits ? { name: "waiting", resumes: { name: "closed" } } : { name: "closed" };
  }

  get state(): State["name"] {
    return this.#state.name;
  }

  /** Undefined unless the snapshot is open. */
  get facts(): SnapshotFacts | undefined {
    return "opened" in this.#state ? this.#state.opened.facts : undefined;
  }

  next(): SnapshotStep {
    const state = this.#state;
    if (state.name === "waiting") return { kind: "wait" };
    if (state.name === "refuted") return { kind: "rewrite" };
    if (state.name === "handed-over") return { kind: "submit", fields: { continues: state.opened.id } };
    if (state.name === "jobs") return { kind: "submit", fields: { continues: state.last, series: state.first } };
    return { kind: "call", state: this.#signedManifest, mayGuess: this.#mayGuess && state.name === "closed" };
  }

  replied({ kind, opened: newer, state: signed }: SnapshotReply): void {
    const before = this.#state;
    this.#signedManifest = signed ?? this.#signedManifest;
    // A concurrent query has already moved on.
    if (this.next().kind !== "call") return;
    const opened = newer ?? ("opened" in before ? before.opened : undefined);
    if (kind === "declined") this.#state = { name: "waiting", resumes: before };
    else if (opened?.isGuess) this.#state = { name: "guessed", opened };
    else if (opened !== undefined) {
      const after = { name: kind === "job" || newer?.runsJobs ? "handed-over" : "listed", opened } as const;
      // The size of kept logs depends on the time range. With a start time, it decides nothing once the first query is answered.
      const needsSize = kind !== "result" || !this.#hasStartTime;
      const isRefuted = before.name === "guessed" && !confirms(opened.facts, before.opened.facts, needsSize);
      this.#state = isRefuted ? { name: "refuted", resumes: after } : after;
    }
  }

  waited(): void {
    if (this.#state.name === "waiting") this.#state = this.#state.resumes;
  }

  jobEnded(id: JobId): void {
    const state = this.#state;
    const first = state.name === "jobs" ? state.first : id;
    if ("opened" in state) this.#state = { name: "jobs", opened: state.opened, first, last: id };
  }

  /** The first job did not find the manifest, because its node has failed. Another node then takes the snapshot over. */
  handoverLost(): void {
    if (this.#state.name === "handed-over") this.#state = { ...this.#state, name: "listed" };
  }

  /** Drops a guess that was refuted, or that no query has checked. Returns whether the queries must be written again. */
  dropGuess(): boolean {
    const state = this.#state;
    this.#mayGuess = false;
    if (state.name === "refuted") this.#state = state.resumes;
    if (state.name === "guessed") this.#state = { name: "closed" };
    return this.#state !== state;
  }
}

function confirms(facts: SnapshotFacts, guess: SnapshotFacts, needsSize: boolean): boolean {
  const logsOf = (one: SnapshotFacts): string => JSON.stringify({ ...one, bytes: one.bytes > 0, files: 0 });
  const hasSimilarSize = Math.max(guess.bytes, facts.bytes) <= SIZE_TOLERANCE * Math.min(guess.bytes, facts.bytes);
  return logsOf(facts) === logsOf(guess) && (hasSimilarSize || !needsSize);
}
