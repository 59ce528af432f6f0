/** Decides which columns each of the other formats in a mixed file supplies. See mixed-formats.ts. */

import type { Format, OtherFormats } from "./format.js";

export const EXCEPT_TIME = /^(?:_|record )(?:level|message|pattern)$/;

export const hasKeys = ({ required }: Format): boolean =>
  required.some(({ kind }) => kind === "json" || kind === "logfmt");

/**
 * Whether one of the other formats supplies a column. In syslog, only JSON and logfmt supply the time, because the
 * timestamps of text formats often lack a year or a zone.
 */
export function supplies({ supply, columns }: OtherFormats, other: Format, name: string): boolean {
  const isInSyslog =
    other.fields.some((field) => field.name === "facility") && other.required.some(({ kind }) => kind === "enter");
  const isSyslogText = supply === "details" && isInSyslog && !hasKeys(other);
  return (isSyslogText ? EXCEPT_TIME : columns).test(name);
}
