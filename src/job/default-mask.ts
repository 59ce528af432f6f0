/** What leaves for others masks secrets unless the user turns that off: the answers of MCP, HTML reports and notifications. */

import { joinMasks, kindsOfMask, layersOf, type Mask, masksOf, parseMask, withMasks } from "./masks.js";

export const DEFAULT_MASK: Mask = "secrets";

/** Turns off {@link DEFAULT_MASK}, but no other mask. */
const NO_DEFAULT = "none";

/** A {@link Mask} that may start with {@link NO_DEFAULT}, such as `none` or `none,emails`. */
export type MaskChoice = string;

export const turnsOffDefault = (choice: MaskChoice | undefined): boolean => kindsOfMask(choice)[0] === NO_DEFAULT;

/** Returns the kinds that a choice names. */
export const chosenMask = (choice: MaskChoice | undefined): Mask =>
  kindsOfMask(choice)
    .filter((kind) => kind !== NO_DEFAULT)
    .join();

/** Returns the canonical form of a value of `--mask`, or of a rule's `mask`. Throws like {@link parseMask}. */
export function parseMaskChoice(text: string): MaskChoice {
  const words = text.split(",");
  const kinds = words.filter((word) => word.trim().toLowerCase() !== NO_DEFAULT);
  if (kinds.length === words.length) return parseMask(text);
  return kinds.length === 0 ? NO_DEFAULT : `${NO_DEFAULT},${parseMask(kinds.join())}`;
}

/** Returns the union of choices. Throws like {@link parseMask}. */
export const joinMaskChoices = (...choices: readonly (MaskChoice | undefined)[]): MaskChoice =>
  choices.some(Boolean) ? parseMaskChoice(choices.flatMap(kindsOfMask).join()) : "";

/** Adds the default mask to a value of `--format`, unless `choice` turns it off. */
export function withDefaultMask(format: string | undefined, choice: MaskChoice | undefined): string | undefined {
  const masks = masksOf(format);
  if (turnsOffDefault(choice) || layersOf(masks).flatMap(kindsOfMask).includes(DEFAULT_MASK)) return format;
  return withMasks(format, { ...masks, requested: joinMasks(masks?.requested, DEFAULT_MASK) });
}
