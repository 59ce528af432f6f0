import { chmodSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { nodeId } from "../../../../src/base/ids.js";
import { makeCluster, renewCluster } from "../../../../src/credentials/cluster-file.js";
import { openTrust, saveClusterFile, type Trust } from "../../../../src/node/security/trust.js";
import { removeDirectory, temporaryDirectory } from "../../../support/directories.js";

let dataDir: string;
beforeEach(() => {
  dataDir = temporaryDirectory("trust");
});
afterEach(() => removeDirectory(dataDir));

const open = (): Promise<Trust | undefined> => openTrust(dataDir, nodeId("a"));

it("a node without a cluster file has no credentials", async () => {
  expect(await open()).toBeUndefined();
});

it("a node persists its cluster and its revocations", async () => {
  const { file } = await makeCluster();
  saveClusterFile(dataDir, file);
  const trust = await open();
  expect(trust?.file).toEqual(file);
  expect([
    trust?.revocationList.countOf("ada"),
    trust?.revocationList.revoke("ada"),
    trust?.revocationList.revoke("ada"),
  ]).toEqual([0, 1, 2]);
  const again = await open();
  expect([again?.revocationList.countOf("ada"), again?.revocationList.countOf("bob")]).toEqual([2, 0]);
});

it("only the node's user may read its secrets", async () => {
  saveClusterFile(dataDir, (await makeCluster()).file);
  const path = join(dataDir, "trust/cluster.json");
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(statSync(join(dataDir, "trust")).mode & 0o777).toBe(0o700);
  chmodSync(path, 0o644);
  await expect(open()).rejects.toThrow(`cannot use ${path}: it is world-readable; restrict it with chmod 600`);
});

it("only the first of concurrent renewals takes effect, and a later file is still accepted", async () => {
  const { file, recovery } = await makeCluster();
  saveClusterFile(dataDir, file);
  const trust = await open();
  const next = await renewCluster(file, [], recovery);
  const last = await renewCluster(next, [], recovery);
  const outcomes = await Promise.allSettled([next, next, next, last].map((one) => trust?.renew(one)));
  expect(outcomes.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "rejected", "fulfilled"]);
  expect(trust?.credential.issuer).toBe(last.issuer);
});
