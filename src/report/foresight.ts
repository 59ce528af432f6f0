/**
 * One scan instead of two: some questions of a report depend on what the log has, such as its first and last time. A sample tells
 * what they will be, so that the first scan can answer them too. The sample decides nothing else: what the whole log calls for
 * is asked as ever, and only known already if it is the same.
 */

import { collectWith, type QueryAnswer, type QueryRunner, type ReportOptions } from "./access-report.js";
import type { CellShape } from "./cube/cube-queries.js";
import { cubeQueries, shapeOf } from "./cube/cube-shape.js";
import { rankingQueries } from "./cube/notable-members.js";
import { verdictQueries } from "./verdict/collect-verdict.js";

export interface LogSample {
  readonly run: QueryRunner;
  /** The part of the log that it is, 0 to 1. */
  readonly share: number;
}

interface Foreseen {
  /** Answers to the questions that were foreseen are known once it was asked anything. */
  readonly run: QueryRunner;
  /** Of the cells that were counted then. */
  readonly shape?: CellShape | undefined;
}

/** Fewer say too little of the others. */
const MIN_REQUESTS = 5000;

/** `isPage`: whether the cells of a cube will be asked for too. Throws what the runners throw. */
export async function foresee(
  run: QueryRunner,
  sample: LogSample | undefined,
  options: ReportOptions,
  isPage: boolean,
): Promise<Foreseen> {
  if (sample === undefined) return { run };
  const { report, more: members } = await collectWith(
    sample.run,
    { ...options, isSample: true },
    isPage ? rankingQueries(options) : new Map(),
  );
  const { summary } = report;
  if (summary.requests < MIN_REQUESTS) return { run };
  const source = { question: options, summary, members };
  const shape = isPage ? shapeOf(source, sample.share) : undefined;
  const queries = [...verdictQueries(options, summary), ...(shape === undefined ? [] : cubeQueries(options, shape))];
  return { run: askingAlso(run, queries), shape };
}

/** A runner that has `more` answered by its first scan, and scans no more for any of these. */
function askingAlso(run: QueryRunner, more: readonly string[]): QueryRunner {
  const known = new Map<string, QueryAnswer>();
  let ahead = more;
  return async (queries) => {
    const asked = [...queries.filter((sql) => !known.has(sql)), ...ahead];
    const answers = asked.length === 0 ? [] : await run(asked);
    const found = new Map(answers.map((answer, index) => [asked[index] ?? "", answer]));
    for (const sql of ahead) {
      const answer = found.get(sql);
      if (answer !== undefined) known.set(sql, answer);
    }
    ahead = [];
    return queries.flatMap((sql) => found.get(sql) ?? known.get(sql) ?? []);
  };
}
