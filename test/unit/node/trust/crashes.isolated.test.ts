/**
 * Simulates a power loss at each step of each credential change. A restarted node must have the old or the new file,
 * intact.
 */

import { cpSync, mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { allSignedIn, saveSignedIn } from "../../../../src/client/remote/signed-in.js";
import { type ClusterFile, makeCluster, renewCluster } from "../../../../src/credentials/cluster-file.js";
import { obtainTrust } from "../../../../src/node/security/obtain-trust.js";
import { saveClusterFile, type Trust } from "../../../../src/node/security/trust.js";
import { parseNodeConfig } from "../../../../src/node/settings/config.js";
import { type Identity, loadIdentity } from "../../../../src/transport/libp2p/identity.js";
import { removeDirectory, temporaryDirectory } from "../../../support/directories.js";
import { credentialOf } from "../../../support/secured-node.js";
import { filesIn, withPowerFor } from "./losing-power.js";

vi.mock("node:fs", async (original) => (await import("./losing-power.js")).losingPower(await original()));

let root: string;
let file: ClusterFile;
let next: ClusterFile;

beforeAll(async () => {
  root = temporaryDirectory("power");
  const { file: made, recovery } = await makeCluster();
  [file, next] = [made, await renewCluster(made, [], recovery)];
  saveClusterFile(join(root, "member"), file);
  const { trust } = await start(join(root, "member"));
  trust.revocationList.revoke("ada");
});
afterAll(() => removeDirectory(root));

const log = { info: () => undefined, warn: () => undefined, error: () => undefined };

/** The credential handling at startup. */
async function start(dataDir: string, flags = {}): Promise<{ readonly identity: Identity; readonly trust: Trust }> {
  const config = parseNodeConfig([{ label: (name) => name, values: { "data-dir": dataDir, ...flags } }]);
  const identity = await loadIdentity(dataDir);
  const { trust } = await obtainTrust(config, identity, "node", log);
  return { identity, trust: trust ?? expect.fail("the node has no credentials") };
}

/** Calls `look` after a power loss at each step, and after one at the very end. */
async function atEachStep(
  change: (dataDir: string) => unknown,
  look: (dataDir: string, isDone: boolean) => Promise<unknown>,
  from?: string,
): Promise<number> {
  for (let steps = 0; ; steps += 1) {
    const ends: boolean[] = [];
    for (const keepsRenames of [true, false]) {
      const dataDir = mkdtempSync(join(root, "node-"));
      if (from !== undefined) cpSync(join(root, from), dataDir, { recursive: true });
      const isDone = await withPowerFor(steps, keepsRenames, dataDir, () => change(dataDir));
      await look(dataDir, isDone);
      ends.push(isDone);
    }
    if (ends.includes(true)) return steps;
  }
}

describe("A power loss at any step leaves the old or the new credentials intact", () => {
  test("for a cluster's first node, whose recovery key matches its cluster", async () => {
    const flags = { "new-cluster": true };
    let founded: { readonly identity: Identity; readonly trust: Trust } | undefined;
    const found = async (dataDir: string) => {
      founded = undefined;
      founded = await start(dataDir, flags);
    };
    const steps = await atEachStep(found, async (dataDir, isDone) => {
      const { identity, trust } = await start(dataDir, flags);
      if (isDone) expect([identity.id, trust.file]).toEqual([founded?.identity.id, founded?.trust.file]);
      const recovery = readFileSync(join(dataDir, "recovery.key"), "utf8");
      expect((await renewCluster(trust.file, [], recovery)).cluster).toBe(trust.cluster);
      expect(filesIn(dataDir).filter((path) => path.endsWith(".new"))).toEqual([]);
    });
    expect(steps).toBeGreaterThan(15);
  });

  test("for a node that is given the cluster file", async () => {
    const flags = { trust: join(root, "member/trust/cluster.json") };
    await atEachStep(
      (dataDir) => start(dataDir, flags),
      async (dataDir) => expect((await start(dataDir, flags)).trust.file).toEqual(file),
    );
  });

  test("for a member that gets a new issuer, with its revocations", async () => {
    const seen = new Set<number>();
    const renew = async (dataDir: string) => await (await start(dataDir)).trust.renew(next);
    const look = async (dataDir: string, isDone: boolean) => {
      const { trust } = await start(dataDir);
      seen.add(trust.file.number);
      const isNew = trust.file.number === next.number;
      expect(trust.file).toEqual(isNew ? next : file);
      expect(trust.revocationList.countOf("ada")).toBe(isNew ? 0 : 1);
      if (isDone) expect(isNew).toBe(true);
    };
    await atEachStep(renew, look, "member");
    expect([...seen].sort()).toEqual([1, 2]);
  });

  test("for a member that receives a revocation", async () => {
    const revoke = async (dataDir: string) => (await start(dataDir)).trust.revocationList.revoke("bob");
    const look = async (dataDir: string, isDone: boolean) => {
      const { revocationList: ended } = (await start(dataDir)).trust;
      expect(ended.countOf("ada")).toBe(1);
      expect(isDone ? [1] : [0, 1]).toContain(ended.countOf("bob"));
    };
    await atEachStep(revoke, look, "member");
  });

  test("for a user who signs in again", async () => {
    const credential = await credentialOf(file, { roles: ["read"] });
    const signIn = (directory: string, node: string) => {
      vi.stubEnv("XDG_CONFIG_HOME", directory);
      saveSignedIn(file.cluster, credential, [node]);
    };
    signIn(join(root, "person"), "old:1");
    const look = async (_directory: string, isDone: boolean) => {
      const [signedIn, another] = allSignedIn();
      expect(another).toBeUndefined();
      expect(signedIn).toMatchObject(credential);
      expect(isDone ? ["new:1"] : ["old:1", "new:1"]).toContain(signedIn?.nodes.join());
    };
    await atEachStep((directory) => signIn(directory, "new:1"), look, "person");
    vi.unstubAllEnvs();
  });
});
