/**
 * Reads what a runtime prints when it has no exception with frames: a fatal error, a signal, or an exception whose frames were omitted.
 * These rules apply only to a record in which no other reader has found a trace. The functions leave their result in `PARSED`.
 */

import { isIdentifierByte, isUpper } from "../ascii";
import { afterLast } from "../bytes";
import { abortIn, mayBeAbort, shellReportIn } from "./abort-lines";
import { isNamedAsException, isQualified, thrownAt } from "./exception-lines";
import { after, byteAt, endsWith, find, findEnd, startsWith } from "./text";
import { CURSOR, PEEK, TraceLine } from "./trace-line";
import { PARSED } from "./trace-model";

/** These phrases mark a crash even in a record of one line. */
export function hasOneLineCrash(start: usize, end: usize): bool {
  return find(start, end, "Exception in thread ") != 0 || find(start, end, "PHP Fatal error") != 0 || startsWith(start, end, "terminate called ");
}

/**
 * Returns the address of `phrase`, or 0, and moves `PEEK` to the rest of its line. A phrase after a quote does not count, because such
 * a string is read after it has been unescaped.
 */
function findPhrase(start: usize, end: usize, phrase: string): usize {
  const at = find(start, end, phrase);
  if (at == 0 || find(afterLast(start, at, 0x0a), at, '"') != 0) return 0;
  PEEK.open(at + usize(phrase.length), end);
  return at;
}

/** `phrase` is the type with its punctuation, and `evidence` is other text that the same report has. */
function hasReport(start: usize, end: usize, phrase: string, evidence: string): bool {
  const at = findPhrase(start, end, phrase);
  if (at == 0 || find(start, end, evidence) == 0) return false;
  const phraseEnd = at + usize(phrase.length);
  return PARSED.set(at, phraseEnd - (endsWith(at, phraseEnd, ".") ? 1 : 2), PEEK.start, PEEK.end);
}

function fatalErrorIn(start: usize, end: usize): bool {
  return (
    hasReport(start, end, "Fatal Python error: ", "hread") ||
    hasReport(start, end, "fatal runtime error: ", "abort") ||
    hasReport(start, end, "fatal runtime error: ", "thread '") ||
    hasReport(start, end, "FATAL ERROR: ", "Allocation failed") ||
    hasReport(start, end, "Fatal error: ", " on line ") ||
    hasReport(start, end, "Parse error: ", " on line ") ||
    hasReport(start, end, "AddressSanitizer: ", "==ERROR") ||
    hasReport(start, end, "Stack overflow.", "   at ") ||
    hasReport(start, end, "Process terminated.", "FailFast")
  );
}

function uncaughtInCpp(start: usize, end: usize): bool {
  if (findPhrase(start, end, "terminate called after throwing an instance of '") == 0) return false;
  const type = PEEK.start;
  const quote = find(type, PEEK.end, "'");
  const typeEnd = quote == 0 ? PEEK.end : quote;
  if (findPhrase(start, end, "what():") == 0) PEEK.leave();
  return type < typeEnd && PARSED.set(type, typeEnd, PEEK.start, PEEK.end);
}

function uncaughtOnJvm(start: usize, end: usize): bool {
  const type: usize = findPhrase(start, end, "Exception in thread ") == 0 ? 0 : findEnd(PEEK.start, PEEK.end, '" ');
  if (type != 0 && thrownAt(type, PEEK.end) && isQualified(type, PARSED.typeEnd)) return true;
  // The handler may run out of memory too.
  if (findPhrase(start, end, "Exception: ") == 0) return false;
  const typeEnd = find(PEEK.start, PEEK.end, " thrown from the UncaughtExceptionHandler");
  return typeEnd != 0 && isQualified(PEEK.start, typeEnd) && PARSED.set(PEEK.start, typeEnd, typeEnd, typeEnd);
}

/** Go prints `SIGABRT: abort` before `PC=0x…`, and the JVM `#  SIGSEGV (0xb) at pc=0x…`. */
function signalAt(line: TraceLine): bool {
  const end = line.end;
  let type = line.start;
  if (startsWith(type, end, "# ")) for (type++; type < end && byteAt(type) == 0x20; ) type++;
  if (!startsWith(type, end, "SIG")) return false;
  let typeEnd = type;
  while (typeEnd < end && isUpper(byteAt(typeEnd))) typeEnd++;
  if (typeEnd == type + 3) return false;
  if (startsWith(typeEnd, end, " (0x")) return find(type, end, " at pc=") != 0 && PARSED.set(type, typeEnd, end, end);
  const next = PEEK.copy(line).next();
  return startsWith(typeEnd, end, ": ") && startsWith(next.start, next.end, "PC=0x") && PARSED.set(type, typeEnd, typeEnd + 2, end);
}

