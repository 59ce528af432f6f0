/** The formats in which a scan reads the records that neither a file's main format nor the others in its sample parse. */

import { lazy } from "../../../base/lazy.js";
import { LABEL_PATTERN, STATUS_LINES } from "../lines/classify-line.js";
import { literal } from "../lines/record-shapes.js";
import type { Format, MessageFormat, StrayFormat } from "../model/format.js";
import { IDENTIFIER } from "../model/traits.js";
import { FORMATS, formatByName } from "./formats.js";
import { canMix, supplyOf } from "./mixed-formats.js";
import { FIND_STATUS, plainFormat, REQUEST_MESSAGES, STATUS_OF_RAILS } from "./plain.js";
import { recordFormat } from "./record-formats.js";

/** The rest of a JSON or logfmt record whose start is lost, as in `vel":"error"}`. */
const TORN = /^[^{]*(?:": ?"|","|"\}|=")/;

/** A line that starts with a brace is a damaged record. */
const withoutObjects = (format: Format): Format => ({
  ...format,
  required: [{ kind: "not", text: "{" }, ...format.required],
});

/** A timestamp that starts later is not in a header. */
export const timedStrayFormat = (): Format =>
  withoutObjects(plainFormat({ time: "iso", reach: 32, level: "marked", needsTime: true }));

/** As in `FATAL: out of memory`, `entrypoint.sh: waiting for the disk` and `[ERROR] KeyError: 7`. */
function labeledFormat(): Format {
  const plain = plainFormat({ level: "marked", needsTime: true });
  return {
    ...plain,
    rejections: { message: TORN },
    required: [{ kind: "match", pattern: `()${LABEL_PATTERN}`, field: "before the label" }, ...plain.required],
  };
}

/** As in `[mysql] 2026/03/02 10:16:30 packets.go:37: unexpected EOF`. */
function labeledTimedFormat(): Format {
  const timed = timedStrayFormat();
  const starts = [LABEL_PATTERN, String.raw`[^ ]+ +\[?\d{4}[-/]`];
  const checks = starts.map((start, at) => ({ kind: "match", pattern: `()${start}`, field: `start ${at}` }) as const);
  return { ...timed, rejections: { message: TORN }, required: [...checks, ...timed.required] };
}

const LABEL_STARTS = ["^", "%", "[", "/", "(node:"];

const HEADER: MessageFormat["evidence"] = ["_time", "_level"];

/** Other logs match some formats by accident, which only a sample can rule out. */
const isDistinctive = (format: Format): boolean =>
  (format.priority ?? "specific") === "specific" &&
  (format.isGeneral ?? format.loose ?? format.isCandidate ?? format.mixing) === undefined;

const hasTime = ({ fields }: Format): boolean => fields.some(({ name }) => name === "time");

const NO_IDENTIFIER = new RegExp(`^(?!${IDENTIFIER.source})`);

/** A single record cannot show that an ordinary word is a name, and not the start of its message. */
const withCertainName = ({ bareName, ...format }: Format): Format =>
  bareName ? { ...format, rejections: { ...format.rejections, [bareName.field]: NO_IDENTIFIER } } : format;

const applicationLogs = lazy(() =>
  FORMATS.flatMap((format): StrayFormat | [] =>
    format.startShapes !== undefined && canMix(format) && supplyOf(format) === "rows" && isDistinctive(format)
      ? { format: withCertainName(format), shapes: format.startShapes, evidence: hasTime(format) ? HEADER : ["_level"] }
      : [],
  ),
);

const klog = lazy((): StrayFormat => {
  const upTo = (month: string): Format => formatByName(`klog:${month}`);
  // Every date is valid in a leap year.
  const { required, fields, ...format } = upTo("2000-12");
  const timeless = {
    ...format,
    required: required.map((step) => (step.kind === "time" ? { ...step, field: "time without a year" } : step)),
    fields: fields.filter(({ name }) => name !== "time"),
  };
  return { format: timeless, upTo, shapes: format.startShapes ?? [], evidence: ["_level"] };
});

/** The first one that accepts a record applies. */
export function strayFormats(main: Format): readonly StrayFormat[] {
  const timed = formatByName("timed");
  const known: readonly StrayFormat[] = [
    { format: recordFormat({ kind: "json", columns: [] }), shapes: ["{"], evidence: ["_level"] },
    ...applicationLogs(),
    klog(),
    { format: recordFormat({ kind: "logfmt", columns: [] }), shapes: ["%"], evidence: HEADER },
    { format: formatByName("gin"), shapes: ["[GIN] "], evidence: HEADER },
    { format: formatByName("combined"), shapes: ["d", "::"], evidence: HEADER },
    { format: timed, shapes: timed.startShapes ?? [], evidence: HEADER },
  ];
  const all: readonly StrayFormat[] = [
    ...known.map((stray): StrayFormat => ({ ...stray, isKnown: true })),
    { format: timedStrayFormat(), evidence: ["_level"], omitsHeader: true },
    { format: timed, shapes: timed.startShapes ?? [], evidence: "trace" },
    { format: plainFormat({ level: "marked" }), evidence: "trace" },
    { format: plainFormat({ level: "marked" }), shapes: STATUS_LINES, evidence: [] },
    { format: labeledTimedFormat(), shapes: LABEL_STARTS, evidence: [], omitsHeader: true },
    { format: labeledFormat(), shapes: LABEL_STARTS, evidence: [] },
  ];
  // A line that the main format rejects is damaged, whatever a variant of that format finds in it.
  const kind = main.required[0]?.kind;
  const isMain = ({ name }: Format): boolean =>
    name === main.name || [name, main.name].every((one) => /^klog:/.test(one));
  const isKeyed = kind === "json" || kind === "logfmt";
  return all.filter(({ format }) => !isMain(format) && !(isKeyed && format.required[0]?.kind === kind));
}

/** In a wrapper that several programs share, such as syslog, every line is a record. */
export function anyLineFormat(): StrayFormat {
  return { format: withoutObjects(plainFormat({ level: "marked", needsTime: true })), evidence: [] };
}

/** A message is one line, even in a format whose records can have several. */
const oneLine = ({ startShapes: _, ...format }: Format): Format => format;

/** As in `GET /cart 500`. */
const STATUS_OF_REQUEST = String.raw`[A-Z]+ /[^ ]*(?: HTTP/[\d.]+)? ([1-5]\d\d)(?: |$)`;

/** Gives a message the level of the status that the pattern captures. */
const statusFormat = (pattern: string, starts: readonly string[]): MessageFormat => ({
  format: {
    ...REQUEST_MESSAGES,
    derivations: [...REQUEST_MESSAGES.derivations.slice(0, -1), { ...FIND_STATUS, pattern }],
  },
  shapes: starts.map(literal),
  evidence: ["_level"],
  onlyFillsLevel: true,
});

const REQUEST_STARTS = ["GET /", "HEAD /", "POST /", "PUT /", "PATCH /", "DELETE /"];
const RAILS_STARTS = ["Completed "];

/** The starts of the lines that have a status instead of a time and a level. They do not continue a message. */
export const STATUS_SHAPES: readonly string[] = [...REQUEST_STARTS, ...RAILS_STARTS].map(literal);

/** The formats whose records do not start with a date. Dozens do, and each of them would parse such a batch again. */
export const undatedRecordFormats = lazy((): readonly MessageFormat[] => [
  { format: recordFormat({ kind: "json", columns: [] }), shapes: ["{"], evidence: ["_level"] },
  { format: recordFormat({ kind: "logfmt", columns: [] }), shapes: PAIR_STARTS, evidence: ["_level"] },
  ...[...applicationLogs(), klog()].flatMap(({ format, shapes = [], evidence }): MessageFormat | [] =>
    evidence === "trace" || shapes.every((shape) => /^\[?d/.test(shape))
      ? []
      : { format: oneLine(format), shapes, evidence },
  ),
  { format: formatByName("gin"), shapes: ["[GIN] "], evidence: HEADER },
  statusFormat(STATUS_OF_REQUEST, REQUEST_STARTS),
  statusFormat(STATUS_OF_RAILS, RAILS_STARTS),
]);

/** The formats of the records that programs write to syslog. The first one that accepts a message applies. */
export const messageFormats = lazy((): readonly MessageFormat[] => {
  const timed = formatByName("timed");
  return [
    ...undatedRecordFormats(),
    { format: oneLine(timed), shapes: timed.startShapes ?? [], evidence: ["_time"] },
    { format: formatByName("combined"), shapes: ADDRESS_STARTS, evidence: HEADER },
    { format: REQUEST_MESSAGES, shapes: [literal("method="), "[!"], evidence: ["_level"], onlyFillsLevel: true },
  ];
});

const PAIR_STARTS = ["time=", "ts=", "t=", "level=", "lvl=", "msg=", "at=", "logger=", "caller="];
const ADDRESS_STARTS = ["d.d", "dd.d", "ddd.d", "::"];
