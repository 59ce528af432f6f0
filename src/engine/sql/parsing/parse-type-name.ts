/** Parses the type name in CAST and `::`. */

import type { SyntaxNode } from "./syntax.js";
import type { TokenCursor } from "./token-cursor.js";

/** Returns the name in lowercase, with `[]` for a list. Only DECIMAL has parameters. */
export function parseTypeName(
  cursor: TokenCursor,
): Pick<SyntaxNode<"cast">, "typeName" | "typeStart" | "typeParameters"> {
  const typeStart = cursor.peek().start;
  if (cursor.peek().kind !== "word") throw cursor.unexpected("expected the name of a type");
  const name = cursor.next().text.toLowerCase();
  if (name === "double") cursor.takeKeywords("precision");
  if (name === "timestamp" && !cursor.takeKeywords("with", "time", "zone"))
    cursor.takeKeywords("without", "time", "zone");
  if (cursor.isKeyword("array"))
    throw cursor.failure("not-supported", "ARRAY types are not supported; for an alias, write AS array");
  if (name === "decimal" || name === "numeric")
    return { typeName: "decimal", typeStart, typeParameters: parseParameters(cursor) };
  if (cursor.isSymbol("(")) throw cursor.failure("not-supported", `parameters of the type ${name} are not supported`);
  const isList = cursor.isSymbol("]", 1) && cursor.takeSymbol("[") && cursor.takeSymbol("]");
  return { typeName: isList ? `${name}[]` : name, typeStart };
}

function parseParameters(cursor: TokenCursor): readonly number[] {
  if (!cursor.takeSymbol("(")) return [];
  const parameters: number[] = [];
  do {
    if (!/^\d+$/.test(cursor.peek().text)) throw cursor.unexpected("expected a number of digits, as in DECIMAL(10, 2)");
    parameters.push(Number(cursor.next().text));
  } while (parameters.length < 2 && cursor.takeSymbol(","));
  cursor.expectSymbol(")");
  return parameters;
}
