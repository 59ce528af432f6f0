import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { freePort, Processes, runClient } from "../../support/node-process.js";

const processes = new Processes();
afterAll(() => processes.close());

test("A client whose saved nodes are all gone tries the host that the user signed in to", async () => {
  const { directory } = processes;
  const dataDir = join(directory, "data");
  const node = await processes.node(["--new-cluster", "--name", "pod", "--data-dir", dataDir, "--threads", "1"]);
  const asUser = (...command: readonly string[]) =>
    runClient(command, { XDG_CONFIG_HOME: directory, XDG_DATA_HOME: join(directory, "none") });
  const token = (await runClient(["cluster", "token", "--data-dir", dataDir, "--user", "ada"])).stdout.trim();
  // The name stands for a load balancer.
  expect(await asUser("login", node.listen.replace("127.0.0.1", "localhost"), "--token", token)).toMatchObject({
    code: 0,
  });

  const file = join(directory, "logmr", readdirSync(join(directory, "logmr"))[0] ?? "");
  // Twice, because each command saves the list of nodes again.
  for (let upgrade = 0; upgrade < 2; upgrade += 1) {
    const saved = readFileSync(file, "utf8");
    expect(saved).toContain(`node ${node.grpc}`);
    writeFileSync(file, saved.replace(node.grpc, `127.0.0.1:${await freePort()}`));
    expect(await asUser("members")).toMatchObject({ code: 0, stdout: expect.stringContaining('"pod"') });
  }
});

test("Without the advertised gRPC address, login names --grpc, and later commands use its value", async () => {
  const directory = join(processes.directory, "forwarded");
  const dataDir = join(directory, "data");
  const ports = ["--listen", "127.0.1.8:0", "--grpc", "127.0.1.9:0", "--http", "127.0.0.1:0"];
  const node = await processes.nodeWith([...ports, "--new-cluster", "--advertise", "127.0.1.8", "--data-dir", dataDir]);
  const asUser = (...command: readonly string[]) =>
    runClient(command, { XDG_CONFIG_HOME: directory, XDG_DATA_HOME: join(directory, "none") });
  const login = async (...flags: readonly string[]) => {
    const { stdout } = await runClient(["cluster", "token", "--data-dir", dataDir, "--user", "ada"]);
    return await asUser("login", node.listen, "--token", stdout.trim(), ...flags);
  };
  expect(await login()).toMatchObject({ code: 0, stderr: expect.stringContaining("--grpc HOST:PORT") });
  expect(await login("--grpc", node.grpc.replace("127.0.1.8", "127.0.1.9"))).toMatchObject({ code: 0, stderr: "" });
  expect(await asUser("members")).toMatchObject({ code: 0 });
});
