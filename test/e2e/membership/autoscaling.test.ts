/** A secured cluster whose machines enroll through a load balancer, and come and go without an operator. */

import { mkdirSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parseHostPort } from "../../../src/base/host-port.js";
import { type Finished, type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const LINE = '10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET / HTTP/1.1" 200 7 "-" "agent"\n';

const processes = new Processes();
const pathOf = (name: string): string => join(processes.directory, name);
const logmr = (...args: string[]): Promise<Finished> => runClient(args, { LOGMR_DATA_DIR: pathOf("first") });

/** The node to which the load balancer forwards new connections. */
let backend: NodeProcess;
const balancer = createServer((client) => {
  const server = connect(parseHostPort(backend.listen));
  for (const socket of [client, server]) socket.on("error", () => undefined);
  server.on("close", () => client.destroy());
  client.pipe(server).pipe(client);
});

function enroll(name: string, ...flags: string[]): Promise<NodeProcess> {
  const address = `127.0.0.1:${(balancer.address() as AddressInfo).port}`;
  return processes.node([
    "--name",
    name,
    "--threads",
    "1",
    "--join",
    address,
    "--token-file",
    pathOf("token"),
    ...flags,
  ]);
}

const untilListed = (expected: string): Promise<true> =>
  eventually(async () => {
    const members = JSON.parse((await logmr("members")).stdout) as readonly { name: string; state: string }[];
    const seen = members.map(({ name, state }) => `${name}=${state}`).join(" ");
    return seen === expected ? { found: true, seen } : { seen };
  });

async function stop(node: NodeProcess): Promise<void> {
  node.process.kill("SIGTERM");
  await node.ended;
}

let host: NodeProcess;
const HOST_FLAGS = ["--replace-dead", "--logs", `web=${pathOf("logs")}`];

beforeAll(async () => {
  mkdirSync(pathOf("logs"));
  writeFileSync(join(pathOf("logs"), "access.log"), LINE.repeat(10));
  backend = await processes.node(["--name", "first", "--threads", "1", "--new-cluster", "--data-dir", pathOf("first")]);
  await new Promise<void>((resolve) => balancer.listen(0, "127.0.0.1", resolve));
  writeFileSync(pathOf("token"), (await logmr("cluster", "token", "--reusable", "--for", "1d")).stdout, {
    mode: 0o600,
  });
  host = await enroll("host", ...HOST_FLAGS);
  await untilListed("first=alive host=alive");
});
afterAll(async () => {
  await processes.close();
  balancer.close();
});

test("an ephemeral worker enrolls at a node that did not create the token, and leaves without a trace", async () => {
  const first = backend;
  backend = host;
  const worker = await enroll("worker", "--ephemeral");
  backend = first;
  await untilListed("first=alive host=alive worker=alive");
  expect((await logmr("members", "--output", "text")).stdout).toContain("worker  alive; ephemeral");
  await stop(worker);
  await untilListed("first=alive host=alive");
  expect((await logmr("members", "--all")).stdout).not.toContain("worker");
});

test("a re-imaged host takes the place of its predecessor, and its logs count once", async () => {
  await stop(host);
  const waiting = logmr("query", "SELECT count(*) AS lines FROM 'web:*.log'");
  host = await enroll("host", ...HOST_FLAGS);
  expect(await waiting).toMatchObject({ code: 0, stdout: '{"lines":10}\n' });
  await untilListed("first=alive host=alive");
});

test("several members are retired at once, or none if a name is wrong", async () => {
  const others = await Promise.all([enroll("a", "--back-within", "1s"), enroll("b")]);
  await untilListed("a=alive b=alive first=alive host=alive");
  expect(await logmr("members", "retire", "b", "typo", "--yes")).toMatchObject({ code: 3 });
  await Promise.all(others.map(stop));
  await eventually(async () => {
    const seen = await logmr("members", "retire", "--dead");
    return seen.stderr.includes("removes a (") ? { found: true, seen } : { seen };
  });
  expect((await logmr("members", "retire", "host", "--dead", "--yes")).stdout).toMatch(/^Retired host, a\. /);
  expect(await host.ended).toBe(78);
  await untilListed("b=dead first=alive");
});
