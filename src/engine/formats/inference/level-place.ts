/** Finds a place in the header of a line that keeps holding level names, as in `10:15:30 4120/shop E/CartView: failed`. */

import { getOrCreate } from "../../../base/get-or-create.js";
import { spread } from "../lines/sample-lines.js";
import { type LevelPlace, WORD_SEPARATORS } from "../model/format-spec.js";
import { CLEAR_LEVELS } from "../model/levels.js";

const PROBED_LINES = 200;
const MAX_WORDS = 12;
const MIN_SHARE = 0.6;
/** macOS writes `Default` for most lines. */
const NAMES: ReadonlySet<string> = new Set([...CLEAR_LEVELS, "default", "fault"]);
const LETTER = /^[VDIWEF]$/;
const SEPARATOR = new RegExp(`[${WORD_SEPARATORS}]+`);

/** Returns the runs of letters, digits and `_` in each of the first words. */
const partsOf = (line: string): readonly (readonly string[])[] =>
  line
    .trimStart()
    .split(SEPARATOR, MAX_WORDS)
    .map((word) => word.match(/\w+/g) ?? []);

export const textAt = (line: string, [word, part]: LevelPlace): string => partsOf(line)[word]?.[part] ?? "";

/** One name may be a constant. Letters such as `I` and `D` may stand for anything, unless a warning or an error is among them. */
function areLevels(names: ReadonlySet<string>): boolean {
  const hasLetters = [...names].some((name) => LETTER.test(name));
  return names.size > 1 && (!hasLetters || ((names.has("I") || names.has("D")) && (names.has("W") || names.has("E"))));
}

/** Returns the first such place. `lines` are the starts of records. */
export function levelPlaceOf(lines: readonly string[]): LevelPlace | undefined {
  const probes = spread(lines, PROBED_LINES);
  const places = new Map<string, { readonly place: LevelPlace; readonly names: string[] }>();
  for (const line of probes) {
    for (const [word, parts] of partsOf(line).entries()) {
      for (const [part, text] of parts.entries()) {
        if (!LETTER.test(text) && !NAMES.has(text.toLowerCase())) continue;
        getOrCreate(places, `${word} ${part}`, () => ({ place: [word, part] as const, names: [] })).names.push(text);
      }
    }
  }
  return [...places.values()].find(
    ({ names }) => names.length >= probes.length * MIN_SHARE && areLevels(new Set(names)),
  )?.place;
}
