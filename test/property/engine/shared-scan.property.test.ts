/**
 * Queries that share a scan also share dictionaries and expressions. Their results must equal those of separate
 * scans.
 */

import fc from "fast-check";
import { expect, test } from "vitest";
import { finishQuery } from "../../../src/engine/finish/finish-query.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { combinePlans, type QueryPlan } from "../../../src/engine/plan.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { fieldsOfFormats } from "../../../src/sources/model/format-fields.js";
import { bytesOf, memoryReader, wholeRange } from "../../unit/engine/plans.js";

const KEYS = [
  "url",
  "remote_addr",
  "user_agent",
  "url_route(url)",
  "split_part(url, '/', 2)",
  "ua_browser(user_agent)",
  "country(remote_addr)",
  "status",
  "method",
  "date_trunc('hour', time)",
  "CASE WHEN url IN ('/a/1', '/b/2') THEN url END",
  "is_bot(user_agent)",
  "upper(split_part(_file, '.', 1))",
];
const AGGREGATES = [
  "count(*)",
  "sum(bytes)",
  "count(DISTINCT concat(remote_addr, ' ', user_agent))",
  "approx_count_distinct(concat(user_agent, remote_addr))",
  "count(DISTINCT url)",
  "max(time)",
  "count_if(ends_with(url, '1'))",
  "max(CAST(bytes AS DOUBLE) * 2)",
];
const CONDITIONS = ["", "AND status >= 400", "AND user_agent IS NOT NULL", "AND url LIKE '/a%'"];

/** As `--since` does, this adds the same condition to every query. */
const COMMON = ["true", "time >= '2026-03-02T12:00:00Z'", "status = 500", "time < '2026-03-01T00:00:00Z'"];

const query = fc
  .record({
    keys: fc.uniqueArray(fc.constantFrom(...KEYS), { minLength: 1, maxLength: 4 }),
    aggregates: fc.uniqueArray(fc.constantFrom(...AGGREGATES), { minLength: 1, maxLength: 3 }),
    condition: fc.constantFrom(...CONDITIONS),
  })
  .map(({ keys, aggregates, condition }) => (common: string) => {
    const places = keys.map((_, index) => index + 1);
    return `SELECT ${[...keys, ...aggregates].join(", ")} WHERE ${common} ${condition} GROUP BY ${places} ORDER BY ${places}`;
  });

const AGENTS = [
  "-",
  "curl/8",
  "Googlebot/2.1",
  "Mozilla/5.0 (X11; Linux x86_64; rv:125.0) Gecko/20100101 Firefox/125.0",
];

const line = fc
  .record({
    address: fc.oneof(
      fc.integer({ min: 0, max: 300 }).map((host) => `8.8.${host % 3}.${host % 250}`),
      fc.constantFrom("-", "2a02::1", "2001:4860::8888", "host.example"),
    ),
    hour: fc.integer({ min: 10, max: 14 }),
    url: fc
      .tuple(fc.constantFrom("a", "b", "c"), fc.integer({ min: 0, max: 200 }))
      .map((parts) => `/${parts.join("/")}`),
    status: fc.constantFrom(200, 200, 404, 500),
    agent: fc.constantFrom(...AGENTS),
  })
  .map(
    ({ address, hour, url, status, agent }) =>
      `${address} - - [02/Mar/2026:${hour}:00:00 +0000] "GET ${url} HTTP/1.1" ${status} 7 "-" "${agent}"\n`,
  );

const planOf = (text: string): QueryPlan => compileQuery(text, { nowMs: 0, fields: fieldsOfFormats(["combined"]) });

test("results of queries that share a scan", () => {
  fc.assert(
    fc.property(
      fc.array(query, { minLength: 2, maxLength: 6 }),
      fc.constantFrom(...COMMON),
      fc.array(line, { minLength: 1, maxLength: 400, size: "max" }),
      (parts, common, lines) => {
        const queries = parts.map((withCondition) => withCondition(common));
        // More than one batch, so that entries cached from the first rows are used.
        const text = bytesOf(lines.join("").repeat(Math.ceil(5000 / lines.length)));
        const plans = queries.map(planOf);
        const together = new VertexAccumulator(Kernels.instantiate(), combinePlans(plans).map);
        together.scan(memoryReader(text), wholeRange(text));
        for (const [index, plan] of plans.entries()) {
          const alone = new VertexAccumulator(Kernels.instantiate(), plan.map);
          alone.scan(memoryReader(text), wholeRange(text));
          const shared = index === 0 ? together : together.foundBy([index - 1])[0];
          const rows = shared && finishQuery(plan, shared.rows(), shared.counters).rows;
          expect(rows, queries[index]).toEqual(finishQuery(plan, alone.rows(), alone.counters).rows);
        }
      },
    ),
    { numRuns: 25 },
  );
});
