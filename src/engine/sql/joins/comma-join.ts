/** Lets `FROM a, b WHERE a.id = b.id` join by key, instead of comparing all pairs of rows. */

import type { SyntaxNode, SyntaxSelect, SyntaxSource } from "../parsing/syntax.js";
import { partsOf } from "../tree/walk.js";
import { conjuncts } from "./join-condition.js";

type Equality = SyntaxNode<"binary">;

/** Returns the source of a SELECT, with the equalities of WHERE on each comma. WHERE still applies them. */
export function withEqualities({ source, where }: SyntaxSelect): SyntaxSource {
  const equalities = conjuncts(where).filter(
    (node): node is Equality =>
      node.kind === "binary" && node.operator === "=" && !partsOf([node]).some((part) => "id" in part),
  );
  return onCommas(source, equalities);
}

const isQualified = (node: Equality): boolean =>
  partsOf([node]).every((part) => part.kind !== "name" || part.qualifier !== null);

function onCommas(source: SyntaxSource, equalities: readonly Equality[]): SyntaxSource {
  if (source.kind !== "join") return source;
  // A column of joined files takes precedence, so an unqualified name may mean another column before this join.
  const left = onCommas(source.left, source.right.kind === "logs" ? equalities.filter(isQualified) : equalities);
  return { ...source, left, ...(source.equalities && { equalities }) };
}
