/**
 * Runs one small query on the node that a client has called. It is planned like a job, and its scans are requests to the holders. On
 * any trouble it continues as a job, which has all the handling of failures and of large inputs.
 */

import { canonicalJson } from "../../base/canonical-json.js";
import { groupBy } from "../../base/group-by.js";
import type { JobId, NodeId } from "../../base/ids.js";
import type { Lifetime } from "../../base/lifetime.js";
import type { PlanRefusal } from "../../cluster/job/job-events.js";
import { memberIn } from "../../cluster/member.js";
import type { FailedHolder } from "../../job/dropped-holders.js";
import { ordinalOf } from "../../job/listed-files.js";
import { allFilesOf, holderOf, type Manifest, SEMANTICS_VERSION, totalCountersOf } from "../../job/manifest.js";
import { isListing } from "../../job/manifest-entry.js";
import { scanHeaderOf } from "../../job/manifest-parts.js";
import type { JobRequest } from "../../job/request.js";
import type { LazyResultTable } from "../../job/result.js";
import { loadNotes, storeNotes } from "../../job/stored-notes.js";
import { mayBeSmall } from "../../planner/planner.js";
import { factsOf, type OpenedSnapshot } from "../../planner/snapshot-facts.js";
import type { HolderReply, HolderTask, NotScanned, OmittedBytes, Scanned } from "../../ports/holder-requests.js";
import type { Forecasts } from "./forecasts.js";
import { MAX_HEADER_CHARACTERS } from "./limits.js";
import { type Guess, ListingRound } from "./listing-round.js";
import { type Asked, type HolderContext, type HolderTerms, QueryHolders } from "./query-holders.js";
import type { SmallPorts } from "./small-ports.js";
import type { SmallOutcome, SnapshotTerms } from "./small-service.js";
import { endedStatus } from "./small-status.js";
import { decodeSnapshotState, encodeSnapshotState } from "./snapshot-state.js";

export interface QueryContext extends SmallPorts, HolderContext {
  readonly forecasts: Forecasts;
  /** The manifests that jobs are about to continue, by the ID of their snapshot. */
  readonly handovers: { set(id: JobId, manifest: Manifest): void };
}

export interface QueryTerms extends HolderTerms {
  readonly id: JobId;
  readonly clientKey: string;
  /** Absent if the snapshot is only to be opened. */
  readonly request: JobRequest | undefined;
  /** Absent for a single query. */
  readonly snapshot: (SnapshotTerms & { readonly id: JobId }) | undefined;
}

type Snapshot = NonNullable<QueryTerms["snapshot"]>;

/** What a query is waiting for. It returns from `finishing` to `scanning` for each subquery, and after type widening. */
type State =
  /** The holders list the files of a new snapshot. */
  | { readonly name: "opening"; readonly snapshot: Snapshot }
  /** The planner lists the files, unless those of the snapshot will do. `opening` may already have scanned them. */
  | { readonly name: "planning"; readonly request: JobRequest; readonly opening?: ListingRound }
  | { readonly name: "scanning"; readonly manifest: Manifest }
  /** The executor turns the partials into rows. */
  | { readonly name: "finishing"; readonly manifest: Manifest; readonly scanned: Scanned }
  /** The holders store their lists, so that a job can read the same snapshot. */
  | { readonly name: "storing"; readonly manifest: Manifest; readonly snapshot: Snapshot }
  | { readonly name: "ended"; readonly outcome: SmallOutcome };

const ended = (outcome: SmallOutcome): State => ({ name: "ended", outcome });

const BUSY = {
  code: "full",
  message: "a node with these logs has too many queries; try again in a few seconds",
} as const;

export class SmallQuery {
  readonly #context: QueryContext;
  readonly #terms: QueryTerms;
  readonly #onEnd: (outcome: SmallOutcome) => void;
  readonly #nowMs: number;
  readonly #lifetime: Lifetime;
  readonly #holders: QueryHolders;
  /** The manifest that the query continues, if it has a snapshot. */
  #earlier: Manifest | undefined;
  /** The snapshot's manifest, if this call has changed it. */
  #changed: Manifest | undefined;
  #opened: OpenedSnapshot | undefined;

  /** `onEnd` must end the `lifetime`, which withdraws the requests to the holders. */
  constructor(context: QueryContext, terms: QueryTerms, lifetime: Lifetime, onEnd: (outcome: SmallOutcome) => void) {
    const { id: _id, clientKey: _clientKey, request, snapshot, ...holderTerms } = terms;
    const state = snapshot?.state;
    const { submitter } = request ?? snapshot?.request ?? {};
    const ofSnapshot = { isOfSnapshot: snapshot !== undefined, continuesSnapshot: state !== undefined };
    this.#holders = new QueryHolders(context, { ...ofSnapshot, submitter, ...holderTerms }, lifetime);
    this.#context = context;
    this.#terms = terms;
    this.#lifetime = lifetime;
    this.#onEnd = onEnd;
    this.#earlier = state && decodeSnapshotState(state, context.secret());
    this.#nowMs = this.#earlier?.nowMs ?? context.clock.wallMs();
  }

