/**
 * A graph of the keys in a JSON or logfmt log, recorded from the lines that the general parser reads. A state is a place
 * in a line, such as "after the value of `http.status`". An edge is a literal text that can come next, such as
 * `,"bytes":`, followed by a value. Lines with different sets of keys share the states of their common keys.
 *
 * A line that follows edges to its end yields the same tokens as the general parser, because a state determines the
 * parser's own state. key-graph-walk.ts moves lines through the graph.
 */

import { equalBytes } from "./bytes";
import { NONE } from "./records";

// Edge kinds, by what follows the text.
/** The rest of a quoted string. The text ends with its opening quote. */
export const STRING: u32 = 0;
/** Any other JSON value except an object. */
export const SCALAR: u32 = 1;
/** An unquoted logfmt value. */
export const WORD: u32 = 2;
/** Nothing: the edge is the first part of a long text. */
export const MORE: u32 = 3;
/** Nothing: the text ends with a brace of an object that is needed as a whole. */
export const OPEN: u32 = 4;
export const CLOSE: u32 = 5;
/** The end of the line. */
export const END: u32 = 6;

/** Number of lines that move through the graph together. A set of them is a `u64` with one bit for each. */
export const BLOCK_LINES: u32 = 64;
const MAX_TEXT: u32 = 32;
/** @shared KEY_GRAPH_BYTES */
const GRAPH_BYTES: usize = 64 * 1024;
/** Some logs use IDs as keys. */
const MAX_EDGES_PER_STATE: u32 = 32;

@unmanaged
export class State {
  /** The parser's state here, or 0 if only one edge leads here. */
  context: u64;
  /** The lines that are in this state. */
  lines: u64;
  /** A hash of the preceding key. It only separates states that are likely to have different edges. */
  keyHash: u32;
  /** The next state in the order of processing, which is usually the order of the keys. */
  next: State | null;
  /** The first edge. Edges are roughly ordered by their number of matches. */
  edges: Edge | null;
}

@unmanaged
export class Edge {
  kind: u32;
  /** The slot that receives the value, or NONE. */
  slot: u32;
  textLength: u32;
  target: State;
  next: Edge | null;
  matches: u32;
  /** Number of bytes that are searched at once for the end of the value: 16, 32 or 64. */
  window: u16;
  /** Whether over an eighth of the lines failed to match last time. */
  isSelective: bool;
  /** Rises with values that exceed the window, and falls with those that fit. */
  overflow: i32;
  // The text follows; see {@link textOf}.
}
const EDGE_BYTES: usize = 32 + usize(MAX_TEXT);
const STATE_BYTES: usize = 32;

/** The host allocates GRAPH_BYTES and zeroes this header; see record-steps.ts. States and edges follow it. */
@unmanaged
export class KeyGraph {
  /** Null until the first line is recorded. */
  start: State | null;
  usedBytes: usize;
  /** Whether states ignore the preceding key. This suits keys in random order. */
  isUnordered: bool;
  /** Number of blocks for which the graph is neither used nor extended. */
  pause: u32;
  // Totals since the last review; see key-graph-walk.ts.
  lines: u32;
  unmatched: u32;
  steps: u32;
  cost: u32;
}
/** @shared KEY_GRAPH_HEADER_BYTES */
const HEADER_BYTES: usize = 64;

@inline
export function textOf(edge: Edge): usize {
  return changetype<usize>(edge) + 32;
}

export function isFull(graph: KeyGraph): bool {
  return graph.usedBytes + STATE_BYTES + EDGE_BYTES > GRAPH_BYTES;
}

/** The state of the line that is being recorded, or null. */
let current: State | null = null;
let recorded: KeyGraph = changetype<KeyGraph>(0);
/** Address after the input that led to `current`. */
let recordedTo: usize = 0;

@inline
export function isRecording(): bool {
  return current != null;
}

/** Starts recording the line at `start`, unless the graph is paused or full. */
export function beginRecording(graph: KeyGraph, start: usize): void {
  recorded = graph;
  recordedTo = start;
  if (graph.start == null) {
    graph.usedBytes = HEADER_BYTES;
    graph.start = changetype<State>(allocate(STATE_BYTES));
  }
  current = graph.pause > 0 || isFull(graph) ? null : graph.start;
}

/** Leaves the rest of the line unrecorded. */
@inline
export function stopRecording(): void {
  current = null;
}

/**
 * Records a valid value whose text ends at `textEnd`. `context` must not be 0. It must be equal for two values only if
 * the parser would treat any following text alike.
 */
export function recordValue(kind: u32, slot: u32, textEnd: usize, valueEnd: usize, context: u64, keyHash: u32): void {
  record(kind, slot, textEnd, context, recorded.isUnordered ? 0 : keyHash);
  recordedTo = valueEnd;
}

/** Records an OPEN, CLOSE or END edge. */
export function recordMark(kind: u32, slot: u32, textEnd: usize): void {
  record(kind, slot, textEnd, 0, 0);
}

function record(kind: u32, slot: u32, textEnd: usize, context: u64, keyHash: u32): void {
  while (isRecording() && textEnd - recordedTo > MAX_TEXT) follow(MORE, NONE, MAX_TEXT, 0, 0);
  if (isRecording()) follow(kind, slot, u32(textEnd - recordedTo), context, keyHash);
}

/** Follows the edge for the next `length` bytes, adding it if necessary. */
function follow(kind: u32, slot: u32, length: u32, context: u64, keyHash: u32): void {
  const from = changetype<State>(current);
  const text = recordedTo;
  recordedTo += length;
  let last: Edge | null = null;
  let edges: u32 = 0;
  let known = from.edges;
  while (known != null) {
    if (known.kind == kind && known.textLength == length && equalBytes(textOf(known), text, length)) {
      current = known.target;
      return;
    }
    last = known;
    known = known.next;
    edges++;
  }
  if (edges == MAX_EDGES_PER_STATE || isFull(recorded)) {
    stopRecording();
    return;
  }
  const edge = changetype<Edge>(allocate(EDGE_BYTES));
  edge.kind = kind;
  edge.slot = slot;
  edge.textLength = length;
  edge.window = 16;
  memory.copy(textOf(edge), text, length);
  if (kind != END) edge.target = stateAfter(from, context, keyHash);
  if (last == null) from.edges = edge;
  else last.next = edge;
  current = edge.target;
}

/** Returns the state for a context and key. A new one is processed right after `from`. */
function stateAfter(from: State, context: u64, keyHash: u32): State {
  let known: State | null = context == 0 ? null : recorded.start;
  while (known != null) {
    if (known.context == context && known.keyHash == keyHash) return known;
    known = known.next;
  }
  const state = changetype<State>(allocate(STATE_BYTES));
  state.context = context;
  state.keyHash = keyHash;
  state.next = from.next;
  from.next = state;
  return state;
}

function allocate(bytes: usize): usize {
  const address = changetype<usize>(recorded) + recorded.usedBytes;
  recorded.usedBytes += bytes;
  memory.fill(address, 0, bytes);
  return address;
}
