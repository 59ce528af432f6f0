/** Runs logmr-join with stand-ins for systemd and the client. scripts/check/check-systemd.ts uses the real ones. */

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { JoiningMachine } from "../../support/joining-machine.js";

/** `files` are in the data directory. */
function machineWith(files: object, commands: Record<string, string> = {}): JoiningMachine {
  const machine = new JoiningMachine(commands);
  for (const [file, text] of Object.entries({ ...files, "identity.key": "" }))
    writeFileSync(join(machine.dataDir, file), `${text}\n`);
  return machine;
}

test.each([
  [{ name: "web-1", "default-name": "host" }, "web-1"],
  [{ name: "ada's web" }, String.raw`'ada'\''s web'`],
  [{ "default-name": "host" }, "host"],
  [{}, hostname()],
])("On a member with the files %j, logmr-join prints the command that retires it", (files, name) => {
  expect(machineWith(files).join("127.0.0.1:7400", "t")).toMatchObject({
    status: 2,
    stderr: `logmr-join: this node belongs to a cluster with other members; retire it first with: sudo logmr members retire ${name}\n`,
  });
});

test("With a restricted token, logmr-join accepts a node that lists only itself, and joins only once", () => {
  const enroll = "cd var/lib/logmr && mkdir -p trust && touch identity.key trust/restricted.json";
  const machine = machineWith(
    {},
    {
      systemctl: `if [ $1 = start ] && [ -f etc/logmr/join.env ]; then ${enroll}; fi`,
      logmr: `echo '[{"grpc":""}]'`,
      install: "cat >/dev/null",
      journalctl: "echo Linked to a full node",
    },
  );
  const token = "logmr-restricted-x";
  expect(machine.join("127.0.0.1", token)).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("as a restricted node"),
    stderr: "",
  });
  expect(machine.join("127.0.0.1", token)).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("already joined"),
  });
  expect(machine.join("127.0.0.2", token)).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("run this on a full node"),
  });
});

test.each([
  ["succeeds", "true", 0],
  ["fails", "false", 1],
])("If logmr-join %s, the kept logs, their gaps and the node's name stay in place", (_outcome, isAdmitted, status) => {
  const members = `echo '[{"grpc":"a:1"}'; if [ -f etc/logmr/join.env ] && ${isAdmitted}; then echo ',{"grpc":"b:1"}'; fi`;
  const machine = machineWith({ name: "web-1", "gaps.json": "[]", "audit.log": "" }, { logmr: members });
  const inData = (name: string): string => join(machine.dataDir, name);
  mkdirSync(inData("kept/web/web-1"), { recursive: true });
  writeFileSync(inData("kept/web/web-1/1.zst"), "lines");

  expect(machine.join("127.0.0.1:7400", "t")).toMatchObject({ status });
  expect(readFileSync(inData("kept/web/web-1/1.zst"), "utf8")).toBe("lines");
  expect(readdirSync(machine.dataDir)).toEqual(expect.arrayContaining(["name", "gaps.json"]));
  expect(["identity.key", "audit.log"].map((name) => existsSync(inData(name)))).toEqual([status !== 0, status !== 0]);
});
