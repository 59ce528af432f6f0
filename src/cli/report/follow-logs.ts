/** Polls logs and redraws when they change, until the process is stopped. */

import { setTimeout as sleep } from "node:timers/promises";
import { CommandError, EXIT, exitCodeOf } from "../../client/exit-codes.js";

const POLL_MS = 150;
/** Errors are not reported for this long, because files briefly disappear or change during rotation. */
const GRACE_MS = 1500;
/** Polling interval after an error has been reported. */
const RETRY_MS = 1000;

/**
 * `poll` returns a token that changes with the logs. Any error before the first successful `show` is thrown. After
 * that, transient errors are retried, and `onStale` is called once if they persist.
 */
export async function followLogs(
  poll: () => Promise<string>,
  show: () => Promise<void>,
  onStale: (error: Error) => void = () => undefined,
): Promise<never> {
  let shown: string | undefined;
  let [goodAtMs, isStale] = [0, false];
  for (;;) {
    try {
      const token = await poll();
      if (token !== shown || isStale) await show();
      [shown, goodAtMs, isStale] = [token, performance.now(), false];
    } catch (error) {
      if (shown === undefined || !isTransient(error)) throw error;
      const isPersistent = performance.now() - goodAtMs >= GRACE_MS;
      if (isPersistent && !isStale) onStale(error);
      isStale = isPersistent;
    }
    await sleep(isStale ? RETRY_MS : POLL_MS);
  }
}

/** Missing files and nodes are transient. So are unknown fields, while a log has only part of its first line. */
function isTransient(error: unknown): error is Error {
  const code = exitCodeOf(error);
  return error instanceof CommandError && code === EXIT.usage ? isTransient(error.cause) : code !== EXIT.internal;
}