/** Node.js prints an error without frames in brackets: `[Error: ENOENT: no such file] {`. */
function bracketedIn(start: usize, lineEnd: usize): bool {
  const hasProperties = endsWith(start, lineEnd, "] {");
  if (!hasProperties && !(startsWith(start, lineEnd, "[") && endsWith(start, lineEnd, "]"))) return false;
  const end = lineEnd - (hasProperties ? 3 : 1);
  for (let type = findEnd(start, end, "["); type != 0; type = findEnd(type, end, "[")) {
    if (thrownAt(type, end)) return isNamedAsException(type, PARSED.typeEnd) && PARSED.message < end;
  }
  return false;
}

/** Reads `** (KeyError) key :currency not found`. */
function elixirErrorIn(start: usize, end: usize): bool {
  const type = after(start, end, "** (");
  const typeEnd: usize = type == 0 ? 0 : find(type, end, ")");
  if (typeEnd == 0 || !isUpper(byteAt(type)) || !startsWith(typeEnd, end, ") ")) return false;
  return (isNamedAsException(type, typeEnd) || isQualified(type, typeEnd)) && PARSED.set(type, typeEnd, typeEnd + 2, end);
}

function precedesValue(line: TraceLine): bool {
  const byte = line.start < line.end ? byteAt(line.end - 1) : 0;
  return byte == 0x3a || byte == 0x3d || byte == 0x2c || byte == 0x5b || byte == 0x7b;
}

function followsValue(start: usize, end: usize): bool {
  let key = start;
  while (key < end && isIdentifierByte(byteAt(key))) key++;
  if (key > start) return startsWith(key, end, "=");
  return startsWith(start, end, ",") || startsWith(start, end, ":") || startsWith(start, end, "}") || startsWith(start, end, "]");
}

/** The JVM soon omits the frames of an exception that it throws often. Punctuation around the line shows that it was a whole quoted value. */
function framelessAt(line: TraceLine): bool {
  const type = max(line.start, after(line.start, line.end, "Caused by: "));
  if (!thrownAt(type, line.end) || !isQualified(type, PARSED.typeEnd) || !isNamedAsException(type, PARSED.typeEnd)) return false;
  const next = PEEK.copy(line).next();
  if (startsWith(next.start, next.end, "Caused by: ")) return false;
  return !(followsValue(next.start, next.end) && precedesValue(PEEK.copy(line).previous()));
}

/** The type is the last two words of `heading`, and the message is the next line that has a text. */
function hasJvmReport(start: usize, end: usize, heading: string, evidence: string): bool {
  const at = findPhrase(start, end, heading);
  if (at == 0 || !startsWith(PEEK.start, PEEK.end, evidence)) return false;
  const typeEnd = at + usize(heading.length);
  do PEEK.next();
  while (PEEK.start + 1 == PEEK.end);
  let message = PEEK.start;
  while (message < PEEK.end && (byteAt(message) == 0x23 || byteAt(message) == 0x20)) message++;
  return PARSED.set(afterLast(at, afterLast(at, typeEnd, 0x20) - 1, 0x20), typeEnd, message, PEEK.end);
}

/** Reads the reports of the JVM that name no signal. */
function jvmReportIn(start: usize, end: usize): bool {
  return (
    hasJvmReport(start, end, "# A fatal error", "has been detected by the Java Runtime") ||
    hasJvmReport(start, end, "# There is insufficient memory", "for the Java Runtime")
  );
}

/** An abort is never indented, unlike the same words in a quotation or in source code. */
function abortAt(line: TraceLine): bool {
  return line.indent == 0 && mayBeAbort(line.start, line.end) && abortIn(line.start, line.end);
}

/** A shell names only the signal, so any report of the process itself takes precedence. */
function shellReportAmong(start: usize, end: usize): bool {
  const line = CURSOR;
  for (line.open(start, end); line.exists; line.next()) if (line.indent == 0 && shellReportIn(line.start, line.end)) return true;
  return false;
}

export function crashReportIn(start: usize, end: usize): bool {
  const line = CURSOR;
  line.open(start, end);
  if (line.last == end && !hasOneLineCrash(start, end)) return abortAt(line) || shellReportAmong(start, end);
  if (fatalErrorIn(start, end) || uncaughtInCpp(start, end)) return true;
  for (; line.exists; line.next()) {
    if (abortAt(line)) return true;
    if (signalAt(line) || bracketedIn(line.start, line.end) || elixirErrorIn(line.start, line.end) || framelessAt(line)) return true;
  }
  return uncaughtOnJvm(start, end) || jvmReportIn(start, end) || shellReportAmong(start, end);
}
