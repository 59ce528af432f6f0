/**
 * Plans cluster jobs. Each FROM clause names a source and a glob, the holders of that source describe the matching files,
 * and everything that determines the result is frozen into a manifest.
 *
 * A holder that is unreachable, or that runs another semantics version, fails the plan. If the request allows an incomplete
 * result, the manifest records the holder instead. A result never shrinks silently.
 */

import { canonicalJson } from "../base/canonical-json.js";
import { definedOnly } from "../base/defined-only.js";
import { getOrCreate } from "../base/get-or-create.js";
import type { Digest, NodeId } from "../base/ids.js";
import type { PlanRefusal } from "../cluster/job/job-events.js";
import { encodeResult, encodeWithin } from "../cluster/job/result-codec.js";
import type { Member, View } from "../cluster/member.js";
import { indexNeedlesOf, MISFIT_PART, showsAllColumns } from "../engine/front/sql.js";
import { fromClausesOf, type QueryPlan } from "../engine/plan.js";
import { type FailedHolder, withoutHolders } from "../job/dropped-holders.js";
import { covers, type Extent } from "../job/extent.js";
import type { Finding } from "../job/findings.js";
import { hasElementMisfit } from "../job/findings.js";
import { forbiddenReading } from "../job/job-sources.js";
import { type Manifest, type ScanHeader, SEMANTICS_VERSION } from "../job/manifest.js";
import { isListing, type ManifestListing } from "../job/manifest-entry.js";
import { queryErrorOf } from "../job/query-error-details.js";
import { type JobRequest, listedExtentOf } from "../job/request.js";
import type { LazyResultTable } from "../job/result.js";
import { NO_COUNTERS } from "../job/result.js";
import { rightsKeyOf } from "../job/source-rights.js";
import { loadNotes, storeNotes } from "../job/stored-notes.js";
import { isAlerting } from "../job/submitter.js";
import type { Clock } from "../ports/clock.js";
import type { PlanJob, Planner } from "../ports/planner.js";
import type { DescribeRequest } from "../ports/source-catalog.js";
import { mayBundleLogs, needsUnbundledLogs } from "./bundled-logs.js";
import { hasDeclaredColumns, widenFormats } from "./columns/query-state.js";
import { resumeAfter, type Stage, tooLarge } from "./compile-stage.js";
import { continueManifest, draftManifest } from "./draft-manifest.js";
import { withCodeHolders } from "./finding/code-holders.js";
import { type SourceFinder, sourceNames } from "./finding/source-files.js";
import type { ListingStore, StoredListing } from "./holder/listing-store.js";
import { mayUseIndexes, searchIndexes } from "./holder/search-indexes.js";
import { foundFor, unionOf } from "./holder/selections.js";
import { stageOf } from "./known-stages.js";
import { areListable, expandEntry, listedFilesOf, requestGroupsOf, summaryRequestOf } from "./listed-jobs.js";
import { type ManifestDraft, planNextScan, scannedFormats, stateOf, withFormats } from "./manifest-state.js";
import type { FoundInput } from "./missing-files.js";
import { readRefusal } from "./read-refusal.js";
import { withinOrderedFiles } from "./restricted-files.js";
import { isPrivatePart, withPartLimits } from "./restricted-scans.js";
import { fromTextsOf, isKnownJournal, mergeJournalGlobs, type SourceGlob, sourceGlobsOf } from "./source-glob.js";
import { planWithoutMissing, withoutUnneeded, withUnneeded } from "./unneeded-holders.js";

/** Names of the error classes that indicate a mistake in the query. */
const QUERY_ERRORS: ReadonlySet<string> = new Set(["QueryError", "PlanError", "ScalarError", "FormatError"]);

const MIB = 2 ** 20;
/** Subquery results are part of the manifest, which is sent to every node that works on the job. */
const MAX_SUBQUERY_BYTES = 8 * MIB;

