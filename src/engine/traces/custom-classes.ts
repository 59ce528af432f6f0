/** Finds the class that heads a stack trace of Node.js or PHP, if its name does not end in `Error` or `Exception`. */

import { isCapitalized, isNamedAsException, isQualified, thrownAt, WORD } from "./exception-lines.js";
import { type OpenThrown, type TraceLine, textAt } from "./trace-model.js";

/** A name with a dot is a logger or a channel, as in `App.ERROR`. */
const mayBeClass = (word: string): boolean => !word.includes(".") && (isCapitalized(word) || isQualified(word));

/** Tests for a name that cannot be a word of a sentence, such as `NotFound` or `Shop\Gone`. */
const isDistinctive = (name: string): boolean => /[a-z][A-Z]|\\/.test(name) || isNamedAsException(name);

/** Node.js prints frames after these labels too, for `console.trace` and `--trace-warnings`. */
const isDiagnostic = (text: string): boolean =>
  text.includes("Trace:") || text.endsWith("Trace") || text.includes("Warning: ");

/** In `Orders: NotFound: no user`, the first name is a label. In `NotFound: User: 7`, the second is part of the message. */
function afterLabel(first: OpenThrown): OpenThrown {
  const second = thrownAt(first.message);
  if (second === undefined || second.message === "" || !mayBeClass(second.type)) return first;
  return isDistinctive(first.type) && !isDistinctive(second.type) ? first : second;
}

/** Only the line directly before the frames can have a class without a message, or one whose name is a plain word. */
export function customClassIn(text: string, isAdjacent: boolean): OpenThrown | undefined {
  for (const { 0: word, index } of text.matchAll(WORD)) {
    const found = mayBeClass(word) ? thrownAt(text, index) : undefined;
    if (found === undefined) continue;
    const thrown = afterLabel(found);
    if (thrown.message !== "") return isAdjacent || isDistinctive(thrown.type) ? thrown : undefined;
    return isAdjacent && !text.endsWith(":") && (index === 0 || isDistinctive(word)) ? thrown : undefined;
  }
  return undefined;
}

/** `frames` is the index of the first frame. A message can have several lines. */
export function customClassBefore(lines: readonly TraceLine[], frames: number): OpenThrown | undefined {
  for (let at = frames - 1; at >= 0; at -= 1) {
    const text = textAt(lines, at);
    if (isDiagnostic(text)) return undefined;
    const thrown = customClassIn(text, at === frames - 1);
    if (thrown !== undefined) return thrown;
  }
  return undefined;
}
