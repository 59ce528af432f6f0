import { expect, test } from "vitest";
import { COMBINED } from "../../../../src/engine/formats/definitions/known/access-log.js";
import { Kernels } from "../../../../src/engine/kernels/kernels.js";
import { compileQuery } from "../../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../../src/engine/vertex-accumulator.js";
import { scanned } from "../plans.js";

const SHARES = 3;
const kernels = Kernels.instantiate();

/** Occasional missing values, and strings of many lengths. */
const LOG = Array.from({ length: 3000 }, (_, line) => {
  const bytes = line % 5 === 0 ? "-" : line % 83;
  const user = line % 7 === 0 ? "-" : "u".repeat(line % 29);
  const request = `GET /${"path/".repeat(line % 11)}${line % 97} HTTP/1.1`;
  return `10.0.0.${line % 13} - ${user} [10/Oct/2000:13:55:36 -0700] "${request}" ${200 + (line % 9)} ${bytes} "-" "-"\n`;
}).join("");

test.each([
  ["numeric side rows, numeric key", "SELECT status, count(DISTINCT bytes) GROUP BY status"],
  ["string side rows, numeric key", "SELECT status, count(DISTINCT url), max(url) GROUP BY status"],
  ["numeric side rows, string key", "SELECT url, median(bytes), count(*) GROUP BY url"],
  ["string side rows, string key", "SELECT remote_addr, count(DISTINCT url) GROUP BY remote_addr"],
  [
    "all side tables, string and numeric keys",
    "SELECT url, status, remote_user, bytes, mode(remote_addr), p90(bytes) GROUP BY 1, 2, 3, 4",
  ],
  ["no side tables", "SELECT url, sum(bytes) GROUP BY url"],
])("Each group and its side-table rows are in one bucket, and the buckets merge to the whole: %s", (_what, sql) => {
  const { map } = compileQuery(sql, { nowMs: 0, fields: COMBINED.fields });
  const whole = scanned(LOG, map).seal();
  const source = {
    length: whole.length,
    copyTo: (target: Uint8Array, offset: number) => target.set(whole.subarray(offset, offset + target.length)),
  };
  const accumulator = new VertexAccumulator(kernels, map);
  const shares = Array.from({ length: SHARES }, (_, index) => {
    accumulator.reset();
    accumulator.absorb(whole, { index, of: SHARES });
    const share = { groups: accumulator.groupCount, sealed: accumulator.seal() };
    accumulator.reset();
    accumulator.absorbFrom(source, [{ index, of: SHARES }]);
    expect(Buffer.compare(accumulator.seal(), share.sealed)).toBe(0);
    return share;
  });
  accumulator.reset();
  for (const { sealed } of shares) accumulator.absorb(sealed);
  expect(Buffer.compare(accumulator.seal(), whole)).toBe(0);
  expect(shares.reduce((sum, { groups }) => sum + groups, 0)).toBe(accumulator.groupCount);
  expect(shares.filter(({ groups }) => groups > 0).length).toBeGreaterThan(1);
});
