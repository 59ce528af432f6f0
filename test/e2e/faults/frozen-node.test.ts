import { randomUUID } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { NodeClient } from "../../../src/client/remote/node-client.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES } from "../../../src/job/request.js";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const LINE = '10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET / HTTP/1.1" 200 7 "-" "agent"\n';
const COUNT = "SELECT count(*) AS lines FROM 'web:*.log'";
/** By then the others have closed their connections to the dead member, so missed messages are not buffered. */
const HUNG_UP_MS = 17_000;

interface Listed {
  readonly name: string;
  readonly absentMs?: number;
}

const processes = new Processes();
afterAll(() => processes.close());

function start(name: string, lines: number, joined?: NodeProcess): Promise<NodeProcess> {
  const directory = join(processes.directory, `logs-${name}`);
  mkdirSync(directory);
  writeFileSync(join(directory, "access.log"), LINE.repeat(lines));
  const seed = joined === undefined ? [] : ["--join", joined.listen];
  return processes.node(["--name", name, "--threads", "1", "--logs", `web=${directory}`, ...seed]);
}

async function count(client: NodeClient): Promise<number> {
  const limits = { deadlineMs: DEFAULT_DEADLINE_MS, maxResultBytes: DEFAULT_MAX_RESULT_BYTES };
  const { jobId } = await client.submit(randomUUID(), { sql: COUNT, allowIncomplete: false, ...limits });
  return Number((await client.result(jobId)).table.rows[0]?.[0]);
}

test("The first result after a freeze includes the lines of a node that joined in the meantime", async () => {
  const one = await start("one", 1000);
  const two = await start("two", 200, one);
  // Connect before the freeze, so that the query is the first thing that the node handles afterward.
  const client = new NodeClient(one.grpc);
  await eventually(async () => {
    const seen = await count(client);
    return seen === 1200 ? { found: true, seen } : { seen };
  });
  one.process.kill("SIGSTOP");
  const untilSeenByTwo = (isSeen: (member: Listed) => boolean) =>
    eventually(async () => {
      const seen = JSON.parse((await runClient(["members", "--node", two.grpc])).stdout) as readonly Listed[];
      return seen.some(isSeen) ? { found: true, seen } : { seen };
    });
  await untilSeenByTwo(({ name, absentMs = 0 }) => name === "one" && absentMs >= HUNG_UP_MS);
  await start("three", 30, two);
  await untilSeenByTwo(({ name }) => name === "three");
  const result = count(client);
  one.process.kill("SIGCONT");
  expect(await result).toBe(1230);
  client.close();
});
