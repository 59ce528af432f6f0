/** Detection among formats of one's own: they come first, since who wrote them knows the files. */

import type { DetectedFormat } from "./detect-format.js";
import { FormatError } from "./format-error.js";
import { formatByName, wrapperByName } from "./formats.js";
import { runFieldProgram } from "./interpreter/field-program.js";
import { isOwn, ownSources } from "./own-formats.js";
import { unwrapLines, wrappedText } from "./wrappers.js";

const DETECT = "detect:";
const JUDGED_LINES = 100;
/** Other formats must read so many times as much. */
const OWN_LEAD = 1.5;

/** What asks for detection among all known formats and these; it travels as `--format` does. */
export const detectionText = (own: readonly string[]): string => `${DETECT}${JSON.stringify(own)}`;

/** The formats of {@link detectionText}; undefined for any other text. */
export function detectionAmong(text: string | undefined): readonly string[] | undefined {
  if (text?.startsWith(DETECT) !== true) return undefined;
  const parsed: unknown = JSON.parse(text.slice(DETECT.length));
  return Array.isArray(parsed) ? parsed.map(String) : [];
}

/** Works out the text of a format for lines, as `resolveFormat` does. */
type Resolve = (text: string, lines: readonly Uint8Array[]) => string;

/** One of `own` that reads half of the lines and no fewer than what was `found`; also within a wrapper, such as that of Docker. */
export function preferOwn(
  own: readonly string[],
  lines: readonly Uint8Array[],
  found: Pick<DetectedFormat, "format" | "parsed" | "reason">,
  resolve: Resolve,
): Pick<DetectedFormat, "format" | "reason"> {
  const judged = lines.filter((line) => line.length > 0).slice(0, JUDGED_LINES);
  let [best, most] = ["", Math.max(1, judged.length / 2)];
  for (const text of own) {
    const resolved = resolvedOwn(text, lines, resolve);
    const parsed = resolved === undefined ? 0 : judged.filter((line) => isRow(resolved, line)).length;
    if (resolved !== undefined && (best === "" ? parsed >= most : parsed > most)) [best, most] = [resolved, parsed];
  }
  if (best !== "" && (found.format === "plain" || most * OWN_LEAD >= found.parsed)) {
    return { format: best, reason: () => `reads ${most} of the first ${judged.length} lines` };
  }
  const wrapped = wrappedText(found.format);
  if (wrapped === undefined || isOwn(wrapped.outer)) return found;
  const within = unwrapLines(wrapperByName(wrapped.outer), lines);
  const inner = preferOwn(own, within, { format: wrapped.inner, parsed: found.parsed, reason: found.reason }, resolve);
  return { format: `${wrapped.outer}:${inner.format}`, reason: inner.reason };
}

const isRow = (format: string, line: Uint8Array): boolean => runFieldProgram(formatByName(format), line) !== undefined;

/** Undefined where the lines are of another kind, or have none of the keys that become fields. */
function resolvedOwn(text: string, lines: readonly Uint8Array[], resolve: Resolve): string | undefined {
  try {
    const resolved = resolve(text, lines);
    const { outer = "", inner = "" } = wrappedText(resolved) ?? {};
    const names = new Set(formatByName(inner).fields.map(({ name }) => name));
    return ownSources(outer).every(({ from }) => names.has(from)) ? resolved : undefined;
  } catch (error) {
    if (error instanceof FormatError) return undefined;
    throw error;
  }
}
