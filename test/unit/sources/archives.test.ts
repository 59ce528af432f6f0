import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import type { ManifestFile } from "../../../src/job/manifest.js";
import { noteTexts } from "../../../src/job/note.js";
import type { FileDescription, OpenOutcome } from "../../../src/ports/source-catalog.js";
import { DirectoryCatalog } from "../../../src/sources/catalog/directory-catalog.js";
import { isTar, tarMembers } from "../../../src/sources/decoding/tar.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { tarOf } from "./tar-archive.js";

const directory = temporaryDirectory("archives");
afterAll(() => removeDirectory(directory));

const write = (name: string, bytes: Uint8Array): string => {
  writeFileSync(join(directory, name), bytes);
  return join(directory, name);
};
const membersOf = (archive: Uint8Array): readonly (readonly [string, string])[] => {
  const read = (target: Uint8Array, position: number): number => {
    const part = archive.subarray(position, position + target.length);
    target.set(part);
    return part.length;
  };
  const found = tarMembers(read, archive.length);
  return found.map(({ name, start, end }) => [name, Buffer.from(archive.subarray(start, end)).toString()]);
};
const attribute = (text: string): string => {
  const length = text.length + 3;
  return `${length + (length > 9 ? String(length + 1).length - 1 : 0)} ${text}\n`;
};

const LOG = '10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET / HTTP/1.1" 200 7\n';
const ARCHIVE = tarOf([
  { name: "./web/", type: "5" },
  { name: "./web/access.log", text: LOG.repeat(20) },
  { name: "web/now.log", type: "2" },
  { name: "empty.log" },
  { name: "old/access.log.1.gz", text: gzipSync(LOG.repeat(30)) },
  { name: "wtmp", text: "a\0b" },
]);

describe("Members of a tar archive", () => {
  test("are its files, without directories and links", () => {
    expect(isTar(ARCHIVE)).toBe(true);
    expect(membersOf(ARCHIVE).map(([name]) => name)).toEqual([
      "web/access.log",
      "empty.log",
      "old/access.log.1.gz",
      "wtmp",
    ]);
  });

  test("may have names of any length, including duplicates", () => {
    const [long, longer] = ["a".repeat(150), "b".repeat(300)];
    const archive = tarOf([
      { name: "x", type: "x", text: attribute(`path=${long}`) },
      { name: "short", text: "1" },
      { name: "L", type: "L", text: `${longer}\0` },
      { name: "short", text: "2" },
      { name: "same", text: "3" },
      { name: "same", text: "4" },
    ]);
    expect(membersOf(archive)).toEqual([
      [long, "1"],
      [longer, "2"],
      ["same", "3"],
      ["same (2)", "4"],
    ]);
  });

  test("continue into a concatenated archive", () => {
    expect(membersOf(Buffer.concat([ARCHIVE, ARCHIVE]))).toHaveLength(8);
  });

  test("are rejected wherever the archive is truncated", () => {
    for (let length = 512; length < ARCHIVE.length - 1024; length += 256) {
      expect(() => membersOf(ARCHIVE.subarray(0, length))).toThrow("unexpected end of file");
    }
  });
});

const COUNTS = "SELECT _file, count(*) GROUP BY 1 ORDER BY 1";

describe("A query over a tar archive", () => {
  test.each([
    ["logs.tar", ARCHIVE],
    ["logs.tar.gz", gzipSync(ARCHIVE)],
  ])("reads each member of %s as a file, and names the binary ones", async (name, bytes) => {
    const path = write(name, bytes);
    const { table, notes } = await runLocalQuery({ sql: COUNTS, files: [path] });
    expect(table.rows).toEqual([
      [`${path}/old/access.log.1.gz`, 30n],
      [`${path}/web/access.log`, 20n],
    ]);
    expect(noteTexts(notes)).toEqual([`Skipped binary files in "${path}": wtmp.`]);
  });

  test.each([
    ["cut.tar", ARCHIVE.subarray(0, 2048), "cut-off"],
    ["cut.tgz", gzipSync(ARCHIVE).subarray(0, 150), "cut-off"],
    ["none.tar", tarOf([{ name: "web/", type: "5" }]), "skipped"],
  ])("fails for %s", async (name, bytes, code) => {
    const path = write(name, bytes);
    await expect(runLocalQuery({ sql: COUNTS, files: [path] })).rejects.toMatchObject({
      name: "InputError",
      code,
      path,
    });
  });
});

test("A node offers the members of an archive, and reads them in place", async () => {
  write("offered.tar.gz", gzipSync(ARCHIVE));
  const clock = { nowMs: () => 0, wallMs: () => Date.now() };
  const catalog = new DirectoryCatalog([{ name: "web", shared: false, directory }], clock, directory);
  try {
    const files = await new Promise<readonly FileDescription[]>((resolve) => {
      catalog.describe({ source: "web", glob: "offered*", detail: "versions" }, ({ files }) => resolve(files));
    });
    const note = 'Skipped binary files in "offered.tar.gz": wtmp.';
    expect(files).toMatchObject([
      { path: "offered.tar.gz/web/access.log", format: "common", size: 20 * LOG.length, note },
      { path: "offered.tar.gz/empty.log", size: 0 },
      { path: "offered.tar.gz/old/access.log.1.gz", format: "common", encoding: "gzip" },
    ]);
    const open = (file: FileDescription | undefined, spanDigests = file?.leafDigests): Promise<OpenOutcome> =>
      new Promise((resolve) => {
        catalog.open({ ...file, spanDigests, source: "web", node: null } as ManifestFile, resolve);
      });
    const outcome = {
      locator: { kind: "file", path: expect.any(String), within: { start: 1024, end: 1024 + 20 * LOG.length } },
    };
    expect(await open(files[0])).toEqual(outcome);
    expect(await open(files[0], files[2]?.leafDigests)).toBe("input-changed");
  } finally {
    await catalog.close();
  }
});
