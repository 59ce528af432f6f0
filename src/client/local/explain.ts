/** `--explain` for local files. */

import { formatByteSize } from "../../base/byte-size.js";
import { counted } from "../../base/counted.js";
import { nodeId } from "../../base/ids.js";
import { tablesOfQuery } from "../../engine/front/sql.js";
import { scanShape } from "../../executor/local-pool.js";
import { extentOf } from "../../job/extent.js";
import type { ResultTable } from "../../job/result.js";
import { selectAccessLogs } from "../../planner/access-logs.js";
import { queriesOf } from "../../planner/columns/computed-fields.js";
import { type ExplainedStep, explanation } from "../../planner/explanation.js";
import { LocalPlanner } from "../../planner/local/local-planner.js";
import { inspectQuery } from "../../planner/local/query-inputs.js";
import { availableCpus } from "../../runtime/cgroup-limits.js";
import { processClock } from "../../runtime/clock.js";
import { type InputFile, scanSourceOf } from "../../sources/local/inputs.js";
import { objectOf } from "../../sources/objects/read-ahead.js";
import type { LocalQueryOptions } from "./local-options.js";
import { readLookups } from "./local-query.js";

async function downloadSteps(inputs: readonly InputFile[]): Promise<readonly ExplainedStep[]> {
  const objects = inputs.flatMap(({ locator }) => objectOf(locator) ?? []);
  if (objects.length === 0) return [];
  const { requests, bytes } = (await import("../../sources/sampling/describe-objects.js")).downloadCost(objects);
  return [
    ["download", `about ${formatByteSize(bytes)} in ${counted(requests, "request")}, after the listing`],
    ...inputs.flatMap(({ note }): readonly ExplainedStep[] => (note === undefined ? [] : [["note", note]])),
  ];
}

/** Returns a table of steps. Reads only the start of each file, and of a few objects, to detect formats. */
export async function explainLocalQuery(options: LocalQueryOptions): Promise<ResultTable> {
  const inspected = await inspectQuery(options, { format: options.format, extent: extentOf(options), estimates: true });
  const { inputs: found, sources: ofEach } = inspected;
  const inputs = options.accessLogsOnly ? selectAccessLogs(found).logs : found;
  const lookups = await readLookups(queriesOf(options), tablesOfQuery(options.sql), inspected, options.format);
  const planner = new LocalPlanner(nodeId("embedded"), processClock.wallMs(), inputs, options.format, {
    lookups,
    sources: ofEach,
  });
  const plan = planner.stageOf(options);
  const sources = inputs.map(scanSourceOf);
  const { threads, chunks } = scanShape(sources, options.threads ?? availableCpus());
  const files = inputs.map(({ path, size, encoding }, index): ExplainedStep => {
    const format = planner.formats[index] ?? "plain";
    const amount = size === undefined ? "a stream" : formatByteSize(size);
    return ["file", `${path}: ${format}, ${amount}${encoding === undefined ? "" : ` of ${encoding}`}`];
  });
  const endlessCount = inputs.filter((input) => input.size === undefined).length;
  const totalBytes = sources.reduce((sum, { end }) => sum + end, 0);
  const amount = endlessCount > 0 ? "the whole stream" : formatByteSize(totalBytes);
  return explanation(
    [
      ...files,
      ["read", `${amount} of ${counted(inputs.length, "file")} at most`],
      ...(await downloadSteps(inputs)),
      ["scan", `${counted(threads, "thread")}, ${counted(chunks.length + endlessCount, "range")}`],
    ],
    plan,
  );
}
