/** A result that lacks a named log, or the logs of an unmounted directory, is incomplete. */

import { mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY } from "../../support/clusters/keep-cluster.js";

const cluster = new KeepCluster();
afterAll(() => cluster.close());

beforeAll(async () => {
  for (const name of ["a", "b"]) {
    writeFileSync(join(cluster.logs(name), "app.log"), numberedLines(0, 5));
    await cluster.start(name);
  }
  await cluster.converge();
});

const count = (...words: string[]) => cluster.run("a", ["search", "-c", "-e", "paid", ...words]);

test("A name that matches nothing makes a search incomplete, and a glob only adds a note", async () => {
  expect(await count("web:app.log", "web:eror.log", "--quiet")).toMatchObject({ code: 4, stdout: "10\n" });
  expect((await count("web:app.log", "web:eror.log")).stderr).toContain("web:eror.log");
  expect(await count("web:app.log", "web:*.gz")).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("matches no file"),
  });
});

test("A log that is outside the time range is not missing", async () => {
  writeFileSync(join(cluster.logs("a"), "new.log"), numberedLines(0, 3, Date.now() - 60_000));
  expect(await count("web:app.log", "web:new.log", "--since", "1h")).toMatchObject({ code: 0, stdout: "3\n" });
  rmSync(join(cluster.logs("a"), "new.log"));
});

test("An empty mount point is missing, also after a restart, but a directory whose files were removed is not", async () => {
  const [mounted, aside] = [cluster.logs("b"), join(cluster.directory, "disk")];
  const missing = { code: 4, stdout: "5\n" };
  renameSync(mounted, aside);
  mkdirSync(mounted);
  expect(await count("web:")).toMatchObject(missing);
  const refused = await cluster.run("a", ["query", "SELECT count(*) FROM 'web:'"]);
  expect(refused).toMatchObject({ stdout: "", stderr: expect.stringContaining("mount its file system") });

  await cluster.kill("b", "SIGTERM");
  await cluster.start("b");
  await cluster.converge();
  expect(await count("web:")).toMatchObject(missing);

  rmSync(mounted, { recursive: true });
  renameSync(aside, mounted);
  expect(await count("web:")).toMatchObject({ code: 0, stdout: "10\n" });
  rmSync(join(mounted, "app.log"));
  expect(await count("web:")).toMatchObject({ code: 0, stdout: "5\n" });
});

test("The segments answer for a kept directory that was deleted and created again", async () => {
  const [directory, flags] = [cluster.logs("c"), ["--keep", "web=1d", ...QUICKLY]];
  writeFileSync(join(directory, "own.log"), numberedLines(0, 7));
  await cluster.start("c", flags);
  await cluster.until("c", "SELECT count(*) AS n FROM 'web:@kept/own.log'", [{ n: 7 }]);
  await cluster.kill("c", "SIGTERM");
  // Renaming keeps the new directory from reusing the inode.
  renameSync(directory, join(cluster.directory, "deleted"));
  mkdirSync(directory);
  await cluster.start("c", flags);
  await cluster.converge();
  expect(await count("web:own.log")).toMatchObject({ code: 0, stdout: "7\n" });
});
