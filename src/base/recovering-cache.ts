/**
 * A cache that also finds an evicted value until the garbage collector takes it. That never happens within the synchronous run that
 * evicted it, so a loop over more values than the cache holds builds each of them once.
 */

import { Cache, type CacheOptions } from "./cache.js";
import { getOrCreate } from "./get-or-create.js";

/** While {@link withTransientValues} runs: the values that it has stored, by cache. */
let transient: Map<object, Map<unknown, object>> | undefined;

/**
 * Calls `use`, and forgets the values that it stores in these caches when it returns. A long synchronous run that needs each value
 * only once would otherwise retain all of them.
 */
export function withTransientValues<Result>(use: () => Result): Result {
  const outer = transient;
  transient = new Map();
  try {
    return use();
  } finally {
    transient = outer;
  }
}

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
    if (transient !== undefined) return super.get(key) ?? (transient.get(this)?.get(key) as Value | undefined);
    return super.get(key) ?? this.#evicted.get(key)?.deref();
  }

  override set(key: Key, value: Value): void {
    if (transient === undefined) super.set(key, value);
    else getOrCreate(transient, this, () => new Map()).set(key, value);
  }

  override clear(): void {
    super.clear();
    this.#evicted.clear();
  }
}
