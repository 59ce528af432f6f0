/**
 * Plans a query over local files, for the in-process node that runs it. The whole job is one span, which the threads divide
 * into chunks. Nothing outlives the process, so the files need no digests.
 */

import { definedOnly } from "../../base/defined-only.js";
import { digestOf } from "../../base/digest.js";
import type { NodeId } from "../../base/ids.js";
import type { PlanRefusal } from "../../cluster/job/job-events.js";
import type { UnparsedLine } from "../../engine/front/execution.js";
import {
  directiveOf,
  FINAL_TYPES,
  hasUnlistedKeys,
  isInferred,
  mayWiden,
  withTextForBlanks,
} from "../../engine/front/formats.js";
import {
  assumesTypes,
  fieldsOfMap,
  indexNeedlesOf,
  MISFIT_PART,
  QueryError,
  showsAllColumns,
} from "../../engine/front/sql.js";
import { fromClausesOf, type QueryPlan, type UserCode } from "../../engine/plan.js";
import { type Finding, hasElementMisfit, malformedNotes } from "../../job/findings.js";
import { guessNotes } from "../../job/guess-notes.js";
import { combineScans, type Manifest, manifestDigest, SEMANTICS_VERSION } from "../../job/manifest.js";
import type { IndexNeedles } from "../../job/needles.js";
import { distinctNotes, limitSimilarNotes, type Note, noteOf } from "../../job/note.js";
import type { LazyResultTable, ScanCounters } from "../../job/result.js";
import { wholeJobSpan } from "../../job/tree.js";
import type { PlanJob, Planner } from "../../ports/planner.js";
import type { InputFile } from "../../sources/model/source.js";
import { formatThroughout } from "../../sources/sampling/find-directives.js";
import { KEY_SAMPLE_BYTES, sampleKeys } from "../../sources/sampling/sample-keys.js";
import { misfitNotes } from "../columns/misfits.js";
import {
  type FilesByFrom,
  formatsToScan,
  hasDeclaredColumns,
  type QueryParameters,
  type QueryState,
  scannedFiles,
  widenFormats,
} from "../columns/query-state.js";
import { compileStage, resumeAfter, type Stage } from "../compile-stage.js";
import { convertsJoinedText } from "../converted-tables.js";
import { formatNotes } from "../format-notes.js";
import { GivenFile } from "./given-files.js";

/** No partial outlives the process, so plans are numbered rather than hashed, which is faster. */
let planCount = 0;

/** Small tables, by the text of their FROM clause. */
export type LookupTables = ReadonlyMap<string, LazyResultTable>;

type LocalRequest = Pick<QueryParameters, "sql" | "sinceMs" | "untilMs" | "timeZone"> & {
  readonly code?: UserCode | undefined;
  readonly returnsUtc?: boolean | undefined;
  readonly rangeLacksZone?: boolean | undefined;
  readonly countsNearMisses?: boolean | undefined;
};

interface PlannerOptions {
  /** More queries that share the scan. */
  readonly also?: readonly string[];
  readonly lookups?: LookupTables;
  /** The number of bytes to skip at the start of each input, if the request seeks. */
  readonly seekOffsets?: readonly number[];
  /** Undefined if every FROM clause selects all inputs. */
  readonly sources?: FilesByFrom | undefined;
  /** The budget of the query, which limits the lists of `IN (SELECT …)`. */
  readonly memoryBytes?: number;
}

/** Compiling a list takes up to half of this much memory for each value. */
const BYTES_PER_LIST_VALUE = 2048;
/** A longer list takes more time to compile than a hash join takes to run. */
const MAX_LIST_VALUES = 2 ** 18;

export class LocalPlanner implements Planner {
  /** The indexes of the inputs that the next scan need not read. */
  ruledOut: Pick<ReadonlySet<number>, "has"> = new Set();
  readonly #node: NodeId;
  readonly #inputs: readonly InputFile[];
  readonly #seekOffsets: readonly number[];
  /** Indexes of the inputs that the key sample for `SELECT *` covered completely. Undefined until that sample is taken. */
  #fullySampled: Set<number> | undefined;
  #state: QueryState;
  #stage: Stage | undefined;
  #hasSearchedDirectives = false;
  /** Counters of the subqueries that have run. */
  #scans: readonly { readonly from: string | undefined; readonly counters: ScanCounters }[] = [];
  readonly #probeNotes: Note[] = [];
  #firstUnparsed: UnparsedLine | undefined;

