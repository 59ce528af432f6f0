/** The limits on the size of a footer. Gateways enforce them, and a restricted node keeps to them. */

export const FOOTER_LIMITS = {
  /** Of the JSON text. */
  bytes: 32 * 2 ** 20,
  /** As {@link countValues} counts them. */
  values: 2 ** 21,
  /** Applies to each list. */
  items: 100_000,
} as const;

/**
 * A commit and a merged segment each end once they have this many frames, each of which may have a stream of its own. A merged
 * segment can thus have twice as many.
 */
export const MAX_SEGMENT_FRAMES = 20_000;

const [QUOTE, BACKSLASH, COMMA, BRACKET, BRACE] = Buffer.from('"\\,[{');

/** Estimates the number of values in JSON without parsing it. `containers` counts its objects and arrays. */
export function countValues(json: Buffer): { readonly values: number; readonly containers: number } {
  let [commas, containers, isInString] = [0, 0, false];
  for (let at = 0; at < json.length; at += 1) {
    const byte = json[at];
    if (byte === BACKSLASH) at += 1;
    else if (byte === QUOTE) isInString = !isInString;
    else if (!isInString && byte === COMMA) commas += 1;
    else if (!isInString && (byte === BRACKET || byte === BRACE)) containers += 1;
  }
  return { values: commas + containers, containers };
}
