/** Finds the streams whose lines a newer file at the same path has too. Queries then read those lines from that file alone. */

import { textOfFrame } from "../../sources/kept/frame-reader.js";
import { SAMPLE_BYTES } from "../../sources/reading/sample.js";
import { readStored, type SegmentSet } from "../segments/segment-set.js";
import { type ComparedText, rewrittenRange } from "./rewritten-range.js";
import type { StreamCopy } from "./stream-copy.js";
import { detectFormat, textInMemory } from "./stream-format.js";

/** The file with which a stream was last compared. */
const compared = new WeakMap<StreamCopy, StreamCopy>();

/** Sets `rewritten` where it applies, and returns those streams. */
export async function findRewrites(copies: readonly StreamCopy[], set: SegmentSet): Promise<readonly StreamCopy[]> {
  const gone = copies.filter(({ isGone, rewritten, format }) => isGone && !rewritten && !format?.encoding);
  if (gone.length === 0) return [];
  const live = new Map(
    copies.flatMap((copy) => (copy.isGone || copy.file.position.isIgnored ? [] : [[copy.path, copy]])),
  );
  const found: StreamCopy[] = [];
  for (const old of gone) {
    // An editor first renames the file to a backup.
    const next = live.get(old.path.replace(/~$/, ""));
    const text = next?.file.text;
    if (next === undefined || text === undefined || compared.get(old) === next) continue;
    const current = { size: text.stat().size, read: (offset: number, length: number) => text.read(offset, length) };
    try {
      const sample = { path: next.path, mtimeMs: next.mtimeMs, ...textInMemory(text.read(0, SAMPLE_BYTES)) };
      const { format } = old.format ?? (await detectFormat(sample, undefined));
      old.rewritten = await rewrittenRange(textOf(old, set), current, format);
      compared.set(old, next);
    } catch {
      // A segment cannot be read now. The next poll tries again.
    }
    if (old.rewritten === undefined) continue;
    // If the new file is lost before it is copied, the gap must cover the hidden lines.
    if (next.file.unreadBytes > 0)
      next.readAtMs = Math.min(next.readAtMs, set.streams.get(old.id)?.frames[0]?.segment.startMs ?? old.readAtMs);
    found.push(old);
  }
  return found;
}

/** Reads the removed file while it is open, and otherwise its frames. */
function textOf(copy: StreamCopy, set: SegmentSet): ComparedText {
  const { text } = copy.file;
  if (text !== undefined) return { size: text.stat().size, read: (offset, length) => text.read(offset, length) };
  copy.compress();
  const frames = [...(set.streams.get(copy.id)?.frames ?? []), ...copy.frames];
  const read = async (offset: number, length: number): Promise<Buffer> => {
    const parts: Buffer[] = [];
    let at = offset;
    for (const frame of frames) {
      if (frame.offset > at || frame.offset + frame.bytes <= at || at >= offset + length) continue;
      const whole = textOfFrame({ ...frame, at: 0 }, "stored" in frame ? frame.stored : await readStored(frame));
      const part = whole?.subarray(at - frame.offset, offset + length - frame.offset) ?? Buffer.alloc(0);
      parts.push(part);
      at += part.length;
    }
    return Buffer.concat(parts);
  };
  return { size: copy.keptBytes, read };
}
