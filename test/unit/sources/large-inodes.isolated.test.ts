import { linkSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { exactStat, identityOf } from "../../../src/sources/files/file-identity.js";
import { FileVersions, refuseChanged, versionOf } from "../../../src/sources/files/file-version.js";
import { snapshotOf } from "../../../src/sources/files/snapshot.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

// An overlay with `xino=on` sets the highest bit of each inode number.
vi.mock("node:fs", async (original) => {
  const fs = await original<typeof import("node:fs")>();
  const large =
    (stat: (...given: never[]) => { ino: number | bigint } | undefined) =>
    (...given: never[]) => {
      const stats = stat(...given);
      if (stats) stats.ino = typeof stats.ino === "bigint" ? stats.ino - 2n ** 63n : stats.ino + 2 ** 63;
      return stats;
    };
  return { ...fs, statSync: large(fs.statSync), lstatSync: large(fs.lstatSync), fstatSync: large(fs.fstatSync) };
});

test("Files with neighboring inode numbers above 2^53 differ, and hard links do not", () => {
  const directory = temporaryDirectory("inodes");
  onTestFinished(() => removeDirectory(directory));
  const paths = Array.from({ length: 8 }, (_, index) => join(directory, `${index}.log`));
  for (const path of paths) writeFileSync(path, "x\n");
  const [first, link] = [join(directory, "0.log"), join(directory, "link.log")];
  linkSync(first, link);
  expect(new Set([...snapshotOf([...paths, link]).values()].map((stat) => stat && identityOf(stat))).size).toBe(8);
  expect(exactStat(first).birthtimeMs).toBe(statSync(first).birthtimeMs);

  const versions = new FileVersions(1);
  versions.set(0, versionOf(exactStat(first), Buffer.from("x\n")));
  expect(() => refuseChanged([{ path: link, version: versions.get(0) }])).not.toThrow();
  expect(() => refuseChanged([{ path: join(directory, "1.log"), version: versions.get(0) }])).toThrow("replaced");
});
