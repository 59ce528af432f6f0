/** Functions that fill, repeat and translate texts, and parts of paths of files. Lengths count code points. */

import { checkStringLength } from "../scalar-error.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, onOneText, onPresent } from "./lifted.js";
import { concatenate } from "./text-parts.js";

/** What a text needs in front or behind it to have `length` code points; NULL where there is nothing to fill it with. */
function filling(text: readonly string[], length: number, fill: string): string | null {
  const missing = length - text.length;
  const points = Array.from(fill);
  if (missing <= 0) return "";
  if (points.length === 0) return null;
  checkStringLength("padding", missing);
  return fill.repeat(Math.floor(missing / points.length)) + points.slice(0, missing % points.length).join("");
}

const padding = (name: string, isInFront: boolean, example: string, value: string): ScalarFunction =>
  documented(
    [
      `${name}(text, length, fill)`,
      `Fills a text up to a length, at its ${isInFront ? "start" : "end"}; a longer one is cut at its end.`,
      example,
      value,
    ],
    onPresent(name, ["string", "i64", "string"], "string", (text, length, fill) => {
      const points = Array.from(String(text));
      const added = filling(points, Number(length), String(fill));
      if (added === null) return null;
      const kept = points.slice(0, Math.max(0, Number(length))).join("");
      return isInFront ? added + kept : kept + added;
    }),
  );

function repeat(text: string, count: number): string {
  checkStringLength("repeat", text.length * count);
  return text.repeat(Math.max(0, count));
}

/** Each character of `from` becomes the one at its place in `to`, or nothing. */
function translate(text: string, from: string, to: string): string {
  const targets = Array.from(to);
  const places = new Map<string, number>();
  for (const [place, point] of Array.from(from).entries()) if (!places.has(point)) places.set(point, place);
  return Array.from(text, (point) => {
    const place = places.get(point);
    return place === undefined ? point : (targets[place] ?? "");
  }).join("");
}

const withoutAccents = (text: string): string =>
  text
    .normalize("NFD")
    .replace(/\p{Mn}/gu, "")
    .normalize("NFC");

/** Where the last part of a path begins, whichever system wrote it; 0 without directories. */
const fileNameStart = (path: string): number => Math.max(path.lastIndexOf("/"), path.lastIndexOf("\\")) + 1;

const fileNameOf = (path: string): string => path.slice(fileNameStart(path));

export const TEXT_SHAPES: readonly ScalarFunction[] = [
  // Of `string_agg`: a list of texts as one text.
  onPresent("join_list", ["string", "string"], "string", (list, separator) =>
    (JSON.parse(String(list)) as readonly string[]).join(String(separator)),
  ),
  padding("lpad", true, "lpad('7', 3, '0')", "007"),
  padding("rpad", false, "rpad('ab', 5, '.')", "ab..."),
  documented(
    ["repeat(text, count)", "A text several times.", "repeat('ab', 3)", "ababab"],
    onPresent("repeat", ["string", "i64"], "string", (text, count) => repeat(String(text), Number(count))),
  ),
  documented(
    [
      "concat_ws(separator, a, …)",
      "Joins values with a separator between them; NULLs are left out.",
      "concat_ws('-', 'GET', NULL, 200)",
      "GET-200",
    ],
    {
      name: "concat_ws",
      rule: { kind: "same", least: 2, most: Number.POSITIVE_INFINITY, among: ["string"] },
      resultType: () => "string",
      evaluate: ([separator = null, ...values]) =>
        separator === null ? null : concatenate("concat_ws", values, String(separator)),
      inKernels: false,
    },
  ),
  documented(
    [
      "translate(text, from, to)",
      "Replaces each character of `from` by the one at its place in `to`, or by nothing.",
      "translate('1.234,5', ',.', '.')",
      "1234.5",
    ],
    {
      ...onPresent("translate", ["string", "string", "string"], "string", (text, from, to) =>
        translate(String(text), String(from), String(to)),
      ),
      inKernels: true,
    },
  ),
  documented(
    ["strip_accents(text)", "Takes the accents off letters.", "strip_accents('café')", "cafe"],
    onOneText("strip_accents", "string", withoutAccents),
  ),
  documented(
    ["nfc_normalize(text)", "Writes each letter and its accents as one character.", "length(nfc_normalize('é'))", "1"],
    onOneText("nfc_normalize", "string", (text) => text.normalize("NFC")),
  ),
  documented(
    [
      "parse_filename(path [, cut])",
      "The last part of a path; without its ending if `cut` is true.",
      "parse_filename('/var/log/web.log', true)",
      "web",
    ],
    onPresent(
      "parse_filename",
      ["string", "bool"],
      "string",
      (path, isCut = false) => {
        const name = fileNameOf(String(path));
        return isCut ? name.replace(/\.[^.]*$/, "") : name;
      },
      1,
    ),
  ),
  documented(
    ["parse_dirpath(path)", "A path without its last part.", "parse_dirpath('/var/log/web.log')", "/var/log"],
    onOneText("parse_dirpath", "string", (path) => path.slice(0, Math.max(0, fileNameStart(path) - 1))),
  ),
];
