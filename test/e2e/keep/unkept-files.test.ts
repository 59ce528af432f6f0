import { utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY } from "../../support/clusters/keep-cluster.js";

const cluster = new KeepCluster();
afterAll(() => cluster.close());

test("While a node is down, a result names its selected files that are not kept", async () => {
  const pathOf = (name) => join(cluster.logs("b"), name);
  writeFileSync(pathOf("app.log"), numberedLines(0, 10));
  writeFileSync(pathOf("old.log"), numberedLines(10, 20));
  utimesSync(pathOf("old.log"), new Date("2026-03-03"), new Date("2026-03-03"));
  writeFileSync(pathOf("wide.log"), Buffer.from(`\ufeff${numberedLines(20, 30)}`, "utf16le"));
  writeFileSync(pathOf("binary.log"), Buffer.alloc(500, "\x01\x00\x00\x02"));
  writeFileSync(pathOf("cut.log.gz"), gzipSync(numberedLines(30, 5_000)).subarray(0, -500));
  const flags = ["--keep", "web=1d", "--keep-in", cluster.logs("shared"), ...QUICKLY];
  for (const name of ["a", "b"]) await cluster.start(name, flags);
  await cluster.converge();
  await cluster.poll("b");
  cluster.node("b").process.kill("SIGTERM");
  await cluster.node("b").ended;

  const count = (...words) => cluster.run("a", ["query", "SELECT count(*) AS n", ...words, "--until", "2026-04-01"]);
  const all = await count("web:*.log", "--allow-incomplete");
  expect(all).toMatchObject({ code: 4, stdout: '{"n":10}\n' });
  expect(all.stderr).toContain("down: old.log, wide.log\n");
  expect((await count("web:cut*")).stderr).toContain("only their start is kept: cut.log.gz\n");
  expect(await count("web:app*")).toEqual({ code: 0, stdout: '{"n":10}\n', stderr: "" });
});
