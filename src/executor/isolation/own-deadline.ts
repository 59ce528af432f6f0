/**
 * A deadline for work of the calling thread. Nobody else could end an endless loop here: V8 can, from a thread of its own,
 * also in the middle of a kernel.
 */

import { Script } from "node:vm";

/** Where the script finds its work. A context of its own would take 2 ms to make. */
const WORK = "logmr work under a deadline";

/** The call takes a tenth of a millisecond: worth it around many megabytes. */
export class OwnDeadline {
  readonly #script = new Script(`globalThis[${JSON.stringify(WORK)}]()`);

  /** Throws an Error with the code `ERR_SCRIPT_EXECUTION_TIMEOUT` in the middle of work that takes longer. */
  run<Result>(deadlineMs: number, work: () => Result): Result {
    Reflect.set(globalThis, WORK, work);
    try {
      return this.#script.runInThisContext({ timeout: deadlineMs }) as Result;
    } finally {
      Reflect.set(globalThis, WORK, undefined);
    }
  }
}
