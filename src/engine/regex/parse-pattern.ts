/** Parses a regular expression into a syntax tree. */

import { CLASS_ESCAPES, complement, withBothCases } from "./code-sets.js";
import { parseClass, parseEscape } from "./parse-class.js";
import { type CodeRange, PatternError, type PatternNode } from "./pattern.js";
import { PatternReader } from "./pattern-reader.js";

const MAX_NESTING = 200;
const MAX_REPEAT = 1000;
const NEWLINE = 0x0a;
const ANY_BUT_NEWLINE = complement([[NEWLINE, NEWLINE]]);
const ANY = complement([]);

interface Flags {
  readonly ignoresCase: boolean;
  /** Whether `.` also matches a newline. */
  readonly isDotAll: boolean;
  /** Whether `^` and `$` also match at line breaks. */
  readonly isMultiline: boolean;
}

/** The state of the enclosing group. */
interface GroupState {
  readonly depth: number;
  /** `(?i)` changes these until the end of the group. */
  flags: Flags;
}

export interface ParsedPattern {
  readonly node: PatternNode;
  readonly groups: number;
}

/** A group `(?<name>…)` or `(?<name:type>…)`. */
export interface NamedGroup {
  readonly name: string;
  readonly type: string | undefined;
  readonly index: number;
  /** Its offset in the pattern. */
  readonly position: number;
  readonly node: PatternNode;
}

/** Throws a {@link PatternError} if the pattern is invalid or cannot be matched in linear time. */
export function parsePattern(pattern: string): ParsedPattern {
  const parser = new PatternParser(pattern);
  return parser.parse();
}

/** Like {@link parsePattern}, for whole lines: groups may have types, and `.` matches any character. */
export function parseLinePattern(pattern: string): ParsedPattern & { readonly names: readonly NamedGroup[] } {
  const parser = new PatternParser(pattern, true);
  const parsed = parser.parse();
  // Groups were recorded as they closed, so inner ones came first.
  return { ...parsed, names: parser.names.toSorted((left, right) => left.index - right.index) };
}

class PatternParser {
  readonly names: NamedGroup[] = [];
  readonly #reader: PatternReader;
  readonly #isLinePattern: boolean;
  #groups = 0;

  constructor(pattern: string, isLinePattern = false) {
    this.#reader = new PatternReader(pattern);
    this.#isLinePattern = isLinePattern;
  }

  parse(): ParsedPattern {
    const node = this.#choice({
      depth: 0,
      flags: { ignoresCase: false, isDotAll: this.#isLinePattern, isMultiline: false },
    });
    if (!this.#reader.isAtEnd) throw this.#reader.failure("unmatched ); write \\)");
    return { node, groups: this.#groups };
  }

  #choice(group: GroupState): PatternNode {
    const options = [this.#sequence(group)];
    while (this.#reader.take("|")) options.push(this.#sequence(group));
    const [only] = options;
    return options.length === 1 && only !== undefined ? only : { kind: "choice", options };
  }

  #sequence(group: GroupState): PatternNode {
    const parts: PatternNode[] = [];
    while (!this.#reader.isAtEnd && !this.#reader.isNext("|") && !this.#reader.isNext(")")) {
      const part = this.#repeated(this.#atom(group));
      if (part.kind !== "empty") parts.push(part);
    }
    const [only] = parts;
    if (only === undefined) return { kind: "empty" };
    return parts.length === 1 ? only : { kind: "sequence", parts };
  }

  #repeated(atom: PatternNode): PatternNode {
    let node = atom;
    let isRepeated = false;
    while (true) {
      const at = this.#reader.position;
      const bounds = this.#quantifier();
      if (bounds === undefined) return node;
      if (isRepeated)
        throw new PatternError(at, "a repetition cannot be repeated directly; put the inner one in a group");
      const isLazy = this.#reader.take("?");
      if (this.#reader.isNext("+")) throw this.#reader.failure("possessive repetitions are not supported");
      node = { kind: "repeat", node, isLazy, ...bounds };
      isRepeated = true;
    }
  }

  #quantifier(): { readonly min: number; readonly max: number | null } | undefined {
    const reader = this.#reader;
    if (reader.take("*")) return { min: 0, max: null };
    if (reader.take("+")) return { min: 1, max: null };
    if (reader.take("?")) return { min: 0, max: 1 };
    const at = reader.position;
    const counts = reader.takeMatch(/\{(\d{1,4})(?:(,)(\d{1,4})?)?\}/y);
    if (counts === undefined) return undefined;
    const [, from = "0", comma, to] = counts;
    const min = Number(from);
    const max = to !== undefined ? Number(to) : comma === undefined ? min : null;
    if (Math.max(min, max ?? 0) > MAX_REPEAT) {
      throw new PatternError(at, `the maximum repetition count is ${MAX_REPEAT}`);
    }
    if (max !== null && max < min) throw new PatternError(at, "the minimum of this repetition exceeds its maximum");
    return { min, max };
  }

