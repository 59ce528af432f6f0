import { utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

type Case = readonly [name: string, lines: readonly string[], columns: string, rows: readonly string[]];

const MODIFIED = new Date("2026-06-01T00:00:00Z");
const directory = temporaryDirectory("layouts");
afterAll(() => removeDirectory(directory));

async function expectRows(...[name, lines, columns, rows]: Case): Promise<void> {
  const path = join(directory, `${name.replace(/\W/g, "-")}.log`);
  writeFileSync(path, `${lines.join("\n")}\n`);
  utimesSync(path, MODIFIED, MODIFIED);
  const { table } = await runLocalQuery({ sql: `SELECT ${columns}`, files: [path], threads: 1 });
  expect(table.rows.map((row) => row.map(String).join("|"))).toEqual(rows);
  expect(table.counters.unparsed).toBe(0);
}

test.each<Case>([
  ["sudo", ["[2026-05-02 08:00:00] app.INFO: ran a=x y ; b=env K=1 make"], "a, b", ["x y|env K=1 make"]],
  ["tabs", ["[2026-05-02 08:00:00] app.INFO: got a=x y\tb=z w"], "a, b", ["x y|z w"]],
  ["commas", ["[2026-05-02 08:00:00] app.INFO: got n=1, a=x y, b=z at last"], "a, b", ["x y|z"]],
  ["CEF", ["[2026-05-02 08:00:00] app.INFO: CEF:0|A|B c|1|2|d|3|a=x (y) e= b=z w"], "a, b", ["x (y)|z w"]],
  ["prose", ["[2026-05-02 08:00:00] app.INFO: user a=x signed in, b=z again"], "a, b", ["x|z"]],
  [
    "auditd",
    ["type=USER_CMD msg=audit(1777708800.100:7): auid=0 msg='op=run res=failed'\u001dWHO=\"eve\""],
    "op, res, WHO, contains(_raw, 'msg=''op')",
    ["run|failed|eve|true"],
  ],
])("a value ends at its separator: %s", expectRows);
