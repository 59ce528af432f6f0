/** Compares the batches that a stage passes to the next with its rows as JavaScript values. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { type Answer, answerOf } from "../../../src/engine/answer/answer.js";
import { runStages } from "../../../src/engine/answer/stages.js";
import { ScalarError } from "../../../src/engine/errors/scalar-error.js";
import { COMBINED } from "../../../src/engine/formats/definitions/known/access-log.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import type { Value } from "../../../src/job/result.js";
import { logText } from "../../support/log-text.js";
import { stageWorkspaces } from "../../support/stage-workspaces.js";
import { memoryReader, wholeRange } from "../../unit/engine/plans.js";

/** A value of every type that has an accumulator. */
const GROUPS = `SELECT url, remote_user, count(*) AS hits, sum(bytes) AS sent, min(bytes / 3) AS third, max(time) AS latest FROM logs
  GROUP BY 1, 2`;
/** Constants, and values of every type that JavaScript computes. */
const COMPUTED = `SELECT url, 'é' AS tag, NULL AS nothing, 7 AS seven, list(status) AS codes, avg(bytes) AS mean, count(*) > 1 AS good,
  sum(bytes) + 1 AS more FROM logs GROUP BY 1`;

/** Aggregates that select one value of their group. */
const SELECTED = `SELECT min(url) AS a, max(remote_user) AS b, first(remote_user) AS c, any_value(remote_user) AS d,
  last(bytes > 99) AS e, min_by(bytes / 3, status) AS f, max_by(time, bytes) FILTER (WHERE status = 200) AS g FROM logs GROUP BY method`;

/** Sums may be too large for a column. */
function rowsOrRefusal(result: () => Answer): readonly (readonly Value[])[] | string {
  try {
    return [...result().table.rows];
  } catch (error) {
    if (error instanceof ScalarError) return error.code;
    throw error;
  }
}

test.each([
  `SELECT remote_user, count(*), sum(hits), max(sent), count(sent), min(third), max(latest), max(url) FROM (${GROUPS}) GROUP BY 1`,
  `SELECT url, rank() OVER w, lag(third) OVER w, lead(sent) OVER w FROM (${GROUPS} ORDER BY hits LIMIT 9) WINDOW w AS (ORDER BY hits DESC)`,
  `SELECT * FROM (${COMPUTED})`,
  `SELECT a, b, c, d, e, f, g, count(*) FROM (${SELECTED}) GROUP BY ALL`,
  `SELECT tag, good, count(nothing), sum(seven), max(codes), min(mean), max(more) FROM (${COMPUTED}) GROUP BY 1, 2`,
  "SELECT first(size), max(length(name)) FROM (SELECT ln(bytes) AS size, reverse(url) AS name FROM logs ORDER BY status LIMIT 30)",
])("batches have the rows of the subquery in %s", (sql) => {
  const plan = compileQuery(sql, { nowMs: 0, fields: COMBINED.fields });
  const accumulator = new VertexAccumulator(Kernels.instantiate(), plan.map);
  const workspaces = stageWorkspaces();
  const resultOf = (first: Answer) => rowsOrRefusal(() => runStages(plan, first, () => workspaces));
  fc.assert(
    fc.property(logText(80), (text) => {
      accumulator.reset();
      accumulator.scan(memoryReader(text), wholeRange(text));
      const { table, groups } = answerOf(plan, accumulator);
      const expected = resultOf({ table, groups });
      expect(resultOf(answerOf(plan, accumulator))).toEqual(expected);
    }),
    { numRuns: 40 },
  );
});
