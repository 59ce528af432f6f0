import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { parseCursor } from "../../../src/client/search/cursor.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const root = temporaryDirectory("rotation-order");
afterAll(() => removeDirectory(root));

test.each([
  ["numbers", ["syslog.10.gz", "syslog.9", "syslog.1", "syslog"]],
  ["dates", ["0.log.20260301-101010.gz", "0.log.20260302-101010", "0.log", "1.log"]],
  ["kept", ["a-20260301T101500Z-d5cc2a68", "a.1", "a", "a-b.log.2026-03-01", "a-b.log"]],
])("Lines with equal times follow the order of rotation, on every page: %s", async (name, files) => {
  const directory = join(root, name);
  mkdirSync(directory);
  const written = files.flatMap((file, index) => {
    const lines = [0, 1, 2].map((line) => `2026-03-02T10:00:00Z INFO n${3 * index + line}`);
    const text = `${lines.join("\n")}\n`;
    writeFileSync(join(directory, file), file.endsWith(".gz") ? gzipSync(text) : text);
    return lines;
  });
  const read = async (limit?: number): Promise<readonly string[]> => {
    const lines: string[] = [];
    for (let cursor: string | null = ""; cursor !== null; ) {
      const page: string[] = [];
      ({ cursor } = await searchLogs(
        { inputs: [directory], threads: 1 },
        { search: parseSearch(""), limit, cursor: cursor === "" ? undefined : parseCursor(cursor) },
        { onRecords: (records) => void page.push(...records.map(({ raw }) => raw)) },
      ));
      lines.unshift(...page);
    }
    return lines;
  };
  for (const limit of [undefined, 2, 5]) expect(await read(limit)).toEqual(written);
});
