/** A node that listens on all interfaces advertises an address that others can join. */

import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { parseHostPort } from "../../../src/base/host-port.js";
import { ownInterfaces } from "../../../src/node/settings/own-host.js";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());

test("A node with --listen 0.0.0.0 advertises a joinable address, not that of a container bridge", async () => {
  const dataDir = join(processes.directory, "first");
  const first = await processes.node(["--name", "first", "--data-dir", dataDir, "--new-cluster"], "0.0.0.0");
  const { host } = parseHostPort(first.listen);
  const addressesOf = (isBridge: boolean): readonly string[] =>
    ownInterfaces()
      .filter((found) => found.isBridge === isBridge)
      .flatMap(({ addresses }) => addresses.map(({ address }) => address));
  expect(addressesOf(false)).toContain(host);
  expect(addressesOf(true)).not.toContain(host);

  const { stdout: token } = await runClient(["cluster", "token", "--data-dir", dataDir]);
  const joinFlags = ["--name", "second", "--join", first.listen, "--token", token.trim()];
  const second = await processes.node(joinFlags, "0.0.0.0");
  const members = await eventually(async () => {
    const { stdout, stderr } = await runClient(["members", "--data-dir", dataDir, "--output", "json"]);
    const seen = JSON.parse(stdout || "[]") as readonly { readonly listen: string; readonly state: string }[];
    const alive = seen.filter(({ state }) => state === "alive").map(({ listen }) => listen);
    return alive.length === 2 ? { found: alive, seen } : { seen: stdout + stderr };
  });
  expect([...members].sort()).toEqual([first.listen, second.listen].sort());
});