const NO_FINISH: QueryPlan["finish"] = { columns: [], having: null, orderBy: [], limit: null, offset: 0 };

export class SourcePlanner implements Planner {
  readonly #self: NodeId;
  readonly #finder: SourceFinder;
  readonly #clock: Pick<Clock, "wallMs">;
  readonly #listings: Pick<ListingStore, "get"> | undefined;
  readonly #stages = new WeakMap<ScanHeader, Stage>();

  /** `listings` are those of the `ListingCatalog` of this node. */
  constructor(self: NodeId, finder: SourceFinder, clock: Pick<Clock, "wallMs">, listings?: Pick<ListingStore, "get">) {
    this.#listings = listings;
    this.#self = self;
    this.#finder = finder;
    this.#clock = clock;
  }

  plan(job: PlanJob, onPlanned: (outcome: Manifest | PlanRefusal) => void): void {
    const done: typeof onPlanned = (outcome) => onPlanned("code" in outcome ? outcome : withLifetime(outcome, job));
    const { jobId, clientKey, earlier } = job;
    const { dropsHolders, series: _series, endsWithCaller: _ends, ...request } = job.request;
    const globs = refusing(() => permittedGlobs(job));
    const header: Header = {
      jobId,
      clientKey,
      request,
      semanticsVersion: SEMANTICS_VERSION,
      planner: this.#self,
      isClusterJob: true,
      ...(dropsHolders && request.allowIncomplete && { mayDropHolders: true }),
    };
    if ("code" in globs) {
      done(globs);
      return;
    }
    const continued =
      earlier && refusing(() => planContinuation(job, header, withUnneeded(earlier), this.#clock.wallMs()));
    const proceed = (planned: Manifest | PlanRefusal): void =>
      job.small ? done(planned) : this.#applyIndexes(job, globs, planned, done);
    if (continued !== undefined) {
      proceed(continued);
      return;
    }
    this.#findInputs(job, globs, (inputs) => {
      const timed = { ...header, nowMs: job.nowMs ?? this.#clock.wallMs() };
      const plan = (found: readonly FoundInput[]): Manifest | PlanRefusal =>
        refusing(() => planInputs(job, timed, found));
      proceed(refusing(() => planWithoutMissing(request, inputs, plan) ?? plan(inputs)));
    });
  }

  queryPlanOf(manifest: Manifest): QueryPlan {
    return this.#stageOf(manifest).plan;
  }

  widen(manifest: Manifest, findings: readonly Finding[]): Manifest | PlanRefusal | undefined {
    // A restricted node could report a misfit forever.
    if (hasElementMisfit(findings) && !manifest.parts?.some(({ id }) => id === MISFIT_PART)) {
      const answer = Buffer.from(encodeResult({ columns: [], rows: [], counters: NO_COUNTERS })).toString();
      return restart({
        ...manifest,
        parts: [...(manifest.parts ?? []), { id: MISFIT_PART, answer, counters: NO_COUNTERS }],
      });
    }
    const formats = widenFormats(stateOf(manifest), fromClausesOf(this.queryPlanOf(manifest)), findings);
    return formats && restart(withFormats(manifest, formats));
  }

  proceed(manifest: Manifest, answer: LazyResultTable): Manifest | PlanRefusal | undefined {
    const stage = this.#stageOf(manifest);
    const id = stage.plan.part;
    if (id === undefined) return undefined;
    const next = resumeAfter(stateOf(manifest), { ...stage, plan: withPartLimits(stage.plan, manifest) }, answer);
    if ("formats" in next) {
      const notes = next.notes.length > 0 && storeNotes([...loadNotes(manifest), ...next.notes]);
      return restart({ ...withFormats(manifest, next.formats), ...notes });
    }
    let { result } = next;
    const notes = next.notes && storeNotes([...loadNotes(manifest), ...next.notes]);
    let encoded = encodeWithin(result, MAX_SUBQUERY_BYTES);
    if (encoded === undefined && stage.plan.maxPartRows !== undefined) {
      result = tooLarge(result);
      encoded = encodeWithin(result, MAX_SUBQUERY_BYTES);
    }
    if (encoded === undefined) {
      const problem = `a subquery returned more than ${MAX_SUBQUERY_BYTES / MIB} MiB, which is the limit on a cluster`;
      return { code: "invalid-argument", message: `${problem}; group or filter its rows` };
    }
    const from = manifest.inputs && { from: manifest.inputs.current };
    const privacy = isPrivatePart(stage.plan, result, manifest) && { isPrivate: true };
    const part = { id, answer: Buffer.from(encoded).toString(), counters: result.counters, ...from, ...privacy };
    return restart({ ...manifest, ...notes, parts: [...(manifest.parts ?? []), part] });
  }

  expand(job: Manifest, entry: number): Manifest | undefined {
    const listed = job.files[entry];
    if (!isListing(listed)) return undefined;
    const listing = this.#listings?.get(listed.digest, listed.source, job.request.submitter);
    const manifest = listing && expandEntry(job, entry, listing, this.#stageOf(job).plan.map);
    if (manifest !== undefined) this.#stages.set(manifest, this.#stageOf(job));
    return manifest;
  }

  /** Like {@link queryPlanOf}, for a holder of a small query. Throws what `compileStage` throws. */
  planOfHeader(header: ScanHeader): QueryPlan {
    return this.#stageOf(header).plan;
  }

  /** Like {@link expand}, for a small query. Nothing is cached for it, so the manifest has no digest of its plan. */
  expandHeld(
    header: ScanHeader,
    entry: ManifestListing,
    list: StoredListing,
    precedingFiles: number,
  ): Manifest | undefined {
    const files = listedFilesOf(header, entry, list.files);
    const manifest = files && { ...header, spanLevel: list.spanLevel, files, precedingFiles, planDigest: "" as Digest };
    if (manifest === undefined || forbiddenReading(manifest) !== undefined) return undefined;
    this.#stages.set(manifest, this.#stageOf(header));
    return manifest;
  }

  /** The results of subqueries are discarded, because they include the holders' records. */
  dropHolders(
    { parts: _, ...manifest }: Manifest,
    failed: readonly FailedHolder[],
    view: View,
  ): Manifest | PlanRefusal {
    return refusing(() => withoutUnneeded(planNextScan(withoutHolders(withUnneeded(manifest), failed)), view));
  }

  #stageOf(manifest: Manifest | ScanHeader): Stage {
    return getOrCreate(this.#stages, manifest, () =>
      manifest.compiledMap === undefined
        ? stageOf(manifest, stateOf({ files: [], ...manifest }))
        : { plan: { map: JSON.parse(manifest.compiledMap), finish: NO_FINISH, from: null } },
    );
  }

  #applyIndexes(
    job: PlanJob,
    globs: readonly SourceGlob[],
    planned: Manifest | PlanRefusal,
    done: (outcome: Manifest | PlanRefusal) => void,
  ): void {
    if ("code" in planned || !mayUseIndexes(planned)) {
      done(planned);
      return;
    }
    const needles = refusing(() => indexNeedlesOf(this.queryPlanOf(planned).map, scannedFormats(planned)));
    if (needles === undefined || "code" in needles) {
      done(needles ?? planned);
      return;
    }
    const questions = globs.map((input) => questionOf(job, input, planned.extent));
    searchIndexes(planned, needles, { view: job.view, finder: this.#finder, questions }, (indexed) => {
      done(indexed === undefined ? planned : refusing(() => planNextScan({ ...planned, indexed })));
    });
  }

