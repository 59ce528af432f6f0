/**
 * Runs one small query on the node that a client has called. It is planned like a job, and its scans are requests to the holders. On
 * any trouble it continues as a job, which has all the handling of failures and of large inputs.
 */

import { canonicalJson } from "../../base/canonical-json.js";
import { groupBy } from "../../base/group-by.js";
import type { JobId, NodeId } from "../../base/ids.js";
import type { PlanRefusal } from "../../cluster/job/job-events.js";
import { jobFeaturesOf } from "../../job/features.js";
import { ordinalOf } from "../../job/listed-files.js";
import { allFilesOf, type Manifest, SEMANTICS_VERSION, totalCountersOf } from "../../job/manifest.js";
import { isListing } from "../../job/manifest-entry.js";
import { scanHeaderOf } from "../../job/manifest-parts.js";
import type { JobRequest } from "../../job/request.js";
import type { LazyResultTable } from "../../job/result.js";
import { loadNotes, storeNotes } from "../../job/stored-notes.js";
import { mayBeSmall } from "../../planner/planner.js";
import { factsOf, type OpenedSnapshot } from "../../planner/snapshot-facts.js";
import type { Cancel } from "../../ports/clock.js";
import type {
  HolderReply,
  HolderRequest,
  HolderTask,
  NotScanned,
  OmittedBytes,
  Scanned,
} from "../../ports/holder-requests.js";
import type { Forecasts } from "./forecasts.js";
import type { HolderTree } from "./holder-tree.js";
import { MAX_HEADER_CHARACTERS } from "./limits.js";
import { type Guess, ListingRound } from "./listing-round.js";
import type { SmallPorts } from "./small-ports.js";
import type { SmallOutcome, SnapshotTerms } from "./small-service.js";
import { endedStatus } from "./small-status.js";
import { decodeSnapshotState, encodeSnapshotState } from "./snapshot-state.js";

export interface QueryContext extends SmallPorts {
  readonly tree: HolderTree;
  readonly forecasts: Forecasts;
  /** The manifests that jobs are about to continue, by the ID of their snapshot. */
  readonly handovers: { set(id: JobId, manifest: Manifest): void };
}

export interface QueryTerms {
  readonly id: JobId;
  readonly clientKey: string;
  /** Absent if the snapshot is only to be opened. */
  readonly request: JobRequest | undefined;
  /** Absent for a single query. */
  readonly snapshot: (SnapshotTerms & { readonly id: JobId }) | undefined;
}

type Planned = (manifest: Manifest, round: ListingRound) => void;

const BUSY = {
  code: "full",
  message: "a node with these logs has too many queries; try again in a few seconds",
} as const;

export class SmallQuery {
  readonly #context: QueryContext;
  readonly #terms: QueryTerms;
  readonly #onEnd: (outcome: SmallOutcome) => void;
  readonly #nowMs: number;
  readonly #cancels: Cancel[] = [];
  /** The manifest that the query continues, if it has a snapshot. */
  #earlier: Manifest | undefined;
  /** The snapshot's manifest, if this call has changed it. */
  #changed: Manifest | undefined;
  #opened: OpenedSnapshot | undefined;
  #isOver = false;

  constructor(context: QueryContext, terms: QueryTerms, onEnd: (outcome: SmallOutcome) => void) {
    const state = terms.snapshot?.state;
    this.#context = context;
    this.#terms = terms;
    this.#onEnd = onEnd;
    this.#earlier = state && decodeSnapshotState(state, context.secret());
    this.#nowMs = this.#earlier?.nowMs ?? context.clock.wallMs();
  }

