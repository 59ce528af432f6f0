import { closeSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runLocalQuery, streamLocalQuery } from "../../../src/client/local/local-query.js";
import { formatRows } from "../../../src/engine/front/output.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const line = (row: number): string =>
  `10.0.0.1 - - [10/Oct/2024:13:00:00 +0000] "GET /${row} HTTP/1.1" 200 ${row} "-" "-"\n`;

test("Rows of several files and chunks are written in order, and none remains in the table", async () => {
  const directory = temporaryDirectory("output");
  try {
    const files = [0, 1].map((file) => {
      const path = join(directory, `${file}.log`);
      writeFileSync(path, Array.from({ length: 70_000 }, (_, row) => line(file * 1_000_000 + row)).join(""));
      return path;
    });
    const question = { sql: "SELECT bytes, url FROM logs", files, threads: 1 };
    const written = join(directory, "out.csv");
    const descriptor = openSync(written, "w");
    const { groups, rows } = await streamLocalQuery(
      { ...question, writing: { format: "csv", descriptor } },
      async ({ table, stats }) => ({ groups: stats.groups, rows: table.rows.length }),
    );
    closeSync(descriptor);
    expect([groups, rows]).toEqual([140_000, 0]);
    const { table } = await runLocalQuery(question);
    expect(readFileSync(written, "utf8")).toBe([...formatRows(table, "csv")].join(""));
  } finally {
    removeDirectory(directory);
  }
});

test("A closed output ends the query", async () => {
  const directory = temporaryDirectory("output");
  const path = join(directory, "a.log");
  writeFileSync(path, line(1));
  const descriptor = openSync(path, "r");
  try {
    const writing = { format: "ndjson", descriptor } as const;
    await expect(streamLocalQuery({ sql: "SELECT url", files: [path], writing }, async () => 0)).rejects.toMatchObject({
      code: "output-failed",
      message: "EBADF",
    });
  } finally {
    closeSync(descriptor);
    removeDirectory(directory);
  }
});
