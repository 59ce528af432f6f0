/** Compares EXISTS, where it has one inequality, with a test of all pairs. */

import { expect, test } from "vitest";
import { fileWriter, rowsOf } from "../../support/query-text.js";

const write = fileWriter("exists");

type Row = Readonly<{ id: number; host: string | null; n: number | null; word: string | null }>;

const ROWS = Array.from({ length: 60 }, (_, id): Row => {
  const n = id % 7 === 0 ? null : id % 13 === 12 ? 4 : (id * 37) % 11;
  return { id, host: id % 13 === 0 ? null : `h${id % 13}`, n, word: n === null ? null : `w${(id * 5) % 9}` };
});
const path = write("rows.json", ROWS.map((row) => `${JSON.stringify(row)}\n`).join(""));

const sameHost = (a: Row, b: Row): boolean => a.host !== null && a.host === b.host;

test.each<[string, (a: Row, b: Row) => boolean]>([
  ["b.host = a.host AND b.n > a.n", (a, b) => sameHost(a, b) && Number(b.n) > Number(a.n)],
  ["b.host = a.host AND a.n >= b.n + 3", (a, b) => sameHost(a, b) && Number(a.n) >= Number(b.n) + 3],
  ["b.host = a.host AND b.n <> a.n", (a, b) => sameHost(a, b) && b.n !== a.n],
  ["b.host = a.host AND b.n / 2 >= a.n", (a, b) => sameHost(a, b) && Number(b.n) / 2 >= Number(a.n)],
  [
    "b.host = a.host AND b.word < a.word AND b.id > 20 AND a.id < 50",
    (a, b) => sameHost(a, b) && String(b.word) < String(a.word) && b.id > 20 && a.id < 50,
  ],
  ["b.n < a.n", (a, b) => Number(b.n) < Number(a.n)],
  ["b.n < a.n AND b.id < 0", () => false],
  ["b.n < a.n AND b.id < a.id", (a, b) => Number(b.n) < Number(a.n) && b.id < a.id],
])("EXISTS and NOT EXISTS with %s", async (condition, holds) => {
  const exists = (a: Row): boolean => ROWS.some((b) => a.n !== null && b.n !== null && holds(a, b));
  for (const operator of ["EXISTS", "NOT EXISTS"]) {
    const sql = `SELECT id FROM logs a WHERE ${operator} (SELECT 1 FROM logs b WHERE ${condition})`;
    const expected = ROWS.filter((row) => exists(row) === (operator === "EXISTS"));
    expect(await rowsOf(sql, path)).toEqual(expected.map(({ id }) => String(id)));
  }
});
