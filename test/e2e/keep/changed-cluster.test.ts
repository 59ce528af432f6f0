/** A node serves its kept logs after every change of its identity, cluster or data directory. */

import { randomBytes } from "node:crypto";
import { mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { numberedLines, QUICKLY, segmentsIn } from "../../support/clusters/keep-cluster.js";
import { JoiningMachine } from "../../support/joining-machine.js";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually, until } from "../../support/polling.js";
import { freeListeners } from "../../support/spawn-node.js";

const ONE_MEMBER_UNTIL_JOINED = `echo '[{"grpc":"a:1"}'; [ ! -f etc/logmr/join.env ] || echo ',{"grpc":"b:1"}'`;

/** Each run of the node adds ten lines, and its log is then removed. */
class Keeper {
  readonly processes = new Processes();
  dataDir = this.at("data");
  #lines = 0;

  constructor() {
    onTestFinished(() => this.processes.close());
    mkdirSync(this.at("logs"));
  }

  at(name: string): string {
    return join(this.processes.directory, name);
  }

  /** Runs the node until it has all earlier lines and the new ones, each once. */
  async run(flags: readonly string[], shutDown = stop): Promise<void> {
    const own = ["--data-dir", this.dataDir, "--logs", `web=${this.at("logs")}`, "--keep", "web=7d", "--threads", "1"];
    const node = await this.processes.nodeWith([...freeListeners(), ...own, ...QUICKLY, ...flags]);
    const log = this.at(`logs/run-${this.#lines}.log`);
    writeFileSync(log, numberedLines(this.#lines, this.#lines + 10));
    this.#lines += 10;
    await this.#awaitLines();
    rmSync(log);
    await this.#awaitLines();
    await shutDown(node);
  }

  #awaitLines(): Promise<boolean> {
    const sql = "SELECT count(*) AS lines, count(DISTINCT n) AS numbers FROM 'web:'";
    return eventually(async () => {
      const seen = await runClient(["query", sql, "--data-dir", this.dataDir]);
      const isExact = seen.code === 0 && seen.stdout === `{"lines":${this.#lines},"numbers":${this.#lines}}\n`;
      return { seen, ...(isExact && { found: true }) };
    });
  }
}

async function stop(node: NodeProcess): Promise<void> {
  node.process.kill("SIGTERM");
  await node.ended;
}

test.each(["its data directory", "--keep-in"])("Logs that are kept in %s follow a node everywhere", async (place) => {
  const keeper = new Keeper();
  mkdirSync(keeper.at("bucket"));
  const flags = place === "--keep-in" ? ["--keep-in", keeper.at("bucket")] : [];
  await keeper.run([...flags, "--name", "web-1"]);
  await until(
    () => segmentsIn(keeper.at(place === "--keep-in" ? "bucket" : "data")).length > 0,
    () => "no segment",
  );
  await keeper.run([...flags, "--new-cluster"]);

  const other = keeper.at("other");
  const seed = await keeper.processes.nodeWith([...freeListeners(), "--data-dir", other, "--new-cluster"]);
  const token = (await runClient(["cluster", "token", "--data-dir", other])).stdout.trim();
  const machine = new JoiningMachine({ logmr: ONE_MEMBER_UNTIL_JOINED });
  expect(machine.join(seed.listen, token, keeper.dataDir)).toMatchObject({ status: 0 });
  await keeper.run([...flags, "--join", seed.listen, "--token", token], async (node) => {
    await eventually(async () => {
      const seen = await runClient(["members", "retire", "web-1", "--yes", "--data-dir", other]);
      return { seen, ...(seen.code === 0 && { found: true }) };
    });
    await node.ended;
  });

  rmSync(join(keeper.dataDir, "trust"), { recursive: true });
  renameSync(keeper.dataDir, keeper.at("moved"));
  keeper.dataDir = keeper.at("moved");
  await keeper.run([...flags, "--new-identity", "--new-cluster"]);
});

test("Kept logs are converted if the key changes together with the identity", async () => {
  const keeper = new Keeper();
  const [one, two] = [keeper.at("one.key"), keeper.at("two.key")];
  for (const path of [one, two]) writeFileSync(path, randomBytes(32).toString("hex"), { mode: 0o600 });
  await keeper.run(["--new-cluster"]);
  await keeper.run(["--new-identity", "--encryption-key-file", one]);
  await keeper.run(["--new-identity", "--encryption-key-file", one]);
  await keeper.run(["--new-identity", "--encryption-key-file", two, "--old-encryption-key-file", one]);
  await keeper.run(["--new-identity", "--old-encryption-key-file", two]);
});
