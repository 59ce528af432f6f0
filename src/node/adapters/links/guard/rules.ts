/** Rules that rebuild untrusted values. Only the fields that have a rule are copied, and the compiler requires one for each field. */

import { safeText } from "../../../../base/safe-text.js";
import { RESTRICTED_ZONE } from "../../../../credentials/restricted-identity.js";
import { DESCRIPTION_LIMITS, isTextWithin, textWithin } from "../../../../job/description-limits.js";
import { InvalidReply } from "../link-protocol.js";

/** Returns the checked value, or throws an {@link InvalidReply} that names `path`. */
export type Rule<Value> = (value: unknown, path: string) => Value;

export type Rules<Shape> = { readonly [Key in keyof Required<Shape>]: Rule<Shape[Key]> };

export const where =
  <Value>(test: (value: unknown) => boolean): Rule<Value> =>
  (value, path) => {
    if (!test(value)) throw new InvalidReply(`${path} is invalid or too large`);
    return value as Value;
  };

/** Ignores what was sent. */
export const fixed =
  <Value>(value: Value): Rule<Value> =>
  () =>
    value;

export const dropped: Rule<undefined> = fixed(undefined);

export const optional =
  <Value>(rule: Rule<Value>): Rule<Value | undefined> =>
  (value, path) =>
    value === undefined ? undefined : rule(value, path);

export const flag = where<boolean>((value) => typeof value === "boolean");

export const oneOf = <const Value>(values: readonly Value[]): Rule<Value> =>
  where((value) => values.includes(value as Value));

export const between = (min: number, max: number): Rule<number> =>
  where((value) => typeof value === "number" && value >= min && value <= max);

export const count = (max: number, min = 0): Rule<number> =>
  where((value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max);

export const bigCount = (max: bigint, min = 0n): Rule<bigint> =>
  where((value) => typeof value === "bigint" && value >= min && value <= max);

/** A position in a row has 44 bits for the offset. */
export const size = count(2 ** 44);

/** Unix milliseconds. */
export const time = between(-DESCRIPTION_LIMITS.timeMs, DESCRIPTION_LIMITS.timeMs);

export const text = (maxLength: number = DESCRIPTION_LIMITS.nameLength): Rule<string> =>
  where((value) => typeof value === "string" && isTextWithin(value, maxLength));

export const matching = <Text extends string = string>(pattern: RegExp): Rule<Text> =>
  where((value) => typeof value === "string" && pattern.test(value));

export const zone = matching(RESTRICTED_ZONE);

export const MAX_SENTENCE_LENGTH = 2_000;

/** Text for a message. It is shortened, and cannot control a terminal. */
export const sentence: Rule<string> = (value, path) =>
  safeText(textWithin(matching(/^/)(value, path), MAX_SENTENCE_LENGTH));

export const list =
  <Item>(rule: Rule<Item>, maxCount: number): Rule<Item[]> =>
  (value, path) =>
    where<unknown[]>((items) => Array.isArray(items) && items.length <= maxCount)(value, path).map((item) =>
      rule(item, path),
    );

const anyObject = where<Readonly<Record<string, unknown>>>((value) => typeof value === "object" && value !== null);

export const dictionary =
  <Item>(rule: Rule<Item>, maxCount: number): Rule<Record<string, Item>> =>
  (value, path) => {
    const given = anyObject(value, path);
    return Object.fromEntries(
      list(text(DESCRIPTION_LIMITS.labelNameLength), maxCount)(Object.keys(given), path).map((key) => [
        key,
        rule(given[key], path),
      ]),
    );
  };

export function object<Shape>(rules: Rules<Shape>): Rule<Shape> {
  const fields = Object.entries<Rule<unknown>>(rules);
  return (value, path) => {
    const [given, rebuilt] = [anyObject(value, path), {} as Record<string, unknown>];
    for (const [name, rule] of fields) {
      const field = rule(given[name], `${path}.${name}`);
      if (field !== undefined) rebuilt[name] = field;
    }
    return rebuilt as Shape;
  };
}

/** Adds a check that involves several fields. */
export const refined =
  <Value>(rule: Rule<Value>, test: (value: Value) => boolean): Rule<Value> =>
  (value, path) =>
    where<Value>((rebuilt) => test(rebuilt as Value))(rule(value, path), path);
