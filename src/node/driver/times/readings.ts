/** Describes how a plan reads a file, and which blocks of other readings are valid for it. */

import { digestOf } from "../../../base/digest.js";
import { getOrCreate } from "../../../base/get-or-create.js";
import type { MapPlan } from "../../../engine/plan.js";
import { fieldsReadBy, timeIdentityOf, timeSourceOf } from "../../../engine/plan-time.js";
import { onlyMasks } from "../../../job/masks.js";
import type { JobRequest } from "../../../job/request.js";
import { type Block, overlay } from "./blocks.js";
import type { ReadBlocks, Reading, Summary } from "./summary-codec.js";
import { isSameReading } from "./time-summaries.js";

/** By plan, and by masks and format. */
const readings = new WeakMap<MapPlan, Map<string, Reading>>();

export function readingOf(map: MapPlan, format: string, request: Pick<JobRequest, "format">): Reading {
  const masks = onlyMasks(request.format) ?? "";
  const ofPlan = getOrCreate(readings, map, () => new Map<string, Reading>());
  return getOrCreate(ofPlan, `${masks}\0${format}`, () => {
    const fields = fieldsReadBy(map, format);
    const time = timeSourceOf(fields, format);
    return {
      time: digestOf(JSON.stringify([masks, timeIdentityOf(format, time), time, map.isAdaptive === true])),
      rows: map.withUnparsed ? "all" : map.isAdaptive ? "strays" : "parsed",
      fields: fields.map((name) => digestOf(`${format}\0${name}`)),
    };
  });
}

/**
 * Returns the blocks whose counters a scan in this reading would reproduce. A block without malformed values also serves the
 * readings of fewer fields.
 */
export function countedBlocks(summary: Summary, reading: Reading): readonly Block[] {
  const own = summary.find((other) => isSameReading(other, reading));
  const isWider = (other: ReadBlocks): boolean =>
    other !== own &&
    other.rows === reading.rows &&
    other.rows !== "all" &&
    reading.fields.every((field) => other.fields.includes(field));
  return summary
    .filter(isWider)
    .map(({ blocks }) =>
      blocks.filter(({ malformedFields, dropped }) => malformedFields === 0 && dropped === undefined),
    )
    .reduce<readonly Block[]>(
      (all, blocks) => overlay(all, blocks),
      own?.blocks.filter(({ dropped }) => dropped !== "omitted") ?? [],
    );
}

/** Returns the blocks whose bounds cover every record. A line that did not parse can have a time in `records()`. */
export function timedBlocks(summary: Summary): readonly Block[] {
  const ofAllRows = summary.filter(({ rows }) => rows === "all").map(({ blocks }) => blocks);
  const others = summary
    .filter(({ rows }) => rows !== "all")
    .map(({ blocks }) => blocks.flatMap((block) => (block.unparsed === 0 ? { ...block, hasUndated: true } : [])));
  return [...ofAllRows, ...others].reduce<readonly Block[]>((all, blocks) => overlay(all, blocks), []);
}
