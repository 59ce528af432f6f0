import { statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { MapPlan } from "../../../src/engine/plan.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { ThreadPool } from "../../../src/executor/thread-pool.js";
import type { PartialHandle } from "../../../src/ports/executor.js";
import { fieldsOfFormats } from "../../../src/sources/model/format-fields.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { until } from "../../support/polling.js";

const MIB = 2 ** 20;

test.runIf(process.platform === "linux")("A scan thread returns the memory of a large task, and stays", async () => {
  const directory = temporaryDirectory("shrinking");
  const pool = new ThreadPool(1, { bytes: 1024 * MIB, directory, wayOut: "" });
  let threads = 0;
  const count = (): void => {
    threads += 1;
  };
  process.on("worker", count);
  onTestFinished(async () => {
    process.off("worker", count);
    await pool.close();
    removeDirectory(directory);
  });
  const path = join(directory, "a.log");
  for (let part = 0; part < 80; part += 1) {
    const lines = Array.from({ length: 5000 }, (_, n) => `${part} ${n} ${"x".repeat(200)}\n`);
    writeFileSync(path, lines.join(""), { flag: "a" });
  }
  const { size } = statSync(path);
  const range = { locator: { kind: "file", path }, format: "plain", start: 0, end: size, scanSize: size };
  const scan = (sql: string, end = size): Promise<PartialHandle> => {
    const { map } = compileQuery(sql, { nowMs: 0, fields: fieldsOfFormats(["plain"]) }) as { readonly map: MapPlan };
    const ranges = [{ ...range, end, fileName: path, nodeName: null, fileIndex: 0 }];
    return new Promise((onDone, onFailed) =>
      pool.scan({ work: sql, urgency: "small", map, ranges }, { onDone, onFailed }),
    );
  };
  const before = (await scan("SELECT count(*)")).encoded();
  // The result stays referenced, so only the thread can free anything.
  const large = await scan("SELECT _raw, count(*) GROUP BY _raw");
  const peakBytes = process.memoryUsage.rss();
  await until(
    () => process.memoryUsage.rss() < peakBytes - 60 * MIB,
    () => `${process.memoryUsage.rss()} of ${peakBytes} bytes are resident`,
  );
  expect(large.encoded().length).toBeGreaterThan(60 * MIB);
  expect([(await scan("SELECT count(*)")).encoded(), threads]).toEqual([before, 1]);
  // Enough small tasks to replace the memory once more.
  const first = (await scan("SELECT max(_raw)", 1000)).encoded();
  for (let task = 0; task < 300; task += 1) expect((await scan("SELECT max(_raw)", 1000)).encoded()).toEqual(first);
  expect(threads).toBe(1);
});
