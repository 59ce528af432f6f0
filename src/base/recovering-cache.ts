/**
 * A cache that also finds an evicted value until the garbage collector takes it. That never happens within the synchronous run that
 * evicted it, so a loop over more values than the cache holds builds each of them once.
 */

import { Cache, type CacheOptions } from "./cache.js";

export class RecoveringCache<Key, Value extends object> extends Cache<Key, Value> {
  readonly #evicted: Map<Key, WeakRef<Value>>;

  constructor(options: Omit<CacheOptions<Key, Value>, "onEvicted">) {
    const evicted = new Map<Key, WeakRef<Value>>();
    const collected = new FinalizationRegistry<Key>((key) => {
      if (evicted.get(key)?.deref() === undefined) evicted.delete(key);
    });
    super({
      ...options,
      onEvicted(key, value) {
        if (evicted.get(key)?.deref() === value) return;
        evicted.set(key, new WeakRef(value));
        collected.register(value, key);
      },
    });
    this.#evicted = evicted;
  }

  override get(key: Key): Value | undefined {
    return super.get(key) ?? this.#evicted.get(key)?.deref();
  }

  override clear(): void {
    super.clear();
    this.#evicted.clear();
  }
}
