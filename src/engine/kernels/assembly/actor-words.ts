/** Looks up the words of formats/model/actor-words.ts, in the table that formats/steps/actor-step.ts stores. */

import { DOT, NEWLINE, useText } from "./field-text";
import { i64At, isNull, isWordByte, spanAddress, spanLength, spanOf, Vector } from "./vector";

export const CLIENT: u32 = 1;
export const ORIGIN: u32 = 2;
export const TARGET: u32 = 4;
export const NEUTRAL: u32 = 8;
export const TOPIC: u32 = 16;
export const USER: u32 = 32;
export const ACCOUNT: u32 = 64;
export const BEFORE_USER: u32 = 128;
export const REJECTED: u32 = 256;
export const SIGN_IN: u32 = 512;
export const PREPOSITION: u32 = 1024;
export const AFTER_NAME: u32 = 2048;
export const ORDINARY: u32 = 4096;
export const COMMAND: u32 = 8192;
export const PLACEHOLDER: u32 = 16384;
export const ATTRIBUTE: u32 = 32768;

const SLOTS: u32 = 2048;
const MAX_WORD_BYTES: u32 = 24;
const PLAIN_WORD = memory.data(32);

let table: usize = 0;

/** Makes the first line of a row's text the current text, which is empty for NULL. `words` is the address of the table. */
export function useFirstLine(text: Vector, live: usize, row: u32, words: usize): void {
  useLine(load<u8>(live + row) != 0 && isNull(text, row) == 0 ? u64(i64At(text, row)) : 0, words);
}

/** The same for a span. */
@inline
export function useLine(span: u64, words: usize): void {
  table = words;
  let length = spanLength(span);
  for (let offset: u32 = 0; offset < length; offset += 16) {
    const bits = i8x16.bitmask(i8x16.eq(v128.load(spanAddress(span) + offset), i8x16.splat(i8(NEWLINE))));
    if (bits != 0) length = min(length, offset + u32(ctz(bits)));
  }
  useText(spanOf(spanAddress(span), length));
}

@inline
function isJoiner(byte: u32): bool {
  return byte == 0x5f || byte == DOT || byte == 0x2d;
}

@inline
export function isInWord(byte: u32): bool {
  return isWordByte(byte) || isJoiner(byte);
}

export function rolesOf(start: usize, end: usize): u32 {
  let hash: u32 = 0;
  let length: u32 = 0;
  for (let at = start; at < end; at++) {
    let byte = u32(load<u8>(at));
    if (isJoiner(byte)) continue;
    if (length == MAX_WORD_BYTES) return 0;
    if (byte - 0x41 < 26) byte |= 0x20;
    store<u8>(PLAIN_WORD + length++, byte);
    hash = hash * 31 + byte;
  }
  for (; ; hash++) {
    const slot = table + ((hash % SLOTS) << 3);
    if (load<u32>(slot) == 0) break;
    if (u32(load<u16>(slot, 4)) == length && memory.compare(load<u32>(slot), PLAIN_WORD, length) == 0) return load<u16>(slot, 6);
  }
  return 0;
}