  #atom(group: GroupState): PatternNode {
    const reader = this.#reader;
    const { isMultiline } = group.flags;
    if (reader.isNext("(")) return this.#group(group);
    if (reader.isNext("[")) return { kind: "set", ranges: parseClass(reader, group.flags.ignoresCase) };
    if (reader.take(".")) return { kind: "set", ranges: group.flags.isDotAll ? ANY : ANY_BUT_NEWLINE };
    if (reader.take("^")) return { kind: "assertion", assertion: isMultiline ? "line-start" : "text-start" };
    if (reader.take("$")) return { kind: "assertion", assertion: isMultiline ? "line-end" : "text-end" };
    if (reader.isNext("*") || reader.isNext("+") || reader.isNext("?")) {
      throw reader.failure(`there is nothing before this ${reader.peek()} to repeat; write \\${reader.peek()}`);
    }
    if (reader.isNext("\\")) return this.#escape(group);
    const point = reader.next();
    return this.#set([[point, point]], group);
  }

  #escape(group: GroupState): PatternNode {
    const reader = this.#reader;
    const after = reader.peek(1);
    if (after === "b" || after === "B") {
      reader.skip(2);
      return { kind: "assertion", assertion: after === "b" ? "word-border" : "no-word-border" };
    }
    if (after === "A" || after === "z") {
      reader.skip(2);
      return { kind: "assertion", assertion: after === "A" ? "text-start" : "text-end" };
    }
    const ranges = CLASS_ESCAPES.get(after);
    if (ranges !== undefined) {
      reader.skip(2);
      return { kind: "set", ranges };
    }
    const point = parseEscape(reader);
    return this.#set([[point, point]], group);
  }

  #set(ranges: readonly CodeRange[], { flags }: GroupState): PatternNode {
    return { kind: "set", ranges: flags.ignoresCase ? withBothCases(ranges) : ranges };
  }

  #group(group: GroupState): PatternNode {
    const reader = this.#reader;
    const start = reader.position;
    if (group.depth >= MAX_NESTING) throw reader.failure(`groups are nested more than ${MAX_NESTING} levels deep`);
    reader.skip(1);
    const inner: GroupState = { depth: group.depth + 1, flags: group.flags };
    const named = reader.takeMatch(this.#isLinePattern ? /\?P?<([A-Za-z_]\w*)(?::(\w*))?>/y : /\?P?<([A-Za-z_]\w*)>/y);
    let index: number | undefined;
    if (named === undefined && reader.isNext("?")) {
      const flags = this.#flags(group.flags);
      if (reader.take(")")) {
        group.flags = flags;
        return { kind: "empty" };
      }
      reader.skip(1);
      inner.flags = flags;
    } else {
      this.#groups += 1;
      index = this.#groups;
    }
    const node = this.#choice(inner);
    if (!reader.take(")")) throw new PatternError(start, "this group has no closing )");
    const [, name, type] = named ?? [];
    if (name !== undefined && index !== undefined) this.names.push({ name, type, index, position: start, node });
    return index === undefined ? node : { kind: "group", node, index };
  }

  /** Parses `?i`, `?s`, `?m`, `?i-s` or a bare `?`, followed by `:` or `)`. */
  #flags(before: Flags): Flags {
    const reader = this.#reader;
    const written = reader.takeMatch(/\?([ims]*)(?:-([ims]+))?(?=[:)])/y);
    if (written !== undefined) {
      const [, on = "", off = ""] = written;
      return {
        ignoresCase: (before.ignoresCase || on.includes("i")) && !off.includes("i"),
        isDotAll: (before.isDotAll || on.includes("s")) && !off.includes("s"),
        isMultiline: (before.isMultiline || on.includes("m")) && !off.includes("m"),
      };
    }
    if (/[=!]|<[=!]/y.test(reader.rest(1))) {
      throw reader.failure("lookahead and lookbehind are not supported, because they cannot be matched in linear time");
    }
    throw reader.failure("unknown group syntax; the supported forms are (…), (?:…), (?<name>…), (?i), (?m) and (?s)");
  }
}
