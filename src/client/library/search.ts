/** `import { search } from "logmr"`: the library equivalent of `logmr search`. */

import { EXIT } from "../exit-codes.js";
import { LogmrError } from "./logmr-error.js";
import { QueryProcess } from "./query-process.js";
import { objectsOfBatch } from "./row-objects.js";
import type { LogRecord, SearchOptions, SearchResult, SearchSummary } from "./types.js";

/**
 * Finds the records that match `text` in log files or a cluster, oldest first. If the search fails, reading the result
 * throws a {@link LogmrError}.
 */
export function search(text: string, { signal, ...options }: SearchOptions = {}): SearchResult {
  let summary: SearchSummary | undefined;
  let isRead = false;
  return {
    get summary() {
      return summary;
    },
    async *[Symbol.asyncIterator](): AsyncGenerator<LogRecord, void, undefined> {
      if (isRead) throw new LogmrError("usage", EXIT.usage, "the records can be read only once; search again");
      isRead = true;
      const child = new QueryProcess(signal);
      try {
        let reply = await child.send({ kind: "search", text, options });
        for (; reply.kind === "records" || reply.kind === "batch"; reply = await child.send("more")) {
          // The columns of a batch are the keys of a record.
          const records =
            reply.kind === "records" ? reply.records : objectsOfBatch<LogRecord>(reply.columns, reply.batch);
          for (const record of records) {
            signal?.throwIfAborted();
            yield record;
          }
        }
        if (reply.kind === "search-end") summary = reply.summary;
      } finally {
        await child.end();
      }
    },
  };
}
