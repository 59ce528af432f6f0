import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type Stream, TRAILER_BYTES } from "../../../src/keep/segments/segment-format.js";
import { encodeFrame, writeSegment } from "../../../src/keep/segments/write-segment.js";
import { selectStreams } from "../../../src/keep/serving/select-streams.js";
import { StandIn } from "../../../src/keep/serving/stand-in.js";
import { DirectoryStore } from "../../../src/keep/stores/directory-store.js";
import { gapNotes, sourceGapsOf } from "../../../src/planner/finding/gap-notes.js";
import { goneNodeNotes } from "../../../src/planner/finding/kept-notes.js";
import type { DescribeRequest } from "../../../src/ports/source-catalog.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const START_MS = Date.UTC(2026, 2, 2);
const NAME = "app.log-20260302T000000Z";
const REQUEST: DescribeRequest = { source: "web", glob: "**", detail: "names" };

let directory: string;
let standIn: StandIn;
beforeEach(async () => {
  directory = temporaryDirectory("stand-in");
  await loadZstd();
  vi.useFakeTimers({ toFake: ["setTimeout", "setInterval", "clearTimeout"] });
  standIn = newStandIn();
});
const newStandIn = (hasRestrictedPods = false): StandIn =>
  new StandIn({
    remote: storeAt("remote"),
    footers: storeAt("footers"),
    hasRestrictedPods,
    node: "a",
    ageMs: 1e9,
    steadyMs: () => Date.now(),
    filterOf: (request) => ({ request, excludes: () => false }),
    onRemoved: () => undefined,
  });
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  removeDirectory(directory);
});

const storeAt = (name: string): DirectoryStore => new DirectoryStore(join(directory, name));

/** Stores a segment with one line of a new stream, whose ID repeats the number. */
async function upload(
  number: number,
  state: Partial<Stream> = {},
  timeMs = START_MS,
  node = "b",
  ageMs = 1e9,
  sinceMs = 0,
  files: readonly unknown[] = [],
): Promise<void> {
  const [id, nowMs] = [String(number).repeat(16), Date.now()];
  const format = { format: "plain", sampledBytes: 2, timedFrom: 0 };
  const stream = { id, log: "app.log", path: `${number}.log`, isGone: false, mtimeMs: START_MS, format, ...state };
  const header = {
    source: "web",
    node,
    zone: "",
    first: number,
    last: number,
    revision: 0,
    isMerged: false,
    startMs: nowMs,
    endMs: nowMs,
    watermarkMs: nowMs,
    gaps: [],
    streams: [stream],
    state: { sinceMs, retention: { ageMs }, files, summary: { times: [START_MS, nowMs] as const, columns: "" } },
  };
  const frame = encodeFrame(Buffer.from("x\n"), { stream: id, offset: 0, times: [timeMs, timeMs] });
  await writeSegment(storeAt(`remote/${node}`), header, [frame]);
}

/** Returns the paths and notes that the stand-in describes. `keys` are the departures of `b`. */
async function described(keys: readonly string[], request: Partial<DescribeRequest> = {}): Promise<string[]> {
  const departures = keys.map((key) => ({ node: "b", key }));
  const {
    files,
    notes = [],
    unreadable,
  } = await standIn.describe({ ...REQUEST, ...request }, { present: ["a"], dead: [], departures });
  expect(unreadable).toEqual([]);
  return [...files.map(({ path }) => path), ...notes.map(({ text }) => text)];
}

/** Returns a function that moves the monotonic clock forward. */
function skippingClock(): (ms: number) => void {
  const now = performance.now.bind(performance);
  let skippedMs = 0;
  vi.spyOn(performance, "now").mockImplementation(() => now() + skippedMs);
  return (ms) => {
    skippedMs += ms;
  };
}

test("Every departure is followed by fresh listings, and a stable cluster by none", async () => {
  const skip = skippingClock();
  expect(await described([])).toEqual([]);
  await upload(1);
  expect(await described(["first"])).toEqual(["1.log"]);
  await upload(2);
  expect(await described(["first"])).toEqual(["1.log", "2.log"]);
  await upload(3);
  skip(20_000);
  expect(await described(["first"])).toHaveLength(3);

  const requests = (["directories", "list", "read"] as const).map((name) => vi.spyOn(DirectoryStore.prototype, name));
  expect(await described(["first"])).toHaveLength(3);
  for (const request of requests) expect(request).not.toHaveBeenCalled();

  // The node returned and left again, while another node stood in.
  await upload(4);
  expect(await described(["first", "second"])).toHaveLength(4);
});

test("Former nodes are listed again for each removal of records", async () => {
  for (const number of [1, 2]) {
    await upload(number);
    const former = await standIn.formerNodes(["a"]);
    expect(former.map(({ node, archive }) => [node, archive.set.streams.size])).toEqual([["b", number]]);
  }
  expect(await standIn.formerNodes(["a", "b"])).toEqual([]);
});

