import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { keptDirectory } from "../../../src/keep/keep-settings.js";
import { adoptSegments } from "../../../src/keep/renamed-node.js";
import { expiredSegments, expiryOf, nextMerge, retainedSegment, retentionAt } from "../../../src/keep/retention.js";
import { mergeSegments } from "../../../src/keep/segments/merge-segments.js";
import { FIRST_PROVISIONAL_COMMIT } from "../../../src/keep/segments/provisional-segments.js";
import { SegmentArchive } from "../../../src/keep/segments/segment-archive.js";
import { readStored, verifiedText } from "../../../src/keep/segments/segment-set.js";
import { footerOf } from "../../../src/keep/segments/stored-segments.js";
import { encodeFrame, writeSegment } from "../../../src/keep/segments/write-segment.js";
import { contentOf } from "../../../src/keep/serving/kept-version.js";
import { openKept } from "../../../src/keep/serving/open-kept.js";
import { SteadyTime } from "../../../src/keep/steady-time.js";
import { DirectoryStore } from "../../../src/keep/stores/directory-store.js";
import { readRange } from "../../../src/sources/files/read-at.js";
import { FrameReader } from "../../../src/sources/kept/frame-reader.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const DAY_MS = 86_400_000;
const LIMITS = { ageMs: DAY_MS, maxBytes: 2 ** 30 };

const at = (wallMs: number): SteadyTime => new SteadyTime({ nowMs: () => 0, wallMs: () => wallMs });

let directory: string;
beforeEach(async () => {
  directory = temporaryDirectory("segments");
  await loadZstd();
});
afterEach(() => removeDirectory(directory));

const storeAt = (name: string): DirectoryStore => new DirectoryStore(join(directory, name));

async function archiveAt(local: string | undefined): Promise<SegmentArchive> {
  const stores = { local: local === undefined ? undefined : storeAt(local), remote: storeAt("remote") };
  const archive = new SegmentArchive(stores, () => undefined);
  await archive.load();
  await archive.sync(local !== undefined);
  return archive;
}

/** Commits one line to the only stream. */
async function commit(archive: SegmentArchive, line: string): Promise<void> {
  const { set, stores } = archive;
  const [number, nowMs] = [set.lastCommit + 1, Date.now()];
  const last = set.streams.get("s")?.frames.at(-1);
  const retained = retainedSegment(set.segments, LIMITS, 0, at(nowMs));
  const header = {
    ...{ source: "web", node: "a", zone: "", first: number, last: number, revision: 0, isMerged: false },
    ...{ startMs: nowMs, endMs: nowMs, watermarkMs: nowMs, gaps: [] },
    streams: [{ id: "s", log: "app.log", path: "app.log", isGone: false, mtimeMs: nowMs }],
    state: { sinceMs: 0, retention: { ageMs: DAY_MS }, files: [], retained },
  };
  const frame = encodeFrame(Buffer.from(`${line}\n`), {
    stream: "s",
    offset: (last?.offset ?? 0) + (last?.bytes ?? 0),
  });
  archive.addOwn(await writeSegment(stores.local ?? storeAt("none"), header, [frame]));
}

async function textOf({ set }: SegmentArchive): Promise<string> {
  const frames = set.streams.get("s")?.frames ?? [];
  return (await Promise.all(frames.map(async (frame) => verifiedText(frame, await readStored(frame))))).join("");
}

async function uploaded(lines: readonly string[]): Promise<SegmentArchive> {
  const archive = await archiveAt("local");
  for (const line of lines) await commit(archive, line);
  while (await archive.uploadNext());
  return archive;
}

