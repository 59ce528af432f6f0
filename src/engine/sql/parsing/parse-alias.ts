/** Parses an alias without AS. */

import { RESERVED_WORDS } from "./parse-primary.js";
import type { TokenCursor } from "./token-cursor.js";

/** Keywords to suggest for a misspelled word in place of an alias. */
export const CLAUSES = ["FROM", "WHERE", "GROUP", "HAVING", "ORDER", "LIMIT", "OFFSET"];

/**
 * Consumes a bare name after an expression or table. Two words in a row are more likely a misspelled keyword than an
 * alias.
 */
export function takeAlias(cursor: TokenCursor): string | null {
  const token = cursor.peek();
  if (token.kind === "name") return cursor.next().text;
  if (token.kind !== "word" || RESERVED_WORDS.has(token.text.toLowerCase())) return null;
  const after = cursor.peek(1);
  const isMisspelled = after.text.toLowerCase() === "by" || !RESERVED_WORDS.has(after.text.toLowerCase());
  if ((after.kind === "word" && isMisspelled) || after.kind === "string")
    throw cursor.unexpected("expected a comma or a clause", CLAUSES);
  return cursor.next().text;
}
