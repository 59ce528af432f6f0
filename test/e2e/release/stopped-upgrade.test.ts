/** A cluster with masks and a restricted node is upgraded from the previous release by stopping all nodes, and rolled back. */

import { spawn } from "node:child_process";
import { readdirSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { MixedCluster } from "../../support/clusters/mixed-cluster.js";
import { CLIENT_FILE, runClient } from "../../support/node-process.js";
import { eventually, until } from "../../support/polling.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const SECRET = "hunter2hunter2";
const KEEP = ["--keep", "app=1d", "--keep-delay", "200ms", "--keep-min-free", "0%", "--keep-in"];

class UpgradedCluster extends MixedCluster {
  readonly #written: string[] = [];

  log(): string {
    const word = `event${this.#written.length}x`;
    this.#written.push(`${new Date().toISOString()} INFO ${word} password=${SECRET}`);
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

  /** Runs a command as the user whose token has a mask. */
  asMasked(words: readonly string[]) {
    return runClient(words, { XDG_CONFIG_HOME: this.path("masked") });
  }

  async expectMasks(): Promise<void> {
    const search = ["search", "INFO", "app:", "--output", "ndjson"];
    for (const { code, stdout, stderr } of [
      await this.asMasked(search),
      await this.run([...search, "--mask", "secrets"]),
    ]) {
      const masked = stdout.split("\n").filter((line) => line.includes("password=***"));
      expect([code, masked.length, stdout.includes(SECRET)], stderr).toEqual([0, this.#written.length, false]);
    }
  }

  /** The user's rule keeps its owner and its mask, and is evaluated again. */
  async expectMaskedRule(): Promise<void> {
    const since = new Date().toISOString();
    const rule = await eventually(async () => {
      const [seen] = JSON.parse((await this.asMasked(["alerts", "list", "--output", "json"])).stdout || "[]");
      return { found: seen?.evaluatedAt > since && seen.state === "firing" ? seen : undefined, seen };
    });
    expect(rule).toMatchObject({ appliedBy: "masked", value: this.#written.length });
  }

  async restartAll(build?: string): Promise<void> {
    const names = Object.keys(this.nodes);
    await Promise.all(names.map((name) => this.stop(name, "SIGTERM")));
    await Promise.all(names.map((name) => this.restartFrom(name, build)));
  }
}

test.skipIf(RELEASED === undefined)(
  "Masks and a restricted node work after all nodes were stopped (skipped without LOGMR_PREVIOUS_RELEASE)",
  async () => {
    const cluster = new UpgradedCluster(RELEASED);
    onTestFinished(() => cluster.processes.close());
    cluster.log();
    for (const name of ["a", "b"]) await cluster.addFull(name, ["app"], [...KEEP, cluster.path("bucket")]);
    await cluster.addRestricted("edge", ["app"], [...KEEP, "cluster"]);
    await cluster.members();
    const token = await cluster.token("--user", "masked", "--mask", "secrets");
    expect(await cluster.asMasked(["login", cluster.nodes.a.listen, "--token", token])).toMatchObject({ code: 0 });
    // A rule that read the original text would count nothing.
    const sql = `SELECT count(*) AS n WHERE _raw NOT LIKE '%${SECRET}%'`;
    const rules = [{ name: "masked", sources: ["app"], sql, every: "2s", window: "1h" }];
    writeFileSync(cluster.path("rules.yaml"), JSON.stringify({ rules }));
    expect(await cluster.asMasked(["alerts", "apply", cluster.path("rules.yaml")])).toMatchObject({ code: 0 });

    for (const build of [undefined, RELEASED]) {
      await cluster.restartAll(build);
      await cluster.expectAnswers();
      await cluster.expectMasks();
      await cluster.expectMaskedRule();
      await cluster.expectTail();
      await cluster.expectUpload();
    }
  },
);
