/** Token redemption, over real libp2p on loopback. */

import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { afterEach, beforeAll, describe, expect, it } from "vitest";
import { nodeId } from "../../../../src/base/ids.js";
import { principalOf } from "../../../../src/credentials/certificates.js";
import { type ClusterFile, makeCluster, renewCluster } from "../../../../src/credentials/cluster-file.js";
import { AdmissionError, type HandshakeChannel, presentToken } from "../../../../src/credentials/handshake.js";
import { decodeToken, type NewToken, type Token, TokenRegistry } from "../../../../src/credentials/tokens.js";
import { admit } from "../../../../src/node/security/admission.js";
import { reusableToken } from "../../../../src/node/security/reusable-tokens.js";
import { type Identity, temporaryIdentity } from "../../../../src/transport/libp2p/identity.js";
import { join, signIn } from "../../../../src/transport/libp2p/redeem-token.js";
import { closeAll, dataDirectory, type SecuredNode, securedNode } from "./secured-cluster.js";

const MACHINES: NewToken = { uses: 1, redeemMs: 60_000, grant: { admits: "node" } };
const ADA: NewToken = {
  ...MACHINES,
  grant: { admits: "user", user: { name: "ada", roles: ["read"], sources: ["web"], validMs: 3_600_000 } },
};
const { publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const PUBLIC_KEY = publicKey.export({ type: "spki", format: "pem" }).toString();

let file: ClusterFile;
beforeAll(async () => {
  ({ file } = await makeCluster());
});
afterEach(closeAll);

const makerOf = async (): Promise<SecuredNode> => await securedNode(file, await dataDirectory());
const madeBy = ({ trust }: SecuredNode, token: NewToken): Token =>
  decodeToken(trust.tokens.make(trust.file.issuer, token)) ?? expect.fail("no token");
const joinAt = ({ network }: SecuredNode, token: Token, identity: Identity, name = "web-4"): Promise<ClusterFile> =>
  join(network.listen, token, identity, name);

describe("a node token", () => {
  it("gives the cluster file to one machine, which may retry", async () => {
    const maker = await makerOf();
    const token = madeBy(maker, MACHINES);
    const machine = await temporaryIdentity();
    expect(await joinAt(maker, token, machine)).toEqual(file);
    expect(await joinAt(maker, token, machine)).toEqual(file);
    const second = joinAt(maker, token, await temporaryIdentity(), "web-5");
    await expect(second).rejects.toThrow(
      /the token was already used by web-4 \(127\.0\.0\.1\) at \d\d:\d\d UTC\. If you do not recognize this, run: logmr cluster remove web-4/,
    );
    await expect(second).rejects.toBeInstanceOf(AdmissionError);
  });

  it("is known only to the node that created it, and expires when that node stops", async () => {
    const [maker, other] = [await makerOf(), await makerOf()];
    const token = madeBy(maker, MACHINES);
    await expect(joinAt(other, token, await temporaryIdentity())).rejects.toThrow("unknown token");
    await maker.network.stop();
    const restarted = await securedNode(file, maker);
    await expect(joinAt(restarted, token, await temporaryIdentity())).rejects.toThrow("was restarted");
  });

  it("is not sent to a node of another cluster", async () => {
    const impostor = await securedNode((await makeCluster()).file, await dataDirectory());
    const token = madeBy(await makerOf(), MACHINES);
    await expect(joinAt(impostor, token, await temporaryIdentity())).rejects.toThrow(
      `the node at ${impostor.network.listen} does not belong to the token's cluster; the token was not sent`,
    );
  });

  it("cannot be used to sign in", async () => {
    const maker = await makerOf();
    await expect(signIn(maker.network.listen, madeBy(maker, MACHINES), PUBLIC_KEY)).rejects.toThrow("--user NAME");
  });
});

describe("a user token", () => {
  it("gives a certificate for the user's key", async () => {
    const maker = await makerOf();
    maker.trust.revocationList.revoke("ada");
    const result = await signIn(maker.network.listen, madeBy(maker, ADA), PUBLIC_KEY);
    expect(result).toMatchObject({ issuer: file.issuer, grpc: "127.0.0.1:7401" });
    const certificate = new X509Certificate(result.certificate);
    expect(certificate.publicKey.export({ type: "spki", format: "pem" })).toBe(PUBLIC_KEY);
    const { cluster } = file;
    const roles = { roles: ["read"], sources: ["web"] };
    expect(principalOf(certificate)).toEqual({ kind: "user", cluster, name: "ada", count: 1, ...roles });
  });

  it("cannot be used to join", async () => {
    const maker = await makerOf();
    const asNode = joinAt(maker, madeBy(maker, ADA), await temporaryIdentity());
    await expect(asNode).rejects.toThrow("this is a sign-in token for ada");
  });
});

it("any connected member redeems a token, and its creator counts the uses", async () => {
  const [maker, other] = [await makerOf(), await makerOf()];
  other.network.dial(maker.network.listen);
  await Promise.all([other.until("connected"), maker.until("connected")]);
  const token = madeBy(maker, MACHINES);
  expect(await joinAt(other, token, await temporaryIdentity())).toEqual(file);
  for (const node of [maker, other]) {
    await expect(joinAt(node, token, await temporaryIdentity(), "web-5")).rejects.toThrow("already used by web-4");
  }
  const { certificate } = await signIn(other.network.listen, madeBy(maker, ADA), PUBLIC_KEY);
  expect(principalOf(new X509Certificate(certificate))).toMatchObject({ name: "ada", sources: ["web"] });
});

describe("a reusable token", () => {
  const validFor = (ms: number, issuedBy = file): Token =>
    decodeToken(reusableToken(issuedBy, Date.now() + ms)) ?? expect.fail("no token");

  it("admits any number of nodes, but no users, through a member that has never seen it", async () => {
    const [member, token] = [await makerOf(), validFor(600_000)];
    for (const name of ["web-4", "web-5"]) {
      expect(await joinAt(member, token, await temporaryIdentity(), name)).toEqual(file);
    }
    await expect(signIn(member.network.listen, token, PUBLIC_KEY)).rejects.toThrow("--user NAME");
  });

  it("expires, and its expiry cannot be changed", async () => {
    const [member, expired] = [await makerOf(), validFor(-2_000)];
    await expect(joinAt(member, expired, await temporaryIdentity())).rejects.toThrow("the token expired at");
    const extended = { ...expired, secret: `ff${expired.secret.slice(2)}` };
    await expect(joinAt(member, extended, await temporaryIdentity())).rejects.toThrow("unknown token");
  });

  it("is revoked by a new issuer", async () => {
    const cluster = await makeCluster();
    const renewed = await renewCluster(cluster.file, [], cluster.recovery);
    const member = await securedNode(renewed, await dataDirectory());
    const token = { ...validFor(600_000, renewed), secret: validFor(600_000, cluster.file).secret };
    await expect(joinAt(member, token, await temporaryIdentity())).rejects.toThrow("unknown token");
  });
});

it("a new issuer invalidates all tokens", async () => {
  const cluster = await makeCluster();
  const maker = await securedNode(cluster.file, await dataDirectory());
  const { secret } = madeBy(maker, MACHINES);
  await maker.trust.renew(await renewCluster(cluster.file, [], cluster.recovery));
  const redeemer = { peer: nodeId("a"), name: "web-4", address: "10.0.0.9:1" };
  expect(maker.trust.tokens.redeem({ kind: "join", secret }, redeemer)).toContain("revoked");
});

it("token expiration uses a monotonic clock", () => {
  let nowMs = 0;
  const book = new TokenRegistry(nodeId("maker"), () => nowMs);
  const redeem = (text: string) =>
    book.redeem(
      { kind: "join", secret: decodeToken(text)?.secret ?? "" },
      { peer: nodeId("a"), name: "web-4", address: "10.0.0.9:1" },
    );
  const token = book.make(file.issuer, MACHINES);
  expect(redeem(token)).toEqual(MACHINES.grant);
  nowMs = MACHINES.redeemMs;
  expect(redeem(token)).toContain("it has expired");
});

it.each(["", "logmr-join-", "logmr-join-abc", "x".repeat(54)])("%j is not a token", (text) => {
  expect(decodeToken(text)).toBeUndefined();
});

it("an impostor with the issuer's certificate receives no part of the secret", async () => {
  const member = await makerOf();
  const said: unknown[] = [];
  const dialogue: HandshakeChannel = {
    peer: nodeId("impostor"),
    address: "10.0.0.9:7400",
    send: async (message) => void said.push(message),
    receive: async () => ({
      ...{ kind: "member", cluster: file.cluster, number: file.number, issuer: file.issuer, signature: file.signature },
      ...{ staysDigest: staysDigestOfNobody, pass: member.trust.pass },
    }),
    closed: async () => undefined,
  };
  const result = presentToken(madeBy(member, MACHINES), { kind: "join", name: "web-4" }, dialogue);
  await expect(result).rejects.toThrow("the token was not sent");
  expect(said).toEqual([{ kind: "applicant" }]);
});

it("a pass that was copied to another peer ID is rejected", async () => {
  const [left, right] = [await makerOf(), await makerOf()];
  const said: unknown[] = [];
  const { number, issuer, signature } = file;
  const copied = { kind: "member", cluster: file.cluster, number, issuer, signature, pass: right.trust.pass };
  const received = [{ ...copied, staysDigest: staysDigestOfNobody }, { kind: "welcome" }];
  const dialogue: HandshakeChannel = {
    peer: nodeId("thief"),
    address: "10.0.0.9:1",
    send: async (message) => void said.push(message),
    receive: async () => received.shift(),
    closed: async () => undefined,
  };
  await expect(admit({ trust: left.trust, grpc: () => "", redeem: async () => "unused" }, dialogue)).rejects.toThrow(
    "the pass was not issued for thief",
  );
  expect(said.at(-1)).toMatchObject({ kind: "refused" });
});

const staysDigestOfNobody = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