  start(): void {
    const { request, snapshot } = this.#terms;
    if (request !== undefined && this.#earlier !== undefined) this.#enter({ name: "planning", request });
    else if (snapshot !== undefined) this.#enter({ name: "opening", snapshot });
    else if (request === undefined || this.#context.forecasts.skips(request, this.#nowMs))
      this.#enter(ended({ kind: "job" }));
    else this.#enter({ name: "planning", request });
  }

  /** Starts the work of a state. Its outcome determines the next one. */
  #enter(state: State): void {
    if (state.name === "opening") this.#open(state.snapshot);
    else if (state.name === "planning") this.#planQuery(state.request, state.opening);
    else if (state.name === "scanning") this.#scan(state.manifest);
    else if (state.name === "finishing") this.#finish(state.manifest, state.scanned);
    else if (state.name === "storing") this.#store(state.manifest, state.snapshot);
    else {
      const signed = this.#changed && encodeSnapshotState(this.#changed, this.#context.secret());
      this.#onEnd({ ...state.outcome, opened: this.#opened, state: signed });
    }
  }

  /** Returns a callback that enters the state that `next` returns, unless the query has ended. */
  #then<Outcome>(next: (outcome: Outcome) => State): (outcome: Outcome) => void {
    return this.#lifetime.guard((outcome) => this.#enter(next(outcome)));
  }

