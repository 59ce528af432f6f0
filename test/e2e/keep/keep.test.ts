import { execFileSync, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, expect, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY, segmentsIn } from "../../support/clusters/keep-cluster.js";
import { TailProcess } from "../../support/clusters/tail-cluster.js";
import { eventually, until } from "../../support/polling.js";

const KEEP = ["--keep", "web=7d", ...QUICKLY];
const COUNT = "SELECT count(*) AS lines, count(DISTINCT n) AS numbers FROM 'web:'";
const once = (lines: number): unknown => [{ lines, numbers: lines }];

let cluster: KeepCluster;
beforeEach(() => {
  cluster = new KeepCluster();
});
afterEach(() => cluster.close());

const at = (path: string, node = "a"): string => join(cluster.logs(node), path);

async function stop(node: string): Promise<void> {
  cluster.node(node).process.kill("SIGTERM");
  await cluster.node(node).ended;
  await cluster.kill(node);
}

/** Writes a file, and removes it once the keeper has opened it. */
async function writeAndRemove(files: Readonly<Record<string, string | Buffer>>, node = "a"): Promise<void> {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(at(path, node)), { recursive: true });
    writeFileSync(at(path, node), text);
  }
  await cluster.poll(node);
  for (const path of Object.keys(files)) rmSync(at(path, node));
}

test("Each line counts once while its file is renamed, copied, compressed, moved away and back, and deleted", async () => {
  writeFileSync(at("app.log.5.gz"), gzipSync(numberedLines(0, 20_000)));
  writeFileSync(at("app.log"), numberedLines(20_000, 21_000));
  await cluster.start("a", KEEP);
  const away = join(cluster.directory, "away");
  const steps: readonly (readonly [string, () => void, number])[] = [
    ["start", () => undefined, 21_000],
    ["rename", () => renameSync(at("app.log"), at("app.log.1")), 21_000],
    ["late lines", () => appendFileSync(at("app.log.1"), numberedLines(21_000, 21_100)), 21_100],
    ["new file", () => writeFileSync(at("app.log"), numberedLines(21_100, 22_000)), 22_000],
    ["compress", () => writeFileSync(at("app.log.1.gz"), gzipSync(readFileSync(at("app.log.1")))), 22_000],
    ["remove the original", () => rmSync(at("app.log.1")), 22_000],
    ["shift", () => renameSync(at("app.log.1.gz"), at("app.log.2.gz")), 22_000],
    ["copy and truncate", () => [copyFileSync(at("app.log"), at("app.log.1")), truncateSync(at("app.log"))], 22_000],
    ["append", () => appendFileSync(at("app.log"), numberedLines(22_000, 22_500)), 22_500],
    ["move away", () => renameSync(at("app.log.1"), away), 22_500],
    ["move back", () => renameSync(away, at("app.log.1")), 22_500],
  ];
  for (const [name, step, lines] of steps) {
    step();
    expect(await cluster.rows("a", COUNT), name).toEqual(once(lines));
  }
  // The node has committed everything when it stops.
  await stop("a");
  for (const name of ["app.log", "app.log.2.gz", "app.log.5.gz"]) rmSync(at(name));
  renameSync(at("app.log.1"), away);
  await cluster.start("a", KEEP);
  expect(await cluster.rows("a", COUNT)).toEqual(once(22_500));
  const { stderr } = await cluster.run("a", ["query", COUNT]);
  expect(stderr).toMatch(/Lines of "web" on a may be missing in \d+ gaps since \S+: .*a file was truncated/);
  expect(stderr).toContain("files changed while the node was stopped or stalled");
  expect((await cluster.run("a", ["query", COUNT, "--until", "2026-03-03"])).stderr).toBe("");

  await cluster.kill("a");
  copyFileSync(away, at("app.log.3"));
  await cluster.start("a", KEEP);
  expect(await cluster.rows("a", COUNT)).toEqual(once(22_500));
});

test("The earlier matches of a tail include kept logs", async () => {
  writeFileSync(at("app.log"), numberedLines(5, 8));
  await cluster.start("a", KEEP);
  await writeAndRemove({ "old.log": numberedLines(0, 5) });
  const tail = new TailProcess(["web:", "--node", cluster.node("a").grpc]);
  try {
    await tail.until(() => tail.lines.length >= 8);
  } finally {
    await tail.interrupt();
  }
  expect(tail.lines.toSorted()).toEqual(numberedLines(0, 8).trimEnd().split("\n").sort());
});

