/** Builds the search that finds the records of one entry of `logmr patterns`, and no others. */

import { type Group, groupBy, groupsOf } from "../../base/group-by.js";
import { EXCEPTION_COLUMNS } from "../../job/exception-columns.js";
import { type Folded, wildcardOf } from "./count-patterns.js";
import type { Pattern } from "./pattern-model.js";
import { listSearch, wildcardSearch } from "./pattern-search.js";
import { messageTermsOf, type ThrownError } from "./thrown-messages.js";

/** A search lists up to this many values of `_pattern`. */
const MAX_LISTED = 10;

/** `pattern` is a value of `_pattern`, and `template` is what it was merged into. */
export interface SearchedRow extends Pick<Pattern, "pattern" | "level"> {
  readonly error: ThrownError | undefined;
  readonly template: string;
}

/** Returns a function that builds the search for some of the rows, which have the same level and exception. */
export function searchesOf(rows: readonly SearchedRow[], folded: Folded): (group: Group<SearchedRow>) => string {
  const byTemplate = groupBy(rows, ({ template }) => template);
  const byError = groupBy(rows, ({ error }) => error);
  const hasTwin = twinTest(rows.flatMap(({ pattern, error }) => [pattern, error?.signature ?? pattern]));

  const templateTerm = (group: Group<SearchedRow>): string => {
    const patterns = [...new Set(group.map(({ pattern }) => pattern))];
    return patterns.length > MAX_LISTED || patterns.some((pattern) => folded.has(pattern))
      ? wildcardSearch(wildcardOf(group[0].template, patterns, folded))
      : listSearch(patterns, hasTwin);
  };

  return (group) => {
    const [{ template, error, level }] = group;
    const levelTerms = (found: readonly SearchedRow[]): readonly string[] =>
      found.every((row) => row.level === level) ? [] : [level === null ? "-level:*" : `level:${level}`];
    if (error === undefined) {
      const found = byTemplate.get(template) ?? [];
      const untraced = found.filter((row) => row.error === undefined);
      const exclusions = untraced.length < found.length ? [`-${EXCEPTION_COLUMNS.signature}:*`] : [];
      return [templateTerm(group), ...levelTerms(untraced), ...exclusions].join(" ");
    }
    const found = byError.get(error) ?? [];
    const hasOtherTemplates = found.filter((row) => row.level === level).length > group.length;
    const term = listSearch([error.signature], hasTwin, EXCEPTION_COLUMNS.signature);
    return [
      term,
      ...messageTermsOf(error),
      ...(hasOtherTemplates ? [templateTerm(group)] : []),
      ...levelTerms(found),
    ].join(" ");
  };
}

/** Returns a test for whether another of the values differs from one only in case. */
function twinTest(values: readonly string[]): (value: string) => boolean {
  const spellings = groupsOf([...new Set(values)], (value) => value.toLowerCase());
  const twins = new Set(spellings.filter(({ length }) => length > 1).flat());
  return (value) => twins.has(value);
}
