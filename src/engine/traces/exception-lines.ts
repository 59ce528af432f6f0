/** Finds `Type: message` in a line, and the line that heads a list of frames. */

import { afterLead, type OpenThrown, type TraceLine, textAt, thrownOf } from "./trace-model.js";

/** The characters of a type, in a character class. Python has `f.<locals>.Error`, and .NET has `Outer+Error`. */
export const NAME = String.raw`\w$.\\+<>\x80-\uffff`;
/** The type arguments that .NET prints after a generic class, such as `` `2[System.String,System.Int32] ``. */
const ARGUMENTS = "`[^ :]{1,500}";
/** Node.js adds a code in brackets, and .NET some in parentheses. */
const THROWN = new RegExp(
  String.raw`([${NAME}]+)(?:${ARGUMENTS})?(?: \[\w+\]| \(\w+(?:, \w+)*\))?(?:: (.*)|:?$)`,
  "sy",
);
export const WORD = new RegExp(`[${NAME}]+`, "g");
/** A thread dump has this line where a stack trace has its exception. */
const THREAD_STATE = "java.lang.Thread.State";

export const isNamedAsException = (type: string): boolean => /(?:Exception|Error|Throwable)$/.test(type);

/** Tests for a class with a package or a namespace. */
export const isQualified = (type: string): boolean => /^[A-Za-z]/.test(type) && /[.\\][A-Z][^.\\]*$/.test(type);

/** Tests for a word such as `NotFound`. */
export const isCapitalized = (type: string): boolean => /^[A-Z]/.test(type) && /[a-z]/.test(type);

/** Reads the type that starts at `at`, and its message. */
export function thrownAt(text: string, at = 0): OpenThrown | undefined {
  THROWN.lastIndex = at;
  const [, type, message = ""] = THROWN.exec(text) ?? [];
  return type === undefined ? undefined : thrownOf(type, message);
}

/** Which names can be types. Only the scripts, JavaScript and PHP, have a class that is called just `Error` or `Exception`. */
type Naming = "script" | "compiled" | "qualified";

function mayBeType(type: string, naming: Naming): boolean {
  if (naming === "qualified") return isQualified(type);
  // Monolog writes its channel and level as `production.ERROR`.
  if (naming === "script") return !/\.[A-Z]+$/.test(type);
  return type !== "Error" && type !== "Exception";
}

function thrownWithin(text: string, naming: Naming): OpenThrown | undefined {
  for (const { 0: word, index } of text.matchAll(WORD)) {
    const thrown = isNamedAsException(word) && mayBeType(word, naming) ? thrownAt(text, index) : undefined;
    if (thrown !== undefined) return thrown;
  }
  return undefined;
}

/** In `Error: TypeError: x`, the first word is a label. */
function unlabeled(thrown: OpenThrown): OpenThrown {
  const inner = thrown.type === "Error" ? thrownAt(thrown.message) : undefined;
  return inner !== undefined && isNamedAsException(inner.type) ? inner : thrown;
}

function withoutLead(text: string): string {
  const thread = text.startsWith('Exception in thread "') ? text.indexOf('" ', 21) : -1;
  return thread >= 0 ? text.slice(thread + 2) : (afterLead(text, "---> ", "Unhandled exception. ") ?? text);
}

/** `error` is the name of the errors of some database drivers, and `Trace` is the label of `console.trace`. */
const mayBeScriptError = (type: string): boolean =>
  type === "error" || (isCapitalized(type) && type !== "Trace" && mayBeType(type, "script"));

export interface Heading {
  readonly thrown: OpenThrown;
  /** The index of its line. */
  readonly at: number;
}

/**
 * Returns the exception whose frames start at line `frames`, and its line. A message can have several lines, so the nearest line
 * that starts with an exception wins. Failing that, the exception may follow other text, such as the header of the record.
 */
function nearestHeading(lines: readonly TraceLine[], frames: number, naming: Naming): Heading | undefined {
  let fallback: Heading | undefined;
  for (let at = frames - 1; at >= 0; at -= 1) {
    const [text, isAdjacent] = [withoutLead(textAt(lines, at)), at === frames - 1];
    if (text.startsWith(THREAD_STATE) || (isAdjacent && text.startsWith("Trace:"))) return undefined;
    if (text.startsWith("at ")) continue;
    const first = thrownAt(text);
    const isType = first !== undefined && (isNamedAsException(first.type) || isQualified(first.type));
    // A runtime's own lead, such as the arrow of .NET, precedes a type even if that has no namespace.
    const namingOfFirst = naming === "qualified" && text !== textAt(lines, at) ? "compiled" : naming;
    if (isType && mayBeType(first.type, namingOfFirst) && (isAdjacent || text.length > first.type.length))
      return { thrown: unlabeled(first), at };
    if (fallback !== undefined) continue;
    const isGuess = naming === "script" && isAdjacent && first !== undefined && first.message !== "";
    const thrown = thrownWithin(text, naming) ?? (isGuess && mayBeScriptError(first.type) ? first : undefined);
    fallback = thrown && { thrown: unlabeled(thrown), at };
  }
  return fallback;
}

/** On the JVM and in .NET, nearly every class has a package, so a line such as `ValidationError: …` is usually part of a message. */
export function headingOf(lines: readonly TraceLine[], frames: number, isScript: boolean): Heading | undefined {
  if (isScript) return nearestHeading(lines, frames, "script");
  return nearestHeading(lines, frames, "qualified") ?? nearestHeading(lines, frames, "compiled");
}
