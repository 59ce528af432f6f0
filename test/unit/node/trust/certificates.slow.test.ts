/** Checks a cluster's certificates with OpenSSL in a TLS connection. */

import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { connect, createServer, type TLSSocket } from "node:tls";
import { beforeAll, describe, expect, it } from "vitest";
import { nodeId } from "../../../../src/base/ids.js";
import {
  type Credential,
  issueNodeCredential,
  issueUserCertificate,
  principalOf,
  serverName,
  type UserPrincipal,
} from "../../../../src/credentials/certificates.js";
import { type ClusterFile, makeCluster } from "../../../../src/credentials/cluster-file.js";

const DAY_MS = 24 * 60 * 60 * 1_000;
const ADA = { name: "ada", count: 2, roles: ["read", "submit"], sources: ["web", "app-1"] } as const;

let file: ClusterFile;
let node: Credential;

beforeAll(async () => {
  ({ file } = await makeCluster());
  node = await issueNodeCredential(file, nodeId("12D3KooWnode"));
});

async function userCredential(
  validMs = DAY_MS,
  user: Omit<UserPrincipal, "kind" | "cluster"> = ADA,
  of = file,
): Promise<Credential> {
  const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const spki = publicKey.export({ type: "spki", format: "pem" }).toString();
  const certificate = await issueUserCertificate(of, user, spki, validMs);
  return { certificate, key: privateKey.export({ type: "pkcs8", format: "pem" }).toString(), issuer: of.issuer };
}

/** Whether a client and a server accept each other under mutual TLS. Otherwise returns OpenSSL's reason. */
async function meet(server: Credential, client: Credential, name = serverName(file.cluster)): Promise<string> {
  const tls = ({ certificate, key, issuer }: Credential) => ({ cert: certificate, key, ca: issuer });
  const listener = createServer({ ...tls(server), requestCert: true, rejectUnauthorized: false });
  const served = once(listener, "secureConnection").then(([socket]: TLSSocket[]) => {
    socket?.on("error", () => undefined).resume();
    return socket?.authorized ? "both accept" : `client: ${socket?.authorizationError}`;
  });
  await once(listener.listen(0, "127.0.0.1"), "listening");
  const socket = connect({ ...tls(client), port: (listener.address() as AddressInfo).port, servername: name });
  const refused = once(socket, "secureConnect").then(
    () => served,
    (error: NodeJS.ErrnoException) => `server: ${error.code === "UNSPECIFIED" ? error.message : error.code}`,
  );
  const result = await refused;
  socket.destroy();
  listener.close();
  return result;
}

describe("certificates", () => {
  it("name their holders", async () => {
    expect(principalOf(new X509Certificate(node.certificate))).toEqual({
      kind: "node",
      cluster: file.cluster,
      id: "12D3KooWnode",
    });
    const { certificate } = await userCredential();
    expect(principalOf(new X509Certificate(certificate))).toEqual({ kind: "user", cluster: file.cluster, ...ADA });
    const all = { name: "ada+ops@example.com", count: 0, roles: ["admin"], sources: "all", maxJobs: 50 } as const;
    const admin = await userCredential(DAY_MS, all);
    expect(principalOf(new X509Certificate(admin.certificate))).toEqual({
      kind: "user",
      cluster: file.cluster,
      ...all,
    });
    expect(principalOf(new X509Certificate(file.issuer))).toBeUndefined();
  });

  it.each([..."._@+-"])("keep %s in a user name in the subject", async (character) => {
    const name = `ada${character}ops${character}`;
    const { certificate } = await userCredential(DAY_MS, { ...ADA, name });
    expect(new X509Certificate(certificate).toLegacyObject().subject.OU).toBe(`user ${name}`);
  });

  it("of nodes and users are valid from 1970, and those of nodes never expire", () => {
    const { validFrom, validTo } = new X509Certificate(node.certificate);
    expect([validFrom, validTo].map((text) => new Date(text).getUTCFullYear())).toEqual([1970, 9999]);
  });

  it("connect nodes to nodes, and users to nodes", async () => {
    expect(await meet(node, node)).toBe("both accept");
    expect(await meet(node, await userCredential())).toBe("both accept");
    expect(await meet(node, await userCredential(DAY_MS, { ...ADA, name: "ada.example.com" }))).toBe("both accept");
  });

  it("of users are not valid for servers", async () => {
    expect(await meet(await userCredential(), node)).toBe("server: INVALID_PURPOSE");
  });

  it("of users expire", async () => {
    expect(await meet(node, await userCredential(-1_000))).toBe("client: CERT_HAS_EXPIRED");
  });

  it("of another cluster are rejected by both sides, even with equal names", async () => {
    const { file: other } = await makeCluster();
    const foreign: ClusterFile = { ...other, cluster: file.cluster };
    const stranger = await issueNodeCredential(foreign, nodeId("12D3KooWnode"));
    const unable = "UNABLE_TO_VERIFY_LEAF_SIGNATURE";
    expect(await meet({ ...stranger, issuer: file.issuer }, node)).toBe(`server: ${unable}`);
    expect(await meet(node, { ...stranger, issuer: file.issuer })).toBe(`client: ${unable}`);
  });

  it("are valid only for the nodes' server name", async () => {
    const elsewhere = await issueNodeCredential({ ...file, cluster: "bank" }, nodeId("12D3KooWnode"));
    expect(await meet(elsewhere, node, "bank.logmr.internal")).toBe("server: permitted subtree violation");
    expect(await meet(node, node, "bank.logmr.internal")).toBe("server: ERR_TLS_CERT_ALTNAME_INVALID");
  });
});
