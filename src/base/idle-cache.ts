/** A cache that drops what has not been used for a while, so that an idle process holds nothing. */

interface Timers {
  nowMs(): number;
  setTimer(delayMs: number, fire: () => void): () => void;
}

interface Limits<Value> {
  readonly idleMs: number;
  /** Beyond this total, the least recently used values are dropped early. The newest one always stays. */
  readonly maxBytes: number;
  readonly bytesOf: (value: Value) => number;
}

export class IdleCache<Value> {
  readonly #clock: Timers;
  readonly #limits: Limits<Value>;
  /** Least recently used first. */
  readonly #entries = new Map<string, { readonly value: Value; readonly bytes: number; usedMs: number }>();
  #bytes = 0;
  #isSweepDue = false;

  constructor(clock: Timers, limits: Limits<Value>) {
    this.#clock = clock;
    this.#limits = limits;
  }

  get(key: string): Value | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    entry.usedMs = this.#clock.nowMs();
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    return entry.value;
  }

  set(key: string, value: Value): void {
    this.#delete(key);
    const bytes = this.#limits.bytesOf(value);
    this.#entries.set(key, { value, bytes, usedMs: this.#clock.nowMs() });
    this.#bytes += bytes;
    this.#sweep();
  }

  #delete(key: string): void {
    this.#bytes -= this.#entries.get(key)?.bytes ?? 0;
    this.#entries.delete(key);
  }

  #sweep(): void {
    const { idleMs, maxBytes } = this.#limits;
    for (const [key, { usedMs }] of this.#entries) {
      const isFull = this.#bytes > maxBytes && this.#entries.size > 1;
      if (!isFull && this.#clock.nowMs() - usedMs < idleMs) break;
      this.#delete(key);
    }
    if (this.#isSweepDue || this.#entries.size === 0) return;
    this.#isSweepDue = true;
    this.#clock.setTimer(idleMs / 2, () => {
      this.#isSweepDue = false;
      this.#sweep();
    });
  }
}
