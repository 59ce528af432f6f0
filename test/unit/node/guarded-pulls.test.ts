import { expect, test } from "vitest";
import { deflateJson } from "../../../src/base/deflated-json.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { GuardedPulls } from "../../../src/node/adapters/links/guard/guarded-pulls.js";
import { fieldsOfFiles } from "../../../src/sources/model/format-fields.js";
import { manifestOf, memberOf, requestOf } from "../cluster/cluster-cores.js";

const EDGE = { ...memberOf("edge"), restricted: { sources: ["web"], gateways: [] } };
const CHANGED = deflateJson({ failure: { kind: "input-changed", detail: "f0 was truncated" } });

/** Returns a function that pulls from a restricted node whose log has always changed. */
function changingNode() {
  const pulls = new GuardedPulls({
    ports: { planOf: () => compileQuery("SELECT count(*)", { nowMs: 0, ...fieldsOfFiles(["combined"]) }) },
    call: () => ({ next: async () => CHANGED, close() {} }),
    faultOf: () => undefined,
  });
  return (listedMs, allowIncomplete = true) =>
    new Promise((resolve) => {
      const manifest = manifestOf([1], { node: "edge", nowMs: listedMs, request: requestOf({ allowIncomplete }) });
      const guarded = { manifest, vertex: { kind: "range", file: 0, level: 0, index: 0 } };
      pulls.start(
        EDGE,
        { jobId: manifest.jobId, guarded },
        { onFailure: resolve, onPartial: (_, { skipped }) => resolve(skipped[0].reason) },
      );
    });
}

test("one rotation on a restricted node repeats every search that had listed its files", async () => {
  const [pull, listedMs] = [changingNode(), Date.now() - 1000];
  expect([await pull(listedMs), await pull(listedMs)]).toEqual(["input-changed", "input-changed"]);
});

test("a restricted node cannot make the repeated search start over again, unless that is strict", async () => {
  const pull = changingNode();
  await pull(Date.now() - 1000);
  expect(await pull(Date.now() + 1000)).toBe("because edge has logs that changed: f0 was truncated");
  expect(await pull(Date.now() + 1000, false)).toBe("input-changed");
});
