/**
 * Plans jobs over files of this machine, for the node that answers within its own process. The whole job is one span: its
 * threads share it by chunks. Nothing outlives the process, so no file needs a digest.
 */

import { digestOf } from "../../base/digest.js";
import type { NodeId } from "../../base/ids.js";
import type { PlanRefusal } from "../../cluster/job/job-events.js";
import { directiveOf } from "../../engine/formats/changing-format.js";
import { isInferred, mayWiden, unifyTypes, widenTypes } from "../../engine/formats/records/unify-types.js";
import { fieldsOfMap } from "../../engine/operators/expressions.js";
import type { UnparsedLine } from "../../engine/operators/first-unparsed.js";
import { answeredTogether, type QueryPlan } from "../../engine/plan.js";
import type { CompileOptions, FieldsOfFiles } from "../../engine/sql/compile-options.js";
import { compileQuery, showsAllColumns } from "../../engine/sql/compile-query.js";
import { QueryError } from "../../engine/sql/query-error.js";
import type { Finding } from "../../job/findings.js";
import { type Manifest, manifestDigest, SEMANTICS_VERSION } from "../../job/manifest.js";
import type { JobRequest } from "../../job/request.js";
import { addCounters, mostSeen, type ResultTable, type ScanCounters } from "../../job/result.js";
import { wholeJobSpan } from "../../job/tree.js";
import type { Planner } from "../../ports/planner.js";
import { fieldsOfFiles, type TextOfFormat } from "../../sources/format-fields.js";
import { formatOfInput, formatReason, textOfInput } from "../../sources/local/input-format.js";
import type { InputFile } from "../../sources/local/inputs.js";
import { isEmptyInput } from "../../sources/local/plain-input.js";
import { formatThroughout } from "./changing-inputs.js";
import { GivenFile } from "./given-files.js";
import { formatWithColumn, formatWithColumns, LOOKED_THROUGH_BYTES } from "./later-keys.js";
import { type InputSources, readTogether } from "./query-inputs.js";

/** No partial outlives the process: its plans are told apart by number, which takes less than to hash them. */
let plansMade = 0;

/** By the text of FROM. */
export type LookupTables = ReadonlyMap<string, ResultTable>;

type TimeRange = Pick<JobRequest, "sql" | "sinceMs" | "untilMs" | "timeZone">;

/** What a planner knows of its queries besides the files. */
interface PlannedQueries {
  /** Queries that the same scan is to answer. */
  readonly also?: readonly string[];
  /** The small tables that the query joins. */
  readonly lookups?: LookupTables;
  /** Which of the files each FROM means; all of them if absent. */
  readonly sources?: InputSources | undefined;
}

export class EmbeddedPlanner implements Planner {
  readonly #node: NodeId;
  readonly #nowMs: number;
  readonly #inputs: readonly InputFile[];
  readonly #areTypesGuessed: boolean;
  #formats: readonly string[];
  #areChangesKnown = false;
  readonly #asked: string | undefined;
  /** Queries that the same scan is to answer. */
  readonly #also: readonly string[];
  readonly #lookups: LookupTables;
  readonly #sources: InputSources | undefined;
  /** Files whose types agree. */
  readonly #groups: readonly (readonly number[])[];
  #plan: QueryPlan | undefined;
  /** Answers of queries within the one query. */
  readonly #parts = new Map<number, ResultTable>();
  /** What was seen for them. */
  readonly #scans: { readonly from: string | null; readonly counters: ScanCounters }[] = [];
  #firstUnparsed: UnparsedLine | undefined;

