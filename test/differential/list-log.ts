/** A JSON log with objects, and with arrays that are empty, null, missing or mixed. DuckDB parses the same text. */

import type { RandomStream } from "../support/random-stream.js";
import type { GeneratedLog } from "./generated-log.js";

export const LIST_WORDS = ["beta", "eu", "beta-2", "a,b", 'q"t', "x]", "é€", "back\\slash", "", "null"];

const COLUMNS = {
  id: "BIGINT",
  time: "TIMESTAMP",
  host: "VARCHAR",
  ms: "BIGINT",
  path: "VARCHAR",
  tags: "VARCHAR[]",
  codes: "BIGINT[]",
  loads: "DOUBLE[]",
  mixed: "VARCHAR[]",
  grid: "BIGINT[][]",
  items: "STRUCT(sku VARCHAR, n BIGINT, ok BOOLEAN, tags VARCHAR[])[]",
  who: "STRUCT(name VARCHAR, org STRUCT(id BIGINT, roles VARCHAR[]))",
  body: "JSON",
};

export function listLog(random: RandomStream): GeneratedLog {
  const word = (): string => random.pick(LIST_WORDS);
  const small = (): number => random.integer(-2, 6);
  const records = Array.from({ length: random.pick([12, 60, 300]) }, (_, id) => {
    // The first record has every key, so that both engines have the same types.
    const maybe = (value: unknown): unknown =>
      id > 0 && random.chance(0.15) ? (random.chance(0.5) ? null : undefined) : value;
    const list = (element: () => unknown): unknown =>
      maybe(Array.from({ length: id === 0 ? 4 : random.integer(0, 4) }, () => maybe(element())));
    return {
      id,
      time: new Date(Date.UTC(2024, 0, 28) + random.integer(0, 40 * 86_400) * 1000 + random.pick([0, 250])),
      host: maybe(random.pick(["a", "b", "eu", "beta"])),
      ms: maybe(random.integer(0, 40)),
      path: maybe(`/${word()}/${small()}//x${small()}`),
      tags: list(word),
      codes: list(small),
      loads: list(() => (id === 11 || random.chance(0.02) ? small() + 0.5 : small())),
      mixed: list(() => (id === 0 ? "eu" : random.pick([word(), small(), true, { k: small() }, [small()]]))),
      grid: list(() => list(small)),
      items: list(() => ({ sku: maybe(word()), n: maybe(small()), ok: maybe(random.chance(0.5)), tags: list(word) })),
      who: maybe({ name: maybe(id === 0 ? "eu" : word()), org: maybe({ id: maybe(small()), roles: list(word) }) }),
      body: maybe({ a: maybe(random.pick([word(), small(), 1.5, false])), b: maybe({ c: list(word) }) }),
    };
  });
  const text = records.map((record) => `${JSON.stringify(record)}\n`).join("");
  return { format: "json", fields: [], rows: [], unparsed: 0, jsonColumns: COLUMNS, text };
}
