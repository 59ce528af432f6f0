/**
 * Rules out formats by the text that their lines must contain. Detection tries about a hundred formats on every file,
 * and searching for a substring is much faster than running a field program.
 */

import { getOrCreate } from "../../../base/get-or-create.js";
import { shapeFilter } from "../lines/line-kinds.js";
import { sampleCache } from "../lines/sample-cache.js";
import { GIVE_UP_LINES, spread } from "../lines/sample-lines.js";
import type { FieldOperation, Format } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";

type Lines = readonly Uint8Array[];

/** Returns the texts that an operation consumes whenever it accepts or ignores a line, in order. */
function requiredTexts(operation: FieldOperation): readonly string[] {
  switch (operation.kind) {
    case "literal":
      return [operation.text];
    case "until":
    case "value":
    case "integer":
      return operation.mayEnd === true ? [] : [operation.delimiter];
    case "access-head":
      return ["["];
    case "json":
      return ["{"];
    case "quoted":
      return ['"', '"'];
    case "csv": {
      const { delimiter, columns, header, others = [] } = operation;
      const ignored = [header, ...others].filter((line) => line !== "");
      const count = Math.min(columns.length, ...ignored.map((line) => line.split(delimiter).length));
      return Array.from({ length: count - 1 }, () => delimiter);
    }
    default:
      return [];
  }
}

/** After one of these, the program reads other text than the line's, or may ignore the line instead of rejecting it. */
const LAST_OPERATIONS: ReadonlySet<FieldOperation["kind"]> = new Set(["enter", "not", "header"]);

const knownNeedles = new WeakMap<Format, readonly string[]>();

/** Returns the strings that every line of a format contains, in this order. */
function needlesOf(format: Format): readonly string[] {
  return getOrCreate(knownNeedles, format, () => {
    const { required, cleanup, others } = format;
    const last = required.findIndex(({ kind }) => LAST_OPERATIONS.has(kind));
    const operations =
      cleanup === undefined && others === undefined ? required.slice(0, last < 0 ? undefined : last) : [];
    return operations.flatMap(requiredTexts);
  });
}

const knownTexts = sampleCache<Uint8Array, string>();

const textOf = (line: Uint8Array): string => getOrCreate(knownTexts.entries, line, latin1Of);

function hasNeedles(text: string, needles: readonly string[]): boolean {
  let cursor = 0;
  for (const needle of needles) {
    const found = text.indexOf(needle, cursor);
    if (found < 0) return text === "";
    cursor = found + needle.length;
  }
  return true;
}

/** Returns false only if the line is certain to be unparsed in this format. */
export function mayParse(format: Format, line: Uint8Array): boolean {
  const needles = needlesOf(format);
  return needles.length === 0 || hasNeedles(textOf(line), needles);
}

const knownProbes = sampleCache<Lines, { readonly probes: Lines; readonly texts: readonly string[] }>();

/** Returns those of {@link GIVE_UP_LINES} lines from all over `lines` that the format may parse. */
export function probesFor(format: Format, lines: Lines): Lines {
  if (lines.length === 0) return lines;
  const { probes, texts } = getOrCreate(knownProbes.entries, lines, () => {
    const chosen = spread(lines, GIVE_UP_LINES);
    return { probes: chosen, texts: chosen.map(textOf) };
  });
  const needles = needlesOf(format);
  return probes.filter((_, index) => hasNeedles(texts[index] ?? "", needles));
}

const knownWholes = sampleCache<Lines, string>();

/** For a table, returns false only if none of its records can parse, however the lines are joined. */
export function mayHaveRecords(format: Format, lines: Lines): boolean {
  if (format.required[0]?.kind !== "csv" || lines.some(({ length }) => length === 0)) return true;
  const whole = getOrCreate(knownWholes.entries, lines, () => lines.map(textOf).join("\n"));
  return hasNeedles(whole, needlesOf(format));
}

const knownFilters = sampleCache<Lines, ReturnType<typeof shapeFilter>>();

/** Returns the lines that have one of a format's start shapes, or all of them if it has none. */
export function recordStarts({ startShapes }: Format, lines: Lines): Lines {
  if (startShapes === undefined) return lines;
  const starts = getOrCreate(knownFilters.entries, lines, shapeFilter)(startShapes);
  return starts.length === lines.length ? lines : starts;
}
