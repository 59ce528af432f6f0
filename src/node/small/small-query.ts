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
import { haveSameLimits } from "../../job/source-rights.js";
import { loadNotes, storeNotes } from "../../job/stored-notes.js";
import { mayBeSmall } from "../../planner/planner.js";
import { factsOf, type OpenedSnapshot, type SnapshotFacts } from "../../planner/snapshot-facts.js";
import type { Cancel } from "../../ports/clock.js";
import type { HolderReply, HolderRequest, HolderTask, NotScanned, Scanned } from "../../ports/holder-requests.js";
import type { Forecasts } from "./forecasts.js";
import type { HolderTree } from "./holder-tree.js";
import { MAX_HEADER_CHARACTERS } from "./limits.js";
import { type Guess, ListingRound } from "./listing-round.js";
import type { SmallPorts } from "./small-ports.js";
import type { SmallOutcome, SnapshotTerms } from "./small-service.js";
import { endedStatus } from "./small-status.js";

/** The latest manifest of a snapshot, which its next query continues. */
export interface HeldSnapshot {
  readonly manifest: Manifest;
  /** Whether the holders have its lists only in memory. Otherwise, its queries are jobs. */
  readonly isSmall: boolean;
}

export interface QueryContext extends SmallPorts {
  readonly tree: HolderTree;
  readonly forecasts: Forecasts;
  readonly snapshots: { get(id: JobId): HeldSnapshot | undefined; set(id: JobId, snapshot: HeldSnapshot): void };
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
  #opened: OpenedSnapshot | undefined;
  #isOver = false;

  constructor(context: QueryContext, terms: QueryTerms, onEnd: (outcome: SmallOutcome) => void) {
    this.#context = context;
    this.#terms = terms;
    this.#onEnd = onEnd;
    this.#nowMs = terms.snapshot?.nowMs ?? context.clock.wallMs();
  }

  start(): void {
    const { request, snapshot } = this.#terms;
    const { driver, forecasts, snapshots } = this.#context;
    const known = snapshot && snapshots.get(snapshot.id);
    const rights = [known?.manifest.request, snapshot?.request].map((one) => one?.submitter?.sources);
    const held = haveSameLimits(rights[0], rights[1]) ? known : undefined;
    if (snapshot !== undefined && held === undefined) this.#open(snapshot);
    else if (held !== undefined) this.#continue(held);
    else if (
      request === undefined ||
      !mayBeSmall({ request, view: driver.view() }) ||
      forecasts.skips(request, this.#nowMs)
    )
      this.#end({ kind: "job" });
    else
      this.#plan(request, undefined, this.#guessFor(request), (manifest, round) =>
        this.#scan(manifest, round.scanOf(manifest)),
      );
  }

