/** Points out field tests that do not mean what they seem to. */

import { allOf, hasRange, rangeCondition } from "../../analysis/search/matches.js";
import { lazy } from "../../base/lazy.js";
import { nameList } from "../../base/name-list.js";
import { EMBEDDED_PREFIX } from "../../engine/front/formats.js";
import { fieldTestsOf, type Search, ZONE } from "../../engine/front/search.js";
import { type Note, noteOf } from "../../job/note.js";
import type { Snapshot } from "../query-client.js";
import { hasMatch, type SearchedScope, seekOf } from "./try-search.js";

const FIELDS_OF_ALL_LOGS = /^(?:level|node|zone|_\w+)$/;

export const fieldNotes = async (
  scope: SearchedScope,
  search: Search,
  hasMatches: boolean,
): Promise<readonly Note[]> => [
  ...(await zoneNotes(scope, search, hasMatches)),
  ...subscriptNotes(scope.snapshot, search.root),
];

/** A test of one element, such as `tags[1]:x` or `items[-1].n>2`, and the name of its array. */
const subscriptTest = lazy(() => /^([\p{L}_@][\p{L}\p{N}_@.-]*)\[(?:-?\d+|\*)?\][\p{L}\p{N}_@.[\]-]*(?=[:<>].)/u);

/** A search has no subscripts. Text such as `sshd[7]:error` needs no note, because `sshd` is not a field. */
function subscriptNotes(snapshot: Snapshot, node: Search["root"]): readonly Note[] {
  if ("operands" in node) return node.operands.flatMap((operand) => subscriptNotes(snapshot, operand));
  if (node.kind === "not") return subscriptNotes(snapshot, node.operand);
  const [name, array] = (node.kind === "word" && node.text.includes("[") && subscriptTest().exec(node.text)) || [];
  if (name === undefined || ![...snapshot.fields].some((field) => field.toLowerCase() === array?.toLowerCase()))
    return [];
  const advice = `use ${name.replace(/\[.*?\]/g, "")} to test all elements, or logmr query to test one`;
  return [
    noteOf("not-a-field", `"${name}" is not a field, so its term was searched for as text; ${advice}`, [], { name }),
  ];
}

/**
 * That a file has no known format matters only if the search tests a field of the format. A term such as `localhost:8080`,
 * which is a field of no log and finds matches as text, does not.
 */
export function withoutNeedlessPlain(
  notes: readonly Note[],
  search: Search,
  { fields }: Snapshot,
  hasMatches: boolean,
): readonly Note[] {
  const names = fieldTestsOf(search.root)
    .map(({ name }) => name)
    .filter((name) => !FIELDS_OF_ALL_LOGS.test(name));
  return names.some((name) => !hasMatches || fields.has(name))
    ? notes
    : notes.filter(({ code }) => code !== "read-as-plain");
}

/** For a search without matches: points out a field inside the text that would match, but has the name of a column. */
export async function shadowedFieldNotes(scope: SearchedScope, search: Search): Promise<readonly Note[]> {
  const { snapshot } = scope;
  if (snapshot.traits.hasAccessLog || snapshot.traits.hasStructuredLog) return [];
  const notes: Note[] = [];
  for (const test of fieldTestsOf(search.root)) {
    if (test.operator !== ":" || test.name === "level" || !snapshot.fields.has(test.name)) continue;
    const name = EMBEDDED_PREFIX + test.name;
    const root = {
      kind: "and",
      operands: [
        { ...test, name },
        { kind: "not", operand: test },
      ],
    } as const;
    const text = `"${test.name}" is a column of this log; to search the ${test.name}=… inside its text, use ${name}`;
    if (await hasMatch(scope, { ...search, root })) notes.push(noteOf("shadowed-field", text, [], { name: test.name }));
  }
  return notes;
}

/** Returns the terms that every match satisfies. */
const requiredTermsOf = (node: Search["root"]): readonly Search["root"][] =>
  node.kind === "and" ? node.operands.flatMap(requiredTermsOf) : [node];

/** Names the zone tests that match no zone of the searched records. */
async function zoneNotes(scope: SearchedScope, search: Search, hasMatches: boolean): Promise<readonly Note[]> {
  const { snapshot } = scope;
  if (!snapshot.traits.hasNodes) return [];
  const isZone = (name: string): boolean => name === "_zone" || (name === ZONE && !snapshot.fields.has(ZONE));
  const matched = hasMatches ? requiredTermsOf(search.root) : [];
  const unmatched: string[] = [];
  for (const test of fieldTestsOf(search.root)) {
    if (!isZone(test.name) || matched.includes(test)) continue;
    if (!(await hasMatch(scope, { ...search, root: { ...test, name: "_zone" } }))) unmatched.push(test.asText.text);
  }
  if (unmatched.length === 0) return [];
  const condition = allOf("_zone IS NOT NULL", rangeCondition(scope));
  const sql = `SELECT _zone FROM records() WHERE ${condition} GROUP BY 1 ORDER BY 1`;
  const zones = Array.from((await snapshot.query({ sql, ...seekOf(scope) })).table.rows, ([zone]) => String(zone));
  if (zones.length === 0) return [];
  const records = hasRange(scope) ? "records in the time range" : "records";
  return unmatched.map((text) =>
    noteOf("no-such-zone", `${text} matches none of the zones with ${records}: ${nameList(zones)}`),
  );
}
