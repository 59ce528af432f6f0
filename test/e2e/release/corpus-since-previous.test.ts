/**
 * Runs commands on fixtures and recordings with this build and with the previous release, and compares their outcomes. A difference
 * fails unless `reviewed-changes.txt` lists it, and belongs there only if the previous answer was wrong or lacked something.
 * `LOGMR_COMPARED_BUILD` names a built checkout to use instead of this one.
 */

import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { freeListeners, nodeFile } from "../../support/spawn-node.js";
import { type Input, KINDS, type Kind, readingOf, writeInputs } from "./since-previous/inputs.js";
import { COMMANDS, type CommandName, differencesOf, outcomeOf, STACK_TRACE } from "./since-previous/outcomes.js";
import { type Place, readReviewedChanges } from "./since-previous/reviewed-changes.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const BUILDS = [RELEASED ?? "", process.env.LOGMR_COMPARED_BUILD ?? packageRoot()];
const CLIENTS = BUILDS.map((build) => join(build, "dist/bin/logmr.js"));
const VALUES_SQL =
  "SELECT _offset AS _at, _time, _level, _message, _client, _user, _exception, _exception_signature, * FROM records()";

const NAMES = Object.keys(COMMANDS) as CommandName[];
/** The two counts have no common factor, so five consecutive cells have every kind, and seven have every command. */
const MATRIX = Array.from({ length: KINDS.length * NAMES.length }, (_, cell) => ({
  kind: KINDS[cell % KINDS.length],
  command: NAMES[cell % NAMES.length],
}));
/** The inputs of a set take turns through the matrix, with this many cells each on average. */
const CELLS = {
  gate: { stacks: 14, corpus: 0.5, traces: 7, real: 1, shop: 1, orders: 1 },
  all: { stacks: MATRIX.length, corpus: 5, traces: MATRIX.length, real: 7, shop: 7, orders: 7 },
}[process.env.LOGMR_TIER === "gate" ? "gate" : "all"];

function cellsOf(set: string, index: number): typeof MATRIX {
  const [first, end] = [index, index + 1].map((count) => Math.ceil(count * CELLS[set]));
  const turns = Array.from({ length: end - first }, (_, turn) => MATRIX[(first + turn) % MATRIX.length]);
  // These two commands do the most with several logs, so a whole site always gets them first.
  const preferred = set === "stacks" ? MATRIX.filter(({ command }) => command === "query" || command === "report") : [];
  return [...new Set([...preferred, ...turns])].slice(0, end - first);
}

const processes = new Processes();
const [root, scratch] = [join(processes.directory, "inputs"), join(processes.directory, "forms")];
const { isReviewed, count: reviewedCount } = readReviewedChanges();
let inputs: readonly Input[];
let nodes: readonly string[];

const formatFlags = ({ format }: Input): string[] => (format === undefined ? [] : ["--format", format]);

const unreviewed = (place: Place, change: string): string[] =>
  place.aspect !== STACK_TRACE && isReviewed(place) ? [] : [`${Object.values(place).join("  ")}: ${change}`];

async function commandChanges(input: Input, kind: Kind, command: CommandName): Promise<readonly string[]> {
  const reading = readingOf(input, kind, root, scratch);
  const [before, now] = await Promise.all(
    CLIENTS.map((client, build) => {
      const flags = [
        ...(command === "detect" ? [] : formatFlags(input)),
        ...(kind === "node" ? ["--node", nodes[build]] : []),
      ];
      return outcomeOf(client, command, reading, flags);
    }),
  );
  // Two builds that fail alike would have no difference.
  if (input.name.startsWith("stacks/") && now[STACK_TRACE].length === 0)
    expect(now.exit, `${input.name} ${kind} ${command}`).toEqual(["0"]);
  return [...differencesOf(before, now)].flatMap(([aspect, change]) =>
    unreviewed({ input: input.name, kind, command, aspect }, change),
  );
}

