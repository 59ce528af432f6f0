/** Full and restricted nodes are upgraded from the previous release in either order, and rolled back. */

import { spawn } from "node:child_process";
import { readdirSync } from "node:fs";
import { onTestFinished, test } from "vitest";
import { MixedCluster } from "../../support/clusters/mixed-cluster.js";
import { CLIENT_FILE } from "../../support/node-process.js";
import { eventually, until } from "../../support/polling.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const KEEP = ["--keep", "app=1d", "--keep-delay", "200ms", "--keep-min-free", "0%", "--keep-in"];

class UpgradedCluster extends MixedCluster {
  readonly #written: string[] = [];

  log(): string {
    const word = `event${this.#written.length}x`;
    this.#written.push(`${new Date().toISOString()} INFO ${word} took=7`);
    this.append("edge", "app/app.log", `${this.#written.at(-1)}\n`);
    return word;
  }

  /** Writes a line, and expects all lines through every full node. */
  async expectAnswers(): Promise<void> {
    this.log();
    for (const entry of ["a", "b"])
      await eventually(async () => {
        const seen = await this.run(["search", "INFO", "app:", "--output", "ndjson"], entry);
        const lines = seen.stdout.split("\n").flatMap((line) => (line === "" ? [] : JSON.parse(line).raw));
        return { found: (seen.code === 0 && lines.join() === this.#written.join()) || undefined, seen };
      }, 40_000);
  }

  async expectTail(): Promise<void> {
    const flags = ["tail", "INFO", "app:", "--since", "1h", "--data-dir", this.path("a")];
    const tail = spawn(process.execPath, [CLIENT_FILE, ...flags]);
    onTestFinished(() => void tail.kill());
    let output = "";
    for (const stream of [tail.stdout, tail.stderr]) stream.on("data", (chunk) => (output += chunk));
    const word = this.log();
    await until(
      () => output.includes(word),
      () => output,
    );
    tail.kill();
  }

  async expectUpload(): Promise<void> {
    const segments = () => readdirSync(this.path("bucket"), { recursive: true }).filter((name) => /\.zst$/.test(name));
    const before = new Set(segments());
    this.log();
    await until(() => segments().some((name) => !before.has(name)), segments);
  }

  /** A masked query has a note while some member is not upgraded. */
  async expectUpgraded(isUpgraded: boolean): Promise<void> {
    await eventually(async () => {
      const seen = await this.run(["query", "SELECT count(*) FROM 'app:'", "--mask", "secrets"], "a");
      return { found: (seen.code === 0 && seen.stderr.includes("Older nodes") !== isUpgraded) || undefined, seen };
    }, 40_000);
  }
}

async function startPrevious(): Promise<UpgradedCluster> {
  const cluster = new UpgradedCluster(RELEASED);
  onTestFinished(() => cluster.processes.close());
  cluster.log();
  for (const name of ["a", "b"]) await cluster.addFull(name, ["app"], [...KEEP, cluster.path("bucket")]);
  await cluster.addRestricted("edge", ["app"], [...KEEP, "cluster"]);
  await cluster.members();
  return cluster;
}

test.skipIf(RELEASED === undefined)(
  "A restricted node that is upgraded last keeps serving, and is accepted again after a full node is rolled back",
  async () => {
    const cluster = await startPrevious();
    for (const name of ["a", "b"]) {
      await cluster.restartFrom(name);
      await cluster.expectAnswers();
    }
    await cluster.expectTail();
    await cluster.expectUpload();
    await cluster.expectUpgraded(false);

    await cluster.restartFrom("edge");
    await cluster.expectAnswers();
    await cluster.expectUpgraded(true);

    await cluster.restartFrom("b", RELEASED);
    await cluster.restartFrom("edge", RELEASED);
    await cluster.expectAnswers();
  },
  180_000,
);

test.skipIf(RELEASED === undefined)(
  "New features start after the last full node if the restricted node was upgraded first",
  async () => {
    const cluster = await startPrevious();
    for (const name of ["edge", "a", "b"]) await cluster.restartFrom(name);
    await cluster.expectAnswers();
    await cluster.expectUpgraded(true);
  },
  180_000,
);
