/** `import { why } from "logmr"`: the library equivalent of `logmr why`. */

import { EXIT } from "../exit-codes.js";
import { LogmrError } from "./logmr-error.js";
import { QueryProcess } from "./query-process.js";
import type { WhyAnswer, WhyOptions } from "./types.js";

/**
 * Finds when errors, or the records that match `options.search`, began to rise, and what sets them apart. Rejects with a
 * {@link LogmrError}.
 */
export async function why({ signal, ...options }: WhyOptions = {}): Promise<WhyAnswer> {
  signal?.throwIfAborted();
  const child = new QueryProcess(signal);
  try {
    const reply = await child.send({ kind: "why", options });
    if (reply.kind !== "why-end") throw new LogmrError("internal", EXIT.internal, `unexpected reply: ${reply.kind}`);
    return reply.answer;
  } finally {
    await child.end();
  }
}
