/** Decides which columns each of the other formats in a mixed file supplies. See mixed-formats.ts. */

import type { Format, OtherFormats } from "./format.js";

export const EXCEPT_TIME = /^(?:_|record )(?:level|message|pattern|client|user)$|^filled message$/;
export const LEVEL_COLUMN = /^(?:_|record )level$/;

/** Whether the timestamps of a format are better than a syslog header. Those of text formats often lack a year or a zone. */
export const suppliesTime = ({ hasZone, required }: Format): boolean =>
  hasZone === true || required.some(({ kind }) => kind === "json" || kind === "logfmt");

/** Whether one of the other formats supplies a column. */
export function supplies({ supply, columns }: OtherFormats, other: Format, name: string): boolean {
  const isInSyslog =
    other.fields.some((field) => field.name === "facility") && other.required.some(({ kind }) => kind === "enter");
  const isSyslogText = supply === "details" && isInSyslog && !suppliesTime(other);
  return (isSyslogText ? EXCEPT_TIME : columns).test(name);
}
