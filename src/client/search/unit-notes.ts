/** Suggests a unit for a search that compares a duration such as `1500ms` with a bare number, which means seconds. */

import { fieldTestsOf, parseSearch, type Search } from "../../engine/front/search.js";
import { type Note, noteOf } from "../../job/note.js";
import { firstMatches, hasMatch, type SearchedScope } from "./try-search.js";

type FieldTest = ReturnType<typeof fieldTestsOf>[number];

const EXAMINED_VALUES = 1000;
const BARE_NUMBER = /^\d+(?:\.\d+)?$/;
/** The units to suggest, most likely first, each with a regular expression for the units in a log that make it plausible. */
const UNITS = [
  ["ms", "ms|millis|msec|milliseconds|s|secs?|seconds?"],
  ["us", "us|\u00b5s|\u03bcs|micros|usec|microseconds"],
  ["ns", "ns|nanos|nsec|nanoseconds"],
  ["m", "m|mins?|minutes?"],
  ["h", "h|hours?"],
] as const;
const ANY_UNIT = UNITS.map(([, names]) => names).join("|");

/** For a search without matches. Returns a note only if the search has matches with a unit. */
export async function missingUnitNotes(scope: SearchedScope, search: Search): Promise<readonly Note[]> {
  const bare = fieldTestsOf(search.root).filter(({ value }) => value.kind === "word" && BARE_NUMBER.test(value.text));
  const durations: FieldTest[] = [];
  for (const test of bare) if (await hasUnits(scope, search, test)) durations.push(test);
  if (durations.length === 0) return [];
  for (const [unit, names] of UNITS) {
    const respelled = parseSearch(withUnit(search.text, durations, unit));
    const root = { kind: "and", operands: [respelled.root, endsInUnit(durations, names)] } as const;
    if (await hasMatch(scope, { ...respelled, root }))
      return [noteOf("missing-unit", `a duration without a unit means seconds; did you mean: ${respelled.text}`)];
  }
  return [];
}

/** Whether the first values of the tested field include a duration with a unit. Most fields have none, which must not cost a scan. */
async function hasUnits(scope: SearchedScope, search: Search, test: FieldTest): Promise<boolean> {
  const hasValue = { ...test, operator: ":", value: { kind: "word", text: "*" } } as const;
  const hasUnit = { ...search, root: endsInUnit([test], ANY_UNIT) };
  return (await firstMatches(scope, { ...search, root: hasValue }, EXAMINED_VALUES, hasUnit)).includes(true);
}

/** Matches a record in which any of the tested fields ends in one of `units`. */
function endsInUnit(tests: readonly FieldTest[], units: string): Search["root"] {
  const value = { kind: "regex", text: `(?-i)^[0-9][0-9.hm]* ?(?:${units})$` } as const;
  return { kind: "or", operands: tests.map((test) => ({ ...test, operator: ":", value })) };
}

function withUnit(text: string, tests: readonly FieldTest[], unit: string): string {
  const ends = tests.map((test) => valueEnd(text, test)).sort((one, other) => one - other);
  return [0, ...ends].map((start, index) => text.slice(start, ends[index])).join(unit);
}

/** Both bounds of a range such as `[1 TO 5]` have the position of its bracket. */
function valueEnd(text: string, { position, operator, value }: FieldTest): number {
  if (text[position] !== "[") return position + value.text.length;
  return operator === ">=" ? position + 1 + value.text.length : text.indexOf("]", position);
}
