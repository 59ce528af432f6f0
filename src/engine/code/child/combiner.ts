/** Collects what `map` emits during one scan, and reduces the values of each key as they arrive. */

import { encodeValue, UnsupportedValue, ValueCopier } from "../value-codec.js";
import { KeyTable } from "./key-table.js";
import { canonicalKey } from "./keys.js";
import type { LoadedJob } from "./loaded-job.js";
import { ReduceCheck } from "./reduce-check.js";

/** A string key is stored as it is, and any other as its encoded text. */
const [STRING, ENCODED] = [0, 1];

export class Combiner {
  readonly #job: LoadedJob;
  readonly #check: ReduceCheck;
  readonly #copier = new ValueCopier();
  #keys = new KeyTable();
  /** By the number of the key. */
  #values: unknown[] = [];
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
    const number =
      typeof key === "string" ? this.#keys.numberOf(STRING, key) : this.#keys.numberOf(ENCODED, encodeValue(key));
    const values = this.#values;
    if (number === values.length) values.push(own);
    else values[number] = this.#job.reduce(values[number], own);
  };

  /** Counts a request as retained if values were copied since the last one, because a substring keeps its whole string alive. */
  noteInput(bytes: number): void {
    if (this.#copier.bytes > this.#notedBytes) this.#copier.bytes += bytes;
    this.#notedBytes = this.#copier.bytes;
  }

  isFull(maxBytes: number): boolean {
    return this.#keys.bytes + this.#copier.bytes > maxBytes;
  }

  /** Checks `reduce`, yields a line of `key, value` for each key, and empties the combiner. */
  *drain(): Iterable<string> {
    this.#check.run();
    let number = 0;
    for (const [tag, text] of this.#keys.keys()) {
      yield `${tag === STRING ? encodeValue(text) : text}\t${encodeValue(this.#values[number++])}\n`;
    }
    this.#keys = new KeyTable();
    this.#values = [];
    this.#copier.bytes = 0;
    this.#notedBytes = 0;
  }
}
