/**
 * Lists the formats of a log's foreign records for foreign-records.ts. They are tried in this order:
 * 1. the specific formats that the sample has shown, from `or(…)`. See formats/definitions/mixed-formats.ts.
 * 2. the well-known formats. See formats/definitions/stray-formats.ts.
 * 3. the plain formats from `or(…)`.
 * 4. the general rules, such as a timestamp with a level, or a stack trace.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import { lazy } from "../../base/lazy.js";
import { CONTRADICTIONS } from "../../job/contradictions.js";
import type { Batch } from "../batches/batch.js";
import { canonicalValue, RECORD_TIME } from "../formats/canonical/canonical-fields.js";
import { recordOperationOf } from "../formats/canonical/sampled-keys.js";
import { embeddingFormat } from "../formats/definitions/embedded-keys.js";
import { formatByName } from "../formats/definitions/formats.js";
import { CANONICAL, COMMON_COLUMNS, supplyOf } from "../formats/definitions/mixed-formats.js";
import { timedStrayFormat } from "../formats/definitions/stray-formats.js";
import { RULES } from "../formats/lines/record-shapes.js";
import type { Format, MessageFormat, StrayFormat } from "../formats/model/format.js";
import type { EmbeddedColumn } from "../formats/model/format-spec.js";
import { RECORD_TEXT } from "../formats/model/pick.js";
import { parseSpec } from "../formats/model/spec-syntax.js";
import { EXCEPT_TIME, supplies } from "../formats/model/supplied-columns.js";
import type { FieldColumns } from "../formats/steps/field-columns.js";
import { LINE_BYTES } from "../kernels/layout.js";
import type { MapPlan } from "../plan.js";
import type { CrashTimes } from "./crash-times.js";
import type { ForeignFormat, ForeignList } from "./foreign-records.js";
import { type OtherFormatReader, otherFormatReader } from "./other-format-reader.js";

/** The main format of a scan. */
export interface MainParser {
  readonly batch: Batch;
  readonly format: Format;
  readonly fields: FieldColumns;
  /** The fields that the plan reads. */
  readonly names: ReadonlySet<string>;
}

const LEVEL = canonicalValue("_level");
const TIMES = ["time", "_time", RECORD_TIME];

/** Gives another format the zone of the log and, if it parses whole records, the cleanup. */
const inLog = ({ cleanup, zone }: Format, other: Format, readsText = false): Format => ({
  ...other,
  ...(cleanup && !readsText && { cleanup }),
  ...(zone && { zone }),
});

function withKnown(main: MainParser, known: readonly ForeignFormat[], isMixed: boolean): readonly ForeignFormat[] {
  const others = isMixed ? (main.format.others?.formats ?? []) : [];
  const firstPlain = others.findIndex(({ isPlain }) => isPlain);
  return others
    .map((other) => sampledFormat(main, other))
    .toSpliced(firstPlain < 0 ? others.length : firstPlain, 0, ...known);
}

/** Returns the formats of the records that the main format rejects, or undefined if they all stay unparsed. */
export function rejectedFormats(
  main: MainParser,
  plan: MapPlan,
  crashTimes: CrashTimes | undefined,
): (() => ForeignList) | undefined {
  const { format } = main;
  const supply = format.others?.supply;
  const isMixed = supply === "rows" || (supply === "records" && plan.withUnparsed === true);
  const hasTimedRows = takesTimedRows(format, plan);
  if (!isMixed && !hasTimedRows && format.strays === undefined) return undefined;
  return () => {
    const straysOf = (areKnown: boolean): readonly ForeignFormat[] =>
      (format.strays?.() ?? [])
        .filter(({ isKnown = false }) => isKnown === areKnown)
        .map((stray) => strayFormat(main, stray, crashTimes));
    const timed = hasTimedRows ? timedFormats(main) : undefined;
    const formats = [...withKnown(main, straysOf(true), isMixed), ...straysOf(false), ...(timed?.formats ?? [])];
    return { formats, text: timed?.text };
  };
}

