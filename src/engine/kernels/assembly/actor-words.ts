/** Looks up the words of formats/model/actor-words.ts, in the table that formats/steps/actor-step.ts stores. */

import { DOT, isWordByte, NEWLINE } from "./ascii";
import { findByte } from "./bytes";
import { useText } from "./field-text";
import { i64At, isNull, spanAddress, spanLength, spanOf, Vector } from "./vector";

/** What a word says about the text around it. This one means that the next address is the client. @sharedGroup WORD */
export const CLIENT: u32 = 1;
/** The same, unless a CLIENT word introduces another address. */
export const ORIGIN: u32 = 2;
/** The next address is not a client. */
export const TARGET: u32 = 4;
/** The preceding word decides, as in `server address`. */
export const NEUTRAL: u32 = 8;
/** The message is about a listening address or a version. */
export const TOPIC: u32 = 16;
/** A name follows. */
export const USER: u32 = 32;
/** A name follows, but only as a pair, a label or in quotes, and a USER word takes precedence. */
export const ACCOUNT: u32 = 64;
/** Precedes `user NAME`. */
export const BEFORE_USER: u32 = 128;
/** Precedes `user NAME` where a client has chosen the name, which can be any word. */
export const REJECTED: u32 = 256;
/** Precedes `for NAME` or `as NAME`. */
export const SIGN_IN: u32 = 512;
export const PREPOSITION: u32 = 1024;
/** Follows a name. */
export const AFTER_NAME: u32 = 2048;
/** Is not a name, unless it is quoted. */
export const ORDINARY: u32 = 4096;
/** Follows a name and a colon or brackets at the start of a message, as for sudo and cron. */
export const COMMAND: u32 = 8192;
/** Stands for a missing name, even in quotes. */
export const PLACEHOLDER: u32 = 16384;
/** After a USER word, it acts like ACCOUNT, as in `User Name: ada`. */
export const ATTRIBUTE: u32 = 32768;

/** @shared ACTOR_WORD_SLOTS */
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
  const start = spanAddress(span);
  useText(spanOf(start, u32(findByte(start, start + spanLength(span), NEWLINE) - start)));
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
