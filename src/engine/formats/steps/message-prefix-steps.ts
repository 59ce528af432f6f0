/** Compiles the operations for fields that precede a log message to kernel calls. */

import { unreachable } from "../../../base/assert.js";
import type { Batch } from "../../batches/batch.js";
import type { Step } from "../../batches/step.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { layoutArguments } from "../../time/time-layouts.js";
import { CLEAR_LEVELS, COMMON_LEVELS, DETAILS, LEVEL_NAMES } from "../model/levels.js";
import { LEVEL_SEARCHES, type MessageDerivation } from "../model/message-derivations.js";
import type { WordOperation } from "../model/word-operations.js";
import { asciiCodes, type FieldContext, type Take } from "./field-context.js";

/** `isOptional` is the kernels' flag: 1 for operations after the required prefix, and otherwise 0. */
export function messagePrefixStep(context: FieldContext, operation: WordOperation, isOptional: number): Take {
  const { batch } = context;
  const { lines } = batch;
  const { call } = batch.kernels;
  const out = context.outOf(operation.field, "string");
  switch (operation.kind) {
    case "level": {
      const names = levelSpans(batch);
      return (rows) => call.takeLevel(lines, rows, names, LEVEL_NAMES.length, isOptional, out);
    }
    case "bracketed": {
      const { mayLack = false, follower } = operation;
      const [byte = 0] = follower === undefined ? [] : asciiCodes(follower);
      return (rows) => call.takeBracketed(lines, rows, mayLack ? 1 : 0, byte, isOptional, out);
    }
    case "host":
      return (rows) => call.takeHost(lines, rows, isOptional, out);
    case "program":
      return (rows) => call.takeProgram(lines, rows, isOptional, out);
    default:
      return unreachable(operation);
  }
}

const LETTERS = 128;

export function messageStep(context: FieldContext, derivation: MessageDerivation): Step {
  const { batch } = context;
  const { call } = batch.kernels;
  const from = context.columnOf(derivation.from).vector;
  const out = context.newColumn(derivation.field, "string").vector;
  if (derivation.kind !== "named") {
    const counts = [COMMON_LEVELS.length, CLEAR_LEVELS.length, LEVEL_NAMES.length - DETAILS.length, LEVEL_NAMES.length];
    const search = batch.storeWords([
      levelSpans(batch),
      ...counts,
      LEVEL_SEARCHES.indexOf(derivation.search ?? "marked"),
    ]);
    if (derivation.kind === "level-within") return (rows) => call.findLevels(from, search, out, rows);
    const { layout = "iso", reach = 0 } = derivation.time ?? {};
    const { code, parameter } = layoutArguments(batch, layout);
    return (rows) => call.skipHeaders(from, search, code, parameter, reach, out, rows);
  }
  const names = Array.from({ length: LETTERS }, (_, code) => derivation.names[String.fromCharCode(code)] ?? "");
  const spans = batch.storeSpans(names.map((name) => encoder.encode(name)));
  return (rows) => call.expandLetters(from, spans, out, rows);
}

const encoder = new TextEncoder();

const levelSpans = (batch: Batch): Address => batch.storeSpans(LEVEL_NAMES.map((name) => encoder.encode(name)));
