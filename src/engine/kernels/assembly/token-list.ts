/**
 * Makes the parsers of JSON, logfmt and CSV list every token of one record, for code that does not know its keys yet. They run
 * with a program that needs no key, so each value goes to the slot for other keys. The host is formats/lines/tokens.ts.
 */

import { stopRecording } from "./key-graph";
import { Node, RecordProgram, Slot } from "./records";
import { spanAddress, spanLength, Vector } from "./vector";

@unmanaged
class ListedToken {
  key: usize;
  keyEnd: usize;
  /** ABSENT opens an object. A NESTED token closes it. */
  kind: u32;
  value: usize;
  valueEnd: usize;
  /** In logfmt, the start of the part in brackets that has the key. Otherwise 0. */
  part: usize;
}

const PROGRAM = memory.data(offsetof<RecordProgram>());
const ROOT = memory.data(offsetof<Node>());
const SLOT = memory.data(offsetof<Slot>());
const SPANS = memory.data(offsetof<Vector>());
const SPAN = memory.data(8, 8);
const KIND = memory.data(1);

/** 0 unless a list is being written. */
let list: usize = 0;
let listCapacity: u32 = 0;
let count: u32 = 0;

@inline
export function isListing(): bool {
  return list != 0;
}

/** Returns the program with which to parse the record as row 0. `out` has room for `capacity` tokens. */
export function beginList(out: usize, capacity: u32): RecordProgram {
  stopRecording();
  list = out;
  listCapacity = capacity;
  count = 0;
  changetype<Vector>(SPANS).values = SPAN;
  const slot = changetype<Slot>(SLOT);
  slot.spans = changetype<Vector>(SPANS);
  slot.kinds = KIND;
  slot.isUsed = 1;
  const program = changetype<RecordProgram>(PROGRAM);
  program.nodes = ROOT;
  program.slots = SLOT;
  return program;
}

/** Returns the number of tokens, which may exceed the capacity, or -1 for an invalid record. */
export function endList(isValid: bool): i32 {
  list = 0;
  return isValid ? count : -1;
}

export function listToken(key: usize, keyEnd: usize, kind: u32, value: usize, valueEnd: usize, part: usize = 0): void {
  if (count++ >= listCapacity) return;
  const token = changetype<ListedToken>(list + usize(count - 1) * offsetof<ListedToken>());
  token.key = key;
  token.keyEnd = keyEnd;
  token.kind = kind;
  token.value = value;
  token.valueEnd = valueEnd;
  token.part = part;
}

/** Lists the value that the parser has just stored. */
export function listValue(key: usize, keyEnd: usize, part: usize = 0): void {
  const span = load<u64>(SPAN);
  listToken(key, keyEnd, load<u8>(KIND), spanAddress(span), spanAddress(span) + spanLength(span), part);
}
