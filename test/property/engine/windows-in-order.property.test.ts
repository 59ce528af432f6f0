/** Compares the rows and windows that the kernels pass to the next stage with the JavaScript implementation. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { type Answer, answerOf } from "../../../src/engine/answer/answer.js";
import { runStages, type StageWorkspaces } from "../../../src/engine/answer/stages.js";
import { ScalarError } from "../../../src/engine/errors/scalar-error.js";
import { windowsInOrder } from "../../../src/engine/finish/windows-in-order.js";
import { COMBINED } from "../../../src/engine/formats/definitions/known/access-log.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import type { Value } from "../../../src/job/result.js";
import { logText } from "../../support/log-text.js";
import { memoryReader, wholeRange } from "../../unit/engine/plans.js";

/** A value of every type is carried along: text, double, boolean, time. */
const VALUES = "url, remote_user, bytes / 3 AS third, status = 200 AS good, time";
const WINDOWS = [
  "row_number() OVER w",
  "rank() OVER w",
  "dense_rank() OVER w",
  "lag(url) OVER w",
  "lag(remote_user, 2) OVER w",
  "lag(bytes / 3, 0) OVER w",
  "lead(time, 3) OVER w",
  "lead(status = 200) OVER w",
  "lead(url, -1) OVER w",
  "lag(url, 5000000000) OVER w",
];
const FRAMES = ["w", "(w ROWS UNBOUNDED PRECEDING)", "(w ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING)"];
const AGGREGATES = ["count(*)", "count(remote_user)", "sum(status - 300)", "min(bytes / 3)", "max(time)"];
const DEFINITIONS = [
  "PARTITION BY status ORDER BY bytes",
  "PARTITION BY remote_user, status ORDER BY time DESC NULLS FIRST, url",
  "ORDER BY bytes / 3 DESC",
  "PARTITION BY url",
];

/** A value of every type that has an accumulator. */
const GROUPS = `SELECT url, remote_user, count(*) AS hits, sum(bytes) AS sent, min(bytes / 3) AS third, max(time) AS latest FROM logs
  GROUP BY 1, 2`;

const queries = [
  `SELECT remote_user, count(*), sum(hits), max(sent), count(sent), min(third), max(latest), max(url) FROM (${GROUPS}) AS groups
    GROUP BY remote_user`,
  `SELECT url, rank() OVER w, lag(third) OVER w, lead(sent) OVER w FROM (${GROUPS} ORDER BY hits LIMIT 9) AS groups
    WINDOW w AS (ORDER BY hits DESC)`,
  `SELECT url, sum(bytes), lag(sum(bytes)) OVER w, lag(max(time), 2) OVER w FROM logs GROUP BY url
    WINDOW w AS (PARTITION BY min(bytes) ORDER BY count(*))`,
  "SELECT sum(bytes) OVER (PARTITION BY status ORDER BY time) FROM logs",
  ...FRAMES.map(
    (frame) => `SELECT url, ${AGGREGATES.map((aggregate) => `${aggregate} OVER ${frame}`).join(", ")} FROM logs
      WINDOW w AS (PARTITION BY method ORDER BY status)`,
  ),
  ...DEFINITIONS.flatMap((definition) => [
    `SELECT ${VALUES}, ${WINDOWS.join(", ")} FROM logs WINDOW w AS (${definition})`,
    `SELECT before, place % 3 AS third, count(*), max(url) FROM
    (SELECT url, lag(remote_user) OVER w AS before, row_number() OVER w AS place FROM logs WINDOW w AS (${definition})) AS rows
    WHERE place > 1 GROUP BY 1, 2`,
  ]),
];

/** Sums may be too large for a column. */
function rowsOrRefusal(result: () => Answer): readonly (readonly Value[])[] | string {
  try {
    return [...result().table.rows];
  } catch (error) {
    if (error instanceof ScalarError) return error.code;
    throw error;
  }
}

test.each(queries)("the kernels compute %s", (sql) => {
  const plan = compileQuery(sql, { nowMs: 0, fields: COMBINED.fields });
  const accumulator = new VertexAccumulator(Kernels.instantiate(), plan.map);
  const kernels = [Kernels.instantiate(), Kernels.instantiate()] as const;
  let turn = 0;
  const rooms = (): StageWorkspaces => ({
    memoryBytes: 2 ** 24,
    begin: (map) => {
      turn += 1;
      return new VertexAccumulator(kernels[turn % 2 === 0 ? 0 : 1], map);
    },
  });
  fc.assert(
    fc.property(logText(80), (text) => {
      accumulator.reset();
      accumulator.scan(memoryReader(text), wholeRange(text));
      const { shown, ...first } = answerOf(plan, accumulator);
      expect(shown && windowsInOrder(plan.finish, plan.steps?.[0], shown)).toBeDefined();
      const expected = rowsOrRefusal(() => runStages(plan, first, rooms));
      expect(rowsOrRefusal(() => runStages(plan, answerOf(plan, accumulator), rooms))).toEqual(expected);
    }),
    { numRuns: 60 },
  );
});
