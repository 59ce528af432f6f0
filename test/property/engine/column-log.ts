/** A log in memory with tiny blocks of stored columns. Every scan is compared with a scan of the text alone. */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { sqlName, sqlString } from "../../../src/base/sql-text.js";
import { ScanError } from "../../../src/engine/formats/steps/scan-error.js";
import { type ByteReader, Kernels } from "../../../src/engine/front/bytes.js";
import { VertexAccumulator } from "../../../src/engine/front/execution.js";
import { formatByName, resolveFormat, widenOwnTypes, withCanonicalFields } from "../../../src/engine/front/formats.js";
import { QueryError } from "../../../src/engine/front/sql.js";
import type { MapPlan } from "../../../src/engine/plan.js";
import type { RangeStats } from "../../../src/engine/plan-time.js";
import type { DroppedValues } from "../../../src/job/dropped-values.js";
import type { Finding } from "../../../src/job/findings.js";
import type { ByteRange } from "../../../src/job/tree.js";
import { BlockBuilder } from "../../../src/keep/columns/block-builder.js";
import { compileStage } from "../../../src/planner/compile-stage.js";
import type { ColumnPlace } from "../../../src/ports/executor.js";
import { ColumnFiles, type ColumnLimits } from "../../../src/sources/kept/column-files.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { RandomStream } from "../../support/random-stream.js";

const SEED = Number(process.env.LOGMR_COLUMN_SEED ?? 1);
const LEAVES = 11;
const kernels = Kernels.instantiate();

interface Scanned {
  /** The partial in hex, which has the counters and findings, or an error. */
  readonly partial: string;
  readonly findings: readonly Finding[];
  readonly dropped?: readonly DroppedValues[] | undefined;
  readonly zone: RangeStats | undefined;
  readonly reads: number;
}

interface ScanOptions extends Partial<ByteRange> {
  readonly also?: readonly string[];
  readonly scanSize?: number;
  readonly fileIndex?: number;
}

export class ColumnLog {
  readonly text: Buffer;
  format: string;
  place: ColumnPlace;
  limits: ColumnLimits;

  constructor(text: Buffer, format: string) {
    const directory = temporaryDirectory("columns");
    onTestFinished(() => removeDirectory(directory));
    [this.text, this.format] = [text, format];
    const blocks = [{ start: 0, end: text.length }];
    const removals = { count: Int32Array.of(0), isSweepDue: Int32Array.of(0) };
    this.place = {
      directory,
      stream: "log",
      blocks,
      minFreeShare: 0,
      roomKib: Int32Array.of(2 ** 30),
      removals,
      removalsBefore: 0,
    };
    this.limits = { leafBytes: Math.ceil(text.length / LEAVES), columnShare: 10, builtShare: 100 };
  }

  /** Repeats a sample. The last copies have damaged lines, and values that contradict its types. */
  static mutated(sample: Buffer, name: string, requested?: string): ColumnLog {
    const random = new RandomStream(SEED, `text of ${name}`);
    const { format } = resolveFormat(requested, { bytes: sample, isWhole: true, referenceMs: Date.UTC(2026, 5) });
    const lines = sample.toString("latin1").split(/(?<=\n)/);
    const mutate = (line: string): string => {
      const at = random.integer(0, line.length);
      const inserted = random.pick(["1.10", "x", "", "-", "007", '"', "\n", "\0\0\0\0", "\xff", "9".repeat(18)]);
      return random.chance(0.5) ? line : line.slice(0, at) + line.slice(at).replace(/\d+|[A-Z]+|$/, inserted);
    };
    const copies = Array.from({ length: 8 }, (_, copy) => (copy < 4 ? lines : lines.map(mutate)));
    return new ColumnLog(Buffer.from(copies.flat().join(""), "latin1"), format);
  }

  get files(): readonly string[] {
    return readdirSync(this.place.directory).map((name) => join(this.place.directory, name));
  }

  /** Returns the scan that may use columns. Throws a QueryError for an invalid query. */
  compare(sql: string, { also, ...options }: ScanOptions = {}): Scanned {
    const { map } = compileStage({
      request: { sql, countsNearMisses: true, ...(also && { also }) },
      nowMs: 0,
      formats: [this.format],
      traitsOf: () => ({ name: "log", isEmpty: false, hasUnlistedKeys: false }),
      filesByFrom: undefined,
      lookups: new Map(),
      results: new Map(),
    }).plan;
    const expected = this.#scan(map, options, undefined);
    const found = this.#scan(map, options, new ColumnFiles(this.place, this.limits));
    const context = JSON.stringify({ sql, also, options, format: this.format });
    expect(found.partial, context).toBe(expected.partial);
    if (found.zone !== undefined) expect(found.zone, context).toEqual(expected.zone);
    return found;
  }

