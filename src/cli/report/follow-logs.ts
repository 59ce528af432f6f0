/** Shows something again whenever its logs have changed, until somebody ends the process. */

import { setTimeout as sleep } from "node:timers/promises";
import { CommandError, EXIT, exitCodeOf } from "../../client/exit-codes.js";

const LOOK_MS = 150;
/** While a log is rotated, files are missing or change while they are read. That takes less time. */
const PATIENCE_MS = 1500;
/** After that. */
const RETRY_MS = 1000;

/**
 * `look`: a text that changes with the logs. Throws any error of the first look and the first `show`. Later, what may pass is tried
 * again, and `onStale` is called once if it lasts.
 */
export async function followLogs(
  look: () => Promise<string>,
  show: () => Promise<void>,
  onStale: (error: Error) => void = () => undefined,
): Promise<never> {
  let shown: string | undefined;
  let [goodAtMs, isStale] = [0, false];
  for (;;) {
    try {
      const seen = await look();
      if (seen !== shown || isStale) await show();
      [shown, goodAtMs, isStale] = [seen, performance.now(), false];
    } catch (error) {
      if (shown === undefined || !mayPass(error)) throw error;
      const isLasting = performance.now() - goodAtMs >= PATIENCE_MS;
      if (isLasting && !isStale) onStale(error);
      isStale = isLasting;
    }
    await sleep(isStale ? RETRY_MS : LOOK_MS);
  }
}

/** Files and nodes come back. So do fields, which a log lacks while it has half of its first line. */
function mayPass(error: unknown): error is Error {
  const code = exitCodeOf(error);
  return error instanceof CommandError && code === EXIT.usage ? mayPass(error.cause) : code !== EXIT.internal;
}
