/** A search finds the same lines as grep: in several formats, across chunk boundaries, locally and on one or three nodes. */

import { spawnSync } from "node:child_process";
import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gzipSync } from "node:zlib";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parseCursor } from "../../../src/client/search/cursor.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import type { SearchRequest } from "../../../src/client/search/search-request.js";
import type { LogRecord } from "../../../src/engine/search/log-record.js";
import { parseSearch } from "../../../src/engine/search/parse-search.js";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());

const MIB = 2 ** 20;
const START_MS = Date.parse("2026-03-02T00:00:00Z");
const WORDS = ["Timeout", "timeout", "user_id", "userxid", "100%", "a.b", "a+b", "[x]", "(y)", "it's", "ok"];
const clf = (iso: string): string => `${iso.slice(8, 10)}/Mar/2026:${iso.slice(11, 19)} +0000`;

type LineOf = (iso: string, text: string) => string;
/** Name, size and lines. The sizes cross the boundaries of leaves (1 MiB) and chunks (4 MiB). */
const FILES: readonly (readonly [string, number, LineOf])[] = [
  ["access.log", 5 * MIB, (iso, text) => `10.0.0.1 - - [${clf(iso)}] "GET /a HTTP/1.1" 200 7 "-" "${text}"`],
  ["app.json", 2.1 * MIB, (iso, text) => JSON.stringify({ time: iso, level: "info", msg: text })],
  ["app.logfmt", 1.1 * MIB, (iso, text) => `time=${iso} level=warn msg="${text}"`],
  ["old.log.gz", 1.1 * MIB, (iso, text) => `<14>1 ${iso} host app - - - ${text}`],
  ["docker.log", 0.1 * MIB, (iso, text) => JSON.stringify({ log: `${text}\n`, stream: "stdout", time: iso })],
  ["notes.txt", 1.1 * MIB, (_iso, text) => text],
];
const directoryOf = (index: number): string => join(processes.directory, `logs-${index % 3}`);
const paths = FILES.map(([name], index) => join(directoryOf(index), name));
/** grep reads these uncompressed copies. */
const copies = FILES.map(([name]) => join(processes.directory, name));
/** The IDs in the lines that cross a multiple of 1 MiB. */
const boundaryIds: string[] = [];

function textOf(file: number, bytes: number, lineOf: LineOf): string {
  let text = "";
  for (let line = 0; text.length < bytes; line += 1) {
    const id = `id${file}k${line}z`;
    const message = `${WORDS[(line * 7) % WORDS.length]} ${id} ${"lorem ".repeat(20 + (line % 60))}${line % 97}#`;
    const iso = new Date(START_MS + Math.floor((text.length / bytes) * 80_000) * 1000).toISOString();
    const before = text.length;
    text += `${line % 211 === 210 ? `panic ${message}` : lineOf(iso, message)}\n`;
    if (Math.floor(before / MIB) < Math.floor(text.length / MIB)) boundaryIds.push(id);
  }
  return text;
}

let node = "";

beforeAll(async () => {
  const all = join(processes.directory, "all");
  for (const [index, [name, bytes, lineOf]] of FILES.entries()) {
    const text = textOf(index, bytes, lineOf);
    writeFileSync(join(processes.directory, name), text);
    for (const directory of [directoryOf(index), all]) {
      mkdirSync(directory, { recursive: true });
      writeFileSync(join(directory, name), name.endsWith(".gz") ? gzipSync(text, { level: 1 }) : text);
      utimesSync(join(directory, name), new Date("2026-03-03"), new Date("2026-03-03"));
    }
  }
  const flags = (index: number): string[] => ["--name", `n${index}`, "--logs", `spread=${directoryOf(index)}`];
  const first = await processes.node([...flags(0), "--logs", `single=${all}`, "--threads", "2"]);
  await Promise.all([1, 2].map((index) => processes.node([...flags(index), "--join", first.listen, "--threads", "1"])));
  node = first.grpc;
  await eventually(async () => {
    const seen = await runClient(["members", "--node", node]);
    return seen.stdout.match(/"alive"/g)?.length === 3 ? { found: true, seen } : { seen };
  });
});

async function search(inputs: readonly string[], text: string, request: Partial<SearchRequest> = {}) {
  const records: LogRecord[] = [];
  const options = { inputs, node: inputs[0]?.endsWith(":") ? node : undefined };
  const summary = await searchLogs(
    options,
    { search: parseSearch(text), ...request },
    {
      onRecords: (found) => void records.push(...found),
    },
  );
  expect(summary.status.state).toBe("COMPLETED");
  return { records, summary };
}

