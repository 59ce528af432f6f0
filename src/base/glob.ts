/**
 * Glob matching for slash-separated paths. Supports `*`, `?` and `[a-z]` (negated by `[!…]`) within a segment, `**` for
 * any number of segments, and the braces `{a,b}` and `{1..9}`. Wildcards do not match a leading dot. Globs are
 * untrusted input, so matching a segment takes at most its length times the pattern's length.
 */

import { expandBraces } from "./glob-braces.js";

/** Longer globs match only literally. */
const MAX_GLOB_LENGTH = 1024;

type Element =
  | { readonly kind: "star" }
  | { readonly kind: "any" }
  | { readonly kind: "text"; readonly character: string }
  | { readonly kind: "class"; readonly negated: boolean; readonly ranges: readonly (readonly [string, string])[] };

type Segment = "any-depth" | readonly Element[];

export interface Glob {
  /** A path that equals the glob also matches, because `a[1].log` is a valid file name. See {@link preferExactMatch}. */
  matches(path: string): boolean;
  /** Checks whether a path under `directory` could match. `**` does not follow symbolic links. */
  reachesInto(directory: string, kind?: "directory" | "link"): boolean;
}

export function compileGlob(glob: string): Glob {
  const alternatives = glob.length <= MAX_GLOB_LENGTH ? expandBraces(glob).map(parseSegments) : [];
  return {
    matches: (path) => {
      const names = path.split("/");
      return path === glob || alternatives.some((segments) => matchSegments(segments, names, "path"));
    },
    reachesInto: (directory, kind = "directory") => {
      const names = directory.split("/");
      return glob.startsWith(`${directory}/`) || alternatives.some((segments) => matchSegments(segments, names, kind));
    },
  };
}

/**
 * If a file is literally named `glob`, drops the files that match only through wildcards. Entries that do not match at all
 * are kept: they report problems, such as a directory that cannot be listed.
 */
export function preferExactMatch<File>(
  glob: string,
  files: readonly File[],
  pathOf: (file: File) => string,
): readonly File[] {
  if (!files.some((file) => pathOf(file) === glob)) return files;
  const { matches } = compileGlob(glob);
  return files.filter((file) => pathOf(file) === glob || !matches(pathOf(file)));
}

