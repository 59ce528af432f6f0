import { expect, test } from "vitest";
import { waterfallOf } from "../../../src/console/explore/waterfall.js";
import { json, logsOf, why } from "./scripted-logs.js";

const LINE = { node: null, file: "a.log", offset: 0, level: null, message: "", details: "", folded: 0, raw: "" };

test.each<[string, (ms: number) => unknown]>([
  ["trace_id span_id parent_id service operation duration", String],
  ["otelTraceID otelSpanID otelParentSpanID otelServiceName name duration", (ms) => `${ms}ms`],
  ["traceId spanId parentSpanId serviceName operationName latency", (ms) => String(ms / 1000)],
  ["trace.id span.id parent.id service.name span.name duration_us", (ms) => 1000 * ms],
  ["request_id SpanId parent app span_name duration_ms", (ms) => `${ms / 1000}s`],
])("why and the waterfall agree on the fields %s", async (names, spell) => {
  const spansAt = (at: number) =>
    [
      [`t${at}`, "s1", "", "api", "order", spell(at < 60 ? 20 : 260)],
      [`t${at}`, "s2", "s1", "store", "write", spell(at < 60 ? 10 : 250)],
    ].map((values) => names.split(" ").map((name, index) => [name, values[index]] as const));
  const logs = logsOf(120, (at) =>
    spansAt(at).map((fields) => json("all", at, "info", "ok", Object.fromEntries(fields))),
  );
  expect((await why(logs)).summary[0]).toBe(
    "The origin is likely store, where write spends 250 ms of its own instead of 10 ms.",
  );
  const lines = spansAt(60).map((own) => ({
    ...LINE,
    marks: [],
    timeMs: 0,
    fields: own.map(([name, value]) => [name, String(value)] as const),
  }));
  expect(waterfallOf(lines)[1]).toMatchObject({ service: "store", name: "write", depth: 1, ownMs: 250 });
});
