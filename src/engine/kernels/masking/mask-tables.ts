/** Writes the settings of the masking kernel to its memory. See `assembly/masking/settings.ts` for the layout. */

import { KEY_KIND, kindsOfMask, MASK_KINDS, type Mask, type PseudonymKey } from "../../../job/masks.js";
import type { Address } from "../kernel-exports.js";
import type { LinearMemory } from "../linear-memory.js";
import { ALPHABETS, KEY_CLASSES, OPTION_CLASSES, TOKENS, WORD_CLASSES } from "./secret-words.js";

const NAMED_KEYS = 16;
const NAMED = 16;
const ROOT = 1;
const COLUMNS = 256;
const KEY_BYTES = 16;
const CACHE_BYTES = 8 << 16;

type Entry = readonly [text: string, value: number];

interface TrieOptions {
  readonly ignoresCase?: boolean;
  readonly isReversed?: boolean;
  /** These characters may appear anywhere but at the start. */
  readonly ignored?: string;
}

/** The size of the kernel's workspace. Only text with many escapes touches more than the size of the text. */
export const workspaceBytes = (textBytes: number): number => 17 * textBytes + 512;

/** Returns the encodings of a letter outside ASCII: in both cases, also decomposed, and in Windows-1252. */
function spellingsOf(letter: string): readonly Buffer[] {
  const upper = letter.toUpperCase();
  const cases = [letter, letter.toLowerCase(), upper, upper.toLowerCase()].filter((text) => /^\P{ASCII}$/u.test(text));
  return cases.flatMap((text) => [
    Buffer.from(text),
    Buffer.from(text.normalize("NFD")),
    ...(text >= "\xc0" && text <= "\xff" ? [Buffer.from(text, "latin1")] : []),
  ]);
}

const maxStatesOf = (text: string): number =>
  Buffer.byteLength(text) === text.length
    ? text.length
    : Buffer.concat([...text].flatMap(spellingsOf)).length + text.length;

/** All spellings of a letter lead to the same state. */
function storeTrie(memory: LinearMemory, entries: readonly Entry[], options: TrieOptions = {}): Address {
  const { ignoresCase = false, isReversed = false, ignored = "" } = options;
  const maxStates = entries.reduce((sum, [text]) => sum + maxStatesOf(text), ROOT + 1);
  const { address, isFresh } = memory.allocate(2 * maxStates * (COLUMNS + 1));
  const cells = new Uint16Array(memory.bytes.buffer, address, maxStates * (COLUMNS + 1));
  if (!isFresh) cells.fill(0);
  const rows = cells.subarray(maxStates);
  let last = ROOT;
  const step = (state: number, byte: number, target?: number): number => {
    const at = state * COLUMNS + byte;
    if (rows[at] === 0 && target === undefined) {
      last += 1;
      for (let index = 0; index < ignored.length; index += 1) rows[last * COLUMNS + ignored.charCodeAt(index)] = last;
    }
    rows[at] ||= target ?? last;
    return rows[at] ?? 0;
  };
  const stepLetter = (state: number, letter: string): number => {
    const code = letter.charCodeAt(0);
    let target = code < 0x80 ? step(state, code) : undefined;
    if (ignoresCase && code >= 0x61 && code <= 0x7a) step(state, code - 0x20, target);
    if (target !== undefined) return target;
    for (const spelling of spellingsOf(letter)) {
      const bytes = isReversed ? spelling.reverse() : spelling;
      target = bytes.reduce((from, byte, at) => step(from, byte, at === bytes.length - 1 ? target : undefined), state);
    }
    return target ?? state;
  };
  for (const [text, value] of entries) {
    const state = (isReversed ? [...text].reverse() : [...text]).reduce(stepLetter, ROOT);
    cells[maxStates - state] = (cells[maxStates - state] ?? 0) | value;
  }
  return address + 2 * maxStates;
}

const entriesOf = (words: string, value: number): Entry[] => words.split(" ").map((word) => [word, value]);

const numbered = (classes: Readonly<Record<string, string>>): Entry[] =>
  Object.values(classes).flatMap((words, index) => entriesOf(words, index + 1));

/** An entry is a program, a space and the letter of an option. */
const optionEntries = (): Entry[] =>
  Object.values(OPTION_CLASSES).flatMap((options, index) =>
    Object.entries(options).flatMap(([letters, programs]) =>
      programs
        .split(" ")
        .flatMap((program) => [...letters].map((letter): Entry => [`${program} ${letter}`, index + 1])),
    ),
  );

/** Returns the address of a `MaskSettings`. */
export function storeMaskSettings(memory: LinearMemory, mask: Mask, key?: PseudonymKey): Address {
  const kinds = kindsOfMask(mask);
  // The text of a nested key has only the last part of its path next to the value.
  const named = kinds
    .filter((kind) => kind.startsWith(KEY_KIND))
    .flatMap((kind) => entriesOf(kind.slice(KEY_KIND.length).replace(/^.*\.|[_-]/g, ""), NAMED));
  const keys = [...(kinds.includes("secrets") ? numbered(KEY_CLASSES) : []), ...named];
  const prefixes = Object.values(TOKENS).flatMap(([words, alphabet, minLength]) =>
    entriesOf(words, ALPHABETS.indexOf(alphabet) * 256 + minLength),
  );
  const cache = memory.allocate(kinds.includes("ips") ? CACHE_BYTES : 0);
  if (!cache.isFresh) memory.bytes.fill(0, cache.address, cache.address + cache.sizeBytes);
  const words = [
    Number(key !== undefined),
    MASK_KINDS.reduce(
      (bits, kind, bit) => bits | (Number(kinds.includes(kind)) << bit),
      named.length > 0 ? NAMED_KEYS : 0,
    ),
    storeTrie(memory, keys, { ignoresCase: true, isReversed: true, ignored: "-_. " }),
    storeTrie(memory, prefixes),
    storeTrie(memory, numbered(WORD_CLASSES), { ignoresCase: true }),
    storeTrie(memory, optionEntries()),
    cache.address,
  ];
  const { address } = memory.allocate(KEY_BYTES + 4 * words.length);
  memory.texts.write(key ?? "", address, KEY_BYTES, "hex");
  new Uint32Array(memory.bytes.buffer, address + KEY_BYTES, words.length).set(words);
  return address;
}
