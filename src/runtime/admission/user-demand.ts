/** Counts the recent requests of each user, so that one who floods a queue waits for the others. */

/** All counts are halved at this interval. */
const HALF_LIFE_MS = 10_000;
/** A user is forgotten below this count. */
const MIN_COUNT = 0.25;
/** A user floods with this many times the requests of another. Chance rarely causes that among equal users. */
const FLOOD_FACTOR = 3;

export class UserDemand {
  readonly #counts = new Map<string, number>();
  #halvedAtMs = Number.NEGATIVE_INFINITY;
  #highest = 0;

  add(user: string, nowMs: number): void {
    if (nowMs - this.#halvedAtMs >= HALF_LIFE_MS) this.#decay(nowMs);
    const count = (this.#counts.get(user) ?? 0) + 1;
    this.#counts.set(user, count);
    this.#highest = Math.max(this.#highest, count);
  }

  /** Whether another user has recently sent far more requests. */
  isLight(user: string): boolean {
    return FLOOD_FACTOR * Math.max(1, this.#counts.get(user) ?? 0) <= this.#highest;
  }

  #decay(nowMs: number): void {
    const factor = 0.5 ** ((nowMs - this.#halvedAtMs) / HALF_LIFE_MS);
    this.#halvedAtMs = nowMs;
    this.#highest *= factor;
    for (const [user, count] of this.#counts) {
      if (count * factor < MIN_COUNT) this.#counts.delete(user);
      else this.#counts.set(user, count * factor);
    }
  }
}
