/** `logmr why` as a command and in the library, on local files and on a cluster. */

import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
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

test("The command and the library accept healthy logs as the baseline", async () => {
  const [good, bad] = [join(processes.directory, "good.log"), join(processes.directory, "bad.log")];
  const usual = "2026-03-02T10:00:00Z INFO started\n2026-03-02T10:00:01Z ERROR cache is cold\n";
  writeFileSync(good, usual);
  writeFileSync(bad, `${usual}2026-03-02T10:00:09Z ERROR schema is outdated\n`);
  const { stdout } = await runClient(["why", bad, "--baseline-input", good]);
  expect(stdout).toContain('"schema is outdated"');
  expect(stdout).toContain("1 match from");
  expect((await why({ files: bad, baselineInput: good })).incidents).toMatchObject([
    { window: { matches: 1 }, chain: [{ message: "schema is outdated" }] },
  ]);
});

test("A trace of a million spans is analyzed within --memory, and does not hide the other traces", async () => {
  const [file, probe, peak] = ["spans.log", "probe.cjs", "peak"].map((name) => join(processes.directory, name));
  writeFileSync(
    probe,
    `process.on("exit", () => require("fs").writeFileSync(${JSON.stringify(peak)}, String(process.resourceUsage().maxRSS)));`,
  );
  const analyze = async (spansPerSecond: number): Promise<number> => {
    writeFileSync(file, "");
    for (let second = 0; second < 2000; second++) {
      const time = new Date(Date.UTC(2026, 2, 2, 10, 0, second)).toISOString();
      const span = (trace_id: string, id: number): string => {
        const [level, service] = [second >= 1800 && id % 3 < 2 ? "error" : "info", ["api", "store", "disk"][id % 3]];
        return `${JSON.stringify({ time, level, service, msg: "finished", trace_id, span_id: `s${id}`, parent_id: `s${id - 1}`, duration_ms: 5 })}\n`;
      };
      const huge = Array.from({ length: spansPerSecond }, (_, index) => span("huge", second * spansPerSecond + index));
      appendFileSync(file, [...[0, 1, 2].map((id) => span(`t${second}`, id)), ...huge].join(""));
    }
    const flags = ["why", file, "--memory", "128MiB", "--threads", "1", "--output", "json"];
    const { code, stdout, stderr } = await runClient(flags, { NODE_OPTIONS: `--require ${probe}` });
    expect(code, stderr).toBe(0);
    expect(JSON.parse(stdout).incidents).toMatchObject([
      { onset: "2026-03-02T10:30:00.000Z", evidence: "traces", chain: [{ service: "store" }, { service: "api" }] },
    ]);
    return Number(readFileSync(peak, "utf8")) / 1024;
  };
  const programMib = await analyze(0);
  expect(await analyze(500)).toBeLessThan(programMib + 128);
}, 180_000);
