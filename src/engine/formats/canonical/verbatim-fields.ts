/** Decides which string fields consist of text from their record, so that a substring index covers their values. */

import { isPodField } from "../../../job/pods.js";
import { columnOfOwnType } from "../../plan.js";
import { CUSTOM_FORMAT } from "../model/computed-fields.js";
import { inputsOf, outputsOf, recordFieldsOf } from "../model/field-dependencies.js";
import type { Derivation, Format } from "../model/format.js";
import { resolveField } from "../model/synonyms.js";
import { canonicalValue, RECORD_OFFSET, RECORD_ZONE, withCanonicalFields } from "./canonical-fields.js";

/** The values that do not come from the record. */
const SUPPLIED: ReadonlySet<string> = new Set(["_file", "_node", CUSTOM_FORMAT, RECORD_ZONE, RECORD_OFFSET]);

/** The derivations that only select a part of their input, or decode its escapes. */
const SELECTING: ReadonlySet<Derivation["kind"]> = new Set([
  ...(["same", "copy", "either", "first", "match", "labelled", "unescape", "after-header", "continued"] as const),
  ...(["request", "url", "local-path", "split-last", "address", "without-port", "client", "user"] as const),
]);

/** A field that the format lacks is NULL, and so it is verbatim too. */
export function isVerbatim(base: Format, field: string): boolean {
  // Any record may be JSON with a template, which is filled in.
  const readsOthers = (base.strays ?? base.messageFormats) !== undefined;
  if (readsOthers && ["_message", canonicalValue("_message")].includes(field)) return false;
  const format = withCanonicalFields(base);
  const isCopied = (name: string, before: number): boolean => {
    const last = format.derivations.findLastIndex((step, index) => index < before && outputsOf(step).includes(name));
    const derivation = format.derivations[last];
    if (derivation === undefined) return isToken(format, name);
    return copiesInputs(derivation) && inputsOf(derivation).every((input) => isCopied(input, last));
  };
  return (
    isCopied(resolveField(format.fields, field)?.name ?? field, format.derivations.length) &&
    (format.others?.formats ?? []).every((other) => isVerbatim(other, field))
  );
}

function copiesInputs(derivation: Derivation): boolean {
  // A separator that is part of no gram creates none.
  if (derivation.kind === "join-url") return /^[? ]$/.test(derivation.separator ?? "?");
  // The index has the text with one level of escapes decoded.
  if (derivation.kind === "embedded") return !derivation.isDecoded;
  if (derivation.kind !== "pick") return SELECTING.has(derivation.kind);
  // A key that holds a message may be an array of bytes.
  return (
    derivation.as === "text" || (derivation.as === "message" && derivation.sources.every((source) => "field" in source))
  );
}

function isToken({ fields, required, optional }: Format, name: string): boolean {
  if (columnOfOwnType({ kind: "field", type: "string", name }) !== undefined) return false;
  if (SUPPLIED.has(name) || isPodField(name) || fields.some((field) => field.name === name && field.type !== "string"))
    return false;
  return [...required, ...optional]
    .flatMap(recordFieldsOf)
    .every(
      ({ field, conversion }) => field !== name || (conversion.type === "string" && conversion.hasByteArrays !== true),
    );
}
