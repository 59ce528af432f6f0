/** Collects what one listing must omit because the bucket is down. The local rest of each stream is still served. */

import type { ByteRange } from "../../job/tree.js";
import type { FileDescription } from "../../ports/source-catalog.js";
import { unreadableFile } from "../../sources/model/unreadable-file.js";
import { copyOf, type KeptFrame } from "../segments/segment-set.js";
import { framesNear } from "./open-kept.js";

/** Names the lines that a node has kept up to a Unix time, for the list of what a result lacks. */
export function unavailablePart(node: string, untilMs: number): string {
  const until = new Date(Math.ceil(untilMs / 1000) * 1000).toISOString().replace(".000", "");
  return `kept by ${node} up to ${until}, in an unavailable bucket`;
}

export class UnreachableFrames {
  /** The bucket is checked at most once, and only if it is needed. */
  #outage: Promise<string | undefined> | undefined;
  #omitted: { readonly node: string; readonly problem: string; readonly untilMs: number } | undefined;

  /** Returns the offset before which the stream is unreadable, or undefined if a scan of the ranges can read all that it needs. */
  async floorOf(frames: readonly KeptFrame[], ranges: readonly ByteRange[]): Promise<number | undefined> {
    const remote = frames.filter(({ segment }) => segment.local === undefined);
    const last = framesNear(remote, ranges).at(-1);
    if (last === undefined) return undefined;
    const { store, object } = copyOf(last.segment);
    this.#outage ??= store.checkOutage?.(object);
    const problem = await this.#outage;
    if (problem === undefined) return undefined;
    for (const { offset, times, segment } of framesNear(frames, ranges, 0)) {
      if (offset > last.offset) break;
      const untilMs = Math.max(this.#omitted?.untilMs ?? 0, times?.[1] ?? segment.endMs);
      this.#omitted = { node: segment.node, problem, untilMs };
    }
    return last.offset + last.bytes;
  }

  /** Returns one entry for all omitted lines, if there are any. `keptNode` is the node for which this one stands in. */
  describe(keptNode: string | undefined): readonly FileDescription[] {
    if (this.#omitted === undefined) return [];
    const { node, problem, untilMs } = this.#omitted;
    return [
      {
        ...unreadableFile(`(${unavailablePart(node, untilMs)})`, problem),
        isKept: true,
        ...(keptNode !== undefined && { keptNode }),
      },
    ];
  }
}
