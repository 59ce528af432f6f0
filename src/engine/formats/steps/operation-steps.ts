/** Compiles the operations of a field program to kernel calls. */

import { assert } from "../../../base/assert.js";
import type { OperationSteps, Step } from "../../batches/step.js";
import type { Address } from "../../kernels/kernel-exports.js";
import type { ValueType } from "../../plan.js";
import { layoutArguments } from "../../time/time-layouts.js";
import { asciiCodes, type FieldContext, type Operation, type Take, wordOf } from "./field-context.js";
import {
  type AccessLine,
  type FusedDelimited,
  type FusedOperation,
  MAX_FUSED_FIELDS,
  type Suffixed,
} from "./fused-operations.js";
import { messagePrefixStep } from "./message-prefix-steps.js";
import { optionalQuotesStep } from "./optional-quotes-step.js";
import { matchStep, patternStep } from "./pattern-step.js";
import { recordSteps } from "./record-steps.js";
import { ScanError } from "./scan-error.js";

/** `typeOf` supplies the type of a field whose operation does not determine it. */
export function operationSteps(
  context: FieldContext,
  operation: FusedOperation,
  typeOf: (field: string) => ValueType,
  isOptional: boolean,
): OperationSteps {
  if (operation.kind === "json" || operation.kind === "logfmt" || operation.kind === "csv") {
    assert(!isOptional, "record operations are never optional");
    return recordSteps(context, operation);
  }
  if (operation.kind === "access-head") return { take: accessHeadStep(context, operation), late: [] };
  if (operation.kind === "pattern") return { take: patternStep(context, operation), late: [] };
  return { take: takeStep(context, operation, typeOf, isOptional), late: [] };
}

/** Ignores the empty lines of a batch. */
export function emptyStep({ batch, ignored: passed }: FieldContext): Step {
  return (rows) => batch.kernels.call.ignoreEmptyLines(batch.lines, rows, passed);
}

type PlainOperation = Exclude<FusedOperation, { kind: "json" | "logfmt" | "csv" | "access-head" | "pattern" }>;

function takeStep(
  context: FieldContext,
  operation: PlainOperation,
  typeOf: (field: string) => ValueType,
  isOptional: boolean,
): Take {
  const { call } = context.batch.kernels;
  const { lines } = context.batch;
  const optional = isOptional ? 1 : 0;
  switch (operation.kind) {
    case "until":
      return untilStep(context, operation, isOptional);
    case "delimited":
      return delimitedStep(context, operation);
    case "suffixed":
      return suffixedStep(context, operation, isOptional);
    case "access-line":
      return accessLineStep(context, operation, typeOf);
    case "value":
    case "bare-request":
      return optionalQuotesStep(context, operation, optional);
    case "until-any": {
      const out = context.outOf(operation.field, "string");
      const [first = 0, ...rest] = asciiCodes(operation.delimiters);
      const delimiters = [0, 1, 2, 3].map((index) => (index === 0 ? first : (rest[index - 1] ?? first)));
      const word = delimiters.reduceRight((sum, code) => sum * 256 + code, 0);
      return (rows) => call.takeUntilAny(lines, rows, word, optional, out);
    }
    case "list": {
      const out = context.outOf(operation.field, "string");
      return (rows) => call.takeList(lines, rows, optional, out);
    }
    case "between": {
      const out = context.outOf(operation.field, "string");
      const { open, close } = operation;
      const [openWord, closeWord] = [wordOf(open), wordOf(close)];
      return (rows) => call.takeBetween(lines, rows, openWord, open.length, closeWord, close.length, out);
    }
    case "rest": {
      const out = context.outOf(operation.field, "string");
      return (rows) => call.takeRest(lines, rows, optional, out);
    }
    case "spaces":
      return (rows) => call.skipSpaces(lines, rows);
    case "skip": {
      const { length } = operation.text;
      const word = wordOf(operation.text);
      return (rows) => call.skipText(lines, rows, word, length);
    }
    case "literal": {
      const { length } = operation.text;
      const word = wordOf(operation.text);
      return (rows) => call.takeLiteral(lines, rows, word, length, optional);
    }
    case "time": {
      const out = context.outOf(operation.field, "timestamp");
      const { code, parameter } = layoutArguments(context.batch, operation.layout);
      const acceptsDash = Number(operation.rejectsDash !== true);
      return (rows) => call.takeTime(lines, rows, code, parameter, acceptsDash, optional, out);
    }
    case "integer": {
      assert(!isOptional, "an optional integer is parsed as a token and then converted");
      const out = context.outOf(operation.field, "i64");
      const [delimiter = 0] = asciiCodes(operation.delimiter);
      return (rows) => call.takeInteger(lines, rows, delimiter, operation.mayEnd ? 1 : 0, out);
    }
    case "structured-data": {
      const out = context.outOf(operation.field, "string");
      return (rows) => call.takeStructuredData(lines, rows, optional, out);
    }
    case "match":
      return matchStep(context, operation, optional);
    case "not":
    case "header":
      return ignoreStep(context, operation);
    case "same-directive":
      return directiveStep(context, operation);
    case "enter":
      return enterStep(context, operation);
    case "joined":
      return joinedStep(context);
    default:
      return messagePrefixStep(context, operation, optional);
  }
}