test("A departure is reported if the destination cannot be listed", async () => {
  await described([]);
  vi.spyOn(DirectoryStore.prototype, "directories").mockRejectedValue(new Error("no access"));
  expect(await described(["first"])).toEqual(["The logs of former nodes may be missing: no access"]);
});

test("A departed node is named as missing if the destination hangs, and only the first query waits long", async () => {
  const skip = skippingClock();
  await described([]);
  vi.spyOn(DirectoryStore.prototype, "list").mockReturnValue(new Promise(() => undefined));
  vi.spyOn(DirectoryStore.prototype, "directories").mockImplementation(function () {
    return this.location.endsWith("footers") ? Promise.resolve(["c"]) : new Promise(() => undefined);
  });
  for (const waitMs of [8_500, 1_000]) {
    const listing = standIn.describe(REQUEST, { present: ["a"], dead: [], departures: [{ node: "b", key: "first" }] });
    await vi.advanceTimersByTimeAsync(waitMs);
    skip(waitMs);
    expect((await listing).unreadable).toMatchObject([{ part: "kept logs of b" }, { part: "kept logs of c" }]);
  }
});

test.each([
  [{ glob: "**" }, ["11111111", "22222222"]],
  [{ glob: NAME }, ["11111111", "22222222"]],
  [{ glob: "1.log" }, ["11111111"]],
  [{ glob: `${NAME}-22222222` }, ["22222222"]],
  [{ extent: { sinceMs: START_MS + 1 } }, ["22222222"]],
])("Logs with the same name have the same suffix for %j", async (request, suffixes) => {
  await upload(1, { isGone: true });
  await upload(2, { isGone: true, mtimeMs: START_MS + 500 }, START_MS + 500);
  expect(await described(["first"], request)).toEqual(suffixes.map((suffix) => `${NAME}-${suffix}`));
});

test("Streams outside the time range are not matched, unless the query needs their columns", async () => {
  for (const number of [1, 2, 3, 4, 5]) await upload(number, { mtimeMs: START_MS + number }, START_MS + number);
  const { set } = await standIn.archiveOf("b");
  const pathsOf = (glob: string): readonly string[] => {
    const request = { ...REQUEST, glob, extent: { sinceMs: START_MS + 5 } };
    return selectStreams(set, { request, excludes: () => false }).streams.map(({ path }) => path);
  };
  expect(pathsOf("**")).toEqual(["5.log", "4.log"]);
  expect(pathsOf("1.log")).toEqual(["1.log"]);
});

test("Hundreds of gone nodes share one note, and so do their gaps", () => {
  const nodes = Array.from({ length: 300 }, (_, index) => [`n${index}`, START_MS + index * 1000] as const);
  expect(goneNodeNotes("web", [...nodes, ["new", 0]])).toMatchObject([
    {
      code: "nodes-gone",
      text: `n299, n298, n297, n296, n295 and 296 more are gone. Their "web" logs are kept up to each node's last upload (2026-03-02T00:04:59Z for n299); later lines are missing. The "web" logs of new were only partly kept.`,
    },
  ]);
  const gaps = nodes.map(([node, toMs]) => {
    return { node, count: 1, kinds: ["truncated"], fromMs: toMs, latest: [{ fromMs: toMs, toMs, path: "app.log" }] };
  });
  expect(gapNotes(sourceGapsOf("web", gaps))).toMatchObject([
    { code: "gaps", text: expect.stringContaining("and 295 more may be missing in 300 gaps") },
  ]);
  expect(gapNotes(sourceGapsOf("web", gaps.slice(0, 1)))[0]?.text).toBe(
    'Lines of "web:app.log" on n0 from 2026-03-02T00:00:00Z to 2026-03-02T00:00:00Z may be missing: a file was truncated.',
  );
});

test("Former nodes outside the time range cost one footer each, and are not listed every minute", async () => {
  const skip = skippingClock();
  for (const node of "cdefghij") for (const number of [1, 2, 3, 4]) await upload(number, {}, START_MS, node);
  const [reads, lists] = [vi.spyOn(DirectoryStore.prototype, "read"), vi.spyOn(DirectoryStore.prototype, "list")];
  const recent = { extent: { sinceMs: Date.now() + 1 } };
  expect(await described(["first"], recent)).toHaveLength(1);
  expect(reads).toHaveBeenCalledTimes(8 + 4);
  lists.mockClear();
  skip(120_000);
  await described(["first"], recent);
  expect(lists).not.toHaveBeenCalled();
  expect(await described(["first"], { extent: { sinceMs: START_MS } })).toHaveLength(32);
});

