/** Pods enroll with service account tokens, which a mock API server reviews. The tests run in order. */

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { fingerprintOf } from "../../../src/credentials/tokens.js";
import { KubernetesApi } from "../../../src/node/kubernetes/kubernetes-api.js";
import { PodAdmission } from "../../../src/node/kubernetes/pod-admission.js";
import { MixedCluster } from "../../support/clusters/mixed-cluster.js";
import { runNode } from "../../support/node-process.js";
import { eventually, until } from "../../support/polling.js";
import { KubernetesServer } from "../../support/servers/kubernetes-server.js";

const [cluster, server] = [new MixedCluster(), new KubernetesServer()];
const KEEP = ["--keep=app=1d", "--keep-delay=200ms", "--keep-min-free=0%"];
const account = cluster.path("account");
let [url, fingerprint] = ["", ""];

const tokenOf = (node?: string, name = "logs:node") => ({
  audiences: ["logmr"],
  user: {
    username: `system:serviceaccount:${name}`,
    extra: node && { "authentication.kubernetes.io/node-name": [node] },
  },
});

const podFlags = (issuer = fingerprint) => [
  ...[`--join=${cluster.nodes.full.listen}`, "--name=host", "--data-dir", cluster.path("host"), "--threads=1"],
  ...[`--kubernetes-token-file=${cluster.path("token")}`, `--issuer-fingerprint=${issuer}`],
  ...[`--logs=app=${cluster.path("logs", "host", "app")}`, ...KEEP, "--keep-in=cluster"],
];

async function startPod(): Promise<string> {
  cluster.nodes.host = await cluster.processes.nodeWith(podFlags());
  return cluster.nodes.host.id;
}

async function expectEachLineOnce(): Promise<void> {
  const { stdout } = await eventually(async () => {
    const seen = await cluster.run(["query", "SELECT _node, count(*) AS n FROM 'app:**' GROUP BY ALL"]);
    return { found: seen.code === 0 ? seen : undefined, seen };
  });
  expect(JSON.parse(stdout)).toEqual({ _node: "host", n: 2 });
}

beforeAll(async () => {
  url = await server.listen();
  server.nodes.add("host");
  server.podTokens.set("valid", tokenOf("host"));
  for (const directory of [account, cluster.path("bucket")]) mkdirSync(directory);
  writeFileSync(`${account}/token`, server.token);
  writeFileSync(`${account}/ca.crt`, "certificate");
  writeFileSync(cluster.path("token"), "valid", { mode: 0o600 });
  for (const word of ["one", "two"])
    cluster.append("host", "app/app.log", `${new Date().toISOString()} INFO ${word}\n`);
  const flags = [
    ...[...KEEP, `--keep-in=${cluster.path("bucket")}`, "--kubernetes-retire-after=1s"],
    ...["--kubernetes-node=dedicated", `--kubernetes-api=${url}`, `--kubernetes-account=${account}`],
    ...["--kubernetes-enroll=logs:node", "--kubernetes-enroll-sources=app"],
  ];
  await cluster.addFull("full", ["app"], flags);
  fingerprint = fingerprintOf(JSON.parse(readFileSync(cluster.path("full", "trust", "cluster.json"), "utf8")).issuer);
});

afterAll(async () => {
  await cluster.processes.close();
  server.close();
});

test("A pod does not send its token to another issuer", async () => {
  expect(await runNode(podFlags("0".repeat(32)))).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("not sent"),
  });
  expect(server.requests).not.toContain("create tokenreviews");
});

async function review(claims: object, namesake: object = { state: "dead", restricted: {} }) {
  const api = new KubernetesApi({ node: "dedicated", url, account }, new AbortController().signal);
  const admission = new PodAdmission({ account: "logs:node", sources: ["app"] }, api, { warn: vi.fn(), info: vi.fn() });
  const retire = vi.fn();
  admission.node = { view: () => ({ members: [{ id: "old", name: "host", ...namesake }] }), retire };
  const verdict = await admission.review({ id: "new", name: "host", token: "valid", offered: ["app"], ...claims });
  return { ...verdict, retired: retire.mock.calls.length };
}

test.each([
  ["no validity", undefined, "host", "Kubernetes rejected"],
  ["another audience", { ...tokenOf("host"), audiences: ["vault"] }, "host", "Kubernetes rejected"],
  ["no audience", { user: tokenOf("host").user }, "host", "Kubernetes rejected"],
  ["another namespace", tokenOf("host", "shop:node"), "host", "not the account"],
  ["no node", tokenOf(), "host", "names no Kubernetes node"],
  ["another node", tokenOf("other"), "host", "pass --name other"],
  ["a deleted node", tokenOf("other"), "other", "was deleted"],
])("A token with %s is refused", async (token, status, name, reason) => {
  server.podTokens.set(token, status);
  expect(await review({ token, name })).toEqual({
    kind: "refused",
    reason: expect.stringContaining(reason),
    retired: 0,
  });
});

test("Only a dead, restricted namesake is retired", async () => {
  expect(await review({})).toMatchObject({ retired: 1 });
  expect(await review({}, { state: "alive", restricted: {} })).toMatchObject({ kind: "deferred", retired: 0 });
  expect(await review({}, { state: "dead" })).toMatchObject({ retired: 0 });
});

test("A pod must wait for a source that is not granted, and for the API", async () => {
  expect(await review({ offered: ["audit"] })).toMatchObject({ kind: "deferred", retired: 0 });
  server.setDown(true);
  expect(await review({})).toMatchObject({ kind: "deferred", retired: 0 });
  server.setDown(false);
});

test("After the loss of its data directory, a pod replaces its predecessor and inherits the segments", async () => {
  await startPod();
  const isKept = () =>
    readdirSync(cluster.path("bucket"), { recursive: true }).some((name) => /^app\/host\/.*\.zst$/.test(name));
  await until(isKept, cluster.nodes.host.log);
  await cluster.stop("host", "SIGTERM");
  rmSync(cluster.path("host"), { recursive: true });
  await startPod();
  await expectEachLineOnce();
  // logmr-join waits for both.
  expect((await cluster.run(["members", "--output", "json"], "host")).stdout.match(/"grpc":/g)).toHaveLength(1);
  expect(cluster.nodes.host.log()).toContain("Linked to a full node");
});

const RECOVERY = ["--recovery", cluster.path("full", "recovery.key")];

test.each([
  ["retired", ["members", "retire", "host", "--yes"]],
  ["omitted by a new issuer", ["cluster", "remove", "host", "--yes", ...RECOVERY]],
])("A pod that was %s enrolls again with unchanged flags", async (_, command) => {
  const { id, ended } = cluster.nodes.host;
  expect(await cluster.run(command)).toMatchObject({ code: 0 });
  await ended;
  expect(await startPod()).not.toBe(id);
  await expectEachLineOnce();
});

test("Its name stays proven under a new issuer, and it is retired with its Kubernetes node", async () => {
  expect(await cluster.run(["cluster", "renew", ...RECOVERY])).toMatchObject({ code: 0 });
  await cluster.members(({ host }) => host.state === "alive" && host.incarnation > 0);
  await expectEachLineOnce();
  await cluster.stop("host", "SIGTERM");
  server.nodes.delete("host");
  await cluster.members(({ full, host }) => full !== undefined && host === undefined);
  await expectEachLineOnce();
});
