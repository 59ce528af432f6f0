/**
 * Runs Prometheus with the shipped alerts against real nodes. Each alert must fire when its fault is injected, and
 * clear afterward. Minutes in the rules are scaled to seconds.
 */

import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { parse } from "yaml";
import { packageRoot } from "../../../src/base/package-root.js";
import { freePort, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { SilentProxy } from "../../support/servers/silent-proxy.js";

const LINES = 1_000_000;

const hasPrometheus = spawnSync("prometheus", ["--version"]).status === 0;
const isRoot = process.getuid?.() === 0;

const processes = new Processes();
const proxy = new SilentProxy();
const small = join(processes.directory, "small");
let prometheus: ChildProcess | undefined;
afterAll(async () => {
  prometheus?.kill("SIGKILL");
  proxy.close();
  spawnSync("umount", ["--lazy", small]);
  await processes.close();
});

const portOf = (address: string): number => Number(address.split(":").at(-1));

/** The shipped alerts, with minutes replaced by seconds. */
function quickRules(): string {
  const rules = readFileSync(join(packageRoot(), "deploy/prometheus/alerts.yml"), "utf8");
  return rules
    .replace(/(?<=\[|for: )(\d+)m/g, "$1s")
    .replace(/(?<=for: )(\d+)h/g, (_hours, hours: string) => `${Number(hours) * 60}s`)
    .replace("> 300", "> 5");
}

/** Starts Prometheus on the nodes, and returns the names of the firing alerts. */
async function watch(targets: readonly string[], scrape: object = {}): Promise<() => Promise<readonly string[]>> {
  prometheus?.kill("SIGKILL");
  const directory = mkdtempSync(join(processes.directory, "prometheus-"));
  writeFileSync(join(directory, "alerts.yml"), quickRules());
  const config = {
    global: { scrape_interval: "1s", evaluation_interval: "1s" },
    rule_files: ["alerts.yml"],
    scrape_configs: [{ job_name: "logmr", ...scrape, static_configs: [{ targets }] }],
  };
  writeFileSync(join(directory, "prometheus.yml"), JSON.stringify(config));
  const address = `127.0.0.1:${await freePort()}`;
  const flags = ["--config.file=prometheus.yml", "--storage.tsdb.path=data", `--web.listen-address=${address}`];
  prometheus = spawn("prometheus", flags, { cwd: directory, stdio: "ignore" });
  return async () => {
    const response = await fetch(`http://${address}/api/v1/alerts`).catch(() => undefined);
    if (response?.ok !== true) return ["Prometheus does not answer"];
    const { data } = (await response.json()) as {
      data: { alerts: readonly { state: string; labels: Record<string, string> }[] };
    };
    return data.alerts.flatMap(({ state, labels }) => (state === "firing" ? (labels.alertname ?? "") : [])).sort();
  };
}

test.skipIf(!hasPrometheus || !isRoot)(
  `Alerts fire when a port is blocked, a node dies, a job waits and a disk is full, and clear after${hasPrometheus && isRoot ? "" : " (needs prometheus, and root to mount a small disk)"}`,
  { timeout: 180_000 },
  async () => {
    mkdirSync(small);
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=16M", "tmpfs", small]);
    const logs = join(processes.directory, "logs");
    mkdirSync(logs);
    writeFileSync(join(logs, "app.log"), Array.from({ length: LINES }, (_, line) => `line ${line}\n`).join(""));
    const flags = ["--threads", "1"];
    const first = await processes.node([...flags, "--name", "one", "--data-dir", join(small, "data")]);
    const advertised = ["--advertise", "127.0.2.3", "--insecure"];
    const second = await processes.node([...flags, ...advertised, "--join", first.listen], "127.0.1.3");
    await proxy.forward("127.0.2.3", portOf(second.listen), "127.0.1.3");
    const third = [
      "--name",
      "three",
      "--join",
      first.listen,
      "--logs",
      `app=${logs}`,
      "--data-dir",
      join(processes.directory, "third"),
    ];
    const addresses = await Promise.all([freePort(), freePort(), freePort()]);
    const listeners = ["listen", "grpc", "http"].flatMap((name, index) => [
      `--${name}`,
      `127.0.0.1:${addresses[index]}`,
    ]);
    const startThird = () => processes.nodeWith([...flags, ...third, ...listeners]);
    let lost = await startThird();
    const firing = await watch([first.http, `127.0.1.3:${portOf(second.http)}`, lost.http]);
    const until = (isRight: (alerts: readonly string[]) => boolean): Promise<true> =>
      eventually(async () => {
        const seen = await firing();
        return isRight(seen) ? { found: true as const, seen } : { seen };
      });

    await eventually(async () => {
      const seen = await runClient(["members", "--node", first.grpc, "--output", "json"]);
      return seen.stdout.match(/"alive"/g)?.length === 3 ? { found: true, seen } : { seen };
    });
    await until((alerts) => alerts.includes("LogmrPortBlocked"));
    await proxy.forward("127.0.2.3", portOf(second.grpc), "127.0.1.3");
    await until((alerts) => alerts.length === 0);

    lost.process.kill("SIGKILL");
    await until((alerts) => alerts.includes("LogmrNodeDown") && alerts.includes("LogmrMemberDead"));
    lost = await startThird();
    await until((alerts) => alerts.length === 0);

    // The third node's private log takes seconds to read. Without that node, the job waits.
    const slow = "SELECT count(DISTINCT sha256(_raw)) AS n FROM 'app:*'";
    const job = (await runClient(["submit", slow, "--node", first.grpc])).stdout.trim();
    lost.process.kill("SIGKILL");
    await until((alerts) => alerts.includes("LogmrJobStuck"));
    await eventually(async () => {
      const { stderr } = await runClient(["status", job, "--node", first.grpc]);
      return /waiting for three to read app:app.log/.test(stderr) ? { found: true, seen: stderr } : { seen: stderr };
    });
    lost = await startThird();
    const result = await runClient(["result", job, "--node", first.grpc]);
    expect(result).toMatchObject({ code: 0, stdout: `{"n":${LINES}}\n` });
    await until((alerts) => alerts.length === 0);

    const filler = join(small, "filler");
    await until((alerts) => {
      // The node frees space when it deletes its temporary files, so the disk is filled again on every check.
      spawnSync("dd", ["if=/dev/zero", `of=${filler}`, "bs=64k", "oflag=append", "conv=notrunc"], { stdio: "ignore" });
      return alerts.includes("LogmrDiskAlmostFull");
    });
    rmSync(filler);
    await until((alerts) => alerts.length === 0);
    expect((await runClient(["members", "--node", first.grpc])).code).toBe(0);
  },
);

test.skipIf(!hasPrometheus)(
  `The example scrape configuration reads a secured node, and an expiring certificate fires an alert${hasPrometheus ? "" : " (needs prometheus)"}`,
  async () => {
    const [dataDir, files] = [join(processes.directory, "secured"), join(processes.directory, "certificates")];
    const node = await processes.node(["--new-cluster", "--data-dir", dataDir]);
    const grant = ["--user", "prometheus", "--roles", "metrics", "--valid", "3d"];
    const token = (await runClient(["cluster", "token", ...grant, "--data-dir", dataDir])).stdout.trim();
    const login = await runClient(["login", node.listen, "--token", token, "--files", files]);
    const example = (/^# {3}scrape_configs:\n(?:# {3}.*\n)+/m.exec(quickRules())?.[0] ?? "")
      .replace(/^#/gm, "")
      .replaceAll("/etc/prometheus/logmr", files)
      .replace("CLUSTER", /[0-9a-f]{20}(?=\.logmr\.internal)/.exec(login.stdout)?.[0] ?? "");
    const firing = await watch([node.http], parse(example).scrape_configs[0]);
    const alerts = await eventually(async () => {
      const seen = await firing();
      return seen.some((name) => /NodeDown|Certificate/.test(name)) ? { found: seen, seen } : { seen };
    });
    expect(alerts).toContain("LogmrCertificateExpiring");
  },
);
