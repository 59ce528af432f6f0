/** What is masked depends only on the text of a file: not on its offset, its chunks, its compression or the columns of a query. */

import { gzipSync } from "node:zlib";
import { parquetWriteBuffer } from "hyparquet-writer";
import { expect, test } from "vitest";
import { ChunkMasker } from "../../../src/tail/chunk-masker.js";
import { drawText } from "../../support/logs/sensitive-values.js";
import type { RandomStream } from "../../support/random-stream.js";
import { detect, firstDifference, forEachCase, localQueries, readMasked, requestOf } from "./cases.js";
import {
  CORPUS_SIZE,
  DELIMITED_LOGS,
  drawSecret,
  expectedOf,
  KEY_HEADER,
  marked,
  originalOf,
  type PlantedLog,
  plantInCorpus,
} from "./planted-logs.js";

const query = localQueries();
const BLOCK_BYTES = 256 * 1024;
const PART_BYTES = 16 * 1024;
const TIME = "2026-03-02T10:00:00Z";

type Wrap = (text: string, isPart: boolean, stream: string) => string;
const WRAPS: readonly Wrap[] = [
  (text, isPart, stream) => `${TIME} ${stream} ${isPart ? "P" : "F"} ${text}\n`,
  (text, isPart, stream) => `{"log":"${text}${isPart ? "" : "\\n"}","stream":"${stream}","time":"${TIME}"}\n`,
];

/** A long value in a line that a container runtime has split, with lines of the other stream between its parts. */
function drawSplitLine(random: RandomStream): PlantedLog {
  const wrap = random.pick(WRAPS);
  const other = (): string => wrap("other", false, "stderr").repeat(random.pick([0, 0, 1, 300]));
  const parts = Array.from({ length: random.integer(1, random.pick([4, 4, 4, 30])) }, () =>
    wrap(marked(drawText(random, 64).repeat(PART_BYTES / 64)), true, "stdout"),
  );
  const lines = [wrap("sent SAMLResp", true, "stdout"), wrap("onse=", true, "stdout"), ...parts];
  const text = [...lines, wrap(`${drawSecret(random)} ok`, false, "stdout")].map((line) => line + other()).join("");
  return { name: "split line", marked: wrap("started", false, "stdout") + text };
}

function drawPrivateKey(random: RandomStream): PlantedLog {
  const body = Array.from({ length: random.integer(1, 50) }, () =>
    marked(`MII${"Aa".repeat(10)}${drawText(random, 41)}`),
  );
  const lines = ["loading", KEY_HEADER, ...body, marked("Ab1="), KEY_HEADER.replace("BEGIN", "END"), "done"];
  const header = `${TIME} INFO ${"x".repeat(random.integer(1, 900))}:`;
  return { name: "private key", marked: lines.map((line) => `${header} ${line}\n`).join("") };
}

const DRAWS: readonly ((random: RandomStream) => PlantedLog)[] = [
  drawSplitLine,
  drawPrivateKey,
  (random) => plantInCorpus(random, random.integer(0, CORPUS_SIZE)),
  (random) => random.pick(DELIMITED_LOGS)(random),
];

/** Repeats the first line of a log before it, so that a block ends at a random place in the log. */
function shifted(random: RandomStream, log: Buffer): Buffer {
  const first = log.subarray(0, log.indexOf("\n") + 1);
  const size = Math.ceil(log.length / BLOCK_BYTES) * BLOCK_BYTES - random.integer(0, log.length);
  const blanks = size % first.length;
  return Buffer.concat([Buffer.alloc(blanks, "\n"), Buffer.alloc(size - blanks, first), log]);
}

test.each(DRAWS.map((draw, number) => ({ draw, number })))(
  "A file, a stream and a tail mask the same bytes at every offset (log $number)",
  ({ draw, number }) =>
    forEachCase({ concern: `offsets ${number}`, usual: 60, share: 1 / DRAWS.length }, (random) => {
      const { name, marked: text, format: given } = draw(random);
      const [original, expected] = [originalOf(text), expectedOf(text)];
      const format = detect(original, requestOf("secrets", given));
      // A stream finds its directives while it is read. A file lists them with their offsets.
      const isStream = format.startsWith("changing:") || random.chance(0.5);
      const log = shifted(random, original);
      const start = log.length - original.length;
      const first = format.startsWith("changing:") ? JSON.parse(format.slice("changing:".length))[0][1] : format;
      const read = readMasked(random, log, { format: first, start, isStream });
      expect(firstDifference(read, expected), name).toBeUndefined();
      if (first !== format) return;
      const from = random.integer(0, original.length - 1);
      const to = random.integer(from, original.length);
      const chunk = { bytes: original.subarray(from, to), offset: start + from, file: "", node: null };
      const masked = ChunkMasker.of(requestOf("secrets"))?.apply(
        chunk,
        (at, size) => log.subarray(at, at + size),
        format,
      );
      expect(firstDifference(Buffer.from(masked?.bytes ?? []), expected.subarray(from, to)), name).toBeUndefined();
    }),
);

test("A compressed log is masked like the plain one", () =>
  forEachCase({ concern: "compression", usual: 200, share: 0.03 }, async (random) => {
    const { name, marked: text, format } = random.pick(DRAWS)(random);
    const run = (file: string, bytes: Buffer) =>
      query("SELECT _raw FROM records() ORDER BY _offset", file, bytes, requestOf("secrets", format));
    const original = originalOf(text);
    expect(await run("a.log.gz", gzipSync(original)), name).toEqual(await run("a.log", original));
  }));

test("A column of Parquet has the same values, whichever other columns a query reads", () =>
  forEachCase({ concern: "columns", usual: 200, share: 0.03 }, async (random) => {
    const names = Array.from({ length: 8 }, () => random.pick(["DB_PASSWORD", "api_key", "HOME"]));
    const values = names.map((name) => (name === "HOME" ? "/srv" : drawSecret(random)));
    const columnData = [
      { name: "name", data: names },
      { name: "value", data: values.map((value) => String(originalOf(value))) },
      { name: "token", data: names.map(() => String(originalOf(drawSecret(random)))) },
    ];
    const file = new Uint8Array(parquetWriteBuffer({ columnData, rowGroupSize: random.integer(1, 8) }));
    const others = random.pick(["", "", ", token", ", name", ", name, token"]);
    const { rows } = await query(`SELECT value${others}`, "a.parquet", file, requestOf("secrets"));
    expect(rows.map(([value]) => value)).toEqual(values.map((value) => String(expectedOf(value))));
  }));
