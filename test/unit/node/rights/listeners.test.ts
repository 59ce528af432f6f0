/** The ports of a secured node, as seen by its clients and by strangers. */

import { createSecureServer } from "node:http2";
import { request as httpsRequest } from "node:https";
import { type AddressInfo, connect, type Socket } from "node:net";
import { connect as connectSecurely } from "node:tls";
import { Client, type ServiceError, status } from "@grpc/grpc-js";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { parseHostPort } from "../../../../src/base/host-port.js";
import type { JobId } from "../../../../src/base/ids.js";
import { nodeId } from "../../../../src/base/ids.js";
import { NodeClient } from "../../../../src/client/remote/node-client.js";
import { type Credential, issueNodeCredential, type Role } from "../../../../src/credentials/certificates.js";
import { type ClusterFile, makeCluster, renewCluster } from "../../../../src/credentials/cluster-file.js";
import { secureContextOf } from "../../../../src/credentials/secure-context.js";
import type { JobStatus } from "../../../../src/job/status.js";
import { GrpcExchange } from "../../../../src/node/adapters/grpc/peers/exchange.js";
import { identityAt } from "../../../../src/node/adapters/grpc/peers/node-identity.js";
import { type GrpcServer, openGrpcServer } from "../../../../src/node/adapters/grpc/services/server.js";
import { openStatusServer, type StatusServer } from "../../../../src/node/adapters/http/status-server.js";
import { Gateway } from "../../../../src/node/adapters/links/gateway/gateway.js";
import { linkService } from "../../../../src/node/adapters/links/gateway/link-service.js";
import { SegmentService } from "../../../../src/node/adapters/links/gateway/segment-service.js";
import { NodeMetrics } from "../../../../src/node/adapters/metrics/node-metrics.js";
import type { Trust } from "../../../../src/node/security/trust.js";
import { channelSecurity } from "../../../../src/transport/grpc/secure-channel.js";
import { memberAt, refuseAll } from "../../../support/exchange-pair.js";
import { credentialOf, removeTrusts, trustOf } from "../../../support/secured-node.js";
import { answerWith } from "../answering-node.js";
import { MATRIX } from "./matrix.js";

const ID = "0123456789abcdef0123" as JobId;
const jobOf = (submitter: string | null, sources: readonly string[]): JobStatus => ({
  ...{
    id: ID,
    state: "COMPLETED",
    sql: "SELECT 1",
    title: null,
    continues: null,
    submitted: null,
    ended: null,
    format: null,
    coverage: 1,
  },
  ...{ bytesDone: 1, bytesTotal: 1, chunksDone: 1, chunksTotal: 1, nodes: [], copies: 1, missing: [], holders: 1 },
  ...{
    holdersTotal: 1,
    absentHolders: [],
    unparsed: 0,
    unfitting: [],
    notes: [],
    typedNotes: [],
    manifestDigest: "d",
    root: null,
  },
  ...{ error: null, nodeProgress: [], submitter, sources },
});

let file: ClusterFile;
let recovery: string;
let trust: Trust;
let grpc: GrpcServer;
let http: StatusServer;
let job: JobStatus;
let laterStatus: JobStatus | undefined;
/** The submitters seen, each with its job limit. */
const submitters: unknown[] = [];

