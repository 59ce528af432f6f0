/** Seeded draws from lists. */

import assert from "node:assert/strict";
import type { SeededRandom } from "../../../../src/base/seeded-random.js";

export function drawOne<Item>(random: SeededRandom, items: readonly Item[]): Item {
  const item = items[random.below(items.length)];
  assert(item !== undefined, "the list is empty");
  return item;
}

/** Draws without replacement, and refills the list when it is empty. A repeated item is named NAME-2, NAME-3 and so on. */
export function drawNamed<Item extends { readonly name: string }>(
  random: SeededRandom,
  items: readonly Item[],
  count: number,
): Item[] {
  const drawn: Item[] = [];
  for (let round = 1; drawn.length < count; round += 1) {
    let remaining = items;
    while (remaining.length > 0 && drawn.length < count) {
      const item = drawOne(random, remaining);
      remaining = remaining.filter((other) => other !== item);
      drawn.push(round === 1 ? item : { ...item, name: `${item.name}-${round}` });
    }
  }
  return drawn;
}
