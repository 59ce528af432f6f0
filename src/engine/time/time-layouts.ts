/** Parses single timestamps with the kernels of assembly/time-layouts.ts. Strings are Latin-1. */

import type { Batch } from "../batches/batch.js";
import { withText } from "../batches/scratch.js";
import { TIME_READING } from "../kernels/kernel-constants.js";
import { TIME_LAYOUT } from "../kernels/layout.js";
import { fromLogZone, logZoneName } from "./log-zone.js";
import { patternBytes } from "./strptime.js";
import type { TimeLayout } from "./time-layout.js";

export interface ParsedTime {
  /** Unix microseconds. */
  readonly micros: bigint;
  /** The offset of the timestamp in its text. */
  readonly start: number;
  readonly length: number;
}

const NO_TIME = -(2n ** 63n);

/** Parses the timestamp at the start of a text. Returns undefined if there is none. */
export const parseTime = (layout: TimeLayout, text: string): ParsedTime | undefined => readTime(layout, text, -1);

/** Returns the first timestamp that starts a word within `reach` characters. */
export const findTime = (layout: TimeLayout, text: string, reach: number): ParsedTime | undefined =>
  readTime(layout, text, text.slice(0, reach).length);

function readTime(layout: TimeLayout, text: string, reach: number): ParsedTime | undefined {
  return withText(text, TIME_READING.sizeBytes, (scratch, start, end) => {
    const { code, parameter } = scratch.cached(TIME_LAYOUT, JSON.stringify(layout), () =>
      layoutArguments(scratch.row, layout),
    );
    const reading = end + 1;
    const micros = scratch.call.readTime(start, end, code, parameter, reach, logZoneName(), reading);
    if (micros === NO_TIME) return undefined;
    const field = (offset: number): number => scratch.memory.view.getUint32(reading + offset, true);
    return {
      micros: field(TIME_READING.isLocal) === 0 ? micros : fromLogZone(micros),
      start: field(TIME_READING.start),
      length: field(TIME_READING.length),
    };
  });
}

/** Encodes a time layout as kernel arguments. */
export function layoutArguments(
  batch: Batch,
  layout: TimeLayout,
): { readonly code: number; readonly parameter: bigint } {
  if (typeof layout === "string") return { code: TIME_LAYOUT[layout], parameter: 0n };
  if ("strptime" in layout) {
    const pattern = batch.storeBytes(patternBytes(layout.strptime));
    return { code: TIME_LAYOUT.written, parameter: (BigInt(layout.lastMonth ?? 0) << 32n) | BigInt(pattern) };
  }
  if ("syslog" in layout) return { code: TIME_LAYOUT.syslog, parameter: BigInt(layout.syslog.lastMonth) };
  return { code: TIME_LAYOUT.epoch, parameter: BigInt(layout.epoch) };
}
