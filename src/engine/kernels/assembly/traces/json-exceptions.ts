/**
 * Reads exceptions that are JSON objects. Loggers name and order their keys differently, so a key's role follows from its words.
 *
 *     "throwable":{"className":"java.io.IOException","message":"full","stepArray":[{"className":"a.B","methodName":"c",…}],"cause":{…}}
 */

import { QUOTE } from "../ascii";
import { hasWord } from "../masking/characters";
import { isCapitalized, isNamedAsException, isQualified } from "./exception-lines";
import { isOwnMethod, isOwnPath } from "./library-code";
import { byteAt, endsWith, equals, find, findLast, startsWith } from "./text";
import { PEEK } from "./trace-line";
import { FRAME, Frame, ROOT } from "./trace-model";
import { unescapeLines } from "./unescape-lines";

/** Deeper values are ignored. */
const MAX_DEPTH: usize = 64;

/** The key of the next value. It is empty in an array. */
let key: usize = 0;
let keyEnd: usize = 0;
/** The starts of the objects that have given `ROOT` and `FRAME`, or 0. */
let rootStart: usize = 0;
let frameStart: usize = 0;

/** `word` is in lowercase. */
function keyHasAt(at: usize, word: string): bool {
  return at >= key && at + usize(word.length) <= keyEnd && hasWord(at, word);
}

function keyEndsWith(word: string): bool {
  return key + usize(word.length) <= keyEnd && keyHasAt(keyEnd - usize(word.length), word);
}

function isErrorKey(): bool {
  for (let at = key; at < keyEnd; at++) if (keyHasAt(at, "exc") || keyHasAt(at, "err") || keyHasAt(at, "throw")) return true;
  return false;
}

function keyIs(word: string): bool {
  return key + usize(word.length) == keyEnd && keyHasAt(key, word);
}

function isFramesKey(): bool {
  return keyEndsWith("trace") || keyEndsWith("stack") || keyEndsWith("frames") || keyEndsWith("steparray");
}

/** An open object or array. The strings are still escaped, and are empty until their key occurs. */
@unmanaged
class Container {
  start: usize;
  type: usize;
  typeEnd: usize;
  message: usize;
  messageEnd: usize;
  method: usize;
  methodEnd: usize;
  file: usize;
  fileEnd: usize;
  /** Of several keys for the type or the message, the first with the highest rank wins. */
  typeRank: i32;
  messageRank: i32;
  hasFrames: bool;
  hasCode: bool;
  /** Whether this or an enclosing container has a key such as `error`, `thrown` or `suppressed`. */
  isInError: bool;
  isThrown: bool;
  isSuppressed: bool;
  isInFrames: bool;

  open(start: usize, isArray: bool, parent: Container): void {
    memory.fill(changetype<usize>(this), 0, CONTAINER_BYTES);
    this.start = start;
    this.isInError = parent.isInError || isErrorKey();
    this.isThrown = parent.isThrown || startsWith(key, keyEnd, "throw");
    this.isSuppressed = parent.isSuppressed || equals(key, keyEnd, "suppressed");
    this.isInFrames = parent.isInFrames || (isArray && isFramesKey());
    if (this.isInFrames) parent.hasFrames = true;
  }

  /** Follows the container in memory. */
  get frame(): Frame {
    return changetype<Frame>(changetype<usize>(this) + FRAME_OFFSET);
  }

  setType(value: usize, end: usize): void {
    this.type = value;
    this.typeEnd = end;
  }

  add(value: usize, end: usize): void {
    if (keyHasAt(key, "file")) {
      this.file = value;
      this.fileEnd = end;
    } else if (this.isInFrames) {
      if (keyIs("class") || keyIs("classname")) this.setType(value, end);
      else if (keyHasAt(key, "method") || keyHasAt(key, "function") || keyIs("name")) {
        this.method = value;
        this.methodEnd = end;
      }
    } else if (keyEndsWith("type") || keyEndsWith("class") || keyEndsWith("classname") || keyEndsWith("kind") || keyIs("name")) {
      const isClass = find(value, end, " ") == 0 && (isQualified(value, end) || isCapitalized(value, end));
      const rank = isClass ? 2 * i32(isNamedAsException(value, end)) + i32(this.isInError || isErrorKey()) : 0;
      if (rank <= this.typeRank) return;
      this.setType(value, end);
      this.typeRank = rank;
    } else if (keyEndsWith("message") || keyEndsWith("msg") || keyEndsWith("value")) {
      const rank = 1 + i32(isErrorKey());
      if (rank <= this.messageRank) return;
      this.message = value;
      this.messageEnd = end;
      this.messageRank = rank;
    } else if (isFramesKey() && startsWith(value, end, "   at ")) this.hasFrames = true;
  }

