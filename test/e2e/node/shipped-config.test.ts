import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import { type NodeProcess, Processes, runClient, runNode } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { freeListeners } from "../../support/spawn-node.js";

const processes = new Processes();
const path = (name: string): string => join(processes.directory, name);
const QUERY = "SELECT count(*) AS n FROM 'system:*'";
let first: NodeProcess;

/** Writes the shipped configuration with this test's directories, and returns the flags that load it. */
function configure(name: string, edit = (text: string): string => text): string[] {
  const shipped = readFileSync(join(packageRoot(), "deploy/systemd/logmr-node.yaml"), "utf8");
  const text = edit(shipped).replaceAll("/var/log", path("logs")).replaceAll("/etc/logmr/token", path("token"));
  writeFileSync(path(`${name}.yaml`), text);
  return ["--config", path(`${name}.yaml`), "--data-dir", path(name), "--threads", "1"];
}

beforeAll(async () => {
  mkdirSync(path("logs"));
  writeFileSync(path("logs/auth.log"), "a secret\n");
  first = await processes.node(configure("first"));
});
afterAll(() => processes.close());

test("With the shipped configuration, only the node's user can read logs", async () => {
  const stranger = await runClient(["query", QUERY, "--node", first.grpc], { XDG_CONFIG_HOME: path("nobody") });
  expect(stranger).toMatchObject({ code: 6, stdout: "" });
  expect(await runClient(["query", QUERY, "--data-dir", path("first")])).toMatchObject({ stdout: '{"n":1}\n' });
});

test("A node joins with a token file that only it can read, and no longer needs the file afterward", async () => {
  const flags = configure("second", (text) =>
    text.replace("new-cluster: true", `join: [${first.listen}]`).replace("# token-file", "token-file"),
  );
  writeFileSync(path("token"), (await runClient(["cluster", "token", "--data-dir", path("first")])).stdout);
  chmodSync(path("token"), 0o644);
  const listeners = freeListeners();
  expect(await runNode([...flags, ...listeners])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("chmod 600"),
  });

  chmodSync(path("token"), 0o600);
  const second = await processes.node(flags);
  second.process.kill("SIGKILL");
  await second.ended;
  rmSync(path("token"));
  await processes.node(flags);
  await eventually(async () => {
    const seen = await runClient(["query", QUERY, "--data-dir", path("second")]);
    return seen.stdout === '{"n":2}\n' ? { found: true, seen } : { seen };
  });
});

test("A node logs a warning only if it serves everyone", async () => {
  const own = await processes.node(["--threads", "1"]);
  expect(own.log()).not.toContain("anyone who can connect");
  const open = await processes.node(["--threads", "1", "--insecure"]);
  expect(open.log()).toContain("anyone who can connect to it can read its logs");
  expect(first.log()).not.toContain("anyone who can connect");
});

test.each(["MALLOC_MMAP_THRESHOLD_", "MALLOC_ARENA_MAX"])(
  "The unit and the image set %s, because they start a node without the launcher",
  (name) => {
    const read = (file: string): string => readFileSync(join(packageRoot(), "deploy", file), "utf8");
    const value = new RegExp(`${name}-(\\d+)`).exec(read("packages/launcher.sh"))?.[1];
    expect(read("systemd/logmr-node.service")).toContain(`\nEnvironment=${name}=${value}\n`);
    expect(read("container/Dockerfile")).toContain(` ${name}=${value}`);
  },
);

test("The unit and the image start Node.js with the thread pool that the npm command has", () => {
  const read = (file: string): string => readFileSync(join(packageRoot(), file), "utf8");
  const [flag] = /--v8-pool-size=\d+/.exec(read("dist/bin/logmr-node.js")) ?? [];
  expect(read("deploy/systemd/logmr-node.service")).toContain(`\nEnvironment=NODE_OPTIONS=${flag}\n`);
  expect(read("deploy/container/Dockerfile")).toContain(` NODE_OPTIONS=${flag}\n`);
});
