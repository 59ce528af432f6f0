/** Writes the settings of the masking kernel to its memory. See `assembly/masking/settings.ts` for the layout. */

import { KEY_KIND, kindsOfMask, MASK_KINDS, type Mask, type PseudonymKey } from "../../job/masks.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { LinearMemory } from "../kernels/linear-memory.js";
import { ALPHABETS, KEY_CLASSES, TOKENS, WORD_CLASSES } from "./secret-words.js";

const NAMED_KEYS = 16;
const NAMED = 8;
const ROOT = 1;
const COLUMNS = 256;
const KEY_BYTES = 16;
const CACHE_BYTES = 8 << 16;

type Entry = readonly [text: Uint8Array, value: number];

/** The size of the kernel's workspace. Only text with many escapes touches more than a ninth of it. */
export const workspaceBytes = (textBytes: number): number => 9 * textBytes + 512;

/** The `ignored` characters may appear anywhere but at the start. */
function storeTrie(memory: LinearMemory, entries: readonly Entry[], ignoresCase: boolean, ignored = ""): Address {
  const maxStates = entries.reduce((sum, [text]) => sum + text.length, ROOT + 1);
  const { address } = memory.allocate(2 * maxStates * (COLUMNS + 1));
  const cells = new Uint16Array(memory.bytes.buffer, address, maxStates * (COLUMNS + 1)).fill(0);
  const rows = cells.subarray(maxStates);
  let last = ROOT;
  for (const [text, value] of entries) {
    let state = ROOT;
    for (const byte of text) {
      const at = state * COLUMNS + byte;
      if (rows[at] === 0) {
        last += 1;
        rows[at] = last;
        if (ignoresCase && byte >= 0x61 && byte <= 0x7a) rows[at - 0x20] = last;
        for (const character of ignored) rows[last * COLUMNS + character.charCodeAt(0)] = last;
      }
      state = rows[at] ?? 0;
    }
    cells[maxStates - state] = (cells[maxStates - state] ?? 0) | value;
  }
  return address + 2 * maxStates;
}

const entriesOf = (words: string, value: number): Entry[] => words.split(" ").map((word) => [Buffer.from(word), value]);

const numbered = (classes: Readonly<Record<string, string>>): Entry[] =>
  Object.values(classes).flatMap((words, index) => entriesOf(words, index + 1));

/** Returns the address of a `MaskSettings`. */
export function storeMaskSettings(memory: LinearMemory, mask: Mask, key?: PseudonymKey): Address {
  const kinds = kindsOfMask(mask);
  // The text of a nested key has only the last part of its path next to the value.
  const named = kinds
    .filter((kind) => kind.startsWith(KEY_KIND))
    .flatMap((kind) => entriesOf(kind.slice(KEY_KIND.length).replace(/^.*\.|[_-]/g, ""), NAMED));
  const keys = [...(kinds.includes("secrets") ? numbered(KEY_CLASSES) : []), ...named];
  for (const [text] of keys) text.reverse();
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
    storeTrie(memory, keys, true, "-_. "),
    storeTrie(memory, prefixes, false),
    storeTrie(memory, numbered(WORD_CLASSES), true),
    cache.address,
  ];
  const { address } = memory.allocate(KEY_BYTES + 4 * words.length);
  memory.texts.write(key ?? "", address, KEY_BYTES, "hex");
  new Uint32Array(memory.bytes.buffer, address + KEY_BYTES, words.length).set(words);
  return address;
}
