/**
 * What the readers have found: the innermost exception, and the first frame of the application's own code along the chain of its wrappers.
 * A crash without a type has the runtime's word, such as `panic`. A message is only its first line.
 */

import { afterLast } from "../bytes";

@unmanaged
export class Thrown {
  type: usize;
  typeEnd: usize;
  message: usize;
  messageEnd: usize;

  /** Returns true, for the functions that report whether they have found an exception. */
  set(type: usize, typeEnd: usize, message: usize, messageEnd: usize): bool {
    this.type = type;
    this.typeEnd = typeEnd;
    this.message = message;
    this.messageEnd = messageEnd;
    return true;
  }

  copy(other: Thrown): bool {
    return this.set(other.type, other.typeEnd, other.message, other.messageEnd);
  }
}

/**
 * A function and the name of its file. Either may be empty. `owner` is a class that the text has apart from its method.
 * The line number and the directory are omitted, because they change with each release.
 */
@unmanaged
export class Frame {
  owner: usize;
  ownerEnd: usize;
  name: usize;
  nameEnd: usize;
  file: usize;
  fileEnd: usize;
  exists: bool;

  set(name: usize, nameEnd: usize, path: usize, pathEnd: usize): void {
    this.ownerEnd = this.owner;
    this.name = name;
    this.nameEnd = nameEnd;
    this.file = afterLast(afterLast(path, pathEnd, 0x2f), pathEnd, 0x5c);
    this.fileEnd = pathEnd;
    this.exists = true;
  }

  setMethod(owner: usize, ownerEnd: usize, name: usize, nameEnd: usize): void {
    this.set(name, nameEnd, 0, 0);
    this.owner = owner;
    this.ownerEnd = ownerEnd;
  }
}

/** The result of the latest function that looked for an exception in a line. */
export const PARSED = changetype<Thrown>(memory.data(offsetof<Thrown>()));
export const ROOT = changetype<Thrown>(memory.data(offsetof<Thrown>()));
export const FRAME = changetype<Frame>(memory.data(offsetof<Frame>()));

let readsFrames = false;
/** Whether an own frame of the current exception would become that of the root cause. */
export let wantsFrame = false;

export function startTrace(needsFrame: bool): void {
  readsFrames = needsFrame;
  wantsFrame = false;
  FRAME.exists = false;
}

/** Makes `PARSED` the root cause. The frames that follow are its own. */
export function takeCause(): void {
  ROOT.copy(PARSED);
  wantsFrame = readsFrames;
}

/** The frames that follow belong to an exception that wraps all those so far. */
export function takeWrapper(): void {
  wantsFrame = readsFrames && !FRAME.exists;
}

/** Call it only if `wantsFrame` is set, or to replace a frame of the same exception. */
export function takeFrame(name: usize, nameEnd: usize, path: usize, pathEnd: usize): void {
  FRAME.set(name, nameEnd, path, pathEnd);
  wantsFrame = false;
}