  /** Calls `done` once, with the inputs in the order of `globs`. */
  #findInputs(job: PlanJob, globs: readonly SourceGlob[], done: (inputs: readonly FoundInput[]) => void): void {
    const inputs: FoundInput[] = [];
    let pending = globs.length;
    for (const group of requestGroupsOf(job, globs)) {
      const [first] = group;
      const summary = summaryRequestOf(job, globs, group);
      const selections =
        group.length > 1 &&
        group.map(({ glob, isJoined = false, isExact }) => ({ glob, isJoined, ...(isExact && { isExact }) }));
      const input = selections ? { ...first, glob: unionOf(selections), isJoined: false, isExact: false } : first;
      const question = {
        ...questionOf(job, input, listedExtentOf(job.request)),
        ...(selections && { selections }),
        ...(summary && { summary }),
        ...(mayBundleLogs(job, globs.filter(({ source }) => source === first.source).length) && { bundlesLogs: true }),
      };
      const collect = (found: FoundInput["found"]): void => {
        for (const [index, one] of group.entries())
          inputs[globs.indexOf(one)] = { ...one, found: selections ? foundFor(found, index, one.glob) : found };
        pending -= group.length;
        if (pending === 0) done(withinOrderedFiles(inputs, job.request));
      };
      this.#finder.find(viewForListing(job), question, collect, job.small);
    }
  }
}

