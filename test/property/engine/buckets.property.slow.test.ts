/** Parallel finish: each thread merges one hash bucket of all groups, and keeps what the result needs. */

import fc from "fast-check";
import { expect, test } from "vitest";
import type { MergeAccumulator } from "../../../src/engine/accumulator.js";
import { answerOf } from "../../../src/engine/answer/answer.js";
import { combineFinish, isStageParallel, runFinishTask } from "../../../src/engine/answer/parallel-finish.js";
import { newRowExchange } from "../../../src/engine/answer/row-exchange.js";
import { runStages, type StageWorkspaces } from "../../../src/engine/answer/stages.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import type { QueryPlan } from "../../../src/engine/plan.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import type { Value } from "../../../src/job/result.js";
import { logText } from "../../support/log-text.js";
import { stageWorkspaces } from "../../support/stage-workspaces.js";
import { memoryReader, wholeRange } from "../../unit/engine/plans.js";
import { FIELDS } from "../../unit/sql/fields.js";

const THREADS = 3;

interface Answered {
  readonly rows: readonly (readonly Value[])[];
  readonly groups: number;
}

/** Each thread scans a file of its own. */
const rangeOf = (text: Uint8Array, thread: number) => ({ ...wholeRange(text), fileName: `${thread}.log` });

function answered(plan: QueryPlan, accumulator: VertexAccumulator): Answered {
  const { table, groups } = answerOf(plan, accumulator);
  return { rows: [...table.rows], groups };
}

test.each([
  "SELECT url, sum(bytes) AS sent GROUP BY url ORDER BY sent DESC LIMIT 2",
  "SELECT url, status, min(bytes) GROUP BY url, status ORDER BY 3 NULLS FIRST LIMIT 2 OFFSET 2",
  "SELECT url, max(bytes) GROUP BY url HAVING count(*) > 1 ORDER BY url DESC LIMIT 3",
  "SELECT path, method, count(bytes), max(time) GROUP BY path, method ORDER BY 3 LIMIT 100",
  "SELECT bytes GROUP BY bytes LIMIT 0",
  "SELECT url, median(bytes) AS size, count(DISTINCT status) GROUP BY url ORDER BY size DESC LIMIT 2",
  "SELECT status, method, count(DISTINCT url), sum(bytes / 3) GROUP BY 1, 2 HAVING max(bytes) > 9 ORDER BY 3 LIMIT 3",
  "SELECT status, min(url), max_by(path, bytes), first(bytes), list(url) GROUP BY 1 ORDER BY 2, 1 LIMIT 3",
])("gives the same result as a single thread: %s", (sql) => {
  const plan = compileQuery(sql, { nowMs: 0, fields: FIELDS });
  const accumulators = Array.from({ length: THREADS }, () => new VertexAccumulator(Kernels.instantiate(), plan.map));
  const last = new VertexAccumulator(Kernels.instantiate(), plan.map);
  const rooms = roomsOf();
  const texts = fc.tuple(...Array.from({ length: THREADS }, () => logText(20)));
  fc.assert(
    fc.property(texts, (parts) => {
      last.reset();
      for (const [thread, text] of parts.entries()) last.scan(memoryReader(text), rangeOf(text, thread));
      const alone = answered(plan, last);

      const tables = accumulators.map((accumulator, thread) => {
        const text = parts[thread] ?? new Uint8Array();
        accumulator.reset();
        accumulator.scan(memoryReader(text), rangeOf(text, thread));
        return [...accumulator.rowBlocks()];
      });
      const exchange = newRowExchange(tables);
      const firsts = accumulators.map((accumulator, index) => {
        return runFinishTask({ kind: "first", plan, exchange, share: { index, of: THREADS } }, accumulator, rooms);
      });
      last.reset();
      for (const block of firsts.flatMap((output) => (output.kind === "first" ? output.first : [])))
        last.absorbRows(block);
      expect(answered(plan, last).rows).toEqual(alone.rows);
      expect(firsts.reduce((sum, { groups }) => sum + groups, 0)).toBe(alone.groups);
    }),
    { numRuns: 100 },
  );
});

