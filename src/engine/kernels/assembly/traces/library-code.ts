/** Tells the frames of runtimes and libraries from those of the application. */

import { isDigit } from "../ascii";
import { equalBytes } from "../bytes";
import { spanAddress, spanLength } from "../vector";
import { byteAt, find } from "./text";

const LIBRARY_METHODS: usize = 0;
const GO_PACKAGES: usize = 1;
const LIBRARY_PATHS: usize = 2;

/** For each list, the address of its spans (u32). An empty span ends a list. */
let lists: usize = 0;

export function useLibraryLists(address: usize): void {
  lists = address;
}

function startsWithAny(list: usize, at: usize, end: usize): bool {
  // Every entry has at least two bytes.
  const head = load<u16>(at);
  for (let entry = usize(load<u32>(lists + (list << 2))); spanLength(load<u64>(entry)) != 0; entry += 8) {
    const word = spanAddress(load<u64>(entry));
    const length = spanLength(load<u64>(entry));
    if (load<u16>(word) == head && at + length <= end && equalBytes(word, at, length)) return true;
  }
  return false;
}

function contains(start: usize, end: usize, word: usize, length: u32): bool {
  const head = v128.load8_splat(word);
  const second = v128.load8_splat(word, 1);
  for (let at = start; at + length <= end; at += 16) {
    let bits = i8x16.bitmask(v128.and(i8x16.eq(v128.load(at), head), i8x16.eq(v128.load(at, 1), second)));
    for (; bits != 0; bits &= bits - 1) {
      const found = at + usize(ctz(bits));
      if (found + length <= end && equalBytes(word, found, length)) return true;
    }
  }
  return false;
}

/** Proxies and other generated classes have `$$` in their names. */
export function isOwnMethod(at: usize, end: usize): bool {
  if (startsWithAny(LIBRARY_METHODS, at, end) || isDigit(byteAt(at))) return false;
  return find(at, end, ".") != 0 && find(at, end, "$$") == 0;
}

export function isOwnGoFunction(at: usize, end: usize): bool {
  return !startsWithAny(GO_PACKAGES, at, end);
}

export function isOwnPath(at: usize, end: usize): bool {
  for (let entry = usize(load<u32>(lists + (LIBRARY_PATHS << 2))); spanLength(load<u64>(entry)) != 0; entry += 8) {
    if (contains(at, end, spanAddress(load<u64>(entry)), spanLength(load<u64>(entry)))) return false;
  }
  return at < end;
}
