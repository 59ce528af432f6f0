/** Another program deletes or damages segments. Results and `logmr doctor` must report that. */

import { setImmediate } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { DAY_MS } from "../../../src/base/time-units.js";
import { keeperProblems, unmatchedGlobs } from "../../../src/client/doctor/keeper-problems.js";
import type { GlobRule } from "../../../src/keep/glob-rules.js";
import { keeperHealth } from "../../../src/keep/keeper-health.js";
import { unreadableSegments } from "../../../src/keep/serving/select-streams.js";
import { describeGaps } from "../../../src/sources/gaps/describe-gaps.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { AGE_MS, DELAY_MS, SimulatedKeeper } from "./simulated-keeper.js";
import { toyParser } from "./simulated-ports.js";

const AUDIT: GlobRule = { glob: "audit/**", ageMs: 90 * DAY_MS, maxBytes: 2 ** 30 };

/** Each log gets a merged segment of its own, and is then removed. */
async function keeping(paths: readonly string[], hasBucket = false, globs = [AUDIT]): Promise<SimulatedKeeper> {
  await loadZstd();
  const node = Object.assign(new SimulatedKeeper(await toyParser(), hasBucket), { globs });
  await node.start();
  for (const path of paths) await keep(node, path);
  return node;
}

async function keep(node: SimulatedKeeper, path: string): Promise<void> {
  node.disk.write(path, 0, Buffer.from(`${new Date(node.disk.wallMs()).toISOString()} INFO ${path}\n`));
  await node.run(3 * DELAY_MS);
  node.disk.remove(path);
  await node.run(15 * DELAY_MS);
  await pass(node, 0.1 * DAY_MS);
}

async function pass(node: SimulatedKeeper, durationMs: number): Promise<void> {
  node.nowMs += durationMs;
  await node.run(200_000);
}

const segmentOf = ({ keeper }: SimulatedKeeper, path: string): string =>
  [...keeper.options.archive.set.streams].find(([, { stream }]) => stream.path === path)[1].frames[0].segment.name;

const isMissing = ({ gaps }): boolean => gaps.some(({ kind }) => kind === "segment-missing");
const problemsOf = async ({ keeper }: SimulatedKeeper): Promise<readonly string[]> =>
  keeperProblems("n", await keeperHealth(keeper, "all"), 1).map(({ code }) => code);

test.each([
  ["the oldest segments", (name: string, lost: string) => name <= lost],
  ["a segment after others", (name: string, lost: string) => name === lost],
])("The loss of %s is a gap for as long as their glob would have kept them", async (_, isDeleted) => {
  const node = await keeping(["a/app.log", "audit/1.log", "a/other.log", "audit/2.log"]);
  const lost = segmentOf(node, "audit/1.log");
  for (const name of node.objects.local.keys()) if (isDeleted(name, lost)) node.objects.local.delete(name);
  await node.start();
  await pass(node, 2 * AGE_MS);
  await node.start();
  expect([isMissing(node.keeper), isMissing(await node.standIn())]).toEqual([true, true]);
  await pass(node, AUDIT.ageMs);
  expect(isMissing(node.keeper)).toBe(false);
});

test.each([false, true])("Doctor reports a deleted segment at once (in a bucket: %s)", async (hasBucket) => {
  const node = await keeping(["a/1.log", "a/2.log", "a/3.log"], hasBucket);
  expect(await problemsOf(node)).toEqual([]);
  for (const objects of [node.objects.local, node.objects.remote]) objects.delete(segmentOf(node, "a/2.log"));
  expect(await problemsOf(node)).toEqual(["segment-missing"]);
});

