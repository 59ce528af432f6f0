/** Reads the mappings of a rules file or a dashboards file. Every mistake is a YamlError with its line. */

import { isSeq, type Node } from "yaml";
import type { YamlFile } from "../base/yaml-file.js";
import { suggestion } from "../engine/front/display.js";
import { QueryError } from "../engine/front/sql.js";

const NAME = /^[A-Za-z0-9][\w.-]{0,99}$/;

/** A YAML mapping with a fixed set of keys. */
export class Mapping {
  readonly yaml: YamlFile;
  readonly node: Node;
  readonly #noun: string;
  readonly #values: ReadonlyMap<string, Node>;

  constructor(yaml: YamlFile, node: Node, noun: string, keys: readonly string[]) {
    this.yaml = yaml;
    this.node = node;
    this.#noun = noun;
    this.#values = new Map(yaml.entries(node, `${noun}, with keys such as "${keys[0]}" and "${keys[1]}"`));
    const unknown = [...this.#values.keys()].find((key) => !keys.includes(key));
    if (unknown === undefined) return;
    throw this.mistake(
      unknown,
      `unknown key "${unknown}"${suggestion(unknown, keys) || `; ${noun} has ${keys.join(", ")}`}`,
    );
  }

  get(key: string): Node | undefined {
    return this.#values.get(key);
  }

  text(key: string): string | undefined {
    const node = this.get(key);
    return node && this.yaml.text(node).trim();
  }

  required(key: string): string {
    const text = this.text(key);
    if (text === undefined || text === "") throw this.mistake(key, `${this.#noun} needs "${key}"`);
    return text;
  }

  /** Accepts a single item without brackets. */
  list(key: string): readonly Node[] {
    const node = this.get(key);
    if (node === undefined || ("value" in node && node.value === null)) return [];
    return isSeq(node) ? this.yaml.items(node, "expected a list") : [node];
  }

  /** Reports a QueryError from `compile` as a mistake in the value of `key`. */
  checkQuery(key: string, compile: () => unknown): void {
    try {
      compile();
    } catch (error) {
      throw error instanceof QueryError ? this.mistake(key, `invalid ${key}: ${error.message}`) : error;
    }
  }

  /** Points at the key, or at the mapping if it lacks the key. */
  mistake(key: string, problem: string): Error {
    return this.yaml.mistake(this.yaml.keyOf(this.node, key), problem);
  }
}

/** Returns the items of a list, each with a valid name of its own. */
export function namedItems(
  file: Mapping,
  key: string,
  noun: string,
  keys: readonly string[],
  limit: number,
): readonly Mapping[] {
  const names = new Set<string>();
  return file.list(key).map((node) => {
    const item = new Mapping(file.yaml, node, noun, keys);
    const name = item.required("name");
    if (!NAME.test(name)) {
      throw item.mistake("name", `invalid name "${name}"; use up to 100 letters, digits, dots, dashes and underscores`);
    }
    if (names.has(name)) throw item.mistake("name", `two ${key} are named "${name}"; rename one of them`);
    if (names.add(name).size > limit) throw item.mistake("name", `a file can have at most ${limit} ${key}`);
    return item;
  });
}
