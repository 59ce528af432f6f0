/** `import { patterns } from "logmr"`: the library equivalent of `logmr patterns`. */

import { assert } from "../../base/assert.js";
import { QueryProcess } from "./query-process.js";
import type { PatternOptions, PatternResult } from "./types.js";

/** Groups the messages of log files or a cluster by template. Rejects with a `LogmrError`, or with the signal's reason. */
export async function patterns({ signal, ...options }: PatternOptions = {}): Promise<PatternResult> {
  const child = new QueryProcess(signal);
  const reply = await child.send({ kind: "patterns", options }).finally(() => child.end());
  assert(reply.kind === "patterns", "the reply to a request for patterns has them");
  return reply.result;
}