  /** Withdraws the requests to the holders. */
  stop(): void {
    this.#isOver = true;
    for (const cancel of this.#cancels.splice(0)) cancel();
  }

  #end(outcome: SmallOutcome): void {
    if (this.#isOver) return;
    this.stop();
    this.#onEnd({ ...outcome, ...(this.#opened && { opened: this.#opened }) });
  }

  /** Lists the files of a snapshot. If the query will read those lists, the holders scan in the same request. */
  #open(snapshot: NonNullable<QueryTerms["snapshot"]>): void {
    const { request } = this.#terms;
    const isSameSeek =
      request?.seek === undefined || canonicalJson(request.seek) === canonicalJson(snapshot.request.seek ?? null);
    const guess = request && isSameSeek ? this.#guessFor(snapshot.request, request) : undefined;
    const isSmall = mayBeSmall({ request: snapshot.request, view: this.#context.driver.view() });
    const onPlanned: Planned = (manifest, round) => {
      const held = { manifest, isSmall };
      this.#context.snapshots.set(snapshot.id, held);
      this.#continue(held, round);
    };
    this.#plan(snapshot.request, undefined, guess, onPlanned, isSmall);
  }

  #continue({ manifest: earlier, isSmall }: HeldSnapshot, opening?: ListingRound): void {
    const { request, snapshot } = this.#terms;
    if (snapshot !== undefined && (request === undefined || opening !== undefined))
      this.#opened = {
        id: snapshot.id,
        nowMs: earlier.nowMs,
        facts: this.#factsOf(snapshot.request, earlier, opening),
        runsJobs: !isSmall,
      };
    if (request === undefined) this.#end({ kind: "opened" });
    else if (!isSmall || !mayBeSmall({ request, view: this.#context.driver.view() })) this.#continueAsJob(earlier);
    else
      this.#plan(request, earlier, this.#guessFor(request), (manifest, round) =>
        this.#scan(manifest, (round.hasListed ? round : (opening ?? round)).scanOf(manifest)),
      );
  }

  #factsOf(request: JobRequest, manifest: Manifest, opening: ListingRound | undefined): SnapshotFacts {
    return (opening?.hasListed ? this.#context.forecasts.get(request)?.facts : undefined) ?? factsOf(manifest);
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

  #plan(
    request: JobRequest,
    earlier: Manifest | undefined,
    guess: Guess | undefined,
    done: Planned,
    isSmall = true,
  ): void {
    const { driver, planner, forecasts } = this.#context;
    const { id: jobId, clientKey } = this.#terms;
    const round = new ListingRound((asked, replied) => this.#ask(asked, replied), guess);
    const view = driver.view();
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
    const held = this.#terms.snapshot && this.#context.snapshots.get(this.#terms.snapshot.id);
    if (refusal.absent === undefined || request.allowIncomplete) this.#end({ kind: "refused", refusal });
    else if (held === undefined) this.#end({ kind: this.#terms.snapshot ? "declined" : "job" });
    else this.#continueAsJob(held.manifest);
  }

  #ask(
    asked: Pick<HolderRequest, "action" | "questions" | "header" | "tasks">,
    done: (reply: HolderReply) => void,
  ): void {
    const { id, request, snapshot } = this.#terms;
    if (this.#isOver) return;
    this.#context.tree.ask(
      { ...asked, snapshot: snapshot?.id ?? id, submitter: (request ?? snapshot?.request)?.submitter },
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

  #finish(manifest: Manifest, { partials, ruledOutBytes }: Scanned): void {
    const { planner, executor } = this.#context;
    const onDone = (table: LazyResultTable): void => {
      const { findings = [] } = table.counters;
      const next =
        (findings.length === 0 ? undefined : planner.widen(manifest, findings)) ?? planner.proceed(manifest, table);
      if (next === undefined) this.#answer(manifest, table, ruledOutBytes);
      else if ("files" in next) this.#scan(next, "unscanned");
      else if (next.code === "invalid-query") this.#end({ kind: "refused", refusal: next });
      else this.#continueAsJob(manifest);
    };
    const events = { onDone, onFailed: () => this.#continueAsJob(manifest) };
    this.#cancels.push(
      executor.finish(planner.queryPlanOf(manifest), partials, events, manifest.request.maxResultBytes, "small"),
    );
  }

  #answer(planned: Manifest, rows: LazyResultTable, ruledOutBytes: number): void {
    const { driver, clock, forecasts } = this.#context;
    const view = driver.view();
    this.#hold(planned);
    if (this.#terms.snapshot === undefined) forecasts.learnSize(planned.request, this.#nowMs, false);
    const manifest = { ...planned, ...storeNotes([...loadNotes(planned), ...driver.clusterNotes(view)]) };
    const table = manifest.parts === undefined ? rows : { ...rows, counters: totalCountersOf(manifest, rows.counters) };
    this.#end({
      kind: "result",
      table,
      status: endedStatus(manifest, { table, ruledOutBytes, endedMs: clock.wallMs() }, view),
    });
  }

  #hold(manifest: Manifest, isSmall = true): void {
    const { snapshot } = this.#terms;
    if (snapshot !== undefined) this.#context.snapshots.set(snapshot.id, { manifest, isSmall });
  }

  /** The job of a snapshot reads the same lists, so the holders store them first. That of a single query lists the files again. */
  #continueAsJob(manifest: Manifest, isLarge = false): void {
    const { snapshot } = this.#terms;
    const { forecasts, snapshots } = this.#context;
    if (snapshot === undefined && isLarge) forecasts.learnSize(manifest.request, this.#nowMs, true);
    if (snapshot === undefined || snapshots.get(snapshot.id)?.isSmall === false) {
      this.#end({ kind: "job" });
      return;
    }
    this.#ask({ action: "store", questions: [], tasks: tasksOf({ ...manifest, files: allFilesOf(manifest) }) }, () => {
      this.#hold(manifest, false);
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
