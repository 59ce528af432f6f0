/**
 * Masks the values that indentation delimits, as in YAML:
 *
 *     passphrase: *************
 *     secret_key: |
 *       ********
 *     credentials:
 *       user: ***
 */

import { BAR, COLON, COMMA, DASH, DOT, HASH, isLetter, NEWLINE, QUOTE, SPACE, STAR, TAB } from "../ascii";
import { afterProperties, isBlockIndicator, isRestEmpty } from "./annotations";
import { byteAt, hasWord, isNameByte, isQuote } from "./characters";
import { depthAt, fill, URL_DEPTH } from "./decoded-text";
import { nameStart } from "./key-names";
import { classOfWord, LITERAL, MaskSettings } from "./settings";
import { blanksEnd, endsLineAt, lineEnd, nextLine, trimmedEnd } from "./text-lines";
import { startsPair } from "./value-ends";

const MAX_INDENT_BYTES: usize = 128;
const MAX_COMMENT_BYTES: usize = 256;

/** Returns the start of the line if only indentation and the dash of a list item precede `name`, or else 0. */
function lineOfKey(name: usize): usize {
  let at = name - usize(isQuote(byteAt(name - 1)));
  if (hasWord(at - 2, "- ")) at -= 2;
  while (name - at < MAX_INDENT_BYTES && (byteAt(at - 1) == SPACE || byteAt(at - 1) == TAB)) at--;
  return byteAt(at - 1) == NEWLINE && depthAt(at - 1) < URL_DEPTH ? at : 0;
}

/** Returns the start of the value in `key: value`, or `at` if the line has no key. */
function afterKey(at: usize, end: usize): usize {
  let colon = at + usize(isQuote(byteAt(at)));
  while (isNameByte(byteAt(colon)) || byteAt(colon) == DOT) colon++;
  colon += usize(isQuote(byteAt(colon)));
  return colon > at && byteAt(colon) == COLON && (colon + 1 == end || byteAt(colon + 1) == SPACE) ? blanksEnd(colon + 1) : at;
}

function isFrame(start: usize): bool {
  return hasWord(start, "at ") || hasWord(start, 'file "');
}

/**
 * Masks the lines after `end` that are indented by more than `indent`, and returns the end of the last. A literal block is masked
 * whole. Of a mapping or a list, the keys stay. `takesText` is false if other text below the key may be unrelated, like a stack trace.
 */
function maskLines(settings: MaskSettings, end: usize, depth: u32, indent: usize, isLiteral: bool, takesText: bool): usize {
  // The lines that are indented by more than this belong to a literal block.
  let literalIndent: usize = isLiteral ? indent : usize.MAX_VALUE;
  for (let line = nextLine(end, depth); line != 0; line = nextLine(end, depth)) {
    const first = blanksEnd(line);
    const last = lineEnd(first, depth);
    const isItem = byteAt(first) == DASH && byteAt(first + 1) == SPACE;
    if (first < last && first - line + usize(isItem && !isLiteral) <= indent) break;
    let value = first;
    if (first < last && first - line <= literalIndent) {
      value = afterKey(isItem ? blanksEnd(first + 1) : first, last);
      if (value == first && (!takesText || isFrame(first))) break;
      takesText = true;
      const startsLiteral = isBlockIndicator(afterProperties(value));
      literalIndent = startsLiteral ? first - line : usize.MAX_VALUE;
      if (startsLiteral || classOfWord(settings, value, last) == LITERAL) value = last;
    }
    fill(value, trimmedEnd(value, last), STAR);
    end = last;
  }
  return end;
}

/** Masks the block below a key whose line ends at `value`, or has only `|` or `>` there. Returns the end of the block, or 0. */
export function maskBlock(settings: MaskSettings, keyEnd: usize, value: usize, isStrong: bool): usize {
  const isLiteral = isBlockIndicator(afterProperties(value));
  if (!isLiteral && !isRestEmpty(value)) return 0;
  let newline = value;
  while (byteAt(newline) >= SPACE && newline - value < MAX_COMMENT_BYTES) newline++;
  const depth = depthAt(newline);
  if (!endsLineAt(newline, depth) || depth >= URL_DEPTH) return 0;
  const name = nameStart(keyEnd);
  const line = lineOfKey(name);
  // After the header of a record, a key that ends the line is usually part of a sentence.
  if (line == 0 && !isLiteral) return 0;
  const indent: usize = line == 0 ? 0 : name - usize(isQuote(byteAt(name - 1))) - line;
  const end = maskLines(settings, newline, depth, indent, isLiteral, isStrong);
  // Without a block, what resembles a tag is the value, as in `password: !abc |`.
  return end > newline || isBlockIndicator(value) ? end : 0;
}

/**
 * Masks the further words of an unquoted value that ends at `end`, if its key starts an indented line or is a passphrase.
 * They end before a comment or another pair, or with the string that contains them. Returns the new end.
 */
export function maskRestOfLine(keyEnd: usize, end: usize): usize {
  if (byteAt(end) != SPACE || byteAt(end - 1) != STAR) return end;
  const name = nameStart(keyEnd);
  const line = lineOfKey(name);
  const isSpacedSign = byteAt(keyEnd) == SPACE || byteAt(keyEnd + 1) == SPACE;
  const isIndented = line != 0 && line < name && isSpacedSign && isLetter(byteAt(name));
  if (!isIndented && !hasWord(keyEnd - 10, "passphrase")) return end;
  // Inside a line, a blank ends a URL.
  if (line == 0 && depthAt(keyEnd) >= URL_DEPTH) return end;
  const depth = line == 0 ? URL_DEPTH - 1 : depthAt(line - 1);
  let at = end;
  for (; !endsLineAt(at, depth); at++) {
    if (line == 0 && (byteAt(at) == QUOTE || byteAt(at) == TAB || byteAt(at) == BAR)) break;
    if (byteAt(at) != SPACE) continue;
    if (byteAt(at + 1) == HASH || startsPair(at + 1) || afterKey(at + 1, 0) != at + 1) break;
  }
  at = trimmedEnd(end, at);
  at -= usize(at > end && byteAt(at - 1) == COMMA);
  fill(end, at, STAR);
  return at;
}

/** Masks the lines to which YAML folds a long value, if its key starts an indented line and its first line ends at `end`. Returns the new end. */
export function maskFoldedLines(keyEnd: usize, end: usize): usize {
  const depth = depthAt(end);
  if (byteAt(keyEnd) != COLON || byteAt(end - 1) != STAR || depth >= URL_DEPTH || nextLine(end, depth) == 0) return end;
  const name = nameStart(keyEnd);
  const keyLine = lineOfKey(name);
  if (keyLine == 0 || keyLine == name) return end;
  for (let line = nextLine(end, depth); line != 0; line = nextLine(end, depth)) {
    const first = blanksEnd(line);
    const last = lineEnd(first, depth);
    if (first - line <= name - keyLine || byteAt(first) == HASH || isFrame(first) || afterKey(first, last) != first) break;
    const valueEnd = trimmedEnd(first, last);
    fill(first, valueEnd - usize(valueEnd > first && isQuote(byteAt(valueEnd - 1))), STAR);
    end = last;
  }
  return end;
}
