/** One step of a JSON shape, and the constants shared by the matching loops. See json-shapes.ts. */

/**
 * Step kinds, by what follows the step's text: a value, the start or end of a needed object, or the end of the line.
 */
export const VALUE: u32 = 0;
export const OPEN: u32 = 1;
export const CLOSE: u32 = 2;
export const END: u32 = 3;

/** Maximum length of a step's text. One more byte is reserved for an opening quote. */
export const MAX_TEXT: u32 = 47;
/** Longer texts use a slower comparison. */
export const MAX_FAST_TEXT: u32 = 32;

/** Search window sizes; see {@link Step}. */
export const SHORT_WINDOW: u16 = 16;
export const MEDIUM_WINDOW: u16 = 32;
export const LONG_WINDOW: u16 = 64;

export const QUOTE: u32 = 0x22;
export const BACKSLASH: u32 = 0x5c;
export const NO_QUOTE: u32 = 0;
export const QUOTES = memory.data<u8>([34, 34, 34, 34, 34, 34, 34, 34, 34, 34, 34, 34, 34, 34, 34, 34]);
export const BACKSLASHES = memory.data<u8>([92, 92, 92, 92, 92, 92, 92, 92, 92, 92, 92, 92, 92, 92, 92, 92]);
@unmanaged
export class Step {
  kind: u16;
  /** Number of bytes searched at once for the end of a string: 16, 32 or 64. */
  window: u16;
  slot: u32;
  textLength: u32;
  /** QUOTE if the value is expected to be a string, otherwise NO_QUOTE. */
  first: u32;
  // MAX_TEXT + 1 bytes of text follow.
}
export const STEP_BYTES: usize = 64;

@inline
export function textOf(step: Step): usize {
  return changetype<usize>(step) + 16;
}
