/** A drawn table of records, and one drawn way to store it. */

import { RandomStream } from "../../support/random-stream.js";
import type { Cell, GeneratedLog, LogField } from "../generated-log.js";
import { recordLog } from "../record-log.js";
import { ARRAY_KEY, drawItems } from "./array-queries.js";
import {
  drawSpellings,
  LARGER_THAN_SAMPLE_BYTES,
  type Spelling,
  type Unusual,
  unusualPositions,
} from "./unusual-records.js";
import { drawXmlLayout, type XmlLayout } from "./xml-text.js";

/** A log is written in steps, with queries in between. */
export const STEPS = [0, 1, 2] as const;
export const LAST_STEP = 2;

export const LEVELS = ["debug", "info", "warn", "error"] as const;
export const EVENTS = ["checkout", "refund", "signup", "timeout", "shipment"];
export const USERS = ["ada", "bob", "cyd", "Zoë"];
/** Offsets in minutes. None has daylight saving time, whose repeated hour is ambiguous (docs/time-zones.md#the-repeated-hour-and-years). */
export const ZONES = { UTC: 0, "Asia/Tokyo": 540, "Asia/Kolkata": 330, "-03:00": -180 } as const;

export interface LogRecord {
  readonly id: number;
  /** Distinct, because the names of files break ties (docs/reference/sql.md#differences-from-duckdb). */
  readonly timeMs: number;
  readonly level: (typeof LEVELS)[number];
  /** The first word of the message. */
  readonly event: string;
  readonly values: Readonly<Record<string, Cell>>;
  readonly step: number;
  readonly isUnusual: boolean;
}

const LINE_FORMATS = ["json", "logfmt", "text"] as const;
export type Format = (typeof LINE_FORMATS)[number] | "csv" | "parquet" | "journal" | "xml";
export const isLineFormat = (format: Format): boolean => LINE_FORMATS.some((known) => known === format);

export const CLIENTS = ["192.0.2.7", "198.51.100.23", "203.0.113.9"];

/** A column whose name a storage chooses. */
export const AWKWARD_KEY = "awkward";
const BARE_NAMES = ["order", "x-size", "http.size", "Group"];
const QUOTED_NAMES = ["\\Memory\\Pages", 'size "MB"', "größe", "% used"];

export interface Storage {
  readonly format: Format;
  /** The format of the last step. */
  readonly laterFormat: Format;
  readonly usual: Spelling;
  readonly unusual: Unusual;
  /** The name of {@link AWKWARD_KEY} in the log, and in queries, which may write it with the escapes of JSON. */
  readonly awkward: { readonly stored: string; readonly queried: string };
  readonly hasArrays: boolean;
  readonly xml: XmlLayout;
  readonly wrapper: "none" | "cri" | "docker";
  readonly zone: keyof typeof ZONES;
  /** `local` has no offset, and needs `--log-tz`. With `wrapper`, only the container runtime writes the time. */
  readonly clock: "offset" | "local" | "unix" | "wrapper";
  /** The number of logs among which the records are divided. */
  readonly logs: number;
  /** What happens to each log between two steps. */
  readonly rotation: "none" | "rename" | "gzip";
  /** Makes files outgrow their sample, the minimum for stored columns, or a cached range. */
  readonly paddingBytes: number;
  readonly isKept: boolean;
  /** Whether the files are deleted while their node runs. */
  readonly isDeleted: boolean;
  /** Whether the stand-in has the same `--log-tz`. Another one, like a deletion, can cause the format to be detected again. */
  readonly sharesZone: boolean;
}

export interface Scenario {
  /** In the order in which they are written. */
  readonly records: readonly LogRecord[];
  readonly storage: Storage;
}

const field = (name: string, type: LogField["type"], more: Partial<LogField> = {}): LogField => ({
  name,
  type,
  isTame: true,
  ...more,
});

/** The key that only the later steps have. */
export const NEW_KEY = "extra";

