/** A startup banner has no time and no level, and nobody expects it to. It must not cause a note on every query. */

import { CLOCK, classifyLine } from "../lines/classify-line.js";
import { latin1Of } from "../model/latin1.js";

/** A line that starts with a drawing, such as `--- ***** -----` or `( ( )\___ | '_ |`. */
const DRAWING = /^\s*(?:[-*_=/\\|#.()'`+~<>] *){5}/;
/** Like its banner, Celery prints this line outside its logger. */
const SHUTDOWN_NOTICE = /^worker: (?:Warm|Cold) shutdown \(\w+\)$/;
const MAX_NOTICE_BYTES = 64;
const MIN_DRAWN_LINES = 3;
const MAX_BANNER_LINES = 60;
const CLOCK_REACH = 32;
const BLANK = new Uint8Array(0);
const DRAWING_STARTS = new Set(Buffer.from(" -*_=/\\|#.('`+~<"));

const isDrawn = (line: Uint8Array): boolean =>
  DRAWING_STARTS.has(line[0] ?? 0) && DRAWING.test(latin1Of(line.subarray(0, CLOCK_REACH)));

const isShutdownNotice = (line: Uint8Array): boolean =>
  line.length <= MAX_NOTICE_BYTES && SHUTDOWN_NOTICE.test(latin1Of(line));

const hasHeader = (line: Uint8Array): boolean => CLOCK.test(classifyLine(line).header.slice(0, CLOCK_REACH));

function isBanner(lines: readonly Uint8Array[]): boolean {
  if (lines.length > MAX_BANNER_LINES || lines.filter(isDrawn).length < MIN_DRAWN_LINES) return false;
  return !lines.map(classifyLine).some((line) => line.isFrame || line.isException || line.mayBeProblem);
}

/** A banner is a short run of lines without a timestamp that has a drawing and no error, in a log that has timestamps. */
function bannerLinesOf(lines: readonly Uint8Array[]): readonly Uint8Array[] {
  if (!lines.some(isDrawn)) return [];
  const headers = lines.flatMap((line, index) => (hasHeader(line) ? index : []));
  if (headers.length === 0) return [];
  const runs = [...headers, lines.length].map((end, index) => lines.slice((headers[index - 1] ?? -1) + 1, end));
  return runs.filter(isBanner).flat();
}

/** Replaces the lines of banners and shutdown notices with empty ones. `head` is the start of the file, with the whole of a banner that `lines` may cut. */
export function withoutBanners(lines: readonly Uint8Array[], head: readonly Uint8Array[] = []): readonly Uint8Array[] {
  const banners = new Set([...bannerLinesOf(head), ...bannerLinesOf(lines)].map((line) => latin1Of(line)));
  const isIgnored = (line: Uint8Array): boolean =>
    isShutdownNotice(line) || (banners.size > 0 && banners.has(latin1Of(line)));
  return lines.map((line) => (isIgnored(line) ? BLANK : line));
}
