/** Reads the backtraces of Ruby, as the interpreter, `Logger`, Rails, Sinatra and Sidekiq print them. Causes come last. */

import { isCapitalized, isNamedAsException } from "./exception-lines.js";
import { isOwnPath } from "./library-code.js";
import { frameOf, type OpenThrown, type TraceLine, type TraceReader, textAt, thrownOf } from "./trace-model.js";

const MARK = /:\d+:in [`']/;
const CONSTANT = /(?<![\w:])[A-Z]\w*(?:::\w+)*/g;
const TRAILING_TYPE = / \(([A-Z][\w:]*)\)$/;
const CAUSE = /Caused by: |Information for cause: /;

interface Frame {
  readonly own: string | null;
  /** The text after the method, which the interpreter adds to the first frame of each exception. */
  readonly rest: string;
}

function frameIn(text: string): Frame | undefined {
  const mark = MARK.exec(text);
  const start = mark === null ? 0 : mark.index + mark[0].length;
  const end = mark === null ? -1 : text.indexOf("'", start);
  if (mark === null || end < 0) return undefined;
  const pathStart = text.lastIndexOf(" ", mark.index) + 1;
  const [path, label] = [text.slice(pathStart, mark.index), text.slice(start, end)];
  // Rails abbreviates the path of a gem to `rack (3.0.8) lib/rack.rb`. A label may start with `block in`.
  const isOwn = isOwnPath(path) && !text.slice(0, pathStart).endsWith(") ");
  return { own: isOwn ? frameOf(label.slice(label.lastIndexOf(" ") + 1), path) : null, rest: text.slice(end + 1) };
}

/** Reads `message (Type)`. */
function trailingType(text: string): OpenThrown | undefined {
  const [suffix = "", type = ""] = TRAILING_TYPE.exec(text) ?? [];
  return isCapitalized(type) ? thrownOf(type, text.slice(0, -suffix.length)) : undefined;
}

/** Reads `Type (message):`, `Type: message` or `Type - message`, anywhere in a line. */
function leadingType(text: string): OpenThrown | undefined {
  for (const { 0: type, index } of text.matchAll(CONSTANT)) {
    const rest = text.slice(index + type.length);
    const isType = isNamedAsException(type) || type.includes("::");
    if (rest.startsWith(" (") && (isType || (index === 0 && rest.endsWith("):"))))
      return thrownOf(type, rest.slice(2).replace(/\):?$/, ""));
    if (isType && rest.startsWith(": ")) return thrownOf(type, rest.slice(2));
    if (isType && rest.startsWith(" - ")) return thrownOf(type, rest.slice(3).replace(/:$/, ""));
  }
  return undefined;
}

function headingOf(lines: readonly TraceLine[], frames: number): OpenThrown | undefined {
  for (let at = frames - 1; at >= 0; at -= 1) {
    const text = textAt(lines, at);
    const header = text.indexOf(" -- ");
    const message = header < 0 ? -1 : text.indexOf(": ", header);
    const body = message < 0 ? text : text.slice(message + 2);
    const thrown = trailingType(body) ?? leadingType(body);
    if (thrown !== undefined) return thrown;
  }
  return undefined;
}

const thrownAfter = ({ rest }: Frame): OpenThrown | undefined =>
  rest.startsWith(": ") ? trailingType(rest.slice(2)) : undefined;

function causeIn(text: string): OpenThrown | undefined {
  const lead = CAUSE.exec(text);
  return lead === null ? undefined : leadingType(text.slice(lead.index + lead[0].length));
}

function read(lines: readonly TraceLine[], frames: number): readonly OpenThrown[] {
  const heading = frameIn(textAt(lines, frames))?.rest === "" ? headingOf(lines, frames) : undefined;
  const chain = heading === undefined ? [] : [heading];
  for (const { text } of lines.slice(frames)) {
    const frame = frameIn(text);
    const thrown = frame === undefined ? causeIn(text) : thrownAfter(frame);
    if (thrown !== undefined) chain.push(thrown);
    const current = chain.at(-1);
    if (current === undefined) break;
    current.frame ??= frame?.own ?? null;
  }
  return chain.reverse();
}

export const RUBY_BACKTRACE: TraceReader = { recognizes: (text) => frameIn(text) !== undefined, read };
