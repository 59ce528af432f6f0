import { appendFileSync, renameSync, truncateSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { inspectInputs } from "../../../src/sources/local/inputs.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const line = (second: number, status: number): string =>
  `10.0.0.1 - - [10/Oct/2024:13:00:${second} +0000] "GET / HTTP/1.1" ${status} 7 "-" "-"\n`;
const BEFORE = line(10, 200) + line(11, 404);
const LATER_S = 2_000_000_000;

let directory: string;
let path: string;
beforeEach(() => {
  directory = temporaryDirectory("changed");
  path = join(directory, "access.log");
  writeFileSync(path, BEFORE);
});
afterEach(() => removeDirectory(directory));

/** A query over many files checks them differently. */
let others: readonly string[] = [];

/** Returns the number of rows when `change` runs between reading the file and the end of the query. */
async function countWhile(change: () => void): Promise<unknown> {
  let isDone = false;
  const { table } = await runLocalQuery({
    sql: "SELECT count(*)",
    files: [path, ...others],
    threads: 1,
    onProgress: () => {
      if (!isDone) change();
      isDone = true;
    },
  });
  expect(isDone).toBe(true);
  return table.rows[0]?.[0];
}

function rewrite(content: string): void {
  writeFileSync(path, content);
  utimesSync(path, LATER_S, LATER_S);
}

describe.each([
  ["A recently written file that changes while it is being read", 0, 0],
  ["An idle file that changes while it is being read", 3_600_000, 0],
  ["One of many files that changes while it is being read", 3_600_000, 120],
])("%s", (_name, restedMs, count) => {
  beforeEach(() => {
    others = Array.from({ length: count }, (_, index) => join(directory, `empty-${index}.log`));
    for (const other of others) writeFileSync(other, "");
    const now = Date.now;
    vi.spyOn(Date, "now").mockImplementation(() => now() + restedMs);
  });
  afterEach(() => vi.restoreAllMocks());

  test("may grow, and the appended lines are ignored", async () => {
    expect(await countWhile(() => appendFileSync(path, line(12, 200)))).toBe(2n);
  });

  test.each<[string, () => void, RegExp]>([
    ["rewritten at the same size", () => rewrite(line(10, 200) + line(11, 500)), /was rewritten/],
    ["truncated and regrown past its previous size", () => rewrite(line(20, 200).repeat(3)), /was rewritten/],
    ["cut", () => truncateSync(path, 10), /was truncated from \d+ to 10 bytes/],
    [
      "replaced by another file",
      () => {
        renameSync(path, `${path}.1`);
        writeFileSync(path, BEFORE);
      },
      /was replaced by another file/,
    ],
    ["renamed", () => renameSync(path, `${path}.1`), /was removed or renamed/],
  ])("is rejected if it was %s", async (_what, change, message) => {
    const counted = countWhile(change);
    await expect(counted).rejects.toMatchObject({ name: "InputError", code: "changed", path });
    await expect(counted).rejects.toThrow(message);
  });
});

test("Queries over one snapshot of files read the same bytes", async () => {
  const inputs = await inspectInputs([path]);
  const count = async (): Promise<unknown> => {
    const { table } = await runLocalQuery({ sql: "SELECT count(*)", files: [path], inputs });
    return table.rows[0]?.[0];
  };
  expect(await count()).toBe(2n);
  appendFileSync(path, line(12, 200));
  expect(await count()).toBe(2n);
  rewrite(line(10, 200));
  await expect(count()).rejects.toMatchObject({ code: "changed" });
});