/** After the first step, `took` gains fractions and `ref` gains words. */
export const VALUE_FIELDS: readonly LogField[] = [
  field("uid", "string"),
  field("n", "i64"),
  field("ratio", "f64"),
  field("ok", "bool"),
  field("who", "string"),
  field("remark", "string"),
  field("took", "f64", { sql: "CAST(took AS DOUBLE)" }),
  field("ref", "string", { isMixed: true }),
  field(NEW_KEY, "i64"),
  field(AWKWARD_KEY, "i64"),
];

const ACTOR_FIELDS: readonly LogField[] = [
  field("client", "string", { sql: "_client" }),
  field("actor", "string", { sql: "_user" }),
];

const CANONICAL_FIELDS: readonly LogField[] = [
  field("time", "timestamp", { sql: "_time" }),
  field("level", "string", { sql: "(_level || '')" }),
  field("event", "string", { sql: "split_part(_message, ' ', 1)" }),
];

/** The fields of generated queries. Those over the array have their own generator. */
export const QUERIED_TABLE: GeneratedLog = {
  format: "json",
  fields: [...CANONICAL_FIELDS, ...VALUE_FIELDS, ...ACTOR_FIELDS],
  rows: [],
  text: "",
  unparsed: 0,
};

/** Returns the records as the oracle sees them. */
export function tableOf(records: readonly LogRecord[]): GeneratedLog {
  const fields = [...QUERIED_TABLE.fields, field(ARRAY_KEY, "string")];
  const rows = records.map(({ timeMs, level, event, values }) => [
    ...[BigInt(timeMs) * 1000n, level, event],
    ...fields.slice(CANONICAL_FIELDS.length).map(({ name }) => values[name] ?? null),
  ]);
  return { ...QUERIED_TABLE, fields, rows };
}

function drawAwkwardName(random: RandomStream, formats: readonly Format[]): Storage["awkward"] {
  const escapes = formats.every((format) => format === "json" || format === "parquet");
  const stored = random.pick(
    escapes || formats[0] === "csv" ? [...QUOTED_NAMES, ...QUOTED_NAMES, ...BARE_NAMES] : BARE_NAMES,
  );
  return { stored, queried: escapes && random.chance(0.5) ? JSON.stringify(stored).slice(1, -1) : stored };
}

function drawStorage(random: RandomStream): Storage {
  const others = ["csv", "parquet", "parquet", "journal", "xml", "xml"] as const;
  const format = random.pick<Format>([...LINE_FORMATS, ...LINE_FORMATS, "json", "text", ...others]);
  const hasLines = isLineFormat(format);
  const otherFormat = hasLines && random.chance(0.6) ? random.pick(LINE_FORMATS) : format;
  const { usual, unusual } = drawSpellings(random, [format, otherFormat]);
  const isOutside = unusual.place === "outside";
  const laterFormat = isOutside ? format : otherFormat;
  const wrapper = hasLines ? random.pick(["none", "none", "none", "cri", "docker"] as const) : "none";
  const rotation = isOutside ? "none" : random.pick(["none", "none", "rename", "gzip"] as const);
  const clocks = ["offset", "local", "local", wrapper === "none" ? "unix" : "wrapper"] as const;
  // Only its first 128 KiB make a file mixed (docs/formats.md#mixed-files).
  const staysSmall = laterFormat !== format && rotation === "none";
  // Parquet cannot be kept (docs/formats.md#parquet).
  const isKept = format !== "parquet" && random.chance(0.85);
  return {
    ...{ format, laterFormat, wrapper, rotation, isKept },
    ...{ usual, unusual },
    awkward: drawAwkwardName(random, [format, laterFormat]),
    hasArrays: format === laterFormat && ["json", "csv", "parquet"].includes(format),
    xml: drawXmlLayout(random),
    zone: random.pick(Object.keys(ZONES) as Storage["zone"][]),
    clock: random.pick(clocks),
    logs: isOutside ? 1 : random.chance(0.02) ? 200 : random.pick([1, 1, 1, 1, 2, 2, 3, 7, 17]),
    paddingBytes: staysSmall ? 0 : random.chance(0.08) ? 9000 : random.pick([0, 0, 900]),
    isDeleted: isKept && random.chance(staysSmall ? 0.2 : 0.6),
    sharesZone: random.chance(staysSmall ? 0.8 : 0.3),
  };
}

