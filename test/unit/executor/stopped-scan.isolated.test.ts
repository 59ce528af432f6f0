import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { COMBINED } from "../../../src/engine/formats/definitions/known/access-log.js";
import { compileQuery } from "../../../src/engine/front/sql.js";
import { ThreadPool } from "../../../src/executor/thread-pool.js";
import type { PartialHandle } from "../../../src/ports/executor.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../support/logs/generator/log-generator.js";

const SPAN_BYTES = 5 * 2 ** 20;
const directory = temporaryDirectory("stopped");
const pool = new ThreadPool(1, { bytes: 2 ** 28, directory, wayOut: "" });
afterAll(() => pool.close().then(() => removeDirectory(directory)));

test("A run that is stopped gives the partial of its prefix, under the key of that prefix", async () => {
  const blocks = generateLog({ ...DEFAULT_LOG_OPTIONS, seed: 1, length: { bytes: 3 * SPAN_BYTES + 1000 } });
  const [path, log] = [join(directory, "access.log"), Buffer.concat([...blocks].map((block) => Buffer.from(block)))];
  writeFileSync(path, log);
  const { map } = compileQuery("SELECT url, count(*) GROUP BY 1", { nowMs: 0, fields: COMBINED.fields });
  const file = { locator: { kind: "file", path }, format: "combined", fileName: path, nodeName: null, fileIndex: 0 };
  const ranges = [0, 1, 2].map((span) => {
    return { ...file, start: span * SPAN_BYTES, end: (span + 1) * SPAN_BYTES, scanSize: log.length };
  });
  const places = [1, 2].map((spans) => ({ spans, end: spans * SPAN_BYTES, key: `prefix-${spans}` }));
  const scan = (key: string, task): Promise<PartialHandle> =>
    new Promise((onDone, onFailed) => {
      const draft = { key, path: join(directory, key), maxBytes: 1e9 };
      pool.scan({ work: key, map, ranges, draft, ...task }, { onDone, onFailed });
    });
  const stops = (isDue: number) => ({ places, isDue: new Int32Array(new SharedArrayBuffer(4)).fill(isDue) });

  const [stopped, first] = [await scan("a", { stops: stops(1) }), await scan("b", { ranges: ranges.slice(0, 1) })];
  expect([stopped.stoppedAt, stopped.written?.key]).toEqual([places[0], "prefix-1"]);
  expect(Buffer.compare(stopped.encoded(), first.encoded())).toBe(0);

  const [finished, whole] = [await scan("c", { stops: stops(0) }), await scan("d", {})];
  expect([finished.stoppedAt, finished.written?.key]).toEqual([undefined, "c"]);
  expect(Buffer.compare(finished.encoded(), whole.encoded())).toBe(0);
});
