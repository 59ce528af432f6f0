/** Work that began under one issuer gains nothing from the next one. */

import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:http2";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { nodeId } from "../../../../src/base/ids.js";
import { issueNodeCredential, newUserKey, serverName } from "../../../../src/credentials/certificates.js";
import { makeCluster, renewCluster } from "../../../../src/credentials/cluster-file.js";
import { GrpcExchange } from "../../../../src/node/adapters/grpc/peers/exchange.js";
import { openGrpcServer } from "../../../../src/node/adapters/grpc/services/server.js";
import { admit } from "../../../../src/node/security/admission.js";
import { callersOf } from "../../../../src/node/security/callers.js";
import { credentialOf, removeTrusts, trustOf } from "../../../support/secured-node.js";
import { answerWith } from "../answering-node.js";

afterAll(removeTrusts);

const USER = { name: "ada", roles: ["read"], sources: "all", validMs: 60_000 };
const { publicKey } = newUserKey();

async function securedNode() {
  const { file, recovery } = await makeCluster();
  const trust = await trustOf(file, "server");
  return { file, trust, replaceIssuer: async () => trust.renew(await renewCluster(file, [], recovery)) };
}

test("The certificates of the old issuer identify nobody, even on a connection that TLS has accepted", async () => {
  const { file, trust, replaceIssuer } = await securedNode();
  const callers = [await issueNodeCredential(file, nodeId("removed")), await credentialOf(file, { roles: ["admin"] })];
  const identify = () => callers.map(({ certificate }) => callersOf(trust).callerOf(new X509Certificate(certificate)));
  expect(identify()).toMatchObject([{ kind: "node" }, { kind: "user" }]);
  await replaceIssuer();
  expect(identify()).toEqual(callers.map(() => ({ problem: "the cluster has a new issuer; sign in again" })));
});

test("A renewal that is open while the issuer is replaced gets no certificate", async () => {
  const { file, trust, replaceIssuer } = await securedNode();
  const server = await openGrpcServer("127.0.0.1:0", new GrpcExchange(trust).server, trust);
  answerWith(server, {}, trust);
  const renewal = { validMs: 60_000, untilMs: Date.now() + 3_600_000 };
  const { certificate: cert, key } = await credentialOf(file, { roles: ["admin"], renewal });
  const session = connect(`https://${server.address}`, {
    cert,
    key,
    ca: file.issuer,
    servername: serverName(file.cluster),
  });
  onTestFinished(async () => {
    session.destroy();
    await server.stop(0);
  });
  const open = () => {
    const path = "/logmr.v1.Cluster/RenewCertificate";
    const call = session.request({
      ":method": "POST",
      ":path": path,
      "content-type": "application/grpc",
      te: "trailers",
    });
    const reply = { text: "", status: "" };
    for (const event of ["response", "trailers"]) call.on(event, (headers) => (reply.status = headers["grpc-status"]));
    call.on("data", (bytes) => (reply.text += bytes)).on("error", () => undefined);
    const closed = once(call, "close").catch(() => undefined);
    call.write(Buffer.alloc(5));
    return () => {
      call.end();
      return closed.then(() => reply);
    };
  };
  const finishLate = open();
  expect(await open()()).toEqual({ text: expect.stringContaining("BEGIN CERTIFICATE"), status: "0" });
  await replaceIssuer();
  expect(await finishLate()).toEqual({ text: "", status: "16" });
});

/** Returns the node's last message to an applicant. */
async function answerTo(request: object, admission: object): Promise<unknown> {
  const [said, received] = [[] as unknown[], [{ kind: "applicant" }, request]];
  const channel = {
    ...{ peer: nodeId("applicant"), address: "10.0.0.9:1", closed: async () => undefined },
    send: async (message) => void said.push(message),
    receive: async () => received.shift(),
  };
  await expect(admit({ grpc: () => "", ...admission }, channel)).rejects.toThrow("only to redeem a token");
  return said.at(-1);
}

const JOIN = { kind: "join", secret: "0".repeat(32), name: "web-4" };
const SIGN_IN = { kind: "sign-in", secret: "0".repeat(32), publicKey };

test.each([
  ["a join", JOIN, { admits: "node" }, "file"],
  ["a sign-in", SIGN_IN, { admits: "user", user: USER }, "certificate"],
  ["a single sign-on", { kind: "id-token", idToken: "a.b.c", accessToken: "", publicKey }, USER, "certificate"],
])("%s is refused if the issuer is replaced while it is verified", async (_, request, grant, granted) => {
  const { trust, replaceIssuer } = await securedNode();
  const verifiedBy = (verify: () => Promise<unknown>) =>
    answerTo(request, { trust, redeem: verify, sso: { signIn: verify } });
  expect(await verifiedBy(async () => grant)).toMatchObject({ kind: granted });
  expect(await verifiedBy(() => replaceIssuer().then(() => grant))).toMatchObject({ kind: "refused" });
});

test.each([
  [JOIN, {}],
  [JOIN, { admits: "a future kind" }],
  [JOIN, { admits: "user", user: USER }],
  [SIGN_IN, {}],
  [SIGN_IN, { admits: "node" }],
])("Only a node's token yields the issuer's key: %j with %j", async (request, grant) => {
  const { trust } = await securedNode();
  expect(await answerTo(request, { trust, redeem: async () => grant })).toMatchObject({ kind: "refused" });
});
