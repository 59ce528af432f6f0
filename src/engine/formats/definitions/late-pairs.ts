/** Looks up the columns that a query names, but that an access log's sample lacks, among the pairs at the end of each line. */

import type { Derivation, Format } from "../model/format.js";
import { parseSpec, printBase } from "../model/spec-syntax.js";
import { resolveField } from "../model/synonyms.js";
import { formatByName } from "./formats.js";
import { PAIR_KEY, pairColumn, TAIL } from "./pairs.js";

/** Whether the lines of a format can have a column as a pair. A pair such as `level=…` is about something else than the request. */
export function mayHavePair(text: string, name: string): boolean {
  const { base } = parseSpec(text);
  if (base.kind !== "named" || formatByName(printBase(base)).takesPairs !== true) return false;
  const { fields } = formatByName(text);
  const hasAgent = fields.some((field) => field.name === "user_agent" && field.isHidden !== true);
  const isOwn = resolveField(fields, name) !== undefined || /^(?:_|(?:level|severity|message)$)/.test(name);
  return hasAgent && !isOwn && PAIR_KEY.test(name);
}

/** `names` must pass {@link mayHavePair}. The new columns are hidden. */
export function withLatePairs(format: Format, names: readonly string[]): Format {
  if (names.length === 0) return format;
  const columns = names.map(pairColumn);
  const hasTail = format.optional.some((operation) => operation.kind === "rest" && operation.field === TAIL);
  return {
    ...format,
    optional: hasTail ? format.optional : [...format.optional, { kind: "rest", field: TAIL }],
    derivations: [...format.derivations, ...columns.flatMap(({ derivations }): readonly Derivation[] => derivations)],
    fields: [...format.fields, ...columns.map(({ field }) => ({ ...field, isHidden: true }))],
  };
}
