/** Looks up the columns that a query names, but that an access log's sample lacks, among the pairs at the end of each line. */

import { withCanonicalFields } from "../canonical/canonical-fields.js";
import type { Derivation, Format } from "../model/format.js";
import { parseSpec, printBase, printSpec } from "../model/spec-syntax.js";
import { resolveField } from "../model/synonyms.js";
import { formatByName, innermostLines } from "./formats.js";
import { findValue, PAIR_KEY, pairColumn, pairItemsOf, TAIL } from "./pairs.js";

function takesPairs(text: string): boolean {
  const { base } = parseSpec(text);
  return base.kind === "named" && formatByName(printBase(base)).takesPairs === true;
}

/** Without a user agent, pairs replace the optional fields of a format, so a scan cannot just add them. */
const hasAgent = ({ fields }: Format): boolean =>
  fields.some((field) => field.name === "user_agent" && field.isHidden !== true);

/** Whether a format lacks a column that its lines can have as a pair. A pair such as `level=…` is about something else than the request. */
export function mayGainPair(text: string, name: string): boolean {
  if (!takesPairs(text)) return false;
  // A derived column, such as `client_addr`, is not lacking.
  if (resolveField(withCanonicalFields(formatByName(text)).fields, name) !== undefined) return false;
  return !/^(?:_|(?:level|severity|message)$)/.test(name) && PAIR_KEY.test(name);
}

/** Whether a scan can look up such a pair without changing the format. */
export const mayHavePair = (text: string, name: string): boolean =>
  mayGainPair(text, name) && hasAgent(formatByName(text));

/** Returns the format string with the column `name`, if some of the lines have it as a pair. Otherwise returns `text`. */
export function withPairOf(text: string, name: string, lines: readonly Uint8Array[]): string {
  const items = mayGainPair(text, name) ? pairItemsOf(name, innermostLines(text, lines).lines) : "";
  if (items === "") return text;
  const { prefixes, base } = parseSpec(text);
  const known = prefixes.flatMap((prefix) => (prefix.kind === "pairs" ? prefix.keys : []));
  const outer = prefixes.filter(({ kind }) => kind !== "pairs");
  return printSpec({ prefixes: [...outer, { kind: "pairs", keys: [items, ...known].join(",") }], base });
}

/** `names` must pass {@link mayHavePair}. The new columns are hidden. */
export function withLatePairs(format: Format, names: readonly string[]): Format {
  if (names.length === 0) return format;
  const columns = names.map(pairColumn);
  return {
    ...withTail(format),
    derivations: [...format.derivations, ...columns.flatMap(({ derivations }): readonly Derivation[] => derivations)],
    fields: [...format.fields, ...columns.map(({ field }) => ({ ...field, isHidden: true }))],
  };
}

function withTail(format: Format): Format {
  const hasTail = format.optional.some((operation) => operation.kind === "rest" && operation.field === TAIL);
  return hasTail ? format : { ...format, optional: [...format.optional, { kind: "rest", field: TAIL }] };
}

/** Every access log has the column `host`, for a virtual host at the start of a line. A pair `host=…` takes precedence. */
export function withHostPair(text: string, format: Format): Format {
  const isUnused = format.fields.some(({ name, isHidden }) => name === "host" && isHidden === true);
  if (!isUnused || !takesPairs(text) || !hasAgent(format)) return format;
  const first = "host at the start";
  return {
    ...withTail(format),
    fields: format.fields.map((field) => (field.name === "host" ? { ...field, isSpeculative: true } : field)),
    required: format.required.map((step) => (step.kind === "access-head" ? { ...step, host: first } : step)),
    derivations: [
      ...findValue("host", "host"),
      { kind: "either", from: "host value", other: first, field: "host" },
      ...format.derivations,
    ],
  };
}
