/** Each service thread of a node throws once, when it first starts. */

import { appendFileSync, existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY } from "../../support/clusters/keep-cluster.js";
import { TailProcess } from "../../support/clusters/tail-cluster.js";
import { until } from "../../support/polling.js";

const THREADS = ["table", "inspector", "indexer"];
const PRELOAD = `
const [threads, fs, path] = ["worker_threads", "fs", "path"].map(require);
threads.Worker = class extends threads.Worker {
  constructor(file, options) {
    const name = path.basename(String(file), ".js");
    const mark = path.join(__dirname, name);
    const crashes = ${JSON.stringify(THREADS)}.includes(name) && !fs.existsSync(mark);
    fs.writeFileSync(crashes ? mark : mark + "-again", "");
    super(...(crashes ? ["throw new Error('bug in " + name + "')", { eval: true }] : [file, options]));
  }
};
require("module").syncBuiltinESMExports();`;

test("A thread that throws has its stack logged, and recovers", async () => {
  const cluster = new KeepCluster();
  onTestFinished(() => cluster.close());
  const [preload, log] = [join(cluster.directory, "preload.cjs"), join(cluster.logs("a"), "app.log")];
  writeFileSync(preload, PRELOAD);
  writeFileSync(log, numberedLines(0, 10));
  const node = await cluster.start("a", ["--keep", "web=7d", ...QUICKLY], { NODE_OPTIONS: `--require ${preload}` });
  await until(() => node.log().includes("bug in indexer"), node.log);
  writeFileSync(`${log}.1.gz`, gzipSync(numberedLines(10, 20)));
  await cluster.until("a", "SELECT count(*) AS n FROM 'web:'", [{ n: 20 }]);
  const tail = cluster.adopt(new TailProcess(["web:", "--node", node.grpc]));
  await until(() => THREADS.every((name) => existsSync(join(cluster.directory, `${name}-again`))), node.log);
  await tail.until(() => {
    appendFileSync(log, numberedLines(20, 21));
    return tail.lines.some((line) => line.includes("order 20"));
  });
  for (const name of THREADS) expect(node.log()).toContain(`bug in ${name}\\n    at `);
});
