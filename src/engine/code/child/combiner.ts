/** Collects what `map` emits during one scan, and reduces the values of each key as they arrive. */

import { encodeValue, UnsupportedValue, ValueCopier } from "../value-codec.js";
import { canonicalKey } from "./keys.js";
import type { LoadedJob } from "./loaded-job.js";
import { ReduceCheck } from "./reduce-check.js";

/** Approximate heap size of a key, without its text. */
const KEY_BYTES = 100;

export class Combiner {
  readonly #job: LoadedJob;
  readonly #check: ReduceCheck;
  readonly #copier = new ValueCopier();
  readonly #byKey = new Map<unknown, { value: unknown }>();
  /** For array keys, by their encoded text. */
  readonly #byText = new Map<unknown, { value: unknown }>();
  #notedBytes = 0;

  constructor(job: LoadedJob) {
    this.#job = job;
    this.#check = new ReduceCheck(job);
  }

  readonly emit = (emitted: unknown, value: unknown): void => {
    const key = typeof emitted === "string" ? emitted : canonicalKey(emitted);
    if (value === undefined)
      throw new UnsupportedValue("emit needs a value, but got undefined; emit null for no value");
    // `reduce` may modify its arguments, and `map` may emit one object several times.
    const own = typeof value === "number" ? value : this.#copier.copy(value);
    if (this.#check.wantsSamples) this.#check.sample(key, own);
    const isArray = typeof key === "object" && key !== null;
    const entries = isArray ? this.#byText : this.#byKey;
    const name = isArray ? encodeValue(key) : key;
    const entry = entries.get(name);
    if (entry !== undefined) entry.value = this.#job.reduce(entry.value, own);
    else {
      entries.set(name, { value: own });
      this.#copier.bytes += KEY_BYTES + (typeof name === "string" ? name.length : 0);
    }
  };

  /** Counts a request as retained if anything was stored since the last one, because a substring keeps its whole string alive. */
  noteInput(bytes: number): void {
    if (this.#copier.bytes > this.#notedBytes) this.#copier.bytes += bytes;
    this.#notedBytes = this.#copier.bytes;
  }

  isFull(maxBytes: number): boolean {
    return this.#copier.bytes > maxBytes;
  }

  /** Checks `reduce`, yields a line of `key, value` for each key, and empties the combiner. */
  *drain(): Iterable<string> {
    this.#check.run();
    for (const [key, { value }] of this.#byKey) yield `${encodeValue(key)}\t${encodeValue(value)}\n`;
    for (const [text, { value }] of this.#byText) yield `${text}\t${encodeValue(value)}\n`;
    this.#byKey.clear();
    this.#byText.clear();
    this.#copier.bytes = 0;
    this.#notedBytes = 0;
  }
}
