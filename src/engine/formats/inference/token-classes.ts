/** Classifies the values of records for type inference, with the kernel that classifies them in a scan. */

import { withText } from "../../batches/scratch.js";
import { codeOfKind, type RecordToken } from "../lines/tokens.js";
import { TOKEN_CLASS } from "../model/guessed-types.js";

const MONTH_AND_DAY = String.raw`(?:0[1-9]|1[0-2])-(?:0[1-9]|1\d|2[0-8])|(?:0[13-9]|1[0-2])-(?:29|30)|(?:0[13578]|1[02])-31`;
/** Matches the most common ISO 8601 timestamps. Every match is valid, but not every valid timestamp matches. */
export const PLAIN_TIME_PATTERN =
  String.raw`\d{4}-(?:${MONTH_AND_DAY})T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d` +
  String.raw`(?:\.\d{1,9})?(?:Z|[+-](?:0\d|1[0-4]):?[0-5]\d)?`;

/** Returns the class of a token, or 0 if it has no value. Its text is a Latin-1 string. */
export const classOfToken = ({ kind, text }: RecordToken): number =>
  withText(text, 0, ({ call }, start, end) => call.classOf(codeOfKind(kind), start, end));

/** Whether a string is a placeholder for a missing value. */
export const isPlaceholder = (text: string): boolean =>
  !/[^ -~]/.test(text) && classOfToken({ kind: "text", text }) === TOKEN_CLASS.placeholder;