async function recordsOf(input: Input, client: string) {
  const words = ["query", VALUES_SQL, join(root, input.name), ...formatFlags(input), "--output", "ndjson", "--stats"];
  const { stdout, stderr } = await runClient(words, {}, client);
  const rows = stdout.split("\n").flatMap((line) => (line === "" ? [] : JSON.parse(line)));
  const { notes = [] } = JSON.parse(stderr.trimEnd().split("\n").at(-1) ?? "");
  return { rows: new Map(rows.map((row) => [row._at, row])), notes: notes.map(({ code }) => code) };
}

/** A value that was NULL may change, and a note may be added. */
async function valueChanges(input: Input): Promise<readonly string[]> {
  const [before, now] = await Promise.all(CLIENTS.map((client) => recordsOf(input, client)));
  expect(before.rows.size, input.name).toBeGreaterThan(0);
  const changed = (aspect: string, change: string) =>
    unreviewed({ input: input.name, kind: "plain", command: "values", aspect }, change);
  const values = [...before.rows].flatMap(([offset, row]) => {
    const current = now.rows.get(offset);
    if (current === undefined) return changed("rows", `no record starts at byte ${offset}`);
    return Object.keys(row).flatMap((key) => {
      const [old, value] = [JSON.stringify(row[key]), JSON.stringify(current[key] ?? null)];
      return old === "null" || old === value ? [] : changed(key, `at byte ${offset}, ${old} is now ${value}`);
    });
  });
  const gone = before.notes.filter((code) => !now.notes.includes(code));
  return [...values, ...gone.flatMap((code) => changed("notes", `${code} is gone`))];
}

afterAll(() => processes.close());

describe.skipIf(RELEASED === undefined)("Since the previous release (needs LOGMR_PREVIOUS_RELEASE)", () => {
  beforeAll(async () => {
    inputs = writeInputs(root);
    const started = BUILDS.map((build, index) => {
      const flags = ["--name", "n", "--threads", "1", "--data-dir", join(processes.directory, `node-${index}`)];
      return processes.command(process.execPath, [
        nodeFile(build),
        ...freeListeners(),
        ...flags,
        "--logs",
        `s=${root}`,
      ]);
    });
    nodes = (await Promise.all(started)).map(({ grpc }) => grpc);
    // A node samples every file for its first listing. On a busy machine, the previous client times out before that is done.
    await eventually(async () => {
      const { code, stderr } = await runClient(["sources", "--node", nodes[0]], {}, CLIENTS[0]);
      return { found: code === 0 ? true : undefined, seen: stderr };
    }, 240_000);
  });
  const inputsOf = (set: string) => inputs.filter(({ name }) => name.startsWith(`${set}/`));

  test("the semantics version is higher if any answer differs", async () => {
    const [before, now] = await Promise.all(
      nodes.map(async (node) => {
        const { stdout } = await runClient(["members", "--output", "json", "--node", node]);
        return JSON.parse(stdout)[0].semanticsVersion;
      }),
    );
    const advice = "reviewed-changes.txt lists different answers, so raise SEMANTICS_VERSION";
    expect(now, advice).toBeGreaterThanOrEqual(before + Math.sign(reviewedCount));
  });

  test("only reviewed values differ in the format corpus", async () => {
    const changes: string[] = [];
    for (const input of inputsOf("corpus")) changes.push(...(await valueChanges(input)));
    expect(changes.join("\n")).toBe("");
  });

  test.each(Object.keys(CELLS))(
    "only reviewed outcomes of commands differ in the set %s, if it is present",
    async (set) => {
      const changes: string[] = [];
      for (const [index, input] of inputsOf(set).entries()) {
        for (const { kind, command } of cellsOf(set, index))
          changes.push(...(await commandChanges(input, kind, command)));
      }
      expect(changes.join("\n")).toBe("");
    },
    1_200_000,
  );
});
