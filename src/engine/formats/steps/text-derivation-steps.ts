/** Compiles fields that are normalized forms of other fields to kernel calls. */

import { unreachable } from "../../../base/assert.js";
import type { Step } from "../../batches/step.js";
import { TOKEN_KIND } from "../../kernels/kernel-constants.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { compileLinePattern } from "../../regex/line-pattern.js";
import { asciiLowerCase } from "../model/latin1.js";
import { FIELD_SYNTAXES, type TextDerivation } from "../model/text-derivation.js";
import { actorStep } from "./actor-step.js";
import { conversionStep } from "./conversion-step.js";
import type { Derived, FieldContext } from "./field-context.js";
import { storeTokenPattern } from "./pattern-step.js";
import { storeNeedles } from "./stored-needles.js";

/** A list such as `-, -` has no values. */
const NOT_ONLY_DASHES = /^[-,: ]*[^-,: ]/;

export function textDerivationStep(context: FieldContext, derivation: TextDerivation): Step {
  const { batch } = context;
  const { call } = batch.kernels;
  const source = context.columnOf(derivation.from);
  const from = source.vector;
  switch (derivation.kind) {
    case "same":
      context.columns.set(derivation.field, source);
      return () => undefined;
    case "either": {
      const other = context.columnOf(derivation.other).vector;
      const out = context.newColumn(derivation.field, source.type).vector;
      return (rows) => call.coalesceWide(from, other, out, rows);
    }
    case "address": {
      const out = context.newColumn(derivation.field, "string").vector;
      return (rows) => call.firstAddresses(from, out, rows);
    }
    case "without-port":
      context.columns.set(derivation.field, source);
      return (rows) => call.stripPorts(from, rows);
    case "local-path": {
      const out = context.newColumn(derivation.field, "string").vector;
      return (rows) => call.localPaths(from, out, rows);
    }
    case "blanks": {
      const out = context.newColumn(derivation.field, "string").vector;
      const buffer = context.newBuffer();
      const hasPlus = derivation.plus ? 1 : 0;
      return (rows) => call.decodeSpaces(from, hasPlus, buffer.take(Number(call.stringBytes(from, rows))), out, rows);
    }
    case "match":
      return matchStep(context, derivation);
    case "continued":
      context.columns.set(derivation.field, source);
      return (rows) => call.extendToRecords(batch.lines, batch.records, batch.live, rows, from);
    case "joined-text":
      context.columns.set(derivation.field, source);
      return (rows) => call.takeJoinedTexts(batch.records, batch.joinedTexts, batch.live, from, rows);
    case "client":
    case "user":
      return actorStep(context, derivation);
    case "embedded":
      return embeddedStep(context, derivation);
    case "unescape": {
      const out = context.newColumn(derivation.field, "string");
      const kinds = context.allocateKinds();
      const convert = conversionStep(context, { tokens: source, kinds, isCsv: false }, { type: "string" }, out);
      return (rows) => {
        call.markKind(from, TOKEN_KIND.escaped, kinds, rows);
        convert(rows, 0);
      };
    }
    case "date-time": {
      const clock = context.columnOf(derivation.clock).vector;
      const out = context.newColumn(derivation.field, "timestamp").vector;
      const countMalformed = context.dropped.watch([derivation.field], () => [
        { tokens: source, kinds: 0, cause: "type" },
      ]);
      return (rows, failures) => countMalformed(call.joinTimes(from, clock, batch.live, out, rows), failures);
    }
    case "total": {
      const out = context.newColumn(derivation.field, derivation.type).vector;
      const isInteger = derivation.type === "i64" ? 1 : 0;
      const countMalformed = context.dropped.watch([derivation.field], () => [
        { tokens: source, kinds: 0, cause: "type", start: NOT_ONLY_DASHES },
      ]);
      return (rows, failures) => countMalformed(call.sumLists(from, isInteger, batch.live, out, rows), failures);
    }
    case "labelled": {
      const out = context.newColumn(derivation.field, "string").vector;
      const label = batch.storeSpans([new TextEncoder().encode(derivation.label)]);
      return (rows) => call.takeLabeled(from, label, out, rows);
    }
    case "positive": {
      const out = context.newColumn(derivation.field, "i64").vector;
      return (rows) => call.keepPositive(from, out, rows);
    }
    default:
      return unreachable(derivation);
  }
}

/** Shorter needles are in most texts. */
const MIN_NEEDLE_BYTES = 4;

/** Most texts lack the key that a pattern looks for, and a search for it is many times faster than the automaton. */
function matchStep(context: FieldContext, { from, pattern, field }: Derived<"match">): Step {
  const { batch } = context;
  const { call } = batch.kernels;
  const text = context.columnOf(from).vector;
  const out = context.newColumn(field, "string").vector;
  const table = storeTokenPattern(batch, pattern);
  const { needles } = compileLinePattern(pattern);
  if (needles?.length !== 1 || needles.some(({ bytes }) => bytes.length < MIN_NEEDLE_BYTES))
    return (rows) => call.matchTokens(text, table, out, rows);
  const stored = storeNeedles(batch, needles);
  return (rows) => {
    call.keepCandidates(text, stored, out, rows);
    call.matchTokens(out, table, out, rows);
  };
}

/** Of the outcomes of `keepOutcomes` in assembly/dropped-values.ts, NULL. */
const IS_NULL = 4;

/** Returns a function that computes a mask of the live rows in which a field is NULL. */
function rowsWithout(context: FieldContext, field: string): (rows: number) => Address {
  const { live, kernels } = context.batch;
  const { vector } = context.columnOf(field);
  const mask = kernels.memory.allocate(context.batch.capacity).address;
  return (rows) => {
    kernels.call.copyMemory(mask, live, rows);
    kernels.call.keepOutcomes(vector, IS_NULL, mask, rows);
    return mask;
  };
}

function embeddedStep(
  context: FieldContext,
  { from, key, field, syntax = "pairs", unless, inAllLines = false }: Derived<"embedded">,
): Step {
  const { batch } = context;
  const text = context.columnOf(from).vector;
  const name = batch.storeSpans([new TextEncoder().encode(asciiLowerCase(key))]);
  const kinds = context.allocateKinds();
  const out = context.newColumn(field, "string");
  const decode = conversionStep(context, { tokens: out, kinds, isCsv: false }, { type: "string" }, out);
  const { call } = batch.kernels;
  const buffer = context.newBuffer();
  const searchedRows = unless === undefined ? () => batch.live : rowsWithout(context, unless);
  return (rows) => {
    const encodedBytes = call.findEmbeddedFields(
      text,
      name,
      searchedRows(rows),
      out.vector,
      kinds,
      rows,
      FIELD_SYNTAXES.indexOf(syntax),
      Number(inAllLines),
    );
    if (encodedBytes > 0) call.decodeFieldValues(out.vector, kinds, buffer.take(encodedBytes), rows);
    decode(rows, 0);
  };
}