/** Marks the later jobs of a series as follow-ups, and the jobs that end with their callers. */
function withLifetime({ endsWithCaller: _, ...manifest }: Manifest, { request, earlier }: PlanJob): Manifest {
  const isTransient = request.durability === undefined;
  return {
    ...manifest,
    ...(isTransient && earlier && request.series && { isFollowUp: true }),
    ...(isTransient && request.endsWithCaller && { endsWithCaller: true }),
  };
}

/** A series of jobs that may drop holders waits only once for each, even if it lists the files again. */
function viewForListing({ view, request, earlier }: PlanJob): View {
  if (earlier === undefined || request.dropsHolders !== true || !request.allowIncomplete) return view;
  const { dropped = [], lacking } = withUnneeded(earlier);
  const members = view.members.map((member) => {
    const failed = member.state === "alive" ? dropped : member.state === "suspect" ? lacking?.parts : [];
    return failed?.some(({ node }) => node === member.id) ? { ...member, state: "dead" as const } : member;
  });
  return { ...view, members };
}

/** Rules, dashboards and searches of a time range run often, and read much less than a comparison of whole files would. */
const presumesAppends = (request: JobRequest): boolean =>
  isAlerting(request.submitter?.name) ||
  request.repeats === true ||
  (request.dropsHolders === true && (request.seek ?? listedExtentOf(request)) !== undefined);

function questionOf({ view, request }: PlanJob, input: SourceGlob, extent: Extent | undefined): DescribeRequest {
  const { submitter, format, seek, arrivals } = request;
  const samplesKeys = showsAllColumns(request.sql) && !hasDeclaredColumns(request);
  // The time range does not apply to a table.
  const mayBeTable = input.isJoined === true && !isKnownJournal(input.source, view);
  return {
    source: input.source,
    glob: input.glob,
    ...(input.isExact && { isExact: true }),
    detail: "versions",
    ...(format !== undefined && input.isJoined !== true && { format }),
    ...(samplesKeys && { samplesKeys }),
    ...(presumesAppends(request) && { presumesAppends: true }),
    ...(seek?.sinceMs !== undefined && { seekMs: seek.sinceMs }),
    ...(seek?.bisects === true && { bisects: true }),
    ...(extent && !mayBeTable && { extent }),
    ...(arrivals && { arrivals }),
    ...(submitter && { submitter }),
  };
}

/** Whether the holders can run a request as a small query. If it has a mistake, planning reports that either way. */
export function mayBeSmall(job: Pick<PlanJob, "request" | "view">): boolean {
  const globs = refusing(() => permittedGlobs(job));
  return job.request.code === undefined && ("code" in globs || areListable(job, globs));
}

