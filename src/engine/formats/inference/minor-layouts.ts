/** Finds the layouts of the timestamps that share a key with standard ones, which show the order of day and month. */

import { DAY_MS } from "../../../base/time-units.js";
import { layoutsOfValue, orderOf, readValue } from "../../time/date-values.js";
import { timeOfText } from "../canonical/times.js";
import type { Roles } from "../model/pick.js";

/** Swapping the day and the month moves a date by more than twice as much. */
const NEAR_MS = 13 * DAY_MS;

/** Returns undefined unless exactly one reading, of up to two layouts, puts every other timestamp near a standard one. */
export function minorLayouts(values: readonly string[]): Pick<Roles, "layout" | "otherLayout"> | undefined {
  const times = values.flatMap((value) => timeOfText(value) ?? []);
  const others = values.filter((value) => timeOfText(value) === null && layoutsOfValue(value).length > 0);
  const isNear = (micros: bigint | undefined): boolean =>
    micros !== undefined && times.some((time) => Math.abs(Number(time - micros)) / 1000 < NEAR_MS);
  const [first = [], second = first] = ["month-first", "day-first"]
    .map((order) =>
      others.flatMap((value) => {
        const layouts = layoutsOfValue(value).filter((one) => (orderOf(one) ?? order) === order);
        return layouts.find((one) => isNear(readValue(one, value))) ?? [];
      }),
    )
    .filter(({ length }) => length === others.length);
  // A layout also matches the start of a longer timestamp, so one with AM or PM comes first.
  const [layout, otherLayout, third] = [...new Set(first)].sort(
    (left, right) => Number(right.includes("%p")) - Number(left.includes("%p")) || right.length - left.length,
  );
  if (layout === undefined || third !== undefined || first.join() !== second.join()) return undefined;
  return { layout, ...(otherLayout !== undefined && { otherLayout }) };
}
