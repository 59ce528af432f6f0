/** Which numbers of a long list occur more than once; `NaN` counts for none. A set of all of them takes five times the memory. */
export function repeatedNumbers(numbers: Float64Array): ReadonlySet<number> {
  const sorted = numbers.slice().sort();
  const repeated = new Set<number>();
  for (let index = 1; index < sorted.length; index += 1) {
    const number = sorted[index];
    if (number !== undefined && number === sorted[index - 1]) repeated.add(number);
  }
  return repeated;
}
