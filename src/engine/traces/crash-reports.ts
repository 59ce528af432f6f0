/**
 * Reads what a runtime prints when it has no exception with frames: a fatal error, a signal, or an exception whose frames were
 * omitted. These rules apply only to a record in which no other reader has found a trace.
 */

import { isNamedAsException, isQualified, thrownAt } from "./exception-lines.js";
import { afterLead, lineOf, type Thrown, type TraceLine, textAt, thrownOf } from "./trace-model.js";

/** The phrase that is the type, with its punctuation, and other text that the same report has. Keep in sync with the kernel. */
const FATAL_ERRORS: readonly (readonly [phrase: string, evidence: string])[] = [
  ["Fatal Python error: ", "hread"],
  ["fatal runtime error: ", "abort"],
  ["fatal runtime error: ", "thread '"],
  ["FATAL ERROR: ", "Allocation failed"],
  ["Fatal error: ", " on line "],
  ["Parse error: ", " on line "],
  ["AddressSanitizer: ", "==ERROR"],
  ["Stack overflow.", "   at "],
  ["Process terminated.", "FailFast"],
];
/** These mark a crash even in a record of one line. */
const ONE_LINE_CRASHES = ["Exception in thread ", "PHP Fatal error"];

const UNCAUGHT_IN_CPP = "terminate called after throwing an instance of '";
/** Go prints `SIGABRT: abort` before `PC=0x…`, and the JVM `#  SIGSEGV (0xb) at pc=0x…`. */
const SIGNAL = /^(?:# +)?(SIG[A-Z]+)(?:: (.*)|( \(0x))/s;

/** Returns the rest of the line after `phrase`, unless a quote precedes it. Such a string is read after it has been unescaped. */
function restAfter(text: string, phrase: string): string | undefined {
  const at = text.indexOf(phrase);
  if (at < 0 || text.slice(text.lastIndexOf("\n", at) + 1, at).includes('"')) return undefined;
  const end = text.indexOf("\n", at + phrase.length);
  return lineOf(text.slice(at + phrase.length, end < 0 ? undefined : end)).text;
}

function fatalErrorIn(text: string): Thrown | undefined {
  for (const [phrase, evidence] of FATAL_ERRORS) {
    const message = restAfter(text, phrase);
    if (message !== undefined && text.includes(evidence)) return thrownOf(phrase.replace(/: $|\.$/, ""), message);
  }
  return undefined;
}

function uncaughtInCpp(text: string): Thrown | undefined {
  const [type = ""] = restAfter(text, UNCAUGHT_IN_CPP)?.split("'", 1) ?? [];
  return type === "" ? undefined : thrownOf(type, restAfter(text, "what():") ?? "");
}

function uncaughtOnJvm(text: string): Thrown | undefined {
  const thread = restAfter(text, "Exception in thread ") ?? "";
  const name = thread.indexOf('" ');
  const thrown = name < 0 ? undefined : thrownAt(thread, name + 2);
  if (thrown !== undefined && isQualified(thrown.type)) return thrown;
  // The handler may run out of memory too.
  const handler = restAfter(text, "Exception: ") ?? "";
  const type = handler.slice(0, Math.max(0, handler.indexOf(" thrown from the UncaughtExceptionHandler")));
  return isQualified(type) ? thrownOf(type, "") : undefined;
}

function signalAt(lines: readonly TraceLine[], at: number): Thrown | undefined {
  const [, type, message = "", code] = SIGNAL.exec(textAt(lines, at)) ?? [];
  const hasCounter =
    code === undefined ? textAt(lines, at + 1).startsWith("PC=0x") : textAt(lines, at).includes(" at pc=");
  return type !== undefined && hasCounter ? thrownOf(type, message) : undefined;
}

/** Node.js prints an error without frames in brackets: `[Error: ENOENT: no such file] {`. */
function bracketedIn(text: string): Thrown | undefined {
  const end = text.endsWith("] {") ? -3 : text.startsWith("[") && text.endsWith("]") ? -1 : 0;
  const inner = text.slice(0, end);
  for (let open = inner.indexOf("["); open >= 0; open = inner.indexOf("[", open + 1)) {
    const thrown = thrownAt(inner, open + 1);
    if (thrown !== undefined) return isNamedAsException(thrown.type) && thrown.message !== "" ? thrown : undefined;
  }
  return undefined;
}

/** Elixir prints `** (KeyError) key :currency not found`. */
function elixirErrorIn(text: string): Thrown | undefined {
  const [, type = "", message = ""] = /^\*\* \(([A-Z][^)]*)\) (.*)/s.exec(text) ?? [];
  return isNamedAsException(type) || isQualified(type) ? thrownOf(type, message) : undefined;
}

/** The JVM soon omits the frames of an exception that it throws often. Punctuation around the line shows that it was a whole quoted value. */
function framelessAt(lines: readonly TraceLine[], at: number): Thrown | undefined {
  const thrown = thrownAt(afterLead(textAt(lines, at), "Caused by: ") ?? textAt(lines, at));
  if (thrown === undefined || !isQualified(thrown.type) || !isNamedAsException(thrown.type)) return undefined;
  const next = textAt(lines, at + 1);
  const isValue = /[:=,[{]$/.test(textAt(lines, at - 1)) && /^(?:[,:}\]]|\w+=)/.test(next);
  return isValue || next.startsWith("Caused by: ") ? undefined : thrown;
}

export function crashReportIn(text: string): Thrown | undefined {
  if (!text.includes("\n") && !ONE_LINE_CRASHES.some((phrase) => text.includes(phrase))) return undefined;
  let thrown = fatalErrorIn(text) ?? uncaughtInCpp(text);
  const lines = text.split("\n").map(lineOf);
  for (const [at, line] of lines.entries())
    thrown ??= signalAt(lines, at) ?? bracketedIn(line.text) ?? elixirErrorIn(line.text) ?? framelessAt(lines, at);
  return thrown ?? uncaughtOnJvm(text);
}
