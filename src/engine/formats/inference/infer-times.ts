/**
 * Completes the `_time` of JSON, logfmt and CSV: the layout of a timestamp that is not in a standard form, and the key of a
 * zone or of a Unix time if the timestamp has no zone.
 */

import { type GuessedType, isWrittenTimes } from "../../plan.js";
import { hasNoYear } from "../../time/date-layouts.js";
import { layoutsOfValue, orderOf, readValue } from "../../time/date-values.js";
import { inLogZone } from "../../time/log-zone.js";
import { canonicalOrigins, OTHER_EVENT } from "../canonical/sources.js";
import { timeOfText } from "../canonical/times.js";
import { formatByName } from "../definitions/formats.js";
import { monthOf } from "../definitions/known/yearless-logs.js";
import { columnName, recordSpecOf, withRecordSpec } from "../definitions/record-formats.js";
import { spread } from "../lines/sample-lines.js";
import type { Format } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import type { Roles } from "../model/pick.js";
import type { RecordSpec } from "../model/record-spec.js";
import type { SampleLines } from "../model/traits.js";
import { readRecord } from "../parsing/parse-line.js";
import { recordsOfLines } from "../parsing/split-records.js";
import { zoneOfText } from "../steps/host-derivations.js";
import { type Candidate, chooseLayout } from "./choose-layout.js";
import { minorLayouts } from "./minor-layouts.js";
import { isPlaceholder } from "./token-classes.js";

const TIME_NAME =
  /^@?(?:event|log)?[_ ]?(?:time|timestamp|ts|date|date[_ ]?(?:and )?time|when|(?:created|logged|received)(?:_?at)?)$/i;
const ZONE_NAME = /^(?:tz|time[_ ]?zone|zone_?offset|(?:tz|utc|gmt|time_?zone)_?offset|event\.timezone)$/i;
const EPOCH_NAME =
  /^@?(?:(?:event|log|unix)_?)?(?:time|timestamp|ts|epoch|unix)_?(?:epoch|unix|time)?_?(?:[mun]?s|millis|nanos?)?$/i;

const PROBED_RECORDS = 30;
const PROBED_VALUES = 5;
/** A finding must hold for this share of the records. */
const MIN_SHARE = 0.8;
const ZONE_STEP_SECONDS = 15 * 60;
const MAX_OFFSET_SECONDS = 14 * 3600;
/** Two timestamps of one event differ by at most this much. */
const MAX_DELAY_SECONDS = 30;

type Row = ReadonlyMap<string, string>;
type Types = ReadonlyMap<string, GuessedType>;

const isEpochKey = (key: string, type: GuessedType): boolean =>
  ["i64", "f64", "numbers", "decimals"].includes(type) && EPOCH_NAME.test(key);
const isDate = (type: GuessedType): boolean => type === "times" || type === "dates" || isWrittenTimes(type);

/** Rules out most logs by their columns alone. */
function mayNeedRoles(types: Types): boolean {
  const has = (test: (key: string, type: GuessedType) => boolean): boolean =>
    [...types].some(([key, type]) => test(key, type));
  if (has((key, type) => isDate(type) || (type === "string" && TIME_NAME.test(key)))) return true;
  return has((_, type) => type === "timestamp") && has((key, type) => ZONE_NAME.test(key) || isEpochKey(key, type));
}

/** Returns a format string with the roles that its time needs. `linesOf` is called only if it may need any. */
export function withTimeRoles(text: string, linesOf: () => SampleLines): string {
  const spec = recordSpecOf(text);
  const types: Types = new Map(spec?.columns.map((column) => [columnName(column), column.type]));
  if (spec === undefined || !mayNeedRoles(types)) return text;
  const format = formatByName(text);
  // A container's timestamp has a zone, and needs no guess.
  if (format.fields.some(({ name }) => name === "container_time")) return text;
  const keys = timeKeysOf(format, types);
  if (keys === undefined) return text;
  const lines = linesOf();
  const others = [...types].filter(([key, type]) => ZONE_NAME.test(key) || isEpochKey(key, type)).map(([key]) => key);
  const rows = rowsOf(text, spec, lines, new Set([...Object.values(keys), ...others])).filter(
    (row) => !isPlaceholder(row.get(keys.dateKey) ?? ""),
  );
  const values = rows.map((row) =>
    Object.values(keys)
      .map((key) => row.get(key))
      .join(" "),
  );
  const minor = others.length === 0 ? minorLayouts(values) : undefined;
  if (minor !== undefined) return withRecordSpec(text, { ...spec, roles: { ...spec.roles, ...keys, ...minor } });
  const isStandard = isMost(values, (value) => timeOfText(value) !== null);
  const layout = isStandard ? {} : layoutOfValues(values, types.get(keys.dateKey), lines.referenceMs);
  if (layout === undefined) return text;
  const parse = (value: string): bigint | undefined =>
    layout.layout === undefined ? (timeOfText(value) ?? undefined) : readValue(layout.layout, value, layout.month);
  const zone = zoneOfRows(
    rows,
    values.map((value) => localTime(() => parse(value))),
    others,
  );
  const roles = { ...((!isStandard || zone.zoneKey !== undefined) && { ...keys, ...layout }), ...zone };
  return Object.keys(roles).length === 0 ? text : withRecordSpec(text, { ...spec, roles: { ...spec.roles, ...roles } });
}

