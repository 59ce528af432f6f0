/**
 * Numbers distinct strings in order of arrival. Unlike a Map, it keeps their characters outside the heap. That spares the garbage
 * collector, and a key that is a substring does not keep its whole batch alive.
 */

const INITIAL_SLOTS = 1024;
const FNV_PRIME = 0x0100_0193;
/** Per key: its slots at the average load, its offset and its value. */
const KEY_BYTES = 40;

export class KeyTable {
  /** Keys from logs must not be able to force collisions. */
  readonly #seed = (Math.random() * 2 ** 32) | 0;
  /** Open addressing. A slot is a hash and the key's number plus 1, or 0 if it is free. */
  #slots = new Int32Array(2 * INITIAL_SLOTS);
  /** Each key's tag and UTF-16 code units. */
  #units = new Uint16Array(16 * INITIAL_SLOTS);
  /** Key `n` is between the offsets `n` and `n + 1`. */
  readonly #offsets = [0];

  get bytes(): number {
    return this.#offsets.length * KEY_BYTES + 2 * this.#end;
  }

  get #end(): number {
    return this.#offsets[this.#offsets.length - 1] ?? 0;
  }

  /** Returns the key's number, and adds the key if it is new. Equal strings with different tags are different keys. */
  numberOf(tag: number, text: string): number {
    const start = this.#end;
    const length = 1 + text.length;
    if (start + length > this.#units.length) this.#growUnits(start + length);
    // The key is written after the last one, where it stays if it is new.
    const units = this.#units;
    let hash = this.#seed;
    units[start] = tag;
    for (let index = 1; index < length; index += 1) {
      const unit = text.charCodeAt(index - 1);
      units[start + index] = unit;
      hash = Math.imul(hash ^ unit, FNV_PRIME);
    }
    hash ^= hash >>> 15;
    const slots = this.#slots;
    const mask = slots.length - 2;
    let slot = (hash << 1) & mask;
    for (; slots[slot + 1] !== 0; slot = (slot + 2) & mask) {
      const number = (slots[slot + 1] ?? 0) - 1;
      if (slots[slot] === hash && this.#isEqual(number, start, length)) return number;
    }
    const count = this.#offsets.push(start + length) - 1;
    slots[slot] = hash;
    slots[slot + 1] = count;
    if (4 * count > slots.length) this.#growSlots();
    return count - 1;
  }

  /** Yields the tag and text of each key, in the order of their numbers. */
  *keys(): Iterable<readonly [number, string]> {
    const bytes = Buffer.from(this.#units.buffer);
    for (let number = 1; number < this.#offsets.length; number += 1) {
      const start = this.#offsets[number - 1] ?? 0;
      yield [this.#units[start] ?? 0, bytes.toString("utf16le", 2 * (start + 1), 2 * (this.#offsets[number] ?? 0))];
    }
  }

  #isEqual(number: number, start: number, length: number): boolean {
    const units = this.#units;
    const other = this.#offsets[number] ?? 0;
    if (this.#offsets[number + 1] !== other + length) return false;
    for (let index = 0; index < length; index += 1) if (units[other + index] !== units[start + index]) return false;
    return true;
  }

  #growUnits(minLength: number): void {
    const units = new Uint16Array(2 * minLength);
    units.set(this.#units);
    this.#units = units;
  }

  #growSlots(): void {
    const old = this.#slots;
    const slots = new Int32Array(2 * old.length);
    const mask = slots.length - 2;
    for (let from = 0; from < old.length; from += 2) {
      const hash = old[from] ?? 0;
      if (old[from + 1] === 0) continue;
      let slot = (hash << 1) & mask;
      while (slots[slot + 1] !== 0) slot = (slot + 2) & mask;
      slots[slot] = hash;
      slots[slot + 1] = old[from + 1] ?? 0;
    }
    this.#slots = slots;
  }
}
