/** Finds the formats of the sampled lines that a file's main format does not account for. See mixed-formats.ts. */

import { canonicalValue, RECORD_TIME } from "../canonical/canonical-fields.js";
import type { Format } from "../format.js";
import { rankOf, recordsAmong } from "../format-fit.js";
import { formatByName, linesInside, shortName } from "../formats.js";
import { readLine, runFieldProgram } from "../interpreter/field-program.js";
import { canMix, isSyslog, MAX_OTHER_FORMATS, mixedText, supplyOf } from "../mixed-formats.js";
import { isPlain, PLAIN, plainText } from "../plain.js";
import { beginsRecord, hasShape } from "../record-shapes.js";
import { latin1Of } from "../records/column-types.js";
import { isWrapper, wrappedText } from "../wrappers.js";
import { lineFormats } from "./detect-lines.js";
import { CLOCK, inferPlain, inferTimed } from "./infer-plain.js";
import { isIndented, type SampleLines, withoutRemarks } from "./sample-lines.js";

type Lines = readonly Uint8Array[];

/** Returns the format string with `or(…)` inside its wrappers, if the sample has records of other formats. */
export function withOtherFormats(text: string, { judged, referenceMs }: SampleLines, isInSyslog = false): string {
  const wrapped = wrappedText(text);
  if (wrapped !== undefined && isWrapper(wrapped.outer)) {
    const { outer, inner } = wrapped;
    const lines = withoutRemarks(linesInside(outer, judged));
    return `${outer}:${withOtherFormats(inner, sampleOf(lines, referenceMs), /^(?:syslog|journal)/.test(outer))}`;
  }
  const main = formatByName(text);
  if (!canMix(main) || /^(?:w3c|zeek|vpcflow)$/.test(shortName(text))) return text;
  const lines = otherLines(main, judged);
  const hasBanner = main.begins !== undefined && !isSyslog(main) && isBanner(judged[0], main.begins);
  if (lines.length === 0 && !hasBanner) return text;
  const { formats, rest } = formatsOf(lines, referenceMs);
  if (supplyOf(main) === "details") {
    const all = [...formats, ...(isPlain(main) ? otherLayouts(main, rest, referenceMs) : [])];
    return all.length === 0 ? text : mixedText(all, text);
  }
  const inferred = inferPlain(sampleOf(rest, referenceMs));
  const last = inferred === PLAIN.name ? plainText({ level: "marked" }) : inferred;
  // A damaged line does not make a file mixed. In syslog, every line is a record of some program.
  const isMixed =
    isInSyslog ||
    hasBanner ||
    formats.some((format) => format !== "timed") ||
    [...formats, last].some((format) => lines.some((line) => isRecord(formatByName(format), line, main)));
  return isMixed ? mixedText([...formats, last], text) : text;
}

/** Returns up to two more formats for the lines in which a plain format finds no time. */
function otherLayouts(main: Format, lines: Lines, referenceMs: number, count = 2): readonly string[] {
  const untimed = lines.filter(
    (line) => typeof runFieldProgram(main, line, EVIDENCE)?.values.get(RECORD_TIME) !== "bigint",
  );
  const text = count === 0 ? undefined : inferTimed(sampleOf(untimed, referenceMs));
  return text === undefined ? [] : [text, ...otherLayouts(formatByName(text), untimed, referenceMs, count - 1)];
}

const sampleOf = (lines: Lines, referenceMs: number): SampleLines => ({ head: lines, judged: lines, referenceMs });

/** A record's timestamp is within this many bytes. */
const HEADER_BYTES = 64;

/** Returns the texts that may be records of another format. */
function otherLines(main: Format, lines: Lines): Lines {
  if (isSyslog(main)) return withoutRemarks(linesInside(main.name, lines));
  const { begins, required } = main;
  const isJson = required[0]?.kind === "json";
  return lines.filter((line) => {
    if (isIndented(line) || (isJson && line[0] === 0x7b)) return false;
    const continues = begins !== undefined && !beginsRecord(line, begins);
    if (continues && !CLOCK.test(latin1Of(line.subarray(0, HEADER_BYTES)))) return false;
    return isPlain(main) || readLine(main, line) === "unparsed";
  });
}

const EVIDENCE = new Set(["_time", "_level"].map(canonicalValue));

/** Counts how many of a time and a level the format finds in a line. */
function foundIn(format: Format, line: Uint8Array): number {
  const values = runFieldProgram(format, line, EVIDENCE)?.values;
  return [...EVIDENCE].filter((name) => (values?.get(name) ?? null) !== null).length;
}

/** Whether a line has a level and at least a time of day, or a timestamp and another start than the main format's lines. */
function isRecord(format: Format, line: Uint8Array, { begins }: Format): boolean {
  const isForeign = begins !== undefined && (!hasShape(line, begins) || /^[A-Z][a-z]+: /.test(latin1Of(line)));
  return foundIn(format, line) >= (isForeign || /^\[?\d\d:\d\d:/.test(latin1Of(line)) ? 1 : 2);
}

/** Whether a file's first line is a sentence, as opposed to a record or the rest of a truncated one. */
const isBanner = (line: Uint8Array | undefined, begins: readonly string[]): boolean =>
  line !== undefined && !hasShape(line, begins) && /^(?!Caused by)[A-Z][A-Za-z]+ \S+ /.test(latin1Of(line));

/** Repeatedly chooses the format that finds a time or a level in the most remaining lines. */
function formatsOf(lines: Lines, referenceMs: number): { readonly formats: readonly string[]; readonly rest: Lines } {
  const formats: string[] = [];
  const candidates = [...new Set(lineFormats(sampleOf(lines, referenceMs)))].flatMap((text) => {
    const format = formatByName(text);
    const records = recordsAmong(format, lines).filter((line) => foundIn(format, line) > 0);
    return records.length > 0 && canMix(format) ? { text, format, records } : [];
  });
  let rest = lines;
  while (formats.length < MAX_OTHER_FORMATS - 2) {
    const open = new Set(rest);
    const scores = candidates.map(
      ({ format, records }) => rankOf(format) * records.filter((line) => open.has(line)).length,
    );
    const best = Math.max(0, ...scores);
    const chosen = best > 0 ? candidates[scores.indexOf(best)] : undefined;
    if (chosen === undefined) break;
    formats.push(chosen.text);
    rest = rest.filter((line) => readLine(chosen.format, line) === "unparsed");
  }
  // A general format may also parse the lines of a specific one, so it is tried later.
  return { formats: formats.toSorted((left, right) => rankOf(formatByName(right)) - rankOf(formatByName(left))), rest };
}
