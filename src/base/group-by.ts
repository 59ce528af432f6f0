export type Group<Item> = readonly [Item, ...Item[]];

/** Like `Map.groupBy`, which Node 20 lacks. Groups and their items are in the order of the input. */
export function groupBy<Item, Key>(
  items: Iterable<Item>,
  keyOf: (item: Item, index: number) => Key,
): Map<Key, [Item, ...Item[]]> {
  const groups = new Map<Key, [Item, ...Item[]]>();
  let index = 0;
  for (const item of items) {
    const key = keyOf(item, index++);
    if (groups.get(key)?.push(item) === undefined) groups.set(key, [item]);
  }
  return groups;
}

/** Like {@link groupBy}, but returns the groups without their keys. */
export function groupsOf<Item>(items: Iterable<Item>, keyOf: (item: Item, index: number) => unknown): Group<Item>[] {
  return [...groupBy(items, keyOf).values()];
}

/** Returns the largest group of items with the same key, and the earliest in a tie. */
export const mostCommon = <Item>(items: Iterable<Item>, keyOf: (item: Item) => unknown): readonly Item[] =>
  groupsOf(items, keyOf).sort((left, right) => right.length - left.length)[0] ?? [];