beforeAll(async () => {
  ({ file, recovery } = await makeCluster());
  trust = await trustOf(file, "server");
  const exchange = new GrpcExchange(trust);
  exchange.start({ ...refuseAll, onWho: () => ({ id: nodeId("server"), cluster: "c" }) });
  const gateway = new Gateway(console);
  const links = (gate) => linkService(gateway, new SegmentService(gateway), gate);
  grpc = await openGrpcServer("127.0.0.1:0", exchange.server, trust, { links });
  http = await openStatusServer("127.0.0.1:0", trust);
  answerWith(grpc, {
    submit: (_key, { submitter }, done, terms) => {
      submitters.push([submitter, terms?.maxJobs]);
      done({ jobId: ID, copies: 1 });
    },
    status: (_id, done) => {
      done(job);
      return () => undefined;
    },
    watch: (_id, show) => {
      show({ ...job, state: "RUNNING" });
      if (laterStatus !== undefined) setImmediate(show, laterStatus);
      return () => undefined;
    },
    cancel: (_id, done) => done({ ...job, state: "CANCELLED" }),
    fetchRunningJobs: (done) => done(),
    jobs: () => [job],
  });
  const port = { port: "gRPC", address: "10.0.0.7:7401", why: "timeout", from: [nodeId("b")] } as const;
  const self = { ...memberAt("10.0.0.7:7401"), id: nodeId("server"), blocked: [port] };
  const view = () => ({ self: self.id, members: [self] });
  const observed = { view, isReady: () => false, jobCounts: () => new Map(), scannedBytes: () => 0 };
  const metrics = new NodeMetrics("1", () => ({
    freeBytes: 1,
    totalBytes: 1,
    storeBytes: { records: 0, vertices: 0 },
  }));
  metrics.serve({
    ...observed,
    backlog: () => ({ oldestSubmitMs: undefined, underReplicatedJobs: 0, queuedBytes: 0 }),
  });
  http.serve(metrics, observed);
});
beforeEach(() => {
  job = jobOf("ada", ["web"]);
  laterStatus = undefined;
});
afterAll(async () => {
  await Promise.all([grpc.stop(0), http.stop()]);
  removeTrusts();
});

async function callAs<Result>(credential: Credential | undefined, use: (client: NodeClient) => Promise<Result>) {
  const client = new NodeClient(grpc.address, credential);
  try {
    return await use(client).then(
      (result) => ({ answer: result }),
      (error: Error & { code: string }) => ({ code: error.code, message: error.message }),
    );
  } finally {
    client.close();
  }
}

/** Whether a node denies a method to an authenticated caller. Other failures of the empty request are irrelevant. */
const isRefused = (path: string, credential: Credential): Promise<boolean> =>
  new Promise((resolve) => {
    const { credentials, options } = channelSecurity(credential);
    const client = new Client(grpc.address, credentials, options);
    const bytes = (value: Buffer): Buffer => value;
    const call = client.makeServerStreamRequest(path, bytes, bytes, Buffer.alloc(0));
    const end = (refused: boolean): void => {
      call.cancel();
      client.close();
      resolve(refused);
    };
    call.on("data", () => end(false));
    call.on("end", () => end(false));
    call.on("error", ({ code }: ServiceError) => end(code === status.PERMISSION_DENIED));
  });

describe("Over gRPC, a node denies", () => {
  const METHODS = Object.keys(MATRIX).filter((path) => path.startsWith("/") && path.includes("."));
  // Methods of the admin socket do not exist here at all.
  const served = METHODS.filter((path) => !path.startsWith("/logmr.v1.Admin/"));

  test.each(["node", "metrics", "read", "submit", "admin"] as const)(
    "%s what the permission table specifies",
    async (who) => {
      const credential =
        who === "node" ? await issueNodeCredential(file, nodeId("other")) : await credentialOf(file, { roles: [who] });
      const refused = await Promise.all(
        served.map(async (path) => ((await isRefused(path, credential)) ? [path] : [])),
      );
      expect(refused.flat()).toEqual(served.filter((path) => !MATRIX[path]?.includes(who)));
    },
  );
});