/** Returns the formats that supply the canonical columns of the main format's rows, or undefined if the plan reads none of those. */
export function detailFormats(main: MainParser): ForeignList | undefined {
  const { format, fields, names } = main;
  const { others } = format;
  const isMixed = others?.supply === "details" && [...names].some((name) => others.columns.test(name));
  const supplied = suppliedByMessages(format, names);
  const messages = supplied.length === 0 ? [] : (format.messageFormats?.() ?? []);
  const known = messages.map((one) => messageFormat(main, one, supplied));
  const formats = withKnown(main, known, isMixed);
  const textName = known.length > 0 ? messageFieldOf(format) : others?.within?.text;
  return formats.length === 0 ? undefined : { formats, text: textName ? fields.find(textName) : undefined };
}

/** Returns the fields that the lists need besides the plan's `names`. */
export const foreignFieldsOf = (format: Format, plan: MapPlan, names: ReadonlySet<string>): readonly string[] => [
  ...(suppliedByMessages(format, names).length > 0 ? [messageFieldOf(format)] : []),
  ...(takesTimedRows(format, plan) || fillsTimedLines(format, plan, names) ? [RECORD_TEXT] : []),
];

function sampledFormat({ batch, format, fields, names }: MainParser, other: Format): ForeignFormat {
  const { others, strays } = format;
  const supplied = [...names].filter((name) => others !== undefined && supplies(others, other, name));
  // As for stray records, a format without a key `time` supplies its `_time`.
  const sources = new Map(supplied.map((name) => [name, name === "time" && strays ? [name, RECORD_TIME] : [name]]));
  const reading = { format: inLog(format, other), sources, mixedInto: format };
  return {
    isSampled: true,
    readsText: others?.within !== undefined,
    readerFor: lazy(() => otherFormatReader(batch, fields, reading)),
  };
}

/** Returns the reference month that gives the timestamps of a wrapper, such as syslog, their year. */
const monthOfWrapper = ({ name }: Format): string | undefined =>
  parseSpec(name).prefixes.flatMap((prefix) => (prefix.kind === "wrapper" ? (prefix.month ?? []) : []))[0];

function strayFormat(main: MainParser, stray: StrayFormat, crashTimes: CrashTimes | undefined): ForeignFormat {
  const { shapes, evidence, upTo } = stray;
  const { kernels, lines, live } = main.batch;
  const byMonth = new Map<string | undefined, OtherFormatReader>();
  const monthAt = (row: number): string | undefined =>
    crashTimes?.monthAfter(kernels.memory.view.getUint32(lines + row * LINE_BYTES, true)) ??
    monthOfWrapper(main.format);
  const readerIn = (month: string | undefined): OtherFormatReader => {
    const reader = strayReader(main, upTo && month ? { ...stray, format: upTo(month) } : stray);
    if (upTo === undefined || crashTimes === undefined || month !== undefined) return reader;
    const parse: OtherFormatReader["parse"] = (rows, failures, isChosen) => {
      reader.parse(rows, failures, isChosen);
      const timeless = kernels.memory.texts.subarray(live, live + rows).indexOf(1);
      if (timeless >= 0) failures.mismatches.push({ ...CONTRADICTIONS.time, row: timeless });
    };
    return { ...reader, parse };
  };
  return {
    shapes,
    needsTrace: evidence === "trace",
    readerFor(chosen) {
      const month = upTo && (monthAt(chosen.indexOf(1)) ?? monthAt(chosen.lastIndexOf(1)));
      return getOrCreate(byMonth, month, () => readerIn(month));
    },
  };
}

function strayReader({ batch, format, fields, names }: MainParser, stray: StrayFormat): OtherFormatReader {
  // Any other column comes from the stray format's own field of that name, or from a field inside the text.
  const embedded = [...names].flatMap((name): EmbeddedColumn | [] => {
    const isKey = name === "level" && recordOperationOf(stray.format) !== undefined;
    const isCommon = (COMMON_COLUMNS.test(name) && !isKey) || name.startsWith("_");
    const type = isCommon ? undefined : fields.find(name)?.type;
    return type === "string" || type === "i64" || type === "f64" ? { name, type } : [];
  });
  const supplied = [...[...names].filter((name) => COMMON_COLUMNS.test(name)), ...embedded.map(({ name }) => name)];
  const sourcesOf = (name: string): readonly string[] => {
    if (name === "time") return [name, RECORD_TIME];
    return name === "message" && stray.omitsHeader ? [canonicalValue("_message")] : [name];
  };
  return otherFormatReader(batch, fields, {
    format: inLog(format, embeddingFormat(stray.format, embedded)),
    evidence: stray.evidence === "trace" ? [] : stray.evidence,
    sources: new Map(supplied.map((name) => [name, sourcesOf(name)])),
  });
}

