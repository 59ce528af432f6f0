/** Recognizes the English abbreviations of months and weekdays. */

/** Lists of little-endian words that end with 0. */
export const MONTHS = memory.data<u32>([
  0x6e614a, 0x626546, 0x72614d, 0x727041, 0x79614d, 0x6e754a, 0x6c754a, 0x677541, 0x706553, 0x74634f, 0x766f4e, 0x636544, 0,
]);
export const WEEKDAYS = memory.data<u32>([0x6e6f4d, 0x657554, 0x646557, 0x756854, 0x697246, 0x746153, 0x6e7553, 0]);

/** Whether the three bytes at `at` are one of `names`. */
export function isDateName(at: usize, names: usize): bool {
  const triple = load<u32>(at) & 0xffffff;
  for (let name = names; load<u32>(name) != 0; name += 4) if (load<u32>(name) == triple) return true;
  return false;
}
