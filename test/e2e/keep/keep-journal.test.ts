/** A kept journal gives the answers of journalctl, and outlives its files. */

import { rmSync, truncateSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { DAY_MS } from "../../../src/base/time-units.js";
import { KeepCluster, QUICKLY, segmentsIn } from "../../support/clusters/keep-cluster.js";
import { JournalWriter, missingJournalTools } from "../../support/logs/journal-writer.js";
import { eventually } from "../../support/polling.js";

describe.skipIf(missingJournalTools())(`A kept journal${missingJournalTools()}`, () => {
  let cluster: KeepCluster;
  let journal: JournalWriter;
  beforeEach(() => {
    cluster = new KeepCluster();
    journal = new JournalWriter(join(cluster.directory, "journal"));
  });
  afterEach(() => cluster.close());

  const start = (node: string, { directory } = journal, flags = QUICKLY): Promise<unknown> =>
    cluster.start(node, [
      "--logs",
      `system=journal:${directory}`,
      "--keep",
      "system=7d",
      "--keep-in",
      join(cluster.directory, "shared"),
      ...flags,
    ]);
  const count = async (glob = "", node = "a"): Promise<unknown> =>
    (await cluster.rows(node, "SELECT count(*) AS n FROM records()", [`system:${glob}`]))[0]?.n;
  const write = (timeMs = Date.now()): void =>
    journal.write(
      [
        {
          message: "Started nginx",
          others: { _SYSTEMD_UNIT: "init.scope", _SYSTEMD_CGROUP: "/init.scope", _PID: "1", UNIT: "nginx.service" },
        },
        { message: "GET /cart", unit: "nginx", others: { _SYSTEMD_SLICE: "web.slice" } },
        { message: "claims to be nginx", unit: "shop", others: { _PID: "7", UNIT: "nginx.service" } },
        { message: "about the shop", unit: "audit", others: { _UID: "0", OBJECT_SYSTEMD_UNIT: "shop.service" } },
        { message: "login of ann", unit: "ssh" },
      ].map((entry) => ({ ...entry, timeMs })),
    );
  const stop = async (): Promise<void> => {
    cluster.node("a").process.kill("SIGTERM");
    await cluster.node("a").ended;
    await cluster.kill("a");
  };

  test("selects what journalctl does through rotation, a crash and a pause, with the entries that are too old to keep", async () => {
    for (const days of [9, 7.001, 6.999, 1]) write(Math.round(Date.now() - days * DAY_MS));
    await start("a");
    expect(await count()).toBe(20);
    journal.rotate();
    write();
    await cluster.kill("a");
    write();
    await start("a");
    for (const units of [["nginx"], ["shop.service"], ["web.slice"], ["s*", "ssh"], ["init.scope", "nginx"]]) {
      const glob = units.length > 1 ? `{${units}}` : units.join();
      expect(await count(glob), glob).toBe(journal.count(...units.map((unit) => `--unit=${unit}`)));
    }
    await stop();
    write();
    await start("a", journal, ["--keep-min-free", "99%"]);
    expect(await cluster.run("a", ["query", "SELECT count(*) AS n", "system:"])).toMatchObject({
      stdout: '{"n":35}\n',
      stderr: "",
    });
  });

  test("is kept despite an earlier machine ID, and reports a damaged file even after its removal", async () => {
    const initrd = new JournalWriter(join(journal.directory, "1".repeat(32)));
    initrd.write([{ message: "booting" }]);
    utimesSync(join(initrd.directory, "system.journal"), 1, 1);
    write();
    const damaged = journal.rotate();
    truncateSync(damaged, 100 * 1024);
    write();
    await start("a");
    const query = (): Promise<unknown> =>
      cluster.run("a", ["query", "SELECT count(*) AS n", "system:", "--since", "1h"]);
    expect(await query()).toMatchObject({ stdout: '{"n":6}\n', stderr: expect.stringContaining("truncated") });
    rmSync(damaged);
    expect(await query()).toMatchObject({ stdout: '{"n":6}\n', stderr: expect.stringContaining("may be missing") });
  });

  test("uploads nothing for a query, and everything in one segment when it stops", async () => {
    const uploaded = (): number => segmentsIn(join(cluster.directory, "shared")).length;
    write();
    await start("a", journal, ["--keep-delay", "1h", "--keep-min-free", "0"]);
    await eventually(async () => ({ found: uploaded() > 0 || undefined, seen: uploaded() }));
    for (const expected of [10, 15, 20]) {
      write();
      expect(await count()).toBe(expected);
    }
    expect(uploaded()).toBe(1);
    await stop();
    expect(uploaded()).toBe(2);
    const other = new JournalWriter(join(cluster.directory, "other"));
    other.write([{ message: "started" }]);
    await start("b", other);
    expect(await count("", "b")).toBe(21);
  });

  test("reads hundreds of transient units in bundles, with the same files and offsets", async () => {
    const units = Array.from({ length: 600 }, (_, index) => `job-${index}`);
    const timeMs = Math.floor(Date.now() / DAY_MS) * DAY_MS - DAY_MS;
    for (const [step, word] of ["began", "ended"].entries())
      journal.write(
        units.map((unit, n) => ({ unit, message: `${unit} ${word}`, timeMs: timeMs + (600 * step + n) * 1000 })),
      );
    await start("a");
    const since = ["--since", new Date(timeMs + 900_000).toISOString()];
    for (const [sql, length, flags = []] of [
      ["SELECT _file, _offset, _message FROM records() ORDER BY _time", 1200],
      ["SELECT _file, _offset ORDER BY _time", 300, since],
      ["SELECT _file, _offset FROM records() WHERE _raw LIKE '%job-599 ended%'", 1],
      ["SELECT _file, last(_message) GROUP BY 1 ORDER BY 1", 600],
    ] as const) {
      // The stored view has no bundles.
      const expected = await cluster.rows("a", sql, ["system:@kept/*", ...flags]);
      expect(expected).toHaveLength(length);
      expect(await cluster.rows("a", sql, ["system:", ...flags]), sql).toEqual(expected);
    }
    const { stdout } = await cluster.run("a", [
      "search",
      '"job-300 ended"',
      "-C",
      "5",
      "system:",
      "--output",
      "ndjson",
    ]);
    expect([...new Set(stdout.match(/job-\d+ \w+/g))]).toEqual(["job-300 began", "job-300 ended"]);
    expect(await count("job-[1-4]*")).toBe(journal.count("--unit=job-[1-4]*"));
    const joined = "SELECT count(*) AS n FROM 'system:' a JOIN 'system:job-[1-4]*' b ON a._message = b._message";
    expect(await cluster.rows("a", joined)).toEqual([{ n: 888 }]);
  });

  test("outlives vacuuming and its machine, reports a vacuumed cursor, and can forget", async () => {
    write();
    await start("a");
    expect(await count()).toBe(5);
    await stop();
    write();
    rmSync(journal.rotate());
    write();
    await start("a");
    expect(await cluster.run("a", ["query", "SELECT count(*) AS n", "system:"])).toMatchObject({
      stdout: '{"n":10}\n',
      stderr: expect.stringContaining("the journal was vacuumed"),
    });
    expect((await cluster.run("a", ["forget", "ann", "system:ssh", "--yes"])).stdout).toContain("Removed 2 records");
    const other = new JournalWriter(join(cluster.directory, "other"));
    other.write([{ message: "started" }]);
    await start("b", other);
    await cluster.converge();
    await stop();
    rmSync(journal.directory, { recursive: true });
    await eventually(async () => {
      const seen = await cluster.run("b", ["members", "retire", "a", "--yes"]);
      return { found: seen.code === 0 || undefined, seen };
    });
    expect([await count("", "b"), await count("nginx", "b")]).toEqual([9, 4]);
  });
});