test("A log that is rewritten counts once, with the lines that were cut off its start", async () => {
  writeFileSync(at("app.log"), numberedLines(0, 1000));
  await cluster.start("a", KEEP);
  const commit = () => cluster.run("a", ["forget", "nothing", "web:", "--dry-run"]);
  await commit();
  execFileSync("sed", ["-i", "s/paid/settled/", at("app.log")]);
  expect(await cluster.rows("a", COUNT)).toEqual(once(1000));
  await commit();
  // An editor may write in place, and while the node is down.
  await cluster.kill("a");
  writeFileSync(at("app.log"), numberedLines(400, 1100).replaceAll("paid", "settled"));
  await cluster.start("a", KEEP);
  expect(await cluster.rows("a", COUNT)).toEqual(once(1100));
  rmSync(at("app.log"));
  expect(await cluster.rows("a", `${COUNT} WHERE msg LIKE '%settled'`)).toEqual(once(1100));
  expect((await cluster.run("a", ["forget", "paid", "web:", "--dry-run"])).stdout).toContain("1,000 records");
});

test("A removed log gives the answers that its file gave", async () => {
  const trace =
    "2026-03-02 10:15:30,123 ERROR [main] app.Pay - failed\njava.lang.Error: x\n\tat app.Pay.run(Pay.java:1)\n";
  const cri = (n: number): string => `2026-03-02T10:00:0${n}.000000000Z stdout F order ${n}\n`;
  const files = {
    "json/app.log": numberedLines(0, 30_000),
    "java/app.log": trace.repeat(25_000),
    "csv/app.log": `time,level,message\n${'2026-03-02T10:00:00Z,warn,"two\nlines"\n'.repeat(40_000)}`,
    "array/app.log": `${JSON.stringify(
      [1, 2].map((n) => ({ time: "2026-03-02T10:00:00Z", msg: `m${n}` })),
      null,
      2,
    )}\n`,
    "shop_cart-1_0a1b/nginx/0.log": cri(1) + cri(2),
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), text);
  }
  await cluster.start("a", KEEP);
  const range = ["--since", "2026-03-02T05:00:00Z", "--until", "2026-03-02T05:10:00Z"];
  const ask = async (): Promise<unknown[]> => [
    await cluster.rows(
      "a",
      "SELECT split_part(_file, '/', 1) AS log, _node, pod, count(*), sum(_offset), sum(length(_raw)), max(_time), max(_level) FROM 'web:' GROUP BY ALL ORDER BY 1",
    ),
    await cluster.rows("a", "SELECT min(n), max(n), count(*) FROM 'web:json/*.log'", range),
    await cluster.rows("a", "SELECT count(*) FROM 'web:json/*.log'", ["--format", "plain"]),
    ...(await Promise.all(
      [
        ["order 12345 ", "-C", "2"],
        ["paid", "-n", "3"],
      ].map(async (words) => {
        const { stdout } = await cluster.run("a", [
          "search",
          ...words.slice(0, 1),
          "web:json/*",
          ...words.slice(1),
          "--output",
          "ndjson",
        ]);
        return stdout.replace(/app\.log-\d{8}T\d{6}Z/g, "app.log");
      }),
    )),
  ];
  const before = await ask();
  for (const path of Object.keys(files)) rmSync(at(path));
  expect(await ask()).toEqual(before);
  expect(before[1]).toEqual([{ "min(n)": 18_000, "max(n)": 18_599, "count(*)": 600 }]);
  expect(await cluster.rows("a", "SELECT DISTINCT _file FROM 'web:json/*'")).toEqual([
    { _file: expect.stringMatching(/^web:json\/app\.log-\d{8}T\d{6}Z$/) },
  ]);
  const { stderr } = await cluster.run("a", ["query", "SELECT count(*) FROM 'web:json/*'", ...range, "--stats"]);
  expect(Number(/"bytes":\s*(\d+)/.exec(stderr)?.[1])).toBeLessThan(files["json/app.log"].length / 2);
  expect(await cluster.rows("a", "SELECT count(n) AS n FROM 'web:json/*'", ["--since", "2026-04-01"])).toEqual([
    { n: 0 },
  ]);
});

test.skipIf(spawnSync("zstd", ["--version"]).error)(
  "zstd reads small and merged segments (skipped without zstd)",
  async () => {
    await cluster.start("a", ["--keep", "web=1m", ...QUICKLY]);
    await writeAndRemove({ "app.log": numberedLines(0, 100) });
    await cluster.until("a", COUNT, once(100));
    const merged = (): string[] => segmentsIn(cluster.keptIn("a")).filter((path) => /0{11}1-0+[2-9]|\.r1/.test(path));
    const text = (paths: readonly string[]): string => execFileSync("zstd", ["-dcq", ...paths], { encoding: "utf8" });
    expect(text(segmentsIn(cluster.keptIn("a")))).toContain(numberedLines(0, 100));
    await until(
      () => merged().length > 0,
      () => segmentsIn(cluster.keptIn("a")),
    );
    expect(numberedLines(0, 100)).toContain(text(merged()));
    expect(await cluster.rows("a", COUNT)).toEqual(once(100));
  },
);