function permittedGlobs({ request, view }: Pick<PlanJob, "request" | "view">): readonly SourceGlob[] | PlanRefusal {
  const self = view.members.find(({ id }) => id === view.self);
  if (request.code !== undefined && self?.allowsCode !== true) {
    return {
      code: "forbidden",
      message: `${self?.name ?? "this node"} does not run user code; start it with --allow-code`,
    };
  }
  // Rules and queued jobs do not pass through the gate.
  const globs = readRefusal(request, () => sourceNames(view)) ?? sourceGlobsOf(request, sourceNames(view));
  if ("code" in globs) return globs;
  // The FROM clauses of a query are separate tables, whereas its inputs form one.
  return request.inputs === undefined ? globs : mergeJournalGlobs(globs, view);
}

type Header = Omit<ScanHeader, "nowMs" | "kinds" | "parts" | "compiledMap">;

function planInputs(
  job: PlanJob,
  header: Header & Pick<Manifest, "nowMs">,
  inputs: readonly FoundInput[],
): Manifest | PlanRefusal {
  const draft = draftManifest(
    job,
    header,
    header.request.code === undefined
      ? inputs
      : inputs.map((input) => ({ ...input, found: withCodeHolders(input.found) })),
  );
  return "code" in draft ? draft : planNextScan(draft);
}

/** Plans a job over the files of an earlier one. Returns undefined if the holders must be asked again. */
function planContinuation(job: PlanJob, header: Header, earlier: Manifest, submittedMs: number): Manifest | undefined {
  if (!canContinue(job, earlier)) return undefined;
  if (earlier.dropped !== undefined && !header.mayDropHolders) return undefined;
  const manifest = planNextScan(continueManifest(earlier, { ...header, submittedMs }));
  // The earlier job may have files whose holders do not run user code.
  const hasHolders = header.request.code === undefined || job.view.members.every(runsCode);
  return hasHolders ? withoutUnneeded(manifest, job.view) : undefined;
}

const runsCode = ({ state, allowsCode }: Member): boolean => state === "left" || allowsCode === true;

/** Whether a job can reuse the files of an earlier one: it reads the same inputs the same way, and needs no more holders. */
function canContinue({ request }: PlanJob, earlier: Manifest): boolean {
  const { request: before, lacking, seek } = earlier;
  if (earlier.omitsHolders === true || needsUnbundledLogs(request, earlier)) return false;
  if (rightsKeyOf(request.submitter?.sources) !== rightsKeyOf(before.submitter?.sources)) return false;
  if (request.seek !== undefined && canonicalJson(request.seek) !== canonicalJson(seek ?? null)) return false;
  if (!covers(earlier.extent, request.extent ?? request)) return false;
  const hasSameInputs = JSON.stringify(fromTextsOf(request)) === JSON.stringify(fromTextsOf(before));
  const hasSameFilter = request.accessLogsOnly === before.accessLogsOnly;
  const hasEnoughHolders = (request.expectHolders ?? 0) <= (before.expectHolders ?? 0);
  const isCompleteEnough = lacking === undefined || request.allowIncomplete || lacking.isUntried === true;
  const isCompatible = request.format === before.format && earlier.semanticsVersion === SEMANTICS_VERSION;
  return hasSameInputs && hasSameFilter && hasEnoughHolders && isCompleteEnough && isCompatible;
}

/** Plans the scan that replaces the current one. The higher `widenings` makes every node prefer the new manifest. */
const restart = (draft: ManifestDraft): Manifest | PlanRefusal =>
  refusing(() => planNextScan({ ...draft, widenings: (draft.widenings ?? 0) + 1 }));

/** Runs a planning step and turns any exception into a refusal, so that no query can crash the node. */
function refusing<Outcome>(step: () => Outcome | PlanRefusal): Outcome | PlanRefusal {
  try {
    return step();
  } catch (error) {
    const isQueryError = error instanceof Error && QUERY_ERRORS.has(error.name);
    const message = isQueryError ? error.message : `internal error while planning the query: ${String(error)}`;
    return { code: "invalid-query", message, ...definedOnly({ queryError: queryErrorOf(error) }) };
  }
}
