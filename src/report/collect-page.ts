/** Collects the data of the HTML page: the report, and the cube that is used to filter its panels. */

import { sharedRunner } from "../analysis/run-named.js";
import type { RunQuery } from "../analysis/run-query.js";
import { fitWidth } from "../base/safe-text.js";
import { collectWith, type ReportOptions } from "./access-report.js";
import { rowsOf } from "./answer-rows.js";
import { collectVerdict } from "./collect-verdict.js";
import { collectCube } from "./cube/collect-cube.js";
import type { Cube } from "./cube/cube.js";
import { rankingQueries } from "./cube/notable-members.js";
import type { AccessReport } from "./report-model.js";
import { type LogSample, speculate } from "./speculation.js";

const MAX_UNPARSED_LINES = 20;
/** Lines are truncated to this width, because binary files can have lines of several megabytes. */
const LONGEST_UNPARSED_LINE = 2000;

/**
 * Takes one scan if `sample` predicts all the queries and two otherwise, plus a short scan for unparsed lines. A log
 * without timestamps has no cube. Rethrows errors of the runners.
 */
export async function collectPage(
  run: RunQuery,
  options: ReportOptions,
  command: Pick<Cube, "arguments" | "range">,
  sample?: LogSample,
): Promise<{ readonly report: AccessReport; readonly cube: Cube | undefined }> {
  const { run: answering, shape: predicted } = await speculate(run, sample, options, true);
  const { report, more } = await collectWith(answering, options, rankingQueries(options));
  // An exact LIMIT lets the scan stop at the last unparsed line.
  const sql = `SELECT _raw FROM unparsed() LIMIT ${Math.min(MAX_UNPARSED_LINES, report.summary.unparsed)}`;
  // Unparsed lines cannot be anonymized.
  const areLinesShown = report.summary.unparsed > 0 && options.isAnonymous !== true;
  const unparsed = areLinesShown ? rowsOf((await (options.runAllTime ?? run)({ sql })).table) : [];
  const unparsedLines = unparsed.map((row) => fitWidth(row.text("_raw") ?? "", LONGEST_UNPARSED_LINE));
  const source = {
    parameters: options,
    summary: report.summary,
    panels: report.panels,
    members: more,
    unparsedLines,
    command,
    predicted,
  };
  const together = sharedRunner(answering);
  const [verdict, cube] = await Promise.all([
    collectVerdict(together, options, report.summary),
    collectCube(together, source),
  ]);
  return { report: { verdict, ...report }, cube: cube && { ...cube, verdict } };
}
