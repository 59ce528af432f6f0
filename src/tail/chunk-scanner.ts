/** Runs a search over chunks of one format. It is planned and scanned like any other query. */

import { sqlName } from "../base/sql-text.js";
import { type ByteReader, Kernels } from "../engine/front/bytes.js";
import { answerOf } from "../engine/front/execution.js";
import { directiveOf, fieldSetsOf, formatFrom, hasUnlistedKeys } from "../engine/front/formats.js";
import {
  type LogRecord,
  RECORD_COLUMNS,
  recordOf,
  type Search,
  SearchCompiler,
  type SearchScope,
  valueColumns,
} from "../engine/front/search.js";
import { QueryError } from "../engine/front/sql.js";
import type { QueryPlan } from "../engine/plan.js";
import { ThreadAccumulator } from "../executor/scanning.js";
import { containerOf } from "../job/containers.js";
import { segmentsOf } from "../job/format-segments.js";
import type { FilePod } from "../job/pods.js";
import { queryErrorOf } from "../job/query-error-details.js";
import { inMemory, type ResultTable } from "../job/result.js";
import { mayHaveEmbeddedFields } from "../planner/columns/embedded-search.js";
import { type QueryState, singleLogState, widenFormats } from "../planner/columns/query-state.js";
import { compileStage, resumeAfter } from "../planner/compile-stage.js";
import { addressSpaceLimitBytes } from "../runtime/address-space.js";
import { findDirectives } from "../sources/sampling/find-directives.js";

/** Complete records of a log. */
export interface Chunk {
  readonly bytes: Buffer;
  /** The offset of the first byte in the log. */
  readonly offset: number;
  /** The values of `_file` and `_node`. */
  readonly file: string;
  readonly node: string | null;
  /** The value of `_zone`. Absent for NULL. */
  readonly zone?: string | undefined;
  /** See `ManifestFile.pod`. */
  readonly pod?: FilePod | undefined;
  /** Returns up to `length` bytes that precede the chunk. A crash gets its time from them. */
  readonly readBefore?: ((length: number) => Uint8Array) | undefined;
  /** What `node:` means in this chunk. The default is a local log without a machine. */
  readonly scope?: Pick<SearchScope, "hasNodes" | "machine">;
}

/** All scanners of a thread share these, of which the last was used most recently. Each has kernels of its own. */
let accumulators: readonly ThreadAccumulator[] = [];
/** Logs of different formats take turns, and preparing a plan costs more than scanning a few lines. */
const MAX_ACCUMULATORS = 4;
/** One if the address space is limited, because each reserves gigabytes of it. */
let maxAccumulators: number | undefined;
/** Each plan touches other pages of the kernels' memory, which never shrinks, so the kernels are replaced after this many scans. */
const SCANS_PER_KERNELS = 5_000;
let scanCount = 0;

/** Lets the memory of the kernels be collected. The next scan gets new ones. */
export function releaseKernels(): void {
  accumulators = [];
}

function accumulatorFor({ map }: QueryPlan): ThreadAccumulator {
  maxAccumulators ??= Number.isFinite(addressSpaceLimitBytes()) ? 1 : MAX_ACCUMULATORS;
  const chosen =
    accumulators.find((one) => one.isPreparedFor(map)) ??
    accumulators.at(-maxAccumulators) ??
    new ThreadAccumulator(Kernels.instantiate());
  accumulators = [...accumulators.filter((one) => one !== chosen), chosen];
  return chosen;
}

export class ChunkScanner {
  readonly #search: Search;
  /** The value of `--format`. */
  readonly #requested: string | undefined;
  /** The columns for `LogRecord.values`. */
  readonly #columns: readonly string[];
  readonly #isExcerpt: boolean;
  #format = "plain";
  /** Set once no other chunk of the format can change it. While a name is unknown, any chunk may have that field. */
  #plan: QueryPlan | undefined;
  /** What `#plan` was compiled for. The machine changes when files appear in other directories, and the pod with its labels. */
  #origin: Pick<Chunk, "file" | "pod" | "scope"> = { file: "" };
  /** The compiler of the latest chunk's plan. */
  compiler: SearchCompiler | undefined;

  /** With `hasAllColumns`, it is an error if a computed field reads a column that a chunk lacks. */
  constructor(
    search: Search,
    requestedFormat: string | undefined,
    columns: readonly string[] = [],
    { hasAllColumns = false } = {},
  ) {
    this.#isExcerpt = !hasAllColumns;
    this.#columns = columns;
    this.#search = search;
    this.#requested = requestedFormat;
  }

  /** The format of the next chunk. */
  get format(): string {
    return this.#format;
  }

  /** `before` reads the text that precedes the next chunk, which may have directives. */
  useFormat(format: string, before?: Pick<ByteReader, "read">): void {
    this.#setFormat(before === undefined ? format : lastOf(withDirectives(format, before)));
  }

