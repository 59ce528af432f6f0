/** Derives the byte ranges of a file that a filter on `_file`, `_node` and `_offset` can match. */

import type { Arrival } from "../job/arrivals.js";
import type { BundledFile } from "../job/bundled-files.js";
import { intersect, union } from "../job/byte-ranges.js";
import type { ScanMask } from "../job/masks.js";
import type { FilePod } from "../job/pods.js";
import type { ByteRange } from "../job/tree.js";
import { RECORD_OFFSET } from "./formats/canonical/canonical-fields.js";
import { adaptiveFormat } from "./formats/definitions/adaptive-formats.js";
import { directiveOf } from "./formats/definitions/changing-format.js";
import { MAX_PARTIAL_BYTES } from "./formats/lines/nul-runs.js";
import type { CallExpression, Expression } from "./plan.js";

export { filtersByPath, mayHaveRows } from "./file-filter.js";

/** The values of `_file` and `_node`. */
export interface FileOrigin {
  readonly fileName: string;
  readonly nodeName: string | null;
  /** Set if the file is a bundle. In order, without gaps. */
  readonly bundled?: readonly BundledFile[];
}

/** What a scan knows about the file of a range. */
export interface ScannedFile extends FileOrigin {
  readonly format: string;
  /** Applies to the text before anything reads it. */
  readonly mask?: ScanMask | undefined;
  /** The size of a Parquet file on a node. Its zone map counts these bytes, because it serves queries of any columns. */
  readonly zoneBytes?: number;
  /** Value of `_zone`. Absent for NULL. */
  readonly nodeZone?: string | undefined;
  /** Supplies the pod fields. */
  readonly pod?: FilePod | undefined;
  /** See `ManifestFile.grewAtMs`. */
  readonly grewAtMs?: number | undefined;
  /** See `ManifestFile.arrivals`. */
  readonly arrivals?: readonly Arrival[] | undefined;
  /** See `ManifestFile.clauses`. */
  readonly clauses?: readonly string[] | undefined;
}

type FilePart = FileOrigin & Pick<ScannedFile, "format"> & ByteRange;

const END = Number.POSITIVE_INFINITY;
const EVERYTHING: readonly ByteRange[] = [{ start: 0, end: END }];
/** Ranges start at a page, so that the first one includes a byte order mark. */
const PAGE_BYTES = 4096;

/** Reading a smaller gap is cheaper than skipping it. */
const MIN_GAP_BYTES = 64 * 1024;

/** Whether a scan may join lines that have a header each. It then starts to read far before its range. */
export function joinsLines(format: string): boolean {
  const { joins, traceJoin } = adaptiveFormat(format);
  return (joins ?? traceJoin) !== undefined;
}

/** Returns sorted, disjoint ranges. Every record of the given range that passes the filter starts in one of them. */
export function matchingRanges(filter: Expression | null, origin: FilePart): readonly ByteRange[] {
  if (filter?.kind !== "call") return EVERYTHING;
  if (origin.bundled !== undefined) {
    const { bundled, ...file } = origin;
    // No file has this name, so a filter that it passes selects no files by name.
    const mayMatch = (fileName: string): boolean =>
      matchingRanges(filter, { ...file, fileName, start: 0, end: END }).length > 0;
    return mayMatch("") ? EVERYTHING : union(bundled.filter(({ fileName }) => mayMatch(fileName)));
  }
  if (filter.function !== "and" && filter.function !== "or") return rangesOfComparison(filter, origin);
  const operands = filter.arguments.map((operand) => matchingRanges(operand, origin));
  return filter.function === "and" ? operands.reduce(intersect) : union(operands.flat());
}

function rangesOfComparison(call: CallExpression, origin: FilePart): readonly ByteRange[] {
  const [column, constant] = call.arguments;
  if (call.function === "ne") return isFileListed({ ...call, function: "eq" }, origin) ? [] : EVERYTHING;
  if (call.function === "not") return column?.kind === "call" && isFileListed(column, origin) ? [] : EVERYTHING;
  if (constant?.kind !== "literal" || constant.value === null) return EVERYTHING;
  if (column?.kind === "field" && ["eq", "in"].includes(call.function) && ["_file", "_node"].includes(column.name)) {
    const value = column.name === "_file" ? origin.fileName : origin.nodeName;
    const mayEqual = (other: Expression): boolean => other.kind !== "literal" || other.value === value;
    return call.arguments.slice(1).some(mayEqual) ? EVERYTHING : [];
  }
  // A skipped line could change the columns of the lines after it.
  if (directiveOf(origin.format) !== undefined) return EVERYTHING;
  if (column?.kind === "call" && column.function === "mod" && call.function === "lt")
    return periodicRanges(column, integerOf(constant), origin);
  const offset = integerOf(constant);
  if (!isOffset(column) || offset === undefined) return EVERYTHING;
  const start = ["eq", "ge", "gt"].includes(call.function) ? readingStartOf(offset) : 0;
  return [{ start, end: ["eq", "le", "lt"].includes(call.function) ? offset + 1 : END }];
}

/** Returns the blocks of `_offset % period < length`. The call is `_offset % period`. */
function periodicRanges(
  { arguments: [column, divisor] }: CallExpression,
  length: number | undefined,
  { start, end }: ByteRange,
): readonly ByteRange[] {
  const period = integerOf(divisor);
  if (!isOffset(column) || period === undefined || length === undefined) return EVERYTHING;
  if (length <= 0 || period - length < MIN_GAP_BYTES || end === END) return EVERYTHING;
  const blocks: ByteRange[] = [];
  for (let offset = start - (start % period); readingStartOf(offset) < end; offset += period)
    blocks.push({ start: readingStartOf(offset), end: offset + length });
  return blocks;
}

/** Whether a condition is `_file = …` or `_file IN (…)`, and holds for the file. */
const isFileListed = (
  { function: test, arguments: [column, ...names] }: CallExpression,
  { fileName }: FileOrigin,
): boolean =>
  ["eq", "in"].includes(test) &&
  column?.kind === "field" &&
  column.name === "_file" &&
  names.some((name) => name.kind === "literal" && name.value === fileName);

const isOffset = (column: Expression | undefined): boolean => column?.kind === "field" && column.name === RECORD_OFFSET;

const integerOf = (expression: Expression | undefined): number | undefined =>
  expression?.kind === "literal" && expression.type === "i64" && expression.value !== null
    ? Number(expression.value)
    : undefined;

/** A record after a partial line is read with that line. */
const readingStartOf = (offset: number): number =>
  Math.floor(Math.max(0, offset - MAX_PARTIAL_BYTES) / PAGE_BYTES) * PAGE_BYTES;
