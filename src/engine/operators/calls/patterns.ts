/** `regexp_matches(text, pattern literal)`, which `~` is too. */

import { checkStringLength } from "../../functions/scalar-error.js";
import { BATCH_ROWS, VECTOR } from "../../kernels/layout.js";
import type { CallExpression } from "../../plan.js";
import { buildAutomaton } from "../../regex/automaton.js";
import { REPLACEMENT } from "../../regex/code-sets.js";
import { compilePattern, matchesPattern, partsOfReplacement } from "../../regex/compiled-pattern.js";
import { compileProgram, type PatternProgram } from "../../regex/pattern-program.js";
import { buildPositions } from "../../regex/positions.js";
import { beginningOf, requiredLiteral } from "../../regex/required-literal.js";
import { buildTaggedAutomaton, readsFarPastMatches } from "../../regex/tagged-automaton.js";
import type { Batch, Column } from "../batch.js";
import { literalText } from "../literals.js";
import type { Step } from "../step.js";
import { storeTaggedTable } from "../tagged-table.js";
import { BatchRoom } from "./batch-room.js";
import { argumentOf, type CallCompiler, type Compilation } from "./call-compiler.js";
import { compileRemembered } from "./remembered.js";
import { storeAutomaton, storePositions } from "./stored-patterns.js";
import { repaired } from "./text-columns.js";

/** By a table of states; where that would be too large by positions, and without a kernel where there are too many of those. */
function compileMatch(compiler: Compilation, call: CallExpression): Column {
  const pattern = literalText(argumentOf(call, 1), "regexp_matches");
  const { node, groups, program } = compilePattern(pattern);
  const literal = requiredLiteral(node);
  const { batch } = compiler;
  const { matchPattern, matchPositions } = batch.kernels.call;
  const automaton = buildAutomaton(program);
  if (automaton !== undefined) {
    const stored = storeAutomaton(batch, automaton, literal);
    const text = compiler.compile(argumentOf(call, 0));
    const out = batch.newColumn("bool");
    compiler.addStep((rows) => matchPattern(text.vector, stored, out.vector, rows));
    if (seesIllFormed(program)) compiler.addStep(illFormedStep(batch, pattern, text, out));
    return out;
  }
  const positions = buildPositions(compileProgram(node, groups, "point"));
  if (positions === undefined) return compileRemembered(compiler, call);
  const stored = storePositions(batch, positions, literal);
  const text = compiler.compile(argumentOf(call, 0));
  const out = batch.newColumn("bool");
  compiler.addStep((rows) => matchPositions(text.vector, stored, out.vector, rows));
  return out;
}

const REPLACEMENT_BYTES = new TextEncoder().encode(String.fromCodePoint(REPLACEMENT));

/** Whether the pattern may match what is no UTF-8: as U+FFFD, or as no part of a word. */
const seesIllFormed = ({ instructions }: PatternProgram): boolean =>
  instructions.some((entry) => entry.kind === "assert" && entry.assertion.endsWith("border")) ||
  REPLACEMENT_BYTES.every((byte) =>
    instructions.some((entry) => entry.kind === "byte" && byte >= entry.range[0] && byte <= entry.range[1]),
  );

/** Looks again at texts without a match that are no UTF-8: a table of states knows UTF-8 only. */
function illFormedStep(batch: Batch, pattern: string, text: Column, out: Column): Step {
  const list = batch.storeWords(Array.from({ length: BATCH_ROWS }, () => 0));
  return (rows) => {
    const { call, memory } = batch.kernels;
    const count = call.listIllFormed(text.vector, out.vector, rows, list);
    const { view, texts, bytes } = memory;
    const [values, stride] = [VECTOR.values, VECTOR.stride].map((field) => view.getUint32(text.vector + field, true));
    const matches = view.getUint32(out.vector + VECTOR.values, true);
    for (let index = 0; index < count; index += 1) {
      const row = view.getUint32(list + index * 4, true);
      const span = (values ?? 0) + row * (stride ?? 0);
      const start = view.getUint32(span, true);
      const decoded = texts.toString("utf8", start, start + view.getUint32(span + 4, true));
      bytes[matches + row] = matchesPattern(decoded, pattern) ? 1 : 0;
    }
  };
}

/**
 * `regexp_extract(text, pattern, group)`: the table that finds groups begins at the start of the text, so any bytes may come
 * before the match, as few as there can be.
 */
