/** The canonical JSON of bound nodes. The binder serializes a call again for each enclosing expression, so the text is cached. */

import { canonicalJsonWith } from "../../base/canonical-json.js";
import { getOrCreate } from "../../base/get-or-create.js";

let texts = new WeakMap<object, string>();

const isCall = (node: unknown): node is object =>
  typeof node === "object" && node !== null && "kind" in node && node.kind === "call";

export function nodeText(node: unknown): string {
  const serialize = (): string => canonicalJsonWith(node, nodeText);
  return isCall(node) ? getOrCreate(texts, node, serialize) : serialize();
}

/** Call it after compiling, so that a cached plan does not retain the texts of its calls. */
export function forgetNodeTexts(): void {
  texts = new WeakMap();
}
