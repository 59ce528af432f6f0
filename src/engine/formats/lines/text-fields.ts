/**
 * Lists the fields inside a text. The kernel finds a field only by its name, so loose patterns propose names, and the kernel
 * decides which of them are fields. assembly/embedded-fields.ts has the syntax. Strings are Latin-1, one character per byte.
 */

import { withText } from "../../batches/scratch.js";
import { TOKEN_KIND } from "../../kernels/kernel-constants.js";
import { VECTOR } from "../../kernels/layout.js";
import { asciiLowerCase } from "../model/latin1.js";
import { FIELD_SYNTAXES, type FieldSyntax } from "../model/text-derivation.js";
import type { RecordToken } from "./tokens.js";

export interface TextField {
  /** The path of a nested key has dots. The name of an element or an attribute lacks the prefix of its namespace. */
  readonly name: string;
  readonly token: RecordToken;
  /** Set for `key: value` that follows no comma, which may be part of a sentence. */
  readonly isLabel: boolean;
}

/** Returns those of the names that are fields of a text, ignoring the case of ASCII letters. */
export function findFields(text: string, names: readonly string[], syntax: FieldSyntax): readonly TextField[] {
  if (names.length === 0) return [];
  return withText(text, text.length, ({ call, memory, row }, start, end) => {
    const { span, source, found, kind, live, wanted } = row.shared("text fields", () => {
      const [span = 0, kind = 0, wanted = 0] = [0, 1, 2].map(() => row.allocateSpans());
      const source = row.newColumnOver("string", span).vector;
      return { span, source, found: row.newColumn("string").vector, kind, live: row.storeWords([1]), wanted };
    });
    const value = memory.view.getUint32(found + VECTOR.values, true);
    memory.view.setUint32(span, start, true);
    memory.view.setUint32(span + 4, end - start, true);
    return names.flatMap((name) =>
      withText(asciiLowerCase(name), 0, (_, nameStart): TextField | [] => {
        const { view, texts } = memory;
        view.setUint32(wanted, nameStart, true);
        view.setUint32(wanted + 4, name.length, true);
        const encodedBytes = call.findEmbeddedFields(
          source,
          wanted,
          live,
          found,
          kind,
          1,
          FIELD_SYNTAXES.indexOf(syntax),
          0,
        );
        if (texts[kind] === 0) return [];
        const isLabel = call.isFoundLabel() !== 0;
        if (encodedBytes > 0) call.decodeFieldValues(found, kind, end + 1, 1);
        const at = view.getUint32(value, true);
        const written = texts.toString("latin1", at, at + view.getUint32(value + 4, true));
        return {
          name,
          token: { kind: texts[kind] === TOKEN_KIND.escaped ? "escaped" : "text", text: written },
          isLabel,
        };
      }),
    );
  });
}

/** Each name costs a pass over the text. */
const MAX_NAMES = 512;

const KEY = /(?<![\w@.-])([A-Za-z_@][\w@.-]*)(?:"?=|: )/g;
const JSON_KEY = /[{,]\s*"((?:[^"\\]|\\.){1,256})"\s*:/g;
const XML_NAME = String.raw`[A-Za-z_@\x80-\xff][\w@.\x80-\xff-]*`;
const ELEMENT_OR_ATTRIBUTE = new RegExp(
  String.raw`<(?:${XML_NAME}:)?(${XML_NAME})|\s(?:${XML_NAME}:)?(${XML_NAME})\s*=\s*["']`,
  "g",
);
/** As in `<Data Name="user">ada</Data>` and `<item key="user" value="ada"/>`. */
const XML_ENTRY = /[\s:](?:name|key)\s*=\s*(?:"([^"<]+)"|'([^'<]+)')/gi;

const namesIn = (text: string, pattern: RegExp): readonly string[] =>
  Array.from(text.matchAll(pattern), (match) => match[1] ?? match[2] ?? "");

const distinct = (names: readonly string[], wanted: RegExp): readonly string[] =>
  [...new Set(names)].filter((name) => wanted.test(name)).slice(0, MAX_NAMES);

/** Returns the fields of XML whose names match: the elements and attributes in order, and then the entries. */
export const xmlFieldsOf = (text: string, wanted: RegExp): readonly TextField[] =>
  findFields(text, distinct([...namesIn(text, ELEMENT_OR_ATTRIBUTE), ...namesIn(text, XML_ENTRY)], wanted), "own-xml");

/**
 * Returns the fields of a text that are worth offering, if their names match. A JSON object is replaced by its members. A label
 * before several words, as in `error: no route`, is prose.
 */
export function embeddedFieldsOf(text: string, wanted = /^/): readonly TextField[] {
  const syntax = /^\s*<[A-Za-z]/.test(text) ? "xml" : "clauses";
  const keys = new Set(namesIn(text, JSON_KEY));
  const inXml = text.includes("<") ? [...namesIn(text, ELEMENT_OR_ATTRIBUTE), ...namesIn(text, XML_ENTRY)] : [];
  const fields: TextField[] = [];
  let names = distinct([...namesIn(text, KEY), ...keys, ...inXml], wanted);
  while (names.length > 0) {
    const members: string[] = [];
    for (const field of findFields(text, names, syntax)) {
      const { name, token, isLabel } = field;
      if (token.kind === "text" && token.text.startsWith("{") && keys.has(name))
        for (const key of namesIn(token.text, JSON_KEY)) members.push(`${name}.${key}`);
      else if (!isLabel || token.kind === "escaped" || !token.text.includes(" ")) fields.push(field);
    }
    names = distinct(members, wanted);
    for (const name of names) keys.add(name);
  }
  return fields;
}