  /** Python lists the innermost frame last. */
  offerFrame(entry: Container): void {
    if (entry.file == entry.fileEnd || (this.frame.exists && !endsWith(entry.file, entry.fileEnd, ".py"))) return;
    if (find(entry.type, entry.typeEnd, ".") != 0) {
      if (isOwnMethod(entry.type, entry.typeEnd)) this.frame.setMethod(entry.type, entry.typeEnd, entry.method, entry.methodEnd);
    } else if (isOwnPath(entry.file, entry.fileEnd)) this.frame.set(entry.method, entry.methodEnd, entry.file, entry.fileEnd);
  }

  close(): void {
    // Monolog writes the code and the position instead of frames.
    const hasPosition = this.hasCode && find(this.file, this.fileEnd, ".php:") != 0;
    if (this.typeRank == 0 || this.isSuppressed || !(this.hasFrames || this.isThrown || hasPosition)) return;
    const pathEnd = hasPosition ? findLast(this.file, this.fileEnd, ":") : this.file;
    if (isOwnPath(this.file, pathEnd)) this.frame.set(0, 0, this.file, pathEnd);
    // The root cause is the object that starts last, because causes are nested or listed after their wrapper.
    if (this.start > rootStart) {
      ROOT.set(this.type, this.typeEnd, this.message, this.messageEnd);
      rootStart = this.start;
    }
    if (this.frame.exists && this.start > frameStart) {
      memory.copy(changetype<usize>(FRAME), changetype<usize>(this.frame), offsetof<Frame>());
      frameStart = this.start;
    }
  }
}

const FRAME_OFFSET: usize = (offsetof<Container>() + 7) & ~7;
const CONTAINER_BYTES: usize = (FRAME_OFFSET + offsetof<Frame>() + 7) & ~7;
/** The first container is the parent of the outermost objects. */
const CONTAINERS = memory.data(i32((MAX_DEPTH + 1) * CONTAINER_BYTES), 8);

function containerAt(depth: usize): Container {
  return changetype<Container>(CONTAINERS + depth * CONTAINER_BYTES);
}

function stringEnd(start: usize, end: usize): usize {
  let at = start;
  while (at < end && byteAt(at) != QUOTE && byteAt(at) != 0x0a) at += byteAt(at) == 0x5c ? 2 : 1;
  return min(at, end);
}

/** Returns the address of the closing quote. */
function readString(value: usize, end: usize, depth: usize): usize {
  const close = stringEnd(value, end);
  if (startsWith(close + 1, end, ":") || startsWith(close + 1, end, " :")) {
    key = value;
    keyEnd = close;
  } else if (depth <= MAX_DEPTH) containerAt(depth).add(value, close);
  if (depth <= MAX_DEPTH && equals(key, keyEnd, "code")) containerAt(depth).hasCode = true;
  return close;
}

/** Sets `ROOT` and `FRAME`. The message is decoded into `workspace`, which must hold the text. */
export function readJsonExceptions(start: usize, end: usize, workspace: usize): bool {
  if ((find(start, end, "xception") | find(start, end, "Error") | find(start, end, '"throw')) == 0) return false;
  rootStart = frameStart = key = keyEnd = 0;
  let depth: usize = 0;
  for (let at = find(start, end, "{"); at != 0 && at < end; at++) {
    const byte = byteAt(at);
    if (byte == QUOTE && depth > 0) at = readString(at + 1, end, depth);
    else if (byte == 0x7b || (byte == 0x5b && depth > 0)) {
      if (++depth <= MAX_DEPTH) containerAt(depth).open(at, byte == 0x5b, containerAt(depth - 1));
      keyEnd = key;
    } else if ((byte | 0x20) == 0x7d && depth > 0) {
      keyEnd = key;
      if (depth-- > MAX_DEPTH) continue;
      const closed = containerAt(depth + 1);
      if (closed.isInFrames && depth >= 2) containerAt(depth - 1).offerFrame(closed);
      closed.close();
    } else if (byte == 0x2c) keyEnd = key;
  }
  if (rootStart == 0) return false;
  PEEK.open(workspace, unescapeLines(ROOT.message, ROOT.messageEnd, workspace));
  return ROOT.set(ROOT.type, ROOT.typeEnd, PEEK.start, PEEK.end);
}
