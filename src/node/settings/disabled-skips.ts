/** `LOGMR_DISABLED_SKIPS`, with which a test or a bug report finds the step that has lost a line. */

import { SKIP_STEP_NAMES, type SkipStep } from "../../base/skip-steps.js";
import { ConfigError } from "./config.js";

/** Parses a list such as `prefilter,time-summary`. Throws a {@link ConfigError} for an unknown name. */
export function disabledSkipsOf({ LOGMR_DISABLED_SKIPS: list = "" }: NodeJS.ProcessEnv): readonly SkipStep[] {
  const names = list.split(/[\s,]+/).filter((name) => name !== "");
  const unknown = names.find((name) => !SKIP_STEP_NAMES.some((step) => step === name));
  if (unknown !== undefined)
    throw new ConfigError(
      "bad-value",
      `LOGMR_DISABLED_SKIPS has "${unknown}"; use some of ${SKIP_STEP_NAMES.join(", ")}`,
    );
  return SKIP_STEP_NAMES.filter((step) => names.includes(step));
}