function compileExtract(compiler: Compilation, call: CallExpression): Column {
  const [, written, group] = call.arguments;
  if (written?.kind !== "literal" || written.value === null) return compileRemembered(compiler, call);
  if (group !== undefined && (group.kind !== "literal" || group.value === null))
    return compileRemembered(compiler, call);
  const pattern = literalText(written, call.function);
  const { node, program } = compilePattern(pattern);
  const automaton = buildTaggedAutomaton(behindAnything(program));
  if (automaton === undefined) return compileRemembered(compiler, call);
  const { batch } = compiler;
  const index = Number(group?.value ?? 0);
  const table = storeTaggedTable(batch, automaton, [index], [], beginningOf(node));
  const whole = compiler.compile(argumentOf(call, 0));
  const text = seesIllFormed(program) ? repaired(compiler, whole) : whole;
  const out = batch.newColumn("string");
  compiler.addStep((rows) => batch.kernels.call.extractGroups(text.vector, table, out.vector, rows));
  return out;
}

const PART_GROUP = 0xffffffff;
/** Room for the strings of a batch that is doubled until it does. */
const FIRST_ROOM_BYTES = 256 * 1024;
/** The kernel reserves space for a match at every byte, so the buffer may exceed the limit on strings by this factor. */
const MAX_OVERESTIMATE = 8;

/** `regexp_replace(text, pattern, replacement, options)`. */
function compileReplacement(compiler: Compilation, call: CallExpression): Column {
  const [pattern, replacement, options = ""] = call.arguments.slice(1).map((argument) => {
    return argument.kind === "literal" && argument.value !== null ? String(argument.value) : undefined;
  });
  if (pattern === undefined || replacement === undefined || options === undefined) {
    return compileRemembered(compiler, call);
  }
  const { node, program } = compilePattern(pattern);
  const isGlobal = options.includes("g");
  // Behind a match the table begins anew, and takes that place for the start of the text.
  const seesPlace = program.instructions.some((entry) => entry.kind === "assert" && entry.assertion !== "text-end");
  const automaton = isGlobal && seesPlace ? undefined : buildTaggedAutomaton(behindAnything(program));
  if (automaton === undefined || (isGlobal && readsFarPastMatches(automaton))) return compileRemembered(compiler, call);
  const { batch } = compiler;
  const parts = partsOfReplacement(replacement);
  const groups = [...new Set([0, ...parts.filter((part) => typeof part === "number")])];
  const texts = parts.map((part) => (typeof part === "number" ? undefined : new TextEncoder().encode(part)));
  const stored = batch.storeWords([
    batch.storeWords(
      parts.flatMap((part, index) => {
        const text = texts[index];
        return text === undefined ? [groups.indexOf(Number(part)), PART_GROUP] : [batch.storeBytes(text), text.length];
      }),
    ),
    parts.length,
    texts.reduce((total, text) => total + (text?.length ?? 0), 0),
    texts.filter((text) => text === undefined).length,
    isGlobal ? 1 : 0,
  ]);
  const table = storeTaggedTable(batch, automaton, groups, [], beginningOf(node));
  const text = repaired(compiler, compiler.compile(argumentOf(call, 0)));
  const out = batch.newColumn("string");
  const room = new BatchRoom(batch);
  let roomBytes = FIRST_ROOM_BYTES;
  const { replaceMatches } = batch.kernels.call;
  const isDone = (rows: number): boolean => {
    const target = room.take(roomBytes);
    return replaceMatches(text.vector, table, stored, target, target + roomBytes, out.vector, rows) === rows;
  };
  compiler.addStep((rows) => {
    while (!isDone(rows)) {
      roomBytes *= 2;
      checkStringLength("regexp_replace", roomBytes / MAX_OVERESTIMATE);
    }
    checkStringLength("regexp_replace", Number(batch.kernels.call.stringBytes(out.vector, rows)));
  });
  return out;
}

function behindAnything({ instructions, start, slots }: PatternProgram): PatternProgram {
  const fork = instructions.length;
  const any = { kind: "byte", range: [0, 0xff], next: fork } as const;
  return { instructions: [...instructions, { kind: "fork", targets: [start, fork + 1] }, any], start: fork, slots };
}

export const PATTERNS: Readonly<Record<string, CallCompiler>> = {
  regexp_matches: compileMatch,
  regexp_extract: compileExtract,
  regexp_replace: compileReplacement,
};
