/** Silences by label or for later, with a node of 0.3.0. `LOGMR_RELEASED_0_3` names a built checkout of that release. */

import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { ListedRule } from "../../../src/cluster/alerts/listed-rule.js";
import { requestLine } from "../../support/clusters/rule-cluster.js";
import { type Finished, type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { freeListeners, nodeFile } from "../../support/spawn-node.js";

const RELEASED = process.env.LOGMR_RELEASED_0_3;
const RULES = `rules: [{name: errors, search: "status:>=500", sources: [web], every: 1s, window: 10m, above: 0}]\n`;
const SCOPES = [
  ["--label", "route=/cart"],
  ["--from", "now+2h"],
];

let processes: Processes;

/** A node keeps its data directory across versions. */
function start(program: string, name: string, ...flags: readonly string[]): Promise<NodeProcess> {
  const { directory } = processes;
  const own = ["--name", name, "--data-dir", join(directory, name), "--logs", `web=${join(directory, "web")}`];
  const listeners = freeListeners("127.0.0.1");
  return processes.command(process.execPath, [program, ...listeners, ...own, "--threads", "1", ...flags]);
}

const alerts = ({ grpc }: NodeProcess, ...args: readonly string[]): Promise<Finished> =>
  runClient(["alerts", ...args, "--node", grpc]);

function ruleOn(node: NodeProcess, holds: (rule: ListedRule) => boolean = () => true): Promise<ListedRule> {
  return eventually(async () => {
    const seen = await alerts(node, "list", "--output", "json");
    const rules: readonly ListedRule[] = seen.code === 0 ? JSON.parse(seen.stdout) : [];
    const found = rules.find(holds);
    return { ...(found && { found }), seen };
  });
}

describe.skipIf(RELEASED === undefined)("With a node of 0.3.0 (skipped without LOGMR_RELEASED_0_3)", () => {
  let current: NodeProcess;
  beforeEach(async () => {
    processes = new Processes();
    mkdirSync(join(processes.directory, "web"));
    writeFileSync(join(processes.directory, "web", "app.log"), requestLine(500));
    const file = join(processes.directory, "rules.yaml");
    writeFileSync(file, RULES);
    current = await start(nodeFile(), "one");
    expect(await alerts(current, "apply", file)).toMatchObject({ code: 0 });
  });
  afterEach(() => processes.close());

  test("both nodes refuse a silence by label or for later, but the whole rule can be silenced", async () => {
    const old = await start(nodeFile(RELEASED ?? ""), "two", "--join", current.listen);
    await eventually(async () => {
      const seen = await runClient(["members", "--node", current.grpc]);
      return seen.stdout.includes('"two"') ? { found: true, seen } : { seen };
    });
    await ruleOn(old);
    const refusals = new Map([
      [current, "upgrade two, or silence the whole rule"],
      [old, "runs a version without silences by label"],
    ]);
    for (const [node, message] of refusals) {
      for (const scope of SCOPES) {
        const refused = await alerts(node, "silence", "errors", ...scope);
        expect(refused).toMatchObject({ stdout: "", stderr: expect.stringMatching(message) });
        expect(refused.code).toBeGreaterThan(0);
      }
      const { silencedUntil, silences } = await ruleOn(node);
      expect([silencedUntil, silences]).toEqual([null, undefined]);
    }
    expect(await alerts(current, "silence", "errors")).toMatchObject({ code: 0 });
    await ruleOn(old, ({ silencedUntil }) => silencedUntil !== null);
  });

  test("a node that has stored such silences starts after a rollback, and the rule is not silenced", async () => {
    for (const scope of SCOPES) expect(await alerts(current, "silence", "errors", ...scope)).toMatchObject({ code: 0 });
    expect((await ruleOn(current)).silences).toHaveLength(2);
    current.process.kill("SIGTERM");
    await current.ended;
    // A second error proves that the old version evaluates the rule.
    appendFileSync(join(processes.directory, "web", "app.log"), requestLine(503));
    const old = await start(nodeFile(RELEASED ?? ""), "one");
    expect(await ruleOn(old, ({ value }) => value === 2)).toMatchObject({ state: "firing", silencedUntil: null });
  });
});
