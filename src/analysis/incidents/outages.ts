/** Gives one form to the machines and logs that are silent, and to those that were. */

import { fieldTerm, visibleTerm } from "../../engine/front/search.js";
import type { SilentOrigin } from "../anomaly/silence.js";
import type { Spread } from "../series/baseline.js";
import { type LogFile, machineOf, valueSql } from "../series/dimensions.js";
import type { Histogram } from "../series/find-onset.js";
import { endOf, type Timeline } from "../series/timeline.js";
import type { TimeWindow } from "../series/why-model.js";
import type { Detection } from "./detect-incidents.js";

export interface Outage extends TimeWindow, Pick<SilentOrigin, "share" | "condition"> {
  readonly isOngoing: boolean;
  /** `node`, `host`, `directory` or `file`. */
  readonly field: string;
  readonly value: string;
  readonly isMachine: boolean;
  /** The machine whose last records may show the cause, if it is known. */
  readonly node: string | undefined;
  /** Set while it is silent. */
  readonly origin?: SilentOrigin;
  /** Search text for its records. */
  readonly search: string;
  /** Records per minute. */
  readonly expected: Spread;
  readonly histogram: Histogram;
}

export function outagesOf(
  { silent, gaps }: Detection,
  files: readonly LogFile[],
  timeline: Timeline,
): readonly Outage[] {
  const machine = machineOf(files);
  const ongoing = silent.map((origin): Outage => {
    const { lastMs: fromMs, share, condition, expected, histogram } = origin;
    const node = origin.field === "node" ? origin.value : origin.machine;
    const { field, value } = node === undefined ? origin : { field: "node", value: node };
    return {
      ...{
        fromMs,
        untilMs: endOf(timeline),
        isOngoing: true,
        field,
        value,
        share,
        condition,
        expected,
        histogram,
        origin,
      },
      isMachine: field === "node" || field === "host",
      node,
      search: (node && machine?.search(node)) ?? searchOf(origin),
    };
  });
  const past = gaps.map(
    ({ dimension, value, usualPerMinute: typical, records, ...gap }): Outage => ({
      ...gap,
      isOngoing: false,
      field: dimension.field,
      value,
      isMachine: true,
      node: dimension.field === "node" ? value : undefined,
      search: dimension.search(value),
      condition: valueSql({ dimension, value }),
      expected: { low: typical, typical, high: typical },
      histogram: { startMs: timeline.startMs, stepMs: timeline.stepMs, matches: records },
    }),
  );
  const distinct = ongoing.filter(({ value }, index) => ongoing.findIndex((other) => other.value === value) === index);
  return [...distinct, ...past.sort((left, right) => right.fromMs - left.fromMs)];
}

/** A directory or a file is represented by the file with its last record. */
function searchOf({ field, value, lastFile: part }: SilentOrigin): string {
  if (field === "host") return visibleTerm(value);
  return [fieldTerm("_file", part.file), ...(part.node === null ? [] : [fieldTerm("_node", part.node)])].join(" ");
}
