/**
 * A hash table of the JSON and logfmt keys seen so far, needed or not. One comparison with an entry validates a key and
 * finds where its value goes. The value of an unneeded key goes to a dummy slot, so that parsers handle all keys alike,
 * in any order.
 *
 * The programs of all formats share one table. The host allocates it zeroed; see record-steps.ts.
 */

import { Entry, findEntry, NONE, RecordProgram, slotAt } from "./records";

/** Longer keys are looked up in the program each time. */
const MAX_TEXT: u32 = 32;
const INDEX_BITS: u64 = 10;
const KEY_BYTES: usize = 64;
const KEYS_BYTES: usize = KEY_BYTES << usize(INDEX_BITS);
/** At this number of keys, the table is cleared. Some logs use IDs as keys. */
const MAX_KEYS: u32 = 512;

@unmanaged
export class CachedKey {
  /** The program's address and the node of the enclosing object. 0 marks a free entry. */
  owner: u64;
  /** The arrays of the key's slot, indexed by row. */
  kinds: usize;
  spans: usize;
  /** As in `Entry`. */
  slot: u32;
  child: u32;
  // The key's text is at TEXT_OFFSET.
}
const TEXT_OFFSET: usize = 32;

/** Starts with the entry for a key that is not needed, whose arrays are the dummy slot. Must match layout.ts. */
@unmanaged
export class KeyCache extends CachedKey {
  count: u32;
  // After KEY_BYTES come the table and one more entry, for a key that cannot be cached.
}

@inline
export function keysOf(program: RecordProgram): usize {
  return program.keyCache + KEY_BYTES;
}

/**
 * Returns 0 if no needed key has this first byte and length, modulo 32. This is much cheaper than a lookup. Must match
 * `storeKeyFilter` in record-steps.ts.
 */
@inline
export function mayBeNeeded(program: RecordProgram, key: usize, length: u32): u32 {
  return load<u8>(program.keyFilter + (((u32(load<u8>(key)) & 31) << 5) | (length & 31)));
}

@inline
export function ownerOf(program: RecordProgram, node: u32): u64 {
  return (u64(changetype<usize>(program)) << 32) | u64(node);
}

/**
 * Returns the entry for `length` bytes at `key`, which are a key and the byte that ends it. If there is none, returns
 * the free entry for it. `length` must be from 1 to {@link MAX_TEXT}.
 */
@inline
function probe(keys: usize, owner: u64, key: usize, length: u32): CachedKey {
  // The first eight bytes and the last two, which distinguish keys such as `upstream_addr` and `upstream_time`.
  const head = load<u64>(key) << u64((64 - (length << 3)) & u32(i32(length - 8) >> 31));
  const tail = u64(load<u16>(key + length - 3)) & (length < 3 ? 0 : 0xffff);
  let offset = usize(((head + tail + owner) * 0x9e3779b97f4a7c15) >> (64 - INDEX_BITS)) * KEY_BYTES;
  while (true) {
    const entry = keys + offset;
    const low = i8x16.bitmask(i8x16.eq(v128.load(key), v128.load(entry, TEXT_OFFSET)));
    const high = i8x16.bitmask(i8x16.eq(v128.load(key, 16), v128.load(entry, TEXT_OFFSET + 16)));
    const differences = ~u32(low | (high << 16)) << (MAX_TEXT - length);
    const found = load<u64>(entry);
    if (((found ^ owner) | u64(differences)) == 0 || found == 0) return changetype<CachedKey>(entry);
    offset = (offset + KEY_BYTES) & (KEYS_BYTES - 1);
  }
}

/** Looks up `length` bytes at `key`, which are a key and the byte that ends it. Returns 0 if they are not cached. */
@inline
export function findKey(keys: usize, owner: u64, key: usize, length: u32): usize {
  if (length > MAX_TEXT) return 0;
  const entry = probe(keys, owner, key, length);
  if (entry.owner == 0) return 0;
  return changetype<usize>(entry);
}

/**
 * Looks up a key of `length` bytes in the program. If `isCacheable`, caches it together with the byte that follows it.
 * The result is valid until the next call.
 */
export function resolveKey(program: RecordProgram, node: u32, key: usize, length: u32, isCacheable: bool): usize {
  const cache = changetype<KeyCache>(program.keyCache);
  const keys = keysOf(program);
  let cached = changetype<CachedKey>(keys + KEYS_BYTES);
  if (isCacheable && length < MAX_TEXT) {
    if (cache.count == MAX_KEYS) {
      memory.fill(keys, 0, KEYS_BYTES);
      cache.count = 0;
    }
    cache.count++;
    cached = probe(keys, ownerOf(program, node), key, length + 1);
    cached.owner = ownerOf(program, node);
    memory.copy(changetype<usize>(cached) + TEXT_OFFSET, key, MAX_TEXT);
  }
  const entry = changetype<Entry>(findEntry(program, node, key, length));
  const isListed = changetype<usize>(entry) != 0;
  const slot = isListed ? entry.slot : NONE;
  cached.slot = slot;
  cached.child = isListed ? entry.child : NONE;
  cached.kinds = slot == NONE ? cache.kinds : slotAt(program, slot).kinds;
  cached.spans = slot == NONE ? cache.spans : slotAt(program, slot).spans.values;
  return changetype<usize>(cached);
}

/** Stores a key's value, the text [start, end), for a row. */
@inline
export function setValue(key: CachedKey, row: u32, kind: u32, start: usize, end: usize): void {
  store<u8>(key.kinds + row, u8(kind));
  store<u64>(key.spans + (usize(row) << 3), u64(start) | (u64(end - start) << 32));
}
