/**
 * Saves a scan by speculation. Some report queries depend on the log's contents, such as its time range. They are
 * predicted from a sample and added to the first scan. This never affects the result: a speculative result is used only
 * if the whole log leads to the identical query.
 */

import { sharedRunner } from "../analysis/run-named.js";
import type { RunQuery } from "../analysis/run-query.js";
import { collectWith, type ReportOptions } from "./access-report.js";
import { verdictQueries } from "./collect-verdict.js";
import type { CellShape } from "./cube/cube-queries.js";
import { cubeQueries, shapeOf } from "./cube/cube-shape.js";
import { rankingQueries } from "./cube/notable-members.js";

export interface LogSample {
  readonly run: RunQuery;
  /** Fraction of the log in the sample, from 0 to 1. */
  readonly share: number;
}

interface Speculation {
  /** A runner that includes the predicted queries in its first scan. */
  readonly run: RunQuery;
  /** The predicted cube shape. */
  readonly shape?: CellShape | undefined;
}

/** A smaller sample is not representative. */
const MIN_REQUESTS = 5000;

/** `isPage` also predicts the cube's queries. Rethrows errors of the runners. */
export async function speculate(
  run: RunQuery,
  sample: LogSample | undefined,
  options: ReportOptions,
  isPage: boolean,
): Promise<Speculation> {
  if (sample === undefined) return { run };
  const { report, more: members } = await collectWith(
    sample.run,
    { ...options, isSample: true },
    isPage ? rankingQueries(options) : new Map(),
  );
  const { summary } = report;
  if (summary.requests < MIN_REQUESTS) return { run };
  const source = { parameters: options, summary, members };
  const shape = isPage ? shapeOf(source, sample.share) : undefined;
  const queries = { verdict: verdictQueries(options, summary), cube: shape && cubeQueries(options, shape) };
  return { run: sharedRunner(run, queries), shape };
}
