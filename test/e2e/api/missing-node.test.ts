/** Programs get an error, not a partial result, while a node is down. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { patterns, search, why } from "../../../src/client/library/query.js";
import { KeepCluster, numberedLines } from "../../support/clusters/keep-cluster.js";
import { type RunningConsole, startConsole } from "../../support/console-process.js";
import { Processes } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const [cluster, processes] = [new KeepCluster(), new Processes()];
afterAll(() => Promise.all([cluster.close(), processes.close()]));
let ui: RunningConsole;

beforeAll(async () => {
  for (const name of ["a", "b"]) {
    writeFileSync(join(cluster.logs(name), "app.log"), numberedLines(0, 5));
    await cluster.start(name);
  }
  await cluster.converge();
  ui = await startConsole(processes, ["web:", "--node", cluster.node("a").grpc]);
  expect(await (await ui.call("search", { text: "paid" })).json()).toHaveLength(10);
  await cluster.kill("b");
  await eventually(async () => {
    const { stdout } = await cluster.run("a", ["members", "--output", "json"]);
    return { seen: stdout, ...(stdout.includes('"dead"') && { found: true }) };
  });
});

const INCOMPLETE = { exitCode: 4, message: expect.stringMatching(/lacks .*on b.*allowIncomplete/) };

test("A search over HTTP fails, unless it allows an incomplete result", async () => {
  const refused = await ui.call("search", { text: "paid" });
  expect([refused.status, await refused.json()]).toMatchObject([422, { error: { message: INCOMPLETE.message } }]);
  const allowed = await ui.call("search", { text: "paid", allowIncomplete: true });
  expect(await allowed.json()).toHaveLength(5);
  expect(allowed.headers.get("Logmr-Missing")).toContain("on b");
});

test("The library's search, patterns and why fail, unless they allow an incomplete result", async () => {
  const options = { files: "web:", node: cluster.node("a").grpc };
  const count = async (allowIncomplete: boolean): Promise<number> => {
    let records = 0;
    for await (const _ of search("paid", { ...options, allowIncomplete })) records += 1;
    return records;
  };
  await expect(count(false)).rejects.toMatchObject(INCOMPLETE);
  expect(await count(true)).toBe(5);
  for (const analyze of [patterns, why]) {
    await expect(analyze(options)).rejects.toMatchObject(INCOMPLETE);
    expect(await analyze({ ...options, allowIncomplete: true })).toMatchObject({ missingNodes: ["b"] });
  }
});
