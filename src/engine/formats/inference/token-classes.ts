/** Classifies the values of records for type inference. This is the reference for assembly/token-classes.ts. */

import { hasUnit } from "../../functions/scalar/quantity.js";
import { parseTime } from "../../time/time-layouts.js";
import type { RecordToken } from "../lines/tokens.js";
import { TOKEN_CLASS } from "../model/guessed-types.js";
import { unicodeOf } from "../model/latin1.js";

const { whole, large, fraction, truth, time, quantity, placeholder, text, comma, code, huge } = TOKEN_CLASS;

const NUMBER = /^-?(\d+)(\.\d+)?(?:[eE][+-]?\d+)?$/;
const COMMA = /^-?\d[\d.]*,\d+$/;
const PLACEHOLDER = /^(?:-*|n\/?a|null|none|nil|nan)$/i;
const I64_BITS = 64;
const MAX_EXACT = 2n ** 53n;

/** Whether a string is a placeholder for a missing value. */
export const isPlaceholder = (written: string): boolean => PLACEHOLDER.test(written);

const MONTH_AND_DAY = String.raw`(?:0[1-9]|1[0-2])-(?:0[1-9]|1\d|2[0-8])|(?:0[13-9]|1[0-2])-(?:29|30)|(?:0[13578]|1[02])-31`;
/** Matches the most common ISO 8601 timestamps. Every match is valid, but not every valid timestamp matches. */
export const PLAIN_TIME_PATTERN =
  String.raw`\d{4}-(?:${MONTH_AND_DAY})T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d` +
  String.raw`(?:\.\d{1,9})?(?:Z|[+-](?:0\d|1[0-4]):?[0-5]\d)?`;
const PLAIN_TIME = new RegExp(`^${PLAIN_TIME_PATTERN}$`);
/** Starts neither a number, nor a timestamp, nor a placeholder, nor a boolean. */
const PLAIN_TEXT = /^[^\d\-ntf]/i;

/** Returns the class of a token, or 0 if it has no value. Its text is a Latin-1 string. */
export function classOfToken({ kind, text: written }: RecordToken): number {
  if (kind === "nothing") return 0;
  if (kind === "truth") return truth;
  if (kind === "escaped" || kind === "nested" || PLAIN_TEXT.test(written)) return text;
  if (PLAIN_TIME.test(written)) return time;
  const [, digits, afterPoint] = NUMBER.exec(written) ?? [];
  if (digits !== undefined) return classOfNumber(written, digits, afterPoint !== undefined, kind === "text");
  if (isPlaceholder(written)) return placeholder;
  if (kind === "bare" && (written === "true" || written === "false")) return truth;
  if (hasUnit(unicodeOf(written))) return quantity;
  if (COMMA.test(written)) return comma;
  return parseTime("iso", written)?.length === written.length ? time : text;
}

function classOfNumber(written: string, digits: string, hasPoint: boolean, isQuoted: boolean): number {
  if (digits.length > 1 && digits.startsWith("0")) return code;
  const isWhole = !hasPoint && !/e/i.test(written);
  const value = isWhole ? BigInt(written) : 0n;
  if (BigInt.asIntN(I64_BITS, value) !== value) return huge;
  if (isQuoted) return quantity;
  if (!isWhole) return fraction;
  return value > MAX_EXACT || value < -MAX_EXACT ? large : whole;
}
