/** Returns a function that computes a value on its first call. Use it for constants that would slow down startup. */
export function lazy<Value extends object>(compute: () => Value): () => Value {
  let value: Value | undefined;
  return () => {
    value ??= compute();
    return value;
  };
}
