/** What the previous release has cached, indexed and stored never gives its answer after an upgrade. */

import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY } from "../../support/clusters/keep-cluster.js";
import { until } from "../../support/polling.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const KEEP = ["--keep", "web=36500d", ...QUICKLY];
const LINES = 30_000;
const requests = (client: string): string =>
  Array.from(
    { length: LINES },
    (_, n) => `${client} - - [02/Mar/2026:10:00:00 +0000] "GET /${n} HTTP/1.1" 200 512 "-" "curl/8.5.0"\n`,
  ).join("");
const QUERIES = [
  "SELECT _file, count(*) AS n FROM 'web:' GROUP BY 1 ORDER BY 1",
  "SELECT _file, count(client_addr) AS n FROM 'web:' GROUP BY 1 ORDER BY 1",
  "SELECT _file, count(client_addr) AS n FROM 'web:' WHERE _time > '2026-03-01' GROUP BY 1 ORDER BY 1",
];

test.skipIf(RELEASED === undefined)(
  "clients are found in live and kept logs that the previous release has read (skipped without LOGMR_PREVIOUS_RELEASE)",
  async () => {
    const cluster = new KeepCluster();
    onTestFinished(() => cluster.close());
    const counts = async (): Promise<unknown[]> => {
      const rows = [];
      for (const sql of QUERIES) rows.push((await cluster.rows("a", sql)).map(({ n }) => n));
      const search = await cluster.run("a", ["search", "-c", "client_addr:192.0.2.7", "web:"]);
      return [...rows, search.stdout.trim()];
    };
    // Release 0.9 loses the clients of an access log beside a log of another format.
    writeFileSync(join(cluster.logs("a"), "app.log"), numberedLines(0, 10));
    writeFileSync(join(cluster.logs("a"), "kept.log"), requests("192.0.2.7"));
    writeFileSync(join(cluster.logs("a"), "live.log"), requests("192.0.2.8"));
    cluster.checkout = RELEASED;
    await cluster.start("a", KEEP);
    await cluster.poll("a");
    rmSync(join(cluster.logs("a"), "kept.log"));
    const before = [[10, LINES, LINES], [0, 0, 0], [0, 0, 0], "0"];
    await expect.poll(counts, { timeout: 60_000 }).toEqual(before);
    const filesIn = (part: string): string[] =>
      readdirSync(join(cluster.directory, "a"), { recursive: true, encoding: "utf8" }).filter((path) =>
        path.startsWith(part),
      );
    await until(
      () => filesIn("columns/").some((path) => /\.[0-9a-f]{16}$/.test(path)),
      () => filesIn(""),
    );
    expect(await counts()).toEqual(before);

    await cluster.kill("a", "SIGTERM");
    cluster.checkout = undefined;
    await cluster.start("a", KEEP);
    expect(await counts()).toEqual([[10, LINES, LINES], [0, LINES, LINES], [0, LINES, LINES], `${LINES}`]);
  },
);
