/** A table, a block or an object stays masked in the blocks of a file that start far below its header. */

import { expect, test } from "vitest";
import { maskedReader } from "../../../../src/engine/masking/masked-reader.js";
import { parseMask } from "../../../../src/job/masks.js";

const ROWS = 30_000;

test.each([
  ["a table of psql", " id | api_key\n----+--------\n", "  7 | hidden-value \n", "(rows)"],
  ["a table of mysql", "+---+---+\n| id | password |\n+---+---+\n", "| 7 | hidden-value |\n", "+---+---+"],
  ["a table of DuckDB", "┌───┬───┐\n│ id │ password │\n├───┼───┤\n", "│7│hidden-value│\n", "└───┴───┘"],
  ["a block of YAML", "secret_key: |\n", "    the hidden-value\n", "port: 1"],
  ["a block of YAML with empty lines", "secret_key: |\n", "  hidden-value\n\n\n\n\n\n", "port: 1"],
  ["an object", '{"credentials": {\n', '  "a": "hidden-value",\n', "}}"],
])("%s of 600 KB is masked to its end", (_, header, row, footer) => {
  const log = Buffer.from(`INFO result:\n${header}${row.repeat(ROWS)}${footer}\nINFO shown-value\n`);
  for (const scanSize of [log.length, Number.POSITIVE_INFINITY]) {
    const raw = { read: (target: Uint8Array, at: number) => log.copy(target, 0, Math.min(at, log.length)), close() {} };
    const reader = maskedReader(raw, { mask: { layers: [parseMask("secrets")] }, scanSize });
    const masked = Buffer.alloc(log.length);
    for (let at = 0; at < log.length; ) at += reader.read(masked.subarray(at), at);
    expect(masked.indexOf("hidden")).toBe(-1);
    expect(masked.includes("INFO shown-value")).toBe(true);
  }
});
