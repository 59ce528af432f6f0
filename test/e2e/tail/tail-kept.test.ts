import { appendFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { Tail } from "../../../src/client/tail/tail-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { KeepCluster, numberedLines, QUICKLY } from "../../support/clusters/keep-cluster.js";
import { TailProcess } from "../../support/clusters/tail-cluster.js";

let cluster: KeepCluster;
beforeEach(() => {
  cluster = new KeepCluster();
});
afterEach(() => cluster.close());

const at = (path: string): string => join(cluster.logs("a"), path);

/** Expects the lines from `first` up to `end` as earlier matches, and then one that is appended to `path`. */
async function expectTail(flags: readonly string[], first: number, end: number, path = "app.log"): Promise<void> {
  const tail = cluster.adopt(new TailProcess(["order", ...flags, "--node", cluster.node("a").grpc]));
  await tail.started();
  await tail.until(() => tail.lines.length >= end - first);
  const added = numberedLines(end, end + 1);
  appendFileSync(at(path), added);
  await tail.until(() => tail.lines.includes(added.trim()));
  expect(await tail.interrupt()).toBe(0);
  expect(tail.lines, flags.join(" ")).toEqual(
    numberedLines(first, end + 1)
      .trim()
      .split("\n"),
  );
  expect(tail.gaps).toEqual([]);
}

test("The earlier matches of a tail include each kept line once", async () => {
  writeFileSync(at("app.log"), numberedLines(0, 50));
  await cluster.start("a", ["--keep", "web=7d", ...QUICKLY]);
  await cluster.poll("a");
  renameSync(at("app.log"), at("app.log.1"));
  writeFileSync(at("app.log"), numberedLines(50, 60));
  await cluster.poll("a");
  rmSync(at("app.log.1"));
  await cluster.until("a", "SELECT count(*) AS lines FROM 'web:'", [{ lines: 60 }]);
  await expectTail(["web:"], 0, 60);
  await expectTail(["web:", "-n", "20"], 41, 61);
  await expectTail(["web:", "--since", "2026-03-02T00:00:30Z"], 30, 62);

  // No live file is left.
  for (const [index, inputs] of [["web:app.log*"], []].entries()) {
    await cluster.poll("a");
    rmSync(at("app.log"));
    await expectTail(inputs, 0, 63 + index);
  }
  await expectTail(["web:new.log"], 100, 100, "new.log");
});

test("A log that grows and is deleted between the start of a tail and its search is delivered once", async () => {
  writeFileSync(at("app.log"), numberedLines(0, 10));
  const { grpc } = await cluster.start("a", ["--keep", "web=7d", ...QUICKLY]);
  await cluster.poll("a");
  const expected = numberedLines(0, 21).trim().split("\n");
  const lines: string[] = [];
  const done = new Error("the last line has arrived");
  const tail = new Tail(
    { inputs: ["web:"], node: grpc },
    { search: parseSearch("order") },
    {
      async onStart() {
        appendFileSync(at("app.log"), numberedLines(10, 20));
        await cluster.poll("a");
        rmSync(at("app.log"));
        await cluster.until("a", "SELECT count(*) AS lines FROM 'web:app.log-*'", [{ lines: 20 }]);
        writeFileSync(at("next.log"), numberedLines(20, 21));
      },
      onRecords(records) {
        lines.push(...records.map(({ raw }) => raw));
        if (lines.at(-1) === expected.at(-1)) throw done;
      },
      onGap: () => undefined,
    },
  );
  await expect(tail.run()).rejects.toThrow(done.message);
  expect(lines).toEqual(expected);
});
