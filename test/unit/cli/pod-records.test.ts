import { expect, test } from "vitest";
import { type RecordOutput, RecordPrinter } from "../../../src/cli/search/record-printer.js";
import { type LogRecord, parseSearch } from "../../../src/engine/front/search.js";

const TIME = "2026-03-02T10:15:30.25Z";
const recordOf = (raw: string, pod = "api-1"): LogRecord => ({
  time: BigInt(Date.parse(TIME)) * 1000n,
  node: "node-3",
  file: `pods:shop_${pod}_0d1f6c2e/app/0.log`,
  offset: 0,
  raw,
  level: "error",
  message: "failed",
  match: true,
});
const print = (output: RecordOutput, record: LogRecord, colors = false): string =>
  new RecordPrinter({ output, width: 100, colors, isTTY: false, search: parseSearch(""), showsOrigin: true }).format(
    record,
  );

const JSON_LINE = '{"level":"error","msg":"failed","status":500}';
const docker = (log: string): string => JSON.stringify({ log, stream: "stdout", time: TIME });

test.each([
  ["a CRI line", `${TIME} stdout F ${JSON_LINE}`, JSON_LINE],
  ["a split CRI line", `${TIME} stderr P {"level":"err\n${TIME} stderr F or"}`, '{"level":"error"}'],
  ["a stack trace", `${TIME} stderr F failed\n${TIME} stderr F\n${TIME} stderr F \tat a.B`, "failed\n\n\tat a.B"],
  ["a split Docker line", `${docker('{"a":')}\n${docker("1}\n")}`, '{"a":1}'],
  ["JSON that only has the key log", '{"log":"x"}', '{"log":"x"}'],
])("the unwrapped output of %s is what the container wrote", (_, raw, expected) => {
  expect([print("unwrapped", recordOf(raw)), print("raw", recordOf(raw))]).toEqual([`${expected}\n`, `${raw}\n`]);
});

test("text and NDJSON name the namespace, pod and container, and text shows the inner fields", () => {
  const record = recordOf(`${TIME} stdout F ${JSON_LINE}`);
  expect(print("text", record)).toMatch(/error shop api-1 app failed status=500\n$/);
  expect(JSON.parse(print("ndjson", record))).toMatchObject({ namespace: "shop", pod: "api-1", container: "app" });
});

test("a pod has the same color in every run, and replicas differ", () => {
  const colorOf = (pod: string): string | undefined => /(\d+)mshop/.exec(print("text", recordOf("x", pod), true))?.[1];
  expect(new Set(["db-0", "db-1", "db-2", "db-0"].map(colorOf)).size).toBe(3);
});
