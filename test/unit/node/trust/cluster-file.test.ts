import { beforeAll, describe, expect, it } from "vitest";
import { nodeId } from "../../../../src/base/ids.js";
import {
  type ClusterFile,
  decodeClusterFile,
  encodeClusterFile,
  isNewer,
  isSignedBy,
  makeCluster,
  renewCluster,
  signedIssuer,
} from "../../../../src/credentials/cluster-file.js";

let file: ClusterFile;
let recovery: string;
let next: ClusterFile;

beforeAll(async () => {
  ({ file, recovery } = await makeCluster());
  next = await renewCluster(file, [nodeId("a"), nodeId("b")], recovery);
});

describe("a cluster file", () => {
  it("round-trips through its text", () => {
    expect(decodeClusterFile(encodeClusterFile(next))).toEqual(next);
    expect(next.cluster).toMatch(/^[0-9a-f]{20}$/);
  });

  it("is superseded by one signed with the same recovery key", () => {
    expect(next).toMatchObject({ number: 2, cluster: file.cluster, recoveryKey: file.recoveryKey });
    expect(isSignedBy(file.recoveryKey, signedIssuer(next))).toBe(true);
    expect([isNewer(next, file), isNewer(file, next), isNewer(file, file)]).toEqual([true, false, false]);
  });

  it("is not superseded by one with another recovery key", async () => {
    const other = await makeCluster();
    await expect(renewCluster(file, [], other.recovery)).rejects.toThrow(/not the recovery key/);
    expect(isSignedBy(file.recoveryKey, signedIssuer(other.file))).toBe(false);
  });

  it.each([
    ["a higher number", (whole: ClusterFile) => ({ ...whole, number: 9 })],
    ["a different remaining node", (whole: ClusterFile) => ({ ...whole, stays: [...whole.stays, nodeId("thief")] })],
    ["another issuer's key", (whole: ClusterFile) => ({ ...whole, issuerKey: file.issuerKey })],
    ["another recovery key", (whole: ClusterFile) => ({ ...whole, recoveryKey: "none" })],
  ])("is rejected with %s", (_name, change) => {
    expect(() => decodeClusterFile(encodeClusterFile(change(next)))).toThrow(/modified or is damaged/);
  });

  it("is rejected without its fields", () => {
    expect(() => decodeClusterFile("{")).toThrow("it is not valid JSON");
    expect(() => decodeClusterFile("{}")).toThrow("it is not a cluster file");
  });
});
