/** Functions that pad, repeat and translate strings, and that split file paths. Lengths count code points. */

import { checkStringLength } from "../../errors/scalar-error.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, inKernels, kernelFunction, sameType, strictFunction, stringFunction } from "./define-function.js";
import { concatenate } from "./text-parts.js";

/**
 * Returns the padding that brings a string to `length` code points, or NULL if padding is needed and `fill` is empty.
 */
function paddingFor(text: readonly string[], length: number, fill: string): string | null {
  const missing = length - text.length;
  const points = Array.from(fill);
  if (missing <= 0) return "";
  if (points.length === 0) return null;
  checkStringLength("padding", missing);
  return fill.repeat(Math.floor(missing / points.length)) + points.slice(0, missing % points.length).join("");
}

const padding = (name: string, isLeft: boolean, example: string, value: string): ScalarFunction =>
  documented(
    [
      `${name}(text, length, fill)`,
      `Pads a string to a length on the ${isLeft ? "left" : "right"}. A longer string is truncated.`,
      example,
      value,
    ],
    strictFunction(name, ["string", "i64", "string"], "string", (text, length, fill) => {
      const points = Array.from(text);
      const added = paddingFor(points, Number(length), fill);
      if (added === null) return null;
      const kept = points.slice(0, Math.max(0, Number(length))).join("");
      return isLeft ? added + kept : kept + added;
    }),
  );

function repeat(text: string, count: number): string {
  checkStringLength("repeat", text.length * count);
  return text.repeat(Math.max(0, count));
}

/** Replaces each character in `from` with the one at the same position in `to`, or deletes it. */
function translate(text: string, from: string, to: string): string {
  const targets = Array.from(to);
  const positions = new Map<string, number>();
  for (const [position, point] of Array.from(from).entries()) if (!positions.has(point)) positions.set(point, position);
  return Array.from(text, (point) => {
    const position = positions.get(point);
    return position === undefined ? point : (targets[position] ?? "");
  }).join("");
}

const withoutAccents = (text: string): string =>
  text
    .normalize("NFD")
    .replace(/\p{Mn}/gu, "")
    .normalize("NFC");

/** Returns the offset of a path's last component, with either kind of slash as the separator. */
const fileNameStart = (path: string): number => Math.max(path.lastIndexOf("/"), path.lastIndexOf("\\")) + 1;

const fileNameOf = (path: string): string => path.slice(fileNameStart(path));

export const TEXT_SHAPES: readonly ScalarFunction[] = [
  // Joins the list that `string_agg` collects.
  strictFunction("join_list", ["string", "string"], "string", (list, separator) =>
    (JSON.parse(list) as readonly string[]).join(separator),
  ),
  padding("lpad", true, "lpad('7', 3, '0')", "007"),
  padding("rpad", false, "rpad('ab', 5, '.')", "ab..."),
  documented(
    ["repeat(text, count)", "Repeats a string.", "repeat('ab', 3)", "ababab"],
    strictFunction("repeat", ["string", "i64"], "string", (text, count) => repeat(text, Number(count))),
  ),
  documented(
    [
      "concat_ws(separator, a, …)",
      "Concatenates values with a separator, skipping NULLs.",
      "concat_ws('-', 'GET', NULL, 200)",
      "GET-200",
    ],
    kernelFunction(
      "concat_ws",
      sameType(2, Number.POSITIVE_INFINITY, ["string"]),
      "string",
      ([separator = null, ...values]) =>
        separator === null ? null : concatenate("concat_ws", values, String(separator)),
    ),
  ),
  documented(
    [
      "translate(text, from, to)",
      "Replaces each character in `from` with the one at the same position in `to`, or deletes it.",
      "translate('1.234,5', ',.', '.')",
      "1234.5",
    ],
    inKernels(strictFunction("translate", ["string", "string", "string"], "string", translate)),
  ),
  documented(
    ["strip_accents(text)", "Removes accents from letters.", "strip_accents('café')", "cafe"],
    stringFunction("strip_accents", "string", withoutAccents),
  ),
  documented(
    [
      "nfc_normalize(text)",
      "Converts to Unicode NFC, which composes letters with their accents.",
      "length(nfc_normalize('é'))",
      "1",
    ],
    stringFunction("nfc_normalize", "string", (text) => text.normalize("NFC")),
  ),
  documented(
    [
      "parse_filename(path [, trim_extension])",
      "The last component of a path, optionally without its extension.",
      "parse_filename('/var/log/web.log', true)",
      "web",
    ],
    strictFunction(
      "parse_filename",
      ["string", "bool"],
      "string",
      (path, trimsExtension = false) => {
        const name = fileNameOf(path);
        return trimsExtension ? name.replace(/\.[^.]*$/, "") : name;
      },
      1,
    ),
  ),
  documented(
    ["parse_dirpath(path)", "A path without its last component.", "parse_dirpath('/var/log/web.log')", "/var/log"],
    stringFunction("parse_dirpath", "string", (path) => path.slice(0, Math.max(0, fileNameStart(path) - 1))),
  ),
];
