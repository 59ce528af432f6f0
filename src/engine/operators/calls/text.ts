/** Compiles string functions. */

import type { Batch, Column } from "../../batches/batch.js";
import { ScratchBuffer } from "../../batches/scratch-buffer.js";
import { PlanError } from "../../errors/plan-error.js";
import { maskStep } from "../../formats/steps/mask-step.js";
import { TEMPLATE_GROWTH } from "../../functions/scalar/message-template.js";
import { hasCaseBeyondAscii } from "../../functions/scalar/text.js";
import { MAX_TEMPLATED_LENGTH } from "../../kernels/kernel-constants.js";
import { LIKE_ANY_CHARACTER, MATCH_MODE } from "../../kernels/layout.js";
import type { Expression } from "../../plan.js";
import { needlesOfLike } from "../../regex/needles.js";
import { literalText } from "../literals.js";
import { addColumn, argumentOf, type CallCompiler, type Compilation, textOf } from "./call-compiler.js";
import { compileMemoized, compileWithRest } from "./memoized.js";
import { candidates, END, joinColumns, repaired, sliceColumn, textKernel } from "./text-columns.js";

/** A LIKE pattern split at each `%`. */
interface LikeSegments {
  readonly segments: readonly Uint8Array[];
  readonly isAnchoredAtStart: boolean;
  readonly isAnchoredAtEnd: boolean;
  readonly hasUnderscore: boolean;
}

function parseLike(pattern: string): LikeSegments {
  const parts = pattern.split("%");
  const isAnchoredAtStart = parts[0] !== "" || parts.length === 1;
  const isAnchoredAtEnd = parts.at(-1) !== "" || parts.length === 1;
  const kept = parts.length === 1 ? parts : parts.filter((part) => part !== "");
  return {
    segments: kept.map((part) =>
      new TextEncoder().encode(part).map((byte) => (byte === 0x5f ? LIKE_ANY_CHARACTER : byte)),
    ),
    isAnchoredAtStart,
    isAnchoredAtEnd,
    hasUnderscore: pattern.includes("_"),
  };
}

/** The values of `LikePattern.ignoresCase` in assembly/like.ts. */
const CASE_MODES = { like: 0, ilike: 1, unicode_ilike: 2 } as const;

function storeLike(batch: Batch, pattern: LikeSegments, name: keyof typeof CASE_MODES): number {
  return batch.storeWords([
    batch.storeSpans(pattern.segments),
    pattern.segments.length,
    pattern.isAnchoredAtStart ? 1 : 0,
    pattern.isAnchoredAtEnd ? 1 : 0,
    CASE_MODES[name],
    name !== "like" || pattern.hasUnderscore ? 0 : 1,
  ]);
}

const like =
  (name: keyof typeof CASE_MODES): CallCompiler =>
  (compiler, call) => {
    const ignoresCase = name !== "like";
    const { batch } = compiler;
    if (argumentOf(call, 1).kind !== "literal") return compileMemoized(compiler, call);
    const source = literalText(argumentOf(call, 1), call.function);
    if (ignoresCase && hasCaseBeyondAscii(source)) {
      throw new PlanError(
        "unsupported-function",
        `ILIKE '${source}': case-insensitive matching supports only ASCII letters; use LIKE`,
      );
    }
    const parsed = parseLike(ignoresCase ? source.toLowerCase() : source);
    const pattern = storeLike(batch, parsed, name);
    // Without a prefilter, the kernel tries such a pattern at every byte.
    const isSlow = (ignoresCase || parsed.hasUnderscore) && !parsed.isAnchoredAtStart;
    const needles = isSlow ? needlesOfLike(source, name) : undefined;
    const text = candidates(compiler, compiler.compile(argumentOf(call, 0)), needles);
    return addColumn(compiler, "bool", (out, rows) => batch.kernels.call.likeStrings(text.vector, pattern, out, rows));
  };

const search =
  (mode: number): CallCompiler =>
  (compiler, call) => {
    const text = compiler.compile(argumentOf(call, 0));
    const needle = compiler.compile(argumentOf(call, 1));
    return addColumn(compiler, "bool", (out, rows) =>
      compiler.batch.kernels.call.findStrings(mode, text.vector, needle.vector, out, rows),
    );
  };

