/** Runs logmr-join with stand-ins for systemd and the client. scripts/check/check-systemd.ts uses the real ones. */

import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const COMMANDS = { id: "echo 0", systemctl: "true", logmr: `echo '[{"grpc":"a:1"},{"grpc":"b:1"}]'` };

/** Returns a function that runs the script. `files` are in the data directory. */
function machineWith(files: object, commands: object = COMMANDS) {
  const root = temporaryDirectory("join");
  onTestFinished(() => removeDirectory(root));
  for (const path of ["var/lib/logmr", "etc/logmr", "run/systemd/system"])
    mkdirSync(join(root, path), { recursive: true });
  for (const [file, text] of Object.entries({ ...files, "identity.key": "" }))
    writeFileSync(join(root, "var/lib/logmr", file), `${text}\n`);
  for (const [command, body] of Object.entries(commands))
    writeFileSync(join(root, command), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  const script = readFileSync(join(packageRoot(), "deploy/systemd/logmr-join"), "utf8");
  const confined = script.replace(/\/(?:var|etc|run)\//g, `${root}$&`);
  const options = { cwd: root, env: { PATH: `${root}:${process.env.PATH}` }, encoding: "utf8" } as const;
  return (seed: string, token: string) => spawnSync("sh", ["-c", confined, "sh", seed, "--token", token], options);
}

test.each([
  [{ name: "web-1", "default-name": "host" }, "web-1"],
  [{ name: "ada's web" }, String.raw`'ada'\''s web'`],
  [{ "default-name": "host" }, "host"],
  [{}, hostname()],
])("On a member with the files %j, logmr-join prints the command that retires it", (files, name) => {
  expect(machineWith(files)("127.0.0.1:7400", "t")).toMatchObject({
    status: 2,
    stderr: `logmr-join: this node belongs to a cluster with other members; retire it first with: sudo logmr members retire ${name}\n`,
  });
});

test("With a restricted token, logmr-join accepts a node that lists only itself, and joins only once", () => {
  const enroll = "cd var/lib/logmr && mkdir -p trust && touch identity.key trust/restricted.json";
  const run = machineWith(
    {},
    {
      ...COMMANDS,
      systemctl: `if [ $1 = start ] && [ -f etc/logmr/join.env ]; then ${enroll}; fi`,
      logmr: `echo '[{"grpc":""}]'`,
      install: "cat >/dev/null",
      journalctl: "echo Linked to a full node",
    },
  );
  const token = "logmr-restricted-x";
  expect(run("127.0.0.1", token)).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("as a restricted node"),
    stderr: "",
  });
  expect(run("127.0.0.1", token)).toMatchObject({ status: 0, stdout: expect.stringContaining("already joined") });
  expect(run("127.0.0.2", token)).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("run this on a full node"),
  });
});
