/** W3C logs whose columns change after the initial sample. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { DirectiveCache } from "../../../src/sources/sampling/directive-cache.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("columns");
afterAll(() => removeDirectory(directory));

const LINES = 20_000;
const EARLY = `#Fields: c-ip sc-status\n${"192.0.2.7 200\n".repeat(LINES)}`;
const TEXT = `${EARLY}#Fields: sc-bytes c-ip sc-status\n${"5 192.0.2.8 404\n".repeat(10)}`;

describe.each([
  ["plain", (text: string): Buffer => Buffer.from(text)],
  ["gzip", (text: string): Buffer => gzipSync(text)],
])("a %s file", (name, encode) => {
  const path = join(directory, name);
  writeFileSync(path, encode(TEXT));

  test.each([
    [
      "counts lines under every directive",
      "SELECT remote_addr, count(*) GROUP BY 1 ORDER BY 1",
      [
        ["192.0.2.7", 20_000n],
        ["192.0.2.8", 10n],
      ],
    ],
    [
      "has columns that only later lines have",
      "SELECT remote_addr, sum(bytes) GROUP BY 1 ORDER BY 1",
      [
        ["192.0.2.7", null],
        ["192.0.2.8", 50n],
      ],
    ],
    ["shows all columns, even in the first line", "SELECT * LIMIT 1", [["192.0.2.7", 200n, null]]],
  ])("%s", async (_name, sql, rows) => {
    const { table } = await runLocalQuery({ sql, files: [path], threads: 1 });
    expect(table.rows).toEqual(rows);
  });

  test("still rejects a column that no line has", async () => {
    const result = runLocalQuery({ sql: "SELECT nonsense", files: [path], threads: 1 });
    await expect(result).rejects.toMatchObject({ code: "unknown-column" });
  });
});

describe("the directives of a growing file", () => {
  const first = "w3c:c-ip sc-status";
  const offset = EARLY.length;

  function wholeLines(text: string, reads: number[]) {
    const bytes = Buffer.from(text);
    const read = (target: Uint8Array, position: number): number => {
      reads.push(position);
      return bytes.copy(target, 0, position);
    };
    return { key: "7", bytes: bytes.length, read, mtimeMs: 0 };
  }

  test("are searched for only in its new lines", () => {
    const known = new DirectiveCache();
    const reads: number[] = [];
    expect(known.formatOf(wholeLines(EARLY, reads), first)).toBe(first);
    reads.length = 0;
    const changed = `changing:[[0,"${first}"],[${offset},"w3c:sc-bytes c-ip sc-status"]]`;
    expect(known.formatOf(wholeLines(TEXT, reads), first)).toBe(changed);
    // The first four reads sample the new and the old version of the file.
    expect(Math.min(...reads.slice(4))).toBe(offset);
    expect(known.formatOf(wholeLines(TEXT, reads), first)).toBe(changed);
  });

  test("are discarded when the file is edited in place", () => {
    const known = new DirectiveCache();
    known.formatOf(wholeLines(TEXT, []), first);
    const edited = TEXT.replace("#Fields: sc-bytes", "#Fields: cs-bytes");
    expect(known.formatOf({ ...wholeLines(edited, []), mtimeMs: 1 }, first)).toContain("cs-bytes");
  });

  test("are discarded when the file is replaced", () => {
    const known = new DirectiveCache();
    known.formatOf(wholeLines(TEXT, []), first);
    const other = `#Fields: c-ip sc-status\n${"192.0.2.9 500\n".repeat(2 * LINES)}`;
    expect(known.formatOf(wholeLines(other, []), first)).toBe(first);
  });
});
