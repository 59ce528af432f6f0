/**
 * Extracts regular expression capture groups with a tagged DFA, which regex/tagged-automaton.ts builds. Transitions
 * record text positions in registers, so no byte is read twice, whatever the pattern.
 */

import { failLine } from "./tokens";
import { FAILED, i64At, isNull, setNoToken, setToken, spanAddress, spanLength, Vector } from "./vector";

/** Flag of a move list: the next state loops until the end of the text. */
const NEXT_IS_REST: u32 = 1;

@unmanaged
export class TaggedDfa {
  /** Byte class of each of the 256 byte values. */
  classes: usize;
  /**
   * Transitions by state and class: {u32 first transition of the next state, u32 move list or 0}. The last class is the
   * end of the text.
   */
  steps: usize;
  /** Number of classes, including the end of the text. */
  classCount: u32;
  /** First transition of the start state. */
  start: u32;
  /** Registers holding text addresses, or 0 if unset: first those of the match, then those of each thread. */
  registers: usize;
  /** Two slots per group: its start and its end. */
  slotCount: u32;
  /** Output column of each group. */
  outs: usize;
}

/**
 * Executes a move list: {u32 flags, u32 count} followed by {u32 target, u32 source} per move. Source 0 is the current
 * text position.
 */
@inline
function applyMoves(moves: usize, position: usize): void {
  const end = moves + 8 + (usize(load<u32>(moves, 4)) << 3);
  for (let move = moves + 8; move < end; move += 8) {
    const source = usize(load<u32>(move, 4));
    store<u32>(load<u32>(move), source == 0 ? u32(position) : load<u32>(source));
  }
}

/** Matches whole lines, following the contract in tokenizer.ts. */
export function takePattern(lines: usize, rows: u32, dfa: TaggedDfa): u32 {
  const slots = usize(dfa.slotCount) << 2;
  const outs = dfa.outs;
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (usize(row) << 3);
    const start = load<u32>(line);
    const isMatch = start != FAILED && matches(start, load<u32>(line, 4), dfa);
    if (isMatch) {
      store<u32>(line, load<u32>(line, 4));
    } else {
      failed += u32(start != FAILED);
      store<u32>(line, FAILED);
    }
    for (let slot: usize = 0; slot < slots; slot += 8) {
      const out = changetype<Vector>(load<u32>(outs + (slot >> 1)));
      const from = load<u32>(dfa.registers + slot);
      if (isMatch && from != 0) setToken(out, row, from, load<u32>(dfa.registers + slot, 4));
      else setNoToken(out, row);
    }
  }
  return failed;
}

/** Consumes the text through the DFA's single group, which is the token. Follows the contract in tokenizer.ts. */
export function takeMatch(lines: usize, rows: u32, dfa: TaggedDfa, isOptional: u32, out: usize): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (usize(row) << 3);
    const start = load<u32>(line);
    if (start >= load<u32>(line, 4) || !matches(start, load<u32>(line, 4), dfa)) {
      failed += failLine(line, row, isOptional, out);
      continue;
    }
    const end = load<u32>(dfa.registers, 4);
    store<u32>(line, end);
    if (out != 0) setToken(changetype<Vector>(out), row, load<u32>(dfa.registers), end);
  }
  return failed;
}

/** Stores the DFA's single group as a token. It is NULL if the pattern does not match or the group is empty. */
export function matchTokens(text: Vector, dfa: TaggedDfa, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const span = isNull(text, row) != 0 ? 0 : u64(i64At(text, row));
    const isMatch = spanLength(span) != 0 && matches(spanAddress(span), spanAddress(span) + spanLength(span), dfa);
    const from = load<u32>(dfa.registers);
    const to = load<u32>(dfa.registers, 4);
    if (isMatch && from != 0 && from < to) setToken(out, row, from, to);
    else setNoToken(out, row);
  }
}

/** Whether the pattern matches at `start`. On success, the registers hold the bounds of the groups. */
export function matches(start: usize, end: usize, dfa: TaggedDfa): bool {
  clearCaptures(dfa);
  const state = advance(dfa.start, start, end, end, dfa);
  return (isFinal(state, dfa) ? state : finish(state, end, dfa)) != 0;
}

/** Clears the first thread's registers, because a group may not participate. */
@inline
export function clearCaptures(dfa: TaggedDfa): void {
  const slots = usize(dfa.slotCount) << 2;
  const first = dfa.registers + slots;
  for (let at = first; at < first + slots; at += 8) store<u64>(at, 0);
}

/** Whether a state has no threads. Such a state is 0 unless a match was found. */
@inline
export function isFinal(state: u32, dfa: TaggedDfa): bool {
  return state <= dfa.classCount;
}

/** Returns the state after the bytes in [from, to), or the final state if it is reached first. The text ends at `end`. */
@inline
export function advance(start: u32, from: usize, to: usize, end: usize, dfa: TaggedDfa): u32 {
  const classes = dfa.classes;
  const steps = dfa.steps;
  let state = start;
  for (let at = from; at < to; at++) {
    const step = steps + (usize(state + load<u8>(classes + load<u8>(at))) << 3);
    state = load<u32>(step);
    const moves = usize(load<u32>(step, 4));
    if (moves == 0) continue;
    applyMoves(moves, at);
    if (isFinal(state, dfa)) break;
    if (load<u32>(moves) == NEXT_IS_REST) return finish(state, end, dfa);
  }
  return state;
}

/** Takes the step for the end of the text, and returns the final state. */
@inline
export function finish(state: u32, end: usize, dfa: TaggedDfa): u32 {
  const step = dfa.steps + (usize(state + dfa.classCount - 1) << 3);
  const moves = usize(load<u32>(step, 4));
  if (moves != 0) applyMoves(moves, end);
  return load<u32>(step);
}
