/** Counts the side-table rows of each group, in a hash table of 2^`bits` slots {u32 group row, u32 count} that is never full. */

@inline
function slotOf(slots: usize, bits: u32, group: u32): usize {
  let index = u32((u64(group) * 0x9e3779b97f4a7c15) >> u64(64 - bits));
  for (let known = load<u32>(slots + (index << 3)); known != group && known != 0; known = load<u32>(slots + (index << 3))) {
    index = (index + 1) & ((1 << bits) - 1);
  }
  return slots + (index << 3);
}

/** Adds the entries in [from, end), which `linkEntries` wrote. */
export function countLinkedEntries(slots: usize, bits: u32, from: usize, end: usize): void {
  for (let entry = from; entry < end; entry += 16) {
    const group = load<u32>(entry, 12);
    const slot = slotOf(slots, bits, group);
    store<u32>(slot, group);
    store<u32>(slot, load<u32>(slot, 4) + u32(group != 0), 4);
  }
}

export function sideCountOf(slots: usize, bits: u32, group: u32): u32 {
  return load<u32>(slotOf(slots, bits, group), 4);
}

/** Writes the counts of the `count` group rows whose addresses are at `rows`. */
export function readSideCounts(slots: usize, bits: u32, rows: usize, count: u32, values: usize, nulls: usize): void {
  for (let at: u32 = 0; at < count; at++) {
    store<u64>(values + (at << 3), sideCountOf(slots, bits, load<u32>(rows + (at << 2))));
    store<u8>(nulls + at, 0);
  }
}
