import { appendFileSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import { fileLocator } from "../../../src/sources/reading/open-reader.js";
import { type KnownText, SearchedLines, sampleKeys } from "../../../src/sources/sampling/sample-keys.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { pick } from "./growing-logs.js";

const FORMAT = 'json:[["n","i64"],["msg","string"]]';

const knownText = (path: string, lines: SearchedLines, isPresumed: boolean): KnownText => ({
  lines,
  isPresumed,
  read: (target, position) => readFileSync(path).copy(target, 0, position),
});

test.each([1, 2, 3])("Searching only the new lines of each block finds the same keys (seed %d)", (seed) => {
  const [random, directory] = [new SeededRandom(seed), temporaryDirectory("keys")];
  onTestFinished(() => removeDirectory(directory));
  const path = join(directory, "app.log");
  const [searched, formats] = [new SearchedLines(), new Set<string>()];
  for (let step = 0; step < 60; step += 1) {
    const lines = Array.from({ length: step === 0 ? 2000 : pick(random, [1, 10, 100, 400]) }, (_, n) => {
      const rare = random.chance(0.002) && { [`key${random.below(9)}`]: 1 };
      return `${JSON.stringify({ n, msg: "x".repeat(random.below(300)), ...rare })}\n`;
    });
    appendFileSync(path, lines.join(""));
    const sampled = { format: FORMAT, isEmpty: false, isFullySampled: false, hasInvalidUtf8: false };
    const input = {
      ...sampled,
      path,
      locator: fileLocator(path),
      size: statSync(path).size,
      mtimeMs: 0,
      version: undefined,
    };
    const maxBytes = pick(random, [80_000, 270_000, 270_000, 270_000]);
    const { format } = sampleKeys(input, FORMAT, maxBytes, knownText(path, searched, step % 5 > 0));
    expect(format, `step ${step}`).toBe(sampleKeys(input, FORMAT, maxBytes).format);
    formats.add(format);
  }
  expect(formats.size).toBeGreaterThan(3);
});

const cri = (stream: string, tag: string, text: string) => `2026-03-02T10:00:00.000000000Z ${stream} ${tag} ${text}\n`;

/** Returns a function that appends text, and samples the whole file both with and without the earlier samples. */
function wholeSampler(format: string) {
  const directory = temporaryDirectory("keys");
  onTestFinished(() => removeDirectory(directory));
  const [path, searched] = [join(directory, "0.log"), new SearchedLines()];
  const sampled = {
    format,
    isEmpty: false,
    isFullySampled: false,
    hasInvalidUtf8: false,
    mtimeMs: 0,
    version: undefined,
  };
  const append = (text: string, isPresumed = false) => {
    appendFileSync(path, text);
    const input = { ...sampled, path, locator: fileLocator(path), size: statSync(path).size };
    return {
      resumed: sampleKeys(input, format, 2 ** 22, knownText(path, searched, isPresumed)),
      fresh: sampleKeys(input, format, 2 ** 22),
    };
  };
  return { path, searched, append };
}

test.each([1, 2, 3])("A file that is sampled whole has the same keys after any append (seed %d)", (seed) => {
  const [random, formats] = [new SeededRandom(seed), new Set<string>()];
  const { append } = wholeSampler(`cri:${FORMAT}`);
  let unwritten = "";
  for (let n = 0; n < 150; n += 1) {
    const rare = random.chance(0.15) && { [`key${random.below(9)}`]: pick(random, [1, 1.5, "text"]) };
    const record = JSON.stringify({ n, ...rare, msg: "paid" });
    const [cut, other] = [random.below(record.length), cri("stderr", "F", '{"n":0}')];
    const lines = random.chance(0.5)
      ? [cri("stdout", "F", record)]
      : [
          cri("stdout", "P", record.slice(0, cut)),
          ...pick(random, [[], [other]]),
          cri("stdout", "F", record.slice(cut)),
        ];
    for (const line of lines) {
      const text = unwritten + line;
      const end = random.chance(0.2) ? random.below(text.length) : text.length;
      unwritten = text.slice(end);
      const { resumed, fresh } = append(text.slice(0, end), n % 5 > 0);
      expect(resumed, `record ${n}`).toEqual(fresh);
      formats.add(resumed.format);
    }
  }
  expect(formats.size).toBeGreaterThan(5);
});

test("A key is found in a file that was rewritten before it grew", () => {
  const { path, append } = wholeSampler(FORMAT);
  append('{"n":1,"old":1}\n');
  writeFileSync(path, '{"n":1,"new":1}\n');
  const { resumed, fresh } = append('{"n":2}\n');
  expect(resumed).toEqual(fresh);
  expect(resumed.format).toContain('"new"');
});

test("After an ordinary append, the keys of the earlier lines are not inferred again", () => {
  const { searched, append } = wholeSampler(FORMAT);
  append('{"n":1,"rare":1}\n');
  searched.whole.extended = "remembered";
  expect(append('{"n":2}\n').resumed.format).toBe("remembered");
  const { resumed, fresh } = append('{"n":3,"rare":"text"}\n');
  expect(resumed).toEqual(fresh);
});