  /** `format` is the value of `--format` with which the inputs were described. */
  constructor(
    node: NodeId,
    nowMs: number,
    inputs: readonly InputFile[],
    format: string | undefined,
    { also = [], lookups = new Map(), sources: filesByFrom, seekOffsets = [], memoryBytes }: PlannerOptions = {},
  ) {
    this.#node = node;
    this.#inputs = inputs;
    this.#seekOffsets = seekOffsets;
    const detected = formatsToScan(
      inputs.map((input) => input.format),
      format,
    );
    const traitsOf: QueryState["traitsOf"] = (file) => {
      const input = inputs[file];
      const isFullySampled = input?.isFullySampled === true || this.#fullySampled?.has(file) === true;
      return {
        name: input?.path ?? "",
        isEmpty: input?.isEmpty ?? true,
        doubts: input?.doubts,
        pod: input?.pod,
        hasUnlistedKeys: hasUnlistedKeys(this.formats[file] ?? "plain", isFullySampled),
        isPartlySampled: !isFullySampled,
      };
    };
    this.#state = {
      request: { sql: "", also, ...(format !== undefined && { format }) },
      nowMs,
      formats: withTextForBlanks(detected, (file) => inputs[file]?.doubts),
      traitsOf,
      filesByFrom,
      lookups,
      results: new Map(),
      // Queries that share a scan cannot have joins.
      maxListValues:
        also.length > 0 ? undefined : memoryBytes && Math.min(MAX_LIST_VALUES, memoryBytes / BYTES_PER_LIST_VALUE),
    };
  }

  /** The format of each input. */
  get formats(): readonly string[] {
    return this.#state.formats;
  }

  /** Returns the plan of the next scan. Every call must pass the same request. Throws a QueryError. */
  compile(request: LocalRequest): QueryPlan {
    return this.stageOf(request).plan;
  }

  /** Like {@link compile}, but also says whether the scan is a key search. */
  stageOf(given: LocalRequest): Stage {
    if (this.#stage !== undefined) return this.#stage;
    const { sql, sinceMs, untilMs, timeZone, code, returnsUtc, rangeLacksZone, countsNearMisses } = given;
    const request = {
      ...this.#state.request,
      sql,
      ...definedOnly({ sinceMs, untilMs, timeZone }),
      ...(returnsUtc === true && ({ returnsUtc } as const)),
      ...(rangeLacksZone === true && ({ rangeLacksZone } as const)),
      ...(countsNearMisses === true && ({ countsNearMisses } as const)),
      ...(code !== undefined && { code: { bundle: code.bundle, showsLog: true } as const }),
    };
    this.#state = { ...this.#state, request };
    if (this.#fullySampled === undefined && showsAllColumns(sql)) this.#sampleAllColumns();
    try {
      this.#stage = compileStage(this.#state);
    } catch (error) {
      if (!(error instanceof QueryError && error.code === "unknown-column" && this.findChanges())) throw error;
    }
    // A later directive may define the column, which makes the search unnecessary.
    if (this.#stage?.search !== undefined) this.findChanges();
    this.#stage ??= compileStage(this.#state);
    return this.#stage;
  }

  /** Returns the needles with which an index can rule out inputs of the next scan. */
  needlesOf(request: LocalRequest): IndexNeedles | undefined {
    const { map } = this.compile(request);
    return indexNeedlesOf(map, [...new Set(this.formats.filter((_, file) => this.#inputs[file]?.isEmpty === false))]);
  }

  /** Whether the scan may find values that change the type of a column it reads, or keys that add columns. */
  mayWiden(request: LocalRequest): boolean {
    if (this.#state.results.size > 0 && assumesTypes(this.compile(request))) return true;
    if (hasDeclaredColumns(this.#state.request)) return false;
    const { map } = this.compile(request);
    if ([map, ...(map.also ?? [])].some(({ findsKeys }) => findsKeys)) return true;
    if (map.recordKeys?.some(({ type, varies }) => varies?.marksFindings && !FINAL_TYPES.has(type))) return true;
    const names = fieldsOfMap(map);
    return [...new Set(this.formats)].some((format) => mayWiden(format, names));
  }

  /** Widens the types that the last scan found too narrow. Returns false if none changes. */
  takeOver(findings: readonly Finding[]): boolean {
    if (hasElementMisfit(findings)) {
      this.#state = { ...this.#state, results: new Map(this.#state.results).set(MISFIT_PART, { rows: [] }) };
      this.#stage = undefined;
      return true;
    }
    const clauses = this.#stage === undefined ? [null] : fromClausesOf(this.#stage.plan);
    return this.#setFormats(widenFormats(this.#state, clauses, findings) ?? this.formats);
  }

  /** Resumes the query with the result of a subquery or a key search. */
  takePart(part: number, answer: LazyResultTable, firstUnparsed: UnparsedLine | undefined): void {
    const next = resumeAfter(this.#state, this.stageOf(this.#state.request), answer);
    this.#probeNotes.push(...(next.notes ?? []));
    if ("formats" in next) {
      this.#setFormats(next.formats);
      return;
    }
    this.#state = { ...this.#state, results: new Map(this.#state.results).set(part, next.result) };
    this.#scans = [...this.#scans, { from: this.#currentFrom, counters: next.result.counters }];
    this.#firstUnparsed ??= firstUnparsed;
    this.#stage = undefined;
  }

  /** The first unparsed line that a subquery found. */
  get firstUnparsed(): UnparsedLine | undefined {
    return this.#firstUnparsed;
  }

  /** Combines the counters of the last scan with those of the subqueries. */
  seenBefore(counters: ScanCounters): ScanCounters {
    const joined = this.#stage && fromClausesOf(this.#stage.plan).slice(1);
    return combineScans([...this.#scans, { from: this.#currentFrom, counters }], joined);
  }

  /** Returns the notes to print with the result. */
  notes(counters: ScanCounters): readonly Note[] {
    const inputs = this.#inputs;
    const hasInferredTypes =
      [...new Set(this.formats)].some(isInferred) ||
      (this.#stage !== undefined && convertsJoinedText(this.#stage.plan));
    const notes = [
      ...limitSimilarNotes(distinctNotes(inputs.flatMap(({ note }) => (note ? noteOf("file-remark", note) : [])))),
      ...formatNotes(this.#state, {
        nameOf: (file) => inputs[file]?.path ?? "",
        hasInvalidUtf8: (file) => inputs[file]?.hasInvalidUtf8 === true,
      }),
      ...distinctNotes([
        ...this.#probeNotes,
        ...(this.#stage?.notes ?? []),
        ...misfitNotes(this.#state, this.#stage?.misfits),
      ]),
      ...malformedNotes(counters, hasInferredTypes),
    ];
    return [...notes, ...guessNotes(counters, notes, inputs.length === 1 ? inputs[0]?.path : undefined)];
  }

  /** Whether a directive later in a file, such as `#Fields:`, may change its format. */
  get mayChange(): boolean {
    return !this.#hasSearchedDirectives && this.formats.some((format) => directiveOf(format) !== undefined);
  }

  /** Searches the files for directives, at most once. Returns whether any format changed. */
  findChanges(): boolean {
    if (this.#hasSearchedDirectives) return false;
    this.#hasSearchedDirectives = true;
    return this.#setFormats(
      this.#inputs.map((input, index) => formatThroughout(input, this.formats[index] ?? "plain")),
    );
  }

  plan({ jobId, clientKey, request }: PlanJob, done: (outcome: Manifest | PlanRefusal) => void): void {
    const scanned = this.#state.filesByFrom && new Set(scannedFiles(this.#state, this.compile(request)));
    const files = this.#inputs.map(
      (input, index) =>
        new GivenFile(
          input,
          this.formats[index] ?? "plain",
          (scanned?.has(index) ?? true) && !this.ruledOut.has(index),
          this.#seekOffsets[index],
        ),
    );
    const manifest: Manifest = {
      jobId,
      clientKey,
      request,
      semanticsVersion: SEMANTICS_VERSION,
      nowMs: this.#state.nowMs,
      planner: this.#node,
      planDigest: digestOf(`plan ${planCount++}`),
      spanLevel: wholeJobSpan(files.map(({ scanSize }) => scanSize)),
      files,
    };
    // The manifest never leaves this process, so any unique digest will do.
    manifestDigest(manifest, digestOf(jobId, manifest.planDigest));
    done(manifest);
  }

  queryPlanOf(manifest: Manifest): QueryPlan {
    return this.compile(manifest.request);
  }

  /** The caller restarts the query through {@link takeOver}, because it must also reset the threads and standard input. */
  widen(): undefined {
    return undefined;
  }

  /** The caller resumes the query through {@link takePart}, for the same reason. */
  proceed(): undefined {
    return undefined;
  }

  get #currentFrom(): string | undefined {
    return this.#state.filesByFrom && (this.#stage?.plan.from ?? "");
  }

  #sampleAllColumns(): void {
    const fullySampled = new Set<number>();
    this.#fullySampled = fullySampled;
    this.findChanges();
    if (hasDeclaredColumns(this.#state.request)) return;
    const formats = this.#inputs.map((input, index) => {
      const sample = sampleKeys(input, this.formats[index] ?? "plain", KEY_SAMPLE_BYTES / this.#inputs.length);
      if (sample.isFullySampled) fullySampled.add(index);
      return sample.format;
    });
    this.#setFormats(formats);
  }

  /** Returns whether any format changed. If so, the subquery results are discarded: they had the previous types. */
  #setFormats(formats: readonly string[]): boolean {
    if (formats.every((format, index) => format === this.formats[index])) return false;
    this.#state = { ...this.#state, formats, results: new Map() };
    this.#stage = undefined;
    this.#scans = [];
    return true;
  }
}
