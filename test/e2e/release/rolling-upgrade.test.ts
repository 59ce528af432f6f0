/**
 * Upgrades a secured cluster from the previous release, one node at a time, and back. Needs a built checkout of that release:
 * `LOGMR_PREVIOUS_RELEASE=DIR npm test -- test/e2e/release/rolling-upgrade.test.ts`.
 */

import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { QUICKLY } from "../../support/clusters/keep-cluster.js";
import { MixedCluster } from "../../support/clusters/mixed-cluster.js";
import { runClient } from "../../support/node-process.js";
import { LONGEST_WAIT_MS, until } from "../../support/polling.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const NAMES = ["anna", "bert", "cleo"];
const COUNTS = "SELECT _node, count(*) AS n FROM 'web:' GROUP BY 1 ORDER BY 1";

const cluster = new MixedCluster(RELEASED);
/** The nodes that run this build. */
const upgraded = new Set<string>();
/** The lines that each node has logged. Their files are deleted, so only segments have them. */
const written: Record<string, string[]> = Object.fromEntries(NAMES.map((name) => [name, []]));
/** The result of each job, by its ID. */
const results = new Map<string, unknown>();
const notifications: { state: string; labels: Record<string, string> }[] = [];
const webhook = createServer(async (request, response) => {
  notifications.push(await json(request));
  response.end();
});

const oldClient = (words: readonly string[], node: string) =>
  runClient(words, { LOGMR_DATA_DIR: cluster.path(node) }, join(RELEASED ?? "", "dist/bin/logmr.js"));

async function jsonOf(words: readonly string[], node: string, client = cluster.run.bind(cluster)) {
  const { code, stdout, stderr } = await client([...words, "--output", "json"], node);
  expect(code, `${words.join(" ")}: ${stderr}`).toBe(0);
  return JSON.parse(stdout);
}

const sideOf = (node: string): string[] => NAMES.filter((name) => upgraded.has(name) === upgraded.has(node));
const countsOf = (names: readonly string[]) => names.map((_node) => ({ _node, n: written[_node].length }));

/** Logs a line on every node, and deletes its file once it is kept. The line of `failing` is an error. */
async function log(step: string, failing?: string): Promise<void> {
  for (const name of NAMES) {
    const line = JSON.stringify({ time: new Date(), level: name === failing ? "error" : "info", step, on: name });
    written[name].push(line);
    cluster.append(name, `web/${step}.log`, `${line}\n`);
    // A query makes the node's keeper copy the file.
    await cluster.run(["sources"], name);
    rmSync(cluster.path("logs", name, "web", `${step}.log`));
  }
}

async function restart(node: string, build: "previous" | "this"): Promise<void> {
  await cluster.restartFrom(node, build === "this" ? undefined : RELEASED);
  if (build === "this") upgraded.add(node);
  else upgraded.delete(node);
  for (const observer of NAMES) {
    const isOnSide = (all, name) => all[name].semanticsVersion === all[observer].semanticsVersion;
    const isKnown = (all, name) =>
      all[name]?.state === "alive" && isOnSide(all, name) === sideOf(observer).includes(name);
    await cluster.members((all) => all[observer] !== undefined && NAMES.every((name) => isKnown(all, name)), observer);
  }
}

/** Runs a job through a node, and remembers its result, which has exactly the logs of that node's side. */
async function submit(node: string): Promise<string> {
  const id = (await cluster.run(["submit", COUNTS, "--allow-incomplete"], node)).stdout.trim();
  const { stdout, stderr } = await cluster.run(["result", id, "--output", "json"], node);
  expect(stdout === "" ? stderr : JSON.parse(stdout)).toEqual(countsOf(sideOf(node)));
  results.set(id, JSON.parse(stdout));
  return id;
}

async function expectExactOrNamed(node: string): Promise<void> {
  const others = NAMES.filter((name) => !sideOf(node).includes(name));
  const search = await cluster.run(["search", "step", "web:", "--output", "ndjson"], node);
  const lines = search.stdout.split("\n").flatMap((line) => (line === "" ? [] : JSON.parse(line).raw));
  const expected = sideOf(node).flatMap((name) => written[name]);
  expect([search.code, lines.toSorted()], search.stderr).toEqual([others.length === 0 ? 0 : 4, expected.toSorted()]);
  const query = await cluster.run(["query", COUNTS, "--output", "json"], node);
  if (others.length === 0) expect(JSON.parse(query.stdout)).toEqual(countsOf(NAMES));
  else expect(query).toMatchObject({ code: 5, stdout: "", stderr: expect.stringMatching(/ (another|other) version/) });
  for (const { stderr } of [search, query]) {
    // A node that restarts within seconds of a removal cannot know that the file got no more lines, and says so.
    const text = stderr.replace(/^logmr: Lines of .*: a file was removed\..*$/gm, "");
    expect(
      NAMES.filter((name) => text.includes(name)),
      stderr,
    ).toEqual(others);
  }
}

