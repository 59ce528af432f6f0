/** Detection judges only 100 lines of a sample. This module finds the unusual lines among the others, for doubts.ts. */

import { cleanText } from "../lines/clean-text.js";
import { splitLines } from "../lines/lines.js";
import { FRAME_AFTER_HEADER, FRAME_REACH } from "../lines/repeated-headers.js";
import { type FormatSample, partsOf, SAMPLED_LINES } from "../lines/sample-lines.js";
import type { Format } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { withoutBanners } from "./banners.js";

const MAX_EXCERPTS = 4;
/** Number of lines before and after an unusual line. */
const CONTEXT_LINES = 6;
/** Every frame has one of these. Searching for them is much faster than searching for frames. */
const FRAME_HINT = /[ \tt1"]at [\w/]|", line |:in [`']|\+0x|#0 /;

/** `2026-03` and `2025-12` are of one kind, and so are `Mar  2` and `Dec 26`. */
const kindOf = (line: string): string => line.slice(0, 3).replace(/\d/g, "0").replace(/[a-z]/g, "a");

/** Returns runs of adjacent lines around those that start unlike any `sampled` line, or have a header and a frame. */
export function excerptsOf(
  { cleanup = [] }: Format,
  sample: FormatSample,
  sampled: readonly Uint8Array[],
): readonly (readonly Uint8Array[])[] {
  if (sample.end === undefined && sampled.length < SAMPLED_LINES) return [];
  const starts = new Set(sampled.map((line) => latin1Of(line.subarray(0, 3))));
  const kinds = new Set([...starts].map(kindOf));
  const isNew = (kind: string): boolean => !kinds.has(kind) && kinds.add(kind).has(kind);
  const excerpts: (readonly Uint8Array[])[] = [];
  for (const part of partsOf(sample).map((bytes) => cleanText(bytes, cleanup))) {
    const text = latin1Of(part);
    const mayHaveFrames = FRAME_HINT.test(text);
    let lines: readonly Uint8Array[] | undefined;
    let covered = 0;
    let index = -1;
    for (const line of text.split(text.includes("\r") ? /\r?\n/ : "\n")) {
      index += 1;
      if (index < covered || line === "" || line.startsWith("#")) continue;
      const isUnusual =
        (!starts.has(line.slice(0, 3)) && isNew(kindOf(line))) ||
        (mayHaveFrames &&
          FRAME_HINT.test(line) &&
          FRAME_AFTER_HEADER.test(line.slice(0, FRAME_REACH)) &&
          isNew("frame"));
      if (!isUnusual) continue;
      lines ??= withoutBanners(splitLines(part));
      if (lines[index]?.length === 0) continue;
      covered = index + CONTEXT_LINES + 1;
      excerpts.push(lines.slice(Math.max(0, index - CONTEXT_LINES), covered));
      if (excerpts.length === MAX_EXCERPTS) return excerpts;
    }
  }
  return excerpts;
}
