/** Which certificate a command presents to which node, and its error if none is suitable. */

import { once } from "node:events";
import { chmodSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { defaultNode } from "../../../src/client/remote/default-node.js";
import { SignedAccess } from "../../../src/client/remote/node-access.js";
import { NodeClient } from "../../../src/client/remote/node-client.js";
import { saveSignedIn } from "../../../src/client/remote/signed-in.js";
import { type ClusterFile, makeCluster, renewCluster } from "../../../src/credentials/cluster-file.js";
import { GrpcExchange } from "../../../src/node/adapters/grpc/peers/exchange.js";
import { openGrpcServer } from "../../../src/node/adapters/grpc/services/server.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { credentialOf, removeTrusts, trustOf } from "../../support/secured-node.js";
import { answerWith } from "../node/answering-node.js";

const DAY_MS = 24 * 3_600_000;
const closers: (() => unknown)[] = [];
let directory: string;

beforeEach(() => {
  directory = temporaryDirectory("config");
  vi.stubEnv("XDG_CONFIG_HOME", directory);
  vi.stubEnv("XDG_DATA_HOME", directory);
  vi.stubEnv("LOGMR_NODE", "");
});
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
  removeTrusts();
  removeDirectory(directory);
  vi.unstubAllEnvs();
});

/** The address of a node without members. */
async function nodeOf(file: ClusterFile | undefined): Promise<string> {
  const trust = file === undefined ? undefined : await trustOf(file, "server");
  const server = await openGrpcServer("127.0.0.1:0", new GrpcExchange(trust).server, trust);
  closers.push(() => server.stop(0));
  answerWith(server, {});
  return server.address;
}

async function signIn(file: ClusterFile, nodes: readonly string[], validMs = 90 * DAY_MS): Promise<void> {
  saveSignedIn(file.cluster, await credentialOf(file, { roles: ["read"] }, validMs), nodes);
}

/** Returns the node's members, or the reason why it is unreachable. */
async function membersAt(address: string, warnings: string[] = []): Promise<unknown> {
  const access = new SignedAccess((line) => warnings.push(line));
  const found = await access.find([address]);
  if (typeof found !== "string") return found[0]?.problem;
  const client = access.open(found);
  return await client.members().finally(() => client.close());
}

test("Each cluster gets its own certificate, even at new addresses, and an unsecured node gets none", async () => {
  const files = [(await makeCluster()).file, (await makeCluster()).file];
  const addresses = await Promise.all(files.map(nodeOf));
  for (const file of files) await signIn(file, []);
  for (const address of [...addresses, await nodeOf(undefined)]) expect(await membersAt(address)).toEqual([]);
});

test("A node that drops the probe for its cluster is reported as unresponsive, not as requiring a certificate", async () => {
  const { file } = await makeCluster();
  const port = Number((await nodeOf(file)).split(":")[1]);
  let connections = 0;
  // The first two connections of an attempt show that the node uses TLS, and the third asks for its cluster.
  const proxy = createServer((client) => {
    connections += 1;
    if (connections % 3 === 0) return void client.destroy();
    const upstream = connect(port, "127.0.0.1");
    client.on("error", () => upstream.destroy()).pipe(upstream);
    upstream.on("error", () => client.destroy()).pipe(client);
  });
  closers.push(() => void proxy.close());
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  await signIn(file, []);
  expect(await membersAt(`127.0.0.1:${(proxy.address() as AddressInfo).port}`)).toMatch(/does not respond/);
});

test("A node at a saved address that drops the first probe is reported as unresponsive too", async () => {
  const { file } = await makeCluster();
  const port = Number((await nodeOf(file)).split(":")[1]);
  // The client's own connection starts with the first probe, and could take the place of a later one at the proxy.
  const connecting = vi.spyOn(NodeClient.prototype, "connect").mockReturnValue();
  closers.push(() => connecting.mockRestore());
  let followsPlaintext = false;
  // Only the diagnosis gets through: a plaintext probe, and then a TLS probe without a certificate.
  const proxy = createServer((client) =>
    client
      .on("error", () => undefined)
      .once("data", (first) => {
        const isPlaintext = first.toString("latin1").startsWith("PRI ");
        const passes = isPlaintext || followsPlaintext;
        followsPlaintext = isPlaintext;
        if (!passes) return void client.destroy();
        const upstream = connect(port, "127.0.0.1");
        upstream.write(first);
        client.on("close", () => upstream.destroy()).pipe(upstream);
        upstream.on("error", () => client.destroy()).pipe(client);
      }),
  );
  closers.push(() => void proxy.close());
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  await signIn(file, [address]);
  expect(await membersAt(address)).toMatch(/does not respond/);
});

