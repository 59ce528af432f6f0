/** A metric from logs whose label is the time of the line, so that the ledger can judge it exactly, like a count over time. */

import type { Answer, Selection } from "./ledger.js";
import { LOSSLESS_LOG } from "./model.js";

const NAME = "soak_lines_total";
/** A metric has at most 1,000 label sets, which last for eight hours. */
const STEP_MS = 30_000;
const JUDGED_STEPS = 4;
/** A node may notice a write only at its next poll. */
const POLL_MARGIN_MS = 2_000;
/** A reported lag excuses missing lines only up to this age, which exceeds the longest fault. */
const MAX_LAG_MS = 90_000;

/** The file for `--metrics`. */
export const METRICS_FILE = JSON.stringify([
  {
    name: NAME,
    sources: [LOSSLESS_LOG],
    labels: { step: `epoch_ms(time_bucket('${STEP_MS / 1000} seconds', _time))` },
  },
]);

export interface Scrape {
  readonly node: string;
  /** The node's process. A new one does not count the lines of its downtime. */
  readonly pid: number;
  /** When the request was sent, and when its response arrived. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly text: string;
}

export class LogMetric {
  /** By process: a time by which it had counted a line. It must count all later ones. */
  readonly #countingMs = new Map<number, number>();

  /** Converts a scrape for the ledger. Returns undefined unless some lines must have been counted. */
  partOf({ node, pid, fromMs, toMs, text }: Scrape): readonly [Selection, Answer] | undefined {
    const rows = [...text.matchAll(new RegExp(`^${NAME}\\{step="(\\d+)"\\} (.+)`, "gm"))].map(([, step, count]) => ({
      node,
      key: Number(step),
      count: Number(count),
    }));
    if (rows.length > 0 && !this.#countingMs.has(pid)) this.#countingMs.set(pid, toMs);
    const lagMs = 1000 * Number(/^logmr_metric_lag_seconds\{.*\} (.+)/m.exec(text)?.[1] ?? 0);
    const settledMs = fromMs - Math.min(lagMs, MAX_LAG_MS) - POLL_MARGIN_MS;
    const cutOffMs = this.#countingMs.get(pid);
    if (cutOffMs === undefined || cutOffMs >= settledMs) return undefined;
    const sinceMs = (Math.floor(fromMs / STEP_MS) - JUDGED_STEPS) * STEP_MS;
    const selection: Selection = {
      ...{ source: "app", sinceMs, untilMs: Number.POSITIVE_INFINITY, settledMs, stepMs: STEP_MS },
      matches: (line) => line.node === node && line.file === LOSSLESS_LOG,
    };
    return [selection, { rows: rows.filter(({ key }) => key >= sinceMs), absent: [], gaps: [], cutOffMs }];
  }
}
