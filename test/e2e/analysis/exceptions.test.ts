/** Exceptions on a cluster. */

import { spawn } from "node:child_process";
import { existsSync, readdirSync, rmSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { MixedCluster } from "../../support/clusters/mixed-cluster.js";
import { CLIENT_FILE } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const cluster = new MixedCluster();
afterAll(() => cluster.processes.close());

const SIGNATURE = "KeyError in present (shop.py)";
const timeOf = (second: number): string => new Date(Date.UTC(2026, 2, 2, 10) + second * 1000).toISOString();
const failure = (second: number, thrown: string): string =>
  `${timeOf(second)} ERROR app - Exception on /cart\nTraceback (most recent call last):\n  File "shop.py", line 9, in present\n${thrown}\n`;
const LOG = Array.from({ length: 1800 }, (_, second) => {
  if (second % 100 === 50) return failure(second, "ZeroDivisionError: division by zero");
  if (second >= 1600 && second % 4 === 0) return failure(second, "KeyError: 'ada@example.com'");
  return `${timeOf(second)} INFO app - order ${second} placed\n`;
}).join("");

beforeAll(async () => {
  for (const name of ["full", "edge"]) cluster.append(name, "app/app.log", LOG);
  cluster.append("full", "kept/app.log", LOG);
  await cluster.addFull(
    "full",
    ["app", "kept"],
    ["--keep", "kept=3650d", "--keep-delay", "1s", "--keep-min-free", "1%"],
  );
  await cluster.addRestricted("edge", ["app"]);
  await cluster.members();
});

async function outputOf(command: readonly string[], node?: string): Promise<string> {
  const { code, stdout, stderr } = await cluster.run(command, node);
  expect(code, stderr).toBe(0);
  return stdout;
}
const jsonOf = async (command: readonly string[], node?: string) =>
  JSON.parse(await outputOf([...command, "--output", "json"], node));

test("Full and restricted nodes count exceptions, and the analyses find the new one", async () => {
  expect(await outputOf(["search", "-c", "_exception:KeyError", "app:"])).toBe("100\n");
  expect((await jsonOf(["patterns", "app:app.log"]))[0]).toMatchObject({
    pattern: "Exception on <*>",
    signature: SIGNATURE,
    lines: 100,
    new: true,
  });
  expect((await jsonOf(["why", "app:app.log"])).patterns).toMatchObject([
    { pattern: "Exception on <*>", signature: SIGNATURE, matches: 100 },
  ]);
});

test("A mask applies to the message of an exception", async () => {
  const output = await outputOf(["patterns", "app:app.log", "--mask", "emails", "--output", "json"]);
  expect(JSON.parse(output)[0]).toMatchObject({
    pattern: "Exception on <*>",
    signature: SIGNATURE,
    lines: 100,
    exception: { type: "KeyError" },
  });
  expect(output).not.toContain("ada@example.com");
});

test("Kept logs have exceptions after their file is gone", async () => {
  const directory = cluster.path("full", "kept");
  await eventually(async () => {
    const seen = existsSync(directory) ? readdirSync(directory, { recursive: true }) : [];
    return { seen, found: seen.find((name) => String(name).endsWith(".zst")) };
  });
  rmSync(cluster.path("logs", "full", "kept", "app.log"));
  expect(await outputOf(["search", "-c", "_exception:KeyError", "kept:"])).toBe("50\n");
});

test("tail follows the records of one exception", async () => {
  cluster.append("edge", "app/live.txt", failure(0, "OSError: at the start"));
  const words = [
    "tail",
    "_exception:KeyError",
    "app:live.txt",
    "--output",
    "ndjson",
    "--data-dir",
    cluster.path("full"),
  ];
  const tail = spawn(process.execPath, [CLIENT_FILE, ...words]);
  cluster.processes.adopt(tail);
  let [stdout, stderr] = ["", ""];
  tail.stdout.on("data", (data) => (stdout += data));
  tail.stderr.on("data", (data) => (stderr += data));
  await eventually(async () => ({ seen: stderr, found: stderr.includes("Following") || undefined }));
  cluster.append("edge", "app/live.txt", failure(1, "ValueError: KeyError") + failure(2, "KeyError: 'id'"));
  await eventually(async () => ({ seen: stdout + stderr, found: stdout.includes("KeyError: 'id'") || undefined }));
  expect(stdout).not.toContain("ValueError");
  tail.kill();
});
