import { expect, test } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { type Manifest, treeShapeOf } from "../../../src/job/manifest.js";
import { plannedFraction } from "../../../src/job/missing-input.js";
import { rootOf, spansOf } from "../../../src/job/tree.js";
import { VertexKeys } from "../../../src/job/vertex-key.js";
import { COUNT_ALL, clusterOf, expectManifest, file } from "./planned-cluster.js";

const DROPS = { allowIncomplete: true, dropsHolders: true } as const;
const holder = (name: string, files = [file("a.log")]) => ({ name, own: ["web"], files: { web: files } });

async function withoutB(sql: string) {
  const cluster = clusterOf([holder("a"), holder("b"), holder("c")]);
  const whole = expectManifest(await cluster.plan(sql, DROPS));
  const failed = [{ source: "web", node: nodeId("b"), name: "b" }];
  return { ...cluster, whole, earlier: expectManifest(cluster.planner.dropHolders(whole, failed, cluster.view)) };
}

function spanKeys(manifest: Manifest) {
  const shape = treeShapeOf(manifest);
  return spansOf(shape, rootOf(shape)).map((span) => new VertexKeys(manifest).keyOf(span));
}

test.each([COUNT_ALL, "SELECT url FROM 'web:*'"])(
  "The other spans of %s keep their keys, and the root does not",
  async (sql) => {
    const { whole, earlier } = await withoutB(sql);
    expect(spanKeys(earlier)).toEqual(spanKeys(whole).toSpliced(1, 1));
    const [before, after] = [whole, earlier].map((one) => new VertexKeys(one).keyOf(rootOf(treeShapeOf(one))));
    expect(after).not.toBe(before);
  },
);

test.each([{}, { seek: { sinceMs: 5 } }])(
  "A continuation with %j lacks the same holder, and does not contact it",
  async (more) => {
    const { plan, earlier, asked } = await withoutB(COUNT_ALL);
    asked.length = 0;
    const next = expectManifest(await plan(COUNT_ALL, { ...DROPS, ...more }, { earlier }));
    expect(next.lacking?.parts).toMatchObject([{ holder: "b" }]);
    expect(spanKeys(next)).toHaveLength(2);
    expect(asked).not.toContain("b web:*");
  },
);

test("A query that excludes the dropped node is complete, and its continuation is not", async () => {
  const { plan, earlier } = await withoutB(`${COUNT_ALL} WHERE _node = 'a'`);
  expect(earlier.lacking).toBeUndefined();
  expect(plannedFraction(expectManifest(await plan(COUNT_ALL, DROPS, { earlier })))).toBeCloseTo(2 / 3);
  expect(spanKeys(expectManifest(await plan(COUNT_ALL, {}, { earlier })))).toHaveLength(3);
});

test("Four of five equal nodes cover 80%, also if most of their logs are kept", async () => {
  const files = [file("a.log"), file("a.log.1.gz", 50, { isKept: true })];
  const { plan, view } = clusterOf([..."abcde"].map((name) => holder(name, files)));
  await plan(COUNT_ALL);
  const members = view.members.map((member) => (member.name === "e" ? { ...member, state: "dead" as const } : member));
  expect(plannedFraction(expectManifest(await plan(COUNT_ALL, DROPS, { view: { ...view, members } })))).toBe(0.8);
});
