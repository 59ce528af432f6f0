import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { NodeId } from "../../../src/base/ids.js";
import type { Member } from "../../../src/cluster/member.js";
import { firstHolders } from "../../../src/planner/finding/ask-holders.js";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());

test("A shared source gives the same result on every node even if one has not mounted it, with a note", async () => {
  const nodes: NodeProcess[] = [];
  for (const name of ["one", "two", "three"]) {
    const directory = join(processes.directory, `mount-${name}`);
    mkdirSync(directory);
    if (name !== "two") for (const log of ["a.log", "b.log"]) writeFileSync(join(directory, log), "line\n".repeat(5));
    const seed = nodes[0] === undefined ? [] : ["--join", nodes[0].listen];
    nodes.push(await processes.node(["--name", name, "--shared-logs", `app=${directory}`, "--threads", "1", ...seed]));
  }
  for (const { grpc } of nodes) {
    await eventually(async () => {
      const { stdout } = await runClient(["members", "--node", grpc, "--output", "json"]);
      const seen = JSON.parse(stdout || "[]") as readonly { readonly state: string }[];
      return seen.filter(({ state }) => state === "alive").length === 3 ? { found: true, seen } : { seen };
    });
    const sql = "SELECT count(*) AS n FROM 'app:*.log'";
    expect(await runClient(["query", sql, "--format", "plain", "--node", grpc, "--output", "json"])).toEqual({
      code: 0,
      stdout: expect.stringContaining('"n":10'),
      stderr: 'logmr: two lacks 2 files of "app" that others have: is it mounted?\n',
    });
  }
  const listed = await runClient(["sources", "--node", nodes[0]?.grpc ?? ""]);
  expect(listed.stderr).toContain('two lacks 2 files of "app"');
});

test("If no node has all files of a shared source, each file is read where it exists", async () => {
  const nodes: NodeProcess[] = [];
  for (const name of ["left", "right"]) {
    const directory = join(processes.directory, `part-${name}`);
    mkdirSync(directory);
    writeFileSync(join(directory, `${name}.log`), "line\n".repeat(5));
    const flags = ["--name", name, "--shared-logs", `part=${directory}`, "--threads", "1"];
    nodes.push(await processes.node([...flags, ...(nodes[0] === undefined ? [] : ["--join", nodes[0].listen])]));
  }
  const missing = (name: string): string => `logmr: ${name} lacks 1 file of "part" that others have: is it mounted?\n`;
  for (const { grpc } of nodes) {
    const sql = "SELECT count(*) AS n FROM 'part:*.log'";
    const complete = await eventually(async () => {
      const seen = await runClient(["query", sql, "--node", grpc, "--output", "json"]);
      return seen.stdout.includes('"n":10') ? { found: seen, seen } : { seen };
    });
    for (const name of ["left", "right"]) expect(complete.stderr).toContain(missing(name));
  }
});

test("A node that is not queried for a shared source reports that its files differ, until they match", async () => {
  const names = ["north", "east", "south", "west"];
  const logOf = (name: string): string => join(processes.directory, `copy-${name}`, "a.log");
  const nodes: NodeProcess[] = [];
  for (const name of names) {
    mkdirSync(dirname(logOf(name)));
    writeFileSync(logOf(name), "line\n".repeat(5));
    const flags = ["--name", name, "--shared-logs", `copy=${dirname(logOf(name))}`, "--threads", "1"];
    nodes.push(await processes.node([...flags, ...(nodes[0] === undefined ? [] : ["--join", nodes[0].listen])]));
  }
  const grpc = nodes[0]?.grpc ?? "";
  const members = await eventually(async () => {
    const { stdout } = await runClient(["members", "--node", grpc, "--output", "json"]);
    const seen = JSON.parse(stdout || "[]") as readonly Member[];
    return seen.filter(({ state }) => state === "alive").length === names.length ? { found: seen, seen } : { seen };
  });
  const contacted = firstHolders({ self: "" as NodeId, members }, members, "copy").map(({ name }) => name);
  const other = names.find((name) => !contacted.includes(name)) ?? "";
  const untilNoted = async (note: string): Promise<void> => {
    for (const node of nodes) {
      await eventually(async () => {
        const { stderr } = await runClient(["sources", "--node", node.grpc]);
        return stderr === note ? { found: true, seen: stderr } : { seen: stderr };
      });
    }
  };

  rmSync(logOf(other));
  const note = `logmr: "copy" on ${other} does not have the same files as on the other nodes: is it mounted?\n`;
  await untilNoted(note);
  const sql = "SELECT count(*) AS n FROM 'copy:*.log'";
  expect(await runClient(["query", sql, "--format", "plain", "--node", grpc])).toEqual({
    code: 0,
    stdout: '{"n":5}\n',
    stderr: note,
  });

  writeFileSync(logOf(other), "line\n".repeat(5));
  await untilNoted("");
});
