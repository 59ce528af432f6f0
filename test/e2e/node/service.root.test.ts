import { spawnSync } from "node:child_process";
import { chmodSync, cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const unit = readFileSync(join(packageRoot(), "deploy/systemd/logmr-node.service"), "utf8");
const settingOf = (name: string): string | undefined => new RegExp(`^${name}=(.*)$`, "m").exec(unit)?.[1];

const processes = new Processes();
afterAll(() => processes.close());

const run = (command: string, flags: readonly string[]): ReturnType<typeof spawnSync> => spawnSync(command, flags);

/**
 * The parts of systemd's sandbox that util-linux can reproduce: the user, groups, capabilities and a read-only file
 * system.
 */
const canConfine =
  process.getuid?.() === 0 &&
  run("unshare", ["--mount", "setpriv", "--reuid=nobody", "--clear-groups", process.execPath, "--version"]).status ===
    0;

/** A world-readable copy of the built product. */
function installed(): string {
  const target = join(processes.directory, "product");
  for (const part of ["package.json", "dist/bin", "dist/lmdb", "dist/kernels.wasm", "node_modules/@lmdb"]) {
    cpSync(join(packageRoot(), part), join(target, part), { recursive: true });
  }
  return join(target, "dist/bin/logmr-node.js");
}

test.skipIf(!canConfine)(
  `A node answers under the user, capabilities and file restrictions of its service${canConfine ? "" : " (needs root and util-linux)"}`,
  async () => {
    const { directory } = processes;
    chmodSync(directory, 0o755);
    const [state, logs, config] = ["state", "logs", "node.yaml"].map((name) => join(directory, name)) as [
      string,
      string,
      string,
    ];
    mkdirSync(state);
    mkdirSync(logs);
    writeFileSync(join(logs, "app.log"), "one\ntwo\n", { mode: 0o640 });
    // The first group is for log files. The journal's group exists only where systemd is installed.
    const [group = ""] = settingOf("SupplementaryGroups")?.split(" ") ?? [];
    expect(run("chgrp", [group, join(logs, "app.log")]).status).toBe(0);
    expect(run("chown", ["nobody", state]).status).toBe(0);
    const listeners = ["listen", "grpc", "http"].map((name) => `${name}: 127.0.0.1:0`);
    writeFileSync(config, [`data-dir: ${state}`, `logs: [app=${logs}]`, ...listeners, ""].join("\n"));

    expect(settingOf("ProtectSystem")).toBe("strict");
    expect(settingOf("CapabilityBoundingSet")).toBe("");
    expect(settingOf("NoNewPrivileges")).toBe("yes");
    const confined = [
      "mount --make-rprivate /",
      `mount --bind ${state} ${state}`,
      "mount -o remount,bind,ro /",
      `exec setpriv --reuid=nobody --regid=nogroup --groups=${group} --bounding-set=-all --inh-caps=-all --no-new-privs "$@"`,
    ].join(" && ");
    const node = await processes.command("unshare", [
      ...["--mount", "sh", "-c", confined, "sh"],
      ...[process.execPath, installed(), "--config", config],
    ]);
    const status = readFileSync(`/proc/${node.process.pid}/status`, "utf8");
    expect(status).toMatch(/^CapEff:\s+0+$/m);
    expect(status).toMatch(/^NoNewPrivs:\s+1$/m);
    expect(status).not.toMatch(/^Uid:\s+0\s/m);
    const result = await eventually(async () => {
      const { code, stdout, stderr } = await runClient([
        "query",
        "SELECT count(*) AS n FROM 'app:*'",
        "--node",
        node.grpc,
      ]);
      return code === 0 ? { found: stdout, seen: stdout } : { seen: stderr };
    });
    expect(result).toBe('{"n":2}\n');
  },
);
