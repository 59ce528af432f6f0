/** `import { tail } from "logmr"`: the library equivalent of `logmr tail`. */

import { QueryProcess } from "./query-process.js";
import type { LogRecord, TailGap, TailOptions } from "./types.js";

/**
 * Yields the records that match `text` as they are appended to log files or a cluster's sources, and a gap wherever lines
 * are delayed or may be missing. It starts when the first item is requested, and reads no faster than the caller. Leaving
 * the loop or aborting the signal stops it. If the tail fails, the iteration throws a `LogmrError`.
 */
export async function* tail(
  text: string,
  { signal, onStart, ...options }: TailOptions = {},
): AsyncGenerator<LogRecord | TailGap, void, undefined> {
  const child = new QueryProcess(signal);
  try {
    for (let reply = await child.send({ kind: "tail", text, options }); ; reply = await child.send("more")) {
      if (reply.kind === "tail-start") onStart?.();
      else if (reply.kind === "gap") yield reply.gap;
      else if (reply.kind !== "records") return;
      else {
        for (const record of reply.records) {
          signal?.throwIfAborted();
          yield record;
        }
      }
    }
  } finally {
    await child.end();
  }
}