const folding =
  (firstLetter: string): CallCompiler =>
  (compiler, call) => {
    const { kernels } = compiler.batch;
    const text = compiler.compile(argumentOf(call, 0));
    const buffer = new ScratchBuffer(compiler.batch);
    return addColumn(compiler, "string", (out, rows) => {
      const target = buffer.take(Number(kernels.call.stringBytes(text.vector, rows)));
      kernels.call.foldCase(text.vector, firstLetter.charCodeAt(0), target, out, rows);
    });
  };

/** The kernel converts ASCII strings, and the others are memoized. */
const unicodeFolding =
  (firstLetter: string): CallCompiler =>
  (compiler, call) => {
    if (argumentOf(call, 0).kind === "literal") return compileMemoized(compiler, call);
    const { batch } = compiler;
    const { call: kernels } = batch.kernels;
    const text = compiler.compile(argumentOf(call, 0));
    const buffer = new ScratchBuffer(batch);
    return compileWithRest(compiler, call, (out, rest, rows) => {
      const target = buffer.take(Number(kernels.stringBytes(text.vector, rows)));
      return kernels.foldAsciiCase(text.vector, batch.live, firstLetter.charCodeAt(0), target, out, rest, rows);
    });
  };

/** Compiles `a || b`. */
const compileConcatenation: CallCompiler = (compiler, call) =>
  joinColumns(compiler, compiler.compile(argumentOf(call, 0)), compiler.compile(argumentOf(call, 1)));

/** Returns the concatenation of `prefix` and each part that is not NULL. */
function joinPresent(compiler: Compilation, prefix: string, parts: readonly Expression[]): Column {
  const { batch } = compiler;
  const pieces = parts.map((part) => {
    const text = repaired(compiler, compiler.compile(part));
    const piece = prefix === "" ? text : joinColumns(compiler, compiler.compile(textOf(prefix)), text);
    const empty = compiler.compile(textOf(""));
    return addColumn(compiler, "string", (out, rows) =>
      batch.kernels.call.coalesceWide(piece.vector, empty.vector, out, rows),
    );
  });
  return pieces.reduce((left, right) => joinColumns(compiler, left, right));
}

/** Each join copies the parts before it, so longer lists are memoized. */
const MAX_JOINED_PARTS = 8;

/** Compiles `concat_ws`, by putting the separator before every part and dropping the first one. */
const compileSeparated: CallCompiler = (compiler, call) => {
  const [separator, ...parts] = call.arguments;
  if (separator?.kind !== "literal" || separator.value === null || parts.length > MAX_JOINED_PARTS)
    return compileMemoized(compiler, call);
  const prefix = String(separator.value);
  return sliceColumn(compiler, joinPresent(compiler, prefix, parts), [...prefix].length, END);
};

const compilePattern: CallCompiler = (compiler, call) => {
  const out = compiler.batch.newColumn("string");
  compiler.addStep(maskStep(compiler.batch, compiler.compile(argumentOf(call, 0)), out));
  return out;
};

const compileTemplate: CallCompiler = (compiler, call) => {
  if (argumentOf(call, 0).kind === "literal") return compileMemoized(compiler, call);
  const { batch } = compiler;
  const { call: kernels } = batch.kernels;
  const text = compiler.compile(argumentOf(call, 0));
  const buffer = new ScratchBuffer(batch);
  return compileWithRest(compiler, call, (out, rest, rows) => {
    const bytes = Math.min(Number(kernels.stringBytes(text.vector, rows)), rows * MAX_TEMPLATED_LENGTH);
    return kernels.writeTemplates(text.vector, batch.live, buffer.take(bytes * TEMPLATE_GROWTH), out, rest, rows);
  });
};

export const TEXT: Readonly<Record<string, CallCompiler>> = {
  like: like("like"),
  ilike: like("ilike"),
  concat_ws: compileSeparated,
  contains: search(MATCH_MODE.contains),
  starts_with: search(MATCH_MODE.starts_with),
  ends_with: search(MATCH_MODE.ends_with),
  join: compileConcatenation,
  length: textKernel("measureStrings", "i64"),
  lower: folding("A"),
  message_template: compileTemplate,
  pattern_of: compilePattern,
  unicode_ilike: like("unicode_ilike"),
  unicode_lower: unicodeFolding("A"),
  unicode_upper: unicodeFolding("a"),
  upper: folding("a"),
};
