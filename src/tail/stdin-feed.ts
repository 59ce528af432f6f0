/** Standard input as a feed. Unlike a query, it does not wait for a full sample before it delivers the first record. */

import type { Readable } from "node:stream";
import type { FeedBatch, TailQuery } from "../generated/logmr/v1/tail.js";
import { lineEndOf, withNewlines } from "../sources/follow/line-ends.js";
import { refuseEncodedStdin } from "../sources/reading/known-bytes.js";
import { SAMPLE_BYTES } from "../sources/reading/sample.js";
import { STDIN } from "../sources/reading/stdin-reader.js";
import { CONTINUATION_MS, type Outlook, searchableBytes } from "./complete-records.js";
import { decompressedStream } from "./decompressed-stream.js";
import { recordBatch } from "./feed.js";
import { RecordMatcher } from "./record-matcher.js";

/** Ends with the input. Throws a QueryError, a FormatError, or an InputError for an archive or corrupt input. */
export async function* followStream(input: Readable, query: TailQuery): AsyncGenerator<FeedBatch, void> {
  const matcher = new RecordMatcher(query);
  let [sample, pending]: [Buffer, Buffer] = [Buffer.alloc(0), Buffer.alloc(0)];
  let [sampledBytes, offset] = [0, 0];
  for await (const { bytes, outlook } of withPauses(input)) {
    if (sample.length < SAMPLE_BYTES) sample = Buffer.concat([sample, bytes]);
    const lineEnd = lineEndOf({ read: (at, length) => sample.subarray(at, at + length) }, outlook !== "more");
    pending = withNewlines(Buffer.concat([pending, bytes]), lineEnd);
    if (sample.length > 0 && sample.length >= 2 * sampledBytes) {
      refuseEncodedStdin(sample);
      const text = withNewlines(sample, lineEnd);
      const read = (target: Uint8Array, at: number): number => text.subarray(at, offset).copy(target);
      matcher.detect({ bytes: text, isWhole: outlook === "ended", referenceMs: Date.now() }, { read });
      sampledBytes = sample.length;
    }
    const count = searchableBytes(pending, matcher.format, outlook);
    if (count === 0) continue;
    const records = matcher.match({ bytes: pending.subarray(0, count), offset, file: STDIN, node: null });
    [pending, offset] = [pending.subarray(count), offset + count];
    yield { ...recordBatch(STDIN, records), ...matcher.takeNotes() };
  }
}

/** Yields the parts of a stream, and an empty one whenever the writer pauses and at the end. */
async function* withPauses(input: Readable): AsyncGenerator<{ readonly bytes: Buffer; readonly outlook: Outlook }> {
  const parts: AsyncIterator<Buffer, undefined> = decompressedStream(input);
  for (;;) {
    const next = parts.next();
    const isIdle = await new Promise<boolean>((resolve) => {
      const timer = setTimeout(resolve, CONTINUATION_MS, true);
      const settle = (): void => resolve(clearTimeout(timer) ?? false);
      next.then(settle, settle);
    });
    if (isIdle) yield { bytes: Buffer.alloc(0), outlook: "idle" };
    const { value } = await next;
    yield value === undefined ? { bytes: Buffer.alloc(0), outlook: "ended" } : { bytes: value, outlook: "more" };
    if (value === undefined) return;
  }
}
