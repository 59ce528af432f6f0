/**
 * Finds the keys that picks read in any spelling, with a trie of their normalized names; see `normalizedName` in
 * formats/model/pick.ts. The keys of nested objects continue where the enclosing key ends. formats/steps/key-spellings.ts builds the trie.
 */

import { NONE, RecordProgram, slotAt, useSlot } from "./records";

@unmanaged
export class Spelling {
  /** The last character of the prefix that this node stands for. */
  byte: u32;
  /** The slot of the name that ends here, or NONE. */
  slot: u32;
  /** Distances in bytes to the first child and to the next sibling, or 0. */
  child: u32;
  sibling: u32;
}

@inline
function linked(node: Spelling, distance: u32): Spelling | null {
  return changetype<Spelling | null>(distance == 0 ? 0 : changetype<usize>(node) + distance);
}

/** Returns null if no name continues with the key in [start, end). */
export function followKey(from: Spelling | null, start: usize, end: usize): Spelling | null {
  let node = from;
  for (let at = start; at < end && node != null; at++) {
    let byte = u32(load<u8>(at));
    if (byte == 0x2d || byte == 0x5f || byte == 0x40 || byte == 0x2e || byte == 0x20) continue; // - _ @ . and space
    if (byte - 0x41 < 26) byte |= 0x20;
    node = linked(node, node.child);
    while (node != null && node.byte != byte) node = linked(node, node.sibling);
  }
  return node;
}

/** Returns the slot of the name that ends at a node, or NONE. */
export function slotOfSpelling(program: RecordProgram, node: Spelling | null): u32 {
  if (node == null || node.slot == NONE) return NONE;
  if (slotAt(program, node.slot).isUsed == 0) useSlot(program, slotAt(program, node.slot));
  return node.slot;
}
