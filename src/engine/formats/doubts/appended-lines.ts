/** Checks the lines that were appended to a file against the format that was detected before them. */

import { isUtf8 } from "node:buffer";
import { DAY_MS } from "../../../base/time-units.js";
import { canonicalValue, RECORD_TIME } from "../canonical/canonical-fields.js";
import { hasMessageCode } from "../canonical/message-codes.js";
import { directiveOf } from "../definitions/changing-format.js";
import { formatByName } from "../definitions/formats.js";
import { hasBareRequest } from "../definitions/plain.js";
import { edgeTimeMs, isYearless } from "../inference/file-times.js";
import { mayBeVersions } from "../inference/identifiers.js";
import { columnsInLines, keyedSpecOf } from "../inference/record-keys.js";
import { isInferred } from "../inference/unify-types.js";
import { LineClass } from "../lines/classify-line.js";
import { cleanupOf } from "../lines/clean-text.js";
import { splitLines } from "../lines/lines.js";
import type { FormatSample } from "../lines/sample-lines.js";
import type { Format } from "../model/format.js";
import { widerType } from "../model/guessed-types.js";
import { runFieldProgram } from "../parsing/parse-line.js";
import { hasSecondLevel, headerOf } from "./doubts.js";

const [LEVEL, MESSAGE] = [canonicalValue("_level"), canonicalValue("_message")];
const NAMES: ReadonlySet<string> = new Set([RECORD_TIME, LEVEL, MESSAGE]);
/** Only the last lines are parsed, so that the cost does not depend on how fast a log grows. */
const PARSED_LINES = 16;

/** Turns `[main] 2026` into `[a]`, and `2026-03-02` into `0-0`. */
const shapeOf = (header: string): string =>
  header
    .replace(/[A-Za-z\x80-\xff]+/g, "a")
    .replace(/\d+/g, "0")
    .replace(/\s+/g, " ")
    .slice(0, 3);

function problemsOfLine(format: Format, line: Uint8Array): readonly string[] {
  const [parsed, look] = [runFieldProgram(format, line, NAMES), new LineClass(line)];
  if (parsed === undefined) return [`unparsed ${shapeOf(look.start)}`];
  const [level = "", message = ""] = [LEVEL, MESSAGE].map((name) => headerOf(parsed.values.get(name)));
  const searchesLevel = format.derivations.some(({ kind }) => kind === "level-within");
  const problems = {
    partial: !parsed.isWhole || parsed.malformed > 0,
    "no level": level === "" && look.mayBeProblem,
    "two levels": searchesLevel && hasSecondLevel({ level, header: headerOf(line), message }),
    "message code": hasMessageCode(line),
    request: format.isPlain === true && hasBareRequest(line),
  };
  const found = Object.entries(problems).flatMap(([problem, isFound]) => (isFound ? problem : []));
  return typeof parsed.values.get(RECORD_TIME) === "bigint" ? found : [...found, `no time ${shapeOf(look.start)}`];
}

/**
 * Names each way in which the format does not fully read the whole lines of `text`, as in `unparsed [a]` or `not UTF-8`. The same
 * problem has the same name in other lines.
 */
export function problemsOfLines(format: string, text: Uint8Array): ReadonlySet<string> {
  const lines = splitLines(text).filter(({ length }) => length > 0);
  return new Set([
    ...(isUtf8(text) ? cleanupOf([text]) : ["not UTF-8"]),
    ...lines.slice(-PARSED_LINES).flatMap((line) => problemsOfLine(formatByName(format), line)),
  ]);
}

/** Whether the columns that a format has inferred from a file's start, and their types, also fit these lines of that start. */
export function fitsColumns(format: string, text: Uint8Array): boolean {
  const spec = keyedSpecOf(format);
  if (directiveOf(format) !== undefined) return false;
  if (spec === undefined) return !isInferred(format);
  const columns = new Map(spec.columns.map((column) => [JSON.stringify(column.path), column]));
  return columnsInLines(format, splitLines(text)).every(({ path, type }) => {
    const column = columns.get(JSON.stringify(path));
    return column !== undefined && !mayBeVersions(spec.kind, column) && widerType(column.type, type) === column.type;
  });
}

/** Returns the days from which detection derives the year and the zone of a format, or an empty string if it has neither. */
export function daysOf(format: string, sample: FormatSample): string {
  if (!isYearless(format) && formatByName(format).zone === undefined) return "";
  const lastMs = edgeTimeMs(formatByName(format), sample, "last") ?? 0;
  return [sample.referenceMs, lastMs].map((ms) => Math.floor(ms / DAY_MS)).join();
}
