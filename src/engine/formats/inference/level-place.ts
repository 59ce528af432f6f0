/** Finds a place in the header of a line that keeps holding level names, as in `10:15:30 4120/shop E/CartView: failed`. */

import { getOrCreate } from "../../../base/get-or-create.js";
import { spread } from "../lines/sample-lines.js";
import { type LevelPlace, WORD_SEPARATORS } from "../model/format-spec.js";
import { CLEAR_LEVELS, levelOfText } from "../model/levels.js";
import { levelIn } from "../parsing/find-level.js";

const PROBED_LINES = 100;
const MAX_WORDS = 12;
const MIN_SHARE = 0.6;
/** macOS writes `Default` for most lines. */
const NAMES: ReadonlySet<string> = new Set([...CLEAR_LEVELS, "default", "fault"]);
const LETTER = /^[VDIWEF]$/;
const SEPARATOR = new RegExp(`[${WORD_SEPARATORS}]+`);
const QUIET_LEVEL = /^(?:[Ii]nfo|[Ii]nformation|[Dd]ebug|[Nn]otice)$/;
const ENDS_IN_WORD = / [a-z]+ $/;

/** A level name in a line, and the word of which it is a part. */
interface Mention {
  readonly line: string;
  readonly word: string;
  readonly name: string;
}

function areLevels(mentions: readonly Mention[]): boolean {
  const names = new Set(mentions.map(({ name }) => name));
  // Letters such as `I` and `D` may stand for anything, unless a warning or an error is among them.
  if (mentions.some(({ name }) => LETTER.test(name)))
    return (names.has("I") || names.has("D")) && (names.has("W") || names.has("E"));
  // A single name may be a part of a repeated message.
  const isField = ({ line, word }: Mention): boolean =>
    QUIET_LEVEL.test(word) && !ENDS_IN_WORD.test(line.slice(0, line.indexOf(word)));
  return names.size > 1 || mentions.every(isField);
}

/** Returns the first such place, if the search for a level misreads a line. `lines` are the starts of records. */
export function misreadPlaceOf(lines: readonly string[], isBare: boolean): LevelPlace | undefined {
  const probes = spread(lines, PROBED_LINES);
  const places = new Map<string, { readonly place: LevelPlace; readonly mentions: Mention[] }>();
  for (const line of probes) {
    for (const [index, word] of line.trimStart().split(SEPARATOR, MAX_WORDS).entries()) {
      for (const [part, name] of (word.match(/\w+/g) ?? []).entries()) {
        if (!LETTER.test(name) && !NAMES.has(name.toLowerCase())) continue;
        const found = getOrCreate(places, `${index} ${part}`, () => ({ place: [index, part] as const, mentions: [] }));
        found.mentions.push({ line, word, name });
      }
    }
  }
  const first = [...places.values()].find(
    ({ mentions }) => mentions.length >= probes.length * MIN_SHARE && areLevels(mentions),
  );
  const isMisread = ({ line, name }: Mention): boolean =>
    ![null, levelOfText(levelIn(line, isBare) ?? "", "names")].includes(levelOfText(name, "names"));
  return first?.mentions.some(isMisread) ? first.place : undefined;
}