/** Plain text without a time or a level has no column for its message. */
const messageFieldOf = ({ fields }: Format): string =>
  fields.some(({ name }) => name === "message") ? "message" : "_raw";

/** A message such as `{"level":"error","msg":"no cart"}` supplies the level and the message of its row, and in plain text the time. */
function suppliedByMessages({ messageFormats, fields }: Format, names: ReadonlySet<string>): readonly string[] {
  const hasHeaderTime = fields.some(({ name }) => name === "facility");
  const isSupplied = (name: string): boolean => EXCEPT_TIME.test(name) || (!hasHeaderTime && TIMES.includes(name));
  return messageFormats === undefined ? [] : [...names].filter(isSupplied);
}

function messageFormat(main: MainParser, message: MessageFormat, supplied: readonly string[]): ForeignFormat {
  const { shapes, evidence, onlyFillsLevel = false } = message;
  const readerFor = lazy(() =>
    otherFormatReader(main.batch, main.fields, {
      format: inLog(main.format, message.format, true),
      evidence,
      sources: new Map(
        (onlyFillsLevel ? [LEVEL] : supplied).map((name) => [name, [TIMES.includes(name) ? RECORD_TIME : name]]),
      ),
      lacking: onlyFillsLevel ? main.fields.find(LEVEL) : undefined,
    }),
  );
  return { readsText: true, shapes, readerFor };
}

/** The columns of a log that a line with a timestamp and a level supplies besides the canonical ones, each with its source. */
const TIMED_COLUMNS: ReadonlyMap<string, string> = new Map([
  ["time", "time"],
  ["message", canonicalValue("_message")],
  ["level", "level"],
  ["severity", "level"],
]);

function suppliedByTimedLines({ fields }: Format, names: ReadonlySet<string>): readonly string[] {
  const isOwn = (name: string): boolean => fields.some((field) => field.name === name && field.isHidden !== true);
  return [...names].filter((name) => TIMED_COLUMNS.has(name) || (CANONICAL.test(name) && !isOwn(name)));
}

/** For an application log without `strays`, such as syslog: a line with a timestamp and a level, inside any wrappers. */
export function timedFormats({ batch, format, fields, names }: MainParser): ForeignList {
  const sources = new Map(suppliedByTimedLines(format, names).map((name) => [name, [TIMED_COLUMNS.get(name) ?? name]]));
  const reading = { format: inLog(format, timedStrayFormat(), true), evidence: ["_level"], sources } as const;
  const text = fields.find(RECORD_TEXT);
  const readerFor = lazy(() => otherFormatReader(batch, fields, reading));
  return { formats: text === undefined ? [] : [{ readsText: true, readerFor }], text };
}

function mayHaveTimedLines(format: Format): boolean {
  const isTable = format.elements !== undefined || format.required.some(({ kind }) => kind === "csv");
  return format.strays === undefined && format.isPlain !== true && !isTable && supplyOf(format) !== "records";
}

/** Whether the records of {@link timedFormats} are rows. Detection would have mixed them into the format, had the sample shown them. */
export function takesTimedRows(format: Format, { isAdaptive }: MapPlan): boolean {
  const isClosed = format.mixing === "none" || format.startShapes?.includes(RULES.only) === true;
  if (isAdaptive !== true || isClosed || !mayHaveTimedLines(format)) return false;
  const { prefixes, base } = parseSpec(format.name);
  const isAccessLog = base.kind === "named" && formatByName(base.name).hasFixedKeys === true;
  return !isAccessLog && prefixes.every(({ kind }) => kind !== "custom");
}

/** Whether those records stay unparsed, but have values in `FROM records()`. */
export const fillsTimedLines = (format: Format, plan: MapPlan, names: ReadonlySet<string>): boolean =>
  plan.withUnparsed === true &&
  mayHaveTimedLines(format) &&
  !takesTimedRows(format, plan) &&
  suppliedByTimedLines(format, names).length > 0;
