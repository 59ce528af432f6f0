/** Builds the report of a combined-format text with the real engine. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { RunQuery } from "../../../src/analysis/run-query.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import type { ReportOptions } from "../../../src/report/access-report.js";
import { collectPage } from "../../../src/report/collect-page.js";
import { collectReport } from "../../../src/report/collect-report.js";
import { collectLogPage } from "../../../src/report/logs/collect-log-page.js";
import { collectLogReport } from "../../../src/report/logs/collect-log-report.js";
import type { LogReport } from "../../../src/report/logs/log-model.js";
import type { AccessReport } from "../../../src/report/report-model.js";
import type { LogSample } from "../../../src/report/speculation.js";
import { inspectInputs } from "../../../src/sources/local/inputs.js";
import { samplePieces } from "../../../src/sources/local/sampled-inputs.js";
import { fieldsOfFormats } from "../../../src/sources/model/format-fields.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const FORMAT = "combined";

export const reportOf = async (
  text: string | Uint8Array,
  options: Partial<ReportOptions> = {},
): Promise<AccessReport> => await withRunner(text, options, (run, all) => collectReport(run, all));

/** The report with its cube. */
export const pageOf = async (
  text: string | Uint8Array,
  options: Partial<ReportOptions> = {},
): ReturnType<typeof collectPage> =>
  await withRunner(text, options, (run, all) => collectPage(run, all, { arguments: "access.log" }));

/** The log report for a text in the given format. */
export const logReportOf = async (
  text: string,
  format: string,
  options: Partial<ReportOptions> = {},
): Promise<LogReport> => await withRunner(text, options, collectLogReport, format);

/** The report with its cube, with queries predicted from `sample`, and the number of full scans that it took. */
export async function speculativePageOf(
  text: string,
  { sample, ...options }: Partial<ReportOptions> & { readonly sample: string },
): ReturnType<typeof countScans> {
  return await withRunner(sample, options, (runSample, all) =>
    withRunner(text, options, (run) => countScans(run, all, { run: runSample, share: sample.length / text.length })),
  );
}

/** The same for a log that is large enough for `logmr report` to sample it. */
export const sampledPageOf = async (text: Uint8Array): ReturnType<typeof countScans> =>
  await withRunner(text, {}, async (run, all, log) => {
    const sampled = samplePieces(await inspectInputs([log], { format: FORMAT }));
    if (sampled === undefined) throw new Error("The log is too small to sample.");
    const runSample: RunQuery = ({ sql, also }) => resultsOf({ sql, also, files: [], inputs: sampled.inputs });
    return await countScans(run, all, { run: runSample, share: sampled.share });
  });

async function countScans(
  run: RunQuery,
  options: ReportOptions,
  sample: LogSample,
): Promise<Awaited<ReturnType<typeof collectPage>> & { readonly scans: number }> {
  let scans = 0;
  const counting: RunQuery = async (request) => {
    scans += 1;
    return await run(request);
  };
  const page = await collectPage(counting, options, { arguments: "access.log" }, sample);
  return { ...page, scans };
}

/** The log report with the cells of its page. */
export const logPageOf = async (
  text: string,
  format: string,
  options: Partial<ReportOptions> = {},
): ReturnType<typeof collectLogPage> => await withRunner(text, options, collectLogPage, format);

async function withRunner<Collected>(
  text: string | Uint8Array,
  options: Partial<ReportOptions>,
  collect: (run: RunQuery, options: ReportOptions, log: string) => Promise<Collected>,
  format = FORMAT,
): Promise<Collected> {
  const directory = temporaryDirectory("report-of");
  const log = join(directory, "access.log");
  const run: RunQuery = ({ sql, also }) => resultsOf({ sql, also, files: [log], format });
  try {
    writeFileSync(log, text);
    return await collect(
      run,
      {
        files: ["access.log"],
        top: 10,
        fields: new Set(fieldsOfFormats([format]).map(({ name }) => name)),
        areVisitorsEstimated: false,
        ...options,
      },
      log,
    );
  } finally {
    removeDirectory(directory);
  }
}

const resultsOf = (request: Parameters<typeof runLocalQuery>[0]) => runLocalQuery({ ...request, threads: 1 });
