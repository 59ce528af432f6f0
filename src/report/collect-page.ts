/** Everything that a page shows: the report, and the cube by which its panels follow a selection. */

import { fitWidth } from "../base/safe-text.js";
import { collectWith, type QueryRunner, type ReportOptions } from "./access-report.js";
import { rowsOf } from "./answer-rows.js";
import { collectCube } from "./cube/collect-cube.js";
import type { Cube } from "./cube/cube.js";
import { rankingQueries } from "./cube/notable-members.js";
import { foresee, type LogSample } from "./foresight.js";
import type { AccessReport } from "./report-model.js";
import { collectVerdict } from "./verdict/collect-verdict.js";

const MAX_UNPARSED_LINES = 20;
/** Binary files have lines of megabytes. */
const LONGEST_UNPARSED_LINE = 2000;

/**
 * One scan where a `sample` foresees all questions, otherwise two; and a short one for lines that are no rows. No cube for a log
 * without times. Throws what the runners throw.
 */
export async function collectPage(
  run: QueryRunner,
  options: ReportOptions,
  command: Pick<Cube, "arguments" | "range" | "from">,
  sample?: LogSample,
): Promise<{ readonly report: AccessReport; readonly cube: Cube | undefined }> {
  const { run: answering, shape: foreseen } = await foresee(run, sample, options, true);
  const { report, more } = await collectWith(answering, options, rankingQueries(options));
  // A scan ends with the last line that it is asked for.
  const sql = `SELECT _raw FROM unparsed() LIMIT ${Math.min(MAX_UNPARSED_LINES, report.summary.unparsed)}`;
  // Nobody knows what is in such lines.
  const areLinesShown = report.summary.unparsed > 0 && options.isAnonymous !== true;
  const [unparsed] = !areLinesShown ? [] : await run([sql], true);
  const unparsedLines =
    unparsed === undefined
      ? []
      : rowsOf(unparsed.table).map((row) => fitWidth(row.text("_raw") ?? "", LONGEST_UNPARSED_LINE));
  const source = {
    question: options,
    summary: report.summary,
    panels: report.panels,
    members: more,
    unparsedLines,
    command,
    foreseen,
  };
  const together = scanTogether(answering);
  const [verdict, cube] = await Promise.all([
    collectVerdict(together, options, report.summary),
    collectCube(together, source),
  ]);
  return { report: { verdict, ...report }, cube: cube && { ...cube, verdict } };
}

/** A runner that answers by one scan what is asked of it at a time. */
function scanTogether(run: QueryRunner): QueryRunner {
  let queries: string[] = [];
  let answers: ReturnType<QueryRunner> | undefined;
  return async (some) => {
    const from = queries.length;
    queries.push(...some);
    answers ??= Promise.resolve().then(() => {
      const all = queries;
      queries = [];
      answers = undefined;
      return run(all);
    });
    return (await answers).slice(from, from + some.length);
  };
}
