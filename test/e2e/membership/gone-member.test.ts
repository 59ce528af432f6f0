import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const LINE = '10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET / HTTP/1.1" 200 7 "-" "agent"\n';
const COUNT = "SELECT count(*) AS lines FROM 'web:*.log'";

/** With two nodes, no third can confirm a death, so detection takes half a minute. */
const TIMEOUT_MS = 300_000;

const processes = new Processes();
afterAll(() => processes.close());

function start(name: string, lines: number, joined?: NodeProcess) {
  const directory = join(processes.directory, `logs-${name}`);
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "access.log"), LINE.repeat(lines));
  return processes.node([
    ...["--name", name, "--threads", "1", "--gone-after", "2s"],
    ...["--data-dir", join(processes.directory, name), "--logs", `web=${directory}`],
    ...(joined === undefined ? [] : ["--join", joined.listen]),
  ]);
}

test(
  "With --gone-after, results exclude an absent member with a note, and include it again when it returns",
  async () => {
    const one = await start("one", 100);
    const two = await start("two", 20, one);
    const untilCounted = (lines: number) =>
      eventually(async () => {
        const seen = await runClient(["query", COUNT, "--node", one.grpc, "--output", "json", "--wait", "0s"]);
        return seen.stdout.includes(`:${lines}}`) ? { found: seen, seen } : { seen };
      });
    await untilCounted(120);
    two.process.kill("SIGKILL");
    await two.ended;
    expect(await untilCounted(100)).toEqual({
      code: 0,
      stdout: expect.any(String),
      stderr: 'logmr: "web" on two was skipped: absent for longer than --gone-after\n',
    });
    await start("two", 20, one);
    expect(await untilCounted(120)).toMatchObject({ code: 0, stderr: "" });
  },
  TIMEOUT_MS,
);
