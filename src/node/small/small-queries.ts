/**
 * The small queries of a node: those that clients send to it, and its part in those of other nodes. A query that is cheaper to
 * repeat than to record leaves no record, key or cache entry. See docs/internals/protocol.md#small-queries.
 */

import { CACHES } from "../../base/cache-limits.js";
import { IdleCache } from "../../base/idle-cache.js";
import type { JobId, NodeId } from "../../base/ids.js";
import { Lifetime } from "../../base/lifetime.js";
import { orElse } from "../../base/or-else.js";
import { tooManyJobs } from "../../cluster/job/user-job-limit.js";
import { memberIn } from "../../cluster/member.js";
import { allFilesOf, type Manifest } from "../../job/manifest.js";
import { type JobRequest, jobIdOf } from "../../job/request.js";
import { sourceOfEntry } from "../../job/source-rights.js";
import type { JobStatus } from "../../job/status.js";
import { isAlerting, isEvaluation } from "../../job/submitter.js";
import { fromTextsOf } from "../../planner/source-glob.js";
import type { Cancel } from "../../ports/clock.js";
import type { HolderEvents, HolderRequest } from "../../ports/holder-requests.js";
import { LEAVING, tooManyJobsRefusal } from "../driver/job-effects.js";
import type { SmallQueryHooks } from "../driver/small-query-hooks.js";
import type { SubmitRefusal } from "../node-service.js";
import { AdmittedSeries } from "./admitted-series.js";
import { Forecasts } from "./forecasts.js";
import { HolderTree } from "./holder-tree.js";
import { LateHolders } from "./late-holders.js";
import { BURST_MS } from "./limits.js";
import { QueryAdmission } from "./query-admission.js";
import { RecentTrouble } from "./recent-trouble.js";
import { RunningQueries } from "./running-queries.js";
import type { SmallPorts } from "./small-ports.js";
import { type QueryContext, SmallQuery } from "./small-query.js";
import type { JobAdmission, QueryLoad, SmallOutcome, SmallRequest, SmallService } from "./small-service.js";
import { lastStatus, type QueryEnd, type RunningQuery, runningStatus } from "./small-status.js";
import { Strain } from "./strain.js";
import { Turns } from "./turns.js";

/** If a job comes too late for its snapshot, its client hands the snapshot over again. */
const HANDOVERS = {
  ...CACHES.handovers,
  idleMs: 30_000,
  bytesOf: sizeOfManifest,
  servesRunningQueries: true,
};

const OVERLOADED = { code: "full", message: "this node has too many queries; try again in a few seconds" } as const;

export class SmallQueries implements SmallService, JobAdmission, SmallQueryHooks {
  readonly #context: QueryContext;
  readonly #handovers: IdleCache<Manifest>;
  readonly #admission: QueryAdmission;
  readonly #running: RunningQueries;
  readonly #turns: Turns;
  readonly #series: AdmittedSeries;