  /**
   * `format` overrides detection. Throws a FormatError for a format that is unknown, or not that of a file.
   */
  constructor(
    node: NodeId,
    nowMs: number,
    inputs: readonly InputFile[],
    format: string | undefined,
    { also = [], lookups = new Map(), sources }: PlannedQueries = {},
  ) {
    this.#also = also;
    this.#sources = sources;
    this.#groups = readTogether(inputs, sources);
    this.#lookups = lookups;
    this.#node = node;
    this.#nowMs = nowMs;
    this.#inputs = inputs;
    this.#formats = this.#ofEachGroup(
      inputs.map((input) => formatOfInput(input, nowMs, format)),
      unifyTypes,
    );
    this.#areTypesGuessed = format === undefined || !isInferred(format);
    this.#asked = format;
  }

  /** Why the input at a place has its format. */
  reasonOf(index: number): string {
    const input = this.#inputs[index];
    return input === undefined ? "" : formatReason(input, this.#nowMs, this.#asked);
  }

  /** The format of each input, in their order. */
  get formats(): readonly string[] {
    return this.#formats;
  }

  /** Takes over what a scan found of the types that the first lines told; false where they stay as they are. */
  takeOver(findings: readonly Finding[]): boolean {
    if (!this.#areTypesGuessed) return false;
    const formats = this.#ofEachGroup(this.#formats, (texts) => widenTypes(texts, findings) ?? texts);
    if (formats.every((format, index) => format === this.#formats[index])) return false;
    this.#setFormats(formats);
    return true;
  }

  /** Formats that are changed for the files of each group together. Thousands of files have few different ones. */
  #ofEachGroup(
    formats: readonly string[],
    change: (formats: readonly string[]) => readonly string[],
  ): readonly string[] {
    const changed = [...formats];
    for (const group of this.#groups) {
      const distinct = new Set<string>();
      for (const place of group) distinct.add(formats[place] ?? "plain");
      const before = [...distinct];
      const after = change(before);
      if (after.every((text, index) => text === before[index])) continue;
      const texts = new Map(before.map((text, index) => [text, after[index] ?? text]));
      for (const place of group) changed[place] = texts.get(formats[place] ?? "plain") ?? "plain";
    }
    return changed;
  }

  /** What was answered of columns of other types is void. */
  #setFormats(formats: readonly string[]): void {
    this.#formats = formats;
    this.#plan = undefined;
    this.#parts.clear();
    this.#scans.length = 0;
  }

  /** Takes the answer of a query within the one query, which goes on with it. */
  takePart(part: number, answer: ResultTable, firstUnparsed: UnparsedLine | undefined): void {
    this.#parts.set(part, answer);
    this.#scans.push({ from: this.#sourceOf(this.#plan), counters: answer.counters });
    this.#firstUnparsed ??= firstUnparsed;
    this.#plan = undefined;
  }

  /** The first line that was no row, in the scans for parts. */
  get firstUnparsed(): UnparsedLine | undefined {
    return this.#firstUnparsed;
  }

  /** What was seen of the files, in all scans together: of each FROM what the scan that read most has seen. */
  seenBefore(counters: ScanCounters): ScanCounters {
    const seen = new Map<string | null, ScanCounters>();
    const scans = [...this.#scans, { from: this.#sourceOf(this.#plan), counters }];
    for (const { from, counters: next } of scans) {
      const before = seen.get(from);
      seen.set(from, before === undefined ? next : mostSeen(before, next));
    }
    return [...seen.values()].reduce(addCounters);
  }

  #sourceOf(plan: QueryPlan | undefined): string | null {
    return this.#sources === undefined ? null : (plan?.from ?? null);
  }

  /** Whether a plan reads an input. */
  #isRead({ path }: InputFile, plan: QueryPlan): boolean {
    return this.#sources?.get(plan.from)?.has(path) ?? true;
  }

  /** Whether values may turn up that change what the query reads: its types are guessed, and not all as wide as there are. */
  mayWiden(request: TimeRange): boolean {
    if (!this.#areTypesGuessed) return false;
    const names = fieldsOfMap(this.compile(request).map);
    return this.#formats.some((format) => mayWiden(format, names));
  }

  /** Whether lines further down may change the format of a file. */
  get mayChange(): boolean {
    return !this.#areChangesKnown && this.#formats.some((format) => directiveOf(format) !== undefined);
  }

  /** Looks through the files for changes of their formats, once; false if there are no others than were known. */
  findChanges(): boolean {
    if (this.#areChangesKnown) return false;
    this.#areChangesKnown = true;
    const formats = this.#inputs.map((input, index) => formatThroughout(input, this.#formats[index] ?? "plain"));
    if (formats.every((format, index) => format === this.#formats[index])) return false;
    this.#setFormats(this.#ofEachGroup(formats, unifyTypes));
    return true;
  }

  plan(job: Parameters<Planner["plan"]>[0], done: (outcome: Manifest | PlanRefusal) => void): void {
    const plan = this.compile(job.request);
    const files = this.#inputs.map(
      (input, index) => new GivenFile(input, this.formats[index] ?? "plain", this.#isRead(input, plan)),
    );
    const manifest: Manifest = {
      jobId: job.jobId,
      clientKey: job.clientKey,
      request: job.request,
      semanticsVersion: SEMANTICS_VERSION,
      nowMs: this.#nowMs,
      planner: this.#node,
      planDigest: digestOf(`plan ${plansMade++}`),
      spanLevel: wholeJobSpan(files.map(({ scanSize }) => scanSize)),
      files,
    };
    // It stays in this process: nobody compares it with another one.
    manifestDigest(manifest, digestOf(job.jobId, manifest.planDigest));
    done(manifest);
  }

  queryPlanOf(manifest: Manifest): QueryPlan {
    return this.compile(manifest.request);
  }

  /** Whoever asked begins anew: the pool and standard input must, too. */
  widen(): undefined {
    return undefined;
  }

  /** The same: see {@link takePart}. */
  proceed(): undefined {
    return undefined;
  }

  /** The plan of the one query, compiled once. Throws a QueryError. */
  compile(request: TimeRange): QueryPlan {
    this.#plan ??= this.#compileThroughout(request);
    return this.#plan;
  }

  /** Looks for columns further down in the files if the query names one that their first lines lack. */
  #compileThroughout(request: TimeRange): QueryPlan {
    if (showsAllColumns(request.sql)) {
      this.findChanges();
      const mostBytes = LOOKED_THROUGH_BYTES / this.#inputs.length;
      this.#addColumns((input, format) => formatWithColumns(input, format, mostBytes));
    }
    while (true) {
      try {
        return this.#compileOnce(request);
      } catch (error) {
        const isUnknown = error instanceof QueryError && error.code === "unknown-column";
        if (!isUnknown || !(this.findChanges() || this.#findColumn(error.column))) throw error;
      }
    }
  }

  /** Looks through the files for lines that have a column; false if none has it. */
  #findColumn(name: string | undefined): boolean {
    return name !== undefined && this.#addColumns((input, format) => formatWithColumn(input, format, name));
  }

  /** False if no format has more columns than before. */
  #addColumns(add: (input: InputFile, format: string) => string): boolean {
    if (!this.#areTypesGuessed) return false;
    const formats = this.#inputs.map((input, index) => add(input, this.#formats[index] ?? "plain"));
    if (formats.every((format, index) => format === this.#formats[index])) return false;
    this.#setFormats(this.#ofEachGroup(formats, unifyTypes));
    return true;
  }

  #compileOnce(request: TimeRange): QueryPlan {
    const fields = { ...this.fieldsOfInputs(), ...this.#fieldsOfSources() };
    return answeredTogether([request.sql, ...this.#also].map((sql) => this.#compileAlone({ ...request, sql }, fields)));
  }

  #compileAlone(request: TimeRange, fields: FieldsOfFiles & Pick<CompileOptions, "fieldsOf">): QueryPlan {
    return compileQuery(request.sql, {
      nowMs: this.#nowMs,
      parts: this.#parts,
      lookups: this.#lookups,
      ...fields,
      ...(request.sinceMs === undefined ? {} : { sinceMs: request.sinceMs }),
      ...(request.untilMs === undefined ? {} : { untilMs: request.untilMs }),
      ...(request.timeZone === undefined ? {} : { timeZone: request.timeZone }),
    });
  }

  #fieldsOfSources(): Pick<CompileOptions, "fieldsOf"> {
    if (this.#sources === undefined) return {};
    const fieldsOf = [...this.#sources].map(([from, paths]) => [from, this.fieldsOfInputs(paths)] as const);
    return { fieldsOf: new Map(fieldsOf) };
  }

  /** `paths`: of the files that count; all if absent. */
  fieldsOfInputs(paths?: ReadonlySet<string>): ReturnType<typeof fieldsOfFiles> {
    // Thousands of files have few formats: one file stands for all of a format, and another one for those without lines.
    const told = new Map<string, TextOfFormat>();
    const empty = new Map<string, TextOfFormat>();
    for (const [index, input] of this.#inputs.entries()) {
      const format = this.#formats[index] ?? "plain";
      const known = isEmptyInput(input) ? empty : told;
      if (!known.has(format) && paths?.has(input.path) !== false) known.set(format, textOfInput(input, format));
    }
    return fieldsOfFiles([...told.values(), ...empty.values()]);
  }
}
