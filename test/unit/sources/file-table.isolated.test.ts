import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { crc32, gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import type { DescribeRequest, FileDescription } from "../../../src/ports/source-catalog.js";
import { OpenArchives } from "../../../src/sources/archives/open-archives.js";
import { identityOf } from "../../../src/sources/files/file-identity.js";
import { hasVersion } from "../../../src/sources/files/file-version.js";
import { isBeingWritten } from "../../../src/sources/model/quiet-time.js";
import { KEY_SAMPLE_BYTES } from "../../../src/sources/sampling/sample-keys.js";
import { FileRows } from "../../../src/sources/table/file-rows.js";
import { FileTable } from "../../../src/sources/table/file-table.js";
import { directReads, type SlowReads } from "../../../src/sources/table/slow-reads.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { LINES, logWriter, pick } from "./growing-logs.js";

const counts = vi.hoisted(() => ({ stats: 0, opens: 0, readBytes: 0 }));
vi.mock("node:fs", async (original) => {
  const real = await original<typeof fs>();
  const counted =
    <Call extends (...given: never[]) => unknown>(call: Call, count: (result: number) => void) =>
    (...given: Parameters<Call>) => {
      const result = call(...given);
      count(result as number);
      return result;
    };
  const countStat = (): void => {
    counts.stats += 1;
  };
  return {
    ...real,
    statSync: counted(real.statSync, countStat),
    lstatSync: counted(real.lstatSync, countStat),
    fstatSync: counted(real.fstatSync, countStat),
    openSync: counted(real.openSync, () => {
      counts.opens += 1;
    }),
    readSync: counted(real.readSync, (bytes) => {
      counts.readBytes += bytes;
    }),
  };
});

const SEEDS = Number(process.env.LOGMR_TABLE_SEEDS ?? 4);
let [root, logs] = ["", ""];
let slow: SlowReads;
let table: FileTable;
let samplesKeys = false;

beforeEach(() => {
  root = fs.realpathSync(temporaryDirectory("table"));
  logs = join(root, "logs");
  fs.mkdirSync(logs);
  samplesKeys = false;
  slow = directReads(new OpenArchives(root));
  table = new FileTable(root, { generations: "generations.json", arrivals: "arrivals.json" }, slow);
});
afterEach(() => {
  vi.restoreAllMocks();
  removeDirectory(root);
});

async function list(
  detail: DescribeRequest["detail"],
  wallMs: number,
  pinned: readonly (string | undefined)[] = [],
): Promise<readonly FileDescription[]> {
  const scope = { directory: logs, linkTargets: [], pinned: new Set(pinned.map(String)) };
  const { files, loan } = await table.describe({ ...scope, glob: "**", detail, wallMs, samplesKeys });
  if (loan !== undefined) table.release(loan.id);
  return files;
}

/** Makes the table take the times of files as final, without waiting for that. */
function settle(): void {
  vi.restoreAllMocks();
  vi.spyOn(Date, "now").mockReturnValue(Date.now() + 60_000);
}

/** Reads each file from scratch, with the code that also describes compressed files. */
async function describeAfresh(detail: DescribeRequest["detail"], wallMs: number): Promise<readonly FileDescription[]> {
  const files: FileDescription[] = [];
  const keySampleBytes = samplesKeys ? KEY_SAMPLE_BYTES / fs.readdirSync(logs).length : 0;
  for (const path of fs.readdirSync(logs).sort()) {
    const location = join(logs, path);
    const descriptor = fs.openSync(location, "r");
    const excludesPartialLine = isBeingWritten(fs.fstatSync(descriptor).mtimeMs, wallMs);
    const request = { descriptor, path, location, detail, format: undefined, keySampleBytes, wallMs };
    const [file] = await directReads(new OpenArchives(root)).describeFile({ ...request, excludesPartialLine });
    const isCutOff =
      excludesPartialLine && !path.endsWith(".gz") && file.scanSize < file.size && file.size % 4096 !== 0;
    files.push(
      isCutOff ? { ...file, note: expect.stringContaining(`the last line of "${path}" has no newline`) } : file,
    );
    fs.closeSync(descriptor);
  }
  return files;
}

function changeOneFile(random: SeededRandom, write: ReturnType<typeof logWriter>, step: number): void {
  const path = join(logs, "app.log");
  const kind = random.next() % 24;
  if (kind === 0) {
    for (const name of fs.readdirSync(logs)) if (name !== "app.log") fs.rmSync(join(logs, name));
    fs.renameSync(path, `${path}.${step}`);
    fs.writeFileSync(path, write(pick(random, [0, 3, 2000])));
  } else if (kind === 1) fs.writeFileSync(path, logWriter(random)(pick(random, [0, 40, 2000, 6000])));
  else if (kind === 2)
    fs.writeFileSync(
      path,
      fs
        .readFileSync(path)
        .reverse()
        .map((byte) => (byte < 0x80 ? byte : 0x20)),
    );
  else if (kind === 3) fs.writeFileSync(join(logs, "old.gz"), gzipSync(write(50)));
  else if (kind === 4) fs.truncateSync(path, fs.statSync(path).size >> 1);
  else if (kind < 7) fs.appendFileSync(path, write(2).subarray(0, -7));
  else if (kind > 8) fs.appendFileSync(path, write(pick(random, [1, 2, 8, 40, 400])));
}

/** Returns the descriptions that a file may have: its current one, with what its sample showed at any size above half. */
function withRecentSamples(fresh: FileDescription, earlier: readonly FileDescription[]): readonly FileDescription[] {
  const recent = earlier.filter(({ scanSize }) => scanSize <= fresh.scanSize && 2 * scanSize > fresh.scanSize);
  return [fresh, ...recent.map(({ format, doubts }) => ({ ...fresh, format, doubts }))];
}

// Seed 21 has a line with two levels among others that start like it, and seed 62 a request among lines of text.
test.each([...new Set([...Array.from({ length: SEEDS }, (_, index) => index + 1), 21, 62])])(
  "The table describes a changing directory as reading it from scratch does, with a recent sample (seed %d)",
  async (seed) => {
    const random = new SeededRandom(seed);
    const write = logWriter(random);
    samplesKeys = seed % 2 === 0;
    fs.writeFileSync(join(logs, "app.log"), write(pick(random, [1000, 2500, 2500]), true));
    const earlier: FileDescription[] = [];
    for (let step = 0; step < 25; step += 1) {
      changeOneFile(random, write, step);
      const [detail, wallMs] = [
        pick(random, ["sizes", "versions"] as const),
        Date.now() + pick(random, [2000, 2000, 20_000]),
      ];
      const files = await list(detail, wallMs);
      const plain = files.map(({ generation: _, identity: __, listedVersion: ___, ...file }) => file);
      const fresh = await describeAfresh(detail, wallMs);
      expect(plain).toHaveLength(fresh.length);
      for (const [n, file] of fresh.entries())
        expect(withRecentSamples(file, earlier), `step ${step}`).toContainEqual(plain[n]);
      earlier.push(...fresh);
      for (const file of detail === "sizes" ? files : []) {
        const descriptor = fs.openSync(join(logs, file.path), "r");
        const bytes = fs.readFileSync(descriptor);
        expect(hasVersion(descriptor, file.listedVersion)).toBe(true);
        expect(file.listedVersion).toMatchObject({
          headCrc32: crc32(bytes.subarray(0, 4096)),
          lastCrc32: crc32(bytes.subarray(-4096)),
        });
        fs.closeSync(descriptor);
      }
    }
  },
  60_000,
);

test.each(Array.from({ length: SEEDS }, (_, index) => index + 1))(
  "Among many files, only the new lines are read, and they give the formats and keys that whole samples give (seed %d)",
  async (seed) => {
    const random = new SeededRandom(seed);
    const writers = [25, 80, 300, 600, 1100, 2500].map((lines, n) => {
      const write = logWriter(random);
      fs.writeFileSync(join(logs, `app${n}x.log`), write(lines, true));
      return write;
    });
    const checking = new FileTable(root, { generations: "other.json", arrivals: "arrivals.json" }, slow);
    samplesKeys = seed % 2 === 0;
    for (let step = 0; step < 16; step += 1) {
      for (const [n, write] of writers.entries()) {
        const text = write(pick(random, [1, 1, 3, 8, 60]), random.next() % 8 > 0);
        fs.appendFileSync(join(logs, `app${n}x.log`), random.next() % 20 === 0 ? text.subarray(0, -7) : text);
      }
      const wallMs = Date.now() + 2000;
      const files = (await list("sizes", wallMs)).map(({ identity: _, listedVersion: __, ...file }) => file);
      const fresh = await describeAfresh("sizes", wallMs);
      for (const [n, file] of files.entries()) {
        // A table keeps a format until the file doubles or stops parsing, although detection may differ before that.
        const scope = { directory: logs, linkTargets: [], pinned: new Set<string>(), wallMs, samplesKeys };
        const { files: alone, loan } = await checking.describe({ ...scope, glob: file.path, detail: "sizes" });
        checking.release(loan?.id ?? "");
        const { identity: _, listedVersion: __, ...checked } = alone[0] ?? file;
        expect([fresh[n], checked], `step ${step}`).toContainEqual(file);
      }
    }
  },
  60_000,
);

test("A short file that has grown costs its new lines and two pages", async () => {
  const paths = [0, 1, 2, 3, 4].map((n) => join(logs, `app${n}x.log`));
  for (const [first, count] of [
    [0, 500],
    [500, 3],
    [503, 3],
  ] as const) {
    for (const [n, path] of paths.entries())
      fs.appendFileSync(
        path,
        Array.from({ length: count }, (_, at) => `${LINES.pod(1000 * n + first + at)}\n`).join(""),
      );
    counts.readBytes = 0;
    await list("sizes", Date.now());
  }
  expect(counts.readBytes).toBeLessThan(paths.length * 16 * 1024);
});

describe.runIf(process.platform === "linux")("Listing the logs of pods", () => {
  const PODS = 8;
  /** The root, and two for each pod. Each is checked before and after the listing. */
  const DIRECTORY_STATS = 2 * (1 + 2 * PODS) + 1;
  const writers = Array.from({ length: PODS }, (_, n) => logWriter(new SeededRandom(n)));
  const pathOf = (n: number): string => join(logs, `pod${n}`, "main", "0.log");
  const append = (lines: number): void => {
    for (const [n, write] of writers.entries()) fs.appendFileSync(pathOf(n), write(lines, true));
  };
  let pinned: readonly (string | undefined)[] = [];

  async function costOfListing(detail: DescribeRequest["detail"] = "sizes"): Promise<typeof counts> {
    settle();
    Object.assign(counts, { stats: 0, opens: 0, readBytes: 0 });
    const files = await list(detail, Date.now() - 59_500, pinned);
    pinned = files.map(({ identity }) => identity);
    expect(files.filter(({ problem }) => problem === undefined)).toHaveLength(PODS);
    return { ...counts };
  }

  beforeEach(async () => {
    for (const [n, write] of writers.entries()) {
      fs.mkdirSync(dirname(pathOf(n)), { recursive: true });
      // Files of equal size would be compared with each other.
      fs.writeFileSync(pathOf(n), write(7 * n, true));
    }
    for (const lines of [3000, 5]) {
      append(lines);
      await costOfListing();
    }
  }, 60_000);

  test("takes one stat for each file and opens none, if none has changed", async () => {
    expect(await costOfListing()).toEqual({ stats: DIRECTORY_STATS + PODS, opens: 0, readBytes: 0 });
    await costOfListing("versions");
    expect(await costOfListing("versions")).toEqual({ stats: DIRECTORY_STATS + PODS, opens: 0, readBytes: 0 });
  });

  test("reads two pages and the new lines of each file that has grown", async () => {
    append(5);
    const { stats, opens, readBytes } = await costOfListing();
    expect({ stats, opens }).toEqual({ stats: DIRECTORY_STATS + 2 * PODS, opens: PODS });
    expect(readBytes).toBeLessThan(PODS * 24 * 1024);
  });

  test("finds an edit in place that an append has followed, in each file after five minutes", async () => {
    for (const n of writers.keys()) {
      const text = fs.readFileSync(pathOf(n)).fill("\xff", 50_000, 50_003, "latin1");
      fs.writeFileSync(pathOf(n), text, { flag: "r+" });
    }
    append(5);
    await costOfListing();
    const wallMs = Date.now() + 250_000;
    const watched = await list("sizes", wallMs, pinned);
    table = new FileTable(root, { generations: "other.json", arrivals: "arrivals.json" }, slow);
    expect(watched).toEqual(await list("sizes", wallMs, pinned));
  });
});

const record = (n: number, more = ""): string => `time=${LINES.text(n).slice(0, 24)} level=info msg=done${more}\n`;
const records = (first: number, count: number, more = ""): string =>
  Array.from({ length: count }, (_, n) => record(first + n, more)).join("");

/** Returns the format of the only file, after checking that a new table has the same description. */
async function agreedFormat(detail: DescribeRequest["detail"] = "sizes"): Promise<string | undefined> {
  settle();
  const wallMs = Date.now() - 59_500;
  const files = (await list(detail, wallMs)).map(
    ({ generation: _, identity: __, listedVersion: ___, ...file }) => file,
  );
  expect(files).toEqual(await describeAfresh(detail, wallMs));
  return files[0]?.format;
}

test.each([
  { place: "the head", before: 1000, keys: false },
  { place: "the rest of a small file", before: 3000, keys: true },
  { place: "the last block of a large file", before: 79_500, after: 400, keys: true },
])("An edit in $place that an append follows changes the columns", async ({ before, after = 3000, keys }) => {
  const path = join(logs, "app.log");
  const textWith = (key: string): string => records(0, before) + record(before, key) + records(before + 1, after);
  samplesKeys = keys;
  const [plain, keyed] = ["x".repeat(9), " secret=1"];
  fs.writeFileSync(path, textWith(plain));
  for (const [step, key] of [plain, plain, keyed, keyed, plain].entries()) {
    fs.writeFileSync(path, textWith(key), { flag: "r+" });
    fs.appendFileSync(path, record(before + after + step + 1));
    expect((await agreedFormat())?.includes("secret")).toBe(key === keyed);
  }
});

test("The type of a rare key does not depend on the keys that contain its name", async () => {
  const path = join(logs, "app.log");
  const rare = (n: number, value: string): string => record(n, ` api=${value}`);
  samplesKeys = true;
  fs.writeFileSync(path, record(0, " rest_api=up") + records(1, 3000) + rare(3001, "1.9") + rare(3002, "1.10"));
  for (const step of [0, 1, 2]) {
    expect(await agreedFormat()).toContain('["api","decimals"]');
    fs.appendFileSync(path, records(4000 + 700 * step, 700, " rest_api=up"));
  }
});

test("Each decoding of a compressed file counts as the progress of a listing, and a known description does not", async () => {
  const path = join(logs, "app.log.1.gz");
  fs.writeFileSync(path, gzipSync(records(0, 10)));
  const [stats, wallMs, events] = [fs.statSync(path), Date.now() + 60_000, []];
  const rows = new FileRows(slow, (event) => events.push(event));
  const descriptor = fs.openSync(path, "r");
  const counts = [];
  for (const detail of ["sizes", "names", "names"]) {
    const request = { path: "app.log.1.gz", location: path, detail, format: undefined, keySampleBytes: 0, wallMs };
    await rows.refresh(descriptor, stats, wallMs, request, false);
    counts.push(events.length);
  }
  fs.closeSync(descriptor);
  expect(counts).toEqual([1, 2, 2]);
});

test.each([
  { padding: "a little", size: 64 * 1024, lengths: [10, 10, 10] },
  { padding: "megabytes of", size: 3 * 1024 * 1024, lengths: [0, 10, 10] },
])("Lines that overwrite $padding padding are found although the times are the same", async ({ size, lengths }) => {
  const path = join(logs, "app.log");
  fs.writeFileSync(path, Buffer.alloc(size));
  const [stats, nowMs] = [fs.statSync(path), Date.now()];
  const rows = new FileRows(slow);
  const descriptor = fs.openSync(path, "r+");
  let written = 0;
  for (const length of lengths) {
    written += fs.writeSync(descriptor, records(written, length), written);
    const request = { path: "app.log", location: path, detail: "sizes", format: undefined, keySampleBytes: 0 } as const;
    expect(rows.known(stats, { ...request, wallMs: nowMs })).toBeUndefined();
    const { files } = await rows.refresh(descriptor, stats, nowMs + 60_000, { ...request, wallMs: nowMs }, false);
    expect(files).toMatchObject([{ sealedSize: written }]);
  }
  fs.closeSync(descriptor);
});

test("Only files that must be decoded or searched go to the inspector, once while they are unchanged", async () => {
  const text = logWriter(new SeededRandom(1))(100, true);
  const files = {
    "a.log": text,
    "b.log.gz": gzipSync(text.subarray(1)),
    "hole.log": Buffer.concat([Buffer.alloc(5000), text]),
    "iis.log": "#Fields: date time cs-method sc-status\n2026-03-02 10:00:00 GET 200\n",
    "line.log": "x".repeat(2 * 1024 * 1024),
  };
  for (const [name, content] of Object.entries(files)) fs.writeFileSync(join(logs, name), content);
  settle();
  const describeFile = vi.spyOn(slow, "describeFile");
  for (const _ of [1, 2]) expect(await list("versions", Date.now())).toHaveLength(5);
  expect(describeFile.mock.calls.map(([{ path }]) => path)).toEqual(Object.keys(files).slice(1));
});

test("A file with an old modification time is probed once, and again after a rewrite", async () => {
  const [path, startMs] = [join(logs, "app.log"), Date.UTC(2026, 2, 2, 10)];
  const textFrom = (first: number): string =>
    Array.from({ length: 100_000 }, (_, n) => `${LINES.text(first + n)}\n`).join("");
  const seek = async (seconds: number): Promise<number | undefined> => {
    settle();
    const scope = { directory: logs, linkTargets: [], pinned: new Set<string>(), wallMs: Date.now() };
    const { files, loan } = await table.describe({
      ...scope,
      glob: "*",
      detail: "sizes",
      seekMs: startMs + seconds * 1000,
    });
    table.release(loan?.id ?? "");
    return files[0]?.seekOffset;
  };
  fs.writeFileSync(path, textFrom(0));
  const setMtime = (): void => fs.utimesSync(path, startMs / 1000 + 50_000, startMs / 1000 + 50_000);
  setMtime();
  expect(await seek(400_000)).toBe(fs.statSync(path).size);
  counts.readBytes = 0;
  expect([await seek(500_000), counts.readBytes]).toEqual([fs.statSync(path).size, 0]);
  expect(await seek(60_000)).toBeUndefined();
  fs.appendFileSync(path, `${LINES.text(5_000_000)}\n`);
  setMtime();
  expect(await seek(400_000)).toBeUndefined();
});

test("A new line with a second level raises the doubt, although it starts like the others", async () => {
  const path = join(logs, "app.log");
  const lineOf = (n: number, word: string): string => `${LINES.text(n).slice(0, 24)} INFO ${word} with request ${n}\n`;
  const lines = (first: number, count: number): string =>
    Array.from({ length: count }, (_, n) => lineOf(first + n, "done")).join("");
  const doubtsAfter = async (text: string): Promise<readonly string[]> => {
    fs.appendFileSync(path, text);
    return (await list("sizes", Date.now()))[0]?.doubts ?? [];
  };
  await doubtsAfter(`${"starting up, please wait\n".repeat(6000)}${lines(0, 100)}`);
  for (let step = 0; step < 3; step += 1) expect(await doubtsAfter(lines(100 + step, 1))).not.toContain("two-levels");
  expect(await doubtsAfter(lineOf(104, "ERROR"))).toContain("two-levels");
});

test("A listing names the compressed copies that it skips, for the keeper", async () => {
  const [plain, compressed, text] = [join(logs, "a.log"), join(logs, "a.log.gz"), `${LINES.text(1)}\n`];
  fs.writeFileSync(plain, text);
  fs.writeFileSync(compressed, gzipSync(text));
  for (const path of [plain, compressed]) fs.utimesSync(path, 1000, 1000);
  const scope = { directory: logs, linkTargets: [], pinned: new Set<string>(), wallMs: Date.now() };
  expect(await table.describe({ ...scope, glob: "*", detail: "names" })).toMatchObject({
    files: [{ path: "a.log" }],
    duplicates: [identityOf(fs.statSync(compressed))],
  });
});