test("A merged segment hides the small ones that are still at the destination", async () => {
  const archive = await uploaded(["a", "b", "c"]);
  const small = nextMerge(archive.set.segments, LIMITS, Date.now() + DAY_MS);
  archive.addOwn(await mergeSegments(storeAt("local"), small, footerOf));
  await archive.deleteDiscarded("remote", true);
  expect(await textOf(await archiveAt(undefined))).toBe("a\nb\nc\n");
  await archive.uploadNext();
  const standIn = await archiveAt(undefined);
  expect([standIn.set.segments.length, await textOf(standIn)]).toEqual([1, "a\nb\nc\n"]);
  await archive.deleteDiscarded("remote", true);
  expect(await storeAt("remote").list()).toHaveLength(1);
});

test.each([
  ["stays local if it is recent and its source is read", true, 0, true],
  ["is dropped if nobody reads its source", false, 0, false],
  ["is dropped once it is old", true, 901_000, false],
])("An uploaded segment %s", async (_, isRead, laterMs, isLocal) => {
  const clock = { nowMs: () => 0, wallMs: () => Date.now() + laterMs };
  const archive = new SegmentArchive({ local: storeAt("local"), remote: storeAt("remote") }, () => undefined, clock);
  await commit(archive, "a");
  archive.addOwn(await mergeSegments(storeAt("local"), archive.set.segments, footerOf));
  await archive.uploadNext();
  if (isRead) archive.usedAtMs = 0;
  await archive.dropUploaded();
  expect(archive.set.segments.map(({ local }) => local !== undefined)).toEqual([isLocal]);
  await archive.flush();
  expect(await storeAt("local").list()).toEqual([]);
});

test("A second writer with the same name overwrites nothing", async () => {
  const second = await archiveAt("second");
  await uploaded(["first"]);
  await commit(second, "a second writer with another line");
  await expect(second.uploadNext()).rejects.toThrow("another node with the same name");
  expect(await textOf(await archiveAt(undefined))).toBe("first\n");
});

test.each([0, 1])("Segment %i is a gap if something other than retention deletes it", async (index) => {
  const { set } = await uploaded(["a", "b", "c"]);
  expect(set.gaps).toEqual([]);
  await storeAt("remote").delete(set.segments[index]?.name ?? "");
  expect((await archiveAt(undefined)).set.gaps).toMatchObject([{ kind: "segment-missing" }]);
});

test.each([
  { days: [0, 0.1, 1.2], isExpected: true },
  { days: [0, 0.1, 0.9], isExpected: false },
  { days: [0, 0.5, 1.2], isExpected: false },
])("Retention explains a break only if the missing segment has expired: %o", async ({ days, isExpected }) => {
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const [archive, startMs] = [await archiveAt("local"), Date.now()];
  for (const day of days) {
    vi.setSystemTime(startMs + day * DAY_MS);
    await commit(archive, `day ${day}`);
  }
  while (await archive.uploadNext());
  await storeAt("remote").delete(archive.set.segments[1].name);
  const { set } = await archiveAt(undefined);
  expect(set.gaps.map((gap) => set.isLeftByRetention(gap))).toEqual([isExpected]);
});

test("Renumbering a provisional segment does not hide a later loss of the oldest segment", async () => {
  const archive = await uploaded(["a", "b", "c"]);
  const [first, second] = archive.set.segments;
  const numbers = { first: FIRST_PROVISIONAL_COMMIT, last: FIRST_PROVISIONAL_COMMIT };
  archive.set.noteExpired([{ ...first, ...numbers, isProvisional: true }]);
  archive.expire([first]);
  await archive.deleteDiscarded("remote", true);
  await commit(archive, "d");
  expect(archive.set.gaps).toEqual([]);
  for (const store of ["local", "remote"]) await storeAt(store).delete(second.name);
  await archive.checkLocal();
  await archive.sync(true);
  expect(archive.set.gaps).toMatchObject([{ kind: "segment-missing" }]);
});

test("Segments expire by age and by size, except for the newest", async () => {
  const { segments, storedBytes } = (await uploaded(["a", "b", "c"])).set;
  const expired = (limits: typeof LIMITS, nowMs: number): number[] =>
    expiredSegments(segments, expiryOf(segments, limits, at(nowMs))).map(({ first }) => first);
  expect(expired(LIMITS, Date.now())).toEqual([]);
  expect(expired(LIMITS, Date.now() + 2 * DAY_MS)).toEqual([1, 2]);
  expect(expired({ ...LIMITS, maxBytes: storedBytes }, Date.now())).toEqual([1]);
});

