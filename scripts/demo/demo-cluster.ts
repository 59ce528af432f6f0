/** Starts three nodes with an ongoing incident, and opens their console. Ctrl-C removes everything. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { builtFile } from "../../src/base/package-root.js";
import { NODES } from "../../src/demo/scenarios.js";
import { startIncident } from "../../test/support/logs/write-incident.js";
import { onSignals, readFlags, run, wholeNumber } from "../command-line.js";
import { type LocalNode, runLogmr, startNode } from "./lib/commands.js";
import { Workspace } from "./lib/workspace.js";

const HELP = `Usage: npm run tool -- demo-cluster [options]

  --seed N    seed that picks the node and the time of the incident (default 1)
  --no-open   do not open a browser
`;

const APPEND_INTERVAL_MS = 500;

const RULES = `rules:
  - name: server-errors
    search: 'status:>=500'
    sources: ['web:access.log']
    every: 10s
    window: 5m
    above: 25
  - name: no-traffic
    search: ''
    sources: ['web:access.log']
    every: 10s
    window: 1m
    below: 1
`;

const print = (text: string): void => void process.stderr.write(`${text}\n`);

await run("demo-cluster", async () => {
  const flags = readFlags(HELP, { seed: { type: "string", default: "1" }, "no-open": { type: "boolean" } });
  const seed = wholeNumber("--seed", flags.seed, 0);
  onSignals();
  const workspace = new Workspace(tmpdir());
  const logs = join(workspace.directory, "logs");
  const incident = startIncident(logs, { scenario: "deploy", seed, endMs: Date.now(), requestsPerMinute: 300 });
  setInterval(() => incident.appendUntil(Date.now()), APPEND_INTERVAL_MS).unref();
  print("Starting three nodes. One of them has received a bad deployment.");
  const nodes: LocalNode[] = [];
  for (const name of NODES) {
    const seedNode = nodes[0] && { join: nodes[0].listen };
    nodes.push(await startNode(workspace, { name, logs: join(logs, name), isPrivate: true, ...seedNode }));
  }
  const node = ["--node", nodes.map(({ grpc }) => grpc).join()];
  writeFileSync(join(workspace.directory, "rules.yaml"), RULES);
  await runLogmr(["alerts", "apply", join(workspace.directory, "rules.yaml"), ...node]);
  print(`To see the console move to another node, stop ${nodes[0]?.name}: kill -9 ${nodes[0]?.pid}`);
  const command = [builtFile("bin/logmr.js"), "ui", ...node, ...(flags["no-open"] ? ["--no-open"] : [])];
  const ui = spawn(process.execPath, command, { stdio: "inherit" });
  // SIGKILL from the workspace would keep the console from removing its temporary file.
  process.once("exit", () => ui.kill());
  const [code] = await once(ui, "exit");
  process.exit(code ?? 1);
});
