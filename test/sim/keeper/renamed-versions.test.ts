/** A new version of a log may be written under another name, where the keeper sees it before it is renamed. */

import { beforeAll, expect, test } from "vitest";
import { DAY_MS } from "../../../src/base/time-units.js";
import { readStored, verifiedText } from "../../../src/keep/segments/segment-set.js";
import type { TextParser } from "../../../src/keep/streams/keeper-ports.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { DELAY_MS, SimulatedKeeper } from "./simulated-keeper.js";
import { toyParser } from "./simulated-ports.js";

const LOG = "a/app.log";

let parser: TextParser;
beforeAll(async () => {
  await loadZstd();
  parser = await toyParser();
});

const linesOf = (from, to, word, isTimed = true) =>
  Array.from({ length: to - from }, (_, index) => {
    const time = isTimed ? `${new Date(Date.UTC(2026, 2, 2, 0, 0, from + index)).toISOString()} ` : "";
    return `${time}INFO order ${from + index} was ${word}`;
  });
const textOf = (lines) => Buffer.from(lines.map((line) => `${line}\n`).join(""));
const sorted = ({ rows }) => rows.map(({ line }) => line).sort();

async function keeping(files) {
  const node = new SimulatedKeeper(parser, false);
  await node.start();
  for (const [path, lines] of Object.entries(files)) node.disk.write(path, 0, textOf(lines));
  await node.run(10 * DELAY_MS);
  return node;
}

const EDITS = {
  "every line": linesOf(0, 400, "settled"),
  "the last lines": [...linesOf(0, 300, "paid"), ...linesOf(300, 400, "settled")],
};
const CASES = Object.keys(EDITS).flatMap((edit) =>
  ["a/sedAb12Cd", "a/new", "a/app.log.new"].flatMap((name) =>
    [0.5, 1].flatMap((seen) =>
      [200, 8_000].flatMap((waitMs) =>
        ["never", "before", "after"].map((restart) => ({ edit, name, seen, waitMs, restart })),
      ),
    ),
  ),
);

test.each(CASES)(
  "An edit of $edit counts once if $seen of $name is seen for $waitMs ms (restart: $restart)",
  async ({ edit, name, seen, waitMs, restart }) => {
    const node = await keeping({ [LOG]: linesOf(0, 400, "paid") });
    const [lines, text] = [EDITS[edit].toSorted(), textOf(EDITS[edit])];
    node.disk.write(name, 0, text.subarray(0, Math.floor(seen * text.length)));
    await node.run(waitMs);
    if (restart === "before") node.kill();
    node.disk.write(name, 0, text);
    node.disk.rename(name, LOG);
    if (restart === "after") await node.run(200);
    if (restart !== "never") await node.start();
    node.nowMs += 10;
    expect(sorted(await node.list("a")(node.keeper))).toEqual(lines);

    await node.run(10 * DELAY_MS);
    node.disk.remove(LOG);
    await node.run(10 * DELAY_MS);
    const answer = await node.standIn();
    expect(sorted(answer)).toEqual(lines);
    expect(answer.rows.filter(({ path }) => !path.startsWith(`${LOG}-`))).toEqual([]);
    expect([answer.notes, node.failures]).toEqual([[], []]);
  },
);

test("Forgotten lines do not return through the temporary file of sed", async () => {
  const [old, next] = [linesOf(0, 400, "paid"), linesOf(0, 400, "settled")];
  const node = await keeping({ [LOG]: old });
  expect(await node.forget(node.keeper, new Set([old[200]]))).toEqual([]);
  node.disk.write("a/sedAb12Cd", 0, textOf(next));
  await node.run(1_000);
  node.disk.rename("a/sedAb12Cd", LOG);
  await node.run(10 * DELAY_MS);
  expect(sorted(await node.standIn())).toEqual(next.toSpliced(200, 1).sort());
});

test.each([true, false])("A log that is rotated over its previous file hides nothing (timed: %s)", async (isTimed) => {
  const shared = isTimed ? [] : linesOf(0, 50, "checked", false);
  const [previous, current] = [100, 400].map((from) => [
    `start ${from}`,
    ...shared,
    ...linesOf(from, from + 20, "paid", isTimed),
  ]);
  const node = await keeping({ "a/previous": previous, "a/current": current });
  node.disk.rename("a/current", "a/previous");
  await node.run(10 * DELAY_MS);
  node.disk.remove("a/previous");
  await node.run(10 * DELAY_MS);
  const answer = await node.standIn();
  expect(sorted(answer)).toEqual([...previous, ...current].sort());
  expect(answer.rows.filter(({ path }) => path.startsWith("a/current-"))).toHaveLength(current.length);
  expect(answer.notes).toEqual([]);
});

