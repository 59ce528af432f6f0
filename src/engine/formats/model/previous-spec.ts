/** Rewrites format strings for the previous release, which reads them in listings, manifests and segments. */

import { type BaseSpec, type FormatSpec, mapBases } from "./format-spec.js";
import { parseSpec, printSpec } from "./spec-syntax.js";

interface Rewrite {
  /** Matches every format string that needs the rewrite. */
  readonly marker: RegExp;
  readonly rewrite: (spec: FormatSpec) => FormatSpec;
}

const withoutPositions = ({ prefixes, base }: FormatSpec): FormatSpec => ({
  prefixes: prefixes.map((prefix) =>
    prefix.kind === "pairs" ? { ...prefix, keys: prefix.keys.replace(/#\w+$/, "#") } : prefix,
  ),
  base,
});

const DJANGO_AS_PLAIN: BaseSpec = {
  kind: "plain",
  options: { time: "iso", reach: 30, level: "marked", begins: ["<text>"] },
};

const withoutDjango = (spec: FormatSpec): FormatSpec =>
  mapBases(spec, (base) => (base.kind === "named" && base.name === "django-verbose" ? DJANGO_AS_PLAIN : base));

/** One entry for each syntax that this release has added. The next release empties the list. */
const REWRITES: readonly Rewrite[] = [
  { marker: /#\w+\):/, rewrite: withoutPositions },
  { marker: /django-verbose/, rewrite: withoutDjango },
];

/** Returns the nearest format string that the previous release understands, which is usually `format` itself. Never throws. */
export const previousFormatString = (format: string): string =>
  REWRITES.reduce(
    (text, { marker, rewrite }) => (marker.test(text) ? printSpec(rewrite(parseSpec(text))) : text),
    format,
  );
