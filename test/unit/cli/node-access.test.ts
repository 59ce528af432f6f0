/** Which certificate a command shows to which node, and what it says when none will do. */

import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { defaultNode } from "../../../src/client/remote/default-node.js";
import { SignedAccess } from "../../../src/client/remote/node-access.js";
import { saveSignedIn } from "../../../src/client/remote/signed-in.js";
import { GrpcExchange } from "../../../src/node/adapters/grpc/exchange.js";
import { openGrpcServer } from "../../../src/node/adapters/grpc/server.js";
import { type ClusterFile, makeCluster, renewCluster } from "../../../src/node/security/cluster-file.js";
import { answerWith } from "../node/answering-node.js";
import { credentialOf, removeTrusts, trustOf } from "../node/rights/secured-node.js";

const DAY_MS = 24 * 3_600_000;
const closers: (() => unknown)[] = [];
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "logmr-config-"));
  vi.stubEnv("XDG_CONFIG_HOME", directory);
  vi.stubEnv("XDG_DATA_HOME", directory);
  vi.stubEnv("LOGMR_NODE", "");
});
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
  removeTrusts();
  rmSync(directory, { recursive: true });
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

/** The members that the node knows, or why it cannot be asked. */
async function membersAt(address: string, warnings: string[] = []): Promise<unknown> {
  const access = new SignedAccess((line) => warnings.push(line));
  const found = await access.find([address]);
  if (typeof found !== "string") return found[0]?.problem;
  const client = access.open(found);
  return await client.members().finally(() => client.close());
}

test("Each cluster sees its own certificate, at addresses that are new too, and an open node none", async () => {
  const files = [(await makeCluster()).file, (await makeCluster()).file];
  const addresses = await Promise.all(files.map(nodeOf));
  for (const file of files) await signIn(file, []);
  for (const address of [...addresses, await nodeOf(undefined)]) expect(await membersAt(address)).toEqual([]);
});

test("A cluster with credentials is never asked in plain text", async () => {
  const { file } = await makeCluster();
  const address = await nodeOf(undefined);
  await signIn(file, [address]);
  expect(await membersAt(address)).toBe(
    `${address} does not use TLS, but cluster ${file.cluster} is secured; no request was sent`,
  );
});

test("A node of another cluster is not asked where one of ours was", async () => {
  const [ours, theirs] = [(await makeCluster()).file, (await makeCluster()).file];
  const address = await nodeOf(theirs);
  await signIn(ours, [address]);
  expect(await membersAt(address)).toBe(`${address} belongs to cluster ${theirs.cluster}, not to ${ours.cluster}`);
});

test("A certificate that has ended, or is of an issuer before, says so", async () => {
  const { file, recovery } = await makeCluster();
  const address = await nodeOf(await renewCluster(file, [], recovery));
  await signIn(file, [address]);
  expect(await membersAt(address)).toMatch(/because the cluster replaced its issuer; sign in again$/);
  await signIn(file, [address], -DAY_MS);
  expect(await membersAt(address)).toBe(
    `your certificate expired on ${new Date(Date.now() - DAY_MS).toISOString().slice(0, 10)}; sign in again`,
  );
});

test("A certificate that ends within two weeks is warned of", async () => {
  const { file } = await makeCluster();
  const address = await nodeOf(file);
  await signIn(file, [address], 10 * DAY_MS);
  const warnings: string[] = [];
  expect(await membersAt(address, warnings)).toEqual([]);
  expect(warnings.join()).toContain(`logmr: your certificate for ${file.cluster} expires on `);
});

test("Whoever is signed in to one cluster need not name a node; of two, one must be named", async () => {
  const files = [(await makeCluster()).file, (await makeCluster()).file] as const;
  expect(defaultNode()).toBeUndefined();
  await signIn(files[0], ["a:1", "b:1"]);
  expect(defaultNode()).toBe("a:1,b:1");
  await signIn(files[1], ["c:1"]);
  expect(() => defaultNode()).toThrow(/you are signed in to .*; choose a cluster with --node/);
});

test("The user of this machine's own node hears that it needs no certificate", async () => {
  const address = await nodeOf((await makeCluster()).file);
  expect(await membersAt(address)).toMatch(/requires a certificate; .* then logmr login here$/);
  mkdirSync(join(directory, "logmr", "trust"), { recursive: true });
  writeFileSync(join(directory, "logmr", "trust", "admin.sock"), "");
  expect(await membersAt(address)).toMatch(/To use the local node without a certificate, omit --node$/);
});

test("A certificate that everybody can read is not used", async () => {
  await signIn((await makeCluster()).file, []);
  const [name = ""] = readdirSync(join(directory, "logmr"));
  chmodSync(join(directory, "logmr", name), 0o644);
  expect(() => new SignedAccess()).toThrow(/is world-readable; restrict it with chmod 600/);
});
