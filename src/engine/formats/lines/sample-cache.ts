/**
 * Caches for what is known about a sample and its lines. A long-lived `WeakMap` would keep its values until a full garbage
 * collection, and with them the samples of thousands of files. So each detection starts with new maps.
 */

const caches: { entries: WeakMap<object, unknown> }[] = [];

/** Call it once per module. The cache may lose its entries at any time. */
export function sampleCache<Key extends object, Value>(): { readonly entries: WeakMap<Key, Value> } {
  const cache = { entries: new WeakMap<Key, Value>() };
  caches.push(cache);
  return cache;
}

export function clearSampleCaches(): void {
  for (const cache of caches) cache.entries = new WeakMap();
}
