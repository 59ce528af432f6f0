/** A mask changes only the bytes of values: not the format, the records, their times and levels, or any other column. */

import { expect, test } from "vitest";
import { shortName } from "../../../src/engine/front/formats.js";
import type { RandomStream } from "../../support/random-stream.js";
import { detect, firstDifference, forEachCase, localQueries, readMasked, requestOf } from "./cases.js";
import {
  CORPUS_SIZE,
  DELIMITED_LOGS,
  drawAddressLog,
  expectedOf,
  originalOf,
  type PlantedLog,
  plantInCorpus,
} from "./planted-logs.js";

const query = localQueries();
const RECORDS = "SELECT _offset, _time, _level, length(_raw) FROM records() ORDER BY _offset";

function checkText(random: RandomStream, { name, marked, format: given }: PlantedLog): void {
  const original = originalOf(marked);
  const format = detect(original, requestOf("secrets", given));
  expect(firstDifference(readMasked(random, original, { format }), expectedOf(marked)), name).toBeUndefined();
  expect(shortName(format), name).toBe(shortName(detect(original, given)));
}

test("In every format of the corpus, exactly the planted values change, and the format stays", () =>
  forEachCase({ concern: "corpus", usual: CORPUS_SIZE }, (random, index) =>
    checkText(random, plantInCorpus(random, index)),
  ));

test.each(DELIMITED_LOGS.map((draw, number) => ({ draw, number })))(
  "No value or decoy reaches the next string, column or record (log $number)",
  ({ draw, number }) =>
    forEachCase({ concern: `delimited ${number}`, usual: 120, share: 1 / DELIMITED_LOGS.length }, (random) =>
      checkText(random, draw(random)),
    ),
);

test("A masked query has the records, times and levels of the original, and the columns of a masked copy", () =>
  forEachCase({ concern: "queries", usual: 200, share: 0.06 }, async (random, index) => {
    const isCorpus = index % 2 === 0;
    const { name, marked, format } = isCorpus
      ? plantInCorpus(random, random.integer(0, CORPUS_SIZE))
      : random.pick(DELIMITED_LOGS)(random);
    const masked = (sql: string) => query(sql, "a.log", originalOf(marked), requestOf("secrets", format));
    expect(await masked(RECORDS), name).toEqual(await query(RECORDS, "a.log", originalOf(marked), format));
    expect(await masked("SELECT *"), name).toEqual(await query("SELECT *", "a.log", expectedOf(marked), format));
  }));

test("Titles and keys that are addresses stay masked, and are neither rows nor versions", () =>
  forEachCase({ concern: "addresses", usual: 200, share: 0.03 }, async (random) => {
    const { marked, addresses } = drawAddressLog(random);
    const run = (sql: string, kinds?: string) => query(sql, "a.log", originalOf(marked), requestOf(kinds));
    const sql = "SELECT _time, _level, version";
    expect(await run(sql, "all")).toEqual(await run(sql));
    const { columns, rows } = await run("SELECT _raw, * FROM records()", "all");
    for (const address of addresses) expect([columns, rows].join()).not.toContain(address);
  }));
