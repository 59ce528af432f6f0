/**
 * Derives from a filter the conditions for its near misses: the records that it rejects, although the user may have meant them.
 * A condition implies whatever a prefilter, an index or a zone map requires of a match, so these do not change its count.
 */

import type { NearMissCause } from "../../job/near-miss-notes.js";
import { isPodField } from "../../job/pods.js";
import { canonicalValue, RECORD_OFFSET, RECORD_TIME, RECORD_ZONE } from "../formats/canonical/canonical-fields.js";
import { latin1Of } from "../formats/model/latin1.js";
import { LEVELS } from "../formats/model/levels.js";
import { isOptionalColumn } from "../formats/model/pick.js";
import type { CallExpression, Expression, MapPlan } from "../plan.js";
import type { Needle } from "../regex/needles.js";
import { callOf, textOf } from "./calls/call-compiler.js";
import { conjunctsOf, testOfSource } from "./conditions.js";
import { fieldsOf } from "./dictionaries/string-uses.js";
import { expressionText } from "./expression-text.js";
import { needlesOfTest } from "./line-prefilter.js";

export interface NearMissRule {
  /** `unparsed` applies to the records that did not parse, and every other cause to the rest. */
  readonly cause: NearMissCause;
  /** The column that the note names. */
  readonly column: string;
  /** The string field that the rule examines. It must not be NULL in a record that passes the first test. */
  readonly subject?: string;
  /** The first test, if any: the subject is near one of these values, as the kernel of the cause defines in assembly/near-values.ts. */
  readonly near?: readonly string[];
  /** A record must satisfy all of them. Few satisfy `near` or the first, and the others run only for a batch that has one. */
  readonly conditions: readonly Expression[];
  /** One more condition, which holds for every record that the plan's filter rejects. */
  readonly isRejected?: Expression;
}

const TRUE: Expression = { kind: "literal", type: "bool", value: true };
const FALSE: Expression = { kind: "literal", type: "bool", value: false };
const RAW: Expression = { kind: "field", type: "string", name: "_raw" };
const LEVEL = canonicalValue("_level");

const isTrue = (condition: Expression): boolean => condition.kind === "literal" && condition.value === true;

function allOf(conditions: readonly Expression[]): Expression {
  const [first = TRUE, ...others] = conditions.filter((condition) => !isTrue(condition));
  return others.reduce((all, condition) => callOf("and", "bool", all, condition), first);
}

function anyOf([first = FALSE, ...others]: readonly Expression[]): Expression {
  if ([first, ...others].some(isTrue)) return TRUE;
  if (others.length === 0) return first;
  // A balanced tree keeps the recursion shallow for a long list of values.
  const half = others.length >> 1;
  return callOf("or", "bool", anyOf([first, ...others.slice(0, half)]), anyOf(others.slice(half)));
}

const isConnective = (condition: Expression): condition is CallExpression =>
  condition.kind === "call" && (condition.function === "and" || condition.function === "or");

/** Returns the operands of a condition's ANDs and ORs. A negation is one test. */
const testsOf = (condition: Expression): readonly Expression[] =>
  isConnective(condition) ? condition.arguments.flatMap(testsOf) : [condition];

function withTests(condition: Expression, replace: (test: Expression) => Expression): Expression {
  if (!isConnective(condition)) return replace(condition);
  const operands = condition.arguments.map((operand) => withTests(operand, replace));
  return condition.function === "and" ? allOf(operands) : anyOf(operands);
}

export const rejectedBy = (filter: Expression): Expression =>
  callOf("not", "bool", callOf("coalesce", "bool", filter, FALSE));

/** Returns the conditions of `filter` once its tests are replaced. */
const relaxed = (filter: Expression, replace: (test: Expression) => Expression): readonly Expression[] =>
  conjunctsOf(withTests(filter, replace)).filter((condition) => !isTrue(condition));

