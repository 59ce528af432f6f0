/** A shortcut of detection. It returns what full detection would, or nothing. */

import { COMBINED, validLines } from "../definitions/known/access-log.js";
import { cleanupOf } from "../lines/clean-text.js";
import { type FormatSample, partsOf, SAMPLED_LINES } from "../lines/sample-lines.js";
import { latin1Of } from "../model/latin1.js";
import { recordFormatString } from "../model/record-spec.js";
import { inferJsonLines } from "./infer-records.js";

const OPEN_BRACE = 0x7b;
const NEWLINE = 0x0a;

/** Markers of Docker and Caddy logs, of PHP's dates and of CRLF line endings, which need full detection. */
const UNUSUAL_JSON = ['"stream":', '"uri"', '"timezone_type"', "\r"];

/** Recognizes the two most common formats without splitting lines, which matters for thousands of small files. */
export function commonFormatOf(sample: FormatSample): string | undefined {
  const parts = partsOf(sample);
  const [head = sample.bytes, ...later] = parts;
  if (cleanupOf(parts).length > 0) return undefined;
  if (head[0] !== OPEN_BRACE) {
    const lineAt = (offset: number): Uint8Array => head.subarray(head.lastIndexOf(NEWLINE, offset) + 1);
    const others = sample.isWhole === true ? [lineAt(head.length >> 1), lineAt(-2)] : [];
    const isCombined =
      validLines(head, SAMPLED_LINES) !== undefined && others.every((text) => validLines(text, 1) !== undefined);
    return isCombined && others.length > 0 ? COMBINED.name : undefined;
  }
  const text = latin1Of(head);
  if (UNUSUAL_JSON.some((unusual) => text.includes(unusual)) || later.some((part) => part[0] !== OPEN_BRACE))
    return undefined;
  const spec = inferJsonLines(text.replace(/\n$/, "").split("\n"));
  return spec && recordFormatString(spec);
}
