/** Rules count the records without a timestamp once, through rotation, a restart and a change of the evaluating node. */

import {
  appendFileSync,
  copyFileSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RuleCluster, requestLine } from "../../support/clusters/rule-cluster.js";

const PANIC = "panic: FATAL\n\ngoroutine 1 [running]:\nmain.main()\n\t/app/main.go:12 +0x1d\n";
const HOUR_MS = 3_600_000;
const CONDITIONS = {
  search: "search: FATAL, above: 0",
  sql: `sql: "SELECT count(*) AS value WHERE _raw LIKE '%FATAL%'", above: 0`,
};

const cluster = new RuleCluster();
const log = (name: string): string => cluster.path("web", name);
afterAll(() => cluster.close());

/** Waits for a later tick of both rules that has this value. */
async function untilCount(count: number): Promise<void> {
  const sinceMs = Date.now();
  for (const name of Object.keys(CONDITIONS)) {
    const isLater = (time: string | null): boolean => Date.parse(time ?? "") > sinceMs;
    const rule = await cluster.untilRule(name, ({ state, evaluatedAt }) => state !== "unknown" && isLater(evaluatedAt));
    expect([name, rule.value]).toEqual([name, count]);
  }
}

beforeAll(async () => {
  writeFileSync(log("job.out"), "FATAL before the node\n");
  writeFileSync(log("quiet.log"), requestLine(200, Date.now() - 3 * HOUR_MS).repeat(40_000));
  for (const name of ["one", "two"]) await cluster.start(name);
  appendFileSync(log("job.out"), "FATAL before the rule\n");
  const rules = Object.entries(CONDITIONS).map(
    ([name, condition]) =>
      `  - {name: ${name}, ${condition}, sources: ["web:job.out", "web:quiet.log"], every: 1s, window: 30m, notify: [hook]}\n`,
  );
  const receivers = `receivers: [{name: hook, webhook: "${await cluster.listen()}"}]\n`;
  await cluster.run(["alerts", "apply", cluster.file(`${receivers}rules:\n${rules.join("")}`)]);
});

test("Text from before the rule does not count, and an appended line does, however much follows", async () => {
  await untilCount(0);
  appendFileSync(
    log("job.out"),
    `${"working on the next part\n".repeat(60_000)}FATAL 1\n${"working\n".repeat(200_000)}`,
  );
  await untilCount(1);
  expect((await cluster.untilPosted("search", "firing")).samples).toEqual(["FATAL 1"]);
  await untilCount(1);
});

test("The crash of a quiet service counts, also between old records", async () => {
  appendFileSync(log("quiet.log"), PANIC);
  await untilCount(2);
  appendFileSync(log("quiet.log"), requestLine(200, Date.now() - 2 * HOUR_MS).repeat(40_000));
  await untilCount(2);
});

test("Lines keep their arrival when their log is renamed, compressed or copied", async () => {
  appendFileSync(log("job.out"), "FATAL 3\n");
  renameSync(log("job.out"), log("job.out.1"));
  writeFileSync(log("job.out"), "FATAL 4\n");
  await untilCount(4);
  const { mtime } = statSync(log("job.out.1"));
  writeFileSync(cluster.path("compressed"), gzipSync(readFileSync(log("job.out.1"))));
  utimesSync(cluster.path("compressed"), mtime, mtime);
  renameSync(cluster.path("compressed"), log("job.out.2.gz"));
  rmSync(log("job.out.1"));
  copyFileSync(log("job.out"), log("job.out.1"));
  truncateSync(log("job.out"));
  appendFileSync(log("job.out"), "FATAL 5, after the truncation\n");
  await untilCount(5);
});

test("Another node, and a restarted one, count the same lines, and nothing is notified twice", async () => {
  const name = (await cluster.untilRule("search", () => true)).evaluatedBy ?? "";
  await cluster.kill(name);
  await untilCount(5);
  await cluster.kill(name === "one" ? "two" : "one");
  appendFileSync(log("job.out"), "FATAL while all nodes are down\n");
  await cluster.start(name);
  appendFileSync(log("job.out"), "FATAL 6\n");
  await untilCount(6);
  const episodes = new Set(
    cluster.posted.filter(({ state }) => state === "firing").map(({ rule, id }) => `${rule} ${id}`),
  );
  expect(episodes.size).toBe(2);
});