test("Segments are encrypted with the data key, and survive a change of the key", async () => {
  const [one = "", two = ""] = ["one", "two"].map((name) => {
    writeFileSync(join(cluster.directory, name), randomBytes(32).toString("hex"), { mode: 0o600 });
    return join(cluster.directory, name);
  });
  const isReadable = (): boolean => segmentsIn(cluster.keptIn("a")).some((path) => readFileSync(path).includes("LMRS"));
  await cluster.start("a", [...KEEP, "--encryption-key-file", one]);
  await writeAndRemove({ "app.log": numberedLines(0, 5000) });
  const changes = [
    ["--encryption-key-file", two, "--old-encryption-key-file", one],
    ["--old-encryption-key-file", two],
  ];
  for (const flags of changes) {
    expect(await cluster.rows("a", COUNT)).toEqual(once(5000));
    expect(isReadable()).toBe(false);
    await stop("a");
    await cluster.start("a", [...KEEP, ...flags]);
  }
  expect(await cluster.rows("a", COUNT)).toEqual(once(5000));
  expect(isReadable()).toBe(true);
});

test("The size limit deletes the oldest segments and no other file, and a shorter age waits", async () => {
  const foreign = join(cluster.keptIn("a"), "web/a/2020/01/01/notes.zst");
  mkdirSync(dirname(foreign), { recursive: true, mode: 0o700 });
  writeFileSync(foreign, "mine");
  await cluster.start("a", ["--keep", "web=7d:1MiB", ...QUICKLY]);
  for (let file = 0; file < 8; file += 1) {
    const lines = Array.from(
      { length: 3000 },
      (_, n) => `{"n":${file * 3000 + n},"id":"${randomBytes(64).toString("hex")}"}\n`,
    );
    await writeAndRemove({ [`app-${file}.log`]: lines.join("") });
  }
  await cluster.until(
    "a",
    "SELECT min(n) > 0 AS expired, max(n) + 1 - min(n) = count(*) AS whole, max(n) AS last FROM 'web:'",
    [{ expired: true, whole: true, last: 23_999 }],
  );
  await stop("a");
  const kept = segmentsIn(cluster.keptIn("a"));
  expect(kept.reduce((sum, path) => sum + statSync(path).size, 0)).toBeLessThan(2 ** 20);
  expect(readFileSync(foreign, "utf8")).toBe("mine");

  await cluster.start("a");
  await stop("a");
  expect(segmentsIn(cluster.keptIn("a"))).toEqual(kept);
  const node = await cluster.start("a", ["--keep", "web=1s", ...QUICKLY]);
  await until(() => node.log().includes("The shorter age in --keep takes effect at"), node.log);
  expect(await cluster.rows("a", "SELECT max(n) AS last FROM 'web:'")).toEqual([{ last: 23_999 }]);
});

test("Keeping pauses on a disk that is too full, reports what is lost meanwhile, and catches up afterward", async () => {
  writeFileSync(at("app.log"), numberedLines(0, 100));
  const node = await cluster.start("a", ["--keep", "web=7d", "--keep-min-free", "99%"]);
  await until(() => node.log().includes("Keeping is paused"), node.log);
  expect(await cluster.rows("a", COUNT)).toEqual(once(100));
  await writeAndRemove({ "lost.log": numberedLines(200, 210) });
  await eventually(async () => {
    const seen = await cluster.run("a", ["query", COUNT]);
    return { found: /"web:lost.log" .* may be missing/.test(seen.stderr) || undefined, seen };
  });
  await stop("a");
  expect(segmentsIn(cluster.keptIn("a")).length).toBeLessThanOrEqual(1);
  await cluster.start("a", KEEP);
  await writeAndRemove({ "other.log": numberedLines(100, 101) });
  rmSync(at("app.log"));
  expect(await cluster.rows("a", COUNT)).toEqual(once(101));
});