const OFF = { ageMs: 0, maxBytes: 0 };
const YEAR = { ageMs: 365 * DAY_MS, maxBytes: 2 ** 30 };

async function keepingWith(globs, files) {
  const node = Object.assign(new SimulatedKeeper(parser, false), { globs });
  for (const [path, lines] of Object.entries(files)) node.disk.write(path, 0, textOf(lines));
  node.nowMs += 1_000;
  await node.start();
  await node.run(10 * DELAY_MS);
  return node;
}

/** Returns the rule of each stored frame that has this word. */
async function rulesOf({ keeper }, word) {
  const rules = [];
  for (const frame of keeper.options.archive.set.segments.flatMap(({ frames }) => frames))
    if (verifiedText(frame, await readStored(frame)).includes(word)) rules.push(frame.rule ?? "source");
  return [...new Set(rules)];
}

const append = ({ disk }, path, lines) => disk.write(path, disk.read(path).length, textOf(lines));

const REPLACEMENTS = {
  "an edit": linesOf(0, 40, "settled"),
  "its last line": linesOf(39, 40, "settled"),
  "other lines": linesOf(50, 60, "settled"),
  nothing: [],
};

test.each(
  Object.keys(REPLACEMENTS).flatMap((kind) =>
    ["a/tmp", "b/app.log", "a/app.log.4711"].flatMap((name) =>
      ["directly", "after moving it aside", "during downtime"].map((how) => ({ kind, name, how })),
    ),
  ),
)("$name with $kind gets the rule of the log that it replaces $how", async ({ kind, name, how }) => {
  for (const limits of [YEAR, OFF]) {
    const node = await keepingWith([{ glob: LOG, ...limits }], { [LOG]: linesOf(0, 40, "paid") });
    node.disk.write(name, 0, textOf(REPLACEMENTS[kind]));
    await node.run(10 * DELAY_MS);
    if (how === "after moving it aside") node.disk.rename(LOG, "a/aside");
    node.disk.rename(name, LOG);
    append(node, LOG, linesOf(100, 102, "later"));
    if (how === "during downtime") await node.start();
    await node.run(10 * DELAY_MS);
    expect(await rulesOf(node, "later")).toEqual(limits === OFF ? [] : [LOG]);
    if (limits === YEAR && kind !== "nothing") expect(await rulesOf(node, "settled")).toEqual([LOG]);
  }
});

test.each(["a/previous", "a/app.log.old", "old/app.log"])("Rotation to %s keeps the rule of a log", async (rotated) => {
  for (const limits of [YEAR, OFF]) {
    const files = { [rotated]: linesOf(0, 40, "paid"), [LOG]: linesOf(40, 80, "settled") };
    const node = await keepingWith([{ glob: LOG, ...limits }], files);
    for (const from of [100, 200, 300]) {
      node.disk.rename(LOG, rotated);
      append(node, rotated, linesOf(from, from + 2, "settled"));
      await node.run(DELAY_MS);
      node.disk.write(LOG, 0, textOf(linesOf(from + 10, from + 20, "settled")));
      await node.run(10 * DELAY_MS);
    }
    expect(await rulesOf(node, "settled")).toEqual(limits === OFF ? [] : [LOG]);
    expect((await node.standIn()).notes).toEqual([]);
  }
});

test.each(["a/app.log.1", "a/app.log.old"].flatMap((path) => ["a/tmp", "a/.tmp"].map((name) => [path, name])))(
  "An edit of %s through %s keeps the rule and the forgotten lines of its log",
  async (path, name) => {
    const [old, next] = [linesOf(0, 40, "paid"), linesOf(0, 40, "settled")];
    const node = await keepingWith([{ glob: LOG, ...YEAR }], { [LOG]: old });
    node.disk.rename(LOG, path);
    expect(await node.forget(node.keeper, new Set([old[20]]))).toEqual([]);
    node.disk.write(name, 0, textOf(next));
    await node.run(10 * DELAY_MS);
    node.disk.rename(name, path);
    await node.run(10 * DELAY_MS);
    expect(sorted(await node.standIn())).toEqual(next.toSpliced(20, 1).sort());
    expect(await rulesOf(node, "settled")).toEqual([LOG]);
    expect([...(await node.storedTexts()).values()].join("")).not.toContain(next[20]);
  },
);