test("Absent nodes expire without a query, by the longer age, once membership has settled", async () => {
  const [skip, startMs] = [skippingClock(), Date.now()];
  const ages = { short: 1, long: 3e9, running: 1 };
  for (const [node, ageMs] of Object.entries(ages)) await upload(1, {}, START_MS, node, ageMs);
  await standIn.formerNodes(Object.keys(ages));
  const leftAfter = async (ms: number): Promise<readonly (string | undefined)[]> => {
    vi.spyOn(Date, "now").mockReturnValue(startMs + ms);
    await standIn.applyRetention(["running"], true);
    skip(300_000);
    return (await storeAt("remote").list()).map(({ name }) => name.split("/")[0]).sort();
  };
  expect(await leftAfter(4e9)).toHaveLength(3);
  expect(await leftAfter(0.9e9)).toHaveLength(3);
  expect(await leftAfter(2e9)).toEqual(["long", "running"]);
  expect(await leftAfter(4e9)).toEqual(["running"]);
});

test("The first query of a former node omits its expired lines", async () => {
  await upload(1);
  vi.spyOn(Date, "now").mockReturnValue(Date.now() + 2e9);
  expect(await described(["first"])).toEqual([]);
});

test("The segments of a member that runs another version are read, and left to its own retention", async () => {
  await upload(1);
  vi.spyOn(Date, "now").mockReturnValue(Date.now() + 2e9);
  const pathsWith = async (running: readonly string[]) => {
    const { files } = await standIn.describe(REQUEST, { present: ["a"], dead: ["b"], running, departures: [] });
    return files.map(({ path }) => path);
  };
  expect(await pathsWith(["b"])).toEqual(["1.log"]);
  expect(await pathsWith([])).toEqual([]);
});

test.each([
  ["node", `edge@12D3KooW${"a".repeat(44)}`],
  ["pod", "edge"],
])("The footers of a restricted %s are limited, which affects no other node", async (kind, keeper) => {
  const skip = skippingClock();
  standIn = newStandIn(kind === "pod");
  await upload(1);
  for (let number = 1; number <= 9; number += 1) await upload(number, {}, START_MS, encodeURIComponent(keeper));
  const store = storeAt(`remote/${encodeURIComponent(keeper)}`);
  for (const { name } of await store.list()) {
    // The trailer has the size to which the footer may decompress.
    const bytes = readFileSync(join(store.location, name));
    bytes.writeUInt32LE(30 * 2 ** 20, bytes.length - TRAILER_BYTES + 4);
    writeFileSync(join(store.location, name), bytes);
  }
  const describe = () => standIn.describe(REQUEST, { present: ["a"], dead: ["b", keeper], departures: [] });
  expect(await describe()).toMatchObject({
    files: [{ keptNode: "b" }],
    unreadable: [{ keptNode: keeper, problem: expect.stringContaining("footers exceed the limit") }],
  });
  await store.delete((await store.list())[0].name);
  skip(5_000);
  expect(await describe()).toMatchObject({ files: { length: 9 }, unreadable: [] });
});

test.each([
  ["another series with the same numbers", 5, ["1.log", "2.log", "2.log", "3.log"], ["1.log", "2.log"]],
  ["the same series", 0, ["1.log", "2.log", "3.log"], []],
])("A restricted node's NAME@ID is read while its NAME%%40ID has %s", async (_, sinceMs, ifAbsent, ifPresent) => {
  const id = `12D3KooW${"x".repeat(44)}`;
  for (const number of [1, 2]) await upload(number, {}, START_MS, `edge@${id}`);
  for (const number of [2, 3]) await upload(number, {}, START_MS, `edge%40${id}`, 1e9, sinceMs);
  const pathsWith = async (present: readonly string[]) =>
    (await newStandIn().describe(REQUEST, { present, dead: [], departures: [] })).files.map(({ path }) => path).sort();
  expect([await pathsWith([]), await pathsWith([`edge@${id}`])]).toEqual([ifAbsent, ifPresent]);
});

test("A dead node is only partly replaced if its files have expired lines in the time range", async () => {
  const fileOf = (path: string, stream: string) => ({
    position: { path, stream },
    keptBytes: 2,
    seen: { mtimeMs: START_MS - 5000 },
  });
  await upload(2, {}, START_MS, "b", 1e9, 0, [fileOf("1.log", "1".repeat(16)), fileOf("2.log", "2".repeat(16))]);
  const describe = async (request: Partial<DescribeRequest>) => {
    const absences = { present: ["a"], dead: ["b"], departures: [] };
    const { watermarks = [], notes = [] } = await standIn.describe({ ...REQUEST, ...request }, absences);
    return { isPartial: watermarks[0]?.timeMs === 0, notes: notes.map(({ text }) => text) };
  };
  const partial = { isPartial: true, notes: [expect.stringContaining("while it is down: 1.log.")] };
  expect(await describe({})).toEqual(partial);
  expect(await describe({ extent: { sinceMs: START_MS - 5000 } })).toEqual(partial);
  expect(await describe({ extent: { sinceMs: START_MS - 4000 } })).toEqual({ isPartial: false, notes: [] });
  expect(await describe({ glob: "2.log" })).toEqual({ isPartial: false, notes: [] });
});
