/** Finds the timestamps that only their neighbors could resolve: those of an hour that occurs twice, and of an earlier year. */

import { CONTRADICTIONS, repeatedHourFinding } from "../../job/contradictions.js";
import type { Batch, Column } from "../batches/batch.js";
import type { Step } from "../batches/step.js";
import { isYearless } from "../formats/inference/file-times.js";
import type { Format } from "../formats/model/format.js";
import { offsetsOf } from "../time/time-zone.js";

/** The first occurrence of local times that occur twice, in Unix microseconds. The clocks are set back at `end`. */
interface RepeatedSpan {
  readonly start: bigint;
  readonly end: bigint;
}

function repeatedSpansOf({ zone }: Format): readonly RepeatedSpan[] {
  const { starts = [], offsets = [] } = zone === undefined || zone.isUnambiguous ? {} : offsetsOf(zone.rules);
  return starts.flatMap((end, period) => {
    const setBack = (offsets[period - 1] ?? 0n) - (offsets[period] ?? 0n);
    return period > 0 && setBack > 0n ? { start: end - setBack, end } : [];
  });
}

/** Whether {@link withTimeChecks} adds any check for a format. */
export const hasTimeChecks = (format: Format): boolean => isYearless(format.name) || repeatedSpansOf(format).length > 0;

/** Adds the checks to `parse`, which fills `time`. */
export function withTimeChecks(batch: Batch, format: Format, time: Column, parse: Step): Step {
  if (!hasTimeChecks(format)) return parse;
  const { call } = batch.kernels;
  const [lacksYears, spans] = [isYearless(format.name), repeatedSpansOf(format)];
  return (rows, failures) => {
    call.takeHasRepeatedTime();
    parse(rows, failures);
    const wrapped = lacksYears ? call.findYearWrap(time.vector, batch.live, rows) : rows;
    if (wrapped < rows) failures.mismatches.push({ ...CONTRADICTIONS.year, row: wrapped });
    // A timestamp with an offset is not ambiguous, and does not set the flag.
    if (call.takeHasRepeatedTime() === 0) return;
    for (const { start, end } of spans) {
      const row = call.findTimeWithin(time.vector, start, end, batch.live, rows);
      if (row < rows) failures.mismatches.push({ ...repeatedHourFinding(end), row });
    }
  };
}
