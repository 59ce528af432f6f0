/** Causes the problems that `logmr doctor` reports on real nodes, and applies their remedies. */

import { once } from "node:events";
import { appendFileSync, renameSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { expect, type TestContext, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY, segmentsIn } from "../../support/clusters/keep-cluster.js";
import { untilProblems } from "../../support/doctor.js";
import { freePort } from "../../support/node-process.js";
import { LONGEST_WAIT_MS, until } from "../../support/polling.js";

const KEEP = ["--keep", "web=7d", ...QUICKLY];
const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;

function setUp({ onTestFinished }: TestContext) {
  const cluster = new KeepCluster();
  onTestFinished(() => cluster.close());
  const write = (node: string, first = 0): void =>
    appendFileSync(join(cluster.logs(node), "app.log"), numberedLines(first, first + 10));
  const finds = (...problems: string[]) => untilProblems(["--node", cluster.node("a").grpc], problems);
  /** Returns the environment of a node whose threads first run this code. */
  const preloading = (code: string): NodeJS.ProcessEnv => {
    writeFileSync(join(cluster.directory, "preload.cjs"), code);
    return { NODE_OPTIONS: `--require ${join(cluster.directory, "preload.cjs")}` };
  };
  return { cluster, write, finds, preloading };
}

test.concurrent("A member that restarts, freezes or dies is named until it is back or retired", async (context) => {
  const { cluster, write, finds } = setUp(context);
  for (const node of ["a", "b"]) {
    write(node);
    await cluster.start(node, KEEP);
  }
  await cluster.converge();
  await cluster.kill("b", "SIGTERM");
  await finds("node-restarting b");
  await cluster.start("b", KEEP);
  const kept = { source: "web", state: "keeping", oldest: "2026-03-02T00:00:00.000Z" };
  expect((await finds()).keeping).toMatchObject([
    { node: "a", ...kept },
    { node: "b", ...kept },
  ]);

  cluster.node("b").process.kill("SIGSTOP");
  const frozen = await cluster.run("a", ["doctor"]);
  expect(frozen).toMatchObject({ code: 9, stdout: expect.stringMatching(/error: b is (not responding|down)\./) });
  cluster.node("b").process.kill("SIGCONT");
  await finds();

  await cluster.kill("b");
  expect((await finds("node-down b")).problems[0]?.text).toMatch(/"web" logs are unavailable.*members retire b$/);
  await cluster.run("a", ["members", "retire", "b", "--yes"]);
  expect((await finds()).nodes.total).toBe(1);
});

test.concurrent("A node that cannot reach its seed is not healthy until it has joined", async (context) => {
  const { cluster, finds } = setUp(context);
  await cluster.start("a", ["--join", `127.0.0.1:${await freePort()}`]);
  expect((await finds("node-not-joined a")).nodes).toEqual({ total: 1, healthy: 0 });
  await cluster.start("b");
  expect((await finds()).nodes).toEqual({ total: 2, healthy: 2 });
});

test.concurrent("Failures of the logs, the data directory and the destination are reported until they end", async (context) => {
  const { cluster, write, finds } = setUp(context);
  const destination = join(cluster.directory, "destination");
  write("a");
  await cluster.start("a", [...KEEP, "--keep-in", destination]);
  await until(() => segmentsIn(destination).length > 0, cluster.node("a").log);
  const blocked = [
    [destination, "upload-failing a"],
    [cluster.keptIn("a"), "keeping-failing a"],
  ] as const;
  for (const [index, [directory, problem]] of blocked.entries()) {
    const { process } = cluster.node("a");
    process.kill("SIGSTOP");
    renameSync(directory, `${directory}.away`);
    writeFileSync(directory, "");
    write("a", 10 + 10 * index);
    process.kill("SIGCONT");
    expect((await finds(problem)).problems[0]?.text).toContain("ENOTDIR");
    process.kill("SIGSTOP");
    rmSync(directory);
    renameSync(`${directory}.away`, directory);
    process.kill("SIGCONT");
    await finds();
  }
  const logs = cluster.logs("a");
  renameSync(logs, `${logs}.away`);
  await finds("logs-unreadable a");
  renameSync(`${logs}.away`, logs);
  await finds();
});

test.concurrent("Keeping is behind while the destination hangs, but not while a log is idle", async (context) => {
  const { cluster, write, finds, preloading } = setUp(context);
  const [destination, mark] = [join(cluster.directory, "destination"), join(cluster.directory, "hangs")];
  const hangs = preloading(`
    const fs = require("fs"), { link } = fs.promises;
    fs.promises.link = async (from, to) => {
      while (to.includes("destination") && fs.existsSync(${JSON.stringify(mark)})) await require("timers/promises").setTimeout(100);
      return link(from, to);
    };
    require("module").syncBuiltinESMExports();`);
  writeFileSync(mark, "");
  write("a");
  appendFileSync(join(cluster.logs("a"), "app.log"), "an unfinished line");
  write("b");
  await cluster.start("a", KEEP);
  await cluster.start("b", [...KEEP, "--keep-in", destination], hangs);
  expect((await finds("keeping-behind b")).keeping.map(({ state }) => state)).toEqual(["keeping", "behind"]);
  rmSync(mark);
  await finds();
});

test.concurrent("A keeper that crashes and a damaged segment are reported", async (context) => {
  const { cluster, write, finds, preloading } = setUp(context);
  write("a");
  await cluster.start(
    "a",
    KEEP,
    preloading('if (require("worker_threads").workerData?.role === "table") throw new Error("a bug");'),
  );
  expect(await finds("keeper-stalled a")).toMatchObject({ nodes: { healthy: 0 }, unkept: [] });
  const restart = (): Promise<unknown> => cluster.kill("a").then(() => cluster.start("a", KEEP));
  await restart();
  await until(() => segmentsIn(cluster.keptIn("a")).length > 1, cluster.node("a").log);
  const [segment = ""] = segmentsIn(cluster.keptIn("a"));
  truncateSync(segment, 10);
  await restart();
  expect((await finds("segment-damaged a")).problems[0]?.remedy).toContain(segment);
  rmSync(segment);
  await restart();
  await finds("segment-missing a");
});

test.concurrent("A receiver that is down and a rule without logs are reported", async (context) => {
  const { cluster, finds } = setUp(context);
  const [port, file] = [await freePort(), join(cluster.directory, "rules.yaml")];
  const log = (name: string): void => writeFileSync(join(cluster.logs("a"), name), numberedLines(0, 1, Date.now()));
  log("app.log");
  await cluster.start("a");
  const receivers = [{ name: "hook", webhook: `http://127.0.0.1:${port}/` }];
  const rules = [
    { name: "any", sources: ["web"], every: "5s", above: 0, notify: ["hook"] },
    { name: "blind", sources: ["web:other.log"], every: "5s", above: 9 },
  ];
  writeFileSync(file, JSON.stringify({ receivers, rules }));
  expect(await cluster.run("a", ["alerts", "apply", file])).toMatchObject({ code: 0 });
  await finds("receiver-failing", "rule-unknown");
  let status = 404;
  const receiver = createServer((_, response) => response.writeHead(status).end()).listen(port, "127.0.0.1");
  context.onTestFinished(() => void receiver.close());
  await once(receiver, "listening");
  log("other.log");
  await finds("notification-lost");
  status = 200;
  writeFileSync(file, JSON.stringify({ receivers, rules: rules.map((rule) => ({ ...rule, above: 9 })) }));
  await cluster.run("a", ["alerts", "apply", file]);
  await finds();
});

test.concurrent("A slow node is named by the status of its job, and makes a rule fall behind", async (context) => {
  const { cluster, write, finds, preloading } = setUp(context);
  const [mark, file] = [join(cluster.directory, "slow"), join(cluster.directory, "rules.yaml")];
  const slow = preloading(`
    const fs = require("fs"), { readSync } = fs;
    fs.readSync = (...given) => {
      while (given[1].length > 65536 && /worker/.test(process.argv[1]) && fs.existsSync(${JSON.stringify(mark)}))
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
      return readSync(...given);
    };
    require("module").syncBuiltinESMExports();`);
  write("a");
  writeFileSync(join(cluster.logs("b"), "app.log"), numberedLines(0, 2_000, Date.now() - 2_000_000));
  await cluster.start("a");
  await cluster.start("b", [], slow);
  await cluster.converge();
  writeFileSync(mark, "");
  const job = (await cluster.run("a", ["submit", "SELECT sum(n) FROM 'web:'"])).stdout.trim();
  writeFileSync(file, JSON.stringify({ rules: [{ name: "any", sources: ["web"], every: "5s", above: 999 }] }));
  await cluster.run("a", ["alerts", "apply", file]);
  for (const node of ["a", "b"]) {
    const table = async (): Promise<string> => (await cluster.run(node, ["status", job, "--output", "table"])).stdout;
    await context.expect.poll(table, { timeout: LONGEST_WAIT_MS }).toContain("scanning, waiting for b");
  }
  await finds("rule-behind");
  rmSync(mark);
  await finds();
  await cluster.run("a", ["result", job]);
  expect(JSON.parse((await cluster.run("a", ["status", job])).stdout)).not.toHaveProperty("phase");
});

test.skipIf(RELEASED === undefined)(
  "An unfinished upgrade is reported until the last node is done (skipped without LOGMR_PREVIOUS_RELEASE)",
  async (context) => {
    const { cluster, finds } = setUp(context);
    cluster.checkout = RELEASED;
    await cluster.start("a", KEEP);
    await finds();
    cluster.checkout = undefined;
    await cluster.start("b", KEEP);
    await cluster.converge();
    await finds("node-outdated a");
    // Only an upgraded node asks the members of both versions for their health.
    const { problems, nodes, keeping } = await untilProblems(["--node", cluster.node("b").grpc], ["node-outdated a"]);
    expect(problems[0].summary).toMatch(/^The upgrade is unfinished: a has version /);
    expect([nodes, keeping.length]).toEqual([{ total: 2, healthy: 1 }, 2]);
    await cluster.kill("a", "SIGTERM");
    await cluster.start("a", KEEP);
    expect((await finds()).keeping).toHaveLength(2);
  },
);