test.each(["deleted", "truncated"])(
  "A %s segment may have had lines from the start of its first second",
  async (fate) => {
    const node = await keeping([]);
    node.nowMs += 345;
    for (const path of ["a/1.log", "a/2.log", "a/3.log"]) await keep(node, path);
    const name = segmentOf(node, "a/2.log");
    const { watermarkMs } = node.keeper.options.archive.set.segments.findLast((segment) => segment.name < name);
    expect(watermarkMs % 1000).toBeGreaterThan(1);
    if (fate === "deleted") node.objects.local.delete(name);
    else node.objects.local.set(name, node.objects.local.get(name).subarray(0, 100));
    await node.start();
    const { set } = node.keeper.options.archive;
    const reportsUntil = (untilMs) =>
      fate === "deleted" ? describeGaps(set.gaps, { untilMs }, () => [{}]) : unreadableSegments(set, { untilMs });
    const secondMs = new Date(watermarkMs).setMilliseconds(0);
    expect([reportsUntil(secondMs).length, reportsUntil(secondMs + 1).length]).toEqual([0, 1]);
  },
);

test("Doctor reports a truncated segment before any query has read it", async () => {
  const node = await keeping(["a/1.log", "a/2.log"]);
  const name = segmentOf(node, "a/1.log");
  node.objects.local.set(name, node.objects.local.get(name).subarray(0, 100));
  expect(await problemsOf(node)).toEqual(["segment-damaged"]);
});

test("Doctor reports a glob that is off only if it matches no log", async () => {
  const globs = ["secret", "a/secret.log"].map((glob) => ({ glob, ageMs: 0, maxBytes: 0 }));
  const { keeper } = await keeping(["a/secret.log"], false, globs);
  const problems = unmatchedGlobs("s", [await keeperHealth(keeper, "all")]);
  expect(problems.map(({ summary }) => summary)).toEqual(["--keep 's:secret' matches no log."]);
});

test.each([false, true])(
  "Doctor finds a deleted segment again once it is restored (in a bucket: %s)",
  async (hasBucket) => {
    const node = await keeping(["a/1.log", "a/2.log", "a/3.log"], hasBucket);
    const [name, objects] = [segmentOf(node, "a/2.log"), node.objects[hasBucket ? "remote" : "local"]];
    const bytes = objects.get(name);
    for (const store of [node.objects.local, node.objects.remote]) store.delete(name);
    expect(await problemsOf(node)).toEqual(["segment-missing"]);
    objects.set(name, bytes);
    expect(await problemsOf(node)).toEqual([]);
    await pass(node, DELAY_MS);
    expect([node.keeper.options.archive.hasSecondWriter, node.failures]).toEqual([false, []]);
    expect((await node.list("a")(node.keeper)).rows).toHaveLength(3);
  },
);

test("Calls of doctor share one listing of a slow bucket", async () => {
  const node = await keeping(["a/1.log"], true);
  const { remote } = node.keeper.options.archive.stores;
  const list = remote.list.bind(remote);
  const slow = vi.spyOn(remote, "list").mockImplementation((...given) => setImmediate().then(() => list(...given)));
  const reports = [1, 2, 3].map(() => problemsOf(node));
  expect(await Promise.all(reports)).toEqual([[], [], []]);
  expect(slow).toHaveBeenCalledTimes(1);
});

test("Expired segments that a crash has left in the bucket cause no gap", async () => {
  const node = await keeping(["a/1.log", "a/2.log", "a/3.log", "a/4.log"], true, []);
  const leftover = segmentOf(node, "a/1.log");
  const bytes = node.objects.remote.get(leftover);
  await pass(node, AGE_MS - 0.25 * DAY_MS);
  expect(node.objects.remote.has(leftover)).toBe(false);
  node.objects.remote.set(leftover, bytes);
  // The first round applies retention, and then lists the bucket.
  await node.start();
  const answer = await node.list("a")(node.keeper);
  expect(isMissing(answer)).toBe(false);
  expect(answer.rows.map(({ line }) => line.split(" ")[2])).toEqual(["a/3.log", "a/4.log"]);
  await pass(node, 0.01 * DAY_MS);
  expect(node.objects.remote.has(leftover)).toBe(false);
});
