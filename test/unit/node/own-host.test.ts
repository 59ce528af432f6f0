import { describe, expect, test } from "vitest";
import { chooseHost, defaultInterface, type OwnInterface } from "../../../src/node/settings/own-host.js";

const ipv4 = (address: string, internal = false) => ({ address, family: "IPv4", internal }) as const;
const ipv6 = (address: string) => ({ address, family: "IPv6", internal: false }) as const;

const interfaceOf = (name: string, addresses: OwnInterface["addresses"], more: Partial<OwnInterface> = {}) => ({
  name,
  addresses,
  isBridge: false,
  isDefault: false,
  ...more,
});

const LOOPBACK = interfaceOf("lo", [ipv4("127.0.0.1", true)]);
const DOCKER = interfaceOf("docker0", [ipv4("172.17.0.1")], { isBridge: true });

describe("A node that listens on all addresses announces", () => {
  test.each<[string, string, readonly OwnInterface[]]>([
    ["never a container bridge", "10.0.0.6", [LOOPBACK, DOCKER, interfaceOf("eth0", [ipv4("10.0.0.6")])]],
    [
      "the address of the default route",
      "192.168.1.5",
      [interfaceOf("eth1", [ipv4("10.9.0.1")]), interfaceOf("eth0", [ipv4("192.168.1.5")], { isDefault: true })],
    ],
    [
      "an IPv6 address if there is no other",
      "2001:db8::6",
      [LOOPBACK, interfaceOf("eth0", [ipv6("fe80::1"), ipv6("2001:db8::6")])],
    ],
    [
      "a bridge with the default route",
      "10.0.0.6",
      [
        DOCKER,
        interfaceOf("eth1", [ipv4("10.9.0.1")]),
        interfaceOf("br0", [ipv4("10.0.0.6")], { isBridge: true, isDefault: true }),
      ],
    ],
    [
      "a bridge of the host rather than loopback",
      "10.0.0.6",
      [LOOPBACK, DOCKER, interfaceOf("vmbr0", [ipv4("10.0.0.6")], { isBridge: true })],
    ],
    ["loopback as a last resort", "127.0.0.1", [LOOPBACK, DOCKER]],
  ])("%s", (_case, address, interfaces) => {
    expect(chooseHost(interfaces)).toBe(address);
  });
});

test("The default route is the one with the lowest metric", () => {
  const routes = [
    "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT",
    "wlan0\t00000000\t0101A8C0\t0003\t0\t0\t600\t00000000\t0\t0\t0",
    "eth0\t00000000\t0101A8C0\t0003\t0\t0\t100\t00000000\t0\t0\t0",
    "docker0\t000011AC\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0",
  ].join("\n");
  expect(defaultInterface(routes)).toBe("eth0");
  expect(defaultInterface("")).toBeUndefined();
});