function remarkOf(message: Cell, { format }: Storage): Cell {
  // In a line of text, this phrase would name the user (docs/formats.md#clients-and-users).
  const text = message?.toString().replace("user '", "reader '") ?? null;
  // The text of an element is trimmed, and an empty one is NULL (docs/reference/parsing.md#xml).
  return format === "xml" ? text?.trim() || null : text;
}

function drawRecords(random: RandomStream, endMs: number, storage: Storage): readonly LogRecord[] {
  // A time range can miss a journal's entries that are out of order (docs/inputs.md#limits-of-the-journal).
  const lateShare = storage.format === "journal" ? 0 : random.pick([0, 0.05, 0.3]);
  const { fields, rows } = recordLog("json", random);
  const gapMs = Math.floor((random.pick([40, 90, 1800]) * 60_000) / rows.length);
  const shares = random.pick([
    [0.7, 0.85],
    [0.3, 0.8],
    [0.8, 0.9],
  ]);
  const records = rows.map((row, id): LogRecord => {
    const cell = (name: string): Cell => row[fields.findIndex((known) => known.name === name)] ?? null;
    const isLate = id > 0 && random.chance(lateShare);
    const step = isLate ? random.pick(STEPS) : shares.filter((share) => id >= share * rows.length).length;
    const values = {
      ...{ uid: `u${id}u`, n: cell("n"), ratio: cell("ratio"), ok: cell("ok") },
      who: id === 0 || random.chance(0.9) ? random.pick(USERS) : null,
      remark: remarkOf(cell("msg"), storage),
      took: random.integer(1, 900) + (step === 0 ? 0 : random.pick([0, 0.25, 0.5])),
      ref: step > 0 && random.chance(0.5) ? random.pick(["E_BUSY", "E_GONE"]) : String(random.integer(1, 9)),
      [NEW_KEY]: step === 0 ? null : BigInt(random.integer(1, 50)),
      [AWKWARD_KEY]: BigInt(random.integer(1, 50)),
      [ARRAY_KEY]: storage.hasArrays ? drawItems(random, id === 0) : null,
    };
    const timeMs = endMs - (rows.length - id) * gapMs + random.integer(0, gapMs - 1);
    return { id, timeMs, level: random.pick(LEVELS), event: random.pick(EVENTS), values, step, isUnusual: false };
  });
  const places = records.map(({ id }) => (random.chance(lateShare) ? random.between(0, rows.length) : id));
  records.sort((left, right) => left.step - right.step || (places[left.id] ?? 0) - (places[right.id] ?? 0));
  const unusual = unusualPositions(
    storage.unusual,
    records.map(({ step }) => step),
  );
  return records.map((record, position) => {
    const isUnusual = unusual.has(position);
    const hasActors = isUnusual || storage.usual.actorKeys !== null;
    const actors = { client: hasActors ? random.pick(CLIENTS) : null, actor: hasActors ? random.pick(USERS) : null };
    return { ...record, isUnusual, values: { ...record.values, ...actors } };
  });
}

/** The records precede `endMs`, which must be recent for rules to count them. */
export function drawScenario(seed: number, number: number, endMs: number): Scenario {
  const storage = drawStorage(new RandomStream(seed, `storage ${number}`));
  const records = drawRecords(new RandomStream(seed, `records ${number}`), endMs, storage);
  const minPadding = storage.unusual.place === "outside" ? Math.ceil(LARGER_THAN_SAMPLE_BYTES / records.length) : 0;
  return { storage: { ...storage, paddingBytes: Math.max(storage.paddingBytes, minPadding) }, records };
}
