/** The timeline of errors, warnings and other lines. */

import type { AnswerRow } from "../answer-rows.js";
import type { Panel, PanelRow } from "../report-model.js";
import { DAY, type SlotGrid } from "../time-slots.js";
import { wallTimeText } from "../verdict/times.js";
import { countLevels } from "./level-classes.js";
import type { LogCells } from "./log-cells.js";

/** Possible row widths in seconds. Each is a multiple of the previous one. */
const WIDTHS = [60, 300, 900, 3600, DAY / 4, DAY, 7 * DAY, 28 * DAY, 364 * DAY] as const;
/** The number of intervals that fit in a terminal, and on a page. */
export const MAX_BARS = { text: 40, page: 180 } as const;
/** The first Monday of 1970. */
const FIRST_MONDAY = 4 * DAY;

export interface LevelBars extends Pick<LogCells, "start" | "width"> {
  readonly labels: readonly string[];
  /** Maps a time in seconds to its interval. */
  readonly placeOf: (seconds: number) => number;
}

export function levelBars(grid: SlotGrid, maxBars: number): LevelBars {
  const span = grid.slotCount * grid.slotSeconds;
  const width = WIDTHS.find((seconds) => seconds >= grid.slotSeconds && span / seconds <= maxBars) ?? 364 * DAY;
  const first = Math.floor((grid.start - FIRST_MONDAY) / width);
  const placeOf = (seconds: number): number => Math.floor((seconds - FIRST_MONDAY) / width) - first;
  const labels = Array.from({ length: placeOf(grid.lastTime) + 1 }, (_, index) =>
    wallTimeText(FIRST_MONDAY + (first + index) * width).slice(0, width < DAY ? 16 : 10),
  );
  return { labels, start: FIRST_MONDAY + first * width, width, placeOf };
}

/** `rows` are `slot, level, hits`, where a slot is a timestamp. */
export function levelsPanel(rows: readonly AnswerRow[], { labels, placeOf }: LevelBars, records: number): Panel {
  const found = countLevels(
    rows.filter((row) => row.time("slot") !== null),
    (row) => placeOf(Number(row.time("slot") ?? 0n) / 1_000_000),
  );
  const listed = labels.map((label, index): PanelRow => {
    const counts = found.get(index) ?? { hits: 0, errors: 0, warnings: 0 };
    return { label, share: records === 0 ? 0 : counts.hits / records, ...counts };
  });
  return { id: "levels", title: "Messages over time", kind: "timeline", rows: listed, distinct: listed.length };
}
