/** Builds the trie of assembly/key-spellings.ts. */

import { RECORD_NONE } from "../../kernels/layout.js";

const NODE_WORDS = 4;
const [SLOT, CHILD, SIBLING] = [1, 2, 3];

/** Takes the slot of each normalized name. Returns the words of the nodes, starting with the root. */
export function spellingTrie(slots: ReadonlyMap<string, number>): readonly number[] {
  const words = [0, RECORD_NONE, 0, 0];
  /** Follows a link of a node, and adds a node for `byte` if it has no target. */
  const follow = (node: number, link: number, byte: number): number => {
    words[node + link] ||= 4 * (words.push(byte, RECORD_NONE, 0, 0) - NODE_WORDS - node);
    return node + (words[node + link] ?? 0) / 4;
  };
  for (const [name, slot] of slots) {
    let node = 0;
    for (let at = 0; at < name.length; at += 1) {
      const byte = name.charCodeAt(at);
      for (node = follow(node, CHILD, byte); words[node] !== byte; ) node = follow(node, SIBLING, byte);
    }
    words[node + SLOT] = slot;
  }
  return words;
}
