/**
 * Finds the fields of XML. This is the reference for assembly/xml-fields.ts. Strings are Latin-1. Declarations are not read, so no
 * custom entity is expanded.
 *
 * | field | written as |
 * |---|---|
 * | an attribute | `<event user="ada">` |
 * | an element | `<user>ada</user>`, `<user value="ada"/>` |
 * | an entry, which an attribute names | `<Data Name="user">ada</Data>`, `<item key="user" value="ada"/>` |
 */

import { asciiLowerCase, latin1Of } from "../model/latin1.js";

export interface XmlField {
  /** Without the prefix of a namespace. */
  readonly name: string;
  readonly token: { readonly kind: "text"; readonly text: string };
  readonly isEntry: boolean;
  /** The offset of its tag. */
  readonly start: number;
}

/** The text of an element can have this many tags. Unclosed elements would otherwise take quadratic time. */
const MAX_INNER_TAGS = 64;

const NAME = String.raw`[A-Za-z_@\x80-\xff][\w@.\x80-\xff-]*`;
const SECTION = String.raw`<!\[CDATA\[(.*?)(?:\]\]>|$)|<!--.*?(?:-->|$)|<\?.*?(?:\?>|$)`;
const TAG = `<[^<>"']*(?:(?:"[^"<]*"|'[^'<]*')[^<>"']*)*>`;
const MARKUP = new RegExp(`${SECTION}|<((?:${NAME}:)?(${NAME}))`, "gs");
const ATTRIBUTE = new RegExp(String.raw`[\0- ]*(?:(${NAME}):)?(${NAME})[\0- ]*=[\0- ]*(?:"([^"<]*)"|'([^'<]*)')`, "y");
const TAG_END = /[\0- ]*>/y;
const CONTENT = new RegExp(`${SECTION}|(${TAG})|([^<]+)`, "sy");
const OPENING_TAG = new RegExp(TAG, "y");
const ENTITY = /&(?:(lt|gt|amp|quot|apos)|#0*(\d{1,7})|#x0*([\dA-Fa-f]{1,7}));/g;
const PREDEFINED: Readonly<Record<string, string>> = { lt: "<", gt: ">", amp: "&", quot: '"', apos: "'" };
/** The end of a Windows event's header, and the element with its data. */
const EVENT_DATA = /^(<\/System[\0- ]*>[\0- ]*)<(EventData|UserData)(?![\w@.\x80-\xff-])/;

const decode = (text: string): string =>
  text.replace(ENTITY, (all, name?: string, decimal?: string, hex?: string) => {
    if (name !== undefined) return PREDEFINED[name] ?? all;
    const point = Number(decimal ?? `0x${hex}`);
    const isCharacter = point > 0 && point <= 0x10ffff && (point < 0xd800 || point > 0xdfff);
    return isCharacter ? latin1Of(Buffer.from(String.fromCodePoint(point))) : all;
  });

/** See sections 2.11 and 3.3.3 of XML 1.0. */
const withNewlines = (text: string): string => text.replace(/\r\n?/g, "\n");
const decodeAttribute = (text: string): string => decode(withNewlines(text).replace(/[\t\n]/g, " "));

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

const isClosingTag = (text: string, at: number, name: string): boolean =>
  text.startsWith(`</${name}`, at) && matchAt(TAG_END, text, at + 2 + name.length) !== null;

/** Returns the text of an element, without the white space around it. It is empty if an inner element comes first. */
function contentOf(text: string, start: number, name: string): string {
  let [value, space, tags] = ["", "", 0];
  for (let at = start; !isClosingTag(text, at, name); at = CONTENT.lastIndex) {
    const [all, verbatim, tag, characters = ""] = matchAt(CONTENT, text, at) ?? [];
    tags += Number(tag !== undefined);
    if (all === undefined || (tag !== undefined && (value === "" || tags > MAX_INNER_TAGS))) return "";
    const written = withNewlines(value === "" ? characters.replace(/^[\0- ]+/, "") : characters);
    const trimmed = written.replace(/(?<![\0- ])[\0- ]+$/, "");
    const part = verbatim === undefined ? decode(trimmed) : withNewlines(verbatim);
    if (part !== "") [value, space] = [value + space + part, ""];
    space += written.slice(trimmed.length);
  }
  return value;
}

/** Returns the fields that are not empty, in order. It saves time by skipping the tags that have none of `words`, in any case. */
export function xmlFieldsOf(text: string, words: readonly string[] = [""]): readonly XmlField[] {
  const fields: XmlField[] = [];
  const pattern = new RegExp(words.map((word) => word.replace(/\W/g, ".")).join("|"), "gis");
  const mayHaveSections = /<[!?]/.test(text);
  let wordTag = -1;
  for (let at = 0, tag = matchAt(MARKUP, text, at); tag !== null; tag = matchAt(MARKUP, text, at)) {
    const { 2: qualified = "", 3: element, index: start } = tag;
    at = MARKUP.lastIndex;
    if (element === undefined) continue;
    if (wordTag < start) {
      const word = matchAt(pattern, text, start);
      if (word === null) break;
      wordTag = text.lastIndexOf("<", word.index);
    }
    if (wordTag > start) {
      if (!mayHaveSections) at = wordTag;
      continue;
    }
    const keep = (name: string, value: string, isEntry: boolean): void => {
      if (value !== "") fields.push({ name, token: { kind: "text", text: value }, isEntry, start });
    };
    const entries: string[] = [];
    let [isField, inAttribute] = [true, ""];
    for (let pair = matchAt(ATTRIBUTE, text, at); pair !== null; pair = matchAt(ATTRIBUTE, text, at)) {
      const [, prefix = "", key = "", quoted, written = quoted ?? ""] = pair;
      at = ATTRIBUTE.lastIndex;
      if (/^xmlns$/i.test(prefix)) continue;
      // Such an element is only an entry.
      if (/^name$/i.test(key) && /^data$/i.test(element)) isField = false;
      else keep(key, decodeAttribute(written), false);
      if (/^(?:name|key)$/i.test(key)) entries.push(written);
      if (/^value$/i.test(key)) inAttribute = decodeAttribute(written);
    }
    const value = (matchAt(TAG_END, text, at) && contentOf(text, TAG_END.lastIndex, qualified)) || inAttribute;
    if (isField) keep(element, value, false);
    for (const name of entries) keep(name, value, true);
  }
  return fields;
}

/** Returns an element up to the first closing tag of its name. */
function elementAt(text: string, start: number, name: string): string {
  const [opening = ""] = matchAt(OPENING_TAG, text, start) ?? [];
  if (opening.endsWith("/>")) return opening;
  let end = text.indexOf("</", start);
  while (end >= 0 && !isClosingTag(text, end, name)) end = text.indexOf("</", end + 2);
  return text.slice(start, end < 0 ? undefined : text.indexOf(">", end) + 1);
}

/**
 * Returns the first field with a name, which is in lowercase. With `isOwn`, attributes and elements take precedence over entries.
 * Otherwise the data of a Windows event takes precedence over its header, except for the event's ID. If no field has a name such
 * as `a.b`, it means `b` in the first element `a`.
 */
export function findXmlField(text: string, name: string, isOwn: boolean): XmlField | undefined {
  const firstIn = (part: string, wanted: string): XmlField | undefined => {
    const named = xmlFieldsOf(part, [wanted]).filter((field) => asciiLowerCase(field.name) === wanted);
    return named.find(({ isEntry }) => !(isOwn && isEntry)) ?? named[0];
  };
  const first = firstIn(text, name);
  if (first !== undefined) {
    const header = isOwn || name === "eventid" ? -1 : text.indexOf("</Syste", first.start);
    const [, before = "", data] = (header >= 0 && EVENT_DATA.exec(text.slice(header))) || [];
    if (data === undefined || text.slice(0, header).includes("<![")) return first;
    return firstIn(elementAt(text, header + before.length, data), name) ?? first;
  }
  const [, outer, inner = ""] = /^([^.]*)\.(.*)$/s.exec(name) ?? [];
  if (outer === undefined) return undefined;
  MARKUP.lastIndex = 0;
  const tag = [...text.matchAll(MARKUP)].find(({ 3: element }) => element && asciiLowerCase(element) === outer);
  return tag && firstIn(elementAt(text, tag.index, tag[2] ?? ""), inner);
}
