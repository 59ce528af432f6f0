/** Detection of user-defined formats. They are preferred, because their author knows the files. */

import { masksOf, withMasks, withoutMasks } from "../../../job/masks.js";
import { formatByName, linesInside } from "../definitions/formats.js";
import { splitZone, withZone } from "../definitions/modifiers.js";
import { SAMPLED_LINES } from "../lines/sample-lines.js";
import { withoutFieldSets } from "../model/field-set-prefix.js";
import { FormatError } from "../model/format-error.js";
import { parseSpec, printBase, splitPrefix, withPrefix } from "../model/spec-syntax.js";
import { runFieldProgram } from "../parsing/parse-line.js";
import type { Detection } from "./detect-lines.js";

/** A built-in format must parse this many times as many lines to win. */
const CUSTOM_LEAD = 1.5;

/** Encodes a request to detect among the built-in formats and these. It is passed like `--format`. */
export const detectionRequest = (own: readonly string[]): string => printBase({ kind: "detect", custom: own });

/** Decodes {@link detectionRequest}. Returns undefined for any other string. */
export function detectionAmong(requested: string): readonly string[] | undefined {
  const { prefixes, base } = parseSpec(requested);
  return prefixes.length === 0 && base.kind === "detect" ? base.custom : undefined;
}

/** Whether a value of `--format` leaves the choice to detection. */
export function isDetected(requested: string | undefined): boolean {
  const text = withoutFieldSets(withoutMasks(requested));
  return text === undefined || detectionAmong(splitZone(text).format) !== undefined;
}

/** Adds a zone for timestamps that have none to a value of `--format`, unless that already has one. */
export function requestInZone(requested: string | undefined, zone: string | undefined): string | undefined {
  const format = withoutMasks(requested);
  if (zone === undefined || splitZone(format ?? "").zone !== undefined) return requested;
  return withMasks(withZone(format ?? detectionRequest([]), zone), masksOf(requested));
}

/** A format string, and why it was chosen. */
type Choice = Omit<Detection, "parsed">;

/** Resolves a format string for a sample, like `resolveFormat`. */
type Resolve = (text: string, lines: readonly Uint8Array[]) => string;

/**
 * Prefers a user-defined format that parses half of the lines and is competitive with `found`, also inside a wrapper
 * such as Docker's.
 */
export function preferCustom(
  own: readonly string[],
  lines: readonly Uint8Array[],
  found: Detection,
  resolve: Resolve,
): Choice {
  const sampled = lines.filter((line) => line.length > 0).slice(0, SAMPLED_LINES);
  let [best, limit, bestKeys] = ["", Math.max(1, sampled.length / 2), 0];
  for (const text of own) {
    const resolved = resolvedCustom(text, lines, resolve);
    const keys = resolved === undefined ? undefined : countReadKeys(text, resolved);
    if (resolved === undefined || keys === 0) continue;
    const parsed = sampled.filter((line) => isRow(resolved, line)).length;
    const winsTie = best === "" || (keys ?? 0) > bestKeys;
    if (parsed > limit || (parsed === limit && winsTie)) [best, limit, bestKeys] = [resolved, parsed, keys ?? 0];
  }
  if (best !== "" && (formatByName(found.format).isPlain === true || limit * CUSTOM_LEAD >= found.parsed)) {
    return { format: best, reason: () => `reads ${limit} of the first ${sampled.length} lines` };
  }
  const { prefix, inner } = splitPrefix(found.format);
  if (prefix === undefined || prefix.kind === "custom" || prefix.kind === "pairs") return found;
  const { format, reason } = preferCustom(own, linesInside(prefix, lines), { ...found, format: inner }, resolve);
  return { format: withPrefix(prefix, format), reason };
}

/** Counts the keys that a file has among those that a format's computed fields read. Returns undefined if they read none. */
function countReadKeys(text: string, resolved: string): number | undefined {
  const [prefix] = parseSpec(text).prefixes;
  if (prefix?.kind !== "custom" || prefix.reads === undefined) return undefined;
  const { fields } = formatByName(resolved);
  return prefix.reads.filter((key) => fields.some(({ name }) => name === key)).length;
}

const isRow = (format: string, line: Uint8Array): boolean => runFieldProgram(formatByName(format), line) !== undefined;

/** Returns undefined if the lines have a different format or lack a mapped key. */
function resolvedCustom(text: string, lines: readonly Uint8Array[], resolve: Resolve): string | undefined {
  try {
    const resolved = resolve(text, lines);
    const { prefix, inner } = splitPrefix(resolved);
    const names = new Set(formatByName(inner).fields.map(({ name }) => name));
    return prefix?.kind === "custom" && prefix.sources.every(({ from }) => names.has(from)) ? resolved : undefined;
  } catch (error) {
    if (error instanceof FormatError) return undefined;
    throw error;
  }
}
