/** A node of the previous release and a current one share a destination, and each stands in for the other. */

import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY, segmentsIn } from "../../support/clusters/keep-cluster.js";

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
      for (const name of [reader, writer]) execFileSync("sh", ["-c", commands], { cwd: cluster.logs(name) });
      expect(await cluster.rows(reader, COUNTS), commands).toEqual(countsOf(300));
    }
    // Ten holes in a frame take version 2 of the format.
    expect(await cluster.run(writer, ["forget", "secret", "web:", "--yes"])).toMatchObject({ code: 0 });
    expect(await cluster.rows(reader, COUNTS)).toEqual(countsOf(270));
    cluster.node(writer).process.kill("SIGTERM");
    await cluster.node(writer).ended;
    expect(await cluster.rows(reader, COUNTS, ["--until", "2026-03-03"])).toEqual(countsOf(270));
    const versions = segmentsIn(join(destination, "web", writer)).map((path) =>
      readFileSync(path).subarray(-8).readUInt32LE(),
    );
    expect(versions).toContain(2);
  },
  300_000,
);
