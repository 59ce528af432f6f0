/** Compiles `regexp_matches` (also written `~`), `regexp_extract` and `regexp_replace`. */

import { assert } from "../../../base/assert.js";
import { lazy } from "../../../base/lazy.js";
import type { Batch, Column } from "../../batches/batch.js";
import { ScratchBuffer } from "../../batches/scratch-buffer.js";
import type { Step } from "../../batches/step.js";
import { checkStringLength } from "../../errors/scalar-error.js";
import { VECTOR } from "../../kernels/layout.js";
import type { CallExpression } from "../../plan.js";
import { buildAutomaton, hasLongGap } from "../../regex/automaton.js";
import { buildBitNfa } from "../../regex/bit-nfa.js";
import { REPLACEMENT } from "../../regex/code-sets.js";
import {
  type CompiledPattern,
  compilePattern,
  matchesPattern,
  partsOfReplacement,
} from "../../regex/compiled-pattern.js";
import { needlesOfPattern } from "../../regex/needles.js";
import { compileProgram, type PatternProgram } from "../../regex/pattern-program.js";
import { requiredLiteral } from "../../regex/required-literal.js";
import { constantOf, literalText } from "../literals.js";
import { addColumn, argumentOf, type CallCompiler, type Compilation } from "./call-compiler.js";
import { LazyDfa } from "./lazy-dfa.js";
import { compileMemoized } from "./memoized.js";
import { storeSearch } from "./pattern-search.js";
import { storeBitNfa, storeDfa } from "./stored-patterns.js";
import { candidates, liveOnly, repaired, textAt } from "./text-columns.js";

const MIN_LITERAL_LENGTH = 3;

/** Uses a DFA, which is built in advance if it is small enough. */
function compileMatch(compiler: Compilation, call: CallExpression): Column {
  const pattern = literalText(argumentOf(call, 1), "regexp_matches");
  const { node, program } = compilePattern(pattern);
  const { batch } = compiler;
  const input = compiler.compile(argumentOf(call, 0));
  const automaton = hasLongGap(node) ? undefined : buildAutomaton(program);
  if (automaton === undefined) return compileLazyMatch(compiler, call, pattern, input);
  const literal = requiredLiteral(node);
  const stored = storeDfa(batch, automaton, literal);
  // The kernel searches for a literal itself.
  const needles = (literal?.text.length ?? 0) < MIN_LITERAL_LENGTH ? needlesOfPattern(node) : undefined;
  const text = candidates(compiler, input, needles);
  const out = batch.newColumn("bool");
  compiler.addStep((rows) => batch.kernels.call.matchDfa(text.vector, stored, out.vector, rows));
  if (matchesInvalidUtf8(program)) compiler.addStep(invalidUtf8Step(batch, pattern, text, out));
  return out;
}

/** Builds the DFA as the texts need it. If it outgrows its table, the steps of {@link compileWithoutDfa} take over. */
function compileLazyMatch(compiler: Compilation, call: CallExpression, pattern: string, input: Column): Column {
  const { batch } = compiler;
  const compiled = compilePattern(pattern);
  const dfa = LazyDfa.of(batch, compiled.program);
  const found = candidates(compiler, liveOnly(compiler, input), needlesOfPattern(compiled.node));
  const text = matchesInvalidUtf8(compiled.program) ? repaired(compiler, found) : found;
  const out = batch.newColumn("bool");
  const fallback = lazy((): readonly Step[] => {
    const inner = compiler.nested?.();
    assert(inner !== undefined, "a pattern is compiled by an expression compiler");
    const matches = compileWithoutDfa(inner, call, compiled, text);
    return [...inner.takeSteps(), (rows) => copyBooleans(batch, matches, out, rows)];
  });
  compiler.addStep((rows, failures) => {
    if (!dfa.match(text, out, rows)) for (const step of fallback()) step(rows, failures);
  });
  return out;
}

/** Uses a bit-parallel NFA if it is small enough, then a search with a tagged DFA, and finally memoized evaluation. */
function compileWithoutDfa(
  compiler: Compilation,
  call: CallExpression,
  compiled: CompiledPattern,
  text: Column,
): Column {
  const { batch } = compiler;
  const { node, groups } = compiled;
  const nfa = buildBitNfa(compileProgram(node, groups, "point"));
  if (nfa === undefined) return compileSearch(compiler, compiled, text) ?? compileMemoized(compiler, call, [text]);
  const stored = storeBitNfa(batch, nfa, requiredLiteral(node));
  return addColumn(compiler, "bool", (out, rows) => batch.kernels.call.matchBitNfa(text.vector, stored, out, rows));
}

function copyBooleans({ kernels: { memory } }: Batch, source: Column, target: Column, rows: number): void {
  for (const field of [VECTOR.values, VECTOR.nulls]) {
    const start = memory.view.getUint32(source.vector + field, true);
    memory.bytes.copyWithin(memory.view.getUint32(target.vector + field, true), start, start + rows);
  }
}

