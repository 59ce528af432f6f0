/** `logmr forget` removes what `logmr search` finds. */

import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { KeepCluster, QUICKLY } from "../../support/clusters/keep-cluster.js";
import { eventually } from "../../support/polling.js";
import { KubernetesServer } from "../../support/servers/kubernetes-server.js";

const [cluster, server] = [new KeepCluster(), new KubernetesServer()];
const SEED = Number(process.env.LOGMR_SEED ?? 1);
const ROUNDS = 16;
const RECORDS = 24 * ROUNDS;
const timeOf = (n: number): string => new Date(Date.UTC(2026, 2, 2, 10, 0, n)).toISOString();
/** Each round searches records of its own, which lie between those that earlier rounds have removed. */
const wordsOf = (n: number): string => `round${n % ROUNDS}x ${n % 3 === 0 ? "card" : "cash"} number${n}`;
const jsonOf = (n: number): string =>
  JSON.stringify({ time: timeOf(n), level: n % 5 === 0 ? "error" : "info", user: { id: n % 7 }, msg: wordsOf(n) });

beforeAll(async () => {
  const logs = new Map<string, (n: number) => string>([
    ["app.log", (n) => (n % 11 === 10 ? `panic: ${wordsOf(n)}\n` : `${jsonOf(n)}\n`)],
    [
      "java.log",
      (n) =>
        `${timeOf(n).replace("T", " ").slice(0, 19)},000 ERROR [main] app.Pay - user.id:3 failed\njava.lang.Error: ${wordsOf(n)}\n\tat app.Pay.run(Pay.java:1)\n`,
    ],
  ]);
  for (const [index, hold] of ["legal", "none"].entries()) {
    const uid = `0d1f6c2e-7b1a-4c57-9a3e-00000000000${index}`;
    server.change("ADDED", "a", { name: hold, namespace: "shop", uid, labels: { hold } });
    logs.set(
      `shop_${hold}_${uid}/app/0.log`,
      (n) => `${timeOf(n)} stdout P ${jsonOf(n).slice(0, 50)}\n${timeOf(n)} stdout F ${jsonOf(n).slice(50)}\n`,
    );
  }
  for (const [name, recordOf] of logs) {
    const path = join(cluster.logs("a"), name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, Array.from({ length: RECORDS }, (_, n) => recordOf(n)).join(""));
  }
  writeFileSync(join(cluster.directory, "token"), server.token);
  writeFileSync(join(cluster.directory, "ca.crt"), "unused without TLS");
  server.nodes.add("a");
  const kubernetes = [
    "--kubernetes-node",
    "a",
    "--kubernetes-api",
    await server.listen(),
    "--kubernetes-account",
    cluster.directory,
  ];
  await cluster.start("a", ["--keep", "web=7d", ...QUICKLY, ...kubernetes]);
  await eventually(async () => {
    const seen = (await search("label.hold:legal")).length;
    return { found: seen === RECORDS || undefined, seen };
  });
  for (const name of logs.keys()) rmSync(join(cluster.logs("a"), name));
});

afterAll(async () => {
  await cluster.close();
  server.close();
});

async function search(...words: readonly string[]): Promise<readonly string[]> {
  const { code, stdout, stderr } = await cluster.run("a", ["search", ...words, "web:", "--output", "ndjson"]);
  expect(code, stderr).toBe(0);
  return stdout.split("\n").filter(Boolean).sort();
}

const term = fc
  .tuple(
    fc.constantFrom("", "-"),
    fc.constantFrom(
      "card",
      "label.hold:legal",
      "label.hold:none",
      "user.id:3",
      "user.id:>2",
      "level:error",
      "Pay.java",
      "pod:legal",
      "panic",
    ),
  )
  .map((parts) => parts.join(""));
const text = fc
  .tuple(fc.array(term, { minLength: 1, maxLength: 2 }), fc.constantFrom(" ", " OR "))
  .map(([terms, joint]) => terms.join(joint));
const range = fc.oneof(
  fc.constant([]),
  fc.nat(RECORDS / 2).map((n) => ["--since", timeOf(n), "--until", timeOf(n + RECORDS / 2)]),
);

test("forget refuses to exclude by a field that the logs lack", async () => {
  const before = await search("");
  expect(await cluster.run("a", ["forget", "card -usr.id:3", "web:", "--yes"])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('"usr.id" is not a field'),
  });
  expect(await search("")).toEqual(before);
});

test("forget removes exactly the records that search finds", async () => {
  const random = fc.sample(fc.tuple(text, range), { seed: SEED, numRuns: ROUNDS - 2 });
  const fixed = [
    ["card -label.hold:legal", []],
    ['_time:<"2026-03-02 10:03:00"', ["--tz", "+02:00"]],
  ] as const;
  let rest = await search("");
  for (const [round, [terms, flags]] of [...fixed, ...random].entries()) {
    const words = [`round${round}x (${terms})`, ...flags];
    const found = new Set(await search(...words));
    expect(await cluster.run("a", ["forget", ...words, "web:", "--yes"]), words.join(" ")).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`Removed ${found.size} record`),
    });
    rest = rest.filter((record) => !found.has(record));
    expect(await search(""), words.join(" ")).toEqual(rest);
  }
  expect(rest.length).toBeLessThan(4 * RECORDS - ROUNDS);
}, 900_000);

test("forget names the alert rules that have values from the logs", async () => {
  const rules = join(cluster.directory, "rules.yaml");
  writeFileSync(
    join(cluster.logs("a"), "login.log"),
    `${JSON.stringify({ time: new Date(), email: "ann@example.com" })}\n`,
  );
  const rule = {
    name: "logins",
    sources: ["web"],
    every: "1s",
    window: "1h",
    sql: "SELECT email, count(*) GROUP BY email",
  };
  writeFileSync(rules, JSON.stringify({ rules: [rule] }));
  expect(await cluster.run("a", ["alerts", "apply", rules])).toMatchObject({ code: 0 });
  const listed = async (): Promise<string> => (await cluster.run("a", ["alerts", "list", "--output", "json"])).stdout;
  await eventually(async () => {
    const seen = await listed();
    return { found: seen.includes("ann@") || undefined, seen };
  });
  rmSync(join(cluster.logs("a"), "login.log"));
  expect((await cluster.run("a", ["forget", "ann@example.com", "web:", "--yes"])).stdout).toContain(
    "logmr alerts delete logins\n",
  );
  expect((await cluster.run("a", ["alerts", "delete", "logins"])).code).toBe(0);
  await cluster.run("a", ["alerts", "apply", rules]);
  expect(await listed()).not.toContain("ann@");
});
