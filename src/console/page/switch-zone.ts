/** Keeps the meaning of a time range when its zone changes. */

/** `all`, `now` and an age such as `1h` or `now-1h` mean the same in every zone, and keep moving. */
const RELATIVE = /^(?:all|now|(?:now *)?[-+]? *\d[\d.]* *[a-z][a-z\d ]*)$/i;

/**
 * Returns a bound that means the same in every zone. `resolvedMs` is its instant in the current zone, or NaN if that is
 * unknown. An open bound stays open.
 */
export function zonelessBound(text: string | undefined, resolvedMs: number): string | undefined {
  if (text === undefined || RELATIVE.test(text) || Number.isNaN(resolvedMs)) return text;
  return new Date(resolvedMs).toISOString().replace(".000", "");
}