describe("gRPC", () => {
  const CALLS = {
    members: (client) => client.members(),
    sources: (client) => client.sources(),
    status: (client) => client.status(ID),
    jobs: (client) => client.jobs(),
    cancel: (client) => client.cancel(ID),
    retire: (client) => client.retire("somebody"),
    submit: (client) =>
      client.submit("key", { sql: "SELECT 1", allowIncomplete: false, deadlineMs: 1, maxResultBytes: 1 }),
  } as const satisfies Record<string, (client: NodeClient) => Promise<unknown>>;

  test.each<[Role, readonly (keyof typeof CALLS)[]]>([
    ["metrics", []],
    ["read", ["members", "sources", "status", "jobs"]],
    ["submit", ["members", "sources", "status", "jobs", "cancel", "submit"]],
    ["admin", ["members", "sources", "status", "jobs", "cancel", "submit"]],
  ])("%s may %j", async (role, allowed) => {
    const credential = await credentialOf(file, { roles: [role] });
    const results = await Promise.all(
      Object.entries(CALLS).map(async ([name, call]) => [name, await callAs<unknown>(credential, call)] as const),
    );
    const refused = results.filter(([, result]) => "code" in result);
    expect(results.flatMap(([name, result]) => ("answer" in result ? [name] : []))).toEqual([...allowed].sort(byOrder));
    for (const [, result] of refused) {
      expect(result).toMatchObject({
        code: "forbidden",
        message: expect.stringMatching(`ada \\(${role}\\) does not have permission to call`),
      });
    }
  });
  const byOrder = (left: string, right: string): number =>
    Object.keys(CALLS).indexOf(left) - Object.keys(CALLS).indexOf(right);

  test("a submitter cannot see, list or cancel another's job, and is named in the job", async () => {
    job = jobOf("bob", ["web"]);
    const credential = await credentialOf(file, { roles: ["submit"] });
    const refused = { code: "forbidden", message: `ada does not have permission to access job ${ID}` };
    expect(await callAs(credential, (client) => client.status(ID))).toEqual(refused);
    expect(await callAs(credential, (client) => client.cancel(ID))).toEqual(refused);
    expect(await callAs(credential, (client) => client.jobs())).toEqual({ answer: [] });
    submitters.length = 0;
    await callAs(credential, CALLS.submit);
    await callAs(await credentialOf(file, { roles: ["submit"], maxJobs: 5 }), CALLS.submit);
    const ada = { name: "ada", sources: ["web"] };
    expect(submitters).toEqual([
      [ada, undefined],
      [ada, 5],
    ]);
  });

  test("a job's later statuses are checked too, since a small query can become a job with more sources", async () => {
    const [small, linked] = [{ ...jobOf("bob", ["web"]), state: "RUNNING" }, jobOf("bob", ["hr", "web"])];
    [job, laterStatus] = [small, linked];
    const seen: unknown[] = [];
    const watch = (client: NodeClient) => client.watch(ID, ({ sources }) => seen.push(sources));
    expect(await callAs(await credentialOf(file, { roles: ["read"] }), watch)).toMatchObject({ code: "forbidden" });
    expect(seen).toEqual([["web"]]);
  });

  test("a user cannot act as a node, nor a node as a user", async () => {
    expect(await identityAt(grpc.address, await credentialOf(file, { roles: ["admin"] }))).toBeUndefined();
    const node = await issueNodeCredential(file, nodeId("other"));
    expect(await identityAt(grpc.address, node)).toMatchObject({ id: "server" });
    expect(await callAs(node, CALLS.members)).toMatchObject({ code: "forbidden" });
  });

  test("a certificate is invalid after its name is revoked, and after it expires", async () => {
    const person = { name: "eve", roles: ["read"] } as const;
    const credential = await credentialOf(file, person);
    expect(await callAs(credential, CALLS.members)).toEqual({ answer: [] });
    const count = trust.revocationList.revoke("eve");
    expect(await callAs(credential, CALLS.members)).toEqual({
      code: "forbidden",
      message: "your certificate was revoked; sign in again",
    });
    expect(await callAs(await credentialOf(file, { ...person, count }), CALLS.members)).toEqual({ answer: [] });
    const expired = await credentialOf(file, { ...person, count }, -1_000);
    expect(await callAs(expired, CALLS.members)).toMatchObject({ code: "unreachable" });
  });

  test("a caller without a certificate from this cluster is not served", async () => {
    const stranger = await credentialOf((await makeCluster()).file, { roles: ["admin"] });
    for (const credential of [undefined, stranger, { ...stranger, issuer: file.issuer }]) {
      expect(await callAs(credential, CALLS.members)).toMatchObject({ code: "unreachable" });
    }
  });

  test("a user certificate is not valid for a server", async () => {
    const { certificate: cert, key } = await credentialOf(file, { roles: ["admin"] });
    const impostor = createSecureServer({ cert, key });
    await new Promise<void>((resolve) => impostor.listen(0, "127.0.0.1", resolve));
    const address = `127.0.0.1:${(impostor.address() as AddressInfo).port}`;
    const client = new NodeClient(address, await credentialOf(file, { roles: ["read"] }));
    await expect(client.members()).rejects.toMatchObject({ code: "unreachable" });
    client.close();
    impostor.close();
  });

  test("a node does not talk to a cluster member other than the intended one", async () => {
    const caller = new GrpcExchange(await trustOf(file, "caller"));
    const fetched = (id: string): Promise<unknown> =>
      new Promise((resolve) => caller.fetchRecord({ ...memberAt(grpc.address), id: nodeId(id) }, ID, resolve));
    expect(await fetched("server")).toBeUndefined();
    expect(await fetched("another")).toBe("unreachable");
    caller.close();
  });
});

