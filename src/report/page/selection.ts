/** The reader's filters. They apply to the whole page and are stored in its URL. */

import type { Cube } from "../cube/cube.js";

export interface Selection {
  /** A half-open range of slots. */
  from: number;
  to: number;
  /** First digits of the selected statuses. Empty means all. */
  readonly classes: Set<number>;
  who: "" | "people" | "bots";
  /** A directory, or empty for all. */
  section: string;
  /** Lowercase text that row names must contain. */
  find: string;
}

export const isWhole = ({ from, to }: Selection, { slotCount }: Cube): boolean => from === 0 && to === slotCount;

export const isFiltered = (selection: Selection, cube: Cube): boolean =>
  !isWhole(selection, cube) || hasFilters(selection) || selection.find !== "";

/** Tests whether any filter other than time and text is active. */
export const hasFilters = ({ classes, who, section }: Selection): boolean =>
  classes.size > 0 || who !== "" || section !== "";

export function clearSelection(selection: Selection, cube: Cube): void {
  Object.assign(selection, { from: 0, to: cube.slotCount, who: "", section: "", find: "" });
  selection.classes.clear();
}

/** Reads a parameter such as `time=12-24`. Without a valid one, it returns all `count` slots. */
export function timeRangeOf(parts: URLSearchParams, count: number): Pick<Selection, "from" | "to"> {
  const [from = Number.NaN, to = Number.NaN] = (parts.get("time") ?? "").split("-").map(Number);
  const isRange = Number.isInteger(from) && Number.isInteger(to) && from >= 0 && from < to && to <= count;
  return isRange ? { from, to } : { from: 0, to: count };
}

export function selectionOf(address: string, cube: Cube): Selection {
  const parts = new URLSearchParams(address.replace(/^#/, ""));
  const who = parts.get("who");
  const section = parts.get("path") ?? "";
  return {
    ...timeRangeOf(parts, cube.slotCount),
    classes: new Set([...(parts.get("status") ?? "")].map(Number).filter((digit) => digit >= 1 && digit <= 5)),
    who: who === "people" || who === "bots" ? who : "",
    section: cube.sections.includes(section) ? section : "",
    find: (parts.get("find") ?? "").toLowerCase(),
  };
}

export function addressOf(selection: Selection, cube: Cube): string {
  const parts = new URLSearchParams();
  if (!isWhole(selection, cube)) parts.set("time", `${selection.from}-${selection.to}`);
  if (selection.classes.size > 0) parts.set("status", [...selection.classes].sort().join(""));
  if (selection.who !== "") parts.set("who", selection.who);
  if (selection.section !== "") parts.set("path", selection.section);
  if (selection.find !== "") parts.set("find", selection.find);
  return `#${parts}`;
}