function enterStep(context: FieldContext, { field, keepsEmpty = false }: Operation<"enter">): Take {
  const { lines, kernels } = context.batch;
  const { vector } = context.columnOf(field);
  return (rows) => {
    kernels.call.enterStrings(lines, rows, vector);
    if (!keepsEmpty) kernels.call.ignoreEmptyLines(lines, rows, context.ignored);
    return 0;
  };
}

function joinedStep({ batch, ignored: passed }: FieldContext): Take {
  const { kernels, lines, records, joinedTexts } = batch;
  return (rows) => {
    kernels.call.enterJoined(lines, records, joinedTexts, rows);
    kernels.call.ignoreEmptyLines(lines, rows, passed);
    return 0;
  };
}

/** Ignores comment or header lines. They do not count as unparsed. */
function ignoreStep(context: FieldContext, operation: Operation<"not" | "header">): Take {
  const { kernels, lines } = context.batch;
  const { call } = kernels;
  const word = operation.kind === "not" ? wordOf(operation.text) : 0n;
  const text = operation.kind === "header" ? context.batch.storeSpans([encoder.encode(operation.text)]) : 0;
  return (rows) => {
    if (operation.kind === "not") call.ignoreCommentLines(lines, rows, word, operation.text.length, context.ignored);
    else call.ignoreMatchingLines(lines, rows, text, context.ignored);
    return 0;
  };
}

function untilStep(context: FieldContext, operation: Operation<"until">, isOptional: boolean): Take {
  const { call } = context.batch.kernels;
  const { lines } = context.batch;
  const out = context.outOf(operation.field, "string");
  const mayEnd = operation.mayEnd === true;
  const { length } = operation.delimiter;
  const word = wordOf(operation.delimiter);
  return (rows) => call.takeUntilText(lines, rows, word, length, mayEnd ? 1 : 0, isOptional ? 1 : 0, out);
}

function delimitedStep(context: FieldContext, { fields, first, second }: FusedDelimited): Take {
  const { call } = context.batch.kernels;
  const { lines } = context.batch;
  const [field = null] = fields;
  if (fields.length === 1) return untilStep(context, { kind: "until", delimiter: first + second, field }, false);
  const outs = context.batch.storeWords(fieldColumns(context, fields));
  const [firstCode = 0] = asciiCodes(first);
  const [secondCode = 0] = second === "" ? [] : asciiCodes(second);
  return (rows) => call.takeDelimited(lines, rows, firstCode, secondCode, fields.length, outs);
}

function accessLineStep(
  context: FieldContext,
  { host, fields, time, request, status, bytes }: AccessLine,
  typeOf: (field: string) => ValueType,
): Take {
  const { call } = context.batch.kernels;
  const { lines } = context.batch;
  const access = context.batch.storeWords([
    ...fieldColumns(context, fields),
    context.outOf(time, "timestamp"),
    context.outOf(request, "string"),
    context.outOf(status, typeOf(status)),
    context.outOf(bytes, typeOf(bytes)),
    context.outOf(host ?? null, "string"),
    host === undefined ? 0 : 1,
  ]);
  return (rows) => call.takeAccessLines(lines, rows, access);
}

/** In a scan, the head is always fused into an `access-line`. */
function accessHeadStep(context: FieldContext, { host, client, user }: Operation<"access-head">): Take {
  const { kernels, lines } = context.batch;
  const laterFields = [0, 0, 0, 0];
  const access = context.batch.storeWords([
    ...fieldColumns(context, [client, null, user]),
    ...laterFields,
    context.outOf(host, "string"),
    1,
  ]);
  return (rows) => kernels.call.takeAccessHeads(lines, rows, access);
}

/** Returns the output column of each field, or 0 if it is not needed, padded with zeros to {@link MAX_FUSED_FIELDS}. */
function fieldColumns(context: FieldContext, fields: readonly (string | null)[]): readonly Address[] {
  const columns = fields.map((field) => context.outOf(field, "string"));
  return [...columns, ...new Array<Address>(MAX_FUSED_FIELDS - columns.length).fill(0)];
}

function suffixedStep(context: FieldContext, { operation, suffix }: Suffixed, isOptional: boolean): Take {
  const { call } = context.batch.kernels;
  const { lines } = context.batch;
  const word = suffix === "" ? 0n : wordOf(suffix);
  if (operation.kind === "clf-time") {
    assert(!isOptional, "an optional timestamp uses the generic time operation");
    const out = context.outOf(operation.field, "timestamp");
    return (rows) => call.takeClfTime(lines, rows, word, suffix.length, out);
  }
  const optional = isOptional ? 1 : 0;
  const out = context.outOf(operation.field, "string");
  return (rows) => call.takeQuoted(lines, rows, word, suffix.length, optional, out);
}

function directiveStep(context: FieldContext, { prefix, whole }: Operation<"same-directive">): Take {
  const { call } = context.batch.kernels;
  const { lines } = context.batch;
  const spans = context.batch.storeSpans([prefix, whole].map((text) => Buffer.from(text, "latin1")));
  return (rows) => {
    if (call.countChangedDirectives(lines, rows, spans, spans + 8) > 0) {
      throw new ScanError(
        "fields-changed",
        `A "${prefix}" line changes the fields, which were "${whole}" at the start of the file. Split the file at that line, and query each part with its own format`,
      );
    }
    return 0;
  };
}

const encoder = new TextEncoder();
