/** What notes and `logmr doctor` say about the lost logs of pods, on a secured node with a Kubernetes API. The tests run in order. */

import { randomBytes, randomUUID } from "node:crypto";
import { appendFileSync, mkdirSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { untilProblems } from "../../support/doctor.js";
import { type Finished, type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { KubernetesServer } from "../../support/servers/kubernetes-server.js";

const [processes, server] = [new Processes(), new KubernetesServer()];
const at = (...names: string[]): string => join(processes.directory, ...names);
const LOCAL = ["--data-dir", at("data")];
const ANN = { XDG_CONFIG_HOME: at("ann"), XDG_DATA_HOME: at("none") };
const LONG = { timeout: 30_000, interval: 300 };
let [url, node]: [string, NodeProcess | undefined] = ["", undefined];

/** Starts a pod, whose name does not reveal its workload. */
function startPod(
  namespace: string,
  workload: string,
  { name = `${workload}-one`, container = "app", fields = {} } = {},
) {
  const metadata = {
    namespace,
    name,
    uid: randomUUID(),
    ownerReferences: [{ kind: "Job", name: workload, controller: true }],
  };
  const directory = `${namespace}_${name}_${metadata.uid}`;
  const file = at("pods", directory, container, "0.log");
  const log = (msg: string): void =>
    appendFileSync(file, `${new Date().toISOString()} stdout F ${JSON.stringify({ level: "info", msg, ...fields })}\n`);
  server.change("ADDED", "a", metadata);
  mkdirSync(at("pods", directory, container), { recursive: true });
  log(`${workload} has started`);
  const remove = (): void => {
    server.change("DELETED", "a", metadata);
    rmSync(at("pods", directory), { recursive: true });
  };
  return { metadata, directory, file, log, remove };
}

async function restart({
  size = "1MiB",
  minFree = "0",
  quota = "",
  delay = "200ms",
  meanwhile = (): void => undefined,
} = {}): Promise<void> {
  node?.process.kill("SIGTERM");
  await node?.ended;
  meanwhile();
  node = await processes.node([
    ...["--name", "a", "--new-cluster", "--threads", "1", ...LOCAL, "--logs", `pods=${at("pods")}`],
    ...["--keep", `pods=1d:${size}`, "--keep-delay", delay, "--keep-min-free", minFree],
    ...(quota === "" ? [] : ["--keep", `pods:${quota}_*/**=1d:1MiB`]),
    ...["--kubernetes-node", "a", "--kubernetes-api", url, "--kubernetes-account", processes.directory],
  ]);
}

const logmr = (...args: string[]) => runClient([...args, ...LOCAL]);
const asAnn = (...args: string[]) => runClient([...args, "--node", node?.grpc ?? ""], ANN);
const notesIn = ({ stderr }: Finished): string => stderr.replace(/^logmr: \w+ match.*\n/, "");
const notesOf = (...search: string[]): Promise<string> => logmr("search", ...search).then(notesIn);

async function signIn(valid: string): Promise<void> {
  const grant = ["--user", "ann", "--roles", "read,submit", "--sources", "pods:shop_*/**", "--valid", valid];
  const token = (await logmr("cluster", "token", ...grant)).stdout.trim();
  expect(await runClient(["login", node?.listen ?? "", "--token", token], ANN)).toMatchObject({ code: 0 });
}

const quiet = startPod("shop", "quiet");

beforeAll(async () => {
  url = await server.listen();
  writeFileSync(at("token"), server.token);
  await restart();
});
afterAll(async () => {
  await processes.close();
  server.close();
});

test("A certificate that expires soon is reported until its user has a new one", async () => {
  await signIn("2d");
  await untilProblems(["--node", node?.grpc ?? ""], ["certificate-expiring"], ANN);
  await signIn("90d");
  await untilProblems(["--node", node?.grpc ?? ""], [], ANN);
});

test("A search for a secret reaches the audit log, but not the node's log", async () => {
  await logmr("search", "hunter2");
  await expect.poll(() => node?.log(), LONG).toContain("ILIKE ?");
  expect(node?.log()).not.toContain("hunter2");
  expect(readFileSync(at("data", "audit.log"), "utf8")).toContain("hunter2");
});

test("A rollout of the node's own pod causes no note and no problem, even if a log rotates meanwhile", async () => {
  const own = startPod("logmr", "logmr", { name: hostname(), container: "logmr" });
  const job = startPod("batch", "done");
  server.change("DELETED", "a", job.metadata);
  // A gap starts a second early, and a container may outlive its pod by two.
  await sleep(3_500);
  const meanwhile = (): void => {
    // The kubelet removes the files first, and the directories later.
    for (const { file } of [own, job]) rmSync(file);
    startPod("logmr", "logmr", { container: "logmr" });
    renameSync(quiet.file, `${quiet.file}.20260302-101500`);
    quiet.log("rotated");
  };
  await restart({ meanwhile });
  await expect.poll(() => notesOf("started"), LONG).toBe("");
  await untilProblems(LOCAL, []);
});

test("A pod that came and went during a restart is a gap only for queries that could match it", async () => {
  // A gap starts a second early, so it would include the changes of the previous test.
  await sleep(2_000);
  await restart({ meanwhile: () => startPod("batch", "unseen").remove() });
  await expect
    .poll(() => notesOf("started"), LONG)
    .toMatch(/node was stopped or stalled. This affects batch\/unseen\.\n/);
  for (const search of ["workload:unseen", "_namespace:batch", "-workload:quiet"])
    expect(await notesOf(search)).toContain("batch/unseen");
  for (const search of [["workload:quiet"], ["namespace:shop"], ["pod:quiet-*"], ["started", "pods:shop_*/**"]])
    expect(await notesOf(...search), search.join(" ")).toBe("");
  expect(notesIn(await asAnn("search", "started"))).toBe("");
});

test("A pause is named as the cause of a loss, also after the restart that ends it", async () => {
  await restart({ minFree: "99%" });
  await untilProblems(LOCAL, ["keeping-paused a"]);
  const job = startPod("batch", "payroll");
  await logmr("sources");
  job.remove();
  expect(await notesOf("workload:payroll")).toContain("keeping was paused");
  await restart();
  await untilProblems(LOCAL, []);
  expect(await notesOf("workload:payroll")).toContain("keeping was paused");
  await expect.poll(() => notesOf("workload:quiet"), LONG).toBe("");
});

test("Lines that a chatty pod has evicted are noted where they are missing, and a limited user sees only her own", async () => {
  const jobs = [startPod("batch", "migrate"), startPod("shop", "import")];
  await logmr("sources");
  for (const job of jobs) job.remove();
  await logmr("sources");
  const chatty = startPod("noisy", "chatty");
  for (let line = 0; line < 3_000; line += 1) chatty.log(randomBytes(600).toString("base64"));
  await untilProblems(LOCAL, ["evicted a"]);
  expect(await notesOf("workload:migrate")).toMatch(/evicted them early.* This affects batch\/migrate\.\n/);
  // Its files still have all lines.
  expect(await notesOf("workload:quiet")).toBe("");
  const count = (where: string) => logmr("query", `SELECT count(*) FROM 'pods:' WHERE ${where}`, "--stats");
  expect(await count("true")).toMatchObject({ code: 0, stderr: expect.stringContaining('"code":"evicted"') });
  expect((await count("_time > now()")).stderr).not.toContain("evicted");

  const seen = [await asAnn("doctor", "--output", "json"), await asAnn("search", "started"), await asAnn("sources")];
  expect(seen[1]?.stderr).toContain("This affects shop/import.");
  expect(JSON.stringify(seen)).not.toMatch(/noisy|chatty|batch|migrate/);
  expect(JSON.parse(seen[0]?.stdout ?? "").sources).toMatchObject([
    { storedBytes: 0, retention: [{ bytesPerDay: null }] },
  ]);

  await restart({ size: "100MiB", quota: "nosy" });
  await untilProblems(LOCAL, ["glob-unmatched"]);
  expect((await asAnn("doctor", "--output", "json")).stdout).not.toContain("nosy");
  await restart({ size: "100MiB", quota: "noisy" });
  await untilProblems(LOCAL, []);
  expect(await notesOf("started", "pods:batch_migrate*/**", "pods:shop_quiet*/**")).toMatch(
    /This affects batch\/migrate\.\n/,
  );
});

test("Without the API's history, a restart is a gap for any workload, but not for a pod that was resumed", async () => {
  const meanwhile = (): void => {
    startPod("shop", "quiet", { name: "quiet-two" }).remove();
    server.setDown(true);
  };
  await restart({ size: "100MiB", meanwhile });
  await untilProblems(LOCAL, ["kubernetes-api a"]);
  server.setDown(false);
  await untilProblems(LOCAL, []);
  expect(await notesOf("workload:quiet")).toContain("node was stopped");
  expect(await notesOf("started", `pods:${quiet.directory}/**`)).toBe("");
});

test("A record's own namespace has a note, and a report is by workload", async () => {
  startPod("infra", "controller", { fields: { namespace: "shop" } });
  expect(await notesOf("namespace:infra")).toContain("use _namespace");
  expect(await logmr("search", "_namespace:infra")).toMatchObject({
    stdout: expect.stringContaining("controller has started"),
    stderr: expect.not.stringContaining("_namespace"),
  });
  const { panels } = JSON.parse((await logmr("report", "pods:{infra,shop}_*/**", "--output", "json")).stdout);
  const rows = [
    { label: "shop/quiet", hits: 2 },
    { label: "infra/controller", hits: 1 },
  ];
  expect(panels.find(({ id }: { id: string }) => id === "workloads")).toMatchObject({ rows });
});

test("Without the API's history, a rollout is no gap for other pods while the old pod's directory remains", async () => {
  await restart({ size: "100MiB" });
  const own = startPod("ops", "logmr", { name: hostname(), container: "logmr" });
  await sleep(3_500);
  const since = ["--since", new Date().toISOString()];
  const meanwhile = (): void => {
    server.setDown(true);
    for (const { file } of [own, startPod("batch", "brief")]) rmSync(file);
    startPod("ops", "logmr", { container: "logmr" });
  };
  await restart({ size: "100MiB", meanwhile });
  await expect.poll(() => notesOf("_namespace:batch", ...since), LONG).toContain("node was stopped");
  expect(await notesOf("_namespace:shop", ...since)).not.toContain("node was stopped");
  server.setDown(false);
  await untilProblems(LOCAL, []);
});

test("The lines that a search has shown survive the first truncation of a busy pod's log", async () => {
  const busy = startPod("shop", "busy");
  await restart({ size: "100MiB", delay: "30s" });
  const shown = async (): Promise<string> => (await logmr("search", "-c", "wanted")).stdout;
  for (let line = 1; line <= 3; line += 1) {
    busy.log("wanted");
    await expect.poll(shown, LONG).toBe(`${line}\n`);
  }
  writeFileSync(busy.file, "");
  await expect.poll(shown, LONG).toBe("3\n");
});

test("A node that stops long before its pod is deleted has a gap for any pod", async () => {
  const own = startPod("late", "logmr", { name: hostname(), container: "logmr" });
  await restart({ size: "100MiB" });
  await sleep(3_500);
  const since = ["--since", new Date().toISOString()];
  const meanwhile = (): void => {
    server.setDown(true);
    startPod("batch", "collected").remove();
    rmSync(own.file);
    const deleted = new Date(Date.now() + 60_000);
    utimesSync(dirname(own.file), deleted, deleted);
  };
  await restart({ size: "100MiB", meanwhile });
  await expect.poll(() => notesOf("_namespace:batch", ...since), LONG).toContain("node was stopped");
});
