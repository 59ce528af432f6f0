/** The time during which some work is wanted. Its end cancels the work's timers and calls, and silences their callbacks. */
export class Lifetime {
  /** Undefined after the end. */
  #cancels: (() => void)[] | undefined = [];

  /** It ends with its `parent` at the latest. */
  constructor(parent?: Lifetime) {
    parent?.own(this.end);
  }

  get isOver(): boolean {
    return this.#cancels === undefined;
  }

  readonly end = (): void => {
    const cancels = this.#cancels ?? [];
    this.#cancels = undefined;
    for (const cancel of cancels.reverse()) cancel();
  };

  /** Calls `cancel` at the end, or at once if that has passed. The latest one is called first. */
  readonly own = (cancel: () => void): void => {
    if (this.#cancels === undefined) cancel();
    else this.#cancels.push(cancel);
  };

  /** Returns a callback that does nothing after the end. */
  guard<Given extends unknown[]>(callback: (...given: Given) => void): (...given: Given) => void {
    return (...given) => this.#cancels && callback(...given);
  }

  /** Like {@link guard}, but the first call ends the lifetime before `callback` runs. */
  endWith<Outcome>(callback: (outcome: Outcome) => void): (outcome: Outcome) => void {
    return this.guard((outcome) => {
      this.end();
      callback(outcome);
    });
  }
}