const isMost = <Item>(items: readonly Item[], test: (item: Item, index: number) => boolean): boolean =>
  items.length > 0 && items.filter(test).length >= items.length * MIN_SHARE;

/** Returns the key that `_time` comes from, or else one that it could come from with a layout. */
function timeKeysOf(
  format: Format,
  types: Types,
): { readonly dateKey: string; readonly clockKey?: string } | undefined {
  const find = (test: (key: string, type: GuessedType) => boolean): string | undefined =>
    [...types].find(([key, type]) => test(key, type))?.[0];
  const date = find((key, type) => /^date$/i.test(key) && isDate(type));
  const clockKey = find((key, type) => /^time$/i.test(key) && type === "string");
  if (date !== undefined && clockKey !== undefined) return { dateKey: date, clockKey };
  const dateKey =
    canonicalOrigins(format)._time[0] ??
    find((key, type) => TIME_NAME.test(key) && (type === "string" || type === "dates")) ??
    find((key, type) => type === "dates" && !OTHER_EVENT.test(key));
  const type = types.get(dateKey ?? "");
  return dateKey === undefined || type === undefined || !(isDate(type) || type === "string" || type === "timestamp")
    ? undefined
    : { dateKey };
}

/** Returns the text of some keys in records from all over the sample, in file order. */
function rowsOf(text: string, spec: RecordSpec, { sampled }: SampleLines, keys: ReadonlySet<string>): readonly Row[] {
  const columns = spec.columns.map((column) => ({ ...column, type: "string" as const }));
  const format = formatByName(withRecordSpec(text, { ...spec, columns }));
  const records = recordsOfLines(format, sampled);
  return [...new Set([...spread(records, PROBED_RECORDS), ...records.slice(-1)])].flatMap((record) => {
    const row = readRecord(format, record, keys);
    if (typeof row === "string") return [];
    return new Map(
      [...row.values].flatMap(([key, value]) =>
        value instanceof Uint8Array ? [[key, latin1Of(value).trim()] as const] : [],
      ),
    );
  });
}

function layoutOfValues(
  values: readonly string[],
  type: GuessedType | undefined,
  referenceMs: number,
): Pick<Roles, "layout" | "month"> | undefined {
  const month = monthOf(referenceMs);
  const probes = spread(values, PROBED_VALUES);
  // The type reflects more values than these.
  const proven = type === "month-first" || type === "day-first" ? type : undefined;
  const all = [...new Set(probes.flatMap((value) => layoutsOfValue(value, true)))]
    .filter((layout) => proven === undefined || orderOf(layout) === proven)
    .map((layout): Candidate => {
      const times = values.map((value) => readValue(layout, value, month));
      return { layout, found: times.flatMap((micros) => (micros === undefined ? [] : { start: 0, micros })) };
    });
  const { layout } =
    chooseLayout(
      all.filter(({ found }) => found.length > values.length / 2),
      probes,
      referenceMs,
    ) ?? {};
  if (layout === undefined) return undefined;
  const hasOtherOrder = (value: string): boolean =>
    readValue(layout, value, month) === undefined &&
    layoutsOfValue(value).some(
      (other) =>
        orderOf(other) !== orderOf(layout) && orderOf(other) !== undefined && readValue(other, value) !== undefined,
    );
  return values.some(hasOtherOrder) ? undefined : { layout, ...(hasNoYear(layout) && { month }) };
}

/** Returns the result of `parse`, as if in UTC, unless the timestamp has a zone. */
function localTime(parse: () => bigint | undefined): bigint | undefined {
  const micros = parse();
  return inLogZone({ name: "+01:00", rules: "0:3600" }, parse) === micros ? undefined : micros;
}

/** Finds a key among `keys` with the same moments as Unix times, or else with zones. */
function zoneOfRows(
  rows: readonly Row[],
  times: readonly (bigint | undefined)[],
  keys: readonly string[],
): Pick<Roles, "epochKey" | "zoneKey"> {
  if (!isMost(times, (time) => time !== undefined)) return {};
  const isSameMoment = (text: string, local: bigint | undefined): boolean => {
    const epoch = /^[\d.]+$/.test(text) ? timeOfText(text) : null;
    if (epoch === null || local === undefined) return false;
    const seconds = Math.abs(Number(local - epoch) / 1e6) + MAX_DELAY_SECONDS;
    return (
      seconds <= MAX_OFFSET_SECONDS + 2 * MAX_DELAY_SECONDS && seconds % ZONE_STEP_SECONDS <= 2 * MAX_DELAY_SECONDS
    );
  };
  const epochKey = keys.find((key) => isMost(rows, (row, index) => isSameMoment(row.get(key) ?? "", times[index])));
  if (epochKey !== undefined) return { epochKey };
  const zoneKey = keys.find((key) => isMost(rows, (row) => zoneOfText(row.get(key) ?? "") !== undefined));
  return zoneKey === undefined ? {} : { zoneKey };
}
