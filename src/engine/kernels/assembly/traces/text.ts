/** Tests on a range of bytes [at, end). Words are ASCII. Loads may read up to 32 bytes past a range. */

@inline
export function byteAt(at: usize): u32 {
  return load<u8>(at);
}

@inline
function codeOf(word: string, index: usize): u32 {
  return load<u16>(changetype<usize>(word) + (index << 1));
}

function hasWordAt(at: usize, word: string): bool {
  const length = usize(word.length);
  for (let index: usize = 0; index < length; index++) if (byteAt(at + index) != codeOf(word, index)) return false;
  return true;
}

@inline
export function startsWith(at: usize, end: usize, word: string): bool {
  return byteAt(at) == codeOf(word, 0) && at + usize(word.length) <= end && hasWordAt(at, word);
}

export function endsWith(at: usize, end: usize, word: string): bool {
  return at + usize(word.length) <= end && hasWordAt(end - usize(word.length), word);
}

export function equals(at: usize, end: usize, word: string): bool {
  return at + usize(word.length) == end && hasWordAt(at, word);
}

/** Returns the address after `word` if the range starts with it, or else 0. */
@inline
export function after(at: usize, end: usize, word: string): usize {
  return startsWith(at, end, word) ? at + usize(word.length) : 0;
}

/** Returns the address of the first occurrence, or 0. */
export function find(start: usize, end: usize, word: string): usize {
  const last = usize(word.length) - 1;
  const head = i8x16.splat(i8(codeOf(word, 0)));
  const tail = i8x16.splat(i8(codeOf(word, last)));
  for (let at = start; at + last < end; at += 16) {
    let bits = i8x16.bitmask(v128.and(i8x16.eq(v128.load(at), head), i8x16.eq(v128.load(at + last), tail)));
    for (; bits != 0; bits &= bits - 1) {
      const found = at + usize(ctz(bits));
      if (found + last >= end) return 0;
      if (hasWordAt(found, word)) return found;
    }
  }
  return 0;
}

/** Returns the address after the first occurrence, or 0. */
export function findEnd(start: usize, end: usize, word: string): usize {
  const at = find(start, end, word);
  return at == 0 ? 0 : at + usize(word.length);
}

/** Returns the address of the last occurrence, or 0. */
export function findLast(start: usize, end: usize, word: string): usize {
  for (let at = end; at >= start + usize(word.length); at--) {
    if (hasWordAt(at - usize(word.length), word)) return at - usize(word.length);
  }
  return 0;
}