test("Nothing is stored of a temporary file that replaces a log that is off before the next commit", async () => {
  const node = await keepingWith([{ glob: LOG, ...OFF }], { [LOG]: linesOf(0, 40, "paid") });
  await node.keeper.commitNow();
  node.disk.write("a/sedAb12Cd", 0, textOf(linesOf(0, 40, "settled")));
  await node.run(200);
  node.disk.rename("a/sedAb12Cd", LOG);
  await node.run(10 * DELAY_MS);
  expect(await node.standIn()).toMatchObject({ rows: [], notes: [] });
});

test.each(["a/app.log.1", "a/app.log-20260302"].flatMap((path) => [true, false].map((isTimed) => ({ path, isTimed }))))(
  "An edit of $path through its name and a process ID counts once (timed: $isTimed)",
  async ({ path, isTimed }) => {
    const old = linesOf(0, 100, "paid", isTimed);
    const node = await keeping({ [path]: old });
    expect(await node.forget(node.keeper, new Set([old[50]]))).toEqual([]);
    node.disk.write(`${path}.4711`, 0, textOf(old.toSpliced(5, 1)));
    await node.run(10 * DELAY_MS);
    node.disk.rename(`${path}.4711`, path);
    await node.run(10 * DELAY_MS);
    expect(sorted(await node.standIn())).toEqual(old.toSpliced(50, 1).toSpliced(5, 1).sort());
  },
);

test.each([0, 60_000])("An attempt at an edit that was removed %d ms before the next is erased", async (pauseMs) => {
  const [old, unrelated] = [linesOf(0, 100, "paid"), linesOf(200, 220, "shipped")];
  const node = await keeping({ [LOG]: old });
  expect(await node.forget(node.keeper, new Set([old[50]]))).toEqual([]);
  for (const lines of [unrelated, old.toSpliced(7, 1)]) {
    node.disk.write("a/tmp", 0, textOf(lines));
    await node.run(10 * DELAY_MS);
    node.disk.remove("a/tmp");
    await node.run(pauseMs);
  }
  node.disk.write("a/tmp", 0, textOf(old.toSpliced(5, 1)));
  await node.run(10 * DELAY_MS);
  node.disk.rename("a/tmp", LOG);
  await node.run(10 * DELAY_MS);
  expect(sorted(await node.standIn())).toEqual([...old.toSpliced(50, 1).toSpliced(5, 1), ...unrelated].sort());
  expect([...(await node.storedTexts()).values()].join("")).not.toContain(old[50]);
});

test("A note names the temporary file that had forgotten records, for a day", async () => {
  const old = linesOf(0, 100, "paid");
  const node = await keeping({ [LOG]: old });
  expect(await node.forget(node.keeper, new Set([old[50]]))).toEqual([]);
  node.disk.write("a/tmp", 0, textOf(old.toSpliced(5, 1)));
  await node.run(10 * DELAY_MS);
  node.disk.rename("a/tmp", LOG);
  await node.run(10 * DELAY_MS);
  const notes = async () => [(await node.list("a")(node.keeper)).notes, (await node.standIn()).notes];
  const named = [expect.stringContaining('copied under the temporary name "a/tmp"')];
  expect(await notes()).toEqual([named, named]);
  node.nowMs += DAY_MS;
  await node.run(100 * DELAY_MS);
  expect(await notes()).toEqual([[], []]);
});

test.each([0, 8_000].flatMap((lingerMs) => [true, false].map((isForgotten) => ({ lingerMs, isForgotten }))))(
  "A copy that is written over its log and removed after $lingerMs ms counts once (forgotten line: $isForgotten)",
  async ({ lingerMs, isForgotten }) => {
    const old = linesOf(0, 100, "paid");
    const next = old.toSpliced(5, 1);
    const node = await keeping({ [LOG]: old });
    if (isForgotten) expect(await node.forget(node.keeper, new Set([old[50]]))).toEqual([]);
    node.disk.write("a/tmp", 0, textOf(next));
    await node.run(10 * DELAY_MS);
    node.disk.truncate(LOG, 0);
    node.disk.write(LOG, 0, textOf(next));
    await node.run(lingerMs);
    node.disk.remove("a/tmp");
    await node.run(10 * DELAY_MS);
    expect(sorted(await node.standIn())).toEqual(next.filter((line) => !isForgotten || line !== old[50]).sort());
    expect([...(await node.storedTexts()).values()].join("").includes(old[50])).toBe(!isForgotten);
    expect(node.failures).toEqual([]);
  },
);