/** Checks a cluster whose nodes have both versions. */
async function expectTwoSides(): Promise<void> {
  const older = NAMES.filter((name) => !upgraded.has(name));
  for (const node of upgraded) await expectExactOrNamed(node);
  const entries = [[...upgraded][0], older[0]];
  const jobs = [await submit(entries[0]), await submit(entries[1])];
  for (const [side, node] of entries.entries()) {
    const known = (await jsonOf(["jobs"], node)).map(({ id }) => id);
    expect(jobs.filter((id) => known.includes(id))).toEqual([jobs[side]]);
  }
  const canceled = await cluster.run(["cancel", jobs[1]], entries[0]);
  expect(
    NAMES.filter((name) => canceled.stderr.includes(name)),
    canceled.stderr,
  ).toEqual(older);
  for (const entry of entries) {
    const { problems } = JSON.parse((await cluster.run(["doctor", "--output", "json"], entry)).stdout);
    expect(problems.flatMap(({ code, node }) => (code === "node-outdated" ? node : []))).toEqual(older);
    expect(problems.map(({ code }) => code)).not.toContain("node-unresponsive");
  }
}

/** Checks a cluster whose nodes have one version. `steps` are those that have logged an error. */
async function expectNothingLost(...steps: string[]): Promise<void> {
  for (const node of NAMES) {
    await expectExactOrNamed(node);
    const dashboards = () => jsonOf(["dashboards", "list"], node);
    await expect.poll(dashboards, { timeout: LONGEST_WAIT_MS }).toHaveLength(steps.length + 1);
    expect(await jsonOf(["alerts", "list"], node)).toMatchObject([{ name: "errors" }]);
  }
  for (const [id, rows] of results) {
    const { stdout, stderr } = await cluster.run(["result", id, "--output", "json"], "bert");
    expect(stdout === "" ? stderr : JSON.parse(stdout)).toEqual(rows);
  }
  const fired = () => new Set(notifications.flatMap(({ state, labels }) => (state === "firing" ? labels.step : [])));
  await until(() => fired().size >= steps.length, fired);
  expect([...fired()]).toEqual(steps);
}

async function apply(kind: "alerts" | "dashboards", content: object, node: string): Promise<void> {
  writeFileSync(cluster.path("applied.yaml"), JSON.stringify(content));
  const { code, stderr } = await cluster.run([kind, "apply", cluster.path("applied.yaml")], node);
  expect(code, stderr).toBe(0);
}

const addDashboard = (name: string, node: string) =>
  apply("dashboards", { dashboards: [{ name, sources: ["web"], panels: [{ title: "All", search: "step" }] }] }, node);

afterAll(() => {
  webhook.close();
  return cluster.processes.close();
});

describe.skipIf(RELEASED === undefined)("Node by node (skipped without LOGMR_PREVIOUS_RELEASE)", () => {
  beforeAll(async () => {
    for (const name of NAMES) await cluster.addFull(name, ["web"], ["--keep", "web=7d", ...QUICKLY]);
    for (const name of NAMES) await cluster.members(undefined, name);
    await log("start");
    await once(webhook.listen(0, "127.0.0.1"), "listening");
    // Unlike a count above a threshold, this cannot fire while logs are missing.
    const sql = "SELECT step, count(*) AS n WHERE level = 'error' GROUP BY 1";
    const rule = { name: "errors", sources: ["web"], sql, every: "3s", window: "6s", notify: ["hook"] };
    const receivers = [{ name: "hook", webhook: `http://127.0.0.1:${webhook.address().port}/` }];
    await apply("alerts", { receivers, rules: [rule] }, "anna");
    await addDashboard("start", "anna");
    await submit("anna");
  });

  test("each answer of an unfinished upgrade is exact or names what it lacks, and no job crosses versions", async () => {
    await restart("cleo", "this");
    await log("upgrade", "anna");
    await addDashboard("upgrade", "cleo");
    await expectTwoSides();
    await restart("anna", "this");
    await expectTwoSides();
  });

  test("after the upgrade, nothing is lost, and the missed ticks are evaluated", async () => {
    await restart("bert", "this");
    await log("upgraded");
    await submit("bert");
    await expectNothingLost("upgrade");
  });

  test("the client of the previous release works with the upgraded nodes", async () => {
    for (const flags of [[], ["--mask", "secrets"], ["--wait", "5s"]])
      expect(await jsonOf(["query", COUNTS, ...flags], "anna", oldClient)).toEqual(countsOf(NAMES));
    expect((await oldClient(["search", "-c", "step", "web:"], "anna")).stdout).toBe("9\n");
    const { nodes } = JSON.parse((await oldClient(["doctor", "--output", "json"], "anna")).stdout);
    expect(nodes).toEqual({ total: 3, healthy: 3 });
  });

  test("the same holds for a rollback", async () => {
    await restart("anna", "previous");
    await log("rollback", "cleo");
    await addDashboard("rollback", "bert");
    await expectTwoSides();
    await restart("cleo", "previous");
    await expectTwoSides();
    await restart("bert", "previous");
    await expectNothingLost("upgrade", "rollback");
  });
});