  constructor(ports: SmallPorts) {
    this.#handovers = new IdleCache(ports.clock, HANDOVERS);
    this.#context = {
      ...ports,
      tree: new HolderTree(ports),
      forecasts: new Forecasts(ports.clock),
      lateHolders: new LateHolders(ports.clock, () => ports.driver.view()),
      trouble: new RecentTrouble(ports.clock),
      handovers: this.#handovers,
    };
    const strain = new Strain(ports.clock, () => ports.driver.view(), ports.isShortOfCpu);
    this.#running = new RunningQueries(ports, (elapsedMs) => strain.countEnd(elapsedMs));
    this.#turns = new Turns(ports);
    this.#series = new AdmittedSeries(ports.clock);
    this.#admission = new QueryAdmission({ ...this.#context, running: this.#running, strain, turns: this.#turns });
  }

  run(given: SmallRequest, done: (outcome: SmallOutcome) => void): Cancel {
    const { clientKey, request, snapshot } = given;
    const shown = request ?? snapshot?.request;
    const early = shown === undefined ? ({ kind: "declined" } as const) : this.#earlyOutcome(given, shown);
    if (shown === undefined || early !== undefined) {
      done(early ?? { kind: "declined" });
      return () => undefined;
    }
    const { driver, clock, onEnded } = this.#context;
    const idOf = (key: string): JobId => jobIdOf(key, shown.submitter?.name);
    const opening = snapshot && { ...snapshot, id: idOf(snapshot.key) };
    const continued = request && opening ? { ...request, continues: opening.id } : request;
    const lifetime = new Lifetime();
    const slot = new Lifetime(lifetime);
    const omitsLate = given.omitsLateNodes === true && shown.allowIncomplete && shown.dropsHolders === true;
    const terms = {
      id: idOf(clientKey),
      clientKey,
      request: continued,
      snapshot: opening,
      isFollowUp: isFollowUp(given),
      omitsLate,
      // Further searches then queue up on the slow holders, which shows whether those are late.
      onUneven: (): void => (omitsLate ? this.#admission.stall(slot, lifetime) : undefined),
      isRefusing: (): boolean => this.#admission.queue.isStanding && !this.isStrained(),
      onStalled: (holders: readonly NodeId[]): void => {
        this.#admission.stall(slot, lifetime);
        given.onStalled?.(holders.flatMap((holder) => memberIn(driver.view(), holder)?.name ?? []));
      },
    };
    const running = {
      id: terms.id,
      node: driver.self.id,
      request: continued ?? shown,
      sources: sourcesOf(shown),
      submittedMs: clock.wallMs(),
    };
    const stop = (outcome?: SmallOutcome): void => {
      remove(endOf(outcome, clock.wallMs()));
      lifetime.end();
    };
    const end = lifetime.guard((outcome: SmallOutcome) => {
      stop(outcome);
      if (outcome.kind === "refused" && outcome.refusal.code === "full") this.#context.trouble.countRefusal();
      if ("status" in outcome) onEnded?.(outcome.status);
      done(outcome);
    });
    const { admit, remove } = this.#running.add(running, () =>
      end({ kind: "canceled", status: this.#canceledStatus(running) }),
    );
    const start = lifetime.guard(() => new SmallQuery(this.#context, terms, lifetime, end).start());
    const onAdmitted = (): void => {
      admit();
      if (!isAlerting(user)) this.#series.begin(user, opening ? [terms.id, opening.id] : [terms.id]);
      driver.whenCaughtUp(start);
    };
    const onRefused = (): void => end({ kind: "refused", refusal: OVERLOADED });
    const priority = terms.isFollowUp ? "follow-up" : "new";
    const burstMs = burstMsOf(given);
    const user = shown.submitter?.name ?? "";
    if (isEvaluation(shown)) onAdmitted();
    else this.#admission.enter({ priority, user, burstMs, isInSurge: given.isInSurge, onAdmitted, onRefused }, slot);
    return () => stop();
  }

  admitJob(clientKey: string, request: JobRequest, done: (refusal?: SubmitRefusal) => void): Cancel {
    const { trouble } = this.#context;
    const [slot, user] = [new Lifetime(), request.submitter?.name ?? ""];
    const id = jobIdOf(clientKey, request.submitter?.name);
    const onRefused = (): void => {
      slot.end();
      trouble.countRefusal();
      done(OVERLOADED);
    };
    const onAdmitted = (): void => {
      this.#series.begin(user, [id]);
      done();
    };
    const earlier = [request.continues, request.series].filter((one) => one !== undefined);
    if (this.#series.extend(user, id, earlier)) done();
    else this.#admission.enterJob(id, { user, onAdmitted, onRefused }, slot);
    return slot.end;
  }

  isStrained(): boolean {
    return this.#admission.isStrained;
  }

  /** Returns the outcome of a call that involves no holder. */
  #earlyOutcome(given: SmallRequest, shown: JobRequest): SmallOutcome | undefined {
    const { clientKey, request, snapshot, mayGuess, maxJobs } = given;
    const { driver, forecasts } = this.#context;
    const { submitter, maxResultBytes } = shown;
    if (!driver.isRunning()) return { kind: "refused", refusal: LEAVING };
    // A notification is sent without its details.
    if (isAlerting(submitter?.name) && !isEvaluation(shown) && this.isStrained())
      return { kind: "refused", refusal: OVERLOADED };
    if (!driver.hasJoined() || maxResultBytes > driver.protocol.maxResultBytes) return { kind: "declined" };
    const facts = mayGuess && request === undefined ? forecasts.get(shown)?.facts : undefined;
    if (snapshot !== undefined && facts !== undefined)
      return {
        kind: "opened",
        opened: { id: jobIdOf(snapshot.key, submitter?.name), facts, isGuess: true, runsJobs: false },
      };
    if (submitter === undefined) return undefined;
    // A client that has moved from another node may still have a query of this snapshot there.
    const [id, continues] = [clientKey, snapshot?.key].map((key) => key && jobIdOf(key, submitter.name));
    const smallQueries = this.#running
      .ofUser(submitter.name)
      .filter(
        (query) =>
          query.id !== id &&
          (query.node === driver.self.id || continues === undefined || query.request.continues !== continues),
      )
      .map((query) => query.id);
    // Newer queries may have reached the limit since this search was admitted.
    const limit = (maxJobs ?? driver.protocol.jobsPerUser) * (isFollowUp(given) ? 2 : 1);
    const excess = tooManyJobs({ request: shown, smallQueries }, driver.runningJobs(), limit);
    if (excess !== undefined && !isFollowUp(given) && !isEvaluation(shown))
      this.#admission.queue.countRejection({ user: submitter.name, burstMs: burstMsOf(given) });
    return excess && { kind: "refused", refusal: tooManyJobsRefusal(excess) };
  }

  #canceledStatus(query: RunningQuery): JobStatus {
    return lastStatus(
      query,
      { state: "CANCELLED", coverage: 0, endedMs: this.#context.clock.wallMs() },
      this.#context.driver.view(),
    );
  }

  serve(request: HolderRequest, events: HolderEvents): Cancel {
    return this.#context.tree.serve(request, events);
  }

  load(): QueryLoad {
    const { trouble, tree } = this.#context;
    return { ...trouble.trouble, waiting: { queries: this.#admission.queue.waiting, tasks: tree.backlog } };
  }

  get isServing(): boolean {
    return this.#context.tree.serving > 0 || this.#running.hasOwn;
  }

  saveLists(): void {
    this.#context.lists.saveRecent();
  }

  receive(from: NodeId, message: unknown): void {
    this.#running.receive(from, message);
    this.#turns.receive(from, message);
  }

  manifestOf(snapshot: JobId): Manifest | undefined {
    return this.#handovers.get(snapshot);
  }

  queriesOf(user: string): readonly JobId[] {
    return this.#running.ofUser(user).map(({ id }) => id);
  }

  statuses(id?: JobId): readonly JobStatus[] {
    const view = this.#context.driver.view();
    const queries = this.#running
      .all()
      .filter((query) => (id === undefined ? !isAlerting(query.request.submitter?.name) : query.id === id));
    this.#running.markShown(queries);
    return queries.map((query) => runningStatus(query, view));
  }

  endedStatus(id: JobId): JobStatus | undefined {
    const ended = this.#running.ended(id);
    return ended && lastStatus(ended.query, ended.end, this.#context.driver.view());
  }

  cancel(id: JobId): JobStatus | undefined {
    const query = this.#running.cancel(id);
    return query && this.#canceledStatus(query);
  }
}

const burstMsOf = ({ omitsLateNodes }: SmallRequest): number => (omitsLateNodes ? BURST_MS.console : BURST_MS.command);

const isFollowUp = (given: SmallRequest): boolean => given.isFollowUp === true || given.snapshot?.state !== undefined;

/** Without an outcome, the client has withdrawn the query. Returns undefined if a job takes over. */
function endOf(outcome: SmallOutcome | undefined, endedMs: number): QueryEnd | undefined {
  if (outcome === undefined) return { state: "CANCELLED", coverage: 0, endedMs };
  if ("status" in outcome) return { state: outcome.status.state, coverage: outcome.status.coverage, endedMs };
  if (outcome.kind === "opened") return { state: "COMPLETED", coverage: 1, endedMs };
  return outcome.kind === "refused" ? { state: "FAILED", coverage: 0, endedMs } : undefined;
}

/** A mistake in the SQL is reported by the planner. */
const sourcesOf = (request: JobRequest): readonly string[] =>
  [
    ...new Set(orElse(() => fromTextsOf(request), []).flatMap((from) => (from === null ? [] : sourceOfEntry(from)))),
  ].sort();

/** An estimate. */
function sizeOfManifest(manifest: Manifest): number {
  const kinds = (manifest.kinds ?? []).reduce(
    (sum, { format, paths }) => sum + 2 * format.length + 150 * paths.length,
    0,
  );
  const texts = [
    ...(manifest.parts ?? []).map(({ answer }) => answer),
    ...(manifest.request.lookups ?? []).map(({ table }) => table),
  ];
  return texts.reduce((sum, { length }) => sum + length, 4096 + kinds + 500 * allFilesOf(manifest).length);
}
