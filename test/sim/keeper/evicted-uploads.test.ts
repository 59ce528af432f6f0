/** A machine may be lost after any upload. What a stand-in then lacks because of a quota must have a record. */

import { expect, test } from "vitest";
import { digestOf } from "../../../src/base/digest.js";
import { SegmentArchive } from "../../../src/keep/segments/segment-archive.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { RandomStream } from "../../support/random-stream.js";
import { AGE_MS, SimulatedKeeper } from "./simulated-keeper.js";
import { memoryStore, toyParser } from "./simulated-ports.js";

const ignore = () => undefined;
const NOISY = "noisy/app.log";
const RULE = { glob: "noisy/**", ageMs: AGE_MS, maxBytes: 60_000 };

/** Returns what the bucket held after each upload, and the time and offset of each line of the noisy log. */
async function simulate(seed, outageSteps) {
  await loadZstd();
  const [random, node] = [new RandomStream(seed, "writes"), new SimulatedKeeper(await toyParser(), true)];
  const [{ remote }, buckets, lines] = [node.objects, [], []];
  remote.set = (name, bytes) => buckets.push(new Map(Map.prototype.set.call(remote, name, bytes)));
  node.globs = [RULE];
  await node.start();
  const append = (path, count) => {
    const [timeMs, offset] = [node.disk.wallMs(), node.disk.names.get(path)?.bytes.length ?? 0];
    const line = () => `${new Date(timeMs).toISOString()} INFO ${digestOf(String(random.next()))}\n`;
    node.disk.write(path, offset, Buffer.from(Array.from({ length: count }, line).join("")));
    if (path === NOISY) lines.push({ timeMs, offset });
  };
  for (let step = 0; step < 150; step += 1) {
    node.isBucketDown = step >= 70 && step < 70 + outageSteps;
    append(NOISY, random.integer(50, 150));
    append("quiet/app.log", 2);
    await node.run(random.integer(500, 1_500));
  }
  return { buckets, lines };
}

/** Starts a machine that has nothing but the bucket, which may be down at first. */
async function successorRecords(objects, isOffline) {
  const node = new SimulatedKeeper(await toyParser(), true);
  for (const [name, bytes] of objects) node.objects.remote.set(name, bytes);
  Object.assign(node, { nowMs: 300_000, isBucketDown: isOffline, globs: [{ ...RULE, maxBytes: 2 ** 30 }] });
  await node.start();
  await node.run(6_000);
  node.isBucketDown = false;
  await node.run(6_000);
  return node.keeper.evictions;
}

test.each([
  [1, 0],
  [2, 0],
  [3, 50],
  [4, 50],
])(
  "A stand-in and a successor have a record of each evicted line (seed %i, an outage of %i steps)",
  async (seed, outageSteps) => {
    const { buckets, lines } = await simulate(seed, outageSteps);
    let evicted = [];
    for (const [upload, objects] of buckets.entries()) {
      const archive = new SegmentArchive({ remote: memoryStore("", objects, ignore) }, ignore);
      await archive.sync(false);
      const { segments, evictions, gaps } = archive.set;
      const frames = [...archive.set.streams].flatMap(([, kept]) => (kept.stream.path === NOISY ? kept.frames : []));
      evicted = lines.filter(
        (line) =>
          line.timeMs < segments.at(-1).watermarkMs &&
          !frames.some(({ offset, bytes }) => offset <= line.offset && line.offset < offset + bytes),
      );
      const unrecorded = evicted.filter(
        ({ timeMs }) => !evictions.some((one) => one.fromMs <= timeMs && timeMs <= one.toMs),
      );
      expect({ upload, unrecorded, gaps }).toEqual({ upload, unrecorded: [], gaps: [] });
      if (!segments.some(({ isThinned }) => isThinned) || upload % 5 !== 0) continue;
      const records = await successorRecords(objects, upload % 2 === 0);
      const forgotten = evicted.filter(
        ({ timeMs }) => !records.some((one) => one.fromMs <= timeMs && timeMs <= one.toMs),
      );
      expect({ upload, forgotten }).toEqual({ upload, forgotten: [] });
    }
    expect(evicted.length).toBeGreaterThan(50);
  },
);
