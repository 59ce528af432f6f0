/**
 * Gives the panels of a dashboard identities that survive edits. A panel is identified by its `id`, or else by its title, so
 * only a panel that was renamed or shares its title needs to store one.
 */

import { isSameValue } from "../../base/three-way-merge.js";
import type { Panel } from "../../job/dashboard.js";

export type IdentifiedPanel = Panel & { readonly id: string };

/** Tests for a panel that was edited as text and has no `id`, from the most to the least certain. */
const LIKENESSES: readonly ((panel: Panel, earlier: Panel) => boolean)[] = [
  (panel, earlier) => isSameValue({ ...panel, id: "" }, { ...earlier, id: "" }),
  (panel, earlier) => panel.title === earlier.title && isSameQuery(panel, earlier),
  (panel, earlier) => panel.title === earlier.title,
  isSameQuery,
];

function isSameQuery(left: Panel, right: Panel): boolean {
  return (["text", "sql", "search", "by"] as const).every((key) => left[key] === right[key]);
}

/**
 * Returns the panels with distinct IDs. A panel without one continues the panel of `earlier` that it resembles. Otherwise,
 * it gets an ID that is neither in `earlier` nor in `reserved`.
 */
export function identified(
  panels: readonly Panel[],
  earlier: readonly IdentifiedPanel[] = [],
  reserved: readonly IdentifiedPanel[] = [],
): readonly IdentifiedPanel[] {
  // A panel that was copied as text has the ID of its original.
  const ids = panels.map(({ id }, index) => (panels.findIndex((other) => other.id === id) === index ? id : undefined));
  for (const isLike of LIKENESSES) {
    for (const [index, panel] of panels.entries()) {
      ids[index] ??= earlier.find((old) => !ids.includes(old.id) && isLike(panel, old))?.id;
    }
  }
  const used = new Set([...ids, ...[...earlier, ...reserved].map(({ id }) => id)]);
  return panels.map((panel, index) => {
    let id = ids[index];
    for (let number = 1; id === undefined; number++) {
      const candidate = number === 1 ? panel.title : `${panel.title} (${number})`;
      if (!used.has(candidate)) id = candidate;
    }
    used.add(id);
    return { ...panel, id };
  });
}

/** Removes each ID that the title implies. */
export const withoutImpliedIds = (panels: readonly IdentifiedPanel[]): readonly Panel[] =>
  panels.map(({ id, ...panel }) => {
    const isImplied = id === panel.title && panels.filter(({ title }) => title === id).length === 1;
    return isImplied ? panel : { ...panel, id };
  });
