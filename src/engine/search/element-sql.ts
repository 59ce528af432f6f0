/** Compiles the tests of a column so that they also hold for the elements of arrays. */

import { sqlName } from "../../base/sql-text.js";
import { fieldTest } from "./field-sql.js";
import type { FieldTest, SearchNode } from "./parse-search.js";
import { isNodeTest, mayHaveElements, type SearchScope } from "./search-scope.js";

/** Tests of one column. Those of a range must hold for the same element, and a long list of values visits the elements once. */
export interface ColumnTests {
  readonly name: string;
  readonly connective: "AND" | "OR";
  readonly tests: readonly FieldTest[];
}

const testsPresence = ({ value }: FieldTest): boolean => value.kind === "word" && value.text === "*";

/** Recognizes `n:1`, `n:[1 TO 5]` and `n:(1 OR 2)`. */
export function columnTestsOf(node: SearchNode): ColumnTests | undefined {
  const operands = "operands" in node ? node.operands : [node];
  const tests = operands.filter((operand) => operand.kind === "field");
  const [first] = tests;
  if (first === undefined || first.name === "level" || tests.length < operands.length) return undefined;
  const isAlike = (test: FieldTest): boolean =>
    test.name === first.name && !isNodeTest(test) && (node.kind !== "and" || test.position === first.position);
  return tests.every(isAlike) ? { name: first.name, connective: node.kind === "and" ? "AND" : "OR", tests } : undefined;
}

/** Whether a test can also match the JSON text of a whole array, as `tags:*beta*` does. */
const matchesWholeArrays = ({ operator, value }: FieldTest): boolean =>
  operator === ":" && (value.kind === "regex" || /^[*[]/.test(value.text));

/** Returns conditions, of which any suffices. Throws a QueryError that points into `search`. */
export function columnConditions(
  search: string,
  { name, connective, tests }: ColumnTests,
  scope: SearchScope,
): readonly string[] {
  const sqlOf = (some: readonly FieldTest[]): readonly string[] => {
    const conditions = some.map((test) => fieldTest(search, sqlName(name), test, true));
    return connective === "OR" ? conditions : [conditions.join(" AND ")];
  };
  if (tests.every(testsPresence) || !mayHaveElements(name, scope)) return sqlOf(tests);
  const ofWhole = connective === "OR" ? sqlOf(tests.filter(matchesWholeArrays)) : [];
  return [`any_element(${sqlName(name)}, ${sqlOf(tests).join(" OR ")})`, ...ofWhole];
}