test("A damaged segment fails the queries that need it, and a deleted one is a gap", async () => {
  await cluster.start("a", KEEP);
  for (const file of [0, 1, 2]) {
    await writeAndRemove({ [`app-${file}.log`]: numberedLines(file * 1000, file * 1000 + 1000) });
    await cluster.poll("a");
  }
  await stop("a");
  const [, path = ""] = segmentsIn(cluster.keptIn("a")).filter((one) => statSync(one).size > 4000);
  const intact = readFileSync(path);
  for (const position of [100, intact.length - 40]) {
    writeFileSync(
      path,
      intact.map((byte, index) => (index === position ? byte ^ 1 : byte)),
    );
    await cluster.start("a", KEEP);
    // Stored columns would answer without the segment.
    const { code, stderr } = await cluster.run("a", ["query", COUNT, "--no-index"]);
    expect(code).not.toBe(0);
    expect(stderr).toMatch(/\.zst"? is damaged/);
    await stop("a");
  }
  rmSync(path);
  await cluster.start("a", KEEP);
  const { stdout, stderr } = await cluster.run("a", ["query", COUNT]);
  expect(stdout).toBe('{"lines":2000,"numbers":2000}\n');
  expect(stderr).toContain("a segment is missing");
});

test("Another node answers for one that is dead, retired, or back without its disk", async () => {
  const shared = join(cluster.directory, "shared");
  const flags = [...KEEP, "--keep-in", shared];
  for (const [index, node] of ["a", "b"].entries()) {
    writeFileSync(at("app.log", node), numberedLines(index * 1000, index * 1000 + 1000));
    await cluster.start(node, flags);
  }
  await cluster.converge();
  const BY_NODE = "SELECT _node, _file, count(*) AS n FROM 'web:' GROUP BY ALL ORDER BY 1";
  const both = ["a", "b"].map((_node) => ({ _node, _file: "web:app.log", n: 1000 }));
  expect(await cluster.rows("a", BY_NODE)).toEqual(both);
  await until(
    () =>
      segmentsIn(join(shared, "web/b"))
        .slice(0, -1)
        .some((path) => statSync(path).size > 4000),
    () => segmentsIn(shared),
  );
  await cluster.kill("b");
  for (const directory of ["b", "b-logs"]) rmSync(join(cluster.directory, directory), { recursive: true });

  expect(await cluster.rows("a", BY_NODE, ["--until", "2026-03-03"])).toEqual(both);
  const search = await cluster.run("a", ["search", "order 1500 ", "web:", "-C", "1", "--output", "ndjson"]);
  expect(search.code).toBe(4);
  expect(search.stdout.match(/"node":"b"/g)).toHaveLength(3);
  expect(search.stderr.match(/.*\bb is .*/g)).toEqual([
    expect.stringMatching(/^logmr: incomplete result: b is down, and included up to \S+Z$/),
  ]);

  const listed: readonly { kept: boolean; holders: string[] }[] = JSON.parse(
    (await cluster.run("a", ["sources"])).stdout,
  );
  expect(listed.map(({ kept, holders }) => `${holders} ${kept}`).sort()).toEqual(["a false", "b true"]);

  const afterLastUpload = new Date();
  await cluster.run("a", ["members", "retire", "b", "--yes"]);
  expect(await cluster.rows("a", BY_NODE)).toEqual(both);
  const notesSince = async (time: Date) =>
    (await cluster.run("a", ["search", "", "web:", "--since", time.toISOString()])).stderr;
  expect(await notesSince(afterLastUpload)).toContain("b is gone");
  expect(await notesSince(new Date())).not.toContain("b is gone");
  expect((await cluster.run("a", ["query", COUNT])).stderr).toContain('b is gone. Its "web" logs are kept up to');

  writeFileSync(at("app.log", "b"), numberedLines(2000, 2100));
  await cluster.start("b", flags);
  await cluster.until("a", COUNT, once(2100));
});

test("The first query after live nodes are retired has all their lines, with one note for the nodes and one for their gaps", async () => {
  // Within this delay, only the retirement makes a node store new lines.
  const flags = ["--keep", "web=7d", "--keep-min-free", "0", "--keep-delay", "10m"];
  for (const [index, node] of ["a", "b", "c"].entries()) {
    writeFileSync(at("app.log", node), numberedLines(index * 10, index * 10 + 10));
    await cluster.start(node, [...flags, "--keep-in", join(cluster.directory, "shared")]);
  }
  await cluster.converge();
  for (const [index, node] of ["b", "c"].entries()) {
    await cluster.poll(node);
    copyFileSync(at("app.log", node), at("app.log.1", node));
    truncateSync(at("app.log", node));
    await cluster.poll(node);
    appendFileSync(at("app.log", node), numberedLines(30 + index, 31 + index));
    expect(await cluster.rows("a", COUNT)).toEqual(once(31 + index));
    await cluster.run("a", ["members", "retire", node, "--yes"]);
    expect(await cluster.rows("a", COUNT), node).toEqual(once(31 + index));
  }
  const { stderr } = await cluster.run("a", ["query", COUNT, "--stats"]);
  expect(JSON.parse(stderr.trim().split("\n").at(-1) ?? "").notes).toMatchObject([
    { code: "nodes-gone", text: expect.stringMatching(/^c, b are gone\./) },
    { code: "gaps", text: expect.stringMatching(/^Lines of "web" on .*\bb\b.* may be missing in \d+ gaps/) },
  ]);
});
