/** Returns the result of a synchronous function, or `fallback` if it throws. For failures whose cause does not matter. */
export function orElse<Value>(read: () => Value, fallback: Value): Value {
  try {
    return read();
  } catch {
    return fallback;
  }
}

/** Calls a synchronous function, and returns false if it throws. */
export function succeeds(act: () => unknown): boolean {
  return orElse(() => {
    act();
    return true;
  }, false);
}