  build(): void {
    const builder = new BlockBuilder(kernels, this.format, this.limits);
    for (let start = 0; start < this.text.length; start += 4 * this.limits.leafBytes)
      builder.build({ read: this.#read }, this.place, start, this.text.length);
  }

  readonly #read: ByteReader["read"] = (target, position) => this.text.subarray(position).copy(target);

  #scan(map: MapPlan, options: ScanOptions, columns: ColumnFiles | undefined): Scanned {
    const { scanSize = this.text.length, fileIndex } = options;
    let [reads, zone]: [number, RangeStats?] = [0];
    const read: ByteReader["read"] = (target, position) => {
      reads += 1;
      return this.#read(target, position);
    };
    const onSeen = (stats: RangeStats): void => {
      zone = stats;
    };
    const range = { start: 0, end: scanSize, scanSize, format: this.format, nodeName: "a", ...options };
    try {
      const accumulator = new VertexAccumulator(kernels, map);
      accumulator.scan(
        { read, close: () => undefined, columns },
        { ...range, fileName: `${fileIndex}.log` },
        { onSeen },
      );
      const partial = Buffer.from(accumulator.seal()).toString("hex");
      return {
        partial,
        findings: accumulator.counters.findings ?? [],
        dropped: accumulator.counters.dropped,
        zone,
        reads,
      };
    } catch (error) {
      if (!(error instanceof Error && "code" in error)) throw error;
      return { partial: String(error), findings: [], zone, reads };
    }
  }
}

function randomQuery(random: RandomStream, log: ColumnLog): { sql: string; also?: readonly string[] } {
  const { fields } = withCanonicalFields(formatByName(log.format));
  const words = log.text.toString("latin1").match(/[a-z]{3,}/gi) ?? ["none"];
  const common = (): string =>
    random.pick(["_time", "_level", "_message", "_pattern", `"_fields.${random.pick(words)}"`]);
  const field = (): string => (random.chance(0.3) ? common() : sqlName(random.pick(fields).name));
  const [one, other, word] = [field(), field(), sqlString(`%${random.pick(words)}%`)];
  const condition = (): string =>
    random.pick([
      "true",
      "true",
      `${field()} IS NULL`,
      `${one} IS NOT NULL`,
      `CAST(${field()} AS VARCHAR) LIKE ${word}`,
      `CAST(CAST(${field()} AS VARCHAR) AS BIGINT) > 100`,
      "_level = 'error'",
      `_offset > ${random.integer(0, log.text.length)}`,
      `_raw LIKE ${word}`,
    ]);
  const from = `FROM ${random.pick(["logs", "logs", "records()"])} WHERE ${condition()} AND ${condition()}`;
  const countBy = (keys: string): string => `SELECT ${keys}, count(*) ${from} GROUP BY ${keys}`;
  return random.pick([
    { sql: "SELECT count(*)" },
    { sql: "SELECT count(*) FROM unparsed()" },
    { sql: countBy(one) },
    { sql: countBy(`${one}, ${other}`) },
    { sql: countBy(one), also: [countBy(other), countBy(`_level, ${one}`)] },
    { sql: `SELECT count(DISTINCT ${one}), max(${other}), first(${one}) ${from}` },
    { sql: `SELECT ${one}, ${other} ${from}` },
    { sql: `SELECT ${one}, _file ${from} LIMIT ${random.integer(1, 40)}` },
    { sql: `SELECT *, _time, _level ${from}` },
    { sql: `SELECT _raw, ${one} ${from} ORDER BY _time DESC, _offset DESC LIMIT 5` },
  ]);
}

/** Mixes random queries with building, damage, widening and a changing end. Counts the scans, and those that read no text. */
export function runHistory(log: ColumnLog, name: string, steps: number): { compared: number; withoutText: number } {
  const random = new RandomStream(SEED, `history of ${name}`);
  const counts = { compared: 0, withoutText: 0 };
  for (let step = 0; step < steps; step += 1) {
    if (random.chance(0.2) && log.files.length > 0) {
      const path = random.pick(log.files);
      const bytes = readFileSync(path);
      const at = random.integer(0, bytes.length);
      const flipped = bytes.map((byte, index) => (index === at ? byte ^ 1 : byte));
      writeFileSync(path, random.pick([flipped, flipped, bytes.subarray(0, at), readFileSync(random.pick(log.files))]));
    }
    const { sql, ...rest } = randomQuery(random, log);
    const scanSize = random.chance(0.1) ? random.integer(1, log.text.length) : log.text.length;
    const start = random.integer(0, scanSize);
    try {
      if (random.chance(0.08)) log.build();
      for (const range of [{}, {}, { start, end: random.integer(start, scanSize) }]) {
        const options = {
          ...rest,
          ...range,
          scanSize,
          fileIndex: random.integer(0, 3),
        };
        const { reads, findings } = log.compare(sql, options);
        counts.compared += 1;
        counts.withoutText += Number(reads === 0 && range.start === undefined);
        if (random.chance(0.2)) log.format = widenOwnTypes(log.format, findings, false);
      }
    } catch (error) {
      if (!(error instanceof QueryError || error instanceof ScanError)) throw error;
    }
  }
  return counts;
}
