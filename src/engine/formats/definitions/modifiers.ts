/**
 * Prefixes of a format string that change how any format reads a file, but not what it is called: `ansi:` and
 * `windows-1252:` (see cleanup.ts), and `tz(Europe/Berlin):` for the zone of timestamps that have none.
 */

import { timeZoneNamed } from "../../functions/scalar/time-zone.js";
import { CLEANUPS, type Cleanup } from "../model/cleanup.js";
import type { Format } from "../model/format.js";
import { FormatError } from "../model/format-error.js";
import { directiveOf } from "./changing-format.js";

const ZONE = /^tz\(([^)]*)\)/;

/** Tests whether the prefix of a format string, without its colon, is a modifier. */
export const isModifier = (outer: string): boolean => ZONE.test(outer) || CLEANUPS.some((name) => name === outer);

/** Throws a {@link FormatError} for an unknown zone. */
export function modifiedFormat(outer: string, inner: Format): Format {
  const name = `${outer}:${inner.name}`;
  const [, zoneName] = ZONE.exec(outer) ?? [];
  if (zoneName === undefined) {
    return withCleanup(
      { ...inner, name },
      CLEANUPS.filter((one) => one === outer || inner.cleanup?.includes(one)),
    );
  }
  const zone = timeZoneNamed(zoneName);
  if (zone === undefined) throw new FormatError("bad-text", `"${zoneName}" is not a known time zone`);
  return { ...inner, name, zone };
}

export const withCleanup = (format: Format, cleanup: readonly Cleanup[]): Format => ({
  ...format,
  cleanup,
  ...(format.joins && { joins: { ...format.joins, cleanup } }),
});

/** W3C logs take no modifiers: their directives are located by byte offset, and their timestamps are UTC by definition. */
const takesModifiers = (format: string): boolean => directiveOf(format) === undefined;

export const withCleanupPrefixes = (format: string, cleanup: readonly Cleanup[]): string =>
  cleanup.length > 0 && takesModifiers(format) ? [...cleanup, format].join(":") : format;

/** Returns the format string that reads timestamps without a zone in `zone`. */
export const withZone = (format: string, zone: string | undefined): string =>
  zone !== undefined && takesModifiers(format) ? `tz(${zone}):${format}` : format;

/** The inverse of {@link withZone}. */
export function splitZone(text: string): { readonly zone: string | undefined; readonly format: string } {
  const [prefix, zone] = ZONE.exec(text) ?? [];
  return { zone, format: prefix === undefined ? text : text.slice(prefix.length + 1) };
}
