/** Notes on the parts of a query that keep an older meaning during an upgrade. */

import type { Feature } from "../../job/features.js";
import { type Note, noteOf } from "../../job/note.js";
import type { QueryState } from "../columns/query-state.js";

export const fallbackNotes = ({ lacking }: QueryState, fallbacks: Iterable<Feature> = []): readonly Note[] =>
  [...fallbacks].flatMap((feature) => lacking?.[feature] ?? []).map((text) => noteOf("upgrade-pending", text));