test.each([
  "SELECT count(*), sum(hits) FROM (SELECT url, status, count(*) AS hits GROUP BY url, status) AS found",
  "SELECT status, max(hits), count(DISTINCT url) FROM (SELECT url, status, count(*) AS hits GROUP BY 1, 2 HAVING max(bytes) > 99) AS found GROUP BY 1",
  "SELECT hits / 2.0 AS half, count(*), rank() OVER (ORDER BY count(*)) FROM (SELECT url, count(*) + 1 AS hits GROUP BY url) AS found GROUP BY 1",
  "SELECT count(*), sum(size), max(kinds) FROM (SELECT url, quantile(bytes, 0.9) AS size, count(DISTINCT method) AS kinds GROUP BY url) AS found",
  "SELECT sum(step), count(*) FROM (SELECT bytes - lag(bytes) OVER (PARTITION BY url ORDER BY bytes) AS step FROM logs) AS steps",
  "SELECT place, max(before), count(*) FROM (SELECT lag(time) OVER w AS before, rank() OVER w AS place FROM logs WINDOW w AS (PARTITION BY status, path ORDER BY bytes)) AS rows GROUP BY 1",
  "SELECT a, b, c, d, count(*) FROM (SELECT max(url) AS a, min_by(bytes / 2, time) AS b, last(status > 299) AS c, list(path) AS d FROM logs GROUP BY status) AS found GROUP BY ALL",
  "SELECT count(*), sum(bytes) FROM (SELECT bytes FROM logs QUALIFY rank() OVER (PARTITION BY status ORDER BY url DESC) <= 2) AS top",
])("feeds the groups of each bucket into the next stage: %s", (sql) => {
  const plan = compileQuery(sql, { nowMs: 0, fields: FIELDS });
  expect(isStageParallel(plan)).toBe(true);
  const accumulators = Array.from({ length: THREADS }, () => new VertexAccumulator(Kernels.instantiate(), plan.map));
  const last = new VertexAccumulator(Kernels.instantiate(), plan.map);
  const allRooms = Array.from({ length: THREADS }, roomsOf);
  const texts = fc.tuple(...Array.from({ length: THREADS }, () => logText(20)));
  fc.assert(
    fc.property(texts, (parts) => {
      last.reset();
      for (const [thread, text] of parts.entries()) last.scan(memoryReader(text), rangeOf(text, thread));
      const rooms = allRooms[0] ?? roomsOf();
      const alone = runStages(plan, answerOf(plan, last), rooms);
      const rows = [...alone.table.rows];

      const tables = accumulators.map((accumulator, thread) => {
        const text = parts[thread] ?? new Uint8Array();
        accumulator.reset();
        accumulator.scan(memoryReader(text), rangeOf(text, thread));
        return [...accumulator.rowBlocks()];
      });
      const exchange = newRowExchange(tables);
      const [own, ...theirs] = accumulators.map((accumulator, index) => {
        const task = { kind: "stage", plan, exchange, share: { index, of: THREADS } } as const;
        return runFinishTask(task, accumulator, allRooms[index] ?? roomsOf());
      });
      const helpers = theirs.map((output) => {
        if (output.kind !== "stage") return output;
        const stage = (target: MergeAccumulator): void => {
          for (const block of output.stage.rowBlocks()) target.absorbRows(block);
        };
        return { ...output, stage };
      });
      const together = own && combineFinish(plan, last, own, helpers, rooms);
      expect([...(together?.table.rows ?? [])]).toEqual(rows);
      expect(together?.groups).toBe(alone.groups);
    }),
    { numRuns: 100 },
  );
});

/** Two accumulators, used alternately. */
function roomsOf(): () => StageWorkspaces {
  const workspaces = stageWorkspaces();
  return () => workspaces;
}
