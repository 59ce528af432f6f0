/**
 * Walks a syntax tree. This directory answers every question about the SQL of a rule, a panel or a note, and makes every
 * change to it, so that comments, parentheses, letter case and synonyms never matter.
 */

import type { SyntaxQuery, SyntaxSelect } from "../parsing/syntax.js";
import { partsOf, type SyntaxPart } from "../parsing/syntax-parts.js";

export { groupKeysOf, partsOf, type SyntaxPart, sortedExpressions } from "../parsing/syntax-parts.js";

/** A SELECT as the parser returns it. */
export type WrittenSelect = SyntaxSelect & Required<Pick<SyntaxSelect, "places">>;

export const isWrittenSelect = (part: SyntaxPart): part is WrittenSelect =>
  part.kind === "select" && part.places !== undefined;

/** Returns every SELECT of a query, including CTEs and subqueries. */
export const selectsOf = (query: SyntaxQuery): readonly WrittenSelect[] => partsOf([query]).filter(isWrittenSelect);
