/**
 * Parses JSON lines. One pass per line extracts the needed values and validates the whole object, so whether a line
 * parses does not depend on the query. Arrays are only checked for balanced brackets. Keys are compared without
 * unescaping, and the last duplicate wins.
 */

import { afterBlanks } from "./ascii";
import { hashKey } from "./hash";
import { CLOSE, isRecording, OPEN, recordMark, recordValue, SCALAR, STRING } from "./key-graph";
import { parseLines } from "./key-graph-walk";
import { followKey, slotOfSpelling, Spelling } from "./key-spellings";
import { endOfString, takeJsonValue } from "./record-values";
import { ABSENT, findEntry, NESTED, NONE, RecordProgram, setSlot, takeOtherSlot } from "./records";
import { beginList, endList, isListing, listToken, listValue } from "./token-list";

/** Maximum object nesting. Deeper lines are unparsed. */
const MAX_DEPTH: u32 = 64;

/** A nested object that is open. */
@unmanaged
class Frame {
  /** The node of the enclosing object, or NONE. */
  node: u32;
  /** The slot that receives the whole object, or NONE. */
  slot: u32;
  start: usize;
  /** A hash of the keys that lead to the enclosing object. */
  pathHash: u32;
  /** Where those keys lead in the trie of spellings. */
  spelling: Spelling | null;
}
const FRAMES = memory.data(MAX_DEPTH * offsetof<Frame>());

@inline
function frameAt(depth: u32): Frame {
  return changetype<Frame>(FRAMES + usize(depth) * offsetof<Frame>());
}

/** Parses each line as a JSON object, and returns the number that fail. */
export function takeJson(lines: usize, rows: u32, program: RecordProgram): u32 {
  return parseLines(lines, rows, program, parseObject);
}

/** Lists the members of one object at any depth. See token-list.ts. */
export function listJsonTokens(start: usize, end: usize, out: usize, capacity: u32): i32 {
  return endList(parseObject(start, end, beginList(out, capacity), 0));
}

function parseObject(start: usize, end: usize, program: RecordProgram, row: u32): bool {
  let at = skipWhitespace(start, end);
  if (!isAt(at, end, 0x7b)) return false;
  let depth: u32 = 0;
  let node: u32 = 0;
  let pathHash: u32 = 0;
  let spelling = changetype<Spelling | null>(program.spellings);
  at = skipWhitespace(at + 1, end);
  let isEmpty = isAt(at, end, 0x7d);
  while (true) {
    if (!isEmpty) {
      if (!isAt(at, end, 0x22)) return false;
      const key = at + 1;
      const keyEnd = endOfString(key, end);
      at = skipWhitespace(keyEnd + 1, end);
      if (!isAt(at, end, 0x3a)) return false;
      at = skipWhitespace(at + 1, end);
      if (at >= end) return false;
      const entry = findEntry(program, node, key, u32(keyEnd - key));
      const spelled = followKey(spelling, key, keyEnd);
      const keyHash = isRecording() ? u32(hashKey(key, u32(keyEnd - key), pathHash)) : 0;
      if (load<u8>(at) == 0x7b) {
        if (depth == MAX_DEPTH) return false;
        const frame = frameAt(depth++);
        frame.node = node;
        frame.slot = entry.slot;
        frame.start = at;
        frame.pathHash = pathHash;
        frame.spelling = spelling;
        spelling = spelled;
        if (entry.slot != NONE) recordMark(OPEN, entry.slot, at + 1);
        if (isListing()) listToken(key, keyEnd, ABSENT, at, at);
        node = entry.child;
        pathHash = keyHash;
        at = skipWhitespace(at + 1, end);
        if (!isAt(at, end, 0x7d)) continue;
      } else {
        let slot = entry.slot != NONE ? entry.slot : slotOfSpelling(program, spelled);
        if (slot == NONE) slot = takeOtherSlot(program);
        const valueEnd = takeJsonValue(at, end, program, slot, row);
        if (valueEnd == 0) return false;
        if (isListing()) listValue(key, keyEnd);
        if (isRecording()) {
          const isString = load<u8>(at) == 0x22;
          recordValue(isString ? STRING : SCALAR, slot, at + usize(isString), valueEnd, contextOf(node, spelling, depth), keyHash);
        }
        at = valueEnd;
      }
    }
    isEmpty = false;
    for (at = skipWhitespace(at, end); !isAt(at, end, 0x2c); at = skipWhitespace(at, end)) {
      if (!isAt(at++, end, 0x7d)) return false;
      if (depth == 0) return skipWhitespace(at, end) == end;
      const frame = frameAt(--depth);
      node = frame.node;
      pathHash = frame.pathHash;
      spelling = frame.spelling;
      setSlot(program, frame.slot, row, NESTED, frame.start, at);
      if (frame.slot != NONE) recordMark(CLOSE, frame.slot, at);
      if (isListing()) listToken(at, at, NESTED, frame.start, at);
    }
    at = skipWhitespace(at + 1, end);
  }
}

/**
 * Identifies the open objects for the key graph. A node implies all objects around it. Within an object that has no node,
 * only that object's slot, the depth and the spellings that may still match matter.
 */
function contextOf(node: u32, spelling: Spelling | null, depth: u32): u64 {
  let slot = NONE;
  let spellings: u64 = 0;
  for (let level = depth; node == NONE; level--) {
    spellings = (spellings + u64(changetype<usize>(spelling))) * 0x9e3779b97f4a7c15;
    spelling = frameAt(level - 1).spelling;
    node = frameAt(level - 1).node;
    slot = frameAt(level - 1).slot;
  }
  return (((u64(slot) << 32) | (u64(node) << 8)) ^ (spellings & ~u64(0xff))) | u64(depth + 1);
}

@inline
function isAt(at: usize, end: usize, byte: u8): bool {
  return at < end && load<u8>(at) == byte;
}

@inline
function skipWhitespace(start: usize, end: usize): usize {
  return load<u8>(start) > 0x20 ? start : afterBlanks(start, end);
}
