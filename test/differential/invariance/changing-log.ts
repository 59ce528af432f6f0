/** One long log in the format of a scenario, with rare keys. It grows, and is edited in place. */

import { appendFileSync, closeSync, mkdirSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { RandomStream } from "../../support/random-stream.js";
import type { Cell } from "../generated-log.js";
import { isLineFormat, type LogRecord, type Scenario, type Storage } from "./scenario.js";
import { headerOf, lineOf } from "./stored-log.js";

/** From a file that is its own sample to one with several cached ranges. Seeking reads all of them whole. */
const SIZES_KIB = [60, 300, 400, 600, 600, 1300];
const USUAL_KEYS = ["uid", "remark", "ratio", "who", "took"];
/** The type of most of these depends on all values together (docs/formats.md#types). */
const RARE_VALUES: readonly (readonly Cell[])[] = [
  [1.9, "1.10", 1.2],
  ["2.10", 2.9],
  [7, "none", "skipped", "denied"],
  [1, 2, 3],
  ["on", "off"],
];
/** The records of a new log are at least this old. */
const AGE_MS = 3_600_000;
const GAP_MS = 100;

interface RareKey {
  readonly name: string;
  readonly values: readonly Cell[];
  /** The number of records that get it at once. */
  readonly count: number;
}

/** A name may be part of a usual one, as `api` is of `rest_api`, or contain it. */
function drawRareKey(random: RandomStream): RareKey {
  const usual = random.pick(USUAL_KEYS);
  const names = [usual.slice(1), usual.slice(1), usual.slice(1), usual.slice(0, -1), `old_${usual}`, "retry"];
  return { name: random.pick(names), values: random.pick(RARE_VALUES), count: random.pick([4, 10, 16]) };
}

/** Gives a key another name of the same length. */
function withoutKey({ values, ...record }: LogRecord, name: string): LogRecord {
  const entries = Object.entries(values).map(([key, value]) => [key === name ? "q".repeat(key.length) : key, value]);
  return { ...record, values: Object.fromEntries(entries) };
}

interface Written {
  record: LogRecord;
  readonly offset: number;
}

export class ChangingLog {
  readonly directory: string;
  /** The IDs of the records that have had a rare key, or have been edited. */
  readonly notable = new Set<number>();
  readonly #path: string;
  readonly #models: readonly LogRecord[];
  readonly #storage: Storage;
  readonly #random: RandomStream;
  readonly #endMs: number;
  readonly #rareKeys: readonly RareKey[];
  readonly #written: Written[] = [];
  readonly #firstCount: number;
  #size = 0;

  /** The scenario must have a format that can be appended to. */
  constructor({ records, storage }: Scenario, directory: string, random: RandomStream) {
    this.directory = directory;
    this.#path = join(directory, storage.format === "csv" ? "app.csv" : "app.log");
    const usual = records.filter(({ step, isUnusual }) => step === 0 && !isUnusual);
    this.#models = usual.length === 0 ? records : usual;
    // The formats with keys have the most state.
    const format = storage.format === "text" && random.chance(0.7) ? "logfmt" : storage.format;
    this.#storage = { ...storage, format, paddingBytes: 0 };
    this.#random = random;
    this.#endMs = Math.max(...records.map(({ timeMs }) => timeMs));
    this.#rareKeys = isLineFormat(storage.format) ? Array.from({ length: 5 }, () => drawRareKey(random)) : [];
    const lineBytes = this.#models.reduce((sum, one) => sum + this.#bytesOf(one).length, 0) / this.#models.length;
    this.#firstCount = Math.ceil((random.pick(SIZES_KIB) * 1024) / lineBytes);
    mkdirSync(directory, { recursive: true });
    this.#write(this.#firstCount, 1);
  }

  /** Only edits give a record a time after this one. */
  get recentMs(): number {
    return this.#endMs - AGE_MS / 4;
  }

  append(): void {
    const count = Math.min(this.#random.pick([1, 40, 300, 300]), Math.ceil(this.#firstCount / 4));
    this.#write(count, 0.04);
  }

  /** Overwrites records with text of the same size. It changes a few at random, and may erase a rare key in all. */
  edit(): void {
    const random = this.#random;
    const descriptor = openSync(this.#path, "r+");
    const overwrite = (written: Written, record: LogRecord): void => {
      const bytes = this.#bytesOf(record);
      if (bytes.length !== this.#bytesOf(written.record).length) return;
      writeSync(descriptor, bytes, 0, bytes.length, written.offset);
      written.record = record;
      this.notable.add(record.id);
    };
    for (const written of Array.from({ length: 5 }, () => random.pick(this.#written)))
      overwrite(written, this.#edited(written.record));
    for (const { name } of this.#rareKeys.filter(() => random.chance(0.3))) {
      for (const written of this.#written.filter(({ record }) => name in record.values))
        overwrite(written, withoutKey(written.record, name));
    }
    closeSync(descriptor);
  }

  /** Corrects the time, renames a key, or masks a number. */
  #edited(record: LogRecord): LogRecord {
    const kind = this.#random.pick(["time", "time", "key", "value"]);
    if (kind === "time") return { ...record, timeMs: this.#endMs - this.#random.integer(0, 60_000) };
    if (kind === "key" && isLineFormat(this.#storage.format)) return withoutKey(record, "took");
    return { ...record, values: { ...record.values, took: String(record.values.took).replace(/\d/g, "x") } };
  }

  /** Each rare key is among the new records with this probability. */
  #write(count: number, rareShare: number): void {
    const [random, first] = [this.#random, this.#written.length];
    const rare = new Map<number, Record<string, Cell>>();
    for (const { name, values, count: times } of this.#rareKeys.filter(() => random.chance(rareShare))) {
      const from = Math.floor(random.pick([0, 0.5, 0.5, 0.5]) * count);
      for (let time = 0; time < times; time += 1)
        rare.set(first + random.integer(from, count - 1), { [name]: values[time % values.length] ?? null });
    }
    for (const id of rare.keys()) this.notable.add(id);
    const parts: Buffer[] = [];
    for (let id = first; id < first + count; id += 1) {
      const model = this.#models[id % this.#models.length] as LogRecord;
      const timeMs = this.#endMs - AGE_MS + (id - this.#firstCount) * GAP_MS;
      const record = { ...model, id, timeMs, values: { ...model.values, uid: `u${id}u`, ...rare.get(id) } };
      const [header, bytes] = [Buffer.from(id === 0 ? headerOf(record, this.#storage) : ""), this.#bytesOf(record)];
      this.#written.push({ record, offset: this.#size + header.length });
      this.#size += header.length + bytes.length;
      parts.push(header, bytes);
    }
    appendFileSync(this.#path, Buffer.concat(parts));
  }

  #bytesOf(record: LogRecord): Buffer {
    const line = lineOf(record, this.#storage.format, this.#storage);
    return Buffer.from(line.endsWith("\n") ? line : `${line}\n`);
  }
}
