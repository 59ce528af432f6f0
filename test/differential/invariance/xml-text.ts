/** Writes records as XML elements. */

import type { RandomStream } from "../../support/random-stream.js";
import type { Cell } from "../generated-log.js";

export interface XmlLayout {
  /** A line per record; a line per field; or one line for all records that are written together. */
  readonly lines: "record" | "field" | "batch";
  /** The elements around the records. A log that grows never closes them. */
  readonly wrappers: readonly string[];
}

export const drawXmlLayout = (random: RandomStream): XmlLayout => ({
  lines: random.pick(["record", "field", "field", "batch"]),
  wrappers: ["Log", "Events"].slice(random.integer(0, 2)),
});

const escaped = (value: Cell): string => String(value).replace(/[<>&\p{Cc}]/gu, (found) => `&#${found.charCodeAt(0)};`);

export const xmlHeader = ({ wrappers }: XmlLayout): string => wrappers.map((name) => `<${name}>\n`).join("");

export function xmlOf(element: string, pairs: readonly (readonly [string, Cell])[], { lines }: XmlLayout): string {
  const fields = pairs.map(([key, value]) => `<${key}>${escaped(value)}</${key}>`);
  if (lines === "field") return `<${element}>\n${fields.map((text) => `  ${text}\n`).join("")}</${element}>\n`;
  return `<${element}>${fields.join("")}</${element}>${lines === "record" ? "\n" : ""}`;
}
