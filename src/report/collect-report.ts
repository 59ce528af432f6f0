/** Collects the report for a terminal or a data format. See collect-page.ts for HTML. */

import type { RunQuery } from "../analysis/run-query.js";
import { collectWith, type ReportOptions } from "./access-report.js";
import { collectVerdict } from "./collect-verdict.js";
import type { AccessReport } from "./report-model.js";
import { type LogSample, speculate } from "./speculation.js";

/** Takes one scan if `sample` predicts all the queries, and two otherwise. Rethrows errors of the runners. */
export async function collectReport(run: RunQuery, options: ReportOptions, sample?: LogSample): Promise<AccessReport> {
  const { run: answering } = await speculate(run, sample, options, false);
  const { report } = await collectWith(answering, options, new Map<never, string>());
  return { verdict: await collectVerdict(answering, options, report.summary), ...report };
}
