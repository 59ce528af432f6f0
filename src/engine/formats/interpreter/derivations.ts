/** Reference implementation of the derivation kernels. Strings are Latin-1, one character per byte. */

import { maskMessage, requestPattern } from "../../functions/scalar/pattern-of.js";
import { findTime } from "../../time/time-layouts.js";
import { rootCauseOf } from "../../traces/root-cause.js";
import type { Derivation } from "../model/format.js";
import { FACILITIES, SEVERITIES } from "../model/syslog-names.js";
import { deriveOnHost } from "./host-derivations.js";
import { deriveMessagePart } from "./message-derivations.js";
import { splitRequest, splitUrl } from "./request.js";
import { deriveText } from "./text-derivations.js";
import { bytesOfLatin1, convertToken, type FieldValue } from "./values.js";

type Values = Map<string, FieldValue>;

const textIn = (values: Values, name: string): string | null => {
  const value = values.get(name);
  return value instanceof Uint8Array ? Buffer.from(value).toString("latin1") : null;
};

const put = (values: Values, name: string, text: string | null): void => {
  values.set(name, text === null ? null : bytesOfLatin1(text));
};

function patternOf(
  message: string | null,
  [method = "", status = ""]: readonly string[],
  values: Values,
): string | null {
  const code = values.get(status);
  return typeof code === "bigint" ? requestPattern(textIn(values, method), code) : message && maskMessage(message);
}

function putException(values: Values, names: Extract<Derivation, { kind: "exception" }>, text: string | null): void {
  const found = rootCauseOf(bytesOfLatin1(text ?? ""));
  for (const part of ["type", "message", "signature"] as const)
    values.set(names[part], found === undefined ? null : new TextEncoder().encode(found[part]));
}

function totalSeconds(values: Values, names: readonly string[]): number | null {
  const parts = names.map((name) => values.get(name));
  const seconds = parts.map((part) => (typeof part === "number" && part >= 0 ? part : Number.NaN));
  const micros = Math.floor(seconds.reduce((sum, part) => sum + part, 0) * 1e6 + 0.5);
  return Number.isFinite(micros) ? micros / 1e6 : null;
}

/** Adds a derivation's outputs to the values of a line. */
export function derive(
  derivation: Exclude<Derivation, { kind: "pick" }>,
  values: Values,
): { readonly isMalformed: boolean } {
  const text = textIn(values, derivation.from);
  switch (derivation.kind) {
    case "request": {
      const parts = splitRequest(text);
      put(values, derivation.method, parts.method);
      put(values, derivation.url, parts.url);
      put(values, derivation.protocol, parts.protocol);
      return parts;
    }
    case "url": {
      const { path, query } = splitUrl(text);
      put(values, derivation.path, path);
      put(values, derivation.query, query);
      break;
    }
    case "split-last": {
      const cut = text?.lastIndexOf(derivation.delimiter) ?? -1;
      const isAfter = derivation.whole === "after";
      put(values, derivation.before, cut >= 0 ? (text?.slice(0, cut) ?? null) : isAfter ? null : text);
      put(values, derivation.after, cut >= 0 ? (text?.slice(cut + 1) ?? null) : isAfter ? text : null);
      break;
    }
    case "join-url": {
      const query = textIn(values, derivation.query);
      const { url, separator = "?" } = derivation;
      put(values, url, text === null || query === null ? text : text + separator + query);
      break;
    }
    case "priority": {
      const priority = text !== null && /^\d{1,3}$/.test(text) && Number(text) < 192 ? Number(text) : undefined;
      put(values, derivation.severity, priority === undefined ? null : (SEVERITIES[priority % 8] ?? null));
      put(values, derivation.facility, priority === undefined ? null : (FACILITIES[priority >> 3] ?? null));
      break;
    }
    case "duration":
      values.set(derivation.field, totalSeconds(values, [derivation.from, ...derivation.others]));
      break;
    case "mask":
      put(values, derivation.field, patternOf(text, derivation.request, values));
      break;
    case "exception":
      putException(values, derivation, text);
      break;
    case "copy":
      values.set(derivation.field, values.get(derivation.from) ?? null);
      break;
    case "first": {
      const [, first] = /^\[ *"((?:[^"\\]|\\[\s\S])*)"/.exec(text ?? "") ?? [];
      const token = first === undefined ? undefined : ({ kind: "escaped", text: first } as const);
      const { value } = convertToken(token, { type: "string" }, false);
      values.set(derivation.field, text?.startsWith("[") === true ? value : (values.get(derivation.from) ?? null));
      break;
    }
    case "convert": {
      const token = text === null ? undefined : ({ kind: "bare", text } as const);
      const { value, isMalformed } = convertToken(token, derivation.conversion, false);
      values.set(derivation.field, value);
      return { isMalformed };
    }
    case "time-within":
      values.set(derivation.field, findTime(derivation.layout, text ?? "", derivation.reach)?.micros ?? null);
      return { isMalformed: derivation.isRequired === true && text !== null && values.get(derivation.field) === null };
    case "time-in-zone":
    case "fill-template": {
      const value = deriveOnHost(derivation, text, textIn(values, derivation.other));
      values.set(derivation.field, typeof value === "string" ? bytesOfLatin1(value) : value);
      break;
    }
    case "named":
    case "level-within":
    case "after-header":
      put(values, derivation.field, deriveMessagePart(derivation, text));
      break;
    default: {
      const { value, isMalformed } = deriveText(derivation, values);
      values.set(derivation.field, value);
      return { isMalformed };
    }
  }
  return { isMalformed: false };
}
