/** Runs logmr-join with stand-ins for systemd and the client. scripts/check/check-systemd.ts uses the real ones. */

import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const COMMANDS = { id: "echo 0", systemctl: "true", logmr: `echo '[{"grpc":"a:1"},{"grpc":"b:1"}]'` };

test.each([
  [{ name: "web-1", "default-name": "host" }, "web-1"],
  [{ name: "ada's web" }, String.raw`'ada'\''s web'`],
  [{ "default-name": "host" }, "host"],
  [{}, hostname()],
])("On a member with the files %j, logmr-join prints the command that retires it", (files, name) => {
  const root = temporaryDirectory("join");
  onTestFinished(() => removeDirectory(root));
  for (const path of ["var/lib/logmr", "run/systemd/system"]) mkdirSync(join(root, path), { recursive: true });
  for (const [file, text] of Object.entries({ ...files, "identity.key": "" }))
    writeFileSync(join(root, "var/lib/logmr", file), `${text}\n`);
  for (const [command, body] of Object.entries(COMMANDS))
    writeFileSync(join(root, command), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  const script = readFileSync(join(packageRoot(), "deploy/systemd/logmr-join"), "utf8");
  const confined = script.replace(/\/(?:var|etc|run)\//g, `${root}$&`);
  const options = { env: { PATH: `${root}:${process.env.PATH}` }, encoding: "utf8" } as const;
  expect(spawnSync("sh", ["-c", confined, "sh", "127.0.0.1:7400", "--token", "t"], options)).toMatchObject({
    status: 2,
    stderr: `logmr-join: this node belongs to a cluster with other members; retire it first with: sudo logmr members retire ${name}\n`,
  });
});
