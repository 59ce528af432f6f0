/** Rewrites format strings for the previous release, which reads them in listings, manifests and segments. */

import type { FormatSpec } from "./format-spec.js";
import { parseSpec, printSpec } from "./spec-syntax.js";

interface Rewrite {
  /** Matches every format string that needs the rewrite. */
  readonly marker: RegExp;
  readonly rewrite: (spec: FormatSpec) => FormatSpec;
}

/** One entry for each syntax that this release has added. The next release empties the list. */
const REWRITES: readonly Rewrite[] = [];

/** Returns the nearest format string that the previous release understands, which is usually `format` itself. Never throws. */
export const previousFormatString = (format: string): string =>
  REWRITES.reduce(
    (text, { marker, rewrite }) => (marker.test(text) ? printSpec(rewrite(parseSpec(text))) : text),
    format,
  );
