/** Stores the columns of one log's blocks in advance. It runs ordinary scans, so only a query's own parser produces columns. */

import { sqlName } from "../../base/sql-text.js";
import { BLOCK_LEAVES, type ByteReader, type Kernels } from "../../engine/front/bytes.js";
import { COMMON_FIELDS, formatByName, withCanonicalFields } from "../../engine/front/formats.js";
import { QueryError } from "../../engine/front/sql.js";
import type { MapPlan } from "../../engine/plan.js";
import { ThreadAccumulator } from "../../executor/scanning.js";
import { compileStage } from "../../planner/compile-stage.js";
import type { ColumnPlace } from "../../ports/executor.js";
import { COLUMN_LIMITS, ColumnFiles, ESSENTIAL_COLUMNS } from "../../sources/kept/column-files.js";

/** Further fields are left to the queries that read them. */
const MAX_FIELDS = 48;
/** A search reads these for its matches. It can skip a leaf only if their failures have been counted. */
const SEARCHED = [...ESSENTIAL_COLUMNS, "_message"];

export class BlockBuilder {
  readonly #accumulators: ThreadAccumulator;
  readonly #format: string;
  readonly #limits: typeof COLUMN_LIMITS;
  readonly #fields: readonly string[];
  /** The fields that did not fit in an earlier block, and are left out of later ones. */
  readonly #omitted = new Set(["_offset"]);
  /** The fields that had malformed values or findings in an earlier block. */
  readonly #failing = new Set<string>();
  readonly #plans = new Map<string, MapPlan | undefined>();

  /** Takes over the memory of `kernels`. Throws a FormatError. */
  constructor(kernels: Kernels, format: string, limits = COLUMN_LIMITS) {
    const { fields, timedLines } = withCanonicalFields(formatByName(format));
    const own = fields.filter(
      ({ name, isHidden }) => isHidden !== true && !COMMON_FIELDS.some((one) => one.name === name),
    );
    const names = [...new Set([...SEARCHED, ...own.map(({ name }) => name)])];
    this.#accumulators = new ThreadAccumulator(kernels);
    this.#format = format;
    this.#limits = limits;
    this.#fields = names.filter((name) => name !== "_time" || timedLines === undefined).slice(0, MAX_FIELDS);
  }

  /** Builds the block at `start` of a text with `scanSize` bytes. Throws like a scan. */
  build({ read }: Pick<ByteReader, "read">, place: ColumnPlace, start: number, scanSize: number): void {
    const reader = { read, close: () => undefined, columns: new ColumnFiles(place, this.#limits, this.#omitted) };
    const end = Math.min(scanSize, start + BLOCK_LEAVES * this.#limits.leafBytes);
    /** Returns whether the fields have no failures. */
    const scan = (fields: readonly string[], from = "logs"): boolean => {
      const plan = this.#planOf(fields, from);
      if (plan === undefined) return false;
      const accumulator = this.#accumulators.begin(plan);
      accumulator.scan(reader, { start, end, scanSize, format: this.#format, fileName: "", nodeName: null });
      const { malformedFields, findings, dropped } = accumulator.counters;
      return malformedFields === 0 && findings === undefined && dropped === undefined;
    };
    // A count of failures holds only for the fields that were read together, so the failing ones are scanned separately.
    const bisect = (fields: readonly string[]): void => {
      if (scan(fields)) return;
      const half = fields.length >> 1;
      if (half > 0) for (const some of [fields.slice(0, half), fields.slice(half)]) bisect(some);
      else for (const name of fields) this.#failing.add(name);
    };
    if (!reader.columns.accepts(start)) return;
    const failing = [...this.#failing];
    const wanted = this.#fields.filter((name) => SEARCHED.includes(name) || !this.#omitted.has(name));
    bisect(wanted.filter((name) => !failing.includes(name)));
    for (const name of failing) if (SEARCHED.includes(name)) scan([name]);
    // These formats parse more lines for a search, which therefore has blocks of its own.
    if (formatByName(this.#format).others?.supply === "records") scan(SEARCHED, "records()");
  }

  /** Returns a plan that parses the fields and selects no row, or undefined if a query cannot name them. */
  #planOf(fields: readonly string[], from: string): MapPlan | undefined {
    const sql = `SELECT ${fields.map((name) => `count(${sqlName(name)})`).join()} FROM ${from} WHERE _offset < 0`;
    if (this.#plans.has(sql)) return this.#plans.get(sql);
    this.#plans.set(sql, undefined);
    try {
      const { plan } = compileStage({
        request: { sql },
        nowMs: 0,
        formats: [this.#format],
        traitsOf: () => ({ name: "", isEmpty: false, hasUnlistedKeys: false }),
        filesByFrom: undefined,
        lookups: new Map(),
        results: new Map(),
      });
      this.#plans.set(sql, plan.map);
    } catch (error) {
      if (!(error instanceof QueryError)) throw error;
    }
    return this.#plans.get(sql);
  }
}
