/** The model of a report on an application, system or error log. */

import type { InputSummary, ReportOf } from "../report-model.js";

export interface LogSummary extends InputSummary {
  /** Counted by level, or by keywords for lines without a level. */
  readonly errors: number;
  readonly warnings: number;
  /** A record is a line with its continuation lines, such as a stack trace. */
  readonly records: number;
  /** Number of message templates. */
  readonly messages: number;
}

export type LogReport = ReportOf<LogSummary>;
