/** What to mask. `masking/mask-tables.ts` writes these structures, and has the same constants. */

export const SECRETS: u32 = 1;
export const CARDS: u32 = 2;
export const EMAILS: u32 = 4;
export const IPS: u32 = 8;
export const NAMED_KEYS: u32 = 16;

export const CACHE_BITS: u32 = 16;

@unmanaged
export class MaskSettings {
  keyLow: u64;
  keyHigh: u64;
  /** 0 without a pseudonym key. All addresses of one shape then get the same placeholder. */
  hasKey: u32;
  kinds: u32;
  /** Tries: the names of keys, reversed; the prefixes of tokens; other words; and programs with their options. */
  keys: usize;
  prefixes: usize;
  words: usize;
  options: usize;
  /** Recent IPv4 addresses, each followed by its pseudonym. */
  cache: usize;
}

/** A trie has a row of 256 states of 16 bits for each state. The root is state 1, and 0 means that nothing matches. */
export const ROOT: u32 = 1;

@inline
export function nextState(trie: usize, state: u32, byte: u32): u32 {
  return load<u16>(trie + (usize(state) << 9) + (usize(byte) << 1));
}

/** The values of the states precede the rows, in reverse order. */
@inline
export function stateValue(trie: usize, state: u32): u32 {
  return load<u16>(trie - (usize(state) << 1));
}

/** The values in the trie of words. */
export const LITERAL: u32 = 1;
export const SCHEME: u32 = 2;
export const FILE_SUFFIX: u32 = 3;
export const DESCRIPTIVE: u32 = 4;
export const FILLER: u32 = 5;
export const INTERFACE: u32 = 6;
export const VERSION_LABEL: u32 = 7;

export function classOfWord(settings: MaskSettings, start: usize, end: usize): u32 {
  let state = ROOT;
  for (let at = start; at < end && state != 0; at++) state = nextState(settings.words, state, load<u8>(at));
  return stateValue(settings.words, state);
}
