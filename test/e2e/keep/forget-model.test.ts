/** Compares `logmr forget` with predicates over the written records. It reads the segments with a zstd decoder, not with a query. */

import { execFileSync, spawnSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { KeepCluster, QUICKLY, segmentsIn } from "../../support/clusters/keep-cluster.js";
import { RandomStream } from "../../support/random-stream.js";

const ROUNDS = 8;
const random = new RandomStream(Number(process.env.LOGMR_SEED ?? 1), "forget");
const cluster = new KeepCluster();
const at = (name: string): string => join(cluster.logs("a"), name);
const timeOf = (n: number): string => new Date(Date.UTC(2026, 2, 2, 10, 0, n)).toISOString();

interface Order {
  readonly time: string;
  readonly level: string;
  readonly batch: number;
  readonly user: { readonly id: number };
  readonly msg: string;
}

const TERMS: Readonly<Record<string, (order: Order) => boolean>> = {
  card: ({ msg }) => msg.includes("card"),
  '"by cash"': ({ msg }) => msg.includes("by cash"),
  "level:error": ({ level }) => level === "error",
  "user.id:3": ({ user }) => user.id === 3,
  "user.id:>2": ({ user }) => user.id > 2,
};

function randomTerm(): readonly [string, (order: Order) => boolean] {
  const [text, holds] = random.pick(Object.entries(TERMS));
  return random.chance(0.3) ? [`-${text}`, (order) => !holds(order)] : [text, holds];
}

/** Returns the lines with a word in all segments. */
function storedLines(word: string): readonly string[] {
  const text = execFileSync("zstd", ["-dc", ...segmentsIn(cluster.keptIn("a"))], { encoding: "utf8" });
  return text
    .split("\n")
    .filter((line) => line.includes(word))
    .sort();
}

async function forget(...words: readonly string[]): Promise<void> {
  const { code, stderr } = await cluster.run("a", ["forget", ...words, "--yes"]);
  expect(code, stderr).toBe(0);
}

describe.skipIf(spawnSync("zstd", ["--version"]).error)("forget (skipped without zstd)", () => {
  beforeAll(async () => void (await cluster.start("a", ["--keep", "web=7d", ...QUICKLY])));
  afterAll(() => cluster.close());

  test("removes exactly the records that satisfy the search and the time range", async () => {
    let orders = Array.from(
      { length: 60 * ROUNDS },
      (_, n): Order => ({
        time: timeOf(n),
        level: random.pick(["info", "error"]),
        batch: n % ROUNDS,
        user: { id: random.integer(0, 5) },
        msg: `paid by ${random.pick(["card", "cash"])}`,
      }),
    );
    const lines = (): readonly string[] => orders.map((order) => JSON.stringify(order));
    writeFileSync(at("orders.log"), `${lines().join("\n")}\n`);
    for (let batch = 0; batch < ROUNDS; batch += 1) {
      if (batch === ROUNDS / 2) rmSync(at("orders.log"));
      const [[left, isLeft], [right, isRight], isEither] = [randomTerm(), randomTerm(), random.chance(0.5)];
      // Both bounds are the time of a record in the batch.
      const [since = "", until = ""] = [random.integer(0, 20), random.integer(30, 59)].map((n) =>
        timeOf(n * ROUNDS + batch),
      );
      const range = batch % 2 === 0 ? ["--since", since, "--until", until] : [];
      const search = `batch:${batch} (${left}${isEither ? " OR " : " "}${right})`;
      await forget(search, "web:orders.log", ...range);
      const matches = (order: Order): boolean =>
        isEither ? isLeft(order) || isRight(order) : isLeft(order) && isRight(order);
      const isInRange = ({ time }: Order): boolean => range.length === 0 || (since <= time && time < until);
      orders = orders.filter((order) => !(order.batch === batch && matches(order) && isInRange(order)));
      expect(storedLines("paid"), search).toEqual(lines());
    }
    expect(orders.length).toBeLessThan(55 * ROUNDS);
  }, 300_000);

  test("reports the matches that a time range cannot select", async () => {
    writeFileSync(at("mail-timed.log"), `${timeOf(1)} INFO mail to eve\n${timeOf(2)} INFO mail to bob\n`);
    writeFileSync(at("mail-untimed.log"), "mail to eve\nmail to joe\n");
    expect(await cluster.run("a", ["forget", "eve", "web:mail*", "--since", timeOf(0), "--yes"])).toMatchObject({
      code: 4,
      stderr: expect.stringContaining("matches in web:mail-untimed.log have no timestamp nearby"),
    });
    expect(storedLines("to eve")).toEqual(["mail to eve"]);
    await forget("eve", "web:mail*");
    expect(storedLines("to eve")).toEqual([]);
  });

  test("is not undone by an edit of the file", async () => {
    const users = Array.from({ length: 300 }, (_, n) => `${timeOf(n)} INFO login of ${n % 3 === 1 ? "bob" : "ann"}\n`);
    writeFileSync(at("login.log"), users.join(""));
    await forget("ann", "web:login.log");
    for (const edit of ["s/login/first login/", "s/INFO/WARNING/"]) {
      execFileSync("sed", ["-i", edit, at("login.log")]);
      await cluster.poll("a");
    }
    rmSync(at("login.log"));
    expect(await cluster.rows("a", "SELECT count(*) AS n FROM 'web:login*'")).toEqual([{ n: 100 }]);
    expect([storedLines("of ann"), storedLines("WARNING first login").length]).toEqual([[], 100]);
  });
});
