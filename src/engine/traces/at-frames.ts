/** Reads the stack traces of the JVM, .NET and Node.js, whose frames start with `at` and follow their exception. */

import { customClassBefore } from "./custom-classes.js";
import { headingOf, isCapitalized, isNamedAsException, isQualified, thrownAt } from "./exception-lines.js";
import { isOwnMethod, isOwnPath } from "./library-code.js";
import { afterLead, frameOf, type OpenThrown, type TraceLine, type TraceReader, textAt } from "./trace-model.js";

const METHOD = /^at ([^ (]+)\(/;
/** Node.js prints the properties of an error after its last frame. `at 12:30:00` is a time. */
const POSITION = /:(?<![ T]\d+:)\d+:\d+\)?(?: \{|,)?$/;
const INNER = " ---> ";

const methodIn = (text: string): string | undefined => {
  const name = METHOD.exec(text)?.[1];
  return name?.includes(".") === true ? name : undefined;
};

function ownFrameIn(text: string): string | null {
  const method = methodIn(text);
  if (method !== undefined) {
    // A module or a class loader precedes a slash.
    const name = method.slice(method.lastIndexOf("/") + 1);
    // A class that is generated at run time, such as `Order$HibernateProxy$ykFzq1Ee` or `$Proxy123`, has no source.
    const isGenerated = name.includes("$") && text.includes("(Unknown Source)");
    return isOwnMethod(name) && !isGenerated ? name : null;
  }
  const end = text.search(POSITION);
  if (end < 0) return null;
  const whole = text.slice("at ".length, end);
  const call = afterLead(whole, "async ") ?? whole;
  const open = call.indexOf(" (");
  const path = call.slice(open < 0 ? 0 : open + 2);
  return isOwnPath(path) ? frameOf(call.slice(0, Math.max(0, open)), path) : null;
}

function causeIn(text: string | undefined): OpenThrown | undefined {
  const thrown = text === undefined ? undefined : thrownAt(afterLead(text, "[") ?? text);
  return thrown && (isQualified(thrown.type) || isCapitalized(thrown.type)) ? thrown : undefined;
}

/** .NET Framework prints the inner exceptions on the same line. Returns the innermost first. */
function withInner(outer: OpenThrown): OpenThrown[] {
  const chain = [outer];
  for (let last = outer; ; ) {
    const arrow = last.message.indexOf(INNER);
    const inner = arrow < 0 ? undefined : thrownAt(last.message, arrow + INNER.length);
    if (inner === undefined || !isQualified(inner.type)) return chain.reverse();
    last.message = last.message.slice(0, arrow).replace(/(?<! ) +$/, "");
    last = inner;
    chain.push(inner);
  }
}

/** .NET prints the whole chain before the frames, which start with those of the innermost exception. */
function headingsOf(lines: readonly TraceLine[], frames: number): OpenThrown[] {
  const isScript = methodIn(textAt(lines, frames)) === undefined;
  const chain: OpenThrown[] = [];
  for (let heading = headingOf(lines, frames, isScript); heading !== undefined; ) {
    for (const thrown of withInner(heading.thrown)) chain.push(thrown);
    heading = textAt(lines, heading.at).startsWith("---> ") ? headingOf(lines, heading.at, isScript) : undefined;
  }
  const custom = isScript && chain.length === 0 ? customClassBefore(lines, frames) : undefined;
  return custom === undefined ? chain : [custom];
}

function read(lines: readonly TraceLine[], frames: number): readonly OpenThrown[] {
  // The positions in a backtrace of Rust look like frames of Node.js.
  if (textAt(lines, frames).includes(".rs:")) return [];
  const chain = headingsOf(lines, frames);
  let [current] = chain;
  if (current === undefined) return [];
  const frameIndent = lines[frames]?.indent ?? 0;
  let [isSuppressed, isInMessage, isMemberNext] = [false, false, false];
  for (const { indent, text } of lines.slice(frames)) {
    // A suppressed exception and its causes are indented like frames.
    isSuppressed =
      text.startsWith("Suppressed: ") || (isSuppressed && (indent >= frameIndent || !text.startsWith("Caused by: ")));
    // Reactor moves the frames of an exception into a suppressed one.
    if (text === "Original Stack Trace:" || text === "Stack trace:") isSuppressed = false;
    if (isSuppressed) continue;
    if (text.startsWith("at ")) {
      current.frame ??= ownFrameIn(text);
      isInMessage = false;
      continue;
    }
    const cause = causeIn(isMemberNext ? text : afterLead(text, "Caused by: ", "caused by: ", "[cause]: "));
    const next = cause ?? causeIn(afterLead(text, "Wrapped by: "));
    isMemberNext = text === "[errors]: [";
    if (next === undefined) {
      if (!isInMessage && isNamedAsException(thrownAt(text)?.type ?? "")) break;
      continue;
    }
    chain.splice(cause === undefined ? chain.length : 0, 0, next);
    [current, isInMessage] = [next, true];
  }
  return chain;
}

export const AT_FRAMES: TraceReader = {
  recognizes: (text) => text.startsWith("at ") && (methodIn(text) !== undefined || POSITION.test(text)),
  read,
};
