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
  type YAMLMap,
} from "yaml";

/** A mistake in a user's file. The message begins with `FILE:LINE:`. */
export class YamlError extends Error {
  override readonly name = "YamlError";
}

export class YamlFile {
  /** Null for an empty file. */
  readonly contents: Node | null;
  readonly #path: string;
  readonly #document: Document;
  readonly #lines = new LineCounter();

  /** Throws a {@link YamlError} for invalid YAML. */
  constructor(path: string, content: string) {
    this.#path = path;
    const document = parseDocument(content, { lineCounter: this.#lines });
    this.#document = document;
    const [error] = document.errors;
    if (error !== undefined) throw this.mistake(error.pos[0], error.message.split("\n")[0] ?? "");
    this.contents = document.contents;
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
    const offset = typeof place === "number" ? place : (place.range?.[0] ?? 0);
    const { line } = this.#lines.linePos(offset);
    return new YamlError(`${this.#path}:${line}: ${problem}`, { cause });
  }

  #resolve(node: Node): Node {
    if (!isAlias(node)) return node;
    const target = node.resolve(this.#document);
    if (target !== undefined) return target;
    throw this.mistake(node, `*${node.source} refers to no anchor; if it is text, put it in quotes`);
  }
}
