/** One table of what can happen to a log of 100 lines, and of how queries, gaps, tail and the keeper are meant to differ about it. */

import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY } from "../../support/clusters/keep-cluster.js";
import { TailProcess } from "../../support/clusters/tail-cluster.js";
import { LONGEST_WAIT_MS } from "../../support/polling.js";

/**
 * Without `--keep`, a `query` counts the lines that exist, and has a `gap` if others are nowhere. `tail` has printed each text
 * once per file, and cannot take back an old version. With `--keep`, each event counts once.
 */
const HISTORIES = {
  renamed: { commands: "mv app.log app.log.1", query: 100, gap: false, tail: 100, keep: 100 },
  compressed: { commands: "mv app.log app.log.1; gzip app.log.1", query: 100, gap: false, tail: 100, keep: 100 },
  copytruncate: { commands: "cp app.log app.log.1; : >app.log", query: 100, gap: false, tail: 100, keep: 100 },
  copied: { commands: "cp app.log app.log.bak", query: 100, gap: false, tail: 200, keep: 100 },
  olddir: { commands: "mkdir old; mv app.log old/app.log.1", query: 100, gap: false, tail: 100, keep: 100 },
  replaced: { commands: "cp app.log .new; mv .new app.log", query: 100, gap: false, tail: 100, keep: 100 },
  removed: { commands: "rm app.log", query: 0, gap: true, tail: 100, keep: 100 },
  truncated: { commands: ": >app.log", query: 0, gap: true, tail: 100, keep: 100 },
  edited: { commands: "sed s/paid/sent/ app.log >.new; mv .new app.log", query: 100, gap: false, tail: 200, keep: 100 },
};

test("Queries, gaps, tail and the keeper differ about a file's history only as intended", async () => {
  const cluster = new KeepCluster();
  onTestFinished(() => cluster.close());
  const [logs, histories] = [cluster.logs("a"), Object.entries(HISTORIES)];
  await cluster.start("a", ["--logs", `unkept=${logs}`, "--keep", "web=7d", ...QUICKLY]);
  const tail = await cluster.adopt(new TailProcess([logs])).started();
  for (const [index, [name]] of histories.entries()) {
    mkdirSync(join(logs, name));
    writeFileSync(join(logs, name, "app.log"), numberedLines(100 * index, 100 * index + 100, Date.now() - 3_600_000));
  }
  await tail.until(() => tail.records.length === 100 * histories.length);
  const observe = async (): Promise<typeof HISTORIES> => {
    const kept = await cluster.rows("a", "SELECT _file FROM 'web:'");
    const observed = histories.map(async ([name, { commands }]) => {
      // A glob must match some file.
      const { stdout, stderr } = await cluster.run("a", ["query", "SELECT _file", `unkept:{${name},renamed}/**`]);
      const count = (files: readonly unknown[]): number =>
        files.filter((file) => String(file).includes(`${name}/`)).length;
      const gap = stderr.includes("may be missing");
      const [query, keep] = [count(stdout.split("\n")), count(kept.map(({ _file }) => _file))];
      return [name, { commands, query, gap, tail: count(tail.records.map(({ file }) => file)), keep }];
    });
    return Object.fromEntries(await Promise.all(observed));
  };
  await observe();
  for (const [name, { commands }] of histories) execFileSync("sh", ["-c", commands], { cwd: join(logs, name) });
  await expect.poll(observe, { timeout: LONGEST_WAIT_MS, interval: 2_000 }).toEqual(HISTORIES);
});
