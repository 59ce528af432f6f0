/** A program goes on writing to a log that has been removed. */

import { closeSync, openSync, readdirSync, readlinkSync, rmSync, writeFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { orElse } from "../../../src/base/or-else.js";
import { LINGER_MS } from "../../../src/sources/follow/open-files.js";
import { KeepCluster, numberedLines, QUICKLY } from "../../support/clusters/keep-cluster.js";
import { TailProcess } from "../../support/clusters/tail-cluster.js";
import { until } from "../../support/polling.js";

const hasRemovedLog = (pid: number | undefined): boolean =>
  readdirSync(`/proc/${pid}/fd`).some((number) =>
    orElse(() => readlinkSync(`/proc/${pid}/fd/${number}`), "").endsWith("app.log (deleted)"),
  );

test.skipIf(process.platform !== "linux")("Its lines are kept and followed, until it closes the file", async () => {
  const cluster = new KeepCluster();
  onTestFinished(() => cluster.close());
  const path = join(cluster.logs("a"), "app.log");
  const writer = openSync(path, "a");
  writeSync(writer, numberedLines(0, 10));
  const node = await cluster.start("a", ["--keep", "web=1d", ...QUICKLY]);
  const tail = await cluster.adopt(new TailProcess(["-e", "paid", cluster.logs("a"), "-n", "0"])).started();
  await cluster.poll("a");

  rmSync(path);
  writeFileSync(path, numberedLines(100, 101));
  // A buffered writer stops in the middle of a line.
  const later = numberedLines(10, 20);
  writeSync(writer, later.slice(0, 30));
  await cluster.poll("a");
  await sleep(LINGER_MS + 2_000);
  await cluster.poll("a");
  writeSync(writer, later.slice(30));
  await cluster.until("a", "SELECT count(DISTINCT n) AS n FROM 'web:' WHERE msg LIKE '%paid'", [{ n: 21 }]);
  await tail.until(() => tail.lines.length >= 11);
  expect(tail.lines).toEqual(expect.arrayContaining(later.trimEnd().split("\n")));

  closeSync(writer);
  await until(() => !hasRemovedLog(node.process.pid) && !hasRemovedLog(tail.process.pid), node.log);
});
