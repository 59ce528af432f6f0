import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { expect, test, vi } from "vitest";
import { formatOf, sampleOf } from "../../../src/sources/reading/sample.js";
import { knownFormats } from "../../../src/sources/sampling/known-formats.js";

const NOW_MS = Date.now();
const CORPUS = join(import.meta.dirname, "../engine/formats/corpus");

const sampleAt = (text: Buffer, size = text.length) =>
  sampleOf((target, position) => text.copy(target, 0, position, size), size, NOW_MS);
const linesOf = (count: number, lineAt: (n: number) => string) =>
  Buffer.from(Array.from({ length: count }, (_, n) => `${lineAt(n)}\n`).join(""), "latin1");
const timeOf = (n: number) => new Date(Date.UTC(2026, 2, 2, 10) + n * 100).toISOString();

const LOGS = {
  json: (n) => JSON.stringify({ time: timeOf(n), level: n % 9 ? "info" : "error", msg: `done ${n}`, took: n % 700 }),
  pod: (n) => `${timeOf(n)} stdout F time=${timeOf(n)} level=info msg="task finished" took=${n % 700}`,
  text: (n) => `${timeOf(n)} ${n % 9 ? "INFO" : "ERROR"} [worker-${n % 8}] com.example.Service - finished ${n}`,
  access: (n) => `10.1.0.${n % 250} - - [02/Mar/2026:10:00:00 +0000] "GET /a?id=${n} HTTP/1.1" 200 ${n} "-" "curl/8"`,
};

test.each(Object.keys(LOGS).flatMap((name) => [20_000, 200_000].map((size) => [name, size])))(
  "ordinary appends to a %s log of %d bytes cause no detection",
  (name, from) => {
    const detect = vi.fn(formatOf);
    const [cached, text] = [knownFormats(detect), linesOf(4000, LOGS[name])];
    for (let step = 0; step < 10; step += 1) {
      const sample = sampleAt(text, text.indexOf("\n", from + step * 2000) + 1);
      expect(cached(sample, undefined)).toEqual(formatOf(sample, undefined));
    }
    expect(detect).toHaveBeenCalledTimes(1);
  },
);

test.each([20_000, 200_000])("a log of %d bytes is detected again when it has doubled", (from) => {
  const detect = vi.fn(formatOf);
  const [cached, text] = [knownFormats(detect), linesOf(8000, LOGS.text)];
  const detectionsAt = (size) => {
    cached(sampleAt(text, text.indexOf("\n", size) + 1), undefined);
    return detect.mock.calls.length;
  };
  expect([1, 1.9, 2.1, 2.2].map((factor) => detectionsAt(factor * from))).toEqual([1, 1, 2, 2]);
});

test("lines that do not parse cause one detection, however often they recur", () => {
  const detect = vi.fn(formatOf);
  const cached = knownFormats(detect);
  const text = linesOf(4000, (n) => (n > 3000 && n % 10 === 0 ? `<${n}> unknown` : LOGS.access(n)));
  for (let line = 2900; line < 4000; line += 50)
    cached(sampleAt(text, text.indexOf("\n", text.indexOf(`id=${line + 1} `)) + 1), undefined);
  expect(detect).toHaveBeenCalledTimes(2);
});

test.each([{ user: "ann" }, { took: 1.5 }, { took: "slow" }, { msg: ["a"] }])(
  "appending %j to a short log changes what is known of it",
  (change) => {
    const cached = knownFormats();
    const textOf = (count) =>
      linesOf(count, (n) => JSON.stringify({ ...JSON.parse(LOGS.json(n)), ...(n === 205 && change) }));
    const before = cached(sampleAt(textOf(200)), undefined);
    const after = cached(sampleAt(textOf(300)), undefined);
    expect(after).toEqual(formatOf(sampleAt(textOf(300)), undefined));
    expect(after).not.toEqual(before);
  },
);

test.each([20_000, 200_000])("an appended line that shows the order of day and month counts in %d bytes", (size) => {
  const dated = (date: string, count: number) => `${date}/2020 10:00:00 INFO ready\n`.repeat(count);
  const start = dated("01/02", Math.ceil(size / 31));
  const [cached, text] = [knownFormats(), Buffer.from(start + dated("13/02", 1) + dated("01/02", 3))];
  expect(cached(sampleAt(text, start.length), undefined).format).not.toContain("%d/%m");
  expect(cached(sampleAt(text), undefined).format).toContain("%d/%m");
});

test.each([20_000, 200_000])("an appended line in another encoding is noticed in %d bytes", (size) => {
  const start = linesOf(Math.ceil(size / 80), LOGS.text);
  const [cached, text] = [
    knownFormats(),
    Buffer.concat([start, linesOf(1, (n) => `${LOGS.text(n)} \xee\xf8\xe8\xe1`)]),
  ];
  expect(cached(sampleAt(start), undefined).hasInvalidUtf8).toBe(false);
  expect(cached(sampleAt(text), undefined).hasInvalidUtf8).toBe(true);
});

test("a format is not reused for another request or a rewritten file", () => {
  const [cached, text] = [knownFormats(), linesOf(3000, LOGS.json)];
  cached(sampleAt(text), undefined);
  expect(cached(sampleAt(text), "plain")).toEqual(formatOf(sampleAt(text), "plain"));
  text.write("wait", text.indexOf("took", 50_000));
  expect(cached(sampleAt(text), undefined).format).toContain("wait");
});

test("a log that grows, and changes to another format, is read as it was at more than half its size", () => {
  const logs = readdirSync(CORPUS)
    .map((name) => join(CORPUS, name, "input.log"))
    .filter(existsSync)
    .map((path) => readFileSync(path, "latin1").replace(/\n?$/, "\n"));
  const log = fc.nat(logs.length - 1);
  const history = fc.tuple(log, log, fc.constantFrom(15_000, 135_000), fc.constantFrom(200, 1500, 20_000));
  for (const [first, second, size, stride] of fc.sample(history, { seed: 1, numRuns: 15, unbiased: true })) {
    const repeated = (index, bytes) => logs[index].repeat(Math.ceil(bytes / logs[index].length));
    const start = repeated(first, size + 3 * stride);
    const [cached, text] = [knownFormats(), Buffer.from(start + repeated(second, 9 * stride), "latin1")];
    const fresh = new Map();
    for (let step = -3; step < 9; step += 1) {
      const sample = sampleAt(text, text.indexOf("\n", start.length + step * stride) + 1);
      fresh.set(sample.textBytes, formatOf(sample, undefined));
      const recent = [...fresh].flatMap(([bytes, sampled]) => (2 * bytes > sample.textBytes ? sampled : []));
      expect(recent, `${[first, second, size, stride, step]}`).toContainEqual(cached(sample, undefined));
    }
  }
});
