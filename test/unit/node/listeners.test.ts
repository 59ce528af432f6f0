import { networkInterfaces } from "node:os";
import { describe, expect, test } from "vitest";
import { parseNodeConfig } from "../../../src/node/settings/config.js";
import { advertised, resolveListeners } from "../../../src/node/settings/listeners.js";

const config = (values: Record<string, unknown>) => parseNodeConfig([{ label: (name) => `--${name}`, values }]);

describe("listeners", () => {
  test("are on loopback by default, and on the same host as the peer-to-peer one", async () => {
    expect(await resolveListeners(config({}))).toEqual({
      listen: "127.0.0.1:7400",
      grpc: "127.0.0.1:7401",
      http: "127.0.0.1:7402",
    });
    expect(await resolveListeners(config({ listen: "127.8.9.1:1", http: "[::1]:5" }))).toEqual({
      listen: "127.8.9.1:1",
      grpc: "127.8.9.1:7401",
      http: "[::1]:5",
    });
  });

  test("are on the interface that reaches the node to join", async () => {
    expect(await resolveListeners(config({ join: "127.0.0.1:7400" }))).toMatchObject({ listen: "127.0.0.1:7400" });
  });

  test.each([
    { listen: "0.0.0.0:0" },
    { listen: "[::]:0" },
    { grpc: "10.1.2.3:7401" },
    { listen: "127.0.0.1:0", http: "0.0.0.0:80" },
  ])("beyond loopback are refused without credentials: %j", async (values) => {
    const refused = resolveListeners(config(values));
    await expect(refused).rejects.toMatchObject({ name: "ConfigError", code: "insecure-listener" });
    await expect(refused).rejects.toThrow(/refusing to listen.*--new-cluster.*--token.*--insecure/s);
    await expect(resolveListeners(config({ ...values, insecure: true }))).resolves.toMatchObject(values);
  });

  test("beyond loopback are allowed with credentials from any source", async () => {
    const anywhere = { listen: "0.0.0.0:0", "data-dir": "/no-such-directory" };
    const token = { token: "logmr-join-", join: "127.0.0.1:7400" };
    for (const secured of [{ "new-cluster": true }, { trust: "cluster.json" }, token]) {
      await expect(resolveListeners(config({ ...anywhere, ...secured }))).resolves.toMatchObject({
        listen: "0.0.0.0:0",
      });
      const both = resolveListeners(config({ ...anywhere, ...secured, insecure: true }));
      await expect(both).rejects.toThrow("--insecure cannot be used together with");
    }
  });

  test.each([
    [{ "new-cluster": true, join: "127.0.0.1:7400" }, /cannot be used together/],
    [{ token: "logmr-join-" }, /a token requires --join/],
  ])("are not opened for contradictory settings: %j", async (values, message) => {
    await expect(resolveListeners(config(values))).rejects.toThrow(message);
  });

  test("advertise the configured host, or a real address for a wildcard", async () => {
    const bound = { listen: "0.0.0.0:1", grpc: "127.0.0.1:2", http: "[::]:3" };
    expect(await advertised(bound, config({ advertise: "node-1.example" }))).toEqual({
      listen: "node-1.example:1",
      grpc: "node-1.example:2",
      http: "node-1.example:3",
    });
    const reported = await advertised(bound, config({ join: "127.0.0.1:7400" }));
    expect(reported).toEqual({ listen: "127.0.0.1:1", grpc: "127.0.0.1:2", http: "127.0.0.1:3" });
  });

  test("cannot be chosen while no seed resolves", async () => {
    expect(await resolveListeners(config({ join: ["no-such-host.invalid:7400", "127.0.0.1:1"] }))).toMatchObject({
      listen: "127.0.0.1:7400",
    });
    expect(await resolveListeners(config({ join: "no-such-host.invalid:7400" }))).toEqual({
      unresolved: [expect.stringContaining("no-such-host.invalid:7400")],
    });
  });
});

test("The IPv4 wildcard also covers an advertised IPv6 address, but only one of this machine", async () => {
  const listenersFor = (advertise: string) =>
    resolveListeners(config({ listen: "0.0.0.0:1", advertise, insecure: true }));
  const own = Object.values(networkInterfaces()).flat();
  for (const { address, family } of own) {
    const host = family === "IPv6" ? "[::]" : "0.0.0.0";
    expect(await listenersFor(address)).toEqual({ listen: `${host}:1`, grpc: `${host}:7401`, http: `${host}:7402` });
  }
  expect(await listenersFor("2001:db8::1")).toMatchObject({ listen: "0.0.0.0:1" });
});
