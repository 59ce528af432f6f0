import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { SilentProxy } from "../../support/servers/silent-proxy.js";

const processes = new Processes();
const proxy = new SilentProxy();
afterEach(async () => {
  proxy.close();
  await processes.close();
});

const portOf = (address: string): number => Number(address.split(":").at(-1));

const LINE = '10.0.0.1 - - [10/Oct/2026:13:55:36 +0000] "GET / HTTP/1.1" 200 17\n';

/** A directory with a one-line log. */
function logs(name: string): string {
  const directory = join(processes.directory, name);
  mkdirSync(directory);
  writeFileSync(join(directory, "access.log"), LINE);
  return directory;
}

/** The nodes listen on their own loopback addresses, and reach each other only through the proxy. */
test("Nodes exit on SIGTERM even if the network drops all packets", async () => {
  const behindProxy = async (listen: string, advertise: string, flags: readonly string[]): Promise<NodeProcess> => {
    const own = ["--advertise", advertise, "--logs", `web=${logs(listen)}`, "--insecure"];
    const node = await processes.node([...flags, ...own], listen);
    for (const address of [node.listen, node.grpc]) await proxy.forward(advertise, portOf(address), listen);
    return node;
  };
  const first = await behindProxy("127.0.1.1", "127.0.2.1", []);
  const second = await behindProxy("127.0.1.2", "127.0.2.2", ["--join", `127.0.2.1:${portOf(first.listen)}`]);
  // Now each node has both kinds of connection to the other.
  for (const [host, { grpc }] of [
    ["127.0.1.1", first],
    ["127.0.1.2", second],
  ] as const) {
    const question = ["query", "SELECT count(*) AS n FROM 'web:*'", "--node", `${host}:${portOf(grpc)}`];
    await eventually(async () => {
      const { stdout, stderr } = await runClient(question);
      return stdout === '{"n":2}\n' ? { found: true, seen: stdout } : { seen: stderr };
    });
  }
  proxy.fallSilent();
  first.process.kill("SIGTERM");
  second.process.kill("SIGTERM");
  expect(await Promise.all([first.ended, second.ended])).toEqual([0, 0]);
});