  start(): void {
    const { request, snapshot } = this.#terms;
    const { driver, forecasts } = this.#context;
    if (request !== undefined && this.#earlier !== undefined) this.#continue(request, this.#earlier);
    else if (snapshot !== undefined) this.#open(snapshot);
    else if (
      request === undefined ||
      !mayBeSmall({ request, view: driver.view() }) ||
      forecasts.skips(request, this.#nowMs)
    )
      this.#end({ kind: "job" });
    else
      this.#plan(request, this.#guessFor(request), (manifest, round) => this.#scan(manifest, round.scanOf(manifest)));
  }

  /** Withdraws the requests to the holders. */
  stop(): void {
    this.#isOver = true;
    for (const cancel of this.#cancels.splice(0)) cancel();
  }

  #end(outcome: SmallOutcome): void {
    if (this.#isOver) return;
    this.stop();
    const state = this.#changed && encodeSnapshotState(this.#changed, this.#context.secret());
    this.#onEnd({ ...outcome, opened: this.#opened, state });
  }

  /** Lists the files of a snapshot. If the query will read those lists, the holders scan in the same request. */
  #open(snapshot: NonNullable<QueryTerms["snapshot"]>): void {
    const { request } = this.#terms;
    const isSameSeek =
      request?.seek === undefined || canonicalJson(request.seek) === canonicalJson(snapshot.request.seek ?? null);
    const guess = request && isSameSeek ? this.#guessFor(snapshot.request, request) : undefined;
    const { driver, forecasts, handovers } = this.#context;
    const isSmall = mayBeSmall({ request: snapshot.request, view: driver.view() });
    const onPlanned: Planned = (manifest, round) => {
      const runsJobs = !isSmall || !allFilesOf(manifest).every(isListing);
      const facts = (round.hasListed ? forecasts.get(snapshot.request)?.facts : undefined) ?? factsOf(manifest);
      this.#opened = { id: snapshot.id, facts, isGuess: false, runsJobs };
      this.#earlier = manifest;
      if (runsJobs) handovers.set(snapshot.id, manifest);
      else this.#changed = manifest;
      if (request === undefined) this.#end({ kind: "opened" });
      else if (runsJobs) this.#end({ kind: "job" });
      else this.#continue(request, manifest, round);
    };
    this.#earlier = undefined;
    this.#plan(snapshot.request, guess, onPlanned, isSmall);
  }

  /** The planner lists the files again if the query needs others, or seeks to another place. */
  #continue(request: JobRequest, earlier: Manifest, opening?: ListingRound): void {
    const onPlanned: Planned = (manifest, round) => {
      if (round.hasListed) this.#keep(manifest);
      this.#scan(manifest, (round.hasListed ? round : (opening ?? round)).scanOf(manifest));
    };
    if (mayBeSmall({ request, view: this.#context.driver.view() }))
      this.#plan(request, this.#guessFor(request), onPlanned);
    else this.#continueAsJob(earlier);
  }

  /** Makes the later queries of the snapshot continue this manifest. */
  #keep(manifest: Manifest): void {
    if (this.#terms.snapshot !== undefined && allFilesOf(manifest).every(isListing)) this.#changed = manifest;
  }

  /** Returns the header of `query` over the files that `listing` found the last time. */
  #guessFor(listing: JobRequest, query: JobRequest = listing): Guess | undefined {
    const { driver, forecasts } = this.#context;
    const forecast = forecasts.get(listing);
    if (forecast === undefined) return undefined;
    const { id: jobId, clientKey } = this.#terms;
    const own = { jobId, clientKey, request: query, planner: driver.self.id, semanticsVersion: SEMANTICS_VERSION };
    const header = { ...own, ...jobFeaturesOf(driver.view().members), nowMs: this.#nowMs, kinds: forecast.kinds };
    return JSON.stringify(header).length <= MAX_HEADER_CHARACTERS ? { header, forecast } : undefined;
  }

  #plan(request: JobRequest, guess: Guess | undefined, done: Planned, isSmall = true): void {
    const { driver, planner, forecasts } = this.#context;
    const { id: jobId, clientKey } = this.#terms;
    const round = new ListingRound((asked, replied) => this.#ask(asked, replied), guess);
    const [view, earlier] = [driver.view(), this.#earlier];
    const job = { jobId, clientKey, request, view, nowMs: this.#nowMs, relayFor: driver.relayFor };
    planner.plan({ ...job, ...(earlier && { earlier }), ...(isSmall && { small: round }) }, (planned) => {
      if (this.#isOver) return;
      if ("code" in planned) return this.#refuse(planned, request);
      if (round.hasListed) forecasts.learn(request, planned);
      done(planned, round);
    });
    round.send();
  }

  /** A job waits for holders that are about to return. */
  #refuse(refusal: PlanRefusal, request: JobRequest): void {
    if (refusal.absent === undefined || request.allowIncomplete) this.#end({ kind: "refused", refusal });
    else if (this.#earlier === undefined) this.#end({ kind: this.#terms.snapshot ? "declined" : "job" });
    else this.#continueAsJob(this.#earlier);
  }

  #ask(
    asked: Pick<HolderRequest, "action" | "questions" | "header" | "tasks">,
    done: (reply: HolderReply) => void,
  ): void {
    const { request, snapshot } = this.#terms;
    if (this.#isOver) return;
    this.#context.tree.ask(
      { ...asked, isOfSnapshot: snapshot !== undefined, submitter: (request ?? snapshot?.request)?.submitter },
      (reply) => {
        if (reply.scan === "busy" && asked.action !== "store") this.#end({ kind: "refused", refusal: BUSY });
        else if (!this.#isOver) done(reply);
      },
      (cancel) => (this.#isOver ? cancel() : this.#cancels.push(cancel)),
    );
  }

  /** `guessed` is what the holders have already scanned. */
  #scan(manifest: Manifest, guessed: Scanned | NotScanned): void {
    const take = (scan: Scanned | NotScanned): void => {
      if (typeof scan === "string") this.#continueAsJob(manifest, scan === "too-large");
      else this.#finish(manifest, scan);
    };
    if (guessed !== "unscanned") {
      take(guessed);
      return;
    }
    const header = scanHeaderOf(manifest);
    if (!allFilesOf(manifest).every(isListing) || JSON.stringify(header).length > MAX_HEADER_CHARACTERS)
      take("too-large");
    else this.#ask({ action: "scan", questions: [], header, tasks: tasksOf(manifest) }, ({ scan }) => take(scan));
  }

  #finish(manifest: Manifest, { partials, ...omitted }: Scanned): void {
    const { planner, executor } = this.#context;
    const onDone = (table: LazyResultTable): void => {
      const { findings = [] } = table.counters;
      const next =
        (findings.length === 0 ? undefined : planner.widen(manifest, findings)) ?? planner.proceed(manifest, table);
      if (next === undefined) this.#answer(manifest, table, omitted);
      else if ("files" in next) this.#scan(next, "unscanned");
      else if (next.code === "invalid-query") this.#end({ kind: "refused", refusal: next });
      else this.#continueAsJob(manifest);
    };
    const events = { onDone, onFailed: () => this.#continueAsJob(manifest) };
    this.#cancels.push(
      executor.finish(planner.queryPlanOf(manifest), partials, events, manifest.request.maxResultBytes, "small"),
    );
  }

  #answer(planned: Manifest, rows: LazyResultTable, omitted: OmittedBytes): void {
    const { driver, clock, forecasts } = this.#context;
    const view = driver.view();
    if (planned.widenings !== undefined) this.#keep(planned);
    if (this.#terms.snapshot === undefined) forecasts.learnSize(planned.request, this.#nowMs, false);
    const manifest = { ...planned, ...storeNotes([...loadNotes(planned), ...driver.clusterNotes(view)]) };
    const table = manifest.parts === undefined ? rows : { ...rows, counters: totalCountersOf(manifest, rows.counters) };
    this.#end({
      kind: "result",
      table,
      status: endedStatus(manifest, { table, ...omitted, endedMs: clock.wallMs() }, view),
    });
  }

  /** The job of a snapshot reads the same lists, so the holders store them first. That of a single query lists the files again. */
  #continueAsJob(manifest: Manifest, isLarge = false): void {
    const { snapshot } = this.#terms;
    const { forecasts, handovers } = this.#context;
    if (snapshot === undefined && isLarge) forecasts.learnSize(manifest.request, this.#nowMs, true);
    if (snapshot === undefined) {
      this.#end({ kind: "job" });
      return;
    }
    this.#ask({ action: "store", questions: [], tasks: tasksOf({ ...manifest, files: allFilesOf(manifest) }) }, () => {
      handovers.set(snapshot.id, manifest);
      this.#end({ kind: "job" });
    });
  }
}

function tasksOf(manifest: Manifest): readonly HolderTask[] {
  const lists = manifest.files.flatMap((entry, index) =>
    isListing(entry) ? { entry, slots: { first: ordinalOf(manifest, index), count: entry.fileCount } } : [],
  );
  const byHolder = groupBy(lists, ({ entry }) => entry.node as NodeId);
  return Array.from(byHolder, ([holder, own]) => ({ holder, questions: [], lists: own }));
}
