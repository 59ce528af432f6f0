import { beforeAll, expect, test } from "vitest";
import { DAY_MS, HOUR_MS } from "../../../src/base/time-units.js";
import { SegmentArchive } from "../../../src/keep/segments/segment-archive.js";
import { lookupKey } from "../../../src/keep/segments/stream-pack.js";
import { describeKept } from "../../../src/keep/serving/describe-kept.js";
import { selectStreams } from "../../../src/keep/serving/select-streams.js";
import { RandomStream } from "../../support/random-stream.js";
import { podHistory } from "./pod-history.js";
import { memoryStore } from "./simulated-ports.js";

const [PODS, END_MS] = [2000, Date.UTC(2026, 2, 3)];
let objects: Map<string, Buffer>;
beforeAll(async () => {
  objects = await podHistory({ source: "s", node: "n", pods: PODS, days: 1, endMs: END_MS });
});

async function load(wallMs: () => number) {
  const archive = new SegmentArchive({ local: memoryStore("", objects, () => {}) }, () => {}, {
    nowMs: () => 0,
    wallMs,
  });
  await archive.load();
  return archive.set;
}

async function filesOf(set, glob: string, extent) {
  const request = { source: "s", glob, detail: "versions", extent };
  const files = await describeKept(selectStreams(set, { request, excludes: () => false }).streams, request, {
    needsColumns: true,
  });
  return files.toSorted((one, other) => one.path.localeCompare(other.path));
}

test("a recent query, a glob without matches and a new file leave the old streams packed", async () => {
  const set = await load(() => END_MS);
  const count = [...set.streams.unpacked].length;
  expect([set.streams.size, count < PODS / 3]).toEqual([PODS, true]);
  expect(await filesOf(set, "**", { sinceMs: END_MS - HOUR_MS })).not.toEqual([]);
  expect(await filesOf(set, "other_*/**", undefined)).toEqual([]);
  const [{ stream }] = set.streams.packs[0].read();
  expect([...set.streams.entries([lookupKey("startHash", stream.startHash)])]).toContainEqual(stream);
  expect([...set.streams.unpacked]).toHaveLength(count);
});

test("packing changes no listing, while queries unpack streams and segments expire", async () => {
  let wallMs = END_MS;
  // By the second clock, no stream is old.
  const sets = [await load(() => wallMs), await load(() => 0)];
  const random = new RandomStream(1, "queries");
  for (let step = 0; step < 30; step += 1) {
    const sinceMs = END_MS - random.between(0, DAY_MS);
    const extent = random.pick([{}, { sinceMs }, { sinceMs, untilMs: sinceMs + HOUR_MS }]);
    const glob = random.pick(["**", "team3_*/**", `*_job-${random.integer(0, PODS)}_*/**`]);
    const at = random.integer(0, sets[0].segments.length - 1);
    const [packed, plain] = await Promise.all(
      sets.map(async (set) => ({
        oldestMs: set.oldestMs,
        files: await filesOf(set, glob, extent),
        frames: set.segments[at].frames.map(({ segment, ...frame }) => frame),
      })),
    );
    expect(packed).toEqual(plain);
    if (random.chance(0.15)) for (const set of sets) set.remove(set.segments.slice(0, 1));
    wallMs += 70_000;
    sets[0].streams.packOld();
  }
  expect(sets.map(({ streams }) => streams.packs.length > 0)).toEqual([true, false]);
});
