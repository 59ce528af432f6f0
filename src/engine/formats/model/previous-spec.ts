/** Rewrites format strings for the previous release, which reads them in listings, manifests and segments. */

/** Returns the nearest format string that version 0.5 understands, which is usually `format` itself. Never throws. */
export function previousFormatString(format: string): string {
  return format;
}
