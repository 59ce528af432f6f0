/** `logmr patterns` and `patterns()` as their users see them. The rules are tested in `test/unit/analysis`. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { type Pattern, patterns } from "../../../src/client/library/query.js";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());

/** Each node has too few items to reveal the variable by itself. */
const [one = "", two = ""] = [
  ["lamp", "map"],
  ["boots", "tent"],
].map((items, index) => {
  const directory = join(processes.directory, `logs-${index}`);
  const lines = items.map(
    (item, minute) => `2026-03-02 10:0${minute}:0${index},000 INFO  [main] shop.Cart - cache miss for ${item}\n`,
  );
  mkdirSync(directory);
  writeFileSync(
    join(directory, "app.log"),
    `${lines.join("")}2026-03-02 10:09:0${index},000 ERROR [main] shop.Cart - no answer in ${index} ms\n`,
  );
  return directory;
});

const withoutLocations = (found: readonly Pattern[]): readonly object[] => found.map(({ first: _, ...rest }) => rest);

test("the table lists new patterns first", async () => {
  const { stdout, stderr } = await runClient(["patterns", one, two, "--output", "table", "--tz", "+02:00", "-n", "1"]);
  expect(stdout).toMatch(
    /^lines {2}12:00 {2}12:09 {2}level {4}new {4}pattern\n.*\n {4}2 .* error {2}12:09 {2}no answer in <\*> ms\n$/,
  );
  expect(stderr).toContain("1 of 2 patterns is new, since 2026-03-02 12:09 +02:00. 1 shown; --all prints all.");
});

test.each([
  ["2026-02-20", "02-20  03-02"],
  ["2024-06-24", "2024    2026"],
])("the chart of a log that starts on %s has dates or years at both ends", async (start, title) => {
  const file = join(processes.directory, `${start}.log`);
  const linesOn = (day: string): string => `${day} 10:00:00,000 INFO  [main] shop.Cart - saved\n`.repeat(5);
  writeFileSync(file, linesOn(start) + linesOn("2026-03-02"));
  expect((await runClient(["patterns", file, "--output", "table"])).stdout).toContain(`lines  ${title}  `);
});

test("a cluster gives the same patterns as the files, and a missing node is named with exit code 4", async () => {
  const local = await patterns({ files: [one, two] });
  expect(local.patterns).toMatchObject([
    { lines: 2, new: true },
    { pattern: "cache miss for <*>", lines: 4, new: false },
  ]);
  const first = await processes.node(["--name", "one", "--logs", `app=${one}`, "--threads", "1"]);
  const second = await processes.node([
    "--name",
    "two",
    "--logs",
    `app=${two}`,
    "--threads",
    "1",
    "--join",
    first.listen,
  ]);
  await eventually(async () => {
    const seen = await patterns({ node: first.grpc });
    return seen.lines === local.lines ? { found: true, seen } : { seen };
  });
  const { code, stdout } = await runClient(["patterns", "--node", first.grpc]);
  expect([code, withoutLocations(JSON.parse(stdout))]).toEqual([0, withoutLocations(local.patterns)]);
  second.process.kill("SIGKILL");
  await second.ended;
  const incomplete = await runClient(["patterns", "app:", "-e", "level:error", "--node", first.grpc]);
  expect(incomplete).toMatchObject({ code: 4, stderr: expect.stringMatching(/\btwo\b/) });
  expect(JSON.parse(incomplete.stdout)).toMatchObject([{ lines: 1, first: { node: "one", file: "app:app.log" } }]);
});
