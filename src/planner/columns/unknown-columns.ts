/**
 * Resolves a name that a query uses and no sample contains: it is a key, a member of an array, a pair after a request,
 * a field inside text, or absent. Each probe runs like a subquery, so it is parallel, works on every kind of input, and stops at its first matches.
 */

import { COMMON_FIELDS } from "../../engine/front/formats.js";
import { compileQuery, FieldNames, readsUnparsed, splitsOf, type UnsearchedColumn } from "../../engine/front/sql.js";
import type { QueryPlan } from "../../engine/plan.js";
import type { Note } from "../../job/note.js";
import type { Value } from "../../job/result.js";
import { fieldsOfFormats } from "../../sources/model/format-fields.js";
import { embeddedUnitNotes, formatsWithEmbeddedField, mayBeEmbedded, valueSearch } from "./embedded-search.js";
import { exactSearch, formatsWithKey, mayBeKey, textSearch } from "./key-search.js";
import { arraySearch, mayBeInArray, mayBeInSampledArray } from "./nested-columns.js";
import { formatsWithPair, mayBePair, pairSearch } from "./pair-search.js";
import { type Lookup, type ProbeName, probeId, probeRows } from "./probe-results.js";
import { distinctFormats, type QueryState } from "./query-state.js";

interface Probe {
  readonly name: ProbeName;
  readonly applies: (lookup: Lookup) => boolean;
  readonly plan: (lookup: Lookup) => QueryPlan;
  /** Returns the formats with the column, given the values that the scan found. Absent if the values themselves define it. */
  readonly learn?: (lookup: Lookup, values: readonly string[]) => readonly string[];
  /** Returns the notes for the query, given the values from which the column was learned. */
  readonly notesOn?: (lookup: Lookup, values: readonly string[]) => readonly Note[];
}

/** A misspelled name rarely has all of its words in one record, so this one scan rules out every meaning. */
const WORDS: Probe = {
  name: "words",
  applies: (lookup) => lookup.name.includes(".") && wordsOf(lookup).length > 0,
  plan: (lookup) => {
    const tests = wordsOf(lookup).map((word) => `regexp_matches(_raw, '(?i)${word}(?:[^a-z0-9]|$)')`);
    const sql = `SELECT _raw FROM records() WHERE ${tests.join(" AND ")} LIMIT 1`;
    return compileQuery(sql, { nowMs: 0, fields: COMMON_FIELDS });
  },
  learn: (lookup, records) =>
    mayBeKey(lookup) && !mayBeInSampledArray(lookup) ? formatsWithKey(lookup, records) : lookup.state.formats,
};

/** The probes for each meaning of a name, in the order of precedence. */
const PROBES = {
  sampledArray: [{ name: "array", applies: mayBeInSampledArray, plan: arraySearch }],
  key: [
    { name: "keyText", applies: mayBeKey, plan: textSearch, learn: formatsWithKey },
    {
      name: "key",
      applies: (lookup) => mayBeKey(lookup) && probeRows(lookup, "keyText")?.length !== 0,
      plan: exactSearch,
      learn: formatsWithKey,
    },
  ],
  array: [{ name: "array", applies: mayBeInArray, plan: arraySearch }],
  pair: [{ name: "pair", applies: mayBePair, plan: pairSearch, learn: formatsWithPair }],
  // One scan usually settles it. If that finds an empty field, the others look for values, and then settle for none.
  embedded: [
    {
      name: "anyEmbedded",
      applies: (lookup) => mayBeEmbedded(lookup),
      plan: (lookup) => valueSearch(lookup, true),
      learn: (lookup, values) =>
        values.includes("") ? lookup.state.formats : formatsWithEmbeddedField(lookup, values),
      notesOn: embeddedUnitNotes,
    },
    {
      name: "embedded",
      applies: (lookup) => mayBeEmbedded(lookup) && probeRows(lookup, "anyEmbedded")?.length !== 0,
      plan: valueSearch,
      learn: formatsWithEmbeddedField,
      notesOn: embeddedUnitNotes,
    },
    {
      name: "emptyEmbedded",
      applies: (lookup) => mayBeEmbedded(lookup) && (probeRows(lookup, "anyEmbedded")?.length ?? 0) > 0,
      plan: (lookup) => valueSearch(lookup, true),
      learn: (lookup) => formatsWithEmbeddedField(lookup, []),
    },
  ],
} as const satisfies Record<string, readonly Probe[]>;

