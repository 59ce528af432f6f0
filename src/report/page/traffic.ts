/** Derives the input of findings and changes from the cube. */

import { CHANGING, type Change, type FailingRoute, type Totals, type Traffic } from "../verdict/findings.js";
import type { Periods, SlotRange } from "../verdict/periods.js";
import { addSums, type CubeSums, quantile } from "./sums.js";

const P95 = 0.95;

export function trafficOf(sums: CubeSums, periods: Periods | undefined): Traffic {
  const { cube, selection } = sums;
  const range: SlotRange = periods?.now ?? [selection.from, selection.to];
  const [total, timed] = [sums.bySlot("total"), sums.bySlot("route")];
  const totalsOf = (slots: SlotRange): Totals => {
    const { times } = addSums(timed, slots);
    return { ...addSums(total, slots), ...(times.length === 0 ? {} : { p95Seconds: quantile(times, P95) }) };
  };
  return {
    grid: cube,
    period: periods?.subject,
    now: totalsOf(range),
    before: periods === undefined ? undefined : totalsOf(periods.before),
    routes: failingRoutes(sums, range),
    lines: cube.lines,
    unparsed: cube.unparsed,
  };
}

function failingRoutes(sums: CubeSums, range: SlotRange): readonly FailingRoute[] {
  const { names } = sums.cells("route");
  const errors = new Map<number, Map<number, number>>();
  sums.forEachCell("route", (cell, cells) => {
    const [slot, member] = [cells.slots[cell] ?? 0, cells.members[cell] ?? 0];
    if ((cells.kinds[cell] ?? 0) >> 1 !== 5 || slot < range[0] || slot >= range[1]) return;
    const ofMember = errors.get(member) ?? new Map<number, number>();
    errors.set(member, ofMember);
    ofMember.set(slot, (ofMember.get(slot) ?? 0) + (cells.hits[cell] ?? 0));
  });
  const found = errors.size === 0 ? [] : sums.byMember("route", range);
  return names.flatMap((name, index) => {
    const [route, slots] = [found[index], errors.get(index)];
    return route === undefined || slots === undefined ? [] : [{ ...route, name, errors: slots }];
  });
}

/** Returns each member's request count in both compared periods. */
export const memberChanges = (sums: CubeSums, { now, before }: Periods): readonly Change[] =>
  CHANGING.flatMap(({ table, panel, what }) => {
    const { names } = sums.cells(table);
    const [current, earlier] = [sums.byMember(table, now), sums.byMember(table, before)];
    return names.map((name, index) => {
      return { panel, what, name, now: current[index]?.hits ?? 0, before: earlier[index]?.hits ?? 0 };
    });
  });
