/**
 * Structures shared by the JSON, logfmt and CSV kernels. A record program is a tree with one node per object. It lists
 * the needed keys, and the slots that receive their values. The host builds it in record-steps.ts.
 */

import { equalBytes } from "./bytes";
import { setI64, spanOf, Vector } from "./vector";

/** The kinds of tokens. This one stands for a missing key. @sharedGroup TOKEN_KIND */
export const ABSENT: u32 = 0;
/** A string without escapes. */
export const TEXT: u32 = 1;
/** A string with escapes. */
export const ESCAPED: u32 = 2;
/** A number, or unquoted text in a format that does not distinguish numbers from strings. */
export const BARE: u32 = 3;
/** `true` or `false`. */
export const BOOLEAN: u32 = 4;
/** An explicit null or an empty value. */
export const NULL_VALUE: u32 = 5;
/** The raw text of an object or array. */
export const NESTED: u32 = 6;

/** Marks a missing slot, entry or node in a record program. @shared RECORD_NONE */
export const NONE: u32 = 0xffffffff;

/** Number of rows in the batch that is being parsed. */
let batchRows: u32 = 0;

/** Output for one needed key: a span and a token kind per row. */
@unmanaged
export class Slot {
  spans: Vector;
  kinds: usize;
  /** 0 until the key first appears. An unused slot is never cleared, so it costs nothing. */
  isUsed: u32;
}

@unmanaged
export class Entry {
  key: usize;
  keyLength: u32;
  /** Slot index, or NONE. */
  slot: u32;
  /** Node index for a nested object, or NONE. */
  child: u32;
}

/** The needed keys of an object: entries [first, first + count). */
@unmanaged
export class Node {
  first: u32;
  count: u32;
  /** The entry to try first, because keys usually appear in the same order. */
  hint: u32;
}

@unmanaged
export class RecordProgram {
  nodes: usize;
  entries: usize;
  slots: usize;
  /** The addresses of the used slots. */
  usedSlots: usize;
  usedCount: u32;
  /** The `KeyGraph` (see key-graph.ts), or 0 for CSV. */
  graph: usize;
  /** The root of the trie in key-spellings.ts, or 0. */
  spellings: usize;
  /** 1 if a logfmt value can be in single quotes. */
  readsSingleQuotes: u32;
  /** The slot for the values of all keys that have no other slot, or NONE. */
  otherSlot: u32;
}

@inline
export function slotAt(program: RecordProgram, slot: u32): Slot {
  return changetype<Slot>(program.slots + usize(slot) * offsetof<Slot>());
}

@inline
function usedSlotAt(program: RecordProgram, index: u32): Slot {
  return changetype<Slot>(usize(load<u32>(program.usedSlots + (usize(index) << 2))));
}

function clearSlot(slot: Slot, rows: u32): void {
  memory.fill(slot.kinds, u8(ABSENT), rows);
  memory.fill(slot.spans.values, 0, usize(rows) * slot.spans.stride);
}

export function useSlot(program: RecordProgram, slot: Slot): void {
  slot.isUsed = 1;
  store<u32>(program.usedSlots + (usize(program.usedCount++) << 2), u32(changetype<usize>(slot)));
  clearSlot(slot, batchRows);
}

/** Returns the slot for a key that has none of its own, or NONE. */
export function takeOtherSlot(program: RecordProgram): u32 {
  const slot = program.otherSlot;
  if (slot != NONE && slotAt(program, slot).isUsed == 0) useSlot(program, slotAt(program, slot));
  return slot;
}

/** Begins a batch of `rows` rows by clearing the used slots. */
export function clearSlots(program: RecordProgram, rows: u32): void {
  batchRows = rows;
  for (let index: u32 = 0; index < program.usedCount; index++) clearSlot(usedSlotAt(program, index), rows);
}

@inline
export function clearRow(program: RecordProgram, row: u32): void {
  for (let index: u32 = 0; index < program.usedCount; index++) {
    const slot = usedSlotAt(program, index);
    store<u8>(slot.kinds + row, u8(ABSENT));
    setI64(slot.spans, row, 0);
  }
}

@inline
export function setSlot(program: RecordProgram, slot: u32, row: u32, kind: u32, start: usize, end: usize): void {
  if (slot == NONE) return;
  store<u8>(slotAt(program, slot).kinds + row, u8(kind));
  setI64(slotAt(program, slot).spans, row, spanOf(start, u32(end - start)));
}

const UNNEEDED = memory.data<u32>([0, 0, NONE, NONE]);

/** Returns a node's entry for a key. If the key is not needed, the entry has neither a slot nor a child. */
export function findEntry(program: RecordProgram, nodeIndex: u32, key: usize, length: u32): Entry {
  if (nodeIndex == NONE) return changetype<Entry>(UNNEEDED);
  const node = changetype<Node>(program.nodes + usize(nodeIndex) * offsetof<Node>());
  let index = node.hint;
  for (let tried: u32 = 0; tried < node.count; tried++) {
    if (index >= node.count) index = 0;
    const entry = changetype<Entry>(program.entries + usize(node.first + index) * offsetof<Entry>());
    index++;
    if (entry.keyLength == length && equalBytes(entry.key, key, length)) {
      node.hint = index;
      if (entry.slot != NONE && slotAt(program, entry.slot).isUsed == 0) useSlot(program, slotAt(program, entry.slot));
      return entry;
    }
  }
  return changetype<Entry>(UNNEEDED);
}
