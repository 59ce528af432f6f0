/** Checks the structure of untrusted JSON, so that its readers can rely on their types. */

import { isObject } from "./json-bytes.js";

export type Check = (value: unknown) => boolean;

const MAX_TEXT_LENGTH = 256;

export const isString: Check = (value) => typeof value === "string";
export const isNumber: Check = (value) => typeof value === "number";
export const isFlag: Check = (value) => typeof value === "boolean";
export const isCount: Check = (value) => Number.isSafeInteger(value) && Number(value) >= 0;

/** A name, an ID or an address in a control message. */
export const isShortText: Check = (value) => typeof value === "string" && value.length <= MAX_TEXT_LENGTH;

export const oneOf =
  (values: readonly unknown[]): Check =>
  (value) =>
    values.includes(value);

export const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value);

export const listOf =
  (check: Check, maxLength = Number.POSITIVE_INFINITY): Check =>
  (value) =>
    Array.isArray(value) && value.length <= maxLength && value.every(check);

/** Other keys are allowed. */
export function objectWith(fields: Readonly<Record<string, Check>>): Check {
  const checks = Object.entries(fields);
  return (value) => isObject(value) && checks.every(([name, check]) => check(value[name]));
}

/** Checks a union that is tagged with `kind`. The compiler requires the fields of every kind. */
export function unionOf<Union extends { readonly kind: string }>(
  kinds: Readonly<Record<Union["kind"], Readonly<Record<string, Check>>>>,
): (value: unknown) => value is Union {
  const entries = Object.entries<Readonly<Record<string, Check>>>(kinds);
  const checks = new Map<unknown, Check>(entries.map(([kind, fields]) => [kind, objectWith(fields)]));
  return (value): value is Union => isObject(value) && checks.get(value.kind)?.(value) === true;
}
