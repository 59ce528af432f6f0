/**
 * Reads the single line with which a process aborts. Each rule needs the exact words of a runtime from the start of the line on,
 * so a sentence that mentions a crash is none. The result is in `PARSED`. Without an exception, the type is the signal.
 *
 *     Terminating due to java.lang.OutOfMemoryError: Java heap space
 *     libc++abi: terminating due to uncaught exception of type std::runtime_error: no stock
 *     shop: cart.cc:5: int main(): Assertion `count == 9' failed.
 *     free(): double free detected in tcache 2
 *     Segmentation fault (core dumped)
 */

import { afterDigits, beforeDigits, isLetter } from "../ascii";
import { isQualified, thrownAt } from "./exception-lines";
import { after, byteAt, endsWith, equals, find, findEnd, findLast, startsWith } from "./text";
import { PARSED } from "./trace-model";

/** Holds the name of a signal, which the text does not have. */
const SIGNAL = memory.data(8);

function setSignal(name: string, message: usize, end: usize): bool {
  for (let index = 0; index < name.length; index++) store<u8>(SIGNAL + index, load<u16>(changetype<usize>(name) + 2 * index));
  return PARSED.set(SIGNAL, SIGNAL + name.length, message, end);
}

/** The JVM prints this line with `-XX:+ExitOnOutOfMemoryError` or `-XX:+CrashOnOutOfMemoryError`. */
function jvmExitIn(start: usize, end: usize): bool {
  const type = after(start, end, "Terminating due to ") | after(start, end, "Aborting due to ");
  return type != 0 && thrownAt(type, end) && isQualified(type, PARSED.typeEnd) && endsWith(type, PARSED.typeEnd, "OutOfMemoryError");
}

/** LLVM's C++ runtime prints its name only before it aborts. */
function libcxxAbortIn(start: usize, end: usize): bool {
  const message = after(start, end, "libc++abi: ") | after(start, end, "libc++abi.dylib: ");
  if (message == 0) return false;
  const type = findEnd(message, end, " exception of type ");
  if (type == 0) return (startsWith(message, end, "terminat") || endsWith(message, end, " called!")) && setSignal("SIGABRT", message, end);
  const colon = find(type, end, ": ");
  return colon != type && PARSED.set(type, colon == 0 ? end : colon, colon == 0 ? end : colon + 2, end);
}

/** Returns the address after `cart.cc:5: ` or `shop: cart.cc:5: `, or 0. A compiler's message also has a column. */
export function afterSourcePosition(start: usize, end: usize): usize {
  let word = start;
  for (let count = 0; count < 2; count++) {
    const space = find(word, end, " ");
    if (space == 0 || !endsWith(word, space, ":")) return 0;
    const number = beforeDigits(word, space - 1);
    if (number < space - 1 && number > word + 1 && byteAt(number - 1) == 0x3a) return isLetter(byteAt(number - 2)) && find(word, number, ".") != 0 ? space + 1 : 0;
    word = space + 1;
  }
  return 0;
}

/** Reads a failed `assert` of glibc or libstdc++. The message omits the position, which changes with each release. */
function gnuAssertionIn(start: usize, end: usize): bool {
  const rest = endsWith(start, end, "' failed.") ? afterSourcePosition(start, end) : 0;
  const message: usize = rest == 0 ? 0 : find(rest, end, "Assertion ");
  return message != 0 && setSignal("SIGABRT", message, end);
}

/**
 * Reads `Assertion failed: n == 9 (cart.c: main: 5)` of musl, and `Assertion failed: (n == 9), function main, file cart.c, line 5.`
 * of macOS and the BSDs. Without a position, the line is from `console.assert`, which does not abort.
 */
function otherAssertionIn(start: usize, end: usize): bool {
  if (!startsWith(start, end, "Assertion failed: ")) return false;
  const numberEnd = end - usize(endsWith(start, end, ".") || endsWith(start, end, ")"));
  const number = beforeDigits(start, numberEnd);
  const file: usize = endsWith(start, end, ")") && endsWith(start, number, ": ") ? findLast(start, number, " (") : 0;
  const fileEnd: usize = file == 0 ? 0 : find(file, number - 2, ": ");
  const isMusl = fileEnd != 0 && find(file, fileEnd, ".") != 0;
  const hasPosition = isMusl || (endsWith(start, number, ", line ") && find(start, number, ", file ") != 0);
  return number < numberEnd && hasPosition && setSignal("SIGABRT", start, end);
}

function afterAllocator(start: usize, end: usize): usize {
  const common = after(start, end, "malloc(): ") | after(start, end, "free(): ") | after(start, end, "realloc(): ");
  const chunks = after(start, end, "munmap_chunk(): ") | after(start, end, "mremap_chunk(): ");
  return common | chunks | after(start, end, "malloc_consolidate(): ") | after(start, end, "tcache_thread_shutdown(): ");
}

/** Tests for the messages of glibc's allocator, such as `malloc(): corrupted top size`. */
function isHeapCorruption(start: usize, end: usize): bool {
  const rest = afterAllocator(start, end);
  if (rest != 0) {
    if (startsWith(rest, end, "invalid ") || startsWith(rest, end, "unaligned ") || startsWith(rest, end, "mismatching ")) return true;
    return find(rest, end, "corrupt") != 0 || find(rest, end, " in tcache") != 0;
  }
  if (startsWith(start, end, "double free or corruption (") || startsWith(start, end, "corrupted size vs. prev_size")) return true;
  return equals(start, end, "corrupted double-linked list") || equals(start, end, "corrupted double-linked list (not small)");
}

