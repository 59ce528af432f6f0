/** Finds `Type: message` in a line, and the line that heads a list of frames. The results are in `PARSED`. */

import { isIdentifierByte, isLetter, isUpper } from "../ascii";
import { after, byteAt, endsWith, equals, findEnd, startsWith } from "./text";
import { PEEK, TraceLine } from "./trace-line";
import { PARSED, Thrown } from "./trace-model";

const FALLBACK = changetype<Thrown>(memory.data(offsetof<Thrown>()));
const SAVED = changetype<Thrown>(memory.data(offsetof<Thrown>()));

/** Also accepts `.`, `$`, `\`, `+`, `<` and `>`. Python has `f.<locals>.Error`, and .NET has `Outer+Error`. */
@inline
function isNameByte(byte: u32): bool {
  return isIdentifierByte(byte) || byte == 0x2e || byte == 0x24 || byte == 0x5c || byte == 0x2b || (byte | 2) == 0x3e || byte >= 0x80;
}

export function afterName(start: usize, end: usize): usize {
  let at = start;
  while (at < end && isNameByte(byteAt(at))) at++;
  return at;
}

export function isNamedAsException(at: usize, end: usize): bool {
  return endsWith(at, end, "Exception") || endsWith(at, end, "Error") || endsWith(at, end, "Throwable");
}

/** Tests for a class with a package or a namespace. */
export function isQualified(start: usize, end: usize): bool {
  let at = end;
  while (at > start && byteAt(at - 1) != 0x2e && byteAt(at - 1) != 0x5c) at--;
  return at > start && at < end && isUpper(byteAt(at)) && isLetter(byteAt(start));
}

/** Tests for a word such as `NotFound`. */
export function isCapitalized(start: usize, end: usize): bool {
  if (!isUpper(byteAt(start))) return false;
  for (let at = start; at < end; at++) if (byteAt(at) - 0x61 < 26) return true;
  return false;
}

/** Whether the type in `PARSED` is named as an exception, or has a package. */
export function isParsedType(): bool {
  return isNamedAsException(PARSED.type, PARSED.typeEnd) || isQualified(PARSED.type, PARSED.typeEnd);
}

const MAX_ARGUMENTS_BYTES: usize = 500;

/** Skips the type arguments of .NET, such as `` `2[System.String,System.Int32] ``. */
function afterArguments(start: usize, end: usize): usize {
  if (!startsWith(start, end, "`")) return start;
  let at = start + 1;
  while (at < end && at <= start + MAX_ARGUMENTS_BYTES && byteAt(at) != 0x20 && byteAt(at) != 0x3a) at++;
  return at > start + 1 ? at : start;
}

/** Skips the ` [code]` of Node.js, or the ` (code)` or ` (code, code)` of .NET. */
function afterCode(start: usize, end: usize): usize {
  const close: u32 = startsWith(start, end, " [") ? 0x5d : startsWith(start, end, " (") ? 0x29 : 0;
  if (close == 0) return start;
  let at = start;
  do {
    const code = at + 2;
    for (at = code; at < end && isIdentifierByte(byteAt(at)); ) at++;
    if (at == code) return start;
  } while (close == 0x29 && startsWith(at, end, ", "));
  return at < end && byteAt(at) == close ? at + 1 : start;
}

/** Reads `Type: message` or a lone `Type`. Leaves `PARSED` unchanged if it fails. */
export function thrownAt(start: usize, end: usize): bool {
  const typeEnd = afterName(start, end);
  if (typeEnd == start) return false;
  const at = afterCode(afterArguments(typeEnd, end), end);
  if (at == end || equals(at, end, ":")) return PARSED.set(start, typeEnd, end, end);
  return startsWith(at, end, ": ") && PARSED.set(start, typeEnd, at + 2, end);
}

/** Monolog writes its channel and level as `production.ERROR`. */
function isChannelAndLevel(start: usize, end: usize): bool {
  let at = end;
  while (at > start && isUpper(byteAt(at - 1))) at--;
  return at < end && endsWith(start, at, ".");
}