/** Limits the size of the regular expressions. */
const MAX_WORDS = 8;
const MAX_WORD_LENGTH = 32;

/** A known column need not be in the text of its records, as in CSV, so only the rest of the name counts. */
function wordsOf({ state, from, name }: Lookup): readonly string[] {
  const known = new FieldNames(fieldsOfFormats(distinctFormats(state, from)));
  const knownLength = Math.max(0, ...splitsOf(name).map(([start]) => (known.get(start) ? start.length : 0)));
  const words = name.slice(knownLength).match(/[A-Za-z\d]+/g) ?? [];
  return words.slice(-MAX_WORDS).map((word) => word.slice(-MAX_WORD_LENGTH));
}

/** One scan for an unknown column. */
export interface ColumnSearch {
  readonly plan: QueryPlan;
  readonly name: string;
  /** Takes the first column of the scan's rows. Returns `state.formats` itself if they add no column. */
  readonly learn: ((values: readonly string[]) => readonly string[]) | undefined;
  readonly notesOn?: ((values: readonly string[]) => readonly Note[]) | undefined;
  /** Reduces the first column of the scan's rows to the one value that is kept. */
  readonly summarize?: (values: readonly string[]) => string;
  /** Turns a row of the scan into a note. The row itself is then not kept. */
  readonly explain?: (row: readonly Value[]) => Note;
}

/** Returns the next scan for `name`, or undefined if it is absent. With `meaning`, only that one is considered. */
export function nextSearch(state: QueryState, name: string, meaning?: keyof typeof PROBES): ColumnSearch | undefined {
  return searchIn(state, [...(state.filesByFrom?.keys() ?? [null])], name, meaning);
}

/** Like {@link nextSearch}, in the files of these FROM clauses only. A lookup table is never searched. */
export function nextSearchOf(
  state: QueryState,
  name: string,
  logs: UnsearchedColumn["logs"],
): ColumnSearch | undefined {
  const { filesByFrom, lookups } = state;
  const named = logs.map(({ from }) => from ?? "");
  const froms = filesByFrom && [...filesByFrom.keys()].filter((from) => named.includes(from));
  if (froms !== undefined) return searchIn(state, froms, name);
  return named.some((from) => !lookups.has(from)) ? searchIn(state, [null], name) : undefined;
}

function searchIn(
  state: QueryState,
  froms: readonly (string | null)[],
  name: string,
  meaning?: keyof typeof PROBES,
): ColumnSearch | undefined {
  if (readsUnparsed(state.request.sql)) return undefined;
  const lookups = froms
    .map((from): Lookup => ({ state, from, name }))
    .filter((lookup) => probeRows(lookup, "words")?.length !== 0);
  const meanings: readonly (readonly Probe[])[] = meaning === undefined ? Object.values(PROBES) : [PROBES[meaning]];
  for (const probes of meanings) {
    for (const lookup of lookups) {
      const isDue = (probe: Probe): boolean => probeRows(lookup, probe.name) === undefined && probe.applies(lookup);
      const due = probes.find(isDue);
      if (due === undefined) continue;
      const probe = isDue(WORDS) ? WORDS : due;
      const plan = { ...probe.plan(lookup), from: lookup.from, part: probeId(lookup, probe.name) };
      return {
        plan,
        name,
        learn: probe.learn?.bind(undefined, lookup),
        notesOn: probe.notesOn?.bind(undefined, lookup),
      };
    }
  }
  return undefined;
}
