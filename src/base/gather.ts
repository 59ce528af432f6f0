/** Starts `work` on all items at once, and calls `done` with their outcomes in order. Each may end synchronously. */
export function gather<Item, Outcome>(
  items: readonly Item[],
  work: (item: Item, done: (outcome: Outcome) => void) => void,
  done: (outcomes: readonly Outcome[]) => void,
): void {
  const outcomes: Outcome[] = [];
  let pending = items.length;
  if (pending === 0) done(outcomes);
  for (const [index, item] of items.entries()) {
    work(item, (outcome) => {
      outcomes[index] = outcome;
      pending -= 1;
      if (pending === 0) done(outcomes);
    });
  }
}
