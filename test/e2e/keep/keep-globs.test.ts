/** Retention and quotas by glob, on real nodes. */

import { randomBytes } from "node:crypto";
import { mkdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY, segmentsIn } from "../../support/clusters/keep-cluster.js";
import { LONGEST_WAIT_MS } from "../../support/polling.js";

const COUNT = "SELECT count(*) AS n FROM 'web:'";
const PATIENTLY = { timeout: LONGEST_WAIT_MS, interval: 500 };

let cluster: KeepCluster;
beforeEach(() => {
  cluster = new KeepCluster();
});
afterEach(() => cluster.close());

const keep = (...rules: string[]): string[] => [...rules.flatMap((rule) => ["--keep", rule]), ...QUICKLY];
const shared = (): string => join(cluster.directory, "shared");

function write(path: string, text: string): void {
  mkdirSync(dirname(join(cluster.logs("a"), path)), { recursive: true });
  writeFileSync(join(cluster.logs("a"), path), text);
}

async function keepAndRemove(files: Record<string, string>): Promise<void> {
  for (const [path, text] of Object.entries(files)) write(path, text);
  // This commits.
  await cluster.run("a", ["forget", "nothing", "web:none", "--dry-run"]);
  for (const path of Object.keys(files)) rmSync(join(cluster.logs("a"), path));
}

async function stop(name: string): Promise<void> {
  cluster.node(name).process.kill("SIGTERM");
  await cluster.node(name).ended;
  await cluster.kill(name);
}

test("A namespace that writes ten times its quota evicts only its own lines, which a note and doctor report", async () => {
  await cluster.start("a", keep("web=1d:1MiB", "web:noisy_*/**=1d:1MiB", "web:debug_*/**=off"));
  write("debug_x/0.log", numberedLines(5_000, 5_007));
  for (let pod = 0; pod < 5; pod += 1) {
    const noise = numberedLines(0, 2_100).replaceAll("paid", () => randomBytes(1024).toString("base64"));
    await keepAndRemove({
      [`noisy_${pod}/0.log`]: noise,
      [`shop_${pod}/0.log`]: numberedLines(100 * pod, 100 * pod + 100),
    });
  }
  const storedBytes = (): number => segmentsIn(cluster.keptIn("a")).reduce((sum, path) => sum + statSync(path).size, 0);
  await expect.poll(storedBytes, PATIENTLY).toBeLessThan(2 * 2 ** 20);
  const count = (glob: string) => cluster.run("a", ["search", "-c", "order", `web:${glob}/**`, "--stats"]);
  expect(await count("shop_*")).toMatchObject({ stdout: "500\n", stderr: expect.not.stringContaining("evicted") });
  expect((await count("noisy_*")).stderr).toContain('"code":"evicted"');
  const { problems } = JSON.parse((await cluster.run("a", ["doctor", "--output", "json"])).stdout);
  expect(problems).toContainEqual(expect.objectContaining({ text: expect.stringContaining("noisy_*/**") }));
  expect((await count("{shop,debug}_*")).stdout).toBe("507\n");
  rmSync(join(cluster.logs("a"), "debug_x/0.log"));
  expect((await count("{shop,debug}_*")).stdout).toBe("500\n");
});

test("A node announces a new rule, and warns only about the glob that matches nothing", async () => {
  write("shop_1/0.log", numberedLines(0, 3));
  const node = await cluster.start("a", keep("web=1d", "web:shop_*=2d", "web:shop_*/**=2d"));
  await expect
    .poll(() => node.log().match(/web:\S+(?=\\" in --keep matches no file)/g), PATIENTLY)
    .toEqual(["web:shop_*"]);
  expect(node.log()).toContain("applies to lines that are copied from now on");
});

test("A stand-in applies the rules of a retired node, and can forget its lines", async () => {
  await cluster.start("b", [...keep("web=1s"), "--keep-in", shared()]);
  await cluster.start("a", [...keep("web=8s", "web:audit/**=1d"), "--keep-in", shared()]);
  await cluster.converge();
  await keepAndRemove({ "audit/0.log": numberedLines(0, 10), "shop/0.log": numberedLines(10, 110) });
  await stop("a");
  await cluster.run("b", ["members", "retire", "a", "--yes"]);
  await cluster.until("b", COUNT, [{ n: 10 }]);
  expect(await cluster.run("b", ["forget", "n:3", "web:", "--yes"])).toMatchObject({ code: 0 });
  expect(await cluster.rows("b", COUNT)).toEqual([{ n: 9 }]);
});
