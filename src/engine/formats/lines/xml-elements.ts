/**
 * Divides XML into its records, wherever its line breaks are. Strings are Latin-1.
 *
 * A text is first cut into blocks at *anchors*, which a scan can find from any offset. An anchor is an element with a time
 * that starts a line or follows another element, outside CDATA and comments. It has the name that the format lists or, after {@link ANCHOR_GAP_BYTES}
 * without one of those, any name and a level or a message. Within a block, tags are matched, so a record can have any name.
 */

import { Cache } from "../../../base/cache.js";
import { CACHES } from "../../../base/cache-limits.js";
import { getOrCreate } from "../../../base/get-or-create.js";
import type { ElementRule } from "../model/format.js";
import { XmlSections } from "./xml-sections.js";

export const ANCHOR_GAP_BYTES = 256 * 1024;
/** Whether a tag is an anchor depends on at most this many bytes before it, and after its start. */
export const ANCHOR_CONTEXT_BYTES = 16 * 1024;

/** A half-open part of a text. `markup` is white space, a declaration, a comment or a tag around records. */
export interface Piece {
  readonly start: number;
  readonly end: number;
  readonly isMarkup: boolean;
}

const NAME = String.raw`[A-Za-z_][\w:.-]*`;
const TAG_NAME = new RegExp(`<(${NAME})`, "y");
const ATTRIBUTES = /[^<>"']*(?:(?:"[^"]*"|'[^']*')[^<>"']*)*>/y;
const MARKUP = /<\?[^>]*>|<!--.*?-->|<!DOCTYPE[^>[]*(?:\[.*?\]\s*)?>|<\/[^<>]*>/sy;
const INDENTATION = /[ \t]*/y;
const REST_OF_LINE = /[^<\n]*(?:\n|$)/y;
const LINE_END = /[ \t\r]*\n/y;
const AFTER_ELEMENT = /(?:<\/[\w:.-]+\s*|\/)>$/;
/** A longer indentation or closing tag does not precede an anchor. */
const MAX_LEAD_BYTES = 256;

const escaped = (name: string): string => name.replaceAll(".", String.raw`\.`);

/** Returns a pattern for an attribute or an element with one of these names, also as in `<Data Name="time">`. */
export function xmlFieldPattern(names: readonly string[]): string {
  const name = `(?:${names.map(escaped).join("|")})`;
  return String.raw`(?:[<\s:]|name\s*=\s*["'])${name}(?:\s*=|["']?\s*>|\s+[\w:]+\s*=)`;
}

/** Returns the offset after a sticky pattern that matches at `at`. */
function endOfMatch(pattern: RegExp, text: string, at: number): number | undefined {
  pattern.lastIndex = at;
  return pattern.test(text) ? pattern.lastIndex : undefined;
}

function nameAt(text: string, at: number): string | undefined {
  TAG_NAME.lastIndex = at;
  return TAG_NAME.exec(text)?.[1];
}

export class XmlElements {
  readonly #element: string | undefined;
  readonly #time: RegExp;
  readonly #details: RegExp;
  readonly #listedTag: RegExp;
  readonly #anyTag = /<[A-Za-z_]/g;
  readonly #sections = [
    new XmlSections("<![CDATA[", "]]>", ANCHOR_CONTEXT_BYTES),
    new XmlSections("<!--", "-->", ANCHOR_CONTEXT_BYTES),
  ];
  readonly #tagsByName = new Cache<string, RegExp>({
    ...CACHES.xmlTags,
    bytesOf: (_, name) => 400 + name.length,
  });

  constructor({ element, times, details }: ElementRule) {
    this.#element = element;
    this.#time = new RegExp(xmlFieldPattern(times), "gi");
    this.#details = new RegExp(xmlFieldPattern(details), "i");
    this.#listedTag = element === undefined ? /^<[A-Za-z_]/gm : new RegExp(String.raw`<${escaped(element)}[\s>/]`, "g");
  }

  /** Returns the first anchor with the listed name whose tag is in [from, to). An anchor at the start of a line includes its indentation. */
  listedAnchor(text: string, from: number, to: number): Anchor | undefined {
    return this.#anchor(this.#listedTag, text, from, to);
  }

  /** Like {@link listedAnchor}, for an element of any name. */
  otherAnchor(text: string, from: number, to: number): Anchor | undefined {
    return this.#anchor(this.#anyTag, text, from, to);
  }

  #anchor(tags: RegExp, text: string, from: number, to: number): Anchor | undefined {
    const isListed = tags === this.#listedTag;
    const searched = text.slice(0, to + MAX_LEAD_BYTES);
    tags.lastIndex = Math.max(0, from);
    for (let tag = tags.exec(searched)?.index; tag !== undefined && tag < to; tag = tags.exec(searched)?.index) {
      const lead = text.slice(Math.max(0, tag - MAX_LEAD_BYTES), tag);
      const lineStart = lead.lastIndexOf("\n") + 1;
      const indentation = lineStart > 0 && lead.slice(lineStart).trim() === "" ? lead.length - lineStart : undefined;
      const isPlaced = (isListed ? indentation !== undefined : indentation === 0) || AFTER_ELEMENT.test(lead.trimEnd());
      if (!isPlaced || this.#isInSection(text, tag)) continue;
      const name = nameAt(text, tag) ?? "";
      const near = text.slice(tag, tag + ANCHOR_CONTEXT_BYTES);
      const own = near.slice(0, this.#ownLength(near, name));
      if (own.search(this.#time) > 0 && (isListed || this.#details.test(own)))
        return { tag, start: tag - (indentation ?? 0), isListed };
    }
    return undefined;
  }

  #isInSection(text: string, at: number): boolean {
    return this.#sections.some((sections) => sections.has(text, at));
  }

  /** Returns how much of a text belongs to its first element, up to the next tag of that name. */
  #ownLength(text: string, name: string): number {
    const opened = endOfMatch(ATTRIBUTES, text, name.length + 1) ?? 1;
    if (text[opened - 2] === "/") return opened;
    const tags = this.#tagsNamed(name);
    tags.lastIndex = opened;
    let next = tags.exec(text);
    while (next !== null && next[1] === undefined) next = tags.exec(text);
    return next?.index ?? text.length;
  }

  /** Matches the opening and closing tags with a name, and the sections in which tags do not count. */
  #tagsNamed(name: string): RegExp {
    const pattern = String.raw`<(?:(/?)${escaped(name)}(?=[\s>/])|!\[CDATA\[.*?(?:\]\]>|$)|!--.*?(?:-->|$))`;
    return getOrCreate(this.#tagsByName, name, () => new RegExp(pattern, "gs"));
  }

  /** Returns the anchor after `block`, if its tag is before `to`. `lastListed` is the tag of the last listed anchor, or the start of the file. */
  nextAnchor(text: string, block: Anchor, lastListed: number, to: number): Anchor | undefined {
    const gapEnd = Math.min(to, lastListed + ANCHOR_GAP_BYTES);
    const near = this.listedAnchor(text, block.tag + 1, gapEnd);
    if (near !== undefined || gapEnd === to) return near;
    const from = Math.max(block.tag + 1, gapEnd);
    const other = this.otherAnchor(text, from, to);
    return this.listedAnchor(text, from, other === undefined ? to : other.tag + 1) ?? other;
  }

  /** Whether the text of a record has a field for the time. */
  hasTime(record: string): boolean {
    return record.trimStart().search(this.#time) > 0;
  }

  /** Divides a block. The pieces are adjacent, except for the line break after each. */
  piecesOf(block: string): readonly Piece[] {
    const pieces: Piece[] = [];
    const unclosed = new Set<string>();
    for (let start = 0; start < block.length; ) {
      const at = endOfMatch(INDENTATION, block, start) ?? start;
      const name = nameAt(block, at);
      let end = name === undefined ? undefined : this.#endOfRecord(block, at, name, unclosed);
      let isMarkup = false;
      if (end !== undefined) end = endOfMatch(REST_OF_LINE, block, end) ?? end;
      else {
        const markup =
          name === undefined ? endOfMatch(MARKUP, block, at) : endOfMatch(ATTRIBUTES, block, at + 1 + name.length);
        isMarkup = markup !== undefined || at === block.length || endOfMatch(LINE_END, block, at) !== undefined;
        const lineEnd = isMarkup ? endOfMatch(LINE_END, block, markup ?? at) : block.indexOf("\n", at) + 1 || undefined;
        end = lineEnd ?? markup ?? block.length;
        // The further lines of an ignored row would count as unparsed.
        for (const line of isMarkup
          ? block
              .slice(start, end)
              .split(/(?<=\n)/)
              .slice(0, -1)
          : []) {
          pieces.push({ start, end: start + line.trimEnd().length, isMarkup });
          start += line.length;
        }
      }
      let last = end;
      while (last > start && (block[last - 1] === "\n" || block[last - 1] === "\r")) last -= 1;
      pieces.push({ start, end: last, isMarkup });
      start = end;
    }
    return pieces;
  }

  /** Returns undefined if the element encloses records. A record that lacks its end has the rest of the block. */
  #endOfRecord(block: string, at: number, name: string, unclosed: Set<string>): number | undefined {
    const opened = endOfMatch(ATTRIBUTES, block, at + 1 + name.length);
    if (opened !== undefined && block[opened - 2] === "/") return opened;
    const end = unclosed.has(name) ? undefined : this.#endOfElement(block, opened ?? at + 1, name);
    if (name === this.#element) return end ?? block.length;
    const hasOwnTime = block.slice(at, opened).search(this.#time) > 0;
    if (end === undefined) unclosed.add(name);
    if (end === undefined && !hasOwnTime) return undefined;
    const content = block.slice(opened ?? at, end);
    if (end === undefined) return content.trim() === "" || this.#hasListedTag(content) ? undefined : block.length;
    if (hasOwnTime) return end;
    if (/^\s*<\/[^<]*$/.test(content)) return undefined;
    return this.#hasListedTag(content) || this.#hasTimedChildren(content) ? undefined : end;
  }

  #hasListedTag(content: string): boolean {
    return this.#element !== undefined && content.search(this.#listedTag) >= 0;
  }

  /** Whether the first child has a time and a level or a message, as a record does, and is alone or another time follows it. */
  #hasTimedChildren(content: string): boolean {
    const first = content.trimStart();
    const name = nameAt(first, 0) ?? "";
    const own = first.slice(0, this.#ownLength(first, name));
    if (own.search(this.#time) <= 0) return false;
    // The child may have namesakes inside.
    const opened = endOfMatch(ATTRIBUTES, first, name.length + 1);
    const end = opened === undefined || first[opened - 2] === "/" ? undefined : this.#endOfElement(first, opened, name);
    const [child, rest] = [first.slice(0, end ?? own.length), first.slice(end ?? own.length)];
    return this.#details.test(child) && (rest.search(this.#time) >= 0 || !/<[A-Za-z_]/.test(rest));
  }

  #endOfElement(block: string, opened: number, name: string): number | undefined {
    const tags = this.#tagsNamed(name);
    tags.lastIndex = opened;
    for (let depth = 1, tag = tags.exec(block); tag !== null; tag = tags.exec(block)) {
      const end = tag[1] === undefined ? undefined : endOfMatch(ATTRIBUTES, block, tags.lastIndex);
      if (end !== undefined && block[end - 2] !== "/") depth += tag[1] === "/" ? -1 : 1;
      if (depth === 0) return end;
    }
    return undefined;
  }
}

export interface Anchor {
  /** The offset of its `<`. */
  readonly tag: number;
  /** The offset of its block. */
  readonly start: number;
  readonly isListed: boolean;
}

/** The start of a file counts as an anchor. */
export const FIRST_ANCHOR: Anchor = { tag: 0, start: 0, isListed: true };

const known = new WeakMap<ElementRule, XmlElements>();

export const xmlElementsOf = (rule: ElementRule): XmlElements => getOrCreate(known, rule, () => new XmlElements(rule));

/** Divides a whole text. A scan divides a range by the same anchors; see operators/element-reader.ts. */
export function xmlPiecesOf(rule: ElementRule, text: string): readonly Piece[] {
  const elements = xmlElementsOf(rule);
  const pieces: Piece[] = [];
  let lastListed = 0;
  for (let block: Anchor | undefined = FIRST_ANCHOR; block !== undefined; ) {
    if (block.isListed) lastListed = block.tag;
    const { start } = block;
    block = elements.nextAnchor(text, block, lastListed, text.length);
    for (const piece of elements.piecesOf(text.slice(start, block?.start)))
      pieces.push({ ...piece, start: start + piece.start, end: start + piece.end });
  }
  return pieces;
}

/** Returns the number of lines that a piece of a text has. */
export function linesInPiece(text: string): number {
  let lines = 1;
  for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) lines += 1;
  return lines;
}
