/** A filter on a rank lets the sort drop rows early. The result must equal that of a filter which it cannot recognize. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { answerOf } from "../../../src/engine/answer/answer.js";
import { runStages } from "../../../src/engine/answer/stages.js";
import { maxRankOf } from "../../../src/engine/finish/rank-limit.js";
import { COMBINED } from "../../../src/engine/formats/definitions/known/access-log.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { logText } from "../../support/log-text.js";
import { stageWorkspaces } from "../../support/stage-workspaces.js";
import { memoryReader, wholeRange } from "../../unit/engine/plans.js";

function queryOf(call: string, condition: string) {
  const sql = `SELECT place, url, bytes, count(*) FROM (SELECT url, bytes, ${call} AS place FROM logs) WHERE ${condition} GROUP BY ALL`;
  const plan = compileQuery(sql, { nowMs: 0, fields: COMBINED.fields });
  const accumulator = new VertexAccumulator(Kernels.instantiate(), plan.map);
  const workspaces = stageWorkspaces();
  const run = (text: Uint8Array) => {
    accumulator.reset();
    accumulator.scan(memoryReader(text), wholeRange(text));
    return [...runStages(plan, answerOf(plan, accumulator), () => workspaces).table.rows];
  };
  return { maxRank: maxRankOf(plan), run };
}

test.each([
  "row_number() OVER (PARTITION BY method ORDER BY bytes DESC)",
  "row_number() OVER (PARTITION BY status, remote_user ORDER BY url)",
  "row_number() OVER (PARTITION BY status)",
  "rank() OVER (PARTITION BY status ORDER BY remote_user NULLS FIRST, bytes)",
  "rank() OVER (PARTITION BY method ORDER BY method, status DESC)",
  "rank() OVER (PARTITION BY method)",
])("the first rows by %s are those of a full sort", (call) => {
  const [limited, full] = [queryOf(call, "place <= 2"), queryOf(call, "place * place <= 4")];
  expect([limited.maxRank, full.maxRank]).toEqual([2, undefined]);
  fc.assert(
    fc.property(logText(120), (text) => {
      expect(limited.run(text)).toEqual(full.run(text));
    }),
    { numRuns: 25 },
  );
});
