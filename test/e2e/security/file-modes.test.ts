/** With the usual umask, no other user can read log text from a file that logmr has written, except a new output. */

import {
  chmodSync,
  chownSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { KeepCluster, QUICKLY, segmentsIn } from "../../support/clusters/keep-cluster.js";
import { runClient } from "../../support/node-process.js";
import { until } from "../../support/polling.js";

const cluster = new KeepCluster();
afterAll(() => cluster.close());
const log = join(cluster.logs("a"), "app.log");
writeFileSync(log, Array.from({ length: 5_000 }, (_, n) => `2026-03-02T10:00:00Z INFO private-${n}\n`).join(""));
const isWindows = process.platform === "win32";

/** Returns the files below a directory that a user other than the owner can reach and read. */
function exposedFiles(directory: string): readonly string[] {
  return readdirSync(directory).flatMap((name) => {
    const path = join(directory, name);
    const stats = lstatSync(path);
    if (stats.isDirectory()) return stats.mode & 0o011 ? exposedFiles(path) : [];
    return stats.isFile() && stats.mode & 0o044 ? path : [];
  });
}

test.skipIf(isWindows).each([
  ["lines.csv", 0o600, ["search", "private"]],
  ["rows.parquet", 0o640, ["query", "SELECT _raw"]],
  ["report.html", 0o664, ["report"]],
])("-o %s keeps the mode %i, the owner and the group of the file", async (name, mode, command) => {
  const path = join(cluster.directory, name);
  writeFileSync(path, "");
  chmodSync(path, mode);
  if (process.getuid?.() === 0) chownSync(path, 65534, 65534);
  const { uid, gid } = statSync(path);
  expect(await runClient([...command, log, "-o", path])).toMatchObject({ code: 0 });
  expect(statSync(path)).toMatchObject({ mode: 0o100000 | mode, uid, gid });
  expect(statSync(path).size).toBeGreaterThan(0);
});

test.skipIf(isWindows)("In an open data directory, others can read only the node's name and starts", async () => {
  const dataDir = join(cluster.directory, "a");
  mkdirSync(dataDir, { mode: 0o755 });
  const flags = ["--keep", "web=1d", ...QUICKLY];
  const expected = ["name", "starts"].map((name) => join(dataDir, name));
  await cluster.start("a", flags);
  expect(await cluster.run("a", ["submit", "SELECT _raw, count(*) FROM 'web:' GROUP BY 1", "--wait"])).toMatchObject({
    code: 0,
  });
  await until(() => segmentsIn(dataDir).length > 0, cluster.node("a").log);
  await cluster.kill("a", "SIGTERM");
  const withContent = (): readonly string[] => exposedFiles(dataDir).filter((path) => readFileSync(path).length > 0);
  expect(withContent()).toEqual(expected);

  // Earlier releases left these modes.
  writeFileSync(join(dataDir, "vertices.lmdb.damaged-1"), "private-1");
  for (const name of ["store.lmdb", "vertices.lmdb", "vertices.lmdb.damaged-1"]) chmodSync(join(dataDir, name), 0o644);
  await cluster.start("a", flags);
  expect(withContent()).toEqual(expected);
});
