/** `import { why } from "logmr"`: the library equivalent of `logmr why`. */

import { EXIT } from "../exit-codes.js";
import { LogmrError } from "./logmr-error.js";
import { QueryProcess } from "./query-process.js";
import type { WhyAnswer, WhyOptions } from "./types.js";

/**
 * Finds when errors, or the records that match `options.search`, began to rise, and what sets them apart. Rejects with a
 * {@link LogmrError}. With `baselineInput`, the times and rates of an incident may be null; `why<null>(…)` has that type.
 */
export async function why<Untimed extends null = never>({
  signal,
  ...options
}: WhyOptions = {}): Promise<WhyAnswer<Untimed>> {
  const child = new QueryProcess(signal);
  const reply = await child.send({ kind: "why", options }).finally(() => child.end());
  if (reply.kind !== "why-end") throw new LogmrError("internal", EXIT.internal, `unexpected reply: ${reply.kind}`);
  return reply.answer as WhyAnswer<Untimed>;
}
