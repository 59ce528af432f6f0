/**
 * Reads Rust's panics, and the errors that anyhow prints with their causes. Neither has a type, and the backtrace is optional.
 *
 *     thread 'main' panicked at src/main.rs:2:59:      Error: cannot start
 *     index out of bounds
 *     stack backtrace:                                 Caused by:
 *        3: shop::cart::item                               0: cannot read the cart
 *                  at ./src/main.rs:2:59                   1: No such file or directory
 */

import { afterLead, frameOf, type Thrown, type TraceLine, type TraceReader, textAt } from "./trace-model.js";

const PANICKED = "panicked at ";
const CAUSES = "Caused by:";
const BACKTRACE = "Stack backtrace:";
/** `RUST_BACKTRACE=full` adds the address. */
const NUMBER = /^\d+: +(?:0x[\da-f]+ - )?/;
/** Without debug information, a frame has no path. */
const RUNTIME_SYMBOL = /^(?:[<_]|(?:std|core|alloc|anyhow|tokio)[:[])/;

const isOwnSource = (position: string): boolean =>
  position.includes(".rs:") && !/\/rustc\/|cargo\/|^library\//.test(position);

/** Returns the first own function from line `first` on, without its closures and the hash of its build. */
function ownFunctionFrom(lines: readonly TraceLine[], first: number): string | null {
  let isInBacktrace = false;
  for (let at = first; at < lines.length; at += 1) {
    const text = textAt(lines, at);
    isInBacktrace ||= text.endsWith("tack backtrace:");
    if (!isInBacktrace || !NUMBER.test(text)) continue;
    const [symbol, position] = [text.replace(NUMBER, ""), afterLead(textAt(lines, at + 1), "at ")];
    const isOwn = position === undefined ? !RUNTIME_SYMBOL.test(symbol) : isOwnSource(position);
    if (isOwn && symbol.includes("::")) return symbol.replace(/::\{.*|::h[\da-f]{16}$/s, "");
  }
  return null;
}

function panicIn(text: string): string | undefined {
  const at = text.indexOf(PANICKED);
  const rest = at < 0 ? "" : text.slice(at + PANICKED.length);
  return rest.startsWith("'") || (rest.includes(".rs:") && rest.endsWith(":")) ? rest : undefined;
}

/** Before Rust 1.73, the message precedes the position: `panicked at 'no stock', src/main.rs:2:59`. */
function readPanic(lines: readonly TraceLine[], at: number): readonly Thrown[] {
  const rest = panicIn(textAt(lines, at)) ?? "";
  const quote = rest.lastIndexOf("'");
  const isQuoted = rest.startsWith("'");
  const message = isQuoted ? rest.slice(1, quote > 0 ? quote : undefined) : textAt(lines, at + 1);
  const position = isQuoted ? rest.slice(quote + "', ".length) : rest;
  const file = isOwnSource(position) ? frameOf("", position.slice(0, position.indexOf(".rs:") + ".rs".length)) : null;
  return [{ type: "panic", message, frame: ownFunctionFrom(lines, at + 1) ?? file }];
}

/** A blank line precedes both lists. The causes are numbered if there are several, and the root cause is last. */
function readError(lines: readonly TraceLine[], title: number): readonly Thrown[] {
  const heading = textAt(lines, title - 2);
  if (heading === "" || textAt(lines, title - 1) !== "") return [];
  const lead = heading.indexOf("Error: ");
  let message = heading.slice(lead < 0 ? 0 : lead + "Error: ".length);
  if (textAt(lines, title) === CAUSES) {
    if (lead < 0 && !lines.some(({ text }) => text === BACKTRACE)) return [];
    for (let at = title + 1; textAt(lines, at) !== "" && (at === title + 1 || (lines[at]?.indent ?? 0) > 0); at += 1) {
      if (at === title + 1 || NUMBER.test(textAt(lines, at))) message = textAt(lines, at).replace(NUMBER, "");
    }
  }
  return [{ type: "Error", message, frame: ownFunctionFrom(lines, title) }];
}

export const RUST_PANIC: TraceReader = { recognizes: (text) => panicIn(text) !== undefined, read: readPanic };

export const RUST_ERROR: TraceReader = { recognizes: (text) => text === CAUSES || text === BACKTRACE, read: readError };
