/** Wire codes of pull failures. `unreachable` has no code of its own, because only the caller can determine it. */

import { PullFailureCode } from "../../../../generated/logmr/v1/exchange.js";
import type { PullFailure } from "../../../../ports/exchange.js";

const CODES = {
  "unknown-job": PullFailureCode.UNKNOWN_JOB,
  "not-holder": PullFailureCode.NOT_HOLDER,
  declined: PullFailureCode.DECLINED,
  "input-changed": PullFailureCode.INPUT_CHANGED,
  failed: PullFailureCode.FAILED,
  "code-failed": PullFailureCode.CODE_FAILED,
  unreachable: PullFailureCode.FAILED,
} as const satisfies Record<PullFailure, PullFailureCode>;

export const pullFailureCode = (failure: PullFailure): PullFailureCode => CODES[failure];

/** Maps unknown codes to `failed`. */
export function pullFailureOf(code: PullFailureCode): PullFailure {
  const names = Object.keys(CODES) as PullFailure[];
  return names.find((name) => CODES[name] === code) ?? "failed";
}
