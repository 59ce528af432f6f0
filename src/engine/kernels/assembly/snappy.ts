/** Decompresses raw Snappy blocks, as specified in `format_description.txt` of google/snappy. */

/** Returns whether [start, end) is a valid block of exactly `bytes` bytes. May overwrite 32 bytes after the output. */
export function unsnappy(start: usize, end: usize, target: usize, bytes: u32): bool {
  let at = start;
  while (at < end && load<u8>(at) >= 0x80) at++;
  at++;
  let out = target;
  const outEnd = target + bytes;
  while (at < end) {
    const tag = u32(load<u8>(at++));
    const word = load<u32>(at);
    const kind = tag & 3;
    let length = usize(tag >> 2) + 1;
    if (kind == 0) {
      if (length > 60) {
        at += length - 60;
        length = usize(word & (u32.MAX_VALUE >> (u32(64 - length) << 3))) + 1;
        if (at > end) return false;
      }
      if (length > end - at || length > outEnd - out) return false;
      v128.store(out, v128.load(at));
      for (let done: usize = 16; done < length; done += 16) v128.store(out + done, v128.load(at + done));
      at += length;
      out += length;
      continue;
    }
    const distance = usize(select<u32>(((tag >> 5) << 8) | (word & 0xff), select<u32>(word & 0xffff, word, kind == 2), kind == 1));
    length = select<usize>(((tag >> 2) & 7) + 4, length, kind == 1);
    at += 1 << (kind - 1);
    if (distance - 1 >= out - target || length > outEnd - out) return false;
    const from = out - distance;
    if (distance >= min<usize>(length, 8)) {
      store<u64>(out, load<u64>(from));
      for (let done: usize = 8; done < length; done += 8) store<u64>(out + done, load<u64>(from + done));
    } else {
      for (let done: usize = 0; done < length; done++) store<u8>(out + done, load<u8>(from + done));
    }
    out += length;
  }
  return at == end && out == outEnd;
}
