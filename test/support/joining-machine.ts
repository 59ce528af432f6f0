/** A directory that stands for the root of a machine, in which logmr-join runs with stubs for systemd and the client. */

import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { packageRoot } from "../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "./directories.js";

const COMMANDS = {
  id: "echo 0",
  systemctl: "true",
  install: "cat >/dev/null",
  journalctl: "true",
  logmr: `echo '[{"grpc":"a:1"},{"grpc":"b:1"}]'`,
};

export class JoiningMachine {
  readonly #root = temporaryDirectory("join");
  readonly dataDir = join(this.#root, "var/lib/logmr");

  /** `commands` has shell scripts by name, which run in the root. The directory is removed after the test. */
  constructor(commands: Readonly<Record<string, string>> = {}) {
    onTestFinished(() => removeDirectory(this.#root));
    for (const path of ["var/lib/logmr", "etc/logmr", "run/systemd/system"])
      mkdirSync(join(this.#root, path), { recursive: true });
    for (const [command, body] of Object.entries({ ...COMMANDS, ...commands }))
      writeFileSync(join(this.#root, command), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  }

  /** `dataDir` replaces the machine's own data directory. */
  join(seed: string, token: string, dataDir = this.dataDir): SpawnSyncReturns<string> {
    const script = readFileSync(join(packageRoot(), "deploy/systemd/logmr-join"), "utf8")
      .replace(/\/(?:var|etc|run)\//g, `${this.#root}$&`)
      .replace(/^DATA=.*/m, `DATA=${dataDir}`);
    const options = { cwd: this.#root, env: { PATH: `${this.#root}:${process.env.PATH}` }, encoding: "utf8" } as const;
    return spawnSync("sh", ["-c", script, "sh", seed, "--token", token], options);
  }
}