/** Which names can be types. Only the scripts, JavaScript and PHP, have a class that is called just `Error` or `Exception`. */
enum Naming {
  Script,
  Compiled,
  Qualified,
}

function mayBeType(at: usize, end: usize, naming: Naming): bool {
  if (naming == Naming.Qualified) return isQualified(at, end);
  if (naming == Naming.Script) return !isChannelAndLevel(at, end);
  return !(equals(at, end, "Error") || equals(at, end, "Exception"));
}

function thrownWithin(start: usize, end: usize, naming: Naming): bool {
  for (let at = start; at < end; at++) {
    const wordEnd = afterName(at, end);
    if (isNamedAsException(at, wordEnd) && mayBeType(at, wordEnd, naming) && thrownAt(at, end)) return true;
    at = wordEnd;
  }
  return false;
}

/** In `Error: TypeError: x`, the first word is a label. */
function dropLabel(): void {
  if (!equals(PARSED.type, PARSED.typeEnd, "Error")) return;
  SAVED.copy(PARSED);
  if (!thrownAt(SAVED.message, SAVED.messageEnd) || !isNamedAsException(PARSED.type, PARSED.typeEnd)) PARSED.copy(SAVED);
}

function afterLead(start: usize, end: usize): usize {
  const name = after(start, end, 'Exception in thread "');
  const thread: usize = name == 0 ? 0 : findEnd(name, end, '" ');
  if (thread != 0) return thread;
  return max(start, after(start, end, "---> ") | after(start, end, "Unhandled exception. "));
}

/** `error` is the name of the errors of some database drivers, and `Trace` is the label of `console.trace`. */
function mayBeScriptError(at: usize, end: usize): bool {
  return equals(at, end, "error") || (isCapitalized(at, end) && !equals(at, end, "Trace") && !isChannelAndLevel(at, end));
}

/**
 * A message can have several lines, so the nearest line that starts with an exception wins. Failing that, the exception may follow other
 * text, such as the header of the record.
 */
function nearestHeading(frames: TraceLine, naming: Naming): bool {
  let hasFallback = false;
  let isNext = true;
  for (const line = PEEK.copy(frames).previous(); line.exists; line.previous()) {
    const isAdjacent = isNext;
    isNext = false;
    const end = line.end;
    const start = afterLead(line.start, end);
    // A thread dump has the state of a thread where a stack trace has its exception.
    if (startsWith(start, end, "java.lang.Thread.State") || (isAdjacent && startsWith(start, end, "Trace:"))) return false;
    if (startsWith(start, end, "at ")) continue;
    const hasFirst = thrownAt(start, end);
    // A runtime's own lead, such as the arrow of .NET, precedes a type even if that has no namespace.
    const namingOfFirst = naming == Naming.Qualified && start != line.start ? Naming.Compiled : naming;
    if (hasFirst && isParsedType() && mayBeType(start, PARSED.typeEnd, namingOfFirst) && (isAdjacent || PARSED.typeEnd < end)) {
      dropLabel();
      return true;
    }
    if (hasFallback) continue;
    const isGuess = naming == Naming.Script && isAdjacent && hasFirst && PARSED.message < end && mayBeScriptError(start, PARSED.typeEnd);
    hasFallback = thrownWithin(start, end, naming) || isGuess;
    if (!hasFallback) continue;
    dropLabel();
    FALLBACK.copy(PARSED);
  }
  return hasFallback && PARSED.copy(FALLBACK);
}

/**
 * Looks for the exception whose frames start at a line. Uses `PEEK`. On the JVM and in .NET, nearly every class has a package, so a line
 * such as `ValidationError: …` is usually part of a message.
 */
export function headingOf(frames: TraceLine, isScript: bool): bool {
  if (isScript) return nearestHeading(frames, Naming.Script);
  return nearestHeading(frames, Naming.Qualified) || nearestHeading(frames, Naming.Compiled);
}
