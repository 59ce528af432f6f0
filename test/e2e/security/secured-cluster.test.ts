/** A secured cluster, set up with the commands from the manual. */

import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { makeCluster } from "../../../src/credentials/cluster-file.js";
import { jobIdOf } from "../../../src/job/request.js";
import { type NodeProcess, Processes, runClient, runNode } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { reservedListeners } from "../../support/ports.js";
import { freeListeners } from "../../support/spawn-node.js";

const processes = new Processes();
const logs = join(processes.directory, "logs");
const directory = (name: string): string => join(processes.directory, name);
const QUERY = "SELECT count(*) AS lines FROM 'web:*.log'";

beforeAll(() => {
  mkdirSync(logs);
  writeFileSync(join(logs, "access.log"), '10.0.0.1 - - [10/Oct/2024:13:00:00 +0000] "GET / HTTP/1.1" 200 7\n');
});
afterAll(() => processes.close());

const start = async (name: string, ...flags: string[]): Promise<NodeProcess> =>
  processes.nodeWith([
    ...(await reservedListeners()),
    "--name",
    name,
    "--data-dir",
    directory(name),
    "--logs",
    `web=${logs}`,
    ...flags,
  ]);

async function tokenOf(name: string, ...flags: string[]): Promise<string> {
  const { code, stdout, stderr } = await runClient(["cluster", "token", "--data-dir", directory(name), ...flags]);
  if (code !== 0) throw new Error(stderr);
  return stdout.trim();
}

/** Returns the member IDs once `name` sees the given number alive. */
const untilAlive = (name: string, count: number): Promise<readonly string[]> =>
  eventually(async () => {
    const { stdout, stderr } = await runClient(["members", "--data-dir", directory(name), "--output", "json"]);
    const members = JSON.parse(stdout || "[]") as { readonly id: string; readonly state: string }[];
    const alive = members.filter(({ state }) => state === "alive").map(({ id }) => id);
    return alive.length === count ? { found: alive.sort(), seen: members } : { seen: stdout + stderr };
  });

async function stop(...nodes: readonly NodeProcess[]): Promise<void> {
  for (const { process } of nodes) process.kill("SIGTERM");
  expect(await Promise.all(nodes.map(({ ended }) => ended))).toEqual(nodes.map(() => 0));
}

describe("A secured cluster", () => {
  const recovery = directory("recovery.key");
  const remove = (...flags: string[]) =>
    runClient(["cluster", "remove", "web-3", "--data-dir", directory("web-1"), "--recovery", recovery, ...flags]);
  let first: NodeProcess;
  let second: NodeProcess;
  let third: NodeProcess;
  let token: string;

  test("is created, joined with a token, and answers queries", async () => {
    first = await start("web-1", "--new-cluster");
    renameSync(join(directory("web-1"), "recovery.key"), recovery);
    token = await tokenOf("web-1", "--uses", "2");
    const joining = ["--join", first.listen, "--token", token];
    [second, third] = await Promise.all([start("web-2", ...joining), start("web-3", ...joining)]);
    await untilAlive("web-3", 3);
    const response = await runClient(["query", QUERY, "--data-dir", directory("web-3")]);
    expect(response).toMatchObject({ code: 0, stdout: '{"lines":3}\n' });
  });

  test("rejects a used token, and any client without a certificate", async () => {
    const listeners = freeListeners();
    const joining = ["--data-dir", directory("web-4"), "--join", first.listen, "--token", token];
    const used = await runNode([...listeners, ...joining]);
    expect(used).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/the token was already used by web-[23] .*web-[23] /),
    });
    expect(await runClient(["query", QUERY, "--node", first.grpc])).toMatchObject({ code: 6, stdout: "" });
  });

  test("makes a new node without a token exit instead of running alone", async () => {
    const listeners = freeListeners();
    const { code, stderr } = await runNode([...listeners, "--data-dir", directory("web-5"), "--join", first.listen]);
    expect({ code, stderr }).toEqual({
      code: 2,
      stderr: expect.stringContaining(
        `cannot join ${first.listen}: that node is secured, but this one has no credentials`,
      ),
    });
  });

  test("exposes a token neither to other local users nor in logs", () => {
    const shown = readFileSync(`/proc/${second.process.pid}/cmdline`, "utf8") + second.log() + first.log();
    expect(shown).toContain("--token …");
    expect(shown).not.toContain("logmr-join-");
  });

  test("removes a compromised machine, even for a node that was down at the time", async () => {
    await stop(second);
    expect(await remove()).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/removes web-3\. Remaining: this node, web-2 \(first seen today .*Pass --yes/),
    });
    const changed = "on 1 of 2 nodes; web-2 will be updated after reconnecting.";
    expect(await remove("--yes")).toMatchObject({ code: 0, stdout: expect.stringContaining(changed) });
    const addresses = ["--listen", second.listen, "--grpc", second.grpc, "--http", second.http];
    const kept = ["--data-dir", directory("web-2"), "--logs", `web=${logs}`];
    await processes.nodeWith([...addresses, ...kept]);
    for (const name of ["web-1", "web-2"]) expect(await untilAlive(name, 2)).not.toContain(third.id);
    expect(await runClient(["query", QUERY, "--data-dir", directory("web-2")])).toMatchObject({
      stdout: '{"lines":2}\n',
    });
    expect(third.log()).toContain("this node was removed");
  });

  test("rejects a new issuer signed by another recovery key", async () => {
    writeFileSync(recovery, (await makeCluster()).recovery);
    const refused = await runClient(["cluster", "renew", "--data-dir", directory("web-1"), "--recovery", recovery]);
    expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining("this is not the recovery key of") });
  });
});

test("An unsecured cluster can be secured with one full restart, and keeps its members and jobs", async () => {
  const open = await start("db-1", "--insecure");
  const other = await start("db-2", "--insecure", "--join", open.listen);
  const ids = await untilAlive("db-1", 2);
  const submitted = await runClient(["submit", QUERY, "--wait", "--id", "before", "--data-dir", directory("db-1")]);
  expect(submitted).toMatchObject({ code: 0 });
  await stop(open, other);

  const founder = await start("db-1", "--new-cluster");
  await start("db-2", "--join", founder.listen, "--token", await tokenOf("db-1"));
  expect(await untilAlive("db-2", 2)).toEqual(ids);
  const result = await runClient(["result", jobIdOf("before"), "--data-dir", directory("db-2")]);
  expect(result).toMatchObject({ code: 0, stdout: '{"lines":2}\n' });
});
