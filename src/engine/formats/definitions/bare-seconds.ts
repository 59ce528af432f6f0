/** Finds the request time among the unlabeled values that follow the user agent in an access log. */

import type { Format } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";

export const QUOTED = String.raw`"(?:[^"\\]|\\.)*"`;
/** nginx writes its times with three decimals. */
const SECONDS = String.raw`\d+\.\d\d\d`;
/** nginx separates the values of several upstream servers with a comma or a colon. */
const WORD = String.raw`(?:${QUOTED}|[^ "](?:(?:, | : )[\d-]|[^ ])*)`;
const CAPTURED = `"?(${SECONDS})(?:[ "].*)?$`;
const FIRST_SECONDS = `(?: ${QUOTED})*? ${CAPTURED}`;
const AFTER_AGENT = new RegExp(String.raw`" \d{3} (?:\d+|-) ${QUOTED} ${QUOTED}(.*)`);
/** A longer number is a Unix time. */
const DURATION = /^"?\d{1,8}\.\d\d\d"?$/;
const WORDS = new RegExp(WORD, "g");
const HAS_TIME = new RegExp(`^(?: ${QUOTED}| -)*? ${CAPTURED}`);
const MAX_POSITION = 10;
/** nginx reads its clock once per event, so an upstream time can exceed the request time a little. */
const TOLERANCE_SECONDS = 0.0045;

/** Returns the pattern for the value after this many others. Without a position, it is the first time after any quoted values. */
export const secondsPattern = (position: number | undefined): string =>
  position === undefined ? FIRST_SECONDS : `(?: ${WORD}){${position}} ${CAPTURED}`;

export interface BareSeconds {
  /** See {@link secondsPattern}. */
  readonly position: number | undefined;
  /** Whether the lines contradict the convention that the request time comes first, or allow another choice. */
  readonly hasRival: boolean;
}

/**
 * Returns undefined unless most lines have a time. Every request has a request time, and it includes the times of upstream servers,
 * so it is the first value that is always present and never exceeded.
 */
export function bareSecondsOf(base: Format, lines: readonly Uint8Array[]): BareSeconds | undefined {
  const tails = lines.flatMap((line) => AFTER_AGENT.exec(latin1Of(line))?.[1] ?? []);
  const timed = tails.filter((tail) => HAS_TIME.test(tail));
  if (timed.length * 2 <= lines.length) return undefined;
  // The format itself reads the referer, the user agent and possibly more.
  const skipped = Math.max(0, base.optional.filter(({ kind }) => kind === "quoted").length - 2);
  const words = timed.map((tail) => (tail.match(WORDS) ?? []).slice(skipped, skipped + MAX_POSITION));
  const rows = words.map((row) =>
    row.map((word) => (DURATION.test(word) ? Number(word.replaceAll('"', "")) : undefined)),
  );
  const positions = Array.from({ length: MAX_POSITION }, (_, at) => at);
  const complete = positions.filter((at) => rows.every((row) => row[at] !== undefined));
  const isLongest = (at: number): boolean =>
    rows.every((row) => row.every((other = 0) => other <= (row[at] ?? 0) + TOLERANCE_SECONDS));
  const longest = complete.find(isLongest);
  const chosen = longest ?? complete[0];
  const isFirst = words.every((row) => row.slice(0, chosen ?? 0).every((word) => /^"(?!\d+\.\d\d\d[ "])/.test(word)));
  const hasSeveral = rows.some((row) => row.filter((value) => value !== undefined).length > 1);
  return {
    position: isFirst ? undefined : chosen,
    hasRival: hasSeveral && (longest === undefined || longest !== complete[0]),
  };
}
