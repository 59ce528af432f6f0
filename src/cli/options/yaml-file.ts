/** A YAML file that somebody wrote: whatever is wrong in it is told with its file and line. */

import { isMap, isScalar, LineCounter, type Node, type Pair, parseDocument, type YAMLMap } from "yaml";
import { CommandError, EXIT } from "../../client/exit-codes.js";

export class YamlFile {
  /** Null for an empty file. */
  readonly contents: Node | null;
  readonly #path: string;
  readonly #lines = new LineCounter();

  /** Throws a {@link CommandError} for what is no YAML. */
  constructor(path: string, content: string) {
    this.#path = path;
    const document = parseDocument(content, { lineCounter: this.#lines });
    const [error] = document.errors;
    if (error !== undefined) throw this.mistake(error.pos[0], error.message.split("\n")[0] ?? "");
    this.contents = document.contents;
  }

  /** `what` has to stand there. */
  entries(node: Node, what: string): readonly (readonly [string, Node])[] {
    if (!isMap(node)) throw this.mistake(node, `here stand ${what}`);
    return (node as YAMLMap<Node, Node | null>).items.map(({ key, value }: Pair<Node, Node | null>) => {
      if (value === null) throw this.mistake(key, `there is nothing behind "${this.text(key)}"`);
      return [this.text(key), value] as const;
    });
  }

  /** `what`: the list, and how its items begin. */
  items(node: Node, what: string): readonly Node[] {
    const items = "items" in node && !isMap(node) ? node.items : undefined;
    if (!Array.isArray(items)) throw this.mistake(node, what);
    return items as readonly Node[];
  }

  /** As it is written: a time is not read as a date. */
  text(node: Node): string {
    if (!isScalar(node)) throw this.mistake(node, "here stands a text");
    return typeof node.value === "string" ? node.value : (node.source ?? String(node.value));
  }

  /** `place`: a node, or the offset of a character. */
  mistake(place: Node | number, problem: string, cause?: unknown): CommandError {
    const offset = typeof place === "number" ? place : (place.range?.[0] ?? 0);
    const { line } = this.#lines.linePos(offset);
    return new CommandError(EXIT.usage, `${this.#path}:${line}: ${problem}`, cause);
  }
}
