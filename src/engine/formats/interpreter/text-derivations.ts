/** Reference implementation of the text derivation kernels. Strings are Latin-1, one character per byte. */

import { unreachable } from "../../../base/assert.js";
import { withoutPort } from "../../functions/scalar/addresses.js";
import { compileLinePattern } from "../../regex/line-pattern.js";
import { parseTime } from "../../time/time-layouts.js";
import type { TextDerivation } from "../model/text-derivation.js";
import { findEmbeddedField } from "./embedded-fields.js";
import { findClient } from "./find-client.js";
import { findUser } from "./find-user.js";
import { bytesOfLatin1, type Converted, convertToken, type FieldValue } from "./values.js";

const NULL: Converted = { value: null, isMalformed: false };
const MALFORMED: Converted = { value: null, isMalformed: true };

/** Computes the value of a derivation. */
export function deriveText(derivation: TextDerivation, values: ReadonlyMap<string, FieldValue>): Converted {
  const from = values.get(derivation.from) ?? null;
  if (derivation.kind === "same" || derivation.kind === "continued" || derivation.kind === "joined-text")
    return valid(from);
  if (derivation.kind === "either") return valid(from ?? values.get(derivation.other) ?? null);
  if (derivation.kind === "positive") return typeof from === "bigint" && from > 0n ? valid(from) : NULL;
  if (!(from instanceof Uint8Array)) return NULL;
  const text = Buffer.from(from).toString("latin1");
  switch (derivation.kind) {
    case "address":
      return fromText(plainAddress(text));
    case "without-port":
      return fromText(withoutPort(text));
    case "local-path":
      return fromText(text.replace(/^https?:\/\/[^/]*/, "") || (text === "" ? "" : "/"));
    case "blanks":
      return fromText(decodeSpaces(text, derivation.plus));
    case "match": {
      const [start = 0, end = 0] = compileLinePattern(derivation.pattern).matcher.find(from)?.slice(2) ?? [];
      return fromText(start >= end || text.slice(start, end) === "-" ? null : text.slice(start, end));
    }
    case "embedded": {
      if (derivation.unless !== undefined && (values.get(derivation.unless) ?? null) !== null) return NULL;
      const token = findEmbeddedField(
        text,
        Buffer.from(derivation.key).toString("latin1"),
        derivation.syntax,
        derivation.inAllLines,
      );
      return convertToken(token, { type: "string" }, false);
    }
    case "client":
      return fromText(findClient(text));
    case "user":
      return fromText(findUser(text));
    case "unescape":
      return convertToken({ kind: "escaped", text }, { type: "string" }, false);
    case "date-time":
      return timeOf(text, values.get(derivation.clock) ?? null);
    case "total":
      return totalOf(text, derivation.type);
    case "labelled":
      return fromText(afterLabel(text, Buffer.from(derivation.label).toString("latin1")));
    default:
      return unreachable(derivation);
  }
}

const valid = (value: FieldValue): Converted => ({ value, isMalformed: false });
const fromText = (text: string | null): Converted => (text === null ? NULL : valid(bytesOfLatin1(text)));

function plainAddress(text: string): string | null {
  const first = text.split(/[ ,]/).find((item) => !["", "-", "unknown"].includes(item));
  if (first === undefined) return null;
  if (first.startsWith("[")) return /^\[([^\]]*)\]/.exec(first)?.[1] ?? first;
  return /^([^:]+):\d+$/.exec(first)?.[1] ?? first;
}

function decodeSpaces(text: string, hasPlus: boolean): string {
  return text.replace(/%25([2-9a-f][0-9a-f])|%([2-9a-f][0-9a-f])|\+/gi, (all, twice?: string, once?: string) => {
    const code = twice ?? once;
    if (code !== undefined) return String.fromCharCode(Number.parseInt(code, 16));
    return hasPlus ? " " : all;
  });
}

function timeOf(date: string, clock: FieldValue): Converted {
  if (!(clock instanceof Uint8Array)) return NULL;
  const text = `${date} ${Buffer.from(clock).toString("latin1")}`;
  const time = date.length === 10 && clock.length <= 32 ? parseTime("iso", text) : undefined;
  return time?.length === text.length ? valid(time.micros) : MALFORMED;
}

const MAX_INTEGER_PART = 10n ** 12n;
const MICROS = 1_000_000n;

function totalOf(text: string, type: "i64" | "f64"): Converted {
  const numbers = text.split(/[ ,:]/).filter((item) => item !== "" && item !== "-");
  if (numbers.length === 0) return NULL;
  let micros = 0n;
  for (const number of numbers) {
    const [all, whole = "", fraction = ""] = /^(\d+)(?:\.(\d+))?$/.exec(number) ?? [];
    if (all === undefined || BigInt(whole) >= MAX_INTEGER_PART || micros > MAX_INTEGER_PART * MICROS) return MALFORMED;
    if (type === "i64" && whole !== number) return MALFORMED;
    micros += BigInt(whole) * MICROS + BigInt(fraction.slice(0, 6).padEnd(6, "0"));
  }
  return valid(type === "i64" ? micros / MICROS : Number(micros) / Number(MICROS));
}

function afterLabel(text: string, label: string): string | null {
  const at = text.indexOf(label);
  if (at < 0) return null;
  const after = text.slice(at + label.length);
  const [, quoted] = /^"([\s\S]*?)(?:"(?:, [\s\S]*)?)?$/.exec(after) ?? [];
  const value = quoted ?? after.split(", ", 1)[0] ?? "";
  return value === "-" ? null : value;
}
