import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { untilProblems } from "../../support/doctor.js";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { SilentProxy } from "../../support/servers/silent-proxy.js";

const processes = new Processes();
const proxy = new SilentProxy();
afterAll(async () => {
  proxy.close();
  await processes.close();
});

const portOf = (address: string): number => Number(address.split(":").at(-1));

/** Returns the flags for a private source with the given number of lines. */
function logsOf(name: string, lines: number): readonly string[] {
  const directory = join(processes.directory, `logs-${name}`);
  mkdirSync(directory);
  writeFileSync(join(directory, "a.log"), "line\n".repeat(lines));
  return ["--logs", `web=${directory}`, "--threads", "1"];
}

/** The second node advertises an address where only its peer-to-peer port is open. */
test("members reports an unreachable gRPC port until it is opened", async () => {
  const first = await processes.node(["--name", "first", ...logsOf("first", 10)]);
  const flags = [
    "--name",
    "second",
    "--advertise",
    "127.0.2.2",
    "--join",
    first.listen,
    "--insecure",
    ...logsOf("second", 5),
  ];
  const second = await processes.node(flags, "127.0.1.2");
  await proxy.forward("127.0.2.2", portOf(second.listen), "127.0.1.2");
  const complaint = `second: first cannot reach ${second.grpc} (gRPC, refused); this node's connections come from 127.0.0.1: start it with --advertise 127.0.0.1, or open the port`;
  const members = async () => await runClient(["members", "--node", first.grpc]);
  const reported = await eventually(async () => {
    const seen = await members();
    return seen.stderr.includes(complaint) ? { found: seen, seen } : { seen };
  });
  expect(JSON.parse(reported.stdout)).toMatchObject([
    { name: "first" },
    { name: "second", state: "alive", blocked: [{ why: "refused" }] },
  ]);
  await untilProblems(["--node", first.grpc], ["port-blocked second"]);
  expect(second.log()).toContain("Other members cannot reach this node");
  expect(second.log()).toContain(`${second.grpc}, and its connections come from 127.0.0.1. Allow TCP ports`);
  const health = await fetch(`http://127.0.1.2:${portOf(second.http)}/healthz`);
  expect(await health.text()).toBe(`ok\n${complaint.slice("second: ".length)}\n`);
  const runQuery = async () =>
    await runClient([
      "query",
      "SELECT count(*) AS n FROM 'web:*.log'",
      "--format",
      "plain",
      "--node",
      first.grpc,
      "--output",
      "json",
    ]);
  const without = await runQuery();
  expect([without.code, JSON.parse(without.stdout)]).toEqual([4, [{ n: 10 }]]);
  expect(without.stderr).toContain(
    `second is new, and no member has reached ${second.grpc} yet: its "web" logs were skipped`,
  );
  await proxy.forward("127.0.2.2", portOf(second.grpc), "127.0.1.2");
  await eventually(async () => {
    const seen = await members();
    return seen.stderr === "" ? { found: true, seen } : { seen };
  });
  // The channel that failed may still be backing off, so the first query can report that it waits.
  expect(await runQuery()).toMatchObject({ code: 0, stdout: expect.stringContaining('"n":15') });
  expect(await runQuery()).toMatchObject({ code: 0, stdout: expect.stringContaining('"n":15'), stderr: "" });
});
