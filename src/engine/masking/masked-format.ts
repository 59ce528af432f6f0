/** Keeps a mask from changing the format of a file, and the format from showing what the mask hides. */

import type { ScanMask } from "../../job/masks.js";
import { shortName } from "../formats/definitions/formats.js";
import { detectFormatLike, type FormatSample } from "../formats/detection/detect-format.js";
import { fitOf } from "../formats/detection/format-fit.js";
import { linesOf } from "../formats/lines/sample-lines.js";
import type { FormatSpec } from "../formats/model/format-spec.js";
import { parseSpec, printBase, printPrefix } from "../formats/model/spec-syntax.js";
import { isMaskable } from "../kernels/masking/masker.js";
import { columnLayoutOf } from "./column-layout.js";
import { formatAt } from "./mask-lines.js";

interface Detected {
  readonly sample: FormatSample;
  readonly format: string;
}

/** Returns the parts of a format that may quote its sample: keys, columns, titles, templates and the starts of records. */
function quotesOf({ prefixes, base }: FormatSpec): readonly string[] {
  const outer = prefixes.flatMap((prefix) => {
    if (prefix.kind === "mixed") return prefix.others.flatMap(quotesOf);
    return prefix.kind === "pairs" || prefix.kind === "embedded" ? printPrefix(prefix) : [];
  });
  if (base.kind === "plain") return [...outer, ...(base.options.begins ?? [])];
  const isDefinedByUser = base.kind === "template" && prefixes.some(({ kind }) => kind === "custom");
  const isFixed = base.kind === "named" || base.kind === "yearless" || base.kind === "pattern" || isDefinedByUser;
  return isFixed ? outer : [...outer, printBase(base)];
}

/**
 * Whether a format has words that were inferred from unquoted text, such as the keys of logfmt. Only its line shows whether such a word
 * is a secret: `Bearer TOKEN==` reads as the key `TOKEN`.
 */
export function quotesFreeText(spec: FormatSpec): boolean {
  const { prefixes, base } = spec;
  if (prefixes.some((prefix) => prefix.kind === "mixed" && prefix.others.some(quotesFreeText))) return true;
  const hasNames = base.kind === "columns" || (base.kind === "records" && base.records.kind !== "logfmt");
  const rest = {
    prefixes: prefixes.filter(({ kind }) => kind !== "mixed"),
    base: hasNames ? ({ kind: "named", name: base.kind } as const) : base,
  };
  return quotesOf(rest).length > 0;
}

/** Shorter words may be the syntax of a format string. */
const LONG_WORD = /[a-z\d]{8,}/g;

const textOf = ({ bytes, middle, end }: FormatSample): string =>
  Buffer.concat([bytes, middle, end].flatMap((part) => part ?? []))
    .toString("latin1")
    .toLowerCase();

/** Whether a format has a word of its sample that the mask has removed. */
export function quotesMaskedText({ format, sample }: Detected, masked: FormatSample): boolean {
  const words = quotesOf(parseSpec(format)).join(" ").toLowerCase().match(LONG_WORD) ?? [];
  const [before, after] = [textOf(sample), textOf(masked)];
  return words.some((word) => !after.includes(word) && before.includes(word));
}

const parsedLines = (format: string, sample: FormatSample): number => fitOf(format, linesOf(sample).sampled, 0).parsed;

/** Returns the format in which a masked file is read, given the formats that were detected before and after masking. */
export function maskedFormat(mask: ScanMask, original: Detected, masked: Detected): string {
  const own = original.format;
  const isSameKind = shortName(own) === shortName(masked.format);
  // In another format, a scan would not find the columns that are masked by name.
  const isNeeded = !isSameKind && columnLayoutOf(formatAt(own, 0), mask).hasNames;
  if (isNeeded && !isMaskable(own, mask) && !quotesMaskedText(original, masked.sample)) return own;
  const visible = new Set(quotesOf(parseSpec(masked.format)));
  const isVisible = quotesOf(parseSpec(own)).every((quote) => visible.has(quote));
  const format = isVisible ? own : isSameKind ? undefined : detectFormatLike(own, masked.sample);
  // Asterisks may replace a part of the header that the format requires.
  const isReadable =
    format !== undefined && 2 * parsedLines(format, masked.sample) >= parsedLines(own, original.sample);
  return isReadable ? format : masked.format;
}
