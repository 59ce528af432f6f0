/** A node that starts before its network interface is up. */

import { EventEmitter } from "node:events";
import { beforeEach, expect, test, vi } from "vitest";
import { parseNodeConfig } from "../../../src/node/settings/config.js";
import { advertised, resolveListeners } from "../../../src/node/settings/listeners.js";
import type { Log } from "../../../src/ports/log.js";

const network = vi.hoisted(() => ({ isUp: false }));

vi.mock("node:dgram", () => ({
  createSocket: () => {
    const socket = new EventEmitter();
    // Like a real socket, it reports an error to the callback if there is one, and then has the wildcard address.
    const connect = (_port: number, _host: string, callback?: (error?: Error) => void): void => {
      const error = network.isUp ? undefined : new Error("connect ENETUNREACH");
      process.nextTick(() => (callback ? callback(error) : socket.emit(error ? "error" : "connect", error)));
    };
    const address = () => ({ address: network.isUp ? "192.0.2.7" : "0.0.0.0" });
    return Object.assign(socket, { connect, address, close: () => undefined });
  },
}));
vi.mock("node:os", async (original) => ({
  ...(await original<typeof import("node:os")>()),
  networkInterfaces: () => (network.isUp ? { late0: [{ address: "192.0.2.7", family: "IPv4", internal: false }] } : {}),
}));

beforeEach(() => {
  network.isUp = false;
});

const config = (values: Record<string, unknown>) =>
  parseNodeConfig([{ label: (name) => `--${name}`, values: { ...values, insecure: true } }]);
const PEER = "192.0.2.1:7400";
const WILDCARDS = { listen: "0.0.0.0:1", grpc: "0.0.0.0:2", http: "0.0.0.0:3" };

test("No listener is chosen until there is a route to a seed", async () => {
  expect(await resolveListeners(config({ join: PEER }))).toEqual({ unresolved: [`${PEER}: connect ENETUNREACH`] });
  network.isUp = true;
  expect(await resolveListeners(config({ join: PEER }))).toMatchObject({ grpc: "192.0.2.7:7401" });
});

test.each([
  ["a seed", { join: PEER }, [], "192.0.2.7:2"],
  ["members from an earlier run", {}, [PEER], "192.0.2.7:2"],
  ["no peers", {}, [], "127.0.0.1:2"],
  ["peers on its own machine only", {}, ["127.0.0.2:7400"], "127.0.0.1:2"],
])(
  "A node on all interfaces with %s advertises an address that its peers can reach",
  async (_case, values, formerPeers, grpc) => {
    const bringUp = (): void => {
      network.isUp = true;
    };
    const log = { warn: bringUp } as unknown as Log;
    expect(await advertised(WILDCARDS, config(values), { formerPeers, log })).toMatchObject({ grpc });
  },
);
