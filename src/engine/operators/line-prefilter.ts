/**
 * Chooses the prefilter for a plan. If the filter requires one of a few substrings, records without any of them need not
 * be parsed. The filter still runs on the rest, so the prefilter may have false positives but no false negatives.
 */

import { maySkip } from "../../base/skip-steps.js";
import { isVerbatim } from "../formats/canonical/verbatim-fields.js";
import type { Format } from "../formats/model/format.js";
import { latin1Of } from "../formats/model/latin1.js";
import { CONTAINER_TEXT } from "../formats/model/pick.js";
import { isNestedWrapper } from "../formats/steps/text-joiner.js";
import type { Expression, MapPlan } from "../plan.js";
import { compilePattern } from "../regex/compiled-pattern.js";
import {
  allOf,
  anyOf,
  type Needle,
  type Needles,
  needlesOfBytes,
  needlesOfLike,
  needlesOfPattern,
  needlesOfText,
} from "../regex/needles.js";
import { mayFail, testOfSource } from "./conditions.js";
import { branchesForFormat } from "./plan-for-format.js";

/**
 * Returns undefined if there are no usable needles, or if every line must be read to count unparsed lines or malformed
 * fields. `FROM records()` does not count them.
 */
export function prefilterOf(plan: MapPlan, format: Format): Needles {
  if (plan.filter === null || plan.ofUnparsed === true || !maySkip("prefilter")) return undefined;
  // A cleaned line differs from the bytes in the file.
  if (format.cleanup !== undefined || countsFailures(plan, format)) return undefined;
  const needles = needlesOf(branchesForFormat(plan.filter, format), format);
  return format.joins === undefined ? needles : needles && wrappedNeedles(needles, format);
}

/** Whether lines may be split inside another wrapper, where their raw bytes do not show that. */
export const hasNestedSplits = ({ joins }: Format): boolean =>
  joins?.part !== undefined && isNestedWrapper(joins.wrapper);

/** Converts the needles of a container's text to those of its raw lines. assembly/prefilter-wrapped.ts handles split lines. */
function wrappedNeedles(needles: readonly Needle[], format: Format): Needles {
  // The journal can have a message as an array of bytes.
  if (format.joins?.entries !== undefined || hasNestedSplits(format)) return undefined;
  const formats = [format, ...(format.others?.formats ?? [])];
  if (formats.some(({ cleanup }) => cleanup !== undefined) || !isVerbatim(format, CONTAINER_TEXT)) return undefined;
  // The text may be a message that was unquoted, or assembled from several fields.
  const isAssembled = formats.some(({ derivations }) => derivations.some(({ kind }) => kind === "join-url"));
  const separator = isAssembled ? /[^\w.@\x80-\xff-]/ : /[^\w.@\x80-\xff :/,-]/;
  const runs = needles.map(({ bytes, ignoresCase }) =>
    allOf(
      latin1Of(bytes)
        .split(separator)
        .map((run) => needlesOfBytes(Buffer.from(run, "latin1"), ignoresCase)),
    ),
  );
  return anyOf(runs)?.map((needle) => ({ ...needle, mayBeEscaped: true, mayBeNested: true }));
}

/** Whether a scan counts unparsed lines or malformed fields in the records that its filter rejects. */
export function countsFailures({ filter, withUnparsed }: MapPlan, format: Format): boolean {
  const everyLineParses = format.required.length === 0;
  return withUnparsed !== true && (!everyLineParses || (filter !== null && mayFail(filter)));
}

/** Returns needles of which `_raw` must contain one for the condition to be true. */
function needlesOf(condition: Expression, format: Format): Needles {
  const needles = needlesOfValues(condition, format);
  const word = needles === undefined && format.varied !== undefined ? requiredKey(condition, format) : undefined;
  return word === undefined ? needles : needlesOfText(word, true)?.map((needle) => ({ ...needle, mayBeEscaped: true }));
}

/** The functions of a search that are NULL or false if their first argument is NULL. */
const NEEDS_VALUE = /^(?:eq|lt|le|gt|ge|i?like|regexp_matches|cast|quantity|has_element|json_leaves|json_list)$/;

/** Returns the word of a column that the sample lacks, if an expression is NULL or false without a value of that column. */
function requiredKey(expression: Expression | undefined, format: Format): string | undefined {
  if (expression?.kind === "field") return format.varied?.get(expression.name)?.word;
  if (expression?.kind !== "call") return undefined;
  const [first, second, third, more] = expression.arguments;
  const isGuard =
    expression.function === "case" && more === undefined && third?.kind === "literal" && third.value === null;
  if (isGuard) return requiredKey(second, format);
  return NEEDS_VALUE.test(expression.function) ? requiredKey(first, format) : undefined;
}

function needlesOfValues(condition: Expression, format: Format): Needles {
  if (condition.kind !== "call") return undefined;
  if (condition.function === "and") return allOf(condition.arguments.map((part) => needlesOf(part, format)));
  if (condition.function === "or") return anyOf(condition.arguments.map((part) => needlesOf(part, format)));
  const ofElements = testOfSource(condition);
  if (ofElements !== undefined) return needlesOf(ofElements, format);
  const [subject, operand] = condition.arguments;
  if (subject?.kind === "call" && subject.function === "decode_escapes") {
    const needles = needlesOf(
      { ...condition, arguments: [...subject.arguments, ...condition.arguments.slice(1)] },
      format,
    );
    // Text that is decoded twice can have escapes of escapes.
    if (needles?.some(({ mayBeEscaped }) => mayBeEscaped === true)) return undefined;
    return needles?.map((needle) => ({ ...needle, mayBeEscaped: true }));
  }
  // The container text is NULL in a format without a wrapper, so any needles will do there.
  const isRawLine = subject?.kind === "field" && (subject.name === "_raw" || subject.name === CONTAINER_TEXT);
  if (operand?.kind !== "literal" || typeof operand.value !== "string") return undefined;
  if (isRawLine) return needlesOfTest(condition.function, operand.value);
  if (subject === undefined || !isJsonText(subject, format)) return undefined;
  const needles = needlesOfTest(condition.function, operand.value);
  // A verbatim field keeps only runs of these characters as they are in the record.
  if (!needles?.every(({ bytes }) => /^[\w.@-]+$/.test(String.fromCharCode(...bytes)))) return undefined;
  return needles.map((needle) => ({ ...needle, mayBeEscaped: true }));
}

/** Whether a value is text from a JSON record. A scan must see every value of a column whose type may still change. */
function isJsonText(value: Expression, format: Format): boolean {
  if (value.kind !== "field" || value.type !== "string" || value.holds !== undefined) return false;
  const { required, joins } = format;
  return (
    (required.length === 1 || joins !== undefined) && required.at(-1)?.kind === "json" && isVerbatim(format, value.name)
  );
}

/** Returns needles of which a text must contain one for a function of it and a constant to be true. */
export function needlesOfTest(name: string, constant: string): Needles {
  switch (name) {
    case "eq":
    case "contains":
    case "starts_with":
    case "ends_with":
      return needlesOfText(constant, false);
    case "like":
    case "ilike":
    case "unicode_ilike":
      return needlesOfLike(constant, name);
    case "regexp_matches":
      return needlesOfPattern(compilePattern(constant).node);
    default:
      return undefined;
  }
}
