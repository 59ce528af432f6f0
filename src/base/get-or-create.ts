/**
 * Returns the value of a key in a `Map` or `WeakMap`, after creating and storing it if there is none. A value of undefined
 * counts as none. If `create` throws, nothing is stored.
 */
export function getOrCreate<Key, Value>(
  map: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown },
  key: Key,
  create: (key: Key) => NoInfer<Value>,
): Value {
  const known = map.get(key);
  if (known !== undefined) return known;
  const value = create(key);
  map.set(key, value);
  return value;
}

/** Like {@link getOrCreate}, for a cache that starts over once it has `maxSize` entries. */
export const getOrCache = <Key, Value>(
  cache: Map<Key, Value>,
  maxSize: number,
  key: Key,
  create: () => NoInfer<Value>,
): Value =>
  getOrCreate(cache, key, () => {
    if (cache.size >= maxSize) cache.clear();
    return create();
  });
