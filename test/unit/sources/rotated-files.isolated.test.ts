/** Performs logrotate's steps one by one. A query that starts at any point must see each line once. */

import {
  appendFileSync,
  closeSync,
  existsSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import type { ManifestFile } from "../../../src/job/manifest.js";
import type { FileDescription, OpenOutcome } from "../../../src/ports/source-catalog.js";
import { DirectoryCatalog } from "../../../src/sources/catalog/directory-catalog.js";
import { CLOCK_TOLERANCE_MS, GrowingCopies } from "../../../src/sources/duplicates/growing-copies.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { until } from "../../support/polling.js";

const directory = temporaryDirectory("rotated");
const at = (name: string): string => join(directory, name);
const dataDir = temporaryDirectory("data");
let catalog: DirectoryCatalog;
beforeAll(() => {
  const clock = { nowMs: () => performance.now(), wallMs: () => Date.now() };
  catalog = new DirectoryCatalog([{ name: "app", shared: false, directory }], clock, dataDir);
});
afterAll(async () => {
  await catalog.close();
  removeDirectory(dataDir);
  removeDirectory(directory);
});

const linesOf = (name: string): readonly string[] => Array.from({ length: 2_000 }, (_, index) => `${name} ${index}`);
const LOGS = ["new", "middle", "old"] as const;
const textOf = (name: string): string => `${linesOf(name).join("\n")}\n`;

type Step = () => void;

/** `a.log`, `a.log.1` and `a.log.2.gz`, an hour old. */
function start(): void {
  for (const name of ["a.log", "a.log.1", "a.log.1.gz", "a.log.2", "a.log.2.gz", "a.log.3.gz"]) {
    rmSync(at(name), { force: true });
  }
  writeFileSync(at("a.log"), textOf("new"));
  writeFileSync(at("a.log.1"), textOf("middle"));
  writeFileSync(at("a.log.2.gz"), gzipSync(textOf("old")));
  const hourAgo = Date.now() / 1000 - 3600;
  for (const name of ["a.log", "a.log.1", "a.log.2.gz"]) utimesSync(at(name), hourAgo, hourAgo);
}

const rename =
  (from: string, to: string): Step =>
  () =>
    renameSync(at(from), at(to));

/** Four writes, then the modification time, then the end of the file. */
function compress(name: string): readonly Step[] {
  const compressed = (): Buffer => {
    const bytes = gzipSync(readFileSync(at(name)));
    bytes.writeUInt32LE(Math.floor(statSync(at(name)).mtimeMs / 1000), 4);
    return bytes;
  };
  const write =
    (quarter: number): Step =>
    () => {
      const bytes = compressed();
      const from = (quarter * bytes.length) >> 2;
      appendFileSync(at(`${name}.gz`), bytes.subarray(from, ((quarter + 1) * bytes.length) >> 2));
    };
  return [
    () => closeSync(openSync(at(`${name}.gz`), "w")),
    ...[0, 1, 2, 3].map(write),
    () => utimesSync(at(`${name}.gz`), statSync(at(name)).atime, statSync(at(name)).mtime),
    () => rmSync(at(name)),
  ];
}

const copy = (from: string, to: string): readonly Step[] => {
  const write =
    (quarter: number): Step =>
    () => {
      const bytes = readFileSync(at(from));
      appendFileSync(at(to), bytes.subarray((quarter * bytes.length) >> 2, ((quarter + 1) * bytes.length) >> 2));
    };
  return [() => writeFileSync(at(to), ""), ...[0, 1, 2, 3].map(write), () => truncateSync(at(from), 0)];
};

const SHIFT = [rename("a.log.2.gz", "a.log.3.gz"), rename("a.log.1", "a.log.2")];
const MOVE = [rename("a.log", "a.log.1"), () => writeFileSync(at("a.log"), "")];
const KINDS: readonly (readonly [string, readonly Step[]])[] = [
  ["compress, delaycompress", [...SHIFT, ...MOVE, ...compress("a.log.2")]],
  [
    "compress",
    [...compress("a.log.1"), rename("a.log.2.gz", "a.log.3.gz"), rename("a.log.1.gz", "a.log.2.gz"), ...MOVE],
  ],
  ["copytruncate", [...SHIFT, ...copy("a.log", "a.log.1")]],
];

/** `then` runs between planning a job and starting it. */
async function readByNode(then: () => void): Promise<readonly string[]> {
  const files = await new Promise<readonly FileDescription[]>((resolve) =>
    catalog.describe({ source: "app", glob: "a.log*", detail: "versions" }, ({ files }) => resolve(files)),
  );
  then();
  const texts = files.map(async ({ leafDigests, problem, ...file }) => {
    expect(problem).toBeUndefined();
    const wanted: ManifestFile = { ...file, source: "app", node: null, spanDigests: leafDigests };
    const opened = await new Promise<OpenOutcome>((resolve) => catalog.open(wanted, resolve));
    if (typeof opened === "string") throw new Error(`${file.path}: ${opened}`);
    const bytes = readFileSync(opened.locator.path).subarray(0, file.scanSize);
    return (file.encoding === "gzip" ? gunzipSync(bytes) : bytes).toString();
  });
  return (await Promise.all(texts)).join("").trimEnd().split("\n");
}

async function readByCommand(): Promise<readonly string[]> {
  const files = [at("a.log*")];
  const { table } = await runLocalQuery({ sql: "SELECT _raw", files, format: "plain", threads: 1 });
  return table.rows.map(([line]) => String(line));
}

/** Resolves once a new file is so much younger than the logs that it can be a copy. */
async function nextFileTime(): Promise<void> {
  const fileTimeMs = (): number => {
    writeFileSync(join(dataDir, "clock"), "tick");
    return statSync(join(dataDir, "clock")).ctimeMs;
  };
  const startMs = fileTimeMs();
  await until(() => fileTimeMs() > startMs + CLOCK_TOLERANCE_MS, fileTimeMs);
}

function isCopying(): boolean {
  const [log, copied] = ["a.log", "a.log.1"].map((name) =>
    existsSync(at(name)) ? readFileSync(at(name), "utf8") : "",
  );
  return copied !== "" && log?.startsWith(copied ?? "") === true;
}

/** The number of lines per log, and of distinct lines. */
const countsOf = (lines: readonly string[]): unknown =>
  LOGS.map((name) => {
    const own = lines.filter((line) => line.startsWith(name));
    return [name, own.length, new Set(own).size];
  });
const EACH_ONCE = countsOf(LOGS.flatMap(linesOf));

describe.each(KINDS)("Rotation with %s", (kind, steps) => {
  test.each(steps.map((_step, done) => done))("has each line once for a query after step %i", async (done) => {
    const rest = [...steps];
    const goOn = (count = rest.length): void => {
      for (const step of rest.splice(0, count)) step();
    };
    start();
    await nextFileTime();
    goOn(done);
    // A query waits for a copy to finish.
    const attempts = vi.spyOn(GrowingCopies.prototype, "find");
    onTestFinished(() => attempts.mockRestore());
    const lines = readByCommand();
    if (isCopying()) {
      await until(
        () => attempts.mock.results.some(({ value }) => value !== undefined),
        () => attempts.mock.results,
      );
      goOn();
    }
    expect(countsOf(await lines)).toEqual(EACH_ONCE);
    // A log that is truncated between planning and starting a job is rejected.
    expect(countsOf(await readByNode(kind === "copytruncate" ? () => undefined : goOn))).toEqual(EACH_ONCE);
  });
});
