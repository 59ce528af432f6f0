/**
 * Counts the near misses of a search with queries of their own, while a cluster has nodes of release 0.8, whose scans do not count
 * them. The conditions are those of engine/operators/near-miss-rules.ts. The next release deletes this file.
 */

import { allOf } from "../../analysis/search/matches.js";
import { withPredicate } from "../../analysis/search/with-predicate.js";
import { fieldTestsOf, type Search } from "../../engine/front/search.js";
import { nearMissNote } from "../../job/near-miss-notes.js";
import type { Note } from "../../job/note.js";
import type { QueryRequest, Snapshot } from "../query-client.js";

type Node = Search["root"];
type FieldTest = ReturnType<typeof fieldTestsOf>[number];

const ALWAYS: Node = { kind: "and", operands: [] };
const NEVER: Node = { kind: "not", operand: ALWAYS };
const UNPARSED_FIELDS = /^(?:node|zone|_(?:raw|file|node|zone|offset|time))$/;
const POD_FIELDS = /^_?(?:namespace|workload|pod|container)$|^label\./;

/** `inNegation` replaces the tests inside a negation. */
function withTests(node: Node, replace: (test: FieldTest) => Node, inNegation = replace): Node {
  if ("operands" in node)
    return { ...node, operands: node.operands.map((operand) => withTests(operand, replace, inNegation)) };
  if (node.kind === "not") return { ...node, operand: withTests(node.operand, inNegation) };
  return node.kind === "field" ? replace(node) : node;
}

/** Returns what a test requires of the text of a line. */
function asText({ name, operator, value }: FieldTest): Node {
  const isInLine = name !== "level" && operator === ":" && /^(?!\dxx$)[\w.@-]{3,}$/i.test(value.text);
  return isInLine ? value : ALWAYS;
}

/** `scope` selects the records that the search has read. Throws what a query throws. */
export async function previousNearMissNotes(
  snapshot: Snapshot,
  search: Search,
  { condition, ...scope }: Pick<QueryRequest, "seek"> & { readonly condition: string },
): Promise<readonly Note[]> {
  const needsParser = ({ name }: FieldTest): boolean =>
    snapshot.traits.hasContainerText && POD_FIELDS.test(name) ? false : !UNPARSED_FIELDS.test(name);
  const tests = fieldTestsOf(search.root).filter(needsParser);
  if (tests.length === 0) return [];
  const count = async (table: string, accepted: Node, rejected: Node, more = ""): Promise<number> => {
    const root: Node = { kind: "and", operands: [accepted, { kind: "not", operand: rejected }] };
    const { table: result } = await withPredicate({ ...search, root }, snapshot, (predicate) =>
      snapshot.query({ ...scope, sql: `SELECT count(*) FROM ${table} WHERE ${allOf(predicate, more)}` }),
    );
    return Number(result.rows[0]?.[0] ?? 0);
  };
  const withoutFields = (test: FieldTest): Node => (needsParser(test) ? NEVER : test);
  const inLine = withTests(search.root, (test) => (needsParser(test) ? asText(test) : test), withoutFields);
  const inAnyLevel = withTests(
    search.root,
    (test) => (test.name === "level" ? ALWAYS : test),
    (test) => test,
  );
  const testsLevel = tests.some(({ name }) => name === "level");
  const hasNoLevel = allOf("_level IS NULL", condition);
  // Only this query can use prefilters and indexes, and it usually shows that the others are not needed.
  const either: Node = { kind: "or", operands: testsLevel ? [inLine, inAnyLevel] : [inLine] };
  if ((await count("records()", either, search.root, hasNoLevel)) === 0) return [];
  const counts: readonly (readonly ["unparsed" | "no-level", number])[] = [
    ["unparsed", await count("unparsed()", inLine, withTests(search.root, withoutFields))],
    ["no-level", testsLevel ? await count("logs", inAnyLevel, search.root, hasNoLevel) : 0],
  ];
  return counts.flatMap(([cause, count]) =>
    count === 0 ? [] : nearMissNote(cause, { count, column: "", example: "" }),
  );
}
