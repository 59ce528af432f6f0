import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Processes, runClient, runNode } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const LINE = '10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET / HTTP/1.1" 200 7 "-" "agent"\n';
const COUNT = "SELECT count(*) AS lines FROM 'web:*.log'";

const processes = new Processes();
afterAll(() => processes.close());

const logsOf = (name: string, lines: number): string => {
  const directory = join(processes.directory, `logs-${name}`);
  mkdirSync(directory);
  writeFileSync(join(directory, "access.log"), LINE.repeat(lines));
  return `web=${directory}`;
};

test("A machine that lost its disk is replaced with one command, and its old node cannot rejoin on its own", async () => {
  const one = await processes.node(["--name", "one", "--threads", "1", "--logs", logsOf("one", 100)]);
  const flags = ["--name", "two", "--threads", "1", "--join", one.listen];
  const oldFlags = [...flags, "--data-dir", join(processes.directory, "old"), "--logs", logsOf("old", 20)];
  const old = await processes.node(oldFlags);
  const runQuery = (): ReturnType<typeof runClient> =>
    runClient(["query", COUNT, "--node", one.grpc, "--output", "json"]);
  const results = (lines: number): Promise<unknown> =>
    eventually(async () => {
      const seen = await runQuery();
      return seen.code === 0 && seen.stdout.includes(`:${lines}}`) ? { found: true, seen } : { seen };
    });
  await results(120);

  old.process.kill("SIGKILL");
  await old.ended;
  await processes.node([...flags, "--logs", logsOf("new", 3)]);
  const refused = await runQuery();
  expect([refused.code, refused.stderr]).toEqual([5, expect.stringContaining("logmr members retire two")]);

  const unsure = await runClient(["members", "retire", "two", "--node", one.grpc]);
  expect([unsure.code, unsure.stderr]).toEqual([2, expect.stringContaining("web, 1 file, 1.5 KiB when last seen")]);
  const retired = await runClient(["members", "retire", "two", "--yes", "--node", one.grpc]);
  expect(retired).toMatchObject({ code: 0, stdout: "Retired two. The change is stored on 2 members.\n" });
  const result = await runQuery();
  expect([result.code, JSON.parse(result.stdout)]).toEqual([0, [{ lines: 103 }]]);

  const listeners = ["--listen", "127.0.0.1:0", "--grpc", "127.0.0.1:0", "--http", "127.0.0.1:0"];
  const back = await processes.nodeWith([...listeners, ...oldFlags]);
  expect(await back.ended).toBe(78);
  expect(back.log()).toContain("start it once with --new-identity");
  expect((await runNode([...listeners, ...oldFlags])).code).toBe(78);
  await processes.nodeWith([...listeners, ...oldFlags, "--new-identity"]);
  await results(123);
});