  /** If the query will read the snapshot's lists, the holders scan in the same request. */
  #open(snapshot: Snapshot): void {
    const { request } = this.#terms;
    const isSameSeek =
      request?.seek === undefined || canonicalJson(request.seek) === canonicalJson(snapshot.request.seek ?? null);
    const guess = request && isSameSeek ? this.#guessFor(snapshot.request, request) : undefined;
    const { driver, forecasts, handovers } = this.#context;
    const isSmall = !snapshot.isForJobs && mayBeSmall({ request: snapshot.request, view: driver.view() });
    this.#earlier = undefined;
    this.#plan(snapshot.request, guess, isSmall, (manifest, opening) => {
      const runsJobs = !isSmall || !allFilesOf(manifest).every(isListing);
      const facts = (opening.hasListed ? forecasts.get(snapshot.request)?.facts : undefined) ?? factsOf(manifest);
      this.#opened = { id: snapshot.id, facts, isGuess: false, runsJobs };
      this.#earlier = manifest;
      if (runsJobs) handovers.set(snapshot.id, manifest);
      else this.#changed = manifest;
      if (request === undefined) return ended({ kind: "opened" });
      return runsJobs ? ended({ kind: "job" }) : { name: "planning", request, opening };
    });
  }

  #planQuery(request: JobRequest, opening: ListingRound | undefined): void {
    if (!mayBeSmall({ request, view: this.#context.driver.view() })) this.#enter(this.#asJob(this.#earlier));
    else
      this.#plan(request, this.#guessFor(request), true, (manifest, round) => {
        if (round.hasListed) this.#keep(manifest);
        const guessed = (round.hasListed ? round : (opening ?? round)).scanOf(manifest);
        return guessed === "unscanned" ? { name: "scanning", manifest } : this.#afterScan(manifest, guessed);
      });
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
    const header = { ...own, isClusterJob: true as const, nowMs: this.#nowMs, kinds: forecast.kinds };
    return JSON.stringify(header).length <= MAX_HEADER_CHARACTERS ? { header, forecast } : undefined;
  }

  #plan(
    request: JobRequest,
    guess: Guess | undefined,
    isSmall: boolean,
    next: (manifest: Manifest, round: ListingRound) => State,
  ): void {
    const { driver, planner, forecasts } = this.#context;
    const { id: jobId, clientKey } = this.#terms;
    const round = new ListingRound((asked, replied) => this.#ask(asked, replied), guess);
    const [view, earlier] = [driver.view(), this.#earlier];
    const job = { jobId, clientKey, request, view, nowMs: this.#nowMs };
    const onPlanned = this.#then((planned: Manifest | PlanRefusal) => {
      if ("code" in planned) {
        // A job waits for holders that are about to return.
        const mayWait = planned.absent !== undefined && !request.allowIncomplete;
        return mayWait ? this.#asJob(earlier) : ended({ kind: "refused", refusal: planned });
      }
      if (round.hasListed) forecasts.learn(request, planned);
      return next(planned, round);
    });
    planner.plan({ ...job, ...(earlier && { earlier }), ...(isSmall && { small: round }) }, onPlanned);
    round.send();
  }

  #ask(asked: Asked, done: (reply: HolderReply) => void): void {
    this.#holders.ask(asked, (reply) =>
      reply.scan === "busy" && asked.action !== "store"
        ? this.#enter(ended({ kind: "refused", refusal: BUSY }))
        : done(reply),
    );
  }

  #scan(manifest: Manifest): void {
    const [header, tasks] = [scanHeaderOf(manifest), tasksOf(manifest)];
    const omitted = this.#holders.omittedOf(tasks.map(({ holder }) => holder));
    const onReply = this.#then(({ scan, late = [] }: Pick<HolderReply, "scan" | "late">) =>
      late.length > 0 ? this.#without(manifest, late) : this.#afterScan(manifest, scan),
    );
    if (omitted.length > 0) onReply({ scan: "unscanned", late: omitted });
    else if (!allFilesOf(manifest).every(isListing) || JSON.stringify(header).length > MAX_HEADER_CHARACTERS)
      onReply({ scan: "too-large" });
    else this.#ask({ action: "scan", questions: [], header, tasks }, onReply);
  }

  /** Starts over without holders that are late after they have listed their files. The snapshot's later queries omit them too. */
  #without(manifest: Manifest, late: readonly NodeId[]): State {
    const { driver, planner } = this.#context;
    const view = driver.view();
    const dropped = new Set(manifest.dropped?.map(holderOf));
    const failed = new Map<string, FailedHolder>();
    for (const { source, node } of allFilesOf(manifest)) {
      if (node === null || !late.includes(node) || dropped.has(holderOf({ source, node }))) continue;
      failed.set(holderOf({ source, node }), { source, node, name: memberIn(view, node)?.name ?? node });
    }
    const rest = planner.dropHolders(manifest, [...failed.values()], view);
    if ("code" in rest) return ended({ kind: "refused", refusal: rest });
    this.#keep(rest);
    return { name: "scanning", manifest: rest };
  }

  #afterScan(manifest: Manifest, scanned: Scanned | NotScanned): State {
    if (scanned === "too-large" && this.#terms.snapshot === undefined)
      this.#context.forecasts.learnSize(manifest.request, this.#nowMs, true);
    return typeof scanned === "string" ? this.#asJob(manifest) : { name: "finishing", manifest, scanned };
  }

  #finish(manifest: Manifest, { partials, ...omitted }: Scanned): void {
    const { planner, executor } = this.#context;
    const onDone = this.#then((table: LazyResultTable) => {
      const { findings = [] } = table.counters;
      const next =
        (findings.length === 0 ? undefined : planner.widen(manifest, findings)) ?? planner.proceed(manifest, table);
      if (next === undefined) return this.#answer(manifest, table, omitted);
      if ("files" in next) return { name: "scanning", manifest: next };
      return next.code === "invalid-query" ? ended({ kind: "refused", refusal: next }) : this.#asJob(manifest);
    });
    const events = { onDone, onFailed: this.#then(() => this.#asJob(manifest)) };
    this.#lifetime.own(
      executor.finish(planner.queryPlanOf(manifest), partials, events, manifest.request.maxResultBytes, "small"),
    );
  }

  #answer(planned: Manifest, rows: LazyResultTable, omitted: OmittedBytes): State {
    const { driver, clock, forecasts } = this.#context;
    const view = driver.view();
    if (planned.widenings !== undefined) this.#keep(planned);
    if (this.#terms.snapshot === undefined) forecasts.learnSize(planned.request, this.#nowMs, false);
    const manifest = { ...planned, ...storeNotes([...loadNotes(planned), ...driver.clusterNotes(view)]) };
    const table = manifest.parts === undefined ? rows : { ...rows, counters: totalCountersOf(manifest, rows.counters) };
    const status = endedStatus(manifest, { table, ...omitted, endedMs: clock.wallMs() }, view);
    return ended({ kind: "result", table, status });
  }

  /** The job of a snapshot reads the lists of `manifest`. That of a single query lists the files again. */
  #asJob(manifest: Manifest | undefined): State {
    const { snapshot } = this.#terms;
    if (snapshot === undefined) return ended({ kind: "job" });
    return manifest === undefined ? ended({ kind: "declined" }) : { name: "storing", manifest, snapshot };
  }

  #store(manifest: Manifest, { id }: Snapshot): void {
    this.#ask({ action: "store", questions: [], tasks: tasksOf({ ...manifest, files: allFilesOf(manifest) }) }, () => {
      this.#context.handovers.set(id, manifest);
      this.#enter(ended({ kind: "job" }));
    });
  }
}

function tasksOf(manifest: Manifest): readonly HolderTask[] {
  const dropped = new Set(manifest.dropped?.map(holderOf));
  const lists = manifest.files.flatMap((entry, index) =>
    isListing(entry) && !dropped.has(holderOf(entry))
      ? { entry, slots: { first: ordinalOf(manifest, index), count: entry.fileCount } }
      : [],
  );
  const byHolder = groupBy(lists, ({ entry }) => entry.node as NodeId);
  return Array.from(byHolder, ([holder, own]) => ({ holder, questions: [], lists: own }));
}
