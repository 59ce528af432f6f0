/** Derives the needles with which a substring index can rule out the files of a scan. */

import { getOrCreate } from "../../base/get-or-create.js";
import { segmentsOf } from "../../job/format-segments.js";
import type { IndexNeedles } from "../../job/needles.js";
import { isVerbatim } from "../formats/canonical/verbatim-fields.js";
import { formatWithKeys } from "../formats/inference/record-keys.js";
import { testOfSource } from "../operators/conditions.js";
import { countsFailures, hasNestedSplits, needlesOfTest } from "../operators/line-prefilter.js";
import { type Expression, isPerLog, type MapPlan } from "../plan.js";
import { type Needles, needlesOfText } from "../regex/needles.js";
import { gramBits } from "./grams.js";

/** A conjunction of disjunctions, as in `IndexNeedles`. If it is empty, any record may match. */
type Clauses = IndexNeedles["clauses"];

/** Bounds the size of a manifest and the time of a lookup. */
const MAX_NEEDLES = 4096;

/** `formats` are the distinct formats of the scanned files. Returns undefined if all of them must be read. */
export function indexNeedlesOf(map: MapPlan, formats: readonly string[]): IndexNeedles | undefined {
  const plans = [map, ...(map.also ?? [])];
  if (plans.some(({ filter, ofUnparsed, input }) => filter === null || ofUnparsed === true || input !== undefined)) {
    return undefined;
  }
  const names = new Set(formats.flatMap((format) => segmentsOf(format).map((segment) => segment.format)));
  const scanned = [...names].map((name) => formatWithKeys(name, map.recordKeys, map.isAdaptive));
  if (scanned.some((format) => hasNestedSplits(format) || plans.some((plan) => countsFailures(plan, format)))) {
    return undefined;
  }
  const known = new Map<string, boolean>();
  const isCovered = (field: string): boolean =>
    getOrCreate(known, field, () => scanned.every((format) => isVerbatim(format, field)));
  const clauses = disjunction(plans.map(({ filter }) => (filter === null ? [] : clausesOf(filter, isCovered))));
  const joinsLines = scanned.some(({ joins }) => joins?.part !== undefined);
  return clauses.length === 0 ? undefined : { clauses, joinsLines };
}

function clausesOf(condition: Expression, isCovered: (field: string) => boolean): Clauses {
  if (condition.kind !== "call") return [];
  const ofOperands = (): readonly Clauses[] => condition.arguments.map((operand) => clausesOf(operand, isCovered));
  if (condition.function === "and") return ofOperands().flat();
  if (condition.function === "or") return disjunction(ofOperands());
  if (isPerLog(condition)) return disjunction(ofOperands().filter((_, index) => index % 2 === 1));
  const ofElements = testOfSource(condition);
  if (ofElements !== undefined) return clausesOf(ofElements, isCovered);
  const [subject, ...operands] = condition.arguments;
  if (subject === undefined || !isRecordText(subject, isCovered)) return [];
  const texts = operands.map((operand) =>
    operand.kind === "literal" && typeof operand.value === "string" ? operand.value : "",
  );
  const gaps = convertedLetters(subject);
  if (condition.function === "in") return disjunction(texts.map((text) => withGrams(needlesOfText(text, false), gaps)));
  return texts.length === 1 ? withGrams(needlesOfTest(condition.function, texts[0] ?? ""), gaps) : [];
}

/** The functions that convert case, with the ASCII letters that they also produce from `İ`, the Kelvin sign, `ı` and `ſ`. */
const CASE_FUNCTIONS: ReadonlyMap<string, string> = new Map([
  ["lower", ""],
  ["upper", ""],
  ["unicode_lower", "ik"],
  ["unicode_upper", "is"],
]);

/** Returns the lowercase letters that a string may have where its record has a letter outside ASCII. */
const convertedLetters = (text: Expression): string =>
  text.kind === "call" ? (CASE_FUNCTIONS.get(text.function) ?? "") + text.arguments.map(convertedLetters).join("") : "";

/** Whether every gram of a string is a gram of the record. */
function isRecordText(text: Expression, isCovered: (field: string) => boolean, mayFoldCase = true): boolean {
  // A column without values so far may yet get another type.
  if (text.kind === "field") return text.type === "string" && text.holds !== "nothing" && isCovered(text.name);
  if (text.kind !== "call") return false;
  const foldsCase = mayFoldCase && CASE_FUNCTIONS.has(text.function);
  const isTransparent = foldsCase || text.function === "decode_escapes";
  return isTransparent && text.arguments.every((operand) => isRecordText(operand, isCovered, foldsCase));
}

/** Reduces needles to the parts that the index covers, without the letters in `gaps`. A needle without grams can be anywhere. */
function withGrams(needles: Needles, gaps: string): Clauses {
  const texts = needles?.map(({ bytes }) => {
    const runs =
      Buffer.from(bytes)
        .toString("latin1")
        .replace(/[a-z]/gi, (letter) => (gaps.includes(letter.toLowerCase()) ? " " : letter))
        .match(/[\w.@-]{4,}/g) ?? [];
    return runs.join(" ").toLowerCase();
  });
  return texts === undefined || texts.some((text) => gramBits(text).length === 0) ? [] : [texts];
}

/** Keeps the clause of each alternative whose shortest needle is the longest. */
function disjunction(alternatives: readonly Clauses[]): Clauses {
  const [first = []] = alternatives;
  if (alternatives.length === 1) return first;
  const strength = (clause: readonly string[]): number => Math.min(...clause.map(({ length }) => length));
  const chosen = alternatives.map((clauses) => clauses.toSorted((left, right) => strength(right) - strength(left))[0]);
  const needles = new Set(chosen.flatMap((clause) => clause ?? []));
  return chosen.includes(undefined) || needles.size === 0 || needles.size > MAX_NEEDLES ? [] : [[...needles]];
}
