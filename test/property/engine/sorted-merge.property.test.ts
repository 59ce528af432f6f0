/** Merging sorted partials as streams, and packed partials. The reference is the hash table. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import type { VertexKey } from "../../../src/base/ids.js";
import { CHECKSUM_BYTES } from "../../../src/base/sealed-value.js";
import { sealFirstRows } from "../../../src/engine/answer/parallel-finish.js";
import { firstRows } from "../../../src/engine/finish/finish-query.js";
import { COMBINED } from "../../../src/engine/formats/definitions/known/access-log.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { ROW } from "../../../src/engine/kernels/layout.js";
import { ALL_GROUPS, groupBucketOf } from "../../../src/engine/partial/group-bucket.js";
import {
  finishPartial,
  isPackedPartial,
  partialHeaderBytes,
  wholeChecksumOf,
} from "../../../src/engine/partial/partial-format.js";
import { sourceOf } from "../../../src/engine/partial/row-source.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { mergePartials } from "../../../src/executor/bucket-merge.js";
import { absorbAll, writePartial } from "../../../src/executor/stored-partials.js";
import { SealedFileWriter } from "../../../src/runtime/sealed-file.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { logText } from "../../support/log-text.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../support/logs/generator/log-generator.js";
import { memoryReader, wholeRange } from "../../unit/engine/plans.js";

const directory = temporaryDirectory("sorted");
afterAll(() => removeDirectory(directory));

const MANY_KEYS = Array.from({ length: 31 }, (_, key) => `nullif(bytes % ${key + 2}, 1)`).join(", ");
const STREAMED = [
  "SELECT url, status, remote_addr, count(*), sum(bytes) AS b, min(time), max(-bytes) GROUP BY 1, 2, 3 HAVING count(*) > 0 ORDER BY b DESC LIMIT 7",
  "SELECT DISTINCT _raw LIMIT 3",
  "SELECT bytes, count(*) GROUP BY 1 HAVING count(*) > 2",
  `SELECT url, ${MANY_KEYS}, count(*) GROUP BY ALL LIMIT 5 OFFSET 2`,
];
const WITH_SIDES = "SELECT url, count(DISTINCT remote_addr), median(bytes), first(status) GROUP BY 1";

function engineOf(sql: string) {
  const plan = compileQuery(sql, { nowMs: 0, fields: COMBINED.fields });
  const accumulator = new VertexAccumulator(Kernels.instantiate(), plan.map);
  const empty = (): VertexAccumulator => {
    accumulator.reset();
    return accumulator;
  };
  const scanned = (text: Uint8Array): VertexAccumulator => {
    empty().scan(memoryReader(text), wholeRange(text));
    return accumulator;
  };
  const hashed = (partials, share = ALL_GROUPS): VertexAccumulator => {
    absorbAll(empty(), partials, share);
    return accumulator;
  };
  return { plan, empty, scanned, hashed };
}

const generated = (seed: number, bytes: number): Buffer =>
  Buffer.concat([...generateLog({ ...DEFAULT_LOG_OPTIONS, seed, length: { bytes } })].map((one) => Buffer.from(one)));
const same = (left: Uint8Array, right: Uint8Array): void => expect(Buffer.compare(left, right)).toBe(0);
const shares = fc.integer({ min: 1, max: 5 }).chain((of) => fc.record({ index: fc.nat(of - 1), of: fc.constant(of) }));
const lineWith = (url: string): string =>
  `1.2.3.4 - - [02/Mar/2026:10:15:30 +0000] "GET /${url} HTTP/1.1" 200 5 "-" "-"\n`;

describe.each([...STREAMED, WITH_SIDES])("A packed partial of %s", (sql) => {
  const { scanned, hashed } = engineOf(sql);

  test("merges like the plain one", () => {
    fc.assert(
      fc.property(logText(), shares, (text, share) => {
        const [plain, packed] = [scanned(text).seal(), scanned(text).beginSeal().toPackedBytes()];
        expect([plain, packed].map(wholeChecksumOf)).toEqual([crc32(plain), crc32(packed)]);
        same(hashed([packed], share).seal(), hashed([plain], share).seal());
      }),
      { numRuns: 30, seed: 1 },
    );
  });

  test("with a changed byte and a matching checksum is refused, or merges to a valid partial", () => {
    const packed = scanned(generated(1, 4000)).beginSeal().toPackedBytes();
    fc.assert(
      fc.property(fc.integer({ min: 64, max: packed.length - 9 }), fc.integer({ min: 1, max: 255 }), (at, bits) => {
        const changed = Uint8Array.from(packed, (byte, index) => (index === at ? byte ^ bits : byte));
        finishPartial(changed, { counters: { lines: 0, bytes: 0, unparsed: 0, malformedFields: 0 } });
        try {
          hashed([changed]);
        } catch (error) {
          expect(error).toMatchObject({ name: "PartialError" });
          return;
        }
        if (sql !== WITH_SIDES) hashed([hashed([changed]).seal()]);
      }),
      { numRuns: 300, seed: 2 },
    );
  });
});

describe.each(STREAMED)("Streams of %s", (sql) => {
  const { plan, empty, scanned, hashed } = engineOf(sql);

  function check(texts: readonly Uint8Array[], share = ALL_GROUPS): void {
    const plain = texts.map((text) => scanned(text).seal());
    const mixed = plain.map((one, index) => sourceOf(index % 2 ? one : hashed([one]).beginSeal().toPackedBytes()));
    const all = hashed(plain, share).seal();
    const first = sealFirstRows(plan, hashed(plain, share)).toBytes();
    same(hashed([empty().streamPacked(mixed, share, 1e9)]).seal(), all);
    const accumulator = empty();
    expect(accumulator.streamChosen(mixed, share, (rows) => firstRows(plan, rows))).toBe(true);
    same(accumulator.seal(), first);
  }

  test("give the groups of the hash table", () => {
    const texts = fc.array(logText(20), { maxLength: 9 });
    fc.assert(
      fc.property(texts, shares, (some, share) => check([...some, ...some.slice(1)], share)),
      { numRuns: 40, seed: 3 },
    );
  });

  test("do so for partials that fill many windows and batches", () => {
    const texts = [1, 2, 3].map((seed) => generated(seed, 2_000_000));
    check([...texts, ...texts.slice(1)]);
    check(texts, { index: 1, of: 3 });
  });
});

describe("A bucket", () => {
  const { plan, empty, scanned, hashed } = engineOf(STREAMED[0]);
  const part = { bits: 1, prefix: 0 };
  const merged = (partials, options = {}): Uint8Array =>
    mergePartials(empty(), { kind: "merge", map: plan.map, partials, part, ...options }).toBytes();
  const firstOf = (partials): Uint8Array => sealFirstRows(plan, hashed(partials, groupBucketOf(part))).toBytes();

  function stored(name: string, seed: number) {
    const accumulator = scanned(generated(seed, 3_000_000));
    const draft = { key: name as VertexKey, path: join(directory, name), maxBytes: 1e9 };
    return writePartial(accumulator.beginSeal(), accumulator, plan.map, draft);
  }

  function received(name: string, partial: Uint8Array) {
    const writer = new SealedFileWriter(name, join(directory, name));
    writer.write(partial);
    writer.finish(crc32(partial));
    return { key: name, path: join(directory, name), bytes: partial.length, isReceived: true };
  }

  test("is merged from local files and received slices, packed or not", () => {
    const files = [1, 2, 3, 4].map((seed) => stored(`whole-${seed}`, seed));
    const [packed, plain] = [merged(files.slice(0, 2), { isPacked: true }), merged(files.slice(0, 2))];
    expect([isPackedPartial(packed), isPackedPartial(plain), packed.length < 0.65 * plain.length]).toEqual([
      true,
      false,
      true,
    ]);
    const slices = [received("packed", packed), received("plain", merged([files[2]])), files[3]];
    same(merged(slices, { first: plan }), firstOf(files));
  });

  test.each(["local", "received"])("names a %s file that is damaged", (kind) => {
    const file = stored(`source-${kind}`, 5);
    const damaged = kind === "local" ? file : received("damaged", merged([file], { isPacked: true }));
    const bytes = readFileSync(damaged.path);
    bytes[100_000] ^= 1;
    writeFileSync(damaged.path, bytes);
    for (const options of [{ first: plan }, { isPacked: true }])
      expect(() => merged([damaged, stored(`sound-${kind}-${Object.keys(options)}`, 6)], options)).toThrow(
        expect.objectContaining({ keys: [damaged.key] }),
      );
  });

  test("names a file in which the size of a row overflows", () => {
    const file = stored("overflowing", 7);
    const bytes = readFileSync(file.path);
    bytes.writeUInt32LE(2 ** 32 - 1, CHECKSUM_BYTES + partialHeaderBytes(1) + ROW.keyLength);
    writeFileSync(file.path, bytes);
    for (const options of [{}, { first: plan }, { isPacked: true }])
      expect(() => merged([file], options)).toThrow(expect.objectContaining({ keys: [file.key] }));
  });

  test.each([
    ["rows are longer than a window", [..."abcdef"].map((letter) => lineWith(letter.repeat(700_000)))],
    ["there are too many inputs", Array.from({ length: 300 }, (_, url) => lineWith(`${url % 200}`.repeat(400)))],
  ])("falls back to the hash table if %s", (_why, lines) => {
    const partials = lines.map((line) => scanned(Buffer.from(line)).seal());
    const slice = merged(partials, { isPacked: true });
    same(hashed([slice]).seal(), merged(partials));
    same(merged([slice], { first: plan }), firstOf(partials));
  });
});
