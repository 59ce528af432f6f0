/**
 * Finds the fields of XML: attributes, elements with text, and elements such as `<Data Name="user">`, which their attribute names.
 * This is the reference for assembly/xml-fields.ts. Strings are Latin-1. Declarations are not read, so no custom entity is expanded.
 */

import { latin1Of } from "../model/latin1.js";

export interface XmlField {
  /** Without the prefix of a namespace. */
  readonly name: string;
  readonly token: { readonly kind: "text"; readonly text: string };
}

const MARKUP = /<!\[CDATA\[.*?(?:\]\]>|$)|<!--.*?(?:-->|$)|<((?:[A-Za-z_@][\w@.-]*:)?([A-Za-z_@][\w@.-]*))/gs;
const ATTRIBUTE = /[\0- ]*(?:[A-Za-z_@][\w@.-]*:)?([A-Za-z_@][\w@.-]*)=(?:"([^"<]*)"|'([^'<]*)')/y;
const CONTENT = /[\0- ]*>[\0- ]*(?:<!\[CDATA\[(.*?)(?:\]\]>|$)[\0- ]*|([^<]*))/sy;
const ENTITY = /&(?:(lt|gt|amp|quot|apos)|#(\d{1,7})|#x([\dA-Fa-f]{1,7}));/g;
const PREDEFINED: Readonly<Record<string, string>> = { lt: "<", gt: ">", amp: "&", quot: '"', apos: "'" };

const decode = (text: string): string =>
  text.replace(ENTITY, (all, name?: string, decimal?: string, hex?: string) => {
    if (name !== undefined) return PREDEFINED[name] ?? all;
    const point = Number(decimal ?? `0x${hex}`);
    const isCharacter = point > 0 && point <= 0x10ffff && (point < 0xd800 || point > 0xdfff);
    return isCharacter ? latin1Of(Buffer.from(String.fromCodePoint(point))) : all;
  });

/** Returns the fields that are not empty, in order. */
export function xmlFieldsOf(text: string): readonly XmlField[] {
  const fields: XmlField[] = [];
  let at = 0;
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    const match = pattern.exec(text);
    if (match !== null) at = pattern.lastIndex;
    return match;
  };
  const keep = (name: string, value: string): void => {
    if (value !== "") fields.push({ name, token: { kind: "text", text: value } });
  };
  for (let tag = take(MARKUP); tag !== null; tag = take(MARKUP)) {
    const [, qualified, element] = tag;
    if (element === undefined) continue;
    let name = element;
    for (let attribute = take(ATTRIBUTE); attribute !== null; attribute = take(ATTRIBUTE)) {
      const [, key = "", quoted, value = quoted ?? ""] = attribute;
      keep(key, decode(value));
      if (key.toLowerCase() === "name") name = value;
    }
    const [, verbatim, content = ""] = take(CONTENT) ?? [];
    if (text.startsWith(`</${qualified}>`, at))
      keep(name, verbatim ?? decode(content.replace(/(?<![\0- ])[\0- ]+$/, "")));
  }
  return fields;
}
