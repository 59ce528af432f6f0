/** The token and the certificate of a restricted node open nothing but its link and its own segments. */

import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { get } from "node:https";
import { connect, createServer } from "node:tls";
import { Client, status } from "@grpc/grpc-js";
import { afterAll, beforeAll, expect, test } from "vitest";
import { newUserKey, principalOf } from "../../../src/credentials/certificates.js";
import { secureContextOf, serverCheck } from "../../../src/credentials/secure-context.js";
import { decodeRestrictedToken } from "../../../src/credentials/tokens.js";
import { LinkClient } from "../../../src/generated/logmr/v1/link.js";
import { SAME_VERSION } from "../../../src/node/adapters/grpc/peers/same-version.js";
import { RIGHTS } from "../../../src/node/security/rights.js";
import { compressFrame, loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { channelSecurity } from "../../../src/transport/grpc/secure-channel.js";
import { request } from "../../../src/transport/libp2p/redeem-token.js";
import { replaced, segmentWith } from "../../support/clusters/link-replies.js";
import { MixedCluster } from "../../support/clusters/mixed-cluster.js";
import { METHODS } from "../../support/generated-requests.js";
import { eventually } from "../../support/polling.js";
import { handshake, LyingNode } from "./lying-node.js";

const [cluster, liar] = [new MixedCluster(), new LyingNode()];
const { publicKey } = newUserKey();

beforeAll(async () => {
  await loadZstd();
  for (const source of ["app", "vault"])
    cluster.append("a", `${source}/own.log`, "2026-03-02T00:00:00Z INFO order paid\n");
  const keep = ["--keep", "app=1d", "--keep", "vault=1d", "--keep-delay", "200ms", "--keep-min-free", "0%"];
  await cluster.addFull("a", ["app", "vault"], [...keep, "--keep-in", cluster.path("bucket")]);
  await liar.enroll(cluster);
  expect(await liar.attach()).toBe("accepted");
});
afterAll(() => {
  liar.link.close();
  return cluster.processes.close();
});

test("Every gRPC method is denied, except three of Link", async () => {
  const { credentials, options } = channelSecurity(liar.credential);
  const client = new Client(cluster.nodes.a.grpc, credentials, options);
  const paths = [
    ...METHODS.map(({ path }) => path),
    ...Object.keys(RIGHTS).filter((path) => path.startsWith("/grpc.")),
  ];
  const allowed: string[] = [];
  for (const path of paths) {
    const call = client.makeBidiStreamRequest(path, Buffer.from, Buffer.from).on("error", () => undefined);
    const { code } = await new Promise((resolve) => call.on("status", resolve).resume().end(Buffer.alloc(0)));
    // Admin is served only on the local socket.
    if (code !== status.PERMISSION_DENIED && !(code === status.UNIMPLEMENTED && path.includes(".Admin/")))
      allowed.push(path);
  }
  client.close();
  expect(allowed).toEqual(["Attach", "Reply", "Segments"].map((name) => `/logmr.v1.Link/${name}`));
});

test("Every HTTP path is denied, or says only that the node is up", async () => {
  const options = { ...secureContextOf(liar.credential), ...serverCheck(liar.credential), agent: false };
  for (const path of ["/livez", ...Object.keys(RIGHTS)]) {
    const [response] = await once(get(`https://${cluster.nodes.a.http}${path}`, options), "response");
    const body = Buffer.concat(await response.toArray()).toString();
    if (response.statusCode === 200) expect(body, path).toMatch(/^(ok|ready)\n$/);
    else expect([401, 404], path).toContain(response.statusCode);
  }
});

test("No client accepts the certificate from a server, even without a check of its name", async () => {
  const server = createServer(secureContextOf(liar.credential)).listen(0, "127.0.0.1");
  await once(server, "listening");
  const socket = connect(server.address().port, "127.0.0.1", {
    ca: liar.credential.issuer,
    checkServerIdentity: () => undefined,
  });
  await expect(once(socket, "secureConnect").finally(() => server.close())).rejects.toMatchObject({
    code: "INVALID_PURPOSE",
  });
});

test.each([["--uses=9"], ["--reusable"]])("No handshake widens a token with %s", async (flag) => {
  const { secret } = decodeRestrictedToken(await cluster.token("--restricted", "--sources", "spare", flag));
  const fields = {
    secret,
    publicKey,
    name: "second",
    sources: "spare",
    offered: "",
    idToken: secret,
    accessToken: "",
    text: "{}",
  };
  const answerTo = (change, identity?) =>
    handshake(cluster.nodes.a.listen, { ...fields, kind: "join-restricted", ...change }, identity);
  for (const kind of ["join", "sign-in", "recertify", "find-provider", "id-token", "join-restricted"])
    expect((await answerTo({ kind }, liar.identity)).kind, kind).toBe("refused");
  for (const kind of ["file", "welcome"]) expect((await answerTo({ kind })).kind).toBe("closed");
  for (const name of ["A", "liar", "../a", "a@b"]) expect((await answerTo({ name })).kind, name).toBe("refused");
  const altered = await answerTo({ name: "third", sources: "spare,vault", offered: "vault" });
  if (flag === "--reusable") expect(altered.reason).toContain("unknown token");
  else expect(principalOf(new X509Certificate(altered.certificate)).sources).toEqual(["spare"]);
});

test("A member's pass cannot be replayed", async () => {
  const replay = async (channel) => {
    await channel.send(await channel.receive(1 << 20));
    return await channel.receive(1 << 20);
  };
  expect(await request(cluster.nodes.a.listen, replay, liar.identity)).toMatchObject({ kind: "refused" });
});

const put = ({ name, bytes }) =>
  liar.segments({ kind: "put", object: { name, bytes: bytes.length, version: "" } }, bytes);

test("Segment operations stay in the node's own directory", async () => {
  const other = await eventually(async () => {
    const seen = readdirSync(cluster.path("bucket"), { recursive: true });
    return { found: seen.find((name) => /^app\/a\/.*zst$/.test(name)), seen };
  });
  const [before, name] = [readFileSync(cluster.path("bucket", other)), other.slice("app/a/".length)];
  const places = [
    ["app", `../a/${name}`],
    ["app", cluster.path("bucket", other)],
    ["app/a/..", name],
    ["vault", name],
  ];
  for (const kind of ["read", "put", "delete"])
    for (const [source, path] of places)
      await expect(
        liar.segments({ kind, source, object: { name: path, bytes: 0, version: "" }, end: 9 }),
      ).rejects.toThrow(/is invalid|may not offer/);
  expect(await liar.segments({ kind: "list" })).toBe("[]");
  await liar.segments({ kind: "delete", object: { name, bytes: 0, version: "" } });
  expect(readFileSync(cluster.path("bucket", other))).toEqual(before);
});

const forged = (path: string, lie: unknown, number = 1) =>
  segmentWith((footer) => replaced(footer, path.split("."), lie), number);

test.each([
  ["first", "../../../a"],
  ["last", 2],
  ["padding", new Array(2_200_000).fill(0)],
  ["frames.0.bytes", 2 ** 31],
  ["frames.0.at", 2 ** 31],
  ["streams.0.id", "../a"],
  ["streams.0.format.format", "unknown"],
  ["state", null],
])("A segment with a forged %s is refused", async (path, lie) => {
  await expect(put(forged(path, lie))).rejects.toThrow("sent an invalid reply");
});

test("The accepted segments of an absent liar do not affect other rows", async () => {
  expect(await put(forged("node", "a"))).toContain(".zst");
  // An invalid status closes the link, but uploads need none.
  await liar.attach({ threads: 0 });
  const { credentials, options } = channelSecurity(liar.credential);
  const client = new LinkClient(cluster.nodes.a.grpc, credentials, { ...options, ...SAME_VERSION });
  liar.link = { client, close: () => client.close() };
  const searchUntil = (expected: RegExp) =>
    eventually(async () => {
      const seen = await cluster.run(["search", "order", "app:", "--output", "ndjson"]);
      expect(seen.stdout.match(/"node":"a"/g), seen.stderr).toHaveLength(1);
      return { found: expected.test(seen.stdout + seen.stderr) || undefined, seen };
    });
  await searchUntil(/"node":"liar"/);
  await put(segmentWith(undefined, 2, compressFrame(Buffer.alloc(4 << 20))));
  await searchUntil(/segment of liar is damaged/);
  await put(forged("state.owner.logZone", "Nowhere/None", 3));
  await searchUntil(/missing: .*app:app\.json.*on liar may be missing in 3 gaps/s);
  await put(forged("frames.0.offset", 2 ** 44, 4));
  await searchUntil(/kept logs of liar/);
});