test.each([1, 3])("A running job reads %i expired segments until they are deleted", async (count) => {
  const archive = await uploaded(["a", "b", "c"]);
  const ranges = [{ start: 0, end: 6 }];
  const read = (): string => {
    const opened = openKept(archive, { stream: "s", ranges, content: contentOf(ranges) }, { scanSize: 6 });
    if (typeof opened === "string") return opened;
    const reader = new FrameReader(opened.locator, "app.log");
    const text = Buffer.from(readRange(reader.read, 0, 6)).toString();
    reader.close();
    return text;
  };
  expect(read()).toBe("a\nb\nc\n");
  archive.expire(archive.set.segments.slice(0, count));
  await archive.deleteDiscarded("local");
  expect([read(), await textOf(archive)]).toEqual(["a\nb\nc\n", "a\nb\nc\n".slice(2 * count)]);
  await archive.flush();
  expect(read()).toBe("input-changed");
});

test("A shorter age takes effect after a day, and a longer one at once", () => {
  const waiting = retentionAt({ ageMs: 30 * DAY_MS }, 3 * DAY_MS, 0);
  expect(retentionAt(waiting, 3 * DAY_MS, DAY_MS - 1).ageMs).toBe(30 * DAY_MS);
  expect(retentionAt(waiting, 3 * DAY_MS, DAY_MS)).toEqual({ ageMs: 3 * DAY_MS });
  expect(retentionAt(waiting, 1000, DAY_MS).ageMs).toBe(30 * DAY_MS);
  expect(retentionAt(waiting, 90 * DAY_MS, 1)).toEqual({ ageMs: 90 * DAY_MS });
});

test("A renamed node takes its local segments along, but not those at a destination", () => {
  mkdirSync(join(keptDirectory(directory), "web/old"), { recursive: true });
  const settings = { rules: [{ source: "web", ...LIMITS }], destination: undefined, delayMs: 1, minFreeShare: 0 };
  expect(adoptSegments({ ...settings, destination: "/shared" }, directory, "new")).toContain("Use --name old");
  expect(adoptSegments(settings, directory, "new")).toBeUndefined();
  expect(readdirSync(join(keptDirectory(directory), "web"))).toEqual(["new"]);
});

test("A job that was planned before a restart reads the segments that have expired meanwhile", async () => {
  await uploaded(["a", "b", "c"]);
  const restarted = await archiveAt("local");
  restarted.expire(restarted.set.segments.slice(0, 2));
  for (const side of ["local", "remote"] as const) await restarted.deleteDiscarded(side);
  const ranges = [{ start: 0, end: 6 }];
  const opened = openKept(restarted, { stream: "s", ranges, content: contentOf(ranges) }, { scanSize: 6 });
  if (typeof opened === "string") throw new Error(opened);
  const reader = new FrameReader(opened.locator, "app.log");
  expect([String(readRange(reader.read, 0, 6)), await textOf(restarted)]).toEqual(["a\nb\nc\n", "c\n"]);
  reader.close();
});

test("The destination does not bring back segments whose successor has expired before the first listing", async () => {
  const archive = await uploaded(["a", "b", "c"]);
  archive.addOwn(await mergeSegments(storeAt("local"), archive.set.segments.slice(0, 2), footerOf));
  const restarted = new SegmentArchive(archive.stores, () => undefined);
  await restarted.load();
  restarted.expire(restarted.set.segments.slice(0, 1));
  await restarted.sync(true);
  expect(await textOf(restarted)).toBe("c\n");
  await restarted.deleteDiscarded("remote", true);
  expect(await restarted.stores.remote?.list()).toHaveLength(1);
});
