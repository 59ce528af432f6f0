/** A column with an array of objects, and aggregates over its keys. DuckDB computes them after `unnest`. */

import type { RandomStream } from "../../support/random-stream.js";
import type { GeneratedQuery } from "../generated-query.js";

export const ARRAY_KEY = "items";

/** Returns JSON. The first record has every key. */
export function drawItems(random: RandomStream, isFirst: boolean): string {
  const some = <Value>(value: Value): Value | null | undefined =>
    isFirst || random.chance(0.7) ? value : random.chance(0.5) ? null : undefined;
  const item = (): object => ({
    qty: some(random.integer(1, 9)),
    cost: some(random.integer(1, 400) / 4),
    sold: some(random.chance(0.9)),
    sku: some(random.pick(["A1", "b2", "Zed"])),
  });
  return JSON.stringify(Array.from({ length: random.pick([1, 1, 2, 3]) }, item));
}

/** `@` is the prefix of a key. */
function drawCondition(random: RandomStream, depth: number): string {
  const inner = (): string => drawCondition(random, depth - 1);
  if (depth > 0 && random.chance(0.4))
    return random.pick([
      () => `(NOT ${inner()})`,
      () => `(${inner()} AND ${inner()})`,
      () => `(${inner()} OR ${inner()})`,
    ])();
  const number = `(${drawNumber(random, depth - 1)} ${random.pick([">", "<="])} ${random.integer(1, 9)})`;
  return random.pick(["@sold", "coalesce(@sold, false)", number, "starts_with(lower(@sku), 'a')", "(@qty IS NULL)"]);
}

/** The result has a value for each element, because it names a key outside its conditions. */
function drawNumber(random: RandomStream, depth: number): string {
  if (depth <= 0 || random.chance(0.25)) return random.pick(["@qty", "@cost"]);
  const inner = (): string => drawNumber(random, depth - 1);
  return random.pick([
    () => `coalesce(${inner()}, ${random.integer(0, 5)})`,
    () => `${random.pick(["greatest", "least", "coalesce"])}(${inner()}, ${inner()})`,
    () => `(${inner()} ${random.pick(["+", "-", "*"])} ${inner()})`,
    () => `abs(${inner()})`,
    () => `(CASE WHEN ${drawCondition(random, depth - 1)} THEN ${inner()}${random.pick(["", " ELSE 0"])} END)`,
  ])();
}

const ELEMENTS = `unnest(from_json(${ARRAY_KEY}, '[{"qty":"BIGINT","cost":"DOUBLE","sold":"BOOLEAN","sku":"VARCHAR"}]'))`;

export function drawArrayQuery(random: RandomStream): GeneratedQuery {
  const aggregates = Array.from({ length: 3 }, () =>
    random.chance(0.35)
      ? `${random.pick(["bool_and", "bool_or"])}(${drawCondition(random, 2)})`
      : `${random.pick(["sum", "avg", "count"])}(${drawNumber(random, 2)})`,
  );
  const listed = (prefix: string): string => aggregates.join(", ").replaceAll("@", prefix);
  return {
    ours: `SELECT _level, ${listed(`${ARRAY_KEY}.`)} FROM logs GROUP BY 1`,
    theirs: `SELECT level, ${listed("i.")} FROM logs, ${ELEMENTS} AS t(i) GROUP BY 1 ORDER BY 1`,
    tolerances: [0, ...aggregates.map((aggregate) => (aggregate.startsWith("avg") ? 1e-12 : 0))],
  };
}