/** Returns the conditions of a filter without its tests of a field. */
export const withoutTestsOf = (field: string, filter: Expression | null): readonly Expression[] =>
  relaxed(filter ?? TRUE, (test) => (fieldsOf(test).some(({ name }) => name === field) ? TRUE : test));

/** The columns that need no parser, and the time, for which a search has rules of its own. */
const UNPARSED_COLUMNS = ["_raw", "_file", "_node", RECORD_ZONE, RECORD_OFFSET, RECORD_TIME];

const needsParser = (test: Expression): boolean =>
  fieldsOf(test).some(({ name }) => !UNPARSED_COLUMNS.includes(name) && !isPodField(name) && !isOptionalColumn(name));

/** Returns the value whose level a test compares. A computed `_level` is not a field, so it shows only in the constants. */
function levelOf(test: Expression): Expression | undefined {
  const field = fieldsOf(test).find(({ name }) => name === LEVEL);
  if (field !== undefined || test.kind !== "call" || !["eq", "in"].includes(test.function)) return field;
  const [subject, ...values] = test.arguments;
  const isLevel = (value: Expression): boolean => value.kind === "literal" && LEVELS.some((one) => one === value.value);
  return values.every(isLevel) ? subject : undefined;
}

/** Other characters may be escaped in a line. */
function lineHas({ bytes, ignoresCase }: Needle): Expression {
  const hasRun = (run: string): Expression =>
    ignoresCase
      ? callOf("regexp_matches", "bool", RAW, textOf(`(?i)${run.replaceAll(".", "\\.")}`))
      : callOf("contains", "bool", RAW, textOf(run));
  return allOf((latin1Of(bytes).match(/[\w.@-]+/g) ?? []).map(hasRun));
}

const isValueOfField = (value: Expression | undefined): boolean =>
  value?.kind === "call"
    ? ["cast", "decode_escapes"].includes(value.function) && isValueOfField(value.arguments[0])
    : value?.kind === "field" && (value.type === "string" || value.type === "i64");

/** Replaces the test of a field with what it requires of the line: `status = 500` becomes `contains(_raw, '500')`. */
function asTestOfLine(test: Expression): Expression {
  if (!needsParser(test)) return test;
  if (test.kind !== "call" || levelOf(test) !== undefined) return TRUE;
  const ofElements = testOfSource(test);
  if (ofElements !== undefined) return withTests(ofElements, asTestOfLine);
  const [subject, operand] = test.arguments;
  if (!isValueOfField(subject) || operand?.kind !== "literal" || typeof operand.value !== "string") return TRUE;
  const needles = needlesOfTest(test.function, operand.value);
  return needles === undefined ? TRUE : anyOf(needles.map(lineHas));
}

function unparsedRules(filter: Expression): readonly NearMissRule[] {
  if (!testsOf(filter).some(needsParser)) return [];
  return [
    {
      cause: "unparsed",
      column: "",
      subject: "_raw",
      conditions: relaxed(filter, asTestOfLine),
      isRejected: rejectedBy(filter),
    },
  ];
}

function unleveledRules(filter: Expression): readonly NearMissRule[] {
  const [level] = testsOf(filter).flatMap((test) => levelOf(test) ?? []);
  if (level === undefined) return [];
  const readsLevel = (test: Expression): boolean => expressionText(levelOf(test) ?? TRUE) === expressionText(level);
  const accepted = relaxed(filter, (test) => (readsLevel(test) ? TRUE : test));
  return [
    {
      cause: "no-level",
      column: "",
      conditions: [callOf("is_null", "bool", level), ...accepted],
      isRejected: rejectedBy(filter),
    },
  ];
}

/** Only a scan of `records()` has these. Any other counts all unparsed lines, and has the rules of guess-rules.ts. */
export const missingFieldRules = ({ filter, withUnparsed }: MapPlan): readonly NearMissRule[] =>
  withUnparsed === true && filter !== null ? [...unparsedRules(filter), ...unleveledRules(filter)] : [];