/** Splits a glob into its literal directory prefix (empty or ending in a slash) and the rest. */
export function splitGlob(glob: string): { readonly directory: string; readonly below: string } {
  const wildcard = glob.search(/[*?[{]/);
  const start = glob.lastIndexOf("/", wildcard < 0 ? glob.length : wildcard) + 1;
  return { directory: glob.slice(0, start), below: glob.slice(start) };
}

const parseSegments = (glob: string): readonly Segment[] =>
  glob.split("/").map((text): Segment => (text === "**" ? "any-depth" : parseSegment(text)));

function parseSegment(text: string): readonly Element[] {
  const characters = [...text];
  const elements: Element[] = [];
  for (let index = 0; index < characters.length; index += 1) {
    const character = characters[index] ?? "";
    const end = character === "[" ? classEnd(characters, index) : -1;
    if (end > 0) {
      elements.push(parseClass(characters.slice(index + 1, end)));
      index = end;
    } else if (character === "*") {
      if (elements.at(-1)?.kind !== "star") elements.push({ kind: "star" });
    } else elements.push(character === "?" ? { kind: "any" } : { kind: "text", character });
  }
  return elements;
}

/** Returns the index of the `]` that closes the class at `start`, or -1 if the bracket is literal. */
function classEnd(characters: readonly string[], start: number): number {
  const first = characters[start + 1] === "!" || characters[start + 1] === "^" ? start + 3 : start + 2;
  return characters.indexOf("]", first);
}

function parseClass(content: readonly string[]): Element {
  const negated = content[0] === "!" || content[0] === "^";
  const members = negated ? content.slice(1) : content;
  const ranges: [string, string][] = [];
  for (let index = 0; index < members.length; index += 1) {
    const from = members[index] ?? "";
    const to = members[index + 2];
    if (members[index + 1] === "-" && to !== undefined) {
      ranges.push([from, to]);
      index += 2;
    } else ranges.push([from, from]);
  }
  return { kind: "class", negated, ranges };
}

/**
 * Dynamic programming over which path prefixes each glob prefix matches. A directory need only match a proper prefix of
 * the glob.
 */
function matchSegments(
  segments: readonly Segment[],
  path: readonly string[],
  kind: "path" | "directory" | "link",
): boolean {
  let reachable = path.map(() => false);
  reachable.unshift(true);
  for (const [index, segment] of segments.entries()) {
    const mayEnter = kind === "directory" || (kind === "link" && segments[index - 1] !== "any-depth");
    if (mayEnter && reachable[path.length] === true) return true;
    const next = reachable.map(() => false);
    for (let length = 0; length <= path.length; length += 1) {
      const name = path[length - 1];
      if (segment === "any-depth") {
        const extends_ = name !== undefined && !name.startsWith(".") && next[length - 1] === true;
        next[length] = reachable[length] === true || extends_;
      } else {
        next[length] = name !== undefined && reachable[length - 1] === true && matchSegment(segment, name);
      }
    }
    reachable = next;
  }
  if (reachable[path.length] !== true) return false;
  return kind === "path" || (kind === "directory" && segments.at(-1) === "any-depth");
}

/** Matches greedily. On a mismatch, only the most recent star consumes one more character. */
function matchSegment(elements: readonly Element[], name: string): boolean {
  if (name.startsWith(".") && elements[0]?.kind !== "text") return false;
  if (elements.length === 1 && elements[0]?.kind === "star") return true;
  const characters = [...name];
  let element = 0;
  let position = 0;
  let star = -1;
  let starPosition = 0;
  while (position < characters.length) {
    const current = elements[element];
    if (current?.kind === "star") {
      star = element;
      starPosition = position;
      element += 1;
    } else if (current !== undefined && matchesOne(current, characters[position] ?? "")) {
      element += 1;
      position += 1;
    } else if (star >= 0) {
      element = star + 1;
      starPosition += 1;
      position = starPosition;
    } else return false;
  }
  return elements.slice(element).every((rest) => rest.kind === "star");
}

function matchesOne(element: Element, character: string): boolean {
  switch (element.kind) {
    case "any":
      return true;
    case "text":
      return element.character === character;
    case "class":
      return element.ranges.some(([from, to]) => from <= character && character <= to) !== element.negated;
    case "star":
      return false;
  }
}

/**
 * Returns a regular expression in RE2 syntax for the paths that a glob matches. Here, wildcards also match a leading dot, but none
 * of the characters in `excluded`.
 */
export function globPattern(glob: string, excluded = ""): string {
  const escaped = (character: string): string => character.replace(/[ -/:-@[-^`{-~]/g, "\\$&");
  const any = `[^/${escaped(excluded)}]`;
  const ofElement = (element: Element): string => {
    if (element.kind === "text") return escaped(element.character);
    if (element.kind !== "class") return element.kind === "star" ? `${any}*` : any;
    const ranges = element.ranges.filter(([from, to]) => from <= to).map((range) => range.map(escaped).join("-"));
    return element.negated ? `[^/${ranges.join("")}]` : `[${ranges.join("") || "\\x00"}]`;
  };
  const ofSegment = (segment: Segment, index: number, { length }: readonly Segment[]): string => {
    if (segment === "any-depth") return index === length - 1 ? ".*" : "(?:.*/)?";
    return segment.map(ofElement).join("") + (index === length - 1 ? "" : "/");
  };
  const alternatives = glob.length <= MAX_GLOB_LENGTH ? expandBraces(glob).map(parseSegments) : [];
  return `(?:${[escaped(glob), ...alternatives.map((segments) => segments.map(ofSegment).join(""))].join("|")})`;
}
