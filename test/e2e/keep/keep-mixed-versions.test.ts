/** A node of the previous release and a current one share a destination, and each stands in for the other, which runs or has stopped. */

import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY } from "../../support/clusters/keep-cluster.js";
import { LONGEST_WAIT_MS } from "../../support/polling.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const COUNTS = "SELECT _node, count(*) AS n, count(DISTINCT n) AS different FROM 'web:' GROUP BY 1 ORDER BY 1";
const countsOf = (n: number): unknown => ["new", "old"].map((_node) => ({ _node, n, different: n }));

test.skipIf(RELEASED === undefined).each([
  ["old", "new"],
  ["new", "old"],
])(
  "The %s node reads what the %s one has kept (skipped without LOGMR_PREVIOUS_RELEASE)",
  async (reader, writer) => {
    const cluster = new KeepCluster();
    onTestFinished(() => cluster.close());
    const destination = join(cluster.directory, "shared");
    mkdirSync(destination);
    for (const name of [reader, writer]) {
      for (const [index, log] of ["rotated", "edited", "removed"].entries())
        writeFileSync(
          join(cluster.logs(name), `${log}.log`),
          numberedLines(100 * index, 100 * index + 100).replaceAll("0 was paid", "0 was secret"),
        );
      cluster.checkout = name === "old" ? RELEASED : undefined;
      await cluster.start(name, ["--keep", "web=7d", "--keep-in", destination, ...QUICKLY]);
    }
    await cluster.converge();
    for (const commands of [
      "true",
      "mv rotated.log rotated.log.1; gzip rotated.log.1; sed -i s/paid/sent/ edited.log",
      "rm *",
    ]) {
      for (const name of [reader, writer]) {
        execFileSync("sh", ["-c", commands], { cwd: cluster.logs(name) });
        await cluster.poll(name);
      }
    }
    const counts = () => cluster.rows(reader, COUNTS, ["--until", "2026-03-03"]).catch(String);
    if (reader === "new") {
      await expect.poll(counts, { timeout: LONGEST_WAIT_MS }).toEqual(countsOf(300));
      const refused = await cluster.run(reader, ["query", COUNTS]);
      expect(refused).toMatchObject({ code: 5, stderr: expect.stringMatching(/old .*kept up to .*another version/s) });
      const { stderr } = await cluster.run(reader, ["search", "paid", "web:"]);
      expect(stderr).toContain("old is running another version, and included up to");
      const retired = await cluster.run(reader, ["members", "retire", "old", "--yes"]);
      expect(retired).toMatchObject({ code: 2, stderr: expect.stringContaining("only copies of rules") });
      // The other version has the only right to rewrite its segments.
      const forgotten = await cluster.run(reader, ["forget", "secret", "web:", "--yes"]);
      expect(forgotten).toMatchObject({ code: 4, stderr: expect.stringContaining("old: runs another version") });
    }
    // Each version removes the records of its own nodes.
    await cluster.run(writer, ["forget", "secret", "web:", "--yes"]);
    await cluster.kill(writer, "SIGTERM");
    await expect.poll(counts, { timeout: LONGEST_WAIT_MS }).toEqual([
      { _node: "new", n: 270, different: 270 },
      { _node: "old", n: reader === "new" ? 270 : 300, different: reader === "new" ? 270 : 300 },
    ]);
  },
  300_000,
);
