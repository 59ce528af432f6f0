/** A user's YAML file. Errors include the file name and line. */

import {
  type Document,
  isAlias,
  isMap,
  isScalar,
  LineCounter,
  type Node,
  type Pair,
  parseDocument,
  visit,
  type YAMLMap,
} from "yaml";

/** A mistake in a user's file. The message begins with `FILE:LINE:`. */
export class YamlError extends Error {
  override readonly name = "YamlError";
  /** The message without the place. */
  readonly problem: string;

  constructor(place: string, problem: string, cause?: unknown) {
    super(`${place}: ${problem}`, { cause });
    this.problem = problem;
  }
}

/** A Markdown code fence. Inside a YAML value, it would be indented. */
const FENCE = /^(?:```|~~~)/;
/** The no-break, typographic and ideographic spaces, which web pages and word processors substitute for spaces. */
const UNUSUAL_SPACE = /[\u00a0\u2000-\u200a\u202f\u205f\u3000]/g;
/** A line's indentation, list markers and key, with the space after them. `\s` includes the unusual spaces. */
const STRUCTURE = /^\s*(?:-\s+)*(?:[\w.-]+\s*:(?:\s+|$))?/;
const QUOTED_OR_SPACE = /"(?:[^"\\]|\\.)*"|'[^']*'|\s/g;

/** Undoes what copying does to YAML: a code fence around it, and unusual spaces outside values. Keeps line numbers. */
function withoutPasteDamage(text: string): string {
  const lines = text.replace(/^\uFEFF/, "").split(/\r\n?|\n/);
  const hasText = (line: string): boolean => line.trim() !== "";
  const ends = [lines.findIndex(hasText), lines.findLastIndex(hasText)];
  const plain = (part: string): string => part.replace(UNUSUAL_SPACE, " ");
  const repaired = lines.map((line, index) => {
    if (ends.includes(index) && FENCE.test(line)) return "";
    const [start, end] = [STRUCTURE.exec(line)?.[0].length ?? 0, line.trimEnd().length];
    if (start >= end) return plain(line);
    const value = line.slice(start, end);
    const isFlow = /^[[{].*[\]}]$/.test(value);
    const flow = isFlow && value.replace(QUOTED_OR_SPACE, (part) => (part.length === 1 ? plain(part) : part));
    return plain(line.slice(0, start)) + (flow || value) + plain(line.slice(end));
  });
  return repaired.join("\n");
}

/** Receives a message about a harmless part of a file that has no effect. It begins with `FILE:LINE:`. */
export type OnWarning = (message: string) => void;

export class YamlFile {
  /** The text to which the ranges of nodes refer. */
  readonly source: string;
  /** Null for an empty file. */
  readonly contents: Node | null;
  readonly #path: string;
  readonly #document: Document;
  readonly #lines = new LineCounter();
  readonly #onWarning: OnWarning | undefined;

  /** Throws a {@link YamlError} for invalid YAML. */
  constructor(path: string, content: string, onWarning?: OnWarning) {
    this.#onWarning = onWarning;
    this.#path = path;
    this.source = withoutPasteDamage(content);
    const document = parseDocument(this.source, { lineCounter: this.#lines });
    this.#document = document;
    const fence = this.source.search(new RegExp(FENCE, "m"));
    if (fence >= 0) throw this.mistake(fence, "this line is a Markdown code fence; keep only the YAML in the file");
    const [error] = document.errors;
    if (error?.code === "MULTIPLE_DOCS")
      throw this.mistake(error.pos[0], "a second YAML document begins here; merge the documents, or split the file");
    if (error?.code === "BAD_DQ_ESCAPE") {
      const problem = error.message.split("\n")[0]?.replace(/:$/, "");
      throw this.mistake(error.pos[0], `${problem}; in double quotes, write each backslash twice`);
    }
    if (error !== undefined) throw this.mistake(error.pos[0], error.message.split("\n")[0] ?? "");
    // The parser drops an unknown tag, so `search: !healthz` would match every record.
    const tag = document.warnings.find(({ code }) => code === "TAG_RESOLVE_FAILED");
    if (tag !== undefined) {
      const problem = `${this.source.slice(...tag.pos)} is an unsupported YAML tag`;
      throw this.mistake(tag.pos[0], `${problem}; if it is text, put the value in quotes`);
    }
    this.contents = document.contents;
    this.#checkProperties();
  }

  /** An unquoted value loses a leading `! ` or `&word`, which are a tag and an anchor in YAML. */
  #checkProperties(): void {
    const aliases = new Set<string>();
    visit(this.#document, { Alias: (_, { source }) => void aliases.add(source) });
    visit(this.#document, {
      Scalar: (_, node) => {
        const advice = "if it is text, put the value in quotes";
        if (node.tag === "!") throw this.mistake(node, `! is an unsupported YAML tag; ${advice}`);
        if (node.anchor !== undefined && !aliases.has(node.anchor))
          this.warn(node, `&${node.anchor} is an unused YAML anchor; ${advice}`);
      },
    });
  }

  warn(place: Node, problem: string): void {
    this.#onWarning?.(this.mistake(place, problem).message);
  }

  /** Returns the whole file as JavaScript values. */
  toJs(): unknown {
    return this.#document.toJS();
  }

  /** Returns the entries of a mapping. `expected` describes the mapping in an error. */
  entries(node: Node, expected: string): readonly (readonly [string, Node])[] {
    if (!isMap(node)) throw this.mistake(node, `expected ${expected}`);
    return (node as YAMLMap<Node, Node | null>).items.map(({ key, value }: Pair<Node, Node | null>) => {
      if (value === null) throw this.mistake(key, `"${this.text(key)}" has no value`);
      return [this.text(key), this.#resolve(value)] as const;
    });
  }

  /** Returns the node of a mapping's key, or the mapping itself if it lacks the key. */
  keyOf(node: Node, name: string): Node {
    const pairs = isMap<Node, Node>(node) ? node.items : [];
    return pairs.find(({ key }) => this.text(key) === name)?.key ?? node;
  }

  /** Returns the items of a list. `problem` is the error if the node is not a list. */
  items(node: Node, problem: string): readonly Node[] {
    const items = "items" in node && !isMap(node) ? node.items : undefined;
    if (!Array.isArray(items)) throw this.mistake(node, problem);
    return (items as readonly Node[]).map((item) => this.#resolve(item));
  }

  /** Returns a scalar as written, so that a time is not converted to a date. */
  text(node: Node): string {
    if (!isScalar(node)) throw this.mistake(node, "expected a string");
    return typeof node.value === "string" ? node.value : (node.source ?? String(node.value));
  }

  /** `place` is a node or a character offset. */
  mistake(place: Node | number, problem: string, cause?: unknown): YamlError {
    return new YamlError(this.placeOf(place), problem, cause);
  }

  /** Returns `FILE:LINE`. */
  placeOf(place: Node | number): string {
    const offset = typeof place === "number" ? place : (place.range?.[0] ?? 0);
    return `${this.#path}:${this.#lines.linePos(offset).line}`;
  }

  #resolve(node: Node): Node {
    if (!isAlias(node)) return node;
    const target = node.resolve(this.#document);
    if (target !== undefined) return target;
    throw this.mistake(node, `*${node.source} refers to no anchor; if it is text, put it in quotes`);
  }
}
