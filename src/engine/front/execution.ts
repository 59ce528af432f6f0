/** Runs plans: scans bytes into partials, merges them and turns them into rows. */

export type { Accumulator, FoundGroups, MergeAccumulator, ScanAccumulator, SealAccumulator } from "../accumulator.js";
export { answerOf } from "../answer/answer.js";
export {
  combineFinish,
  type FinishOutput,
  type FinishTask,
  type HelperGroups,
  isWorthParallelFinish,
  planParallelFinish,
  runFinishTask,
  sealFirstRows,
} from "../answer/parallel-finish.js";
export { type QueryWorkspaces, runQuery } from "../answer/run-query.js";
export { type Answers, allResults, type GroupedAnswer } from "../answer/shared-plans.js";
export { runStages } from "../answer/stages.js";
export { firstRows, rowsWanted } from "../finish/finish-query.js";
export type { RowFormat } from "../finish/row-layout.js";
export { areRowsWritable, type StreamedRows } from "../finish/streamed-rows.js";
export type { UnparsedLine } from "../operators/first-unparsed.js";
export type { ScanEvents } from "../scan-events.js";
export { VertexAccumulator } from "../vertex-accumulator.js";
