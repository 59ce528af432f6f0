/**
 * Prefixes of a format string that change how any format reads a file, but not what it is called: `ansi:` and
 * `windows-1252:` (see cleanup.ts), and `tz(Europe/Berlin):` for the zone of timestamps that have none.
 *
 * Manifests, cache keys and threads already carry the format string, and a node that lacks a prefix rejects the job
 * instead of ignoring it. `tz` names a zone and not its rules, so nodes with different zone databases can disagree.
 */

import { formatOfSegments, segmentsOf } from "../../../job/format-segments.js";
import { logZoneNamed } from "../../time/time-zone.js";
import { CLEANUPS, type Cleanup } from "../model/cleanup.js";
import type { Format } from "../model/format.js";
import { FormatError } from "../model/format-error.js";
import { parseSpec, splitPrefix, withPrefix } from "../model/spec-syntax.js";
import { directiveOf } from "./changing-format.js";

export const cleanedFormat = (cleanup: Cleanup, inner: Format): Format =>
  withCleanup(
    { ...inner, name: withPrefix({ kind: "cleanup", cleanup }, inner.name) },
    CLEANUPS.filter((one) => one === cleanup || inner.cleanup?.includes(one)),
  );

/** Throws a {@link FormatError} for an unknown zone. */
export function zonedFormat(zoneName: string, inner: Format): Format {
  const zone = logZoneNamed(zoneName);
  if (zone === undefined) throw new FormatError("bad-text", `"${zoneName}" is not a known time zone`);
  return { ...inner, name: withPrefix({ kind: "zone", zone: zoneName }, inner.name), zone };
}

export const withCleanup = (format: Format, cleanup: readonly Cleanup[]): Format => ({
  ...format,
  cleanup,
  ...(format.joins && { joins: { ...format.joins, cleanup } }),
});

/** The directives of a W3C log are located by byte offset, and its timestamps are in UTC unless it declares local time. */
const takesModifiers = (format: string): boolean => directiveOf(format) === undefined;

export const withCleanupPrefixes = (format: string, cleanup: readonly Cleanup[]): string =>
  cleanup.length > 0 && takesModifiers(format)
    ? cleanup.reduceRight((inner, one) => withPrefix({ kind: "cleanup", cleanup: one }, inner), format)
    : format;

/** Returns the format string that reads timestamps without a zone in `zone`. */
export const withZone = (format: string, zone: string | undefined): string =>
  zone !== undefined && takesModifiers(format) ? withPrefix({ kind: "zone", zone }, format) : format;

/** Whether {@link withZone} applies to a format, and the format has no zone yet. */
export const takesZone = (format: string): boolean => takesModifiers(format) && splitZone(format).zone === undefined;

/** Like {@link withZone}, for a W3C log in local time. */
export const withZoneInSegments = (format: string, zone: string): string =>
  formatOfSegments(
    segmentsOf(format).map((segment) => ({ ...segment, format: withPrefix({ kind: "zone", zone }, segment.format) })),
  );

/** The inverse of {@link withZone}. */
export function splitZone(format: string): { readonly zone: string | undefined; readonly format: string } {
  const [prefix] = parseSpec(format).prefixes;
  return prefix?.kind === "zone"
    ? { zone: prefix.zone, format: splitPrefix(format).inner }
    : { zone: undefined, format };
}
