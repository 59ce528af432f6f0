/**
 * Lifeguard's local health multiplier (Dadgar, Phillips, Currey, 2018). A slow or poorly connected node tends to
 * suspect healthy peers, so it extends its timeouts as its own probes fail.
 */

const MAX_SCORE = 8;

export class Awareness {
  #score = 0;

  /** Records a failed probe, a refuted suspicion or event loop lag. */
  worse(): void {
    this.#score = Math.min(MAX_SCORE, this.#score + 1);
  }

  /** Records a successful probe. */
  better(): void {
    this.#score = Math.max(0, this.#score - 1);
  }

  /** Multiplier for the probe interval and timeout, from 1 (healthy) to 9. */
  get factor(): number {
    return this.#score + 1;
  }
}
