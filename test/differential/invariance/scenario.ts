/** A drawn table of records, and one drawn way to store it. */

import { RandomStream } from "../../support/random-stream.js";
import type { Cell, GeneratedLog, LogField } from "../generated-log.js";
import { recordLog } from "../record-log.js";

/** A log is written in steps, with queries in between. */
export const STEPS = [0, 1, 2] as const;
export const LAST_STEP = 2;

export const LEVELS = ["debug", "info", "warn", "error"] as const;
export const EVENTS = ["checkout", "refund", "signup", "timeout", "shipment"];
export const USERS = ["ada", "bob", "cyd", "Zoë"];
/** Offsets in minutes. None has daylight saving time, whose repeated hour is ambiguous (docs/sql.md#logs-without-a-time-zone). */
export const ZONES = { UTC: 0, "Asia/Tokyo": 540, "Asia/Kolkata": 330, "-03:00": -180 } as const;

export interface LogRecord {
  readonly id: number;
  /** Distinct, because the names of files break ties (docs/sql.md#differences-from-duckdb). */
  readonly timeMs: number;
  readonly level: (typeof LEVELS)[number];
  /** The first word of the message. */
  readonly event: string;
  readonly values: Readonly<Record<string, Cell>>;
  readonly step: number;
}

const LINE_FORMATS = ["json", "logfmt", "text"] as const;
export type Format = (typeof LINE_FORMATS)[number] | "csv" | "parquet" | "journal";
export const isLineFormat = (format: Format): boolean => LINE_FORMATS.some((known) => known === format);

export const KEY_NAMES = [
  ["time", "level", "msg"],
  ["ts", "level", "msg"],
  ["@timestamp", "severity", "message"],
  ["timestamp", "level", "message"],
] as const;

export interface Storage {
  readonly format: Format;
  /** The format of the last step. */
  readonly laterFormat: Format;
  readonly keys: (typeof KEY_NAMES)[number];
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
];

const CANONICAL_FIELDS: readonly LogField[] = [
  field("time", "timestamp", { sql: "_time" }),
  field("level", "string", { sql: "(_level || '')" }),
  field("event", "string", { sql: "split_part(_message, ' ', 1)" }),
];

/** Returns the records as the oracle and the query generator see them. */
export const tableOf = (records: readonly LogRecord[]): GeneratedLog => ({
  format: "json",
  fields: [...CANONICAL_FIELDS, ...VALUE_FIELDS],
  rows: records.map(({ timeMs, level, event, values }) => [
    ...[BigInt(timeMs) * 1000n, level, event],
    ...VALUE_FIELDS.map(({ name }) => values[name] ?? null),
  ]),
  text: "",
  unparsed: 0,
});

function drawStorage(random: RandomStream): Storage {
  const format = random.pick<Format>([...LINE_FORMATS, ...LINE_FORMATS, "json", "text", "csv", "parquet", "journal"]);
  const hasLines = isLineFormat(format);
  const laterFormat = hasLines && random.chance(0.45) ? random.pick(LINE_FORMATS) : format;
  const wrapper = hasLines ? random.pick(["none", "none", "none", "cri", "docker"] as const) : "none";
  const rotation = random.pick(["none", "none", "rename", "gzip"] as const);
  const clocks = ["offset", "local", "local", wrapper === "none" ? "unix" : "wrapper"] as const;
  // Only its first 128 KiB make a file mixed (docs/formats.md#mixed-files).
  const staysSmall = laterFormat !== format && rotation === "none";
  // Parquet cannot be kept (docs/formats.md#parquet).
  const isKept = format !== "parquet" && random.chance(0.85);
  return {
    ...{ format, laterFormat, wrapper, rotation, isKept },
    keys: random.pick(KEY_NAMES),
    zone: random.pick(Object.keys(ZONES) as Storage["zone"][]),
    clock: random.pick(clocks),
    logs: random.chance(0.02) ? 200 : random.pick([1, 1, 1, 1, 2, 2, 3, 7, 17]),
    paddingBytes: staysSmall ? 0 : random.chance(0.08) ? 9000 : random.pick([0, 0, 900]),
    isDeleted: isKept && random.chance(staysSmall ? 0.2 : 0.6),
    sharesZone: random.chance(staysSmall ? 0.8 : 0.3),
  };
}

function drawRecords(random: RandomStream, endMs: number, lateShare: number): readonly LogRecord[] {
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
      remark: cell("msg"),
      took: random.integer(1, 900) + (step === 0 ? 0 : random.pick([0, 0.25, 0.5])),
      ref: step > 0 && random.chance(0.5) ? random.pick(["E_BUSY", "E_GONE"]) : String(random.integer(1, 9)),
      [NEW_KEY]: step === 0 ? null : BigInt(random.integer(1, 50)),
    };
    const timeMs = endMs - (rows.length - id) * gapMs + random.integer(0, gapMs - 1);
    return { id, timeMs, level: random.pick(LEVELS), event: random.pick(EVENTS), values, step };
  });
  const places = records.map(({ id }) => (random.chance(lateShare) ? random.between(0, rows.length) : id));
  return records.sort((left, right) => left.step - right.step || (places[left.id] ?? 0) - (places[right.id] ?? 0));
}

/** The records precede `endMs`, which must be recent for rules to count them. */
export function drawScenario(seed: number, number: number, endMs: number): Scenario {
  const storage = drawStorage(new RandomStream(seed, `storage ${number}`));
  const random = new RandomStream(seed, `records ${number}`);
  // A time range can miss a journal's entries that are out of order (docs/inputs.md#limits-of-the-journal).
  const lateShare = storage.format === "journal" ? 0 : random.pick([0, 0.05, 0.3]);
  return { storage, records: drawRecords(random, endMs, lateShare) };
}