  /** Returns the matches in file order. Throws a QueryError if the search does not fit the format's types. */
  match(chunk: Chunk): readonly LogRecord[] {
    const format = withDirectives(this.#format, readerOf(chunk.bytes));
    if (format !== this.#format) this.#setFormat(format);
    let table = this.#run(chunk);
    const widened = widenFormats(this.#stateOf(""), [null], table.counters.findings ?? [])?.[0];
    if (widened !== undefined) table = this.#runWidened(chunk, widened) ?? table;
    this.#setFormat(lastOf(this.#format));
    return table.rows.map((row) => {
      const record = recordOf(row);
      return { ...record, offset: chunk.offset + record.offset };
    });
  }

  /** Returns undefined if the search does not fit the wider types. The odd values then stay NULL. */
  #runWidened(chunk: Chunk, widened: string): ResultTable | undefined {
    const narrow = this.#format;
    try {
      this.#setFormat(widened);
      return this.#run(chunk);
    } catch (error) {
      if (!(error instanceof QueryError)) throw error;
      this.#setFormat(narrow);
      return undefined;
    }
  }

  #run(chunk: Chunk): ResultTable {
    const { file, pod, scope } = chunk;
    if (scope?.machine !== this.#origin.scope?.machine || pod !== this.#origin.pod) this.#plan = undefined;
    this.#origin = { file, pod, ...(scope && { scope }) };
    const plan = this.#plan ?? this.#compile(chunk);
    return scan(plan, this.#format, chunk);
  }

  /** Searches the chunk for the keys that the format lacks. A name that is not a field is searched for as text. */
  #compile(chunk: Chunk): QueryPlan {
    const compiler = new SearchCompiler([this.#search], { hasNodes: false, ...chunk.scope });
    this.compiler = compiler;
    const present = new Set(this.#columns);
    const values = (): string =>
      valueColumns(this.#columns.map((name) => (present.has(name) ? sqlName(name) : "NULL")));
    const start = (): QueryState => this.#stateOf(compiler.predicate(this.#search), values());
    for (let state = start(); ; ) {
      try {
        const stage = compileStage(state);
        if (stage.plan.part === undefined) {
          const mayGainNames = state.traitsOf(0).hasUnlistedKeys || mayHaveEmbeddedFields(state, null);
          // A probe without a match may have been for a column of a computed field, or for a key named like a container's column.
          const hasAllInputs =
            state.results.size === 0 ||
            (fieldSetsOf(this.#requested).length === 0 && containerOf(chunk.pod) === undefined);
          const hasAllNames =
            hasAllInputs && compiler.unknownNames.length === 0 && this.#columns.every((name) => present.has(name));
          if (hasAllNames || !mayGainNames) this.#plan = stage.plan;
          return stage.plan;
        }
        const next = resumeAfter(state, stage, scan(stage.plan, this.#format, chunk));
        if ("formats" in next) this.#setFormat(next.formats[0] ?? this.#format);
        const { results } = state;
        state =
          "result" in next ? { ...state, results: new Map(results).set(stage.plan.part ?? 0, next.result) } : start();
      } catch (error) {
        if (!compiler.recover(error) && !present.delete(queryErrorOf(error)?.column ?? "")) throw error;
        state = start();
      }
    }
  }

  #stateOf(predicate: string, values = ""): QueryState {
    const format = this.#requested;
    const { file: name, pod } = this.#origin;
    const traits = { name, pod, hasUnlistedKeys: hasUnlistedKeys(this.#format, false) };
    const sql = `SELECT ${RECORD_COLUMNS}${values} FROM records() WHERE ${predicate}`;
    const request = { sql, ...(format && { format }) };
    return { ...singleLogState(request, this.#format, traits, Date.now()), isExcerpt: this.#isExcerpt };
  }

  #setFormat(format: string): void {
    if (format !== this.#format) this.#plan = undefined;
    this.#format = format;
  }
}

/** Scans a chunk as if it were a whole file, so that each of its lines is in exactly one record. */
export function scan(
  plan: QueryPlan,
  format: string,
  { bytes, file, node, zone, pod, readBefore }: Chunk,
): ResultTable {
  scanCount += 1;
  if (scanCount % SCANS_PER_KERNELS === 0) releaseKernels();
  const accumulator = accumulatorFor(plan).begin(plan.map);
  const range = { start: 0, end: bytes.length, scanSize: bytes.length, format, fileName: file, nodeName: node };
  accumulator.scan(readerOf(bytes), { ...range, nodeZone: zone, pod, readBefore });
  const table = inMemory(answerOf(plan, accumulator).table);
  const also = plan.also?.flatMap((other, index) =>
    accumulator.foundBy([index]).map((found) => inMemory(answerOf(other, found).table)),
  );
  return also === undefined ? table : { ...table, also };
}

export const readerOf = (bytes: Buffer): ByteReader => ({
  read: (target, position) => bytes.copy(target, 0, Math.min(position, bytes.length)),
  close: () => undefined,
});

/** Applies the directives in the text, such as `#Fields:`. */
export function withDirectives(format: string, text: Pick<ByteReader, "read">): string {
  const directive = directiveOf(format);
  if (directive === undefined) return format;
  // `formatFrom` assumes that a directive at offset 0 is already part of the format.
  const directives = findDirectives(text, directive);
  const [first] = directives;
  const opening = first?.start === 0 ? lastOf(formatFrom(format, [{ ...first, start: 1 }])) : format;
  return formatFrom(opening, directives);
}

export const lastOf = (format: string): string => segmentsOf(format).at(-1)?.format ?? format;
