/** Compiles the functions of lists and of JSON in strings. */

import { assert } from "../../../base/assert.js";
import { ELEMENT_MISFIT, mergeFindings } from "../../../job/findings.js";
import type { Column } from "../../batches/batch.js";
import { ScratchBuffer } from "../../batches/scratch-buffer.js";
import { noFailures } from "../../batches/step.js";
import { parseJsonPath } from "../../functions/scalar/json.js";
import { JSON_KIND } from "../../functions/scalar/nested-values.js";
import type { Address } from "../../kernels/kernel-exports.js";
import type { CallExpression } from "../../plan.js";
import { ElementRows } from "../element-rows.js";
import { addColumn, argumentOf, type CallCompiler, type Compilation, callOf } from "./call-compiler.js";
import { compileMemoized, compileWithRest } from "./memoized.js";

/** A control character becomes `\u0001`. */
const MAX_ESCAPE_BYTES = 6;
/** For brackets and quotes. */
const ADDED_BYTES = 4;
const MAX_I32 = 2 ** 31 - 1;

/** Returns a function that provides the `target` of a kernel in assembly/nested-values.ts. */
function targetOf({ batch }: Compilation, text: Column, growth = 1): (rows: number) => Address {
  const buffer = new ScratchBuffer(batch);
  return (rows) => buffer.take(growth * Number(batch.kernels.call.stringBytes(text.vector, rows)) + ADDED_BYTES * rows);
}

const ofText =
  (kernel: "jsonLists" | "jsonLengths" | "jsonTexts", growth?: number): CallCompiler =>
  (compiler, call) => {
    const { batch } = compiler;
    const text = compiler.compile(argumentOf(call, 0));
    const target = targetOf(compiler, text, growth);
    return addColumn(compiler, call.type, (out, rows) =>
      batch.kernels.call[kernel](text.vector, batch.live, target(rows), out, rows),
    );
  };

/** A value that is known to be a number is its own text. */
function compileText(compiler: Compilation, call: CallExpression): Column {
  const json = argumentOf(call, 0);
  const lowest = json.kind === "call" && json.function === "json_checked" ? argumentOf(json, 1) : undefined;
  return lowest?.kind === "literal" && Number(lowest.value) > JSON_KIND.text
    ? compiler.compile(json)
    : ofText("jsonTexts")(compiler, call);
}

function compileKind(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const json = compiler.compile(argumentOf(call, 0));
  return addColumn(compiler, "i64", (out, rows) => batch.kernels.call.jsonKinds(json.vector, batch.live, out, rows));
}

function compileChecked(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const [json, kinds] = [
    compiler.compile(argumentOf(call, 0)),
    compiler.compile(callOf("json_kind", "i64", argumentOf(call, 0))),
  ];
  const [, lowest = 0, highest = 0] = call.arguments.map((bound) =>
    bound.kind === "literal" ? Number(bound.value) : 0,
  );
  const out = batch.newColumn("string");
  compiler.addStep((rows, failures) => {
    const misfits = batch.kernels.call.checkJsonKinds(
      json.vector,
      kinds.vector,
      lowest,
      highest,
      batch.live,
      out.vector,
      rows,
    );
    failures.malformedFields += misfits;
    if (misfits > 0) failures.findings = mergeFindings(failures.findings, [ELEMENT_MISFIT]);
  });
  return out;
}

function compileElement(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const [lists, numbers] = [compiler.compile(argumentOf(call, 0)), compiler.compile(argumentOf(call, 1))];
  return addColumn(compiler, "string", (out, rows) =>
    batch.kernels.call.jsonElements(lists.vector, numbers.vector, batch.live, out, rows),
  );
}

function compilePath(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const [text, path] = [compiler.compile(argumentOf(call, 0)), argumentOf(call, 1)];
  assert(path.kind === "literal", "the path of a nested name is a constant");
  const source = argumentOf(call, 0);
  const isElement = source.kind === "call" && source.function === "json_text";
  const valid = isElement ? compiler.compile(argumentOf(source, 0)) : batch.constant("string", null);
  const bytes = Buffer.from(String(path.value));
  const [stored, flattens] = [batch.storeBytes(bytes), Number(call.function === "json_leaves")];
  const target = targetOf(compiler, text);
  const { jsonMembers } = batch.kernels.call;
  return addColumn(compiler, "string", (out, rows) =>
    jsonMembers(text.vector, valid.vector, stored, bytes.length, flattens, batch.live, target(rows), out, rows),
  );
}

function compileExtract(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const path = argumentOf(call, 1);
  if (path.kind !== "literal" || typeof path.value !== "string") return compileMemoized(compiler, call);
  const steps = parseJsonPath(path.value).map(({ key, index = Number.NaN }) => [
    key === undefined ? 0 : batch.storeBytes(Buffer.from(key)),
    Buffer.byteLength(key ?? ""),
    Math.abs(index) < MAX_I32 ? index + Number(index >= 0) : 0,
  ]);
  const text = compiler.compile(argumentOf(call, 0));
  const [stored, target] = [batch.storeWords(steps.flat()), targetOf(compiler, text)];
  return compileWithRest(compiler, call, (out, rest, rows) =>
    batch.kernels.call.extractJsonStrings(text.vector, stored, steps.length, batch.live, target(rows), out, rest, rows),
  );
}

/** A search tests every field for elements, and few have any. The test is therefore compiled when the first list appears. */
function compileHasElement(compiler: Compilation, { arguments: operands, test }: CallExpression): Column {
  const { batch } = compiler;
  const { call } = batch.kernels;
  const [lists, ...others] = operands.map((operand) => compiler.compile(operand));
  const out = batch.newColumn("bool");
  assert(lists !== undefined && test !== undefined, "has_element has a list and a test");
  const compileTest = (): ((rows: number) => void) => {
    const elements = new ElementRows(batch, lists);
    const inner = compiler.nested?.();
    assert(inner !== undefined, "has_element is compiled by an expression compiler");
    const json = { kind: "key", type: "string", index: operands.length } as const;
    inner.define(json, elements.elements);
    const keys = [
      inner.compile(callOf("json_text", "string", json)),
      ...others.map((column) => elements.repeated(column)),
    ];
    for (const [index, column] of keys.entries()) inner.define({ kind: "key", type: column.type, index }, column);
    const matches = inner.compile(test);
    const steps = inner.takeSteps();
    return (rows) =>
      elements.visit(rows, (count) => {
        // An element of another type does not match, and is not malformed.
        for (const step of steps) step(count, noFailures());
        call.markParents(matches.vector, elements.parents, out.vector, count);
      });
  };
  let runTest: ((rows: number) => void) | undefined;
  compiler.addStep((rows) => {
    call.clearParents(lists.vector, out.vector, rows);
    if (call.longestString(lists.vector, batch.live, rows) === 0) return;
    runTest ??= compileTest();
    runTest(rows);
  });
  return out;
}

export const NESTED: Readonly<Record<string, CallCompiler>> = {
  json_list: ofText("jsonLists", MAX_ESCAPE_BYTES),
  json_array_length: ofText("jsonLengths"),
  json_text: compileText,
  json_checked: compileChecked,
  json_kind: compileKind,
  json_element: compileElement,
  json_leaves: compilePath,
  json_member: compilePath,
  json_extract_string: compileExtract,
  has_element: compileHasElement,
};
