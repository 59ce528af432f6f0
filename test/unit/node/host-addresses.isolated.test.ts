/** A Debian host named "own", whose seed "dual" has an IPv6 and an IPv4 address. */

import { EventEmitter } from "node:events";
import { beforeEach, expect, test, vi } from "vitest";
import { addressChange } from "../../../src/node/address-watch.js";
import { parseNodeConfig } from "../../../src/node/settings/config.js";
import { advertised, loopbackWarning, resolveListeners } from "../../../src/node/settings/listeners.js";
import type { Log } from "../../../src/ports/log.js";

const machine = vi.hoisted(() => ({ device: "", address: "" }));

vi.mock("node:dns/promises", () => ({
  lookup: async (host: string) =>
    (({ own: ["127.0.1.1"], dual: ["2001:db8::1", "192.0.2.1"] })[host] ?? [host]).map((address) => ({
      address,
      family: address.includes(":") ? 6 : 4,
    })),
}));
vi.mock("node:dgram", () => ({
  createSocket: (type: string) => {
    const socket = new EventEmitter();
    let address = type === "udp6" ? "2001:db8::7" : machine.address;
    const connect = (_port: number, host: string): void => {
      if (host.startsWith("127.")) address = "127.0.0.1";
      process.nextTick(() => socket.emit("connect"));
    };
    return Object.assign(socket, { connect, address: () => ({ address }), close: () => undefined });
  },
}));
vi.mock("node:os", async (original) => ({
  ...(await original<typeof import("node:os")>()),
  networkInterfaces: () => ({ [machine.device]: [{ address: machine.address, family: "IPv4", internal: false }] }),
}));

beforeEach(() => void Object.assign(machine, { device: "lan0", address: "192.0.2.7" }));

async function start(values: Record<string, unknown>) {
  const config = parseNodeConfig([{ label: (name) => `--${name}`, values: { insecure: true, ...values } }]);
  const bound = await resolveListeners(config);
  if ("unresolved" in bound) throw new Error(bound.unresolved.join());
  return { config, bound, shown: await advertised(bound, config) };
}

const PEER = "192.0.2.1:7400";

test.each([
  [{ join: ["own:7400", PEER] }, "192.0.2.7"],
  [{ join: "own:7400" }, "192.0.2.7"],
  [{ join: "own:7400", insecure: false }, "127.0.0.1"],
  [{ listen: "0.0.0.0:7400", join: ["own:7400", PEER] }, "192.0.2.7"],
  [{ listen: "0.0.0.0:7400", join: "own:7400" }, "192.0.2.7"],
  [{ listen: "0.0.0.0:7400", join: "dual:7400" }, "192.0.2.7"],
  [{ listen: "[::]:7400", join: "dual:7400" }, "[2001:db8::7]"],
  [{ listen: "own:7400", join: PEER }, "192.0.2.7"],
  [{ listen: "127.0.0.1:7400", join: PEER }, "127.0.0.1"],
])("A node with %j advertises %s", async (values, host) => {
  const { config, bound, shown } = await start(values);
  expect(shown).toMatchObject({ listen: `${host}:7400`, grpc: `${host}:7401` });
  expect(await loopbackWarning(bound, shown, config.join)).toBeUndefined();
});

test("A first node that listens on its own name gets a warning", async () => {
  const { bound, shown } = await start({ listen: "own:7400" });
  expect(await loopbackWarning(bound, shown, [])).toMatch(/127\.0\.1\.1.*--listen 192\.0\.2\.7:7400/);
});

test("A node follows a new address of its interface, and not that of another interface", async () => {
  const { config, ...listeners } = await start({ join: PEER });
  const error = vi.fn(() => Object.assign(machine, { device: "lan0", address: "192.0.2.8" }));
  setTimeout(() => Object.assign(machine, { device: "wan0", address: "198.51.100.1" }));
  expect(await addressChange(config, listeners, { error } as unknown as Log, 1)).toMatchObject({
    grpc: "192.0.2.8:7401",
  });
  expect(error).toHaveBeenCalledOnce();
});