test("A secured cluster is never contacted in plaintext", async () => {
  const { file } = await makeCluster();
  const address = await nodeOf(undefined);
  await signIn(file, [address]);
  expect(await membersAt(address)).toBe(
    `${address} does not use TLS, but cluster ${file.cluster} is secured; no request was sent`,
  );
});

test("A node of another cluster at a known address is not queried", async () => {
  const [ours, theirs] = [(await makeCluster()).file, (await makeCluster()).file];
  const address = await nodeOf(theirs);
  await signIn(ours, [address]);
  expect(await membersAt(address)).toBe(`${address} belongs to cluster ${theirs.cluster}, not to ${ours.cluster}`);
});

test("An expired certificate, or one from an earlier issuer, is reported", async () => {
  const { file, recovery } = await makeCluster();
  const address = await nodeOf(await renewCluster(file, [], recovery));
  await signIn(file, [address]);
  expect(await membersAt(address)).toMatch(/because the cluster replaced its issuer; sign in again$/);
  await signIn(file, [address], -DAY_MS);
  expect(await membersAt(address)).toBe(
    `your certificate expired on ${new Date(Date.now() - DAY_MS).toISOString().slice(0, 10)}; sign in again`,
  );
});

test("A certificate that expires within two weeks causes a warning", async () => {
  const { file } = await makeCluster();
  const address = await nodeOf(file);
  await signIn(file, [address], 10 * DAY_MS);
  const warnings: string[] = [];
  expect(await membersAt(address, warnings)).toEqual([]);
  expect(warnings.join()).toContain(`logmr: your certificate for ${file.cluster} expires on `);
});

test("A user signed in to one cluster need not name a node, but with two clusters must", async () => {
  const files = [(await makeCluster()).file, (await makeCluster()).file] as const;
  expect(defaultNode()).toBeUndefined();
  await signIn(files[0], ["a:1", "b:1"]);
  expect(defaultNode()).toBe("a:1,b:1");
  await signIn(files[1], ["c:1"]);
  expect(() => defaultNode()).toThrow(/you are signed in to .*; choose a cluster with --node/);
});

test("The local node's user is advised that no certificate is needed", async () => {
  const address = await nodeOf((await makeCluster()).file);
  expect(await membersAt(address)).toMatch(/requires a certificate; .* then logmr login here$/);
  mkdirSync(join(directory, "logmr", "trust"), { recursive: true });
  writeFileSync(join(directory, "logmr", "trust", "admin.sock"), "");
  expect(await membersAt(address)).toMatch(/To use the local node without a certificate, omit --node$/);
});

test("A world-readable certificate is not used", async () => {
  await signIn((await makeCluster()).file, []);
  const [name = ""] = readdirSync(join(directory, "logmr"));
  chmodSync(join(directory, "logmr", name), 0o644);
  expect(() => new SignedAccess()).toThrow(/is world-readable; restrict it with chmod 600/);
});

test("A login outranks a named data directory only if no node has used that directory", async () => {
  const dataDir = join(directory, "home");
  mkdirSync(join(dataDir, ".config"), { recursive: true });
  vi.stubEnv("LOGMR_DATA_DIR", dataDir);
  expect(defaultNode).toThrow("no node is running");
  await signIn((await makeCluster()).file, ["10.0.0.1:7401"]);
  expect(defaultNode()).toBe("10.0.0.1:7401");
  writeFileSync(join(dataDir, "jobs.mdb"), "");
  expect(defaultNode).toThrow("no node is running");
  vi.stubEnv("LOGMR_DATA_DIR", join(directory, "misspelled"));
  expect(defaultNode).toThrow("no node is running");
});
