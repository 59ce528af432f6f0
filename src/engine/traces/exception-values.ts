/** Reference implementation of the columns that describe a record's exception. Strings have one character per byte. */

import { maskMessage } from "../functions/scalar/pattern-of.js";
import { type RootCause, rootCauseOfBytes } from "./root-cause.js";

/** A longer value is cut. Keep in sync with `kernels/assembly/traces/root-cause.ts`. */
export const MAX_VALUE_BYTES = 400;

export type ExceptionValues = Readonly<Record<"type" | "message" | "signature", string>>;

function cut(text: string): string {
  let end = Math.min(text.length, MAX_VALUE_BYTES);
  while (end > 0 && (text.charCodeAt(end) & 0xc0) === 0x80) end -= 1;
  return text.slice(0, end);
}

/** Without a frame of the application, a general type such as `Error` needs its message to tell failures apart. */
function signatureOf({ type, message, frame }: RootCause): string {
  if (frame !== null) return `${type} in ${frame}`;
  const template = maskMessage(message);
  return template === "" ? type : `${type}: ${template}`;
}

export function exceptionValuesOf(record: string): ExceptionValues | undefined {
  const cause = rootCauseOfBytes(record);
  return cause && { type: cut(cause.type), message: cut(cause.message), signature: cut(signatureOf(cause)) };
}
