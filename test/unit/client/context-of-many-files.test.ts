import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const [FILES, LINES] = [300, 30];
const directory = temporaryDirectory("context");

afterAll(() => removeDirectory(directory));

test("Each of many files gets the context of its own match, wherever that is", async () => {
  const expected = Array.from({ length: FILES }, (_, file) => {
    const at = file % LINES;
    const lines = Array.from({ length: LINES }, (_line, line) =>
      `${line === at ? "needle" : "hay"} in file ${file}, line ${line}`.padEnd(100, "."),
    );
    writeFileSync(join(directory, `it's ${file}.log`), `${lines.join("\n")}\n`);
    return lines.slice(Math.max(0, at - 1), at + 2).join("\n");
  });
  const hunks: string[] = [];
  await searchLogs(
    { inputs: [directory], format: "plain", threads: 1 },
    { search: parseSearch("needle"), before: 1, after: 1 },
    { onRecords: (records) => void hunks.push(records.map(({ raw }) => raw).join("\n")) },
  );
  expect(hunks.sort()).toEqual(expected.sort());
});
