/**
 * Formats that change within a file: a directive such as `#Fields: date time c-ip` defines the columns of the following
 * lines.
 */

import { type FormatSegment, formatOfSegments, segmentsOf } from "../../../job/format-segments.js";
import type { Detector } from "../model/detector.js";
import type { FieldSpec, Format } from "../model/format.js";
import type { FormatSpec } from "../model/format-spec.js";
import { latin1Of } from "../model/latin1.js";
import { parseSpec, splitPrefix, withPrefix } from "../model/spec-syntax.js";
import { nextW3cFormatString, W3C_DIRECTIVE, w3cFormatString } from "./w3c.js";

/** Returns the prefix of lines that can change the format, or undefined if the format is fixed. */
export const directiveOf = (format: string): string | undefined =>
  segmentsOf(format).every((segment) => isW3c(parseSpec(segment.format))) ? W3C_DIRECTIVE : undefined;

const isW3c = ({ prefixes, base }: FormatSpec): boolean =>
  prefixes.every(({ kind }) => kind === "zone") && base.kind === "columns" && base.name === "w3c";

/** Whether a line has a directive anywhere, for example after a wrapper. */
export const containsDirective = (line: Uint8Array): boolean => latin1Of(line).includes(W3C_DIRECTIVE);

/** Returns the format after a directive, or undefined if it lists no columns. */
function formatAfter(before: string, directive: string): string | undefined {
  const { prefix, inner } = splitPrefix(before);
  const after = nextW3cFormatString(inner, directive);
  return after === undefined || prefix === undefined ? after : withPrefix(prefix, after);
}

/** A directive and its offset in the decoded file. */
export interface DirectiveLine {
  readonly start: number;
  readonly text: string;
}

/** Splits a file into format segments at its directives. */
export function segmentsFrom(format: string, directives: readonly DirectiveLine[]): readonly FormatSegment[] {
  const segments = [...segmentsOf(format).slice(0, 1)];
  for (const { start, text } of directives) {
    const last = segments.at(-1);
    const before = last?.format ?? format;
    // The first line's directive is already part of the format.
    const after = start === last?.start ? undefined : formatAfter(before, text);
    if (after !== undefined && after !== before) segments.push({ start, format: after });
  }
  return segments;
}

/** Like {@link segmentsFrom}, but returns a format string. */
export const formatFrom = (format: string, directives: readonly DirectiveLine[]): string =>
  formatOfSegments(segmentsFrom(format, directives));

/** Applies the directives in a sample. `lines` must be views into the file's text, starting at its first line. */
export function withChanges(format: string, lines: readonly Uint8Array[]): string {
  const directive = directiveOf(format);
  const [first] = lines;
  if (directive === undefined || first === undefined) return format;
  const directives = lines.flatMap((line) => {
    const text = line[0] === directive.charCodeAt(0) ? Buffer.from(line).toString("latin1") : "";
    return text.startsWith(directive) ? [{ start: line.byteOffset - first.byteOffset, text }] : [];
  });
  return formatFrom(format, directives);
}

/** Returns the union of all segments' fields. Each line is still parsed with its own segment's format. */
export function changingFormat(name: string, formats: readonly Format[]): Format {
  const fields = new Map<string, FieldSpec>();
  for (const format of formats) {
    for (const field of format.fields) if (!fields.has(field.name)) fields.set(field.name, field);
  }
  const description = `${formats[0]?.description ?? ""}; its columns change`;
  return {
    name,
    description,
    mixing: "none",
    required: [],
    optional: [],
    derivations: [],
    fields: [...fields.values()],
  };
}

/** Later directives inside a wrapper are ignored, because their offsets are not file offsets. */
export const W3C_HEADER: Detector = {
  priority: "declared",
  formats: ({ head }, isWrapped) => {
    const format = head.some((line) => line[0] === 0x23) ? w3cFormatString(head) : undefined;
    return [format === undefined || isWrapped ? format : withChanges(format, head)];
  },
};
