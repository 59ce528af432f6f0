/** Compiles derived fields to kernel calls. */

import type { Column } from "../../batches/batch.js";
import type { Step } from "../../batches/step.js";
import { TOKEN_KIND } from "../../kernels/kernel-constants.js";
import { layoutArguments } from "../../time/time-layouts.js";
import type { Derivation } from "../model/format.js";
import { FACILITIES, SEVERITIES } from "../model/syslog-names.js";
import { conversionStep } from "./conversion-step.js";
import { exceptionStep } from "./exception-step.js";
import { asciiCodes, type Derived, type FieldContext, wordOf } from "./field-context.js";
import { hostDerivationStep } from "./host-derivation-step.js";
import { maskStep } from "./mask-step.js";
import { messageStep } from "./message-prefix-steps.js";
import { pickStep } from "./pick-steps.js";
import { textDerivationStep } from "./text-derivation-steps.js";
import { typeCheckStep } from "./type-checks.js";

/** Other malformed requests, such as a TLS handshake on a plain port, have no method or URL to drop. */
const METHOD_AND_URL = /^[A-Z]+ (?:\/|https?:)/;

/** Compiles a required derivation. A line on which it fails is unparsed. */
export function requireStep(context: FieldContext, derivation: Derived<"convert" | "time-within">): Step {
  const { batch } = context;
  const tokens = context.columnOf(derivation.from);
  const isTime = derivation.kind === "time-within";
  const out = context.newColumn(derivation.field, isTime ? "timestamp" : derivation.conversion.type);
  const convert = isTime
    ? timeWithinStep(context, derivation, out)
    : conversionStep(context, { tokens, kinds: 0, isCsv: false }, derivation.conversion, out);
  return (rows, failures) => {
    convert(rows, 0);
    failures.unparsed += batch.kernels.call.requireConversions(batch.lines, rows, tokens.vector, out.vector);
  };
}

function timeWithinStep(
  context: FieldContext,
  { from, layout, reach }: Derived<"time-within">,
  out: Column,
): (rows: number) => void {
  const { vector } = context.columnOf(from);
  const { code, parameter } = layoutArguments(context.batch, layout);
  return (rows) => context.batch.kernels.call.findTimes(vector, code, parameter, reach, out.vector, rows);
}

export function derivationStep(context: FieldContext, derivation: Derivation): Step {
  if (derivation.kind === "pick") return pickStep(context, derivation);
  if (derivation.kind === "exception") return exceptionStep(context, derivation);
  const { batch } = context;
  const { call } = batch.kernels;
  const from = context.columnOf(derivation.from);
  switch (derivation.kind) {
    case "request": {
      const method = context.outOf(derivation.method, "string");
      const url = context.outOf(derivation.url, "string");
      const protocol = context.outOf(derivation.protocol, "string");
      const countMalformed = context.dropped.watch([url === 0 ? derivation.method : derivation.url], () => [
        { tokens: from, kinds: 0, cause: "layout", start: METHOD_AND_URL },
      ]);
      return (rows, failures) =>
        countMalformed(call.splitRequests(from.vector, batch.live, method, url, protocol, rows), failures);
    }
    case "url": {
      const path = context.outOf(derivation.path, "string");
      const query = context.outOf(derivation.query, "string");
      return (rows) => call.splitUrls(from.vector, path, query, rows);
    }
    case "split-last": {
      const before = context.newColumn(derivation.before, "string").vector;
      const after = context.newColumn(derivation.after, "string").vector;
      const [delimiter = 0] = asciiCodes(derivation.delimiter);
      const wholeIsAfter = derivation.whole === "after" ? 1 : 0;
      return (rows) => call.splitLast(from.vector, delimiter, wholeIsAfter, before, after, rows);
    }
    case "join-url":
      return joinStep(context, derivation);
    case "priority": {
      const severity = context.newColumn(derivation.severity, "string").vector;
      const facility = context.newColumn(derivation.facility, "string").vector;
      const [severities, facilities] = [SEVERITIES, FACILITIES].map((names) =>
        batch.storeSpans(names.map((name) => new TextEncoder().encode(name))),
      );
      return (rows) => call.splitPriority(from.vector, severities ?? 0, facilities ?? 0, severity, facility, rows);
    }
    case "duration": {
      const columns = [from, ...derivation.others.map((name) => context.columnOf(name))];
      const parts = batch.storeWords(columns.map(({ vector }) => vector));
      const out = context.newColumn(derivation.field, "f64").vector;
      return (rows) => call.addDurations(parts, columns.length, out, rows);
    }
    case "mask": {
      const request = derivation.request.map((name) => context.columnOf(name));
      return maskStep(batch, from, context.newColumn(derivation.field, "string"), request);
    }
    case "time-within":
      return timeWithinStep(context, derivation, context.newColumn(derivation.field, "timestamp"));
    case "copy":
      context.columns.set(derivation.field, from);
      return () => {};
    case "first": {
      const tokens = batch.newColumn("string");
      const kinds = context.allocateKinds();
      const out = context.newColumn(derivation.field, "string");
      const convert = conversionStep(context, { tokens, kinds, isCsv: false }, { type: "string" }, out);
      return (rows) => {
        call.firstOfArrays(from.vector, tokens.vector, kinds, rows);
        convert(rows, 0);
      };
    }
    case "convert":
      return convertStep(context, derivation);
    case "time-in-zone":
    case "fill-template":
      return hostDerivationStep(context, derivation);
    case "named":
    case "level-within":
    case "after-header":
      return messageStep(context, derivation);
    default:
      return textDerivationStep(context, derivation);
  }
}

function convertStep(context: FieldContext, derivation: Derived<"convert">): Step {
  const { batch } = context;
  const { from, field, conversion, guessed } = derivation;
  const kinds = guessed === undefined ? 0 : context.allocateKinds();
  const source = { tokens: context.columnOf(from), kinds, isCsv: false };
  const convert = conversionStep(context, source, conversion, context.newColumn(field, conversion.type));
  const checkType = guessed && typeCheckStep(batch, field, guessed, source);
  const countMalformed = context.dropped.watch([field], () => [{ tokens: source.tokens, kinds: 0, cause: "type" }]);
  return (rows, failures) => {
    if (kinds !== 0) batch.kernels.call.markKind(source.tokens.vector, TOKEN_KIND.bare, kinds, rows);
    countMalformed(convert(rows, batch.live), failures);
    checkType?.(rows, failures);
  };
}

function joinStep(context: FieldContext, derivation: Derived<"join-url">): Step {
  const { call } = context.batch.kernels;
  const { separator = "?" } = derivation;
  const path = context.columnOf(derivation.from).vector;
  const query = context.columnOf(derivation.query).vector;
  const word = wordOf(separator);
  const url = context.outOf(derivation.url, "string");
  const buffer = context.newBuffer();
  return (rows) => {
    const bytes = Number(call.stringBytes(path, rows) + call.stringBytes(query, rows)) + rows * separator.length;
    call.joinUrls(path, query, word, buffer.take(bytes), url, rows);
  };
}
