/** The sample log for `npm start`. */

import { DEFAULT_LOG_OPTIONS } from "../../../test/support/logs/generator/log-generator.js";
import { ensureLog } from "../../../test/support/logs/generator/write-log.js";

const SAMPLE_BYTES = 20_000_000;

/** Returns the path of a 20 MB log in `directory`, generating it if necessary. */
export async function ensureSampleLog(directory: string): Promise<string> {
  return await ensureLog(directory, { ...DEFAULT_LOG_OPTIONS, length: { bytes: SAMPLE_BYTES } }, () => undefined);
}