/** Tests for `*** stack smashing detected ***: terminated` and the other checks of glibc. */
function isGlibcCheck(start: usize, end: usize): bool {
  if (startsWith(start, end, "*** ") && find(start, end, " ***: ") != 0) return endsWith(start, end, " terminated");
  return startsWith(start, end, "*** Error in `") || startsWith(start, end, "Fatal glibc error: ");
}

function isRustAllocation(start: usize, end: usize): bool {
  const size = after(start, end, "memory allocation of ");
  return size != 0 && afterDigits(size, end) > size && equals(afterDigits(size, end), end, " bytes failed");
}

function isTerminateCall(start: usize, end: usize): bool {
  return equals(start, end, "terminate called without an active exception") || equals(start, end, "terminate called recursively");
}

/** How far into its line the name of a script without a directory ends, in bytes. */
const SCRIPT_NAME_BYTES: usize = 32;

/** Tests for `start.sh: line `, `bash: line ` and `sh: line `. */
function startsWithShellName(start: usize, end: usize): bool {
  return find(start, min(end, start + SCRIPT_NAME_BYTES), "sh: line ") != 0;
}

/** Returns the address after `/app/start.sh: line 5: 17 `, with which Bash introduces a signal, or 0. */
function afterScriptPosition(start: usize, end: usize): usize {
  if (!(startsWith(start, end, "/") || startsWith(start, end, "./") || startsWithShellName(start, end))) return 0;
  const space = find(start, end, " ");
  const line: usize = space == 0 ? 0 : after(space - 1, end, ": line ");
  let at: usize = line == 0 ? 0 : after(afterDigits(line, end), end, ": ");
  if (at == 0) return 0;
  while (at < end && byteAt(at) == 0x20) at++;
  return afterDigits(at, end) > at ? after(afterDigits(at, end), end, " ") : 0;
}

/** `hasCommand` is whether the command may follow the description. */
function signalNamed(name: string, description: string, start: usize, end: usize, hasCommand: bool): bool {
  const rest = after(start, end, description);
  if (rest == 0) return false;
  // macOS adds the number of the signal, as in `Abort trap: 6`.
  const number = after(rest, end, ": ");
  const hasNumber = number != 0 && number < end && end <= number + 2 && afterDigits(number, end) == end;
  if (!(hasCommand || hasNumber || rest == end || equals(rest, end, " (core dumped)"))) return false;
  return setSignal(name, start, rest);
}

/** Reads what a shell prints after a signal has killed its child. */
export function shellReportIn(start: usize, end: usize): bool {
  const position = afterScriptPosition(start, end);
  const hasCommand = position != 0;
  const at = max(start, position);
  // Many tools print this word when a user cancels them.
  if (equals(start, end, "Aborted") || startsWith(start, end, "Aborted: ")) return false;
  return (
    (hasCommand && signalNamed("SIGKILL", "Killed", at, end, true)) ||
    signalNamed("SIGABRT", "Abort trap", at, end, hasCommand) ||
    signalNamed("SIGSEGV", "Segmentation fault", at, end, hasCommand) ||
    signalNamed("SIGABRT", "Aborted", at, end, hasCommand) ||
    signalNamed("SIGBUS", "Bus error", at, end, hasCommand) ||
    signalNamed("SIGILL", "Illegal instruction", at, end, hasCommand) ||
    signalNamed("SIGFPE", "Floating point exception", at, end, hasCommand)
  );
}

/** Returns false for nearly all other lines, by their first and last bytes. */
@inline
export function mayBeAbort(start: usize, end: usize): bool {
  if (end < start + 5) return false;
  // `led.`, which a carriage return may follow
  if (load<u32>(end - 4) == 0x2e64656c || load<u32>(end - 5) == 0x2e64656c) return true;
  const word = load<u32>(start);
  const first = word & 0xff;
  // `/`, `./` and `*** `
  if (first < 0x41) return first == 0x2f || (word & 0xffff) == 0x2f2e || word == 0x202a2a2a;
  // `Term`, `Abor`, `Asse`, `Fata`, `Segm`, `Bus `, `Ille` and `Floa`
  if (first < 0x61) return word == 0x6d726554 || word == 0x726f6241 || word == 0x65737341 || word == 0x61746146 || word == 0x6d676553 || word == 0x20737542 || word == 0x656c6c49 || word == 0x616f6c46;
  if (first < 0x7b && startsWithShellName(start, end)) return true;
  // `mall`, `munm`, `mrem` and `memo`
  if (first == 0x6d) return word == 0x6c6c616d || word == 0x6d6e756d || word == 0x6d65726d || word == 0x6f6d656d;
  // `libc`, `free`, `real`, `tcac`, `doub`, `corr` and `term`
  return word == 0x6362696c || word == 0x65657266 || word == 0x6c616572 || word == 0x63616374 || word == 0x62756f64 || word == 0x72726f63 || word == 0x6d726574;
}

/** Reads what the process itself prints. */
export function abortIn(start: usize, end: usize): bool {
  if (jvmExitIn(start, end) || libcxxAbortIn(start, end) || gnuAssertionIn(start, end) || otherAssertionIn(start, end)) return true;
  const isAbort = isHeapCorruption(start, end) || isGlibcCheck(start, end) || isRustAllocation(start, end) || isTerminateCall(start, end);
  return isAbort && setSignal("SIGABRT", start, end);
}
