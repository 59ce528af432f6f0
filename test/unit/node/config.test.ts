import { resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { ConfigError, environmentSettings, parseNodeConfig } from "../../../src/node/settings/config.js";
import { NODE_SETTINGS, SETTING_NAMES, type Setting } from "../../../src/node/settings/node-settings.js";

const flags = (values: Record<string, unknown>) => ({ label: (name: string) => `--${name}`, values });
const file = (values: Record<string, unknown>) => ({ label: (name: string) => `"${name}" in node.yaml`, values });

describe("a node's configuration", () => {
  test("has a default for everything", () => {
    const config = parseNodeConfig([flags({})]);
    expect(config).toMatchObject({
      name: undefined,
      peersFile: undefined,
      join: [],
      sources: [],
      zone: "",
      insecure: false,
    });
    expect(config.dataDir).toMatch(/logmr$/);
    expect(Object.isFrozen(config)).toBe(true);
  });

  test("prefers flags to the environment, and the environment to the file", () => {
    const environment = environmentSettings({
      LOGMR_NAME: "by-environment",
      LOGMR_ZONE: "east",
      LOGMR_NODE: "x",
      LOGMR_FORMATS: "own.yaml",
      PATH: "/",
    });
    const config = parseNodeConfig([
      flags({ name: "by-flag" }),
      environment,
      file({ name: "by-file", zone: "west", threads: 3, insecure: true }),
    ]);
    expect(config).toMatchObject({ name: "by-flag", zone: "east", threads: 3, insecure: true });
  });

  test("ignores the variables that Kubernetes sets for a service with the same name", () => {
    const links = {
      LOGMR_SERVICE_HOST: "10.0.0.1",
      LOGMR_SERVICE_PORT_GRPC: "7401",
      LOGMR_PORT: "tcp://10.0.0.1:7401",
      LOGMR_NODE_PORT_7401_TCP_ADDR: "10.0.0.1",
    };
    expect(environmentSettings({ ...links, LOGMR_ZONE: "east" }).values).toEqual({ zone: "east" });
    expect(environmentSettings({ LOGMR_PORTS: "1" }).values).toEqual({ ports: "1" });
  });

  test("allows an ephemeral node only shared logs", () => {
    expect(parseNodeConfig([flags({ ephemeral: true, "shared-logs": "web=/logs" })]).ephemeral).toBe(true);
    expect(() => parseNodeConfig([flags({ ephemeral: true }), file({ logs: "web=/logs" })])).toThrow(
      "--ephemeral cannot be used with --logs",
    );
  });

  test.each(["127.0.0.1:8500", "http://", "http://user:secret@127.0.0.1"])("rejects the Consul URL %s", (consul) => {
    expect(() => parseNodeConfig([flags({ consul })])).toThrow("expected a URL");
  });

  test.each([
    [{ queue: "nats://127.0.0.1" }, "--queue requires --queue-sources"],
    [{ queue: "http://127.0.0.1", "queue-sources": "web" }, "expected a URL such as nats://"],
    [{ queue: "nats://127.0.0.1", "queue-sources": "web:*.log" }, "expected a name"],
    [{ queue: "nats://127.0.0.1", "queue-sources": "web", "queue-name": "a.b" }, "no dot"],
  ])("rejects the queue settings %j", (settings, message) => {
    expect(() => parseNodeConfig([flags(settings)])).toThrow(message);
  });

  test("treats an empty variable as unset", () => {
    expect(environmentSettings({ LOGMR_JOIN: "", LOGMR_ZONE: "", LOGMR_NAME: "a" }).values).toEqual({ name: "a" });
  });

  test("reads every setting from the environment", () => {
    const variables = Object.fromEntries(
      SETTING_NAMES.map((name) => {
        const samples = {
          address: "10.0.0.1:7",
          host: "10.0.0.1",
          url: "http://127.0.0.1:8500",
          "nats-url": "nats://127.0.0.1:4222",
          name: "name",
          text: "text",
          directory: "/d",
          "absolute-glob": "/d/*",
          count: "2",
          size: "512MB",
          "size-or-zero": "0",
          "part-size": "64KiB",
          "result-cap": "1GiB",
          switch: "true",
          duration: "90s",
          "keep-rule": "logs=30d:1GiB",
          destination: "s3://bucket/logs/",
          percent: "10%",
          source: `${name}=/logs`,
          choice: (NODE_SETTINGS[name] as Setting).choices?.at(-1),
        };
        return [`LOGMR_${name.toUpperCase().replaceAll("-", "_")}`, samples[NODE_SETTINGS[name].type]];
      }),
    );
    const excluded = ["/d/*", ...Array(3).fill(resolve("text")), "/d/kept", "/d/kept-footers", "/d/columns"];
    const compatible = { ephemeral: false, "kubernetes-token-file": [], "kubernetes-enroll": "logs:node" };
    expect(parseNodeConfig([flags(compatible), environmentSettings(variables)])).toEqual({
      listen: "10.0.0.1:7",
      grpc: "10.0.0.1:7",
      http: "10.0.0.1:7",
      advertise: "10.0.0.1",
      join: ["10.0.0.1:7"],
      peersFile: "text",
      consul: "http://127.0.0.1:8500",
      consulService: "text",
      consulTokenFile: "text",
      ephemeral: false,
      replaceDead: true,
      proxyReceivers: true,
      name: "text",
      dataDir: "/d",
      encryptionKeyFile: "text",
      oldEncryptionKeyFile: "text",
      ageIdentity: "text",
      sources: [
        { name: "logs", directory: "/logs", shared: false, excluded },
        {
          name: "shared-logs",
          directory: "/logs",
          shared: true,
          excluded,
        },
      ],
      memoryBytes: 512_000_000,
      partBytes: 65_536,
      maxResultBytes: 1_073_741_824,
      maxJobs: 2,
      queue: {
        url: "nats://127.0.0.1:4222",
        name: "name",
        submitter: { name: "name", sources: ["name"] },
        credentialsFile: "text",
      },
      kubernetes: {
        node: "text",
        url: "http://127.0.0.1:8500",
        account: "/d",
        retireAfterMs: 90_000,
        enrolls: { account: "logs:node", sources: ["name"] },
      },
      zone: "text",
      threads: 2,
      logLevel: "error",
      logFormat: "ecs",
      backWithinMs: 90_000,
      cacheBytes: 512_000_000,
      indexBytes: 0,
      followLinks: ["/d"],
      keep: {
        rules: [{ source: "logs", ageMs: 30 * 86_400_000, maxBytes: 2 ** 30 }],
        destination: "s3://bucket/logs",
        encryption: { algorithm: "aws:kms:dsse", keyId: "text" },
        delayMs: 90_000,
        minFreeShare: 0.1,
        podSources: ["name"],
      },
      metricsFile: "text",
      allowCode: true,
      goneAfterMs: 90_000,
      newIdentity: true,
      newCluster: true,
      token: "text",
      tokenFile: "text",
      trust: "text",
      insecure: true,
    });
  });

  test("accepts several values for repeatable settings, comma-separated in the environment", () => {
    expect(parseNodeConfig([environmentSettings({ LOGMR_JOIN: "a:1, [::1]:2" })]).join).toEqual(["a:1", "[::1]:2"]);
    const config = parseNodeConfig([file({ logs: ["web=logs", "db=/a=b"], "shared-logs": "all=/all" })]);
    expect(config.sources).toEqual([
      { name: "web", directory: resolve("logs"), shared: false },
      { name: "db", directory: "/a=b", shared: false },
      { name: "all", directory: "/all", shared: true },
    ]);
  });

  test.each<[Record<string, unknown>, RegExp]>([
    [{ lissten: "a:1" }, /^--lissten is not a node setting; did you mean --listen\?$/],
    [{ listen: "localhost" }, /^--listen is "localhost"; expected HOST:PORT/],
    [{ listen: "a:70000" }, /HOST:PORT/],
    [{ grpc: "::1:7401" }, /HOST:PORT/],
    [{ join: ["a:1", "b"] }, /^--join is "b"; expected HOST:PORT/],
    [{ exclude: "btmp" }, /^--exclude is "btmp"; expected an absolute path/],
    [{ logs: "web=/a", keep: "web" }, /^--keep is "web"; expected NAME=AGE or NAME=AGE:SIZE/],
    [{ logs: "web=/a", keep: "web=3M" }, /expected NAME=AGE/],
    [{ logs: "web=/a", keep: "web=3d:200" }, /a size of 1MiB or more/],
    [{ logs: "web=/a", keep: "wbe=3d" }, /cannot keep "wbe": there is no such source/],
    [{ logs: "web=/a", keep: ["web=3d", "web=4d"] }, /twice/],
    [{ logs: "web=/a", keep: "web=off" }, /NAME:GLOB=off/],
    [{ logs: "web=/a", keep: "web:dt=1/**=3d" }, /"web:dt=1\/\*\*", but not its source; add --keep web=AGE/],
    [{ logs: "web=/a", keep: ["web=3d", "web:x=4d", "web:x=off"] }, /"web:x" twice/],
    [{ logs: "web=/a", keep: ["web=3d", "web:/a/x=4d"] }, /relative to the source/],
    [{ logs: "web=journal:", keep: ["web=3d", "web:ssh*=4d"] }, /only to directories/],
    [{ "shared-logs": "web=/a", keep: "web=3d" }, /every node would keep a copy/],
    [{ logs: "web=/a/b", keep: "web=3d", "keep-in": "/a" }, /contains the source "web"/],
    [{ "keep-in": "https://example.com/logs" }, /expected a directory or s3:/],
    [{ memory: "1MB" }, /a size of 64MiB or more, such as 512MB/],
    [{ "part-size": "100" }, /a size from 1KiB to 1GiB, such as 16MiB/],
    [{ "max-result": "63MiB" }, /a size from 64MiB to 1GiB, such as 256MiB/],
    [{ "max-result": "2GiB" }, /a size from 64MiB to 1GiB/],
    [{ threads: "0" }, /an integer from 1 to 1024/],
    [{ threads: 2.5 }, /an integer/],
    [{ insecure: "yes" }, /true or false/],
    [{ name: "" }, /non-empty/],
    [{ name: ["a", "b"] }, /given 2 times/],
    [{ name: { a: 1 } }, /single value/],
    [{ logs: { web: "/var/log" } }, /^--logs is {"web":"\/var\/log"}; expected NAME=DIR, or a list of them$/],
    [{ join: [["a:1"]] }, /expected HOST:PORT, or a list of them$/],
    [{ logs: ["web"] }, /NAME=DIR/],
    [{ logs: ["=/var/log"] }, /NAME=DIR/],
    [{ logs: ["we:b=/var/log"] }, /NAME=DIR/],
    [{ logs: ["web="] }, /NAME=DIR/],
    [{ logs: ["web=/a"], "shared-logs": ["web=/b"] }, /"web" is declared twice/],
  ])("rejects %j with a remedy", (values, message) => {
    expect(() => parseNodeConfig([flags(values)])).toThrow(ConfigError);
    expect(() => parseNodeConfig([flags(values)])).toThrow(message);
  });

  test("names an unknown setting with its original spelling and source", () => {
    expect(() => parseNodeConfig([environmentSettings({ LOGMR_DATADIR: "/d" })])).toThrow(
      "LOGMR_DATADIR is not a node setting; did you mean LOGMR_DATA_DIR?",
    );
    expect(() => parseNodeConfig([file({ grpcs: "a:1" })])).toThrow('did you mean "grpc" in node.yaml?');
  });
});

const POD = { "kubernetes-token-file": "/token", "issuer-fingerprint": "0".repeat(32) };

test.each([
  [{ ...POD, "issuer-fingerprint": "0" }, "32 hex digits"],
  [POD, "requires --join"],
  [{ ...POD, token: "text" }, "cannot be used with --token"],
  [{ "kubernetes-node": "a", "kubernetes-enroll": "node" }, "expected NAMESPACE:ACCOUNT"],
  [{ "kubernetes-node": "a", "kubernetes-enroll": "logs:node" }, "requires --kubernetes-enroll-sources"],
])("the enrollment of pods rejects %j", (values, message) => {
  expect(() => parseNodeConfig([flags(values)])).toThrow(message);
});
