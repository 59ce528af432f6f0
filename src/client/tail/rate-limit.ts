/** Limits live records to what a person can follow, and counts the rest. */

import { isErrorLevel } from "../../analysis/error-conditions.js";
import { countedWithCommas } from "../../base/counted.js";
import type { LogRecord } from "../../engine/front/search.js";

/** A burst of this size, such as the lines of a node that has returned, is shown in full. */
const BURST_RECORDS = 1_000;
const RECORDS_PER_SECOND = 50;

export class RateLimit {
  #allowance = BURST_RECORDS;
  #updatedAtMs = performance.now();
  #skipped = 0;
  #errors = 0;

  /** Returns the records to show. After one is skipped, all are until the next {@link takeNotice}. */
  admit(records: readonly LogRecord[]): readonly LogRecord[] {
    const nowMs = performance.now();
    const earned = ((nowMs - this.#updatedAtMs) / 1000) * RECORDS_PER_SECOND;
    const allowance = Math.min(BURST_RECORDS, this.#allowance + earned);
    const shown = this.#skipped > 0 ? [] : records.slice(0, Math.floor(allowance));
    this.#allowance = allowance - shown.length;
    this.#updatedAtMs = nowMs;
    const skipped = records.slice(shown.length);
    this.#skipped += skipped.length;
    this.#errors += skipped.filter(({ level }) => isErrorLevel(level)).length;
    return shown;
  }

  /** Describes the records skipped since the previous call, if there are any. */
  takeNotice(): string | undefined {
    if (this.#skipped === 0) return undefined;
    const errors = this.#errors === 0 ? "" : `, with ${countedWithCommas(this.#errors, "error")}`;
    const notice = `${countedWithCommas(this.#skipped, "line")} skipped${errors}: too fast to show.`;
    this.#skipped = 0;
    this.#errors = 0;
    return notice;
  }
}
