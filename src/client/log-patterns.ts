/** Finds the message templates of local files or a cluster's sources, for `logmr patterns` and the library. */

import { findPatterns, type PatternRequest, type PatternResult } from "../analysis/patterns/find-patterns.js";
import { DAY_MS } from "../base/time-units.js";
import { extentOf } from "../job/extent.js";
import { type AnalysisOptions, type Analyzed, analyzeLogs } from "./analyze-logs.js";
import type { ClientOptions } from "./query-client.js";
import { checkTimestamps } from "./search/search-logs.js";

/** The day before the time range decides which patterns are new. Throws what a query throws. */
export const logPatterns = (
  options: ClientOptions,
  request: AnalysisOptions & Pick<PatternRequest, "mergesExceptions">,
): Promise<Analyzed<PatternResult>> =>
  analyzeLogs(
    { ...options, extent: extentOf(request, DAY_MS) },
    { ...request, title: "patterns" },
    async (run, { condition, snapshot }) => {
      checkTimestamps(snapshot, request);
      const { sinceMs, untilMs, mergesExceptions } = request;
      const result = await findPatterns(run, { sinceMs, untilMs, mergesExceptions, where: condition });
      // Standard input is read from a temporary file.
      const patterns = result.patterns.map(({ first, ...pattern }) => ({
        ...pattern,
        first: first && { ...first, file: snapshot.nameOfFile(first.file) },
      }));
      return { ...result, patterns };
    },
  );