const nameOf = (file: string): string => basename(file).replace(/^\w+:/, "");
const likeGrep = ({ file, offset, raw, match }: LogRecord): string =>
  [nameOf(file), offset, raw].join(match ? ":" : "-");

function grep(flags: readonly string[]): string[] {
  const options = { cwd: processes.directory, encoding: "utf8", maxBuffer: 64 * MIB, env: { LC_ALL: "C" } } as const;
  const { stdout } = spawnSync("grep", ["-bH", ...flags, ...copies.map((path) => basename(path))], options);
  return stdout.split("\n").filter((line) => line !== "" && line !== "--");
}

/** A search and the flags with which grep finds the same lines. */
const searches = (): fc.Arbitrary<readonly [string, readonly string[]]> => {
  const ids = fc.uniqueArray(fc.constantFrom(...boundaryIds), { minLength: 1, maxLength: 5 });
  const word = fc.tuple(fc.constantFrom(...WORDS), fc.integer({ min: 0, max: 5 }), fc.integer({ min: 1, max: 9 }));
  const phrase = word.map(([text, file, digit]) => `${text} id${file}k${digit}`);
  return fc.oneof(
    ids.map((list) => [list.join(" OR "), ["-F", ...list.flatMap((id) => ["-e", id])]] as const),
    phrase.map((text) => [`"${text}"`, [/[A-Z]/.test(text) ? "-F" : "-Fi", "-e", text]] as const),
    // In a container log, `$` also matches at the end of the wrapped line.
    fc.nat(96).map((digit) => [`/ ${digit}#"?$/`, ["-Ei", "-e", ` ${digit}#"?$`, "-e", ` ${digit}#\\\\n"`]] as const),
    fc.nat(9).map((digit) => [`panic*${digit}#`, ["-i", "-e", `panic.*${digit}#`]] as const),
  );
};

describe.each([
  ["local files", paths],
  ["one node", ["single:"]],
  ["three nodes", ["spread:"]],
])("over %s", (_name, inputs) => {
  test("a search finds the same lines as grep, in the order of each file, merged by time", async () => {
    const property = fc.asyncProperty(searches(), async ([text, flags]) => {
      const { records } = await search(inputs, text);
      const byFile = FILES.flatMap(([name]) => records.filter(({ file }) => nameOf(file) === name));
      expect(byFile.map(likeGrep)).toEqual(grep(flags));
      const times = records.flatMap(({ time }) => (time === null ? [] : Number(time)));
      expect(times).toEqual(times.toSorted((left, right) => left - right));
    });
    await fc.assert(property, { numRuns: 8, endOnFailure: true });
  });
});

describe.each([
  ["local files", paths],
  ["three nodes", ["spread:"]],
])("over %s", (_name, inputs) => {
  test("context has the same lines as grep", async () => {
    const property = fc.asyncProperty(searches(), fc.nat(12), fc.nat(3), async ([text, flags], before, after) => {
      const { records } = await search(inputs, text, { before, after });
      expect(records.map(likeGrep).sort()).toEqual(grep([...flags, `-B${before}`, `-A${after}`]).sort());
    });
    await fc.assert(property, { numRuns: 2, endOnFailure: true });
  });

  test.each(["/ 7#/", "panic"])("pages of the newest matches of %s add up to all of them", async (text) => {
    const { records: all } = await search(inputs, text);
    const limit = Math.ceil(all.length / 2.5);
    const pages: LogRecord[][] = [];
    for (let cursor: string | null | undefined; cursor !== null; ) {
      const page = await search(inputs, text, {
        limit,
        cursor: cursor === undefined ? undefined : parseCursor(cursor),
      });
      pages.unshift(page.records);
      cursor = page.summary.cursor;
    }
    expect(pages.flat().map(likeGrep)).toEqual(all.map(likeGrep));
  });

  test.each([{ limit: 100 }, { sinceMs: START_MS + 79_000_000 }])(
    "%o skips old data without changing the result",
    async (request) => {
      const [seeking, exact] = [
        await search(inputs, "", request),
        await search(inputs, "", { ...request, seeks: false }),
      ];
      expect(seeking.records.length).toBeGreaterThanOrEqual(100);
      expect(seeking.records.map(likeGrep)).toEqual(exact.records.map(likeGrep));
      expect([seeking.summary.skippedBytes > 0, exact.summary.skippedBytes]).toEqual([true, 0]);
    },
  );
});
