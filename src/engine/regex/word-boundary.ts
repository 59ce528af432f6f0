/** The characters that end a word for `-w`. `\w` and `\b` know only ASCII. */

/** Returns a code point as an escape without capitals. */
export const hexEscape = (point: number): string =>
  point < 0x100 ? `\\x${point.toString(16).padStart(2, "0")}` : `\\x{${point.toString(16)}}`;

/**
 * Hexadecimal code points. The exact set would exceed the size limit of a query after a few words, so the punctuation of
 * rare scripts counts as letters.
 */
const NON_WORD_RANGES = [
  // ASCII and Latin
  "0-2f 3a-40 5b-5e 60 7b-a9 ab-b4 b6-b9 bb-bf d7 f7 2c2-2c5 2d2-2df",
  // Greek, Armenian, Hebrew and Arabic
  "37e 384-385 387 55a-55f 589-58f 5be 5c0 5c3 5f3-5f4 600-60f 61b-61f 66a-66d 6d4 fd3e-fd3f fdfc",
  // Devanagari, Bengali, Thai, Tibetan, Myanmar, Georgian, Ethiopic and Khmer
  "964-965 970 9f2-9f3 e3f e4f e5a-e5b f01-f17 104a-104f 10fb 1360-1368 17d4-17d6",
  // Spaces, general punctuation and symbols
  "2000-2070 2074-207e 2080-208e 20a0-2101 2103-2106 2108-2109 2116-2118 211e-2123 2150-215f 2189-24b5 24ea-2bff",
  // CJK
  "2e00-3004 3008-3020 3030 303d-303f 309b-309c 30a0 30fb 3200-33ff",
  // Private use, variation selectors, full-width and half-width forms, and emoji
  "e000-f8ff fe00-fe6f feff-ff0f ff1a-ff20 ff3b-ff40 ff5b-ff65 ffe0-ffff 1f000-1fbff e0000-10ffff",
];

/** A character takes fewer bytes than its escape. */
function member(digits: string): string {
  const point = Number.parseInt(digits, 16);
  const character = String.fromCodePoint(point);
  return point > 0xff && /[\p{P}\p{S}\p{No}]/u.test(character) ? character : hexEscape(point);
}

let members: string | undefined;

/** A character class in RE2 syntax, without capitals or slashes. */
export function nonWordClass(): string {
  members ??= NON_WORD_RANGES.join(" ").replace(/(\w+) ?/g, (_, digits) => member(digits));
  return `[${members}]`;
}
