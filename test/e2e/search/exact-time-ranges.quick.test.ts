import { mkdirSync, readdirSync, readFileSync, renameSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import { DisorderedLog, LOG_CHANGES } from "../../support/logs/disordered-log.js";
import { Processes, runClient } from "../../support/node-process.js";
import { scrape } from "../../support/scrape.js";

const SEED = Number(process.env.LOGMR_SEED ?? 1);
const MIB = 2 ** 20;
const processes = new Processes();
afterAll(() => processes.close());

const at = (...names: string[]): string => join(processes.directory, ...names);
const iso = (ms: number): string => new Date(ms).toISOString();

/** Returns the IDs of the matches, and the number of bytes that were read. */
async function search(words: readonly string[], cache: string): Promise<{ ids: number[]; bytes: number }> {
  const { stdout, stderr, code } = await runClient(["search", "declined", ...words, "--stats"], {
    XDG_CACHE_HOME: cache,
  });
  expect(code, stderr).toBeLessThan(2);
  const ids = [...stdout.matchAll(/ n(\d+)n /g)].map(([, id]) => Number(id));
  return { ids, bytes: JSON.parse(stderr.trim().split("\n").at(-1) ?? "").bytes };
}

/** Returns the count, and the counters of the scan. */
async function count(words: readonly string[], cache: string): Promise<readonly number[]> {
  const flags = ["--output", "csv", "--stats"];
  const { stdout, stderr } = await runClient(["query", "SELECT count(*)", ...words, ...flags], {
    XDG_CACHE_HOME: cache,
  });
  const { lines, unparsed } = JSON.parse(stderr.trim().split("\n").at(-1) ?? "");
  return [Number(stdout.trim().split("\n").at(-1)), lines, unparsed];
}

test.each(["json", "text"] as const)(
  "Time ranges and -n equal a full scan after any change of a %s log",
  async (format) => {
    const random = new SeededRandom(2 * SEED + Number(format === "json"));
    const log = new DisorderedLog(at(format), format, random);
    const node = await processes.node(["--logs", `app=${log.directory}`]);
    const cache = at(`${format}-cache`);
    const changes = LOG_CHANGES.map((change) => ({ change, rank: random.next() })).sort((a, b) => a.rank - b.rank);
    for (const change of [undefined, ...changes.map((one) => one.change)]) {
      if (change !== undefined) log.apply(change);
      const lines = log.placed().toSorted((left, right) => left.placeMs - right.placeMs);
      const matches = lines.filter(({ isMatch }) => isMatch);
      const sinceMs = log.nowMs - random.between(100, 4000) * 1000;
      const untilMs = random.chance(1 / 3) ? sinceMs + 900_000 : Number.POSITIVE_INFINITY;
      const range = ["--since", iso(sinceMs), ...(Number.isFinite(untilMs) ? ["--until", iso(untilMs)] : [])];
      const inRange = (ms: number | undefined): boolean => ms !== undefined && ms >= sinceMs && ms < untilMs;
      const newest = random.between(1, 8);
      const expected = {
        range: matches.filter(({ placeMs }) => inRange(placeMs)).map(({ id }) => id),
        newest: matches.slice(-newest).map(({ id }) => id),
        count: [lines.filter(({ ms }) => inRange(ms)).length, lines.length, lines.filter(({ ms }) => !ms).length],
      };
      // The first command meets the summary from before the change, and the later ones meet a current one.
      const commands = {
        range: async (inputs: string[]) => (await search([...inputs, ...range], cache)).ids,
        newest: async (inputs: string[]) => (await search([...inputs, "-n", `${newest}`], cache)).ids,
        count: (inputs: string[]) => count([...inputs, ...range], cache),
      };
      const names = ["range", "newest", "count", "range", "newest", "count"] as const;
      const first = random.below(3);
      const check = async (inputs: string[]): Promise<void> => {
        for (const name of names.slice(first, first + 4))
          expect(await commands[name](inputs), `${name} of ${inputs[0]} after ${change}`).toEqual(expected[name]);
      };
      await Promise.all([check([log.directory]), check(["app:", "--node", node.grpc])]);
    }
    const skipped = await scrape(node.http, "logmr_skipped_bytes_total");
    expect(Object.entries(skipped).find(([series]) => series.includes("time-summary"))?.[1]).toBeGreaterThan(20 * MIB);
  },
);

/** 9,000 lines in order, one per second up to `endMs`. Every hundredth is a match. */
function writeOrdered(path: string, endMs: number): void {
  const lineOf = (n: number): string =>
    `${iso(endMs - (9000 - n) * 1000)} INFO order n${n}n ${n % 100 ? "accepted" : "declined"} ${"secret ".repeat(80)}\n`;
  mkdirSync(join(path, ".."), { recursive: true });
  writeFileSync(path, Array.from({ length: 9000 }, (_, n) => lineOf(n + 1)).join(""));
}

const END_MS = Date.UTC(2026, 2, 2);
const LAST_MINUTES = ["--since", iso(END_MS - 150_000)];

test("A summary is private, has no text and survives rotation, and the answer does not depend on it", async () => {
  const [path, cache] = [at("ordered", "app.log"), at("ordered-cache")];
  writeOrdered(path, END_MS);
  const cold = await search([path, ...LAST_MINUTES], cache);
  expect(cold.ids).toEqual([8900, 9000]);
  expect(cold.bytes).toBeLessThan(statSync(path).size / 4);
  const directory = join(cache, "logmr", "times");
  const summaries = () => readdirSync(directory).map((name) => join(directory, name));
  const [summary = ""] = summaries();
  const { ino, mode } = statSync(summary);
  if (process.platform !== "win32") expect([statSync(directory).mode & 0o77, mode & 0o77]).toEqual([0, 0]);
  expect(readFileSync(summary, "latin1")).not.toMatch(/secret|order|app\.log/);
  renameSync(path, `${path}.1`);
  expect(await search([`${path}.1`, ...LAST_MINUTES], cache)).toEqual(cold);
  expect(summaries().map((one) => statSync(one).ino)).toEqual([ino]);
  // Neither a damaged summary nor a cache that cannot be written changes the answer.
  writeFileSync(summary, readFileSync(summary, "latin1").replaceAll("177", "166"));
  expect(await search([`${path}.1`, ...LAST_MINUTES], cache)).toEqual(cold);
  expect(await search([`${path}.1`, ...LAST_MINUTES], summary)).toEqual(cold);
});

test("A summary of one zone does not serve another", async () => {
  const [path, cache] = [at("zoneless", "app.log"), at("zoneless-cache")];
  writeOrdered(path, END_MS);
  writeFileSync(path, readFileSync(path, "latin1").replaceAll("Z INFO", " INFO"));
  expect((await search([path, ...LAST_MINUTES, "--log-tz", "UTC"], cache)).ids).toHaveLength(2);
  expect((await search([path, ...LAST_MINUTES, "--log-tz", "-01:00"], cache)).ids).toHaveLength(38);
});

test("An old modification time skips a file only if its sampled timestamps agree, and never with --no-seek", async () => {
  const [directory, cache] = [at("old"), at("old-cache")];
  const oldMs = END_MS - 3 * 86_400_000;
  writeOrdered(join(directory, "touched.log"), END_MS);
  writeOrdered(join(directory, "old.log"), oldMs);
  const text = readFileSync(join(directory, "old.log"), "latin1");
  writeFileSync(join(directory, "old.log"), text.replace(/\S+(?= INFO order n3300n)/, iso(END_MS - 1000)));
  for (const name of ["old.log", "touched.log"]) utimesSync(join(directory, name), oldMs / 1000, oldMs / 1000);
  const node = await processes.node(["--logs", `app=${directory}`]);
  for (const inputs of [[directory], ["app:", "--node", node.grpc]]) {
    expect((await search([...inputs, ...LAST_MINUTES], cache)).ids).toEqual([8900, 9000]);
    expect((await search([...inputs, ...LAST_MINUTES, "--no-seek"], cache)).ids).toEqual([8900, 3300, 9000]);
  }
});

test("Only --seek assumes time order, and says so", async () => {
  const path = at("early", "app.log");
  writeOrdered(path, END_MS);
  writeFileSync(path, readFileSync(path, "latin1").replace(/\S+(?= INFO order n500n)/, iso(END_MS - 1000)));
  const node = await processes.node(["--logs", `app=${at("early")}`]);
  for (const inputs of [[path], ["app:", "--node", node.grpc]]) {
    const run = (...flags: string[]) => runClient(["search", "declined", ...inputs, ...LAST_MINUTES, ...flags]);
    const [exact, sought] = [await run(), await run("--seek")];
    expect([exact.stdout.includes("n500n"), exact.stderr.includes("time order")]).toEqual([true, false]);
    expect([sought.stdout.includes("n500n"), sought.stderr.includes("time order")]).toEqual([false, true]);
  }
});
