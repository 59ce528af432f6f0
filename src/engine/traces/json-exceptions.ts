/**
 * Reads exceptions that are JSON objects. Loggers name and order their keys differently, so a key's role follows from its words.
 *
 *     "throwable":{"className":"java.io.IOException","message":"full","stepArray":[{"className":"a.B","methodName":"c",…}],"cause":{…}}
 */

import { isCapitalized, isNamedAsException, isQualified } from "./exception-lines.js";
import { isOwnMethod, isOwnPath } from "./library-code.js";
import { frameOf, lineOf, type Thrown } from "./trace-model.js";
import { unescapeLines } from "./unescape-lines.js";

/** Deeper values are ignored. Keep in sync with the kernel. */
const MAX_DEPTH = 64;

const ERROR_KEY = /exc|err|throw/i;
const TYPE_KEY = /(?:type|class|classname|kind)$|^name$/i;
const MESSAGE_KEY = /(?:message|msg|value)$/i;
const FRAMES_KEY = /(?:trace|stack|frames|steparray)$/i;

/** An open object or array. The strings are still escaped, and are empty until their key occurs. */
class Container {
  readonly start: number;
  type = "";
  message = "";
  method = "";
  file = "";
  /** Of several keys for the type or the message, the first with the highest rank wins. */
  typeRank = 0;
  messageRank = 0;
  hasFrames = false;
  hasCode = false;
  frame: string | null = null;
  /** Whether this or an enclosing container has a key such as `error`, `thrown` or `suppressed`. */
  readonly isInError: boolean;
  readonly isThrown: boolean;
  readonly isSuppressed: boolean;
  /** Whether this is an array of frames, or within one. */
  readonly isInFrames: boolean;

  constructor(start: number, key: string, isArray: boolean, parent: Container | undefined) {
    this.start = start;
    this.isInError = parent?.isInError === true || ERROR_KEY.test(key);
    this.isThrown = parent?.isThrown === true || key.startsWith("throw");
    this.isSuppressed = parent?.isSuppressed === true || key === "suppressed";
    this.isInFrames = parent?.isInFrames === true || (isArray && FRAMES_KEY.test(key));
    if (parent !== undefined && this.isInFrames) parent.hasFrames = true;
  }

  add(key: string, value: string): void {
    if (/^file/i.test(key)) this.file = value;
    else if (this.isInFrames) {
      if (/^class(?:name)?$/i.test(key)) this.type = value;
      else if (/^(?:method|function|name$)/i.test(key)) this.method = value;
    } else if (TYPE_KEY.test(key)) {
      const isClass = !value.includes(" ") && (isQualified(value) || isCapitalized(value));
      const isLikely = this.isInError || ERROR_KEY.test(key);
      const rank = isClass ? 2 * Number(isNamedAsException(value)) + Number(isLikely) : 0;
      if (rank > this.typeRank) [this.type, this.typeRank] = [value, rank];
    } else if (MESSAGE_KEY.test(key)) {
      const rank = 1 + Number(ERROR_KEY.test(key));
      if (rank > this.messageRank) [this.message, this.messageRank] = [value, rank];
    } else if (FRAMES_KEY.test(key) && value.startsWith("   at ")) this.hasFrames = true;
  }

  /** Python lists the innermost frame last. */
  offerFrame({ type, method, file }: Container): void {
    if (file === "" || (this.frame !== null && !file.endsWith(".py"))) return;
    if (type.includes(".")) this.frame = isOwnMethod(type) ? `${type}.${method}` : this.frame;
    else if (isOwnPath(file)) this.frame = frameOf(method, file);
  }

  /** Monolog writes the code and the position instead of frames. */
  get thrown(): Thrown | undefined {
    const hasPosition = this.hasCode && this.file.includes(".php:");
    if (this.typeRank === 0 || this.isSuppressed || !(this.hasFrames || this.isThrown || hasPosition)) return undefined;
    const path = hasPosition ? this.file.slice(0, this.file.lastIndexOf(":")) : "";
    const [line = ""] = unescapeLines(this.message).split("\n", 1);
    return { type: this.type, message: lineOf(line).text, frame: isOwnPath(path) ? frameOf("", path) : this.frame };
  }
}

/** Returns the index of the quote that ends a string, or else the end of the line. */
function stringEnd(text: string, start: number): number {
  let at = start;
  while (at < text.length && text[at] !== '"' && text[at] !== "\n") at += text[at] === "\\" ? 2 : 1;
  return Math.min(at, text.length);
}

const mayHaveExceptionObject = (text: string): boolean =>
  text.includes("xception") || text.includes("Error") || text.includes('"throw');

/** Returns the root cause first. It is the object that starts last, because causes are nested or listed after their wrapper. */
export function exceptionObjectsIn(text: string): readonly Thrown[] {
  const open: Container[] = [];
  const found: { readonly start: number; readonly thrown: Thrown }[] = [];
  let [depth, key] = [0, ""];
  for (let at = mayHaveExceptionObject(text) ? 0 : text.length; at < text.length; at += 1) {
    const [char, current] = [text[at], open[depth - 1]];
    if (char === '"' && depth > 0) {
      const value = text.slice(at + 1, stringEnd(text, at + 1));
      at += value.length + 1;
      if (text.startsWith(":", at + 1) || text.startsWith(" :", at + 1)) key = value;
      else current?.add(key, value);
      if (current !== undefined && key === "code") current.hasCode = true;
    } else if (char === "{" || (char === "[" && depth > 0)) {
      if (depth < MAX_DEPTH) open.push(new Container(at, key, char === "[", current));
      [depth, key] = [depth + 1, ""];
    } else if ((char === "}" || char === "]") && depth > 0) {
      [depth, key] = [depth - 1, ""];
      if (current === undefined) continue;
      open.pop();
      if (current.isInFrames) open[depth - 2]?.offerFrame(current);
      const { start, thrown } = current;
      if (thrown !== undefined) found.push({ start, thrown });
    } else if (char === ",") key = "";
  }
  return found.sort((left, right) => right.start - left.start).map(({ thrown }) => thrown);
}
