/** Notes on the parts of a query that keep an older meaning during an upgrade. */

import { QueryError } from "../../engine/front/sql.js";
import { isExceptionColumn } from "../../job/exception-columns.js";
import type { Feature } from "../../job/features.js";
import { type Note, noteOf } from "../../job/note.js";
import type { QueryState } from "../query-state.js";

/** Explains an unknown column that only this release has. */
export function withUpgradeHint(error: QueryError, { lacking }: QueryState): QueryError {
  const { code, source, position, column } = error;
  if (column === undefined || !isExceptionColumn(column) || lacking?.revisedFormats === undefined) return error;
  return new QueryError(code, source, position, `"${column}" is not available yet: ${lacking.revisedFormats}`, {
    column,
  });
}

export const fallbackNotes = ({ lacking }: QueryState, fallbacks: Iterable<Feature> = []): readonly Note[] =>
  [...fallbacks].flatMap((feature) => lacking?.[feature] ?? []).map((text) => noteOf("upgrade-pending", text));
