/** Compares generated queries with DuckDB, if it is installed. `npm run tool -- differential` and `.ci/run` install it. */

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { differenceOf } from "./compare-tables.js";
import { Differential } from "./differential.js";
import { DuckDb, installedDuckDb } from "./duckdb.js";

const SEED = 20_261_122;
const QUERIES = 300;
const MISSING =
  installedDuckDb() === undefined ? " (skipped: DuckDB is not installed; npm run tool -- differential does it)" : "";

describe.skipIf(MISSING !== "")(`generated queries over generated logs${MISSING}`, () => {
  let judge: DuckDb;
  let differential: Differential;

  beforeAll(async () => {
    judge = await DuckDb.open();
    differential = new Differential(SEED, judge);
  });

  afterAll(() => {
    differential.close();
    judge.close();
  });

  it(`have DuckDB's answers, ${QUERIES} of them (seed ${SEED})`, async () => {
    for (let number = 0; number < QUERIES; number += 1) {
      const difference = await differential.run(number);
      const replay = `npm run tool -- differential --seed ${SEED} --only ${number} --keep generated.log`;
      expect(difference, `${JSON.stringify(difference, null, 2)}\nagain with: ${replay}`).toBeUndefined();
    }
    expect(differential.skipped).toBeLessThan(QUERIES / 50);
    // Empty results are trivially equal.
    expect(differential.compared.rows).toBeGreaterThan(QUERIES * 5);
    expect(differential.compared.empty).toBeLessThan(QUERIES / 3);
  });

  it(`have DuckDB's answers over lists, ${QUERIES} of them`, async () => {
    const lists = new Differential(SEED, judge, true);
    try {
      for (let number = 0; number < QUERIES; number += 1) expect(await lists.run(number)).toBeUndefined();
      expect(lists.skipped).toBe(0);
      expect(lists.compared.empty).toBeLessThan(QUERIES / 10);
    } finally {
      lists.close();
    }
  });

  it("differ if the two engines get different rows", async () => {
    await differential.run(0);
    await judge.query("DELETE FROM logs WHERE rownum % 10 <> 0");
    let differences = 0;
    for (let number = 0; number < 25; number += 1) {
      if ((await differential.run(number)) !== undefined) differences += 1;
    }
    expect(differences).toBeGreaterThan(8);
  });
});

describe("two tables", () => {
  it.each([
    ["the number of rows", [[1n]], [], 0],
    ["an integer value", [[2n ** 53n + 1n]], [[2n ** 53n]], 0],
    ["an integer rounded to a double", [[2n ** 53n + 1n]], [[2 ** 53]], 0],
    ["a string value", [["a"]], [["b"]], 0],
    ["NULL versus an empty value", [[null]], [[""]], 0],
    ["a rounded number where rounding is not allowed", [[0.1 + 0.2]], [[0.3]], 0],
    ["a number beyond the tolerance", [[1.0001]], [[1]], 1e-9],
    ["row order", [[1n], [2n]], [[2n], [1n]], 0],
  ])("differ by %s", (_what, ours, theirs, tolerance) => {
    expect(differenceOf(ours, theirs, [tolerance])).toBeDefined();
  });

  it.each([
    ["3 and 3.0", [[3n]], [[3]], 0],
    ["NaN and NaN", [[Number.NaN]], [[Number.NaN]], 0],
    ["0 and -0", [[0]], [[-0]], 0],
    ["numbers within the tolerance", [[0.1 + 0.2]], [[0.3]], 1e-9],
  ])("are the same with %s", (_what, ours, theirs, tolerance) => {
    expect(differenceOf(ours, theirs, [tolerance])).toBeUndefined();
  });
});
