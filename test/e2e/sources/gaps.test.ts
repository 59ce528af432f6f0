import { mkdirSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY } from "../../support/clusters/keep-cluster.js";

const MINUTE_MS = 60_000;
const START_MS = Date.UTC(2026, 2, 2, 10);

let cluster: KeepCluster;
beforeEach(() => {
  cluster = new KeepCluster();
});
afterEach(() => cluster.close());

const at = (path: string, node = "a"): string => join(cluster.logs(node), path);

/** Writes the log of a container between two minutes, with 60 lines per minute, of which `errors` are errors. */
function writePod(path: string, from: number, until: number, errors: (minute: number) => number, node = "a"): void {
  const lines = Array.from({ length: (until - from) * 60 }, (_, index) => {
    const time = new Date(START_MS + from * MINUTE_MS + index * 1000).toISOString();
    const level = index % 60 < errors(from + Math.floor(index / 60)) ? "error" : "info";
    return `${time} stdout F ${JSON.stringify({ level, msg: level === "error" ? "payment failed" : "paid" })}\n`;
  });
  mkdirSync(dirname(at(path, node)), { recursive: true });
  writeFileSync(at(path, node), lines.join(""));
}

const count = (glob: string, ...flags: string[]) =>
  cluster.run("a", ["query", `SELECT count(*) FROM 'web:${glob}'`, ...flags]);

async function incidents(): Promise<unknown> {
  const { stdout } = await cluster.run("a", ["why", "web:", "--output", "json"]);
  const found = JSON.parse(stdout) as { incidents: { kind: string; onset: string }[] };
  return found.incidents.map(({ kind, onset }) => `${kind} ${onset.slice(11, 16)}`);
}

test("A node remembers the lines that vanished, even while it was down, and why takes them for neither calm nor silence", async () => {
  writePod("shop_db-1_u1/db/0.log", 0, 120, () => 0);
  writePod("shop_api-1_u2/api/0.log", 0, 90, () => 12);
  writePod("shop_api-2_u3/api/0.log", 90, 120, () => 12);
  writePod("shop_dns-1_u4/dns/0.log", 0, 80, () => 0, "b");
  writePod("shop_dns-2_u5/dns/0.log", 80, 120, () => 0, "b");
  await cluster.start("a");
  await cluster.start("b");
  await cluster.converge();
  expect(await count("")).toMatchObject({ code: 0, stderr: "" });

  rmSync(at("shop_dns-2_u5", "b"), { recursive: true });
  expect(await count("")).toMatchObject({
    code: 0,
    stderr: expect.stringContaining(
      'Lines of "web:shop_dns-2_u5/dns/0.log" on b from 2026-03-02T11:20:00Z to 2026-03-02T11:59:59Z may be missing: a file was removed.',
    ),
  });
  expect((await count("", "--until", "2026-03-02T11:00:00Z")).stderr).toBe("");
  expect((await count("shop_db*/**")).stderr).toBe("");

  await cluster.kill("a");
  rmSync(at("shop_api-1_u2"), { recursive: true });
  await cluster.start("a");
  await cluster.converge();
  expect((await count("")).stderr).toContain("may be missing in 2 gaps since 2026-03-02T10:00:00Z");
  expect(await incidents()).toEqual([]);

  // A gap does not hide a rise that begins at another time.
  writePod("shop_db-1_u1/db/0.log", 0, 120, (minute) => (minute >= 110 ? 60 : 0));
  expect(await incidents()).toEqual(["errors 11:50"]);
});

test("A glob that matches only the kept lines of a log gets the note on its gap", async () => {
  writeFileSync(at("app.log"), numberedLines(0, 100));
  writeFileSync(at("other.log"), numberedLines(100, 200));
  await cluster.start("a", ["--keep", "web=7d", ...QUICKLY]);
  // This commits the lines.
  await cluster.run("a", ["forget", "nothing", "web:", "--dry-run"]);
  truncateSync(at("app.log"));
  await cluster.until("a", "SELECT count(*) AS n FROM 'web:app.log-*'", [{ n: 100 }]);
  for (const glob of ["", "app.log*", "app.log-*", "*Z"]) expect((await count(glob)).stderr).toContain("truncated");
  expect((await count("other*")).stderr).toBe("");
});