/** Returns the response to a plaintext request. */
const said = (address: string, text: string): Promise<string> =>
  new Promise((resolve) => {
    let result = "";
    const socket: Socket = connect(parseHostPort(address), () => socket.write(text));
    socket.on("data", (bytes) => (result += bytes.toString("latin1")));
    socket.on("error", () => undefined);
    socket.on("close", () => resolve(result));
  });

test.each([
  ["gRPC", () => grpc.address],
  ["HTTPS", () => http.address],
])("%s accepts no TLS version before 1.3", async (_name, address) => {
  const credential = secureContextOf(await credentialOf(file, { roles: ["read"] }));
  const versions = { minVersion: "TLSv1.2", maxVersion: "TLSv1.2" } as const;
  const code = await new Promise((resolve) => {
    const options = { ...parseHostPort(address()), ...credential, ...versions, rejectUnauthorized: false };
    const socket = connectSecurely(options, () => resolve("connected"));
    socket.on("error", (error: NodeJS.ErrnoException) => resolve(error.code));
  });
  expect(code).toBe("ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION");
});

test.each([
  ["gRPC", () => grpc.address, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"],
  ["HTTPS", () => http.address, "GET /metrics HTTP/1.1\r\nhost: a\r\n\r\n"],
])("plaintext to %s gets no response", async (_name, address, text) => {
  expect(await said(address(), text)).not.toMatch(/HTTP|logmr/);
});

interface Got {
  readonly code: number | undefined;
  readonly text: string;
}

const get = (path: string, credential: Partial<Credential> = {}): Promise<Got> =>
  new Promise((resolve, reject) => {
    const { certificate: cert, key } = credential;
    const tls = { ca: file.issuer, servername: `${file.cluster}.logmr.internal`, ...(cert ? { cert, key } : {}) };
    const request = httpsRequest(`https://${http.address}${path}`, { ...tls, agent: false }, (response) => {
      let text = "";
      response.setEncoding("utf8").on("data", (more: string) => (text += more));
      response.on("end", () => resolve({ code: response.statusCode, text }));
    });
    request.on("error", reject).end();
  });

describe("HTTPS answers", () => {
  const MEMBERS = ["node", "metrics", "read", "submit", "admin"] as const;
  const credentialFor = async (who: (typeof MEMBERS)[number]): Promise<Credential> =>
    who === "node" ? await issueNodeCredential(file, nodeId("other")) : await credentialOf(file, { roles: [who] });
  const nothing = {
    code: 404,
    text: "not found; the available paths are /healthz, /livez, /readyz, /metrics and /targets\n",
  };

  /** The expected responses by path, for members and for everyone else. */
  const ANSWERS: Readonly<Record<string, readonly [toMembers: Got, toOthers: Got]>> = {
    "/livez": [
      { code: 200, text: "ok\n" },
      { code: 200, text: "ok\n" },
    ],
    "/healthz": [
      { code: 200, text: "ok\nb cannot reach 10.0.0.7:7401 (gRPC, timeout): is it blocked?\n" },
      { code: 200, text: "ok\n" },
    ],
    "/readyz": [
      { code: 503, text: "waiting to join the cluster\n" },
      { code: 503, text: "not ready\n" },
    ],
    "/metrics": [
      { code: 200, text: expect.stringContaining("logmr_") },
      { code: 401, text: "metrics require a certificate from this cluster; get one with logmr login\n" },
    ],
    "/metrics?name=up": [
      { code: 200, text: expect.stringContaining("logmr_") },
      { code: 401, text: expect.any(String) },
    ],
    "/targets": [
      { code: 200, text: expect.stringMatching(/^\[\{"targets":\[.*"__meta_logmr_name":"server"/) },
      { code: 401, text: expect.any(String) },
    ],
    "/": [nothing, nothing],
    "/metrics/": [nothing, nothing],
  };

  test.each(MEMBERS)("%s, for any path", async (who) => {
    const credential = await credentialFor(who);
    for (const [path, [reported]] of Object.entries(ANSWERS))
      expect([path, await get(path, credential)]).toEqual([path, reported]);
  });

  test.each([
    ["a client without a certificate", () => ({})],
    ["an admin of another cluster", async () => await credentialOf((await makeCluster()).file, { roles: ["admin"] })],
    ["a client with an expired certificate", async () => await credentialOf(file, { roles: ["admin"] }, -1_000)],
    ["a revoked user", async () => await credentialOf(file, { name: "gone", roles: ["admin"] })],
  ])("%s, revealing only whether the node is up", async (_who, credentialOfOther) => {
    if (trust.revocationList.countOf("gone") === 0) trust.revocationList.revoke("gone");
    const credential = await credentialOfOther();
    for (const [path, [, reported]] of Object.entries(ANSWERS))
      expect([path, await get(path, credential)]).toEqual([path, reported]);
  });
});

test("Metrics report certificates that expire soon", async () => {
  const hour = await credentialOf(file, { name: "prometheus", roles: ["metrics"] }, 3_600_000);
  const { text } = await get("/metrics", hour);
  const left = Number(/^logmr_certificate_seconds\{name="prometheus"\} (.+)$/m.exec(text)?.[1]);
  expect(left).toBeGreaterThan(3_000);
  expect(left).toBeLessThanOrEqual(3_600);
});

test("An open call ends when its caller is revoked", async () => {
  const client = new NodeClient(grpc.address, await credentialOf(file, { name: "fay", roles: ["read"] }));
  const seen: string[] = [];
  const watched = client.watch(ID, ({ state }) => {
    seen.push(state);
    trust.revocationList.revoke("fay");
  });
  const message = "your certificate was revoked; sign in again";
  await expect(watched).rejects.toMatchObject({ code: "forbidden", message });
  expect(seen).toEqual(["RUNNING"]);
  client.close();
});

test("A new issuer takes effect without a restart, and the old one is rejected", async () => {
  const old = await credentialOf(file, { roles: ["read"] });
  const next = await renewCluster(file, [], recovery);
  await trust.renew(next);
  const members = (client: NodeClient) => client.members();
  expect(await callAs(old, members)).toMatchObject({ code: "unreachable" });
  expect(await callAs(await credentialOf(next, { roles: ["read"] }), members)).toEqual({ answer: [] });
  await expect(get("/livez")).rejects.toThrow();
});
