/**
 * Fills in Serilog's message templates, such as `Order {OrderId} took {Elapsed:0.00} ms`; see messagetemplates.org. As in
 * Serilog's console output, strings have no quotes and objects are JSON. Strings are Latin-1, one character per byte.
 */

import { orElse } from "../../../base/or-else.js";
import { jsonTokens, pathKey, type RecordTokens, textOfToken } from "../lines/tokens.js";
import { withoutColors } from "../model/levels.js";

/** An escaped brace, or a hole with its name, alignment and format. */
const HOLE = /\{\{|\}\}|\{[@$]?([\w.\x80-\xff]+)(?:,(-?\d{1,3}))?(?::([^{}]+))?\}/g;
/** A template can repeat a long value. Holes beyond this size stay as they are. */
const MAX_FILLED_BYTES = 1024 * 1024;

/** Returns null if the template has no holes. A hole without a value stays as it is. */
export function fillTemplate(template: string, record: string): string | null {
  const tokens = /[{}]/.test(template) ? jsonTokens(record) : undefined;
  if (tokens === undefined) return null;
  const renderings = arrayAt(tokens, ["@r"]);
  let [formatted, filledBytes] = [0, 0];
  const filled = template.replace(HOLE, (hole, name?: string, alignment?: string, format?: string) => {
    if (name === undefined) return hole.charAt(0);
    const rendering = format === undefined ? undefined : (renderings[formatted++] ?? renderingOf(tokens, name, format));
    const value = typeof rendering === "string" ? Buffer.from(rendering).toString("latin1") : propertyOf(tokens, name);
    if (value === undefined || filledBytes > MAX_FILLED_BYTES) return hole;
    const width = Number(alignment ?? 0);
    filledBytes += value.length + Math.abs(width);
    return width < 0 ? value.padEnd(-width) : value.padStart(width);
  });
  return withoutColors(filled);
}

function propertyOf(tokens: RecordTokens, name: string): string | undefined {
  const token = tokens.get(pathKey(["Properties", name])) ?? tokens.get(pathKey([name]));
  return token && (token.kind === "nothing" ? "null" : textOfToken(token, false));
}

/** `JsonFormatter` lists the formatted values of each property under `Renderings`. */
function renderingOf(tokens: RecordTokens, name: string, format: string): unknown {
  const entries = arrayAt(tokens, ["Renderings", name]) as readonly ({
    Format?: unknown;
    Rendering?: unknown;
  } | null)[];
  return entries.find((entry) => entry?.Format === format)?.Rendering;
}

function arrayAt(tokens: RecordTokens, path: readonly string[]): readonly unknown[] {
  const text = tokens.get(pathKey(path))?.text;
  if (text?.startsWith("[") !== true) return [];
  // The tokenizer accepts more than JSON does. The values are then shown without their format.
  return orElse(() => JSON.parse(Buffer.from(text, "latin1").toString()), []);
}
