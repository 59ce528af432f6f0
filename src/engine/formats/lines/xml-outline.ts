/** Builds the tree of the elements in the sample of an XML log. Strings are Latin-1. */

const TAG =
  /<!\[CDATA\[.*?(?:\]\]>|$)|<!--.*?(?:-->|$)|<(\/?)([A-Za-z_][\w:-]*)[^<>"']*(?:(?:"[^"<]*"|'[^'<]*')[^<>"']*)*>/gs;
/** Deeper elements become siblings. */
const MAX_DEPTH = 16;

/** An element of the sample. `end` is missing if the sample ends within it. */
export interface XmlElement {
  readonly name: string;
  readonly start: number;
  end?: number;
  readonly children: XmlElement[];
}

/** Tolerates missing closing tags: a closing tag ends the elements inside, and an element ends at a namesake that starts a line. */
export function outlineOf(text: string): readonly XmlElement[] {
  const top: XmlElement[] = [];
  const open: XmlElement[] = [];
  for (const { 0: all, 1: slash, 2: name, index: start } of text.matchAll(TAG)) {
    if (name === undefined) continue;
    const isEnd = slash === "/" || (text[start - 1] === "\n" && open.at(-1)?.name === name);
    const depth = isEnd ? open.findLastIndex((element) => element.name === name) : -1;
    for (const element of depth < 0 ? [] : open.splice(depth)) element.end = start + (slash === "/" ? all.length : 0);
    if (slash === "/") continue;
    const element: XmlElement = { name, start, children: [] };
    (open.at(-1)?.children ?? top).push(element);
    if (all.endsWith("/>")) element.end = start + all.length;
    else if (open.length < MAX_DEPTH) open.push(element);
  }
  return top;
}
