/** A node without credentials serves and admits only its own user and root. */

import { execFile, spawnSync } from "node:child_process";
import { chmodSync, cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually, until } from "../../support/polling.js";
import { freeListeners } from "../../support/spawn-node.js";

const processes = new Processes();
afterAll(() => processes.close());
const path = (name) => join(processes.directory, name);
const canSwitch = process.getuid?.() === 0 && spawnSync("setpriv", ["--version"]).status === 0;
const asUser = (uid) => [`--reuid=${uid}`, `--regid=${uid}`, "--clear-groups", path("node")];
const [GUEST, STRANGER] = [65534, 65533];

function runAs(uid, words) {
  return new Promise((resolve) => {
    const options = { env: { PATH: process.env.PATH, HOME: path("open") } };
    const child = execFile("setpriv", [...asUser(uid), ...words], options, (_, stdout, stderr) =>
      resolve({ code: child.exitCode, stdout, stderr }),
    );
  });
}
const searchAs = (uid, node) =>
  runAs(uid, [path("dist/bin/logmr.js"), "search", "-c", "private", "s:", "--node", node.grpc]);

function nodeAs(uid, name, flags = []) {
  const settings = [...freeListeners("127.0.0.1"), "--name", name, "--data-dir", path(`open/${name}`), ...flags];
  return processes.command("setpriv", [...asUser(uid), path("dist/bin/logmr-node.js"), ...settings]);
}
const memberCount = async (node) => JSON.parse((await runClient(["members", "--node", node.grpc])).stdout).length;

describe.skipIf(!canSwitch)(`Other users${canSwitch ? "" : " (needs root and setpriv)"}`, () => {
  const logs = ["--logs", `s=${path("logs")}`];
  beforeAll(() => {
    chmodSync(processes.directory, 0o755);
    for (const part of ["package.json", "dist/bin", "dist/lmdb", "dist/kernels.wasm", "node_modules/@lmdb"])
      cpSync(join(packageRoot(), part), path(part), { recursive: true });
    cpSync(process.execPath, path("node"));
    mkdirSync(path("open"));
    chmodSync(path("open"), 0o777);
    mkdirSync(path("logs"));
    writeFileSync(path("logs/auth.log"), "2026-03-02T10:00:00Z INFO private\n");
  });

  test("cannot search, but can check health and read metrics", async () => {
    const node = await nodeAs(GUEST, "served", logs);
    for (const uid of [GUEST, 0]) expect(await searchAs(uid, node)).toMatchObject({ code: 0, stdout: "1\n" });
    const refused = await searchAs(STRANGER, node);
    expect(refused).toMatchObject({ stdout: "", stderr: expect.stringContaining("serves only its own user and root") });
    expect(refused.code).not.toBe(0);
    for (const page of ["healthz", "metrics"]) {
      const script = `fetch("http://${node.http}/${page}").then(({ status }) => console.log(status))`;
      expect((await runAs(STRANGER, ["-e", script])).stdout).toBe("200\n");
    }
  });

  test("can search a node that has --insecure", async () => {
    const node = await nodeAs(GUEST, "insecure", [...logs, "--insecure"]);
    expect(await searchAs(STRANGER, node)).toMatchObject({ code: 0, stdout: "1\n" });
  });

  test("cannot join, and are not joined", async () => {
    const owner = await nodeAs(GUEST, "owner", logs);
    const intruder = await nodeAs(STRANGER, "intruder", ["--join", owner.listen, "--insecure"]);
    const lured = await nodeAs(GUEST, "lured", ["--join", intruder.listen]);
    await until(() => intruder.log().includes("Cannot connect"), intruder.log);
    await until(() => lured.log().includes("that node runs as another user"), lured.log);
    expect([await memberCount(owner), await memberCount(lured)]).toEqual([1, 1]);

    const friend = await nodeAs(GUEST, "friend", ["--join", owner.listen]);
    await eventually(async () =>
      (await memberCount(owner)) === 2 ? { found: true, seen: "" } : { seen: friend.log() },
    );
  });
});
