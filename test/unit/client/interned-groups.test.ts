/** Grouping by an interned column looks up each string once per batch, unless the batch has many. */

import { expect, test } from "vitest";
import { query } from "./query-lines.js";

test.each([3, 2000])("the groups of the countries of %i addresses match their rows", async (count) => {
  const addresses = Array.from({ length: count }, (_, index) => `${37 + (index % 180)}.${(index * 7) % 256}.0.1`);
  const lines = [...addresses, "10.0.0.1", ...addresses].map((ip) => JSON.stringify({ ip }));
  const counts = new Map();
  for (const row of (await query(lines, "SELECT country(ip)")).rows) counts.set(row, (counts.get(row) ?? 0) + 1);
  expect(counts.has("null")).toBe(true);
  expect(counts.size > 64).toBe(count > 64);
  const { rows } = await query(lines, "SELECT country(ip), count(*) GROUP BY 1");
  expect(rows.toSorted()).toEqual([...counts].map((group) => group.join("|")).toSorted());
});
