/** Discovery through a real Consul agent on loopback. Needs `consul` on the PATH. */

import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { Seeds } from "../../../src/node/seeds.js";
import { freePort, type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const hasConsul = spawnSync("consul", ["-h"]).error === undefined;

const processes = new Processes();
const agents: ChildProcess[] = [];
afterAll(async () => {
  for (const agent of agents) agent.kill("SIGKILL");
  await processes.close();
});

async function startConsul(httpPort: number, ...extraSettings: string[]): Promise<ChildProcess> {
  const ports = `ports { dns = -1, grpc = -1, serf_wan = -1, serf_lan = ${await freePort()}, server = ${await freePort()} }`;
  const settings = ["disable_update_check = true", ports, ...extraSettings].flatMap((hcl) => ["-hcl", hcl]);
  const agent = spawn("consul", ["agent", "-dev", "-bind", "127.0.0.1", "-http-port", `${httpPort}`, ...settings], {
    stdio: "ignore",
  });
  agents.push(agent);
  return agent;
}

const untilEqual = (read: () => Promise<readonly string[]>, expected: readonly string[]): Promise<true> =>
  eventually(async () => {
    const seen = await read().catch((error: unknown) => [String(error)]);
    return [...seen].sort().join() === [...expected].sort().join() ? { found: true, seen } : { seen };
  });

async function aliveAt({ grpc }: NodeProcess): Promise<readonly string[]> {
  const members = JSON.parse((await runClient(["members", "--node", grpc])).stdout) as {
    name: string;
    state: string;
  }[];
  return members.flatMap(({ name, state }) => (state === "alive" ? name : []));
}

const ROOT_TOKEN = "root";
const DENY_BY_DEFAULT = `acl { enabled = true, default_policy = "deny", tokens { master = "${ROOT_TOKEN}", agent = "${ROOT_TOKEN}" } }`;

/** Retries until the agent has started. */
const put = (url: string, body: object): Promise<{ readonly ID: string; readonly SecretID: string }> =>
  eventually(async () => {
    const init = { method: "PUT", headers: { "X-Consul-Token": ROOT_TOKEN }, body: JSON.stringify(body) };
    const response = await fetch(url, init).catch(() => undefined);
    const seen = await response?.text();
    return response?.ok === true ? { found: JSON.parse(seen || "{}"), seen } : { seen };
  });

const until = (isTrue: () => boolean, seen: unknown): Promise<true> =>
  eventually(async () => (isTrue() ? { found: true, seen } : { seen }));

/** The discovery of a node with this peer-to-peer port, without the rest of the node. */
function discoveryOf(port: number, consul: string, consulTokenFile?: string) {
  const warnings: unknown[] = [];
  const warn = ({ reason }: Record<string, unknown>): void => void warnings.push(reason);
  const config = { join: [], peersFile: undefined, consul, consulService: "logmr", consulTokenFile };
  const listen = `127.0.0.1:${port}`;
  const self = { id: nodeId(`node-${port}`), name: `node-${port}`, listen, grpc: listen, http: listen };
  return { seeds: new Seeds(config, { info: warn, warn, error: warn }), self, warnings };
}

describe.skipIf(!hasConsul)("nodes with --consul (skipped without the consul program)", () => {
  test("wait for the agent, find each other, register again after its restart, and deregister", async () => {
    const port = await freePort();
    const url = `http://127.0.0.1:${port}`;
    const registered = async (): Promise<readonly string[]> => {
      const response = await fetch(`${url}/v1/health/service/logmr?passing=true`);
      return ((await response.json()) as { Service: { Meta: { name: string } } }[]).map(
        ({ Service }) => Service.Meta.name,
      );
    };
    const names = ["a", "b", "c"];
    const starting = Promise.all(
      names.map((name) => processes.node(["--name", name, "--threads", "1", "--consul", url])),
    );
    const agent = await startConsul(port);
    const nodes = await starting;
    for (const node of nodes) await untilEqual(() => aliveAt(node), names);

    agent.kill("SIGKILL");
    await new Promise((resolve) => agent.once("close", resolve));
    await startConsul(port);
    await untilEqual(registered, names);

    nodes[0]?.process.kill("SIGTERM");
    await nodes[0]?.ended;
    expect([...(await registered())].sort()).toEqual(["b", "c"]);
  });

  test("wait with advice while their token lacks node:read, even if they have run alone before", async () => {
    const port = await freePort();
    const url = `http://127.0.0.1:${port}`;
    await startConsul(port, DENY_BY_DEFAULT);
    const policy = { Name: "logmr", Rules: 'service "logmr" { policy = "write" }' };
    const { ID } = await put(`${url}/v1/acl/policy`, policy);
    const tokenFile = join(processes.directory, "consul-token");
    writeFileSync(tokenFile, (await put(`${url}/v1/acl/token`, { Policies: [{ ID }] })).SecretID, { mode: 0o600 });
    const [fresh, restarted] = [discoveryOf(1, url, tokenFile), discoveryOf(2, url, tokenFile)];
    const registered = [fresh.seeds.register(fresh.self, undefined), restarted.seeds.register(restarted.self, [])];
    const rule = 'node_prefix "" { policy = "read" }';
    for (const { warnings } of [fresh, restarted]) {
      await until(() => warnings.filter((reason) => String(reason).includes(rule)).length >= 2, warnings);
    }

    await put(`${url}/v1/acl/policy/${ID}`, { ...policy, ID, Rules: `${policy.Rules}\n${rule}` });
    await Promise.all(registered);
    expect([fresh.seeds.current, restarted.seeds.current]).toEqual([["127.0.0.1:2"], ["127.0.0.1:1"]]);
  });

  test("receive a new peer through a blocking query, despite a failing check of the machine", async () => {
    const port = await freePort();
    const url = `http://127.0.0.1:${port}`;
    await startConsul(port);
    await put(`${url}/v1/agent/check/register`, { Name: "disk", TTL: "1h", Status: "critical" });
    const paths: string[] = [];
    const proxy = createServer((incoming, response) => {
      const { method, url: path = "" } = incoming;
      paths.push(path);
      const forwarded = request(url + path, { method }, (answer) => {
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
      });
      incoming.pipe(forwarded.on("error", () => response.destroy()));
    });
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void proxy.close());
    const first = discoveryOf(1, `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
    await first.seeds.register(first.self, undefined);
    paths.length = 0;
    const changes: unknown[] = [];
    const stop = first.seeds.follow(first.self, (seeds) => changes.push(seeds));
    await until(() => paths.length > 0, paths);

    const second = discoveryOf(2, url);
    await second.seeds.register(second.self, undefined);
    await until(() => changes.length > 0, paths);
    await stop();
    expect(changes).toEqual([["127.0.0.1:2"]]);
    expect(paths.filter((path) => path.includes("/health/") && !/\?index=[1-9]\d*&wait=/.test(path))).toEqual([]);
    expect(paths.at(-1)).toContain("/deregister/");
  });
});
