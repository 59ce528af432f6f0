/**
 * Files that mix the output of several programs, as containers and the journal do. In `or(["json","gin"]):logfmt:…`, the
 * main format defines the columns. The other formats supply the time, the level and the message of their own records.
 *
 * The union of all formats' columns would make types and `SELECT *` depend on a few stray lines. The list comes from the
 * start of the file only, so that appending does not invalidate cached results.
 */

import { RULES } from "../lines/record-shapes.js";
import type { Format, OtherFormats } from "../model/format.js";
import { FormatError } from "../model/format-error.js";
import { parseSpec, withPrefix } from "../model/spec-syntax.js";
import { EXCEPT_TIME, suppliesTime } from "../model/supplied-columns.js";
import { messageWrapper, wrapFormat } from "./wrappers.js";

/** The canonical columns under both of their names. `_offset` does not depend on the format. */
export const CANONICAL = /^(?:_|record )(?:time|level|message|pattern|client|user)$|^filled message$/;
/** Adds the fields of a message log and of its wrappers. */
export const COMMON_COLUMNS = new RegExp(
  `${CANONICAL.source}|^(?:time|level|severity|message|container[_ ]\\w+|stream|service|pod|container|host|app|pid|facility|prefix\\d)$`,
);

export const mixedFormatString = (others: readonly string[], main: string): string =>
  withPrefix({ kind: "mixed", others: others.map(parseSpec) }, main);

/** Whether a format is one of the syslog formats, whose messages can be records of any other. JSON may have a facility too. */
export const isSyslog = ({ fields, isGeneral, required }: Format): boolean =>
  isGeneral === true &&
  fields.some(({ name }) => name === "facility") &&
  !required.some(
    (one) => (one.kind === "json" || one.kind === "logfmt") && one.fields.some(({ field }) => field === "facility"),
  );

/** Other records are not rows of an access log, because they would count as requests. */
export function supplyOf(main: Format): OtherFormats["supply"] {
  if (main.isPlain === true || isSyslog(main)) return "details";
  const has = (field: string): boolean => main.fields.some(({ name }) => name === field);
  const isKeyed = main.required.some(
    ({ kind }) => kind === "logfmt" || (kind === "json" && main.hasFixedKeys !== true),
  );
  return has("status") && !has("message") && !isKeyed ? "records" : "rows";
}

/** Whether a format's lines can be parsed without their neighbors and their offsets. */
export const canMix = ({ required, joins, others }: Format): boolean =>
  joins === undefined &&
  others === undefined &&
  !required.some(({ kind }) => ["csv", "enter", "header", "same-directive"].includes(kind));

/** Throws a {@link FormatError} if one of the formats cannot be mixed. */
export function mixedFormat(name: string, main: Format, others: readonly Format[]): Format {
  const unfit = [main, ...others].find((format) => !canMix(format));
  if (unfit !== undefined) throw new FormatError("bad-text", `or(…) does not support the format "${unfit.name}"`);
  // Other formats parse the messages of syslog. With `plain` among them, they parse the lines without a header instead.
  const isInMessages = isSyslog(main) && !others.some(({ isPlain }) => isPlain);
  const supply = isSyslog(main) && !isInMessages ? "rows" : supplyOf(main);
  // The lines are joined into records once, for all formats.
  const shapes = supply === "rows" ? others.flatMap((other) => other.startShapes ?? []) : [];
  const isMultiline = main.startShapes !== undefined || shapes.includes(RULES.text);
  const startShapes = isMultiline && { startShapes: [...new Set([...(main.startShapes ?? []), ...shapes])] };
  const formats = others.map(({ startShapes: _, ...other }) => ({
    ...(isInMessages ? wrapFormat(messageWrapper(main), other) : other),
    ...startShapes,
  }));
  // A syslog header with a year and a zone is at least as reliable as the timestamp in its message.
  const isHeaderComplete = isSyslog(main) && parseSpec(main.name).base.kind !== "yearless";
  const details = isHeaderComplete || (isSyslog(main) && !others.some(suppliesTime)) ? EXCEPT_TIME : CANONICAL;
  const timedLines = main.isPlain === true ? others.find((other) => other.timedLines)?.timedLines : undefined;
  return {
    ...main,
    name,
    ...(timedLines && { timedLines }),
    ...startShapes,
    others: { formats, supply, columns: supply === "details" ? details : COMMON_COLUMNS },
  };
}
