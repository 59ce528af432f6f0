import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("mixed-types");
afterAll(() => removeDirectory(directory));

const pairsOf = (values: object) =>
  Object.entries(values)
    .map((pair) => pair.join("="))
    .join(" ");
const WRITERS = {
  json: (values: object) =>
    `${JSON.stringify({ ts: "2026-03-02T10:00:00Z", level: "info", msg: "paid", ...values })}\n`,
  logfmt: (values: object) => `ts=2026-03-02T10:00:00Z level=info msg=paid ${pairsOf(values)}\n`,
  text: (values: object) => `2026-03-02 10:00:00.000 [main] INFO com.shop.Cart - paid ${pairsOf(values)}\n`,
};

describe.each([
  ["json", "text"],
  ["json", "logfmt"],
  ["logfmt", "json"],
  ["text", "json"],
] as const)("after a log changes from %s to %s", (before, after) => {
  const parts = [
    WRITERS[before]({ ok: true, took: 1, share: 0.5, ref: 7 }).repeat(60),
    WRITERS[after]({ ok: true, took: 0.5, share: 2, ref: "E_BUSY", extra: 3 }).repeat(10),
  ];
  test.each([
    ["one file", [parts.join("")]],
    ["two files", parts],
  ])("the fields in %s keep their values", async (_, texts) => {
    const files = texts.map((text, index) => {
      const path = join(directory, `${before}-${after}-${texts.length}-${index}.log`);
      writeFileSync(path, text);
      return path;
    });
    const sql = "SELECT count_if(ok), last(ok), sum(took), sum(share), count(ref), sum(extra)";
    expect((await runLocalQuery({ sql, files, threads: 1 })).table.rows).toEqual([[70n, true, 65, 50, 70n, 30n]]);
  });
});
