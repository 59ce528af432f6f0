import { expect, test } from "vitest";
import { answerOf } from "../../../src/engine/answer/answer.js";
import { combineFinish, runFinishTask } from "../../../src/engine/answer/parallel-finish.js";
import { newRowExchange } from "../../../src/engine/answer/row-exchange.js";
import { runStages } from "../../../src/engine/answer/stages.js";
import { COMBINED } from "../../../src/engine/formats/definitions/known/access-log.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { stageWorkspaces } from "../../support/stage-workspaces.js";
import { memoryReader, wholeRange } from "./plans.js";

/** Enough for several blocks of rows. */
const LINES = 30_000;

const lineOf = (index: number): string =>
  `192.0.2.1 - - [02/Mar/2026:10:00:00 +0000] "GET /${"page".repeat(9)}/${index % 997} HTTP/1.1" 200 ${index} "-" "-"\n`;
const text = Buffer.from(Array.from({ length: LINES }, (_, index) => lineOf(index)).join(""));

test.each([
  "SELECT count(*), sum(step) FROM (SELECT bytes - lag(bytes) OVER (PARTITION BY url ORDER BY bytes) AS step FROM logs)",
  "SELECT count(*), sum(len(sizes)), max(md5(sizes::text)) FROM (SELECT list(bytes) AS sizes FROM logs GROUP BY url)",
])("the last thread to merge its bucket reuses the blocks that the other has read: %s", (sql) => {
  const plan = compileQuery(sql, { nowMs: 0, fields: COMBINED.fields });
  const scanned = (...fileNames: string[]): VertexAccumulator => {
    const accumulator = new VertexAccumulator(Kernels.instantiate(), plan.map);
    for (const fileName of fileNames) accumulator.scan(memoryReader(text), { ...wholeRange(text), fileName });
    return accumulator;
  };
  const threads = [scanned("a.log"), scanned("b.log")] as const;
  const exchange = newRowExchange(threads.map((accumulator) => [...accumulator.rowBlocks()]));
  const finish = (index: 0 | 1) => {
    const workspaces = stageWorkspaces();
    const task = { kind: "stage", plan, exchange, share: { index, of: 2 } } as const;
    const output = runFinishTask(task, threads[index], () => workspaces);
    if (output.kind !== "stage") throw new Error("the task feeds a stage");
    const bytes = [...threads[index].rowBlocks()].reduce((sum, { rows }) => sum + rows.length, 0);
    return { output, workspaces, bytes };
  };
  const [first, last] = [finish(0), finish(1)];
  expect(last.bytes).toBeLessThan(first.bytes * 0.9);

  for (const block of last.output.stage.rowBlocks()) first.output.stage.absorbRows(block);
  const helper = { ...last.output, stage: () => undefined };
  const together = combineFinish(plan, threads[0], first.output, [helper], () => first.workspaces);
  const workspaces = stageWorkspaces();
  const alone = runStages(plan, answerOf(plan, scanned("a.log", "b.log")), () => workspaces);
  expect([...together.table.rows]).toEqual([...alone.table.rows]);
  expect(together.groups).toBe(alone.groups);
});
