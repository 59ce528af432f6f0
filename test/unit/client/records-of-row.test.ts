import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { labelValue } from "../../../src/analysis/rules/rule-query.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { plainText } from "../../../src/engine/finish/cell-text.js";
import { recordsOfRow } from "../../../src/engine/front/sql.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("labels");
afterAll(() => removeDirectory(directory));

const path = join(directory, "app.json");
const long = "x".repeat(150);
writeFileSync(
  path,
  `{"time":"2026-03-02T10:00:00Z","f":2.0,"code":"2","ok":true,"n":1,"text":"a${long}${long}"}
{"time":"2026-03-02T10:00:00.25Z","f":2.5,"code":"2.0","ok":false,"n":2,"text":"b${long}${long}"}
{"time":"2026-03-03T11:00:00Z","f":1e21,"code":"x","n":2,"text":"2026-03-02T10:00:00Z"}
{"time":"2026-03-03T11:00:00Z","f":-1e-7,"code":"x","text":"it's"}
{"time":"2026-03-03T11:00:00Z","code":"x","text":"it's"}
`,
);
const run = async (sql) => (await runLocalQuery({ sql, files: [path], threads: 1 })).table;

test.each(["f", "round(f)", "code", "ok", "n", "n / 1", "text", "time", "time::date", "INTERVAL 1 HOUR * n"])(
  "The labels of a group by %s select its records",
  async (key) => {
    const sql = `SELECT ${key} AS k, count(*) GROUP BY 1`;
    const { columns, rows } = await run(sql);
    for (const [value, count] of rows) {
      const k = labelValue(plainText(value, columns[0].type));
      expect((await run(`SELECT count(*) WHERE ${recordsOfRow(sql, { k })}`)).rows.flat(), k).toEqual([count]);
    }
  },
);
