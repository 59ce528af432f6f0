/** Applies the table of date layouts to the values of a column, each of which is a whole timestamp. Strings are Latin-1. */

import { getOrCache } from "../../base/get-or-create.js";
import { DOTNET_DATE, hasNoYear, layoutOf, layoutsIn } from "./date-layouts.js";
import { findTime } from "./time-layouts.js";

const MAX_VALUE_BYTES = 80;
/** Up to two names, a number and a time of day. It rules out most text before the table is compiled. */
const MAY_BE_TIME =
  /^\[?(?:[A-Za-z\x80-\xff]{3,18}\.?,?[-/ ]){0,2}[ \d](?:.*[-,:@_T ](?:\d\d?:\d\d(?!\d)|\d\d[.-]\d\d[.-]\d\d(?!\d))|\d{7}[-T: ]\d{6}(?!\d))/;
/** An offset after the number only records the zone of the writer. */
const DOTNET = /^\/Date\(\d{1,15}(?:[+-]\d{4})?\)\/$/;
const DATE_ALONE = /^(?:\d\d?([-/])(?:\d\d?|[A-Z][a-z]{2})\1\d{4}|\d{4}\/\d\d?\/\d\d?|[A-Z][a-z]{2,8} \d\d?, \d{4})$/;
const MIDNIGHT = { text: " 0:00", layout: " %H:%M%z" };

/** What may surround a timestamp: brackets, a weekday, and the name of a zone that follows its offset or that `tz(…)` handles. */
const BEFORE = /^\[?(?:(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)[a-z]*,? )?$/;
const AFTER = /^(?: \(.*\)| [A-Z]\w+\/[\w/]+)?\]?$/;
/** A timestamp starts within this many bytes of its value. */
export const VALUE_REACH = "[Wednesday, ".length + 1;

/** By the shape of a value. The table tests no digits but the first two. */
const knownLayouts = new Map<string, readonly string[]>();
const MAX_KNOWN = 1024;

/** Returns the layouts that a value may have, of which the earlier are better. Those without a year need `mayLackYear`. */
export function layoutsOfValue(text: string, mayLackYear = false): readonly string[] {
  if (text.length > MAX_VALUE_BYTES) return [];
  if (DOTNET.test(text)) return [DOTNET_DATE];
  const isDate = DATE_ALONE.test(text);
  if (!isDate && !MAY_BE_TIME.test(text)) return [];
  const shape = text.slice(0, 3) + text.slice(3).replace(/\d/g, "0");
  const layouts = getOrCache(knownLayouts, MAX_KNOWN, shape, () =>
    isDate
      ? layoutsIn([text + MIDNIGHT.text]).flatMap((layout) =>
          layout.endsWith(MIDNIGHT.layout) ? layout.slice(0, -MIDNIGHT.layout.length) : [],
        )
      : layoutsIn([text]),
  );
  return mayLackYear ? layouts : layouts.filter((layout) => !hasNoYear(layout));
}

/** Returns Unix microseconds, or undefined unless the whole value has this layout. `month` is as for {@link layoutOf}. */
export function readValue(layout: string, text: string, month?: string): bigint | undefined {
  const time = findTime(layoutOf(layout, month), text, VALUE_REACH);
  if (time === undefined || layout === DOTNET_DATE) return DOTNET.test(text) ? time?.micros : undefined;
  const isWhole = BEFORE.test(text.slice(0, time.start)) && AFTER.test(text.slice(time.start + time.length));
  return isWhole ? time.micros : undefined;
}

type DateOrder = "month-first" | "day-first" | "year-first";

/** Returns the order of a layout that the table also has in another order, or undefined if the layout has no such rival. */
export function orderOf(layout: string): DateOrder | undefined {
  if (/^%m[-/.]%d[-/.]%[yY]/.test(layout)) return "month-first";
  if (/^%d(?:[-/]%m[-/]%[yY]|\.%m\.%y)/.test(layout)) return "day-first";
  return /^%y[-/.]%m/.test(layout) ? "year-first" : undefined;
}
