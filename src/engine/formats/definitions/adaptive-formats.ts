/**
 * A sample shows only the usual records of a file. A scan of a detected format therefore adds the rules for the others, which
 * then have the same values wherever they are: a crash is one record, and the records of other programs are rows.
 * The format string stays the same. `--format` turns these rules off.
 */

import { CACHES } from "../../../base/cache-limits.js";
import { getOrCreate } from "../../../base/get-or-create.js";
import { RecoveringCache } from "../../../base/recovering-cache.js";
import { SampledKeys } from "../canonical/sampled-keys.js";
import { STATUS_LINES } from "../lines/classify-line.js";
import {
  ANY_LINE,
  CRASH_REACH_BYTES,
  crashWindowOf,
  RECORD_REACH_BYTES,
  RULES,
  recordReachOf,
  wrappedReachOf,
} from "../lines/record-shapes.js";
import { CLEANUPS } from "../model/cleanup.js";
import { type Format, mapStray, type RecordJoin } from "../model/format.js";
import { type FormatSpec, innerSpec } from "../model/format-spec.js";
import { parseSpec, printPrefix, printSpec } from "../model/spec-syntax.js";
import type { Wrapper } from "../model/wrapper.js";
import { applyPrefix, formatByName, wrapperByName } from "./formats.js";
import { withHostPair } from "./late-pairs.js";
import { canMix, isSyslog, supplyOf } from "./mixed-formats.js";
import { anyLineFormat, messageFormats, STATUS_SHAPES, strayFormats, undatedRecordFormats } from "./stray-formats.js";
import { messageWrapper } from "./wrappers.js";

const known = new RecoveringCache<string, Format>({
  ...CACHES.adaptiveFormats,
  bytesOf: (_, text) => 8_000 + 16 * text.length,
});

/** Like `formatByName`, with the rules for unusual records. */
export function adaptiveFormat(text: string): Format {
  return getOrCreate(known, text, () =>
    withHostPair(text, withAuditQuotes(adapt(parseSpec(text)) ?? formatByName(text))),
  );
}

/** Only some types of Linux audit records have quotes. */
function withAuditQuotes(format: Format): Format {
  const [record] = format.required;
  if (record?.kind !== "logfmt" || !SampledKeys.of(record).isAudit) return format;
  const cleanup = CLEANUPS.filter((one) => one === "audit-pairs" || format.cleanup?.includes(one));
  return cleanup.includes("single-quotes") ? format : { ...format, cleanup };
}

/** Returns undefined for a format that defines all of its records itself. */
function adapt(spec: FormatSpec): Format | undefined {
  const [prefix] = spec.prefixes;
  const own = (part = spec): Format => formatByName(printSpec(part));
  if (prefix === undefined) return withCrashes(own(), own());
  if (prefix.kind === "mixed") return withCrashes(own(), own(innerSpec(spec)));
  if (prefix.kind === "journal") return withJournalCrashes(own());
  if (prefix.kind === "custom" || prefix.kind === "pairs") return undefined;
  const wrapper = prefix.kind === "wrapper" ? wrapperByName(printPrefix(prefix)) : undefined;
  const inner = wrapper?.takesBareLines === true ? undefined : adapt(innerSpec(spec));
  return inner && applyPrefix(prefix, wrapper === undefined ? inner : insideOf(wrapper, inner), spec);
}

/** Wrapped lines can be joined only once, so the rows of a stack trace in wrapped syslog are not. */
function insideOf({ isShared }: Wrapper, { traceJoin: _, ...inner }: Format): Format {
  const { strays } = inner;
  return isShared === true && strays ? { ...inner, strays: () => [...strays(), anyLineFormat()] } : inner;
}

/** With these shapes, detection makes a record of each stack trace. The rule for crashes replaces them. */
const TRACE_STARTS: readonly string[] = ["Traceback ", "/"];

/** `main` is the format without the others of a mixed file. */
function withCrashes(format: Format, main: Format): Format | undefined {
  const isClosed = main.mixing === "none" || main.startShapes?.includes(RULES.only) === true;
  if (isClosed || !canMix(main) || supplyOf(main) === "records") return undefined;
  if (isSyslog(main)) return { ...format, traceJoin: traceJoinOf(format, main), messageFormats };
  const startShapes = crashShapesOf(format, main);
  const { others } = format;
  const joining = (one: Format): Format => ({ ...one, startShapes });
  return {
    ...joining(format),
    ...(others && { others: { ...others, formats: others.formats.map(joining) } }),
    ...(main.isPlain === true
      ? { messageFormats: undatedRecordFormats }
      : { strays: () => strayFormats(main).map((stray) => mapStray(stray, joining)) }),
  };
}

/** Syslog gives each line of a stack trace a header, so those lines stay rows. */
function traceJoinOf({ startShapes }: Format, main: Format): RecordJoin {
  const { operations, streams } = messageWrapper(main);
  return {
    // The indentation of a message is part of its trace.
    wrapper: operations.map((operation) => (operation.kind === "spaces" ? { kind: "skip", text: " " } : operation)),
    streams,
    startShapes: [RULES.crashes, RULES.crashStarts, RULES.lines],
    rows: { startShapes },
  };
}

function crashShapesOf({ startShapes }: Format, main: Format): readonly string[] {
  const isStructured = main.required[0]?.kind === "json" || main.required[0]?.kind === "logfmt";
  const rules = [RULES.crashes, RULES.crashStarts, ...(isStructured ? [RULES.messages] : [])];
  const isTimedText = main.isPlain === true && main.fields.some(({ name }) => name === "time");
  if (startShapes === undefined && isTimedText) return [RULES.text, RULES.crashes, RULES.padded, ...STATUS_LINES];
  if (startShapes === undefined || startShapes.includes(ANY_LINE)) return [...rules, RULES.lines];
  const others = startShapes.filter((shape) => !TRACE_STARTS.includes(shape));
  const areTracesRecords =
    main.startShapes === undefined || others.length < startShapes.length || others.includes(RULES.exceptions);
  const shapes = areTracesRecords
    ? [...others, ...rules]
    : [...startShapes, RULES.crashes, ...(isTimedText ? [RULES.padded] : [])];
  const statuses = startShapes.includes(RULES.clock) ? STATUS_SHAPES : [];
  // Wherever an indented line continues a record, a banner does not.
  return main.startShapes === undefined ? shapes : [...new Set([...shapes, ...STATUS_LINES, ...statuses])];
}

function withJournalCrashes({ joins, ...format }: Format): Format | undefined {
  return joins && { ...format, joins: { ...joins, startShapes: [...(joins.startShapes ?? []), RULES.crashes] } };
}

/** Returns how many bytes after the start of a record can determine its lines, or 0 if every record is one line. */
export function reachOf(text: string, isAdaptive = true): number {
  const { startShapes, elements, joins, traceJoin } = isAdaptive ? adaptiveFormat(text) : formatByName(text);
  if (elements !== undefined) return RECORD_REACH_BYTES;
  if (traceJoin !== undefined && startShapes === undefined) return CRASH_REACH_BYTES + crashWindowOf(CRASH_REACH_BYTES);
  const reachBytes = joins ? wrappedReachOf(joins) : startShapes ? recordReachOf(startShapes) : 0;
  const isLinewise = (joins?.startShapes ?? startShapes)?.includes(RULES.lines) === true;
  return reachBytes + (isLinewise ? crashWindowOf(reachBytes) : 0);
}
