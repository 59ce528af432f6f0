import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { untilProblems } from "../../support/doctor.js";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());

const TEN_MINUTES_AHEAD = {
  NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent("const { now } = Date; Date.now = () => now() + 600_000;")}`,
};

test("A skewed clock is reported by members, a metric and the notes of a query, on every node", async () => {
  const logs = join(processes.directory, "logs");
  mkdirSync(logs);
  writeFileSync(join(logs, "app.log"), `${new Date().toISOString()} a line\n`);
  const first = await processes.node(["--name", "one", "--threads", "1", "--logs", `app=${logs}`]);
  const joining = ["--threads", "1", "--join", first.listen];
  await processes.node(["--name", "two", ...joining]);
  const query = (node: string) => runClient(["query", "SELECT count(*) FROM 'app:*'", "--node", node]);
  expect((await query(first.grpc)).stderr).not.toContain("skew");
  for (const command of [
    ["search", "line"],
    ["query", "SELECT count(*)"],
  ]) {
    const recent = [...command, "app:", "--since", "2m", "--node", first.grpc];
    expect((await runClient(recent)).stderr).not.toContain("clock");
    expect((await runClient(recent, TEN_MINUTES_AHEAD)).stderr).toMatch(/this machine's is (9|10) min.* ahead/);
  }

  const fast = await processes.node(["--name", "fast", ...joining], "127.0.0.1", TEN_MINUTES_AHEAD);
  for (const { grpc, http } of [first, fast]) {
    await eventually(async () => {
      const { stdout } = await runClient(["members", "--node", grpc, "--output", "text"]);
      const isReported =
        /fast +alive; its clock is (10 min|9 min 59 s|10 min 1 s) ahead\none +alive\ntwo +alive\n/.test(stdout);
      return isReported ? { found: true, seen: stdout } : { seen: stdout };
    }, 30_000);
    expect(await query(grpc)).toMatchObject({ code: 0, stderr: expect.stringMatching(/Clock skew: fast is .* ahead/) });
    const metrics = await (await fetch(`http://${http}/metrics`)).text();
    expect(Number(/^logmr_clock_skew_seconds (.*)$/m.exec(metrics)?.[1])).toBeCloseTo(600, -1);
  }
  await untilProblems(["--node", first.grpc], ["clock-skew fast"]);
});
