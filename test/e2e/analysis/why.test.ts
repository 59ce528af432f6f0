/** `logmr why` as a command and in the library, on local files and on a cluster. */

import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { why } from "../../../src/client/library/query.js";
import { NODES } from "../../../src/demo/scenarios.js";
import { writeIncident } from "../../support/logs/write-incident.js";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());
const logs = join(processes.directory, "logs");
const truth = writeIncident(logs, { scenario: "deploy", seed: 1, hours: 2, requestsPerMinute: 50 });

test("A cluster gives the result of the local directories, and names a missing node with exit code 4", async () => {
  const start = (name: string, ...flags: readonly string[]) =>
    processes.node([
      ...[
        "--name",
        name,
        "--data-dir",
        join(processes.directory, name),
        "--logs",
        `web=${join(logs, name)}`,
        "--threads",
        "1",
      ],
      ...flags,
    ]);
  const bystander = NODES.find((name) => name !== truth.values.node) ?? "";
  const first = await start(truth.values.node ?? "");
  const others = NODES.filter((name) => name !== truth.values.node);
  const [lost] = await Promise.all(others.map((name) => start(name, "--join", first.listen)));
  await eventually(async () => {
    const { stdout } = await runClient(["members", "--node", first.grpc, "--output", "json"]);
    return { ...(stdout.match(/"alive"/g)?.length === NODES.length && { found: true }), seen: stdout };
  });
  const essence = ({ onset, summary, findings, patterns }: Awaited<ReturnType<typeof why>>): unknown => {
    return { onset, summary, patterns, findings: findings.map(({ search: _, ...finding }) => finding) };
  };
  const whole = await runClient(["why", "--node", first.grpc, "--output", "json"]);
  expect(whole.code, whole.stderr).toBe(0);
  expect(essence(JSON.parse(whole.stdout))).toEqual(essence(await why({ files: logs })));
  expect(JSON.parse(whole.stdout).findings).toContainEqual(
    expect.objectContaining({ field: "node", value: truth.values.node }),
  );

  lost?.process.kill("SIGTERM");
  await lost?.ended;
  const partial = await runClient(["why", "web:", "--node", first.grpc, "--output", "json"]);
  expect(partial).toMatchObject({ code: 4, stderr: expect.stringContaining(bystander) });
  expect(JSON.parse(partial.stdout)).toMatchObject({ onset: expect.any(String), missingNodes: [bystander] });
});

test("A search whose matches rose suggests a command that explains them", async () => {
  const { stderr } = await runClient(["search", "level:error", logs, "-n", "1", "--output", "text"]);
  const [, command = ""] = /^Matches rose at \d\d:\d\d: .*\nNext: logmr (.*)$/m.exec(stderr) ?? [];
  expect((await runClient(command.split(" "))).stdout).toContain(`node ${truth.values.node}`);
});

test.each([
  [["--to", "14:00"], "--to needs --from"],
  [["--from", "2026-03-10T14:00", "--to", "2026-03-10T13:00"], "--to must be later than --from"],
  [["--duration", "duraton_ms"], 'did you mean "duration_ms"'],
  [["-e", "(error"], "is not closed"],
])("%j is a usage error", async (flags, message) => {
  expect(await runClient(["why", logs, ...flags])).toMatchObject({
    code: 2,
    stdout: "",
    stderr: expect.stringContaining(message),
  });
});
