/** Shows something again whenever its logs have changed, until somebody ends the process. */

import { setTimeout as sleep } from "node:timers/promises";
import { InputError } from "../../node/input-error.js";

const LOOK_MS = 150;
/** While a log is rotated, files are missing or change while they are read. That takes fewer looks. */
const PATIENT_LOOKS = 10;

/**
 * `look`: a text that changes with the logs. Files that cannot be read are tried again at each look; `onStale` is called once if
 * that lasts. Throws any error of the first look and the first `show`, and later all but an {@link InputError}.
 */
export async function followLogs(
  look: () => Promise<string>,
  show: () => Promise<void>,
  onStale: (error: InputError) => void = () => undefined,
): Promise<never> {
  let shown: string | undefined;
  let failures = 0;
  for (;;) {
    try {
      const seen = await look();
      if (seen !== shown || failures >= PATIENT_LOOKS) await show();
      [shown, failures] = [seen, 0];
    } catch (error) {
      if (shown === undefined || !(error instanceof InputError)) throw error;
      failures += 1;
      if (failures === PATIENT_LOOKS) onStale(error);
    }
    await sleep(LOOK_MS);
  }
}
