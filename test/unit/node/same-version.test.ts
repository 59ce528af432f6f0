import { Client, credentials, Metadata, Server, ServerCredentials, status } from "@grpc/grpc-js";
import { expect, onTestFinished, test } from "vitest";
import { SEMANTICS_VERSION } from "../../../src/job/manifest.js";
import { SAME_VERSION, SEMANTICS_HEADER } from "../../../src/node/adapters/grpc/peers/same-version.js";
import { Gate } from "../../../src/node/adapters/grpc/services/gate.js";
import { bind } from "../../../src/node/adapters/grpc/services/server.js";
import { isBetweenNodes, RIGHTS } from "../../../src/node/security/rights.js";

const CROSSING = ["/logmr.v1.Exchange/Who", "/logmr.v1.Exchange/Carry"];
const WORK = Object.keys(RIGHTS).filter((path) => isBetweenNodes(path) && !CROSSING.includes(path));
const FORGET = "/logmr.v1.Cluster/Forget";
const PATHS = [...WORK, ...CROSSING, FORGET];
const same = (bytes) => bytes;

/** Returns the paths whose handlers run, and those whose responses arrive. */
async function call({ hasGate, options = {}, version }: { hasGate: boolean; options?: object; version?: number }) {
  const [handled, answered]: string[][] = [[], []];
  const server = new Server({ interceptors: hasGate ? new Gate(undefined).interceptors : [] });
  const handlerOf = (path) => (_call, done) => done(null, Buffer.of(handled.push(path)));
  for (const path of PATHS) server.register(path, handlerOf(path), same, same, "unary");
  const port = await bind(server, "127.0.0.1:0", ServerCredentials.createInsecure());
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure(), {
    "grpc.enable_http_proxy": 0,
    ...options,
  });
  onTestFinished(() => {
    client.close();
    server.forceShutdown();
  });
  for (const path of PATHS) {
    const metadata = new Metadata();
    if (version !== undefined) metadata.set(SEMANTICS_HEADER, `${version}`);
    const error = await new Promise((done) => client.makeUnaryRequest(path, same, same, Buffer.of(), metadata, done));
    if (error === null) answered.push(path);
    else expect(error).toMatchObject({ code: status.FAILED_PRECONDITION, details: expect.stringMatching(/version/) });
  }
  return { handled, answered };
}

test("Nodes of one version make every call", async () => {
  expect(WORK).toContain("/logmr.v1.Exchange/Pull");
  expect(await call({ hasGate: true, options: SAME_VERSION })).toEqual({ handled: PATHS, answered: PATHS });
});

test("The gate lets no work reach a handler if the caller states another version", async () => {
  const { handled } = await call({ hasGate: true, version: SEMANTICS_VERSION + 1 });
  expect(handled.filter((path) => !CROSSING.includes(path))).toEqual([]);
});

test("A caller without a version may only check a node, use it as a relay, or make the calls of a user", async () => {
  expect((await call({ hasGate: true })).handled).toEqual([...CROSSING, FORGET]);
});

test("A node discards the work of a callee that states no version", async () => {
  expect((await call({ hasGate: false, options: SAME_VERSION })).answered).toEqual(CROSSING);
});
