/** Writes the records of a scenario as an application, a container runtime and logrotate would. */

import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { parquetWriteBuffer } from "hyparquet-writer";
import { JournalWriter } from "../../support/logs/journal-writer.js";
import type { Cell } from "../generated-log.js";
import { ARRAY_KEY } from "./array-queries.js";
import {
  AWKWARD_KEY,
  type Format,
  LAST_STEP,
  type LogRecord,
  type Scenario,
  type Storage,
  VALUE_FIELDS,
  ZONES,
} from "./scenario.js";
import type { Spelling } from "./unusual-records.js";
import { xmlHeader, xmlOf } from "./xml-text.js";

type Pair = readonly [key: string, value: Cell];

const PRIORITIES = { debug: 7, info: 6, warn: 4, error: 3 } as const;
const PARQUET_TYPES = {
  i64: "INT64",
  f64: "DOUBLE",
  bool: "BOOLEAN",
  string: "STRING",
  timestamp: "TIMESTAMP",
} as const;

function timeText(timeMs: number, { zone, clock }: Storage): string {
  const minutes = ZONES[zone];
  const local = new Date(timeMs + minutes * 60_000).toISOString().slice(0, -1);
  if (clock === "local") return local.replace("T", " ");
  const offset = new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16);
  return local + (minutes === 0 ? "Z" : `${minutes < 0 ? "-" : "+"}${offset}`);
}

const spellingOf = ({ isUnusual }: LogRecord, storage: Storage): Spelling => storage[isUnusual ? "unusual" : "usual"];

function headOf(record: LogRecord, storage: Storage): readonly Pair[] {
  const [{ timeMs, level, event }, { keys }, { clock }] = [record, spellingOf(record, storage), storage];
  const time = clock === "wrapper" ? null : clock === "unix" ? timeMs : timeText(timeMs, storage);
  return [
    [keys[0], time],
    [keys[1], level],
    [keys[2], `${event} was handled`],
  ];
}

/** Returns the name of a value's key in the log. */
function keyOf(name: string, record: LogRecord, storage: Storage): string {
  const [client, actor] = spellingOf(record, storage).actorKeys ?? storage.unusual.actorKeys ?? [];
  return { client, actor, [AWKWARD_KEY]: storage.awkward.stored }[name] ?? name;
}

const valuesOf = (record: LogRecord, storage: Storage): readonly Pair[] => [
  ...Object.entries(record.values).map(
    ([name, value]): Pair => [
      keyOf(name, record, storage),
      typeof value === "string" && /^\d+$/.test(value) ? BigInt(value) : value,
    ],
  ),
  ["padding", "z".repeat(storage.paddingBytes) || null],
];

const present = (pairs: readonly Pair[]): readonly Pair[] => pairs.filter(([, value]) => value !== null);
const quoted = (value: Cell): string => (typeof value === "string" ? JSON.stringify(value) : String(value));
const jsonOf = (pairs: readonly Pair[]): string =>
  `{${present(pairs)
    .map(([key, value]) => `${quoted(key)}:${key === ARRAY_KEY ? value : quoted(value)}`)
    .join()}}`;
const logfmtOf = (pairs: readonly Pair[]): string =>
  present(pairs)
    .map(([key, value]) => `${key}=${/^[\w:.+-]+$/.test(String(value)) ? value : quoted(value)}`)
    .join(" ");
const csvOf = (pairs: readonly Pair[]): string =>
  pairs.map(([, value]) => (typeof value === "string" ? `"${value.replaceAll('"', '""')}"` : (value ?? ""))).join();
const messageOf = (record: LogRecord, storage: Storage): string =>
  `${record.event} was handled ${logfmtOf(valuesOf(record, storage))}`;

export function lineOf(record: LogRecord, format: Format, storage: Storage): string {
  const pairs = [...headOf(record, storage), ...valuesOf(record, storage)];
  if (format === "xml") return xmlOf(spellingOf(record, storage).element, present(pairs), storage.xml);
  const text =
    format === "text"
      ? `${timeText(record.timeMs, storage)} [main] ${record.level.toUpperCase()} com.shop.Cart - ${messageOf(record, storage)}`
      : (format === "json" ? jsonOf : format === "csv" ? csvOf : logfmtOf)(pairs);
  const time = new Date(record.timeMs).toISOString();
  if (storage.wrapper === "docker") return `${JSON.stringify({ log: `${text}\n`, stream: "stdout", time })}\n`;
  return storage.wrapper === "cri" ? `${time} stdout F ${text}\n` : `${text}\n`;
}

