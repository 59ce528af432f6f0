/** Checks in every row what detection decided from a sample, and reports a contradiction as a finding. See job/contradictions.ts. */

import { CONTRADICTIONS, type Contradiction, repeatedSpanOf } from "../../job/contradictions.js";
import type { Finding } from "../../job/findings.js";
import type { Batch, Column } from "../batches/batch.js";
import type { ScanFailures, Step } from "../batches/step.js";
import { canonicalValue, isTimeCanonical, RECORD_TIME } from "../formats/canonical/canonical-fields.js";
import { unreadZoneKeysOf } from "../formats/canonical/zone-keys.js";
import { RULES } from "../formats/lines/record-shapes.js";
import type { Format } from "../formats/model/format.js";
import type { FieldColumns } from "../formats/steps/field-columns.js";
import type { KeySlot } from "../formats/steps/field-context.js";
import { zoneOfText } from "../formats/steps/host-derivations.js";
import { tokenAt } from "../formats/steps/pick-steps.js";
import type { Address } from "../kernels/kernel-exports.js";
import { LINE_BYTES } from "../kernels/layout.js";
import type { MapPlan } from "../plan.js";
import { excludesBefore, timeLimitsOf } from "../plan-time.js";
import { fieldsOfMap } from "./expressions.js";
import { withTimeChecks } from "./time-checks.js";

/** Whether scans check the rows of a format. An access log needs a time and a status to parse. */
export const hasSampleChecks = ({ required }: Format): boolean => !required.some(({ kind }) => kind === "clf-time");

/** Whether a canonical column has sources. One without any has a note already. */
const hasSources = ({ derivations }: Format, field: string): boolean =>
  derivations.some((step) => step.kind === "pick" && step.field === field && step.sources.length > 0);

/** Keep in sync with assembly/unread-values.ts. */
const ENDS = { meridiem: 1, abbreviation: 2, region: 4 } as const;

/** Returns the flags for what may follow a timestamp, but is not part of the layout or the zone that the sample showed. */
function unreadEndsOf({ derivations, zone, others, joins }: Format): number {
  if ((others ?? joins) !== undefined) return 0;
  const { layout } =
    derivations.flatMap((step) => (step.kind === "time-within" && step.from === "message" ? step : []))[0] ?? {};
  const region = zone?.name.includes("/") === true ? ENDS.region : 0;
  if (typeof layout !== "object" || !("strptime" in layout)) return region;
  const lacks = (directive: string): boolean => !layout.strptime.includes(directive);
  return region | (lacks("%p") ? ENDS.meridiem : 0) | (lacks("%Z") && zone === undefined ? ENDS.abbreviation : 0);
}

/** Returns the first row whose time has no zone, although `slot` has another one than the format's. Otherwise returns `rows`. */
function findUnreadZone(
  batch: Batch,
  format: Format,
  time: Column,
  slot: KeySlot,
  spans: Address,
  rows: number,
): number {
  const find = (from: number): number =>
    batch.kernels.call.findLocalTime(time.vector, slot.kinds, spans, batch.live, from, rows);
  const assumed = format.zone?.rules ?? zoneOfText("UTC")?.rules;
  let row = find(0);
  while (row < rows && (zoneOfText(tokenAt(batch, slot, row).text)?.rules ?? assumed) === assumed) row = find(row + 1);
  return row;
}

/** Adds the checks of the canonical columns that `fields` has to `parse`, which fills them. `format` includes those columns. */
export function withSampleChecks(batch: Batch, format: Format, fields: FieldColumns, given: Step): Step {
  if (!hasSampleChecks(format)) return given;
  const { call, memory } = batch.kernels;
  const level = fields.find(canonicalValue("_level"));
  // A zone map of `time` also serves `_time`, so both need the same findings.
  const time = fields.find(RECORD_TIME) ?? (isTimeCanonical(format) ? fields.find("time") : undefined);
  if ((time ?? level ?? fields.find(canonicalValue("_message"))) === undefined) return given;
  const parse = time === undefined ? given : withTimeChecks(batch, format, time, given);
  const { elements, timedLines, joins } = format;
  // Each entry of the journal is a write of its own, so a header in its text starts nothing.
  const startShapes = joins?.entries === undefined ? (joins ?? format).startShapes : undefined;
  const firstLines = joins === undefined ? batch.lines : batch.joinedTexts;
  const joinsLines =
    elements === undefined && startShapes?.every((shape) => shape !== RULES.only && shape !== RULES.lines) === true;
  const checksTime = time !== undefined && timedLines === undefined && hasSources(format, RECORD_TIME);
  const checksLevel = level !== undefined && hasSources(format, canonicalValue("_level"));
  const spans = checksTime || checksLevel ? batch.allocateSpans() : 0;
  const ends = checksTime ? unreadEndsOf(format) : 0;
  const zoneSlots = checksTime ? unreadZoneKeysOf(format).flatMap((key) => fields.slotOf(key) ?? []) : [];
  const region = Buffer.from(format.zone?.name ?? "");
  const regionAddress = ends === 0 ? 0 : batch.storeBytes(region);
  const report = (kind: Contradiction, row: number, rows: number, { mismatches }: ScanFailures): void => {
    if (row < rows) mismatches.push({ ...CONTRADICTIONS[kind], row });
  };
  return (rows, failures) => {
    if (joinsLines) report("start", call.findJoinedHeader(firstLines, batch.records, rows), rows, failures);
    // The tokenizer advances the start of each line.
    if (spans !== 0) memory.bytes.copyWithin(spans, batch.lines, batch.lines + rows * LINE_BYTES);
    parse(rows, failures);
    if (checksTime) report("time", call.findUnread(time.vector, 0, spans, batch.live, rows), rows, failures);
    if (ends !== 0)
      report("end", call.findUnreadEnd(ends, regionAddress, region.length, spans, batch.live, rows), rows, failures);
    for (const slot of zoneSlots) {
      if (time === undefined || memory.bytes[slot.usedFlag] === 0) continue;
      report("zone", findUnreadZone(batch, format, time, slot, spans, rows), rows, failures);
    }
    if (checksLevel) report("level", call.findUnread(level.vector, 1, spans, batch.live, rows), rows, failures);
  };
}

/** A search reads the canonical columns of all its matches to show them, but misses a record only because of those that it tests. */
export function affectsPlan(plan: MapPlan, finding: Finding): boolean {
  const { field } = finding;
  const repeated = repeatedSpanOf(finding);
  if (
    repeated !== undefined &&
    (excludesBefore(plan, repeated.max) || (timeLimitsOf(plan)?.max ?? repeated.min) < repeated.min)
  )
    return false;
  if (plan.withUnparsed !== true || field === CONTRADICTIONS.encoding.field) return true;
  const tested = fieldsOfMap({ ...plan, keys: [], aggregates: [], also: [] });
  const tests = (name: string): boolean => tested.has(name) || tested.has(canonicalValue(name));
  if (field === CONTRADICTIONS.start.field) return tests("_level") || tests("_time");
  return tests(field === CONTRADICTIONS.level.field ? "_level" : "_time");
}

/** Whether a plan has text that is not ASCII, which cannot match the same text in another encoding than UTF-8. */
export function hasNonAsciiText({ filter, keys, aggregates }: MapPlan): boolean {
  // The table of a join can have megabytes, which a regular expression would take long to search.
  const json = JSON.stringify([filter, keys, aggregates]);
  return Buffer.byteLength(json) > json.length;
}
