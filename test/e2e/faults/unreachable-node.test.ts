import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";

/** A frozen process with a full accept queue. The kernel drops further connection attempts, like a firewall. */
class SilentAddress {
  readonly #process: ChildProcess;
  readonly #sockets: Socket[] = [];
  readonly address: string;

  private constructor(child: ChildProcess, port: number) {
    this.#process = child;
    this.address = `127.0.0.1:${port}`;
  }

  static async open(): Promise<SilentAddress> {
    const program =
      'const server = require("node:net").createServer().listen({ port: 0, host: "127.0.0.1", backlog: 1 }, () => console.log(server.address().port));';
    const child = spawn(process.execPath, ["--eval", program], { stdio: ["ignore", "pipe", "inherit"] });
    const [line] = (await once(child.stdout, "data")) as [Buffer];
    child.kill("SIGSTOP");
    const silent = new SilentAddress(child, Number(line.toString()));
    while (await silent.#takesConnection());
    return silent;
  }

  #takesConnection(): Promise<boolean> {
    const socket = connect(Number(this.address.split(":")[1]), "127.0.0.1").on("error", () => undefined);
    this.#sockets.push(socket);
    return new Promise((resolve) => {
      const timer = setTimeout(() => resolve(false), 500);
      socket.once("connect", () => {
        clearTimeout(timer);
        resolve(true);
      });
    });
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#process.kill("SIGKILL");
  }
}

describe("A client of a node that drops its packets", () => {
  const processes = new Processes();
  let silent: SilentAddress;
  let node: NodeProcess;

  beforeAll(async () => {
    [silent, node] = await Promise.all([SilentAddress.open(), processes.node([])]);
  });
  afterAll(async () => {
    silent.close();
    await processes.close();
  });

  test("reports the timeout and exits", async () => {
    const refused = await runClient(["members", "--node", silent.address]);
    expect(refused).toMatchObject({ code: 6, stdout: "", stderr: expect.stringContaining("connection timed out") });
  });

  test("fails over to the next node, given by flags or by the environment", async () => {
    const flags = ["members", "--node", silent.address, "--node", node.grpc];
    expect(JSON.parse((await runClient(flags)).stdout)).toMatchObject([{ id: node.id }]);
    const variables = { LOGMR_NODE: `${silent.address}, ${node.grpc}` };
    expect(JSON.parse((await runClient(["members"], variables)).stdout)).toMatchObject([{ id: node.id }]);
  });

  test("distinguishes a peer-to-peer port from a gRPC port", async () => {
    const refused = await runClient(["members", "--node", node.listen]);
    expect(refused).toMatchObject({ code: 6, stderr: expect.stringContaining("peer-to-peer port") });
  });
});
