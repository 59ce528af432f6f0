import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import { Processes, runClient, runNode } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());

test("SIGHUP reloads a node's sources, and keeps the old ones if the file is invalid", async () => {
  const logs = join(processes.directory, "logs");
  const config = join(processes.directory, "node.yaml");
  mkdirSync(logs);
  writeFileSync(join(logs, "app.log"), "one\ntwo\n");
  writeFileSync(config, `logs: [old=${logs}]\n`);
  const node = await processes.node(["--config", config]);
  const reload = async (settings: string, message: string): Promise<void> => {
    writeFileSync(config, settings);
    const { length } = node.log();
    node.process.kill("SIGHUP");
    await eventually(async () => {
      const seen = node.log().slice(length);
      return seen.includes(message) ? { found: true, seen } : { seen };
    });
  };
  const count = (source: string) =>
    runClient(["query", `SELECT count(*) AS n FROM '${source}:*'`, "--node", node.grpc]);

  await reload(`logs: [new=${logs}]\nzone: east\n`, '"needRestart":["zone"]');
  expect(await count("new")).toMatchObject({ code: 0, stdout: '{"n":2}\n' });
  expect((await count("old")).code).not.toBe(0);

  await reload("logs: [other=/nowhere]\n", "which is not a directory");
  expect(await count("new")).toMatchObject({ code: 0, stdout: '{"n":2}\n' });
});

test.each([
  ["logs: [web=/]", 0, /^$/],
  ["logs: [web=/nowhere]", 2, /which is not a directory/],
  ["logz: [web=/]", 2, /is not a node setting/],
  ["logs: [", 2, /cannot read the configuration file/],
])("The service's first reload command, for %j, exits with code %i", async (settings, code, message) => {
  const config = join(processes.directory, "checked.yaml");
  writeFileSync(config, settings);
  const unit = readFileSync(join(packageRoot(), "deploy/systemd/logmr-node.service"), "utf8");
  const [, ...flags] = /^ExecReload=(.*)$/m.exec(unit)?.[1]?.split(" ") ?? [];
  const checked = await runNode(flags.map((flag) => flag.replace("/etc/logmr/node.yaml", config)));
  expect(checked).toEqual({ code, stdout: "", stderr: expect.stringMatching(message) });
});