const REPLACEMENT_BYTES = new TextEncoder().encode(String.fromCodePoint(REPLACEMENT));

/** Whether invalid UTF-8 can affect the match, either as U+FFFD or as a non-word character. */
const matchesInvalidUtf8 = ({ instructions }: PatternProgram): boolean =>
  instructions.some((entry) => entry.kind === "assert" && entry.assertion.endsWith("border")) ||
  REPLACEMENT_BYTES.every((byte) =>
    instructions.some((entry) => entry.kind === "byte" && byte >= entry.range[0] && byte <= entry.range[1]),
  );

/** Rechecks unmatched strings with invalid UTF-8 in JavaScript, because the DFA handles only valid UTF-8. */
function invalidUtf8Step(batch: Batch, pattern: string, text: Column, out: Column): Step {
  const list = batch.newList();
  return (rows) => {
    const { call, memory } = batch.kernels;
    const count = call.listIllFormed(text.vector, out.vector, rows, list);
    const { view, bytes } = memory;
    const matches = view.getUint32(out.vector + VECTOR.values, true);
    for (let index = 0; index < count; index += 1) {
      const row = view.getUint32(list + index * 4, true);
      bytes[matches + row] = matchesPattern(textAt(memory, text, row), pattern) ? 1 : 0;
    }
  };
}

/** Extracts a group or, without one, tests for a match. Returns undefined if the tagged DFA would be too large. */
function compileSearch(
  compiler: Compilation,
  pattern: CompiledPattern,
  input: Column,
  group?: number,
): Column | undefined {
  const { batch } = compiler;
  const search = storeSearch(batch, pattern, group === undefined ? [] : [group]);
  if (search === undefined) return undefined;
  const live = liveOnly(compiler, input);
  const text = matchesInvalidUtf8(pattern.program) ? repaired(compiler, live) : live;
  const kernel = group === undefined ? batch.kernels.call.findMatches : batch.kernels.call.extractGroups;
  return addColumn(compiler, group === undefined ? "bool" : "string", (out, rows) =>
    kernel(text.vector, search.address, search.checkpoints(text, rows), out, rows),
  );
}

/** Compiles `regexp_extract(text, pattern, group)`. */
function compileExtract(compiler: Compilation, call: CallExpression): Column {
  const [, source, group] = call.arguments;
  const [written, number] = [constantOf(source), group === undefined ? "0" : constantOf(group)];
  if (written === undefined || number === undefined) return compileMemoized(compiler, call);
  const pattern = compilePattern(written);
  const text = compiler.compile(argumentOf(call, 0));
  return compileSearch(compiler, pattern, text, Number(number)) ?? compileMemoized(compiler, call, [text]);
}

const PART_GROUP = 0xffffffff;
/** Initial size of the output buffer, which doubles until the batch fits. */
const INITIAL_BUFFER_BYTES = 256 * 1024;
/** The kernel reserves space for a match at every byte, so the buffer may exceed the limit on strings by this factor. */
const MAX_OVERESTIMATE = 8;

/** Compiles `regexp_replace(text, pattern, replacement, options)`. */
function compileReplacement(compiler: Compilation, call: CallExpression): Column {
  const [pattern, replacement, options = ""] = call.arguments.slice(1).map(constantOf);
  if (pattern === undefined || replacement === undefined || options === undefined) {
    return compileMemoized(compiler, call);
  }
  const { batch } = compiler;
  const parts = partsOfReplacement(replacement);
  const groups = [...new Set([0, ...parts.filter((part) => typeof part === "number")])];
  const search = storeSearch(batch, compilePattern(pattern), groups);
  if (search === undefined) return compileMemoized(compiler, call);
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
    options.includes("g") ? 1 : 0,
  ]);
  const text = repaired(compiler, liveOnly(compiler, compiler.compile(argumentOf(call, 0))));
  const out = batch.newColumn("string");
  const buffer = new ScratchBuffer(batch);
  let bufferBytes = INITIAL_BUFFER_BYTES;
  const { replaceMatches } = batch.kernels.call;
  const isDone = (rows: number): boolean => {
    const target = buffer.take(bufferBytes);
    const input = [text.vector, search.address, search.checkpoints(text, rows), stored] as const;
    return replaceMatches(...input, target, target + bufferBytes, out.vector, rows) === rows;
  };
  compiler.addStep((rows) => {
    while (!isDone(rows)) {
      bufferBytes *= 2;
      checkStringLength("regexp_replace", bufferBytes / MAX_OVERESTIMATE, rows);
    }
    checkStringLength("regexp_replace", Number(batch.kernels.call.stringBytes(out.vector, rows)), rows);
  });
  return out;
}

export const PATTERNS: Readonly<Record<string, CallCompiler>> = {
  regexp_matches: compileMatch,
  regexp_extract: compileExtract,
  regexp_replace: compileReplacement,
};