/** Returns what precedes the first record of a file. */
export function headerOf(first: LogRecord, storage: Storage): string {
  const names = [...headOf(first, storage), ...valuesOf(first, storage)].map(([name]): Pair => [name, name]);
  return storage.format === "csv" ? `${csvOf(names)}\n` : storage.format === "xml" ? xmlHeader(storage.xml) : "";
}

function parquetOf(records: readonly LogRecord[], storage: Storage): Buffer {
  const { keys } = storage.usual;
  const values = Object.keys(records[0]?.values ?? {}).map((name) => ({
    name: keyOf(name, records[0] as LogRecord, storage),
    type: PARQUET_TYPES[VALUE_FIELDS.find((field) => field.name === name)?.type ?? "string"],
    data: records.map((record) => record.values[name]),
  }));
  const bytes = parquetWriteBuffer({
    rowGroupSize: 50,
    columnData: [
      { name: keys[0], type: "TIMESTAMP", data: records.map(({ timeMs }) => new Date(timeMs)) },
      { name: keys[1], type: "STRING", data: records.map(({ level }) => level) },
      { name: keys[2], type: "STRING", data: records.map(({ event }) => `${event} was handled`) },
      ...values.filter(({ data }) => data.some((value) => value !== null)),
    ],
  });
  return Buffer.from(bytes);
}

export class StoredLog {
  readonly #scenario: Scenario;
  readonly #directory: string;
  readonly #journal: JournalWriter | undefined;

  constructor(scenario: Scenario, directory: string) {
    this.#scenario = scenario;
    this.#directory = directory;
    this.#journal = scenario.storage.format === "journal" ? new JournalWriter(directory) : undefined;
    mkdirSync(directory, { recursive: true });
  }

  /** The argument of a local query, and of `--logs`. */
  get input(): string {
    return this.#journal === undefined ? this.#directory : `journal:${this.#directory}`;
  }

  write(step: number): void {
    const { storage } = this.#scenario;
    const records = this.#scenario.records.filter((record) => record.step === step);
    if (this.#journal !== undefined) {
      if (records.length > 0) this.#writeJournal(this.#journal, records, step);
      return;
    }
    for (let log = 0; log < storage.logs; log += 1) {
      const own = records.filter(({ id }) => id % storage.logs === log);
      const name = join(this.#directory, `app${log}x`);
      if (own.length === 0) continue;
      if (storage.format === "parquet") writeFileSync(`${name}-${step}.parquet`, parquetOf(own, storage));
      else this.#append(`${name}.${storage.format === "csv" ? "csv" : "log"}`, own, step);
    }
  }

  /** Like vacuuming, it leaves the active file of a journal. */
  delete(): void {
    for (const name of readdirSync(this.#directory)) if (name !== "system.journal") rmSync(join(this.#directory, name));
  }

  #writeJournal(journal: JournalWriter, records: readonly LogRecord[], step: number): void {
    const { storage } = this.#scenario;
    if (step > 0 && storage.rotation !== "none") journal.rotate();
    journal.write(
      records.map((record) => ({
        message: messageOf(record, storage),
        timeMs: record.timeMs,
        priority: PRIORITIES[record.level],
        unit: `app@${record.id % storage.logs}`,
      })),
    );
  }

  #append(path: string, records: readonly LogRecord[], step: number): void {
    const { storage } = this.#scenario;
    if (storage.rotation !== "none" && existsSync(path)) rotate(path, storage.rotation === "gzip" ? ".gz" : "");
    const format = step === LAST_STEP ? storage.laterFormat : storage.format;
    const [first] = records as [LogRecord];
    const text = records.map((record) => lineOf(record, format, storage)).join("");
    appendFileSync(
      path,
      (existsSync(path) ? "" : headerOf(first, storage)) + (text.endsWith("\n") ? text : `${text}\n`),
    );
  }
}

function rotate(path: string, suffix: "" | ".gz"): void {
  if (existsSync(`${path}.1${suffix}`)) renameSync(`${path}.1${suffix}`, `${path}.2${suffix}`);
  renameSync(path, `${path}.1`);
  if (suffix === "") return;
  writeFileSync(`${path}.1.gz`, gzipSync(readFileSync(`${path}.1`)));
  rmSync(`${path}.1`);
}
