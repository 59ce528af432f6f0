import { describe, expect, test } from "vitest";
import type { JobId, NodeId } from "../../../src/base/ids.js";
import type { PlanRefusal } from "../../../src/cluster/job/job-events.js";
import type { View } from "../../../src/cluster/member.js";
import { type Manifest, SEMANTICS_VERSION } from "../../../src/job/manifest.js";
import { missingNames, plannedFraction } from "../../../src/job/missing-input.js";
import type { JobRequest } from "../../../src/job/request.js";
import { COUNT, clusterOf, expectManifest, type FakeNode, file, memberOf } from "./planned-cluster.js";

describe("a plan with a missing holder", () => {
  const nodes: readonly FakeNode[] = [
    { name: "one", own: ["web"], files: { web: [file("a.log", 3)] } },
    { name: "two", own: ["web"], files: { web: [file("b.log", 1), file("c.txt", 1)] } },
  ];
  const dead = (): readonly FakeNode[] => nodes.map((node, index) => (index === 1 ? { ...node, state: "dead" } : node));

  test("is refused at once, with the number of holders and a remedy", async () => {
    const outcome = await clusterOf(dead()).plan(COUNT);
    expect(outcome).toMatchObject({ code: "holders-missing" });
    expect(outcome).toHaveProperty(
      "message",
      'two (two:7401) is not responding, so its "web" logs are unavailable. ' +
        "Start it, pass --allow-incomplete, or run: logmr members retire two",
    );
  });

  test("suggests one command that retires every dead holder", async () => {
    const another: FakeNode = { name: "rack 3", own: ["web"], files: { web: [file("d.log", 1)] }, state: "dead" };
    const outcome = await clusterOf([...dead(), another]).plan(COUNT);
    expect(outcome).toHaveProperty("message", expect.stringMatching(/members retire (two 'rack 3'|'rack 3' two)$/));
  });

  test("says which port of the holder is blocked", async () => {
    const ports = [{ port: "gRPC", address: "two:7401", why: "timeout", from: ["one" as NodeId] }] as const;
    const blocked = nodes.map((node, index) => (index === 1 ? { ...node, silent: true, blocked: ports } : node));
    expect(await clusterOf(blocked).plan(COUNT)).toMatchObject({
      message: expect.stringContaining("two (two:7401, its gRPC port is blocked: timeout) is not responding"),
    });
  });

  test("is complete while the jobs that continue it exclude the holder, and no longer", async () => {
    const { plan, asked } = clusterOf(dead());
    const request = { allowIncomplete: true };
    const first = expectManifest(await plan(COUNT, request));
    asked.length = 0;
    let earlier = first;
    for (const [filter, isComplete] of [
      ["_node = 'one'", true],
      ["_node = 'one' OR bytes > 1", false],
      ["_node = 'one' OR _node IS NULL AND bytes > 1", true],
      ["bytes > 1", false],
    ] as const) {
      earlier = expectManifest(await plan(`SELECT count(*) FROM 'web:*.log' WHERE ${filter}`, request, { earlier }));
      expect(earlier.lacking, filter).toEqual(isComplete ? undefined : first.lacking);
    }
    expect(asked).toEqual([]);
  });

  test("succeeds if that is allowed, and the manifest names what is missing", async () => {
    const manifest = expectManifest(await clusterOf(dead()).plan(COUNT, { allowIncomplete: true }));
    expect(manifest.files.map(({ path }) => path)).toEqual(["a.log"]);
    expect(manifest.lacking).toEqual({
      holders: 2,
      parts: [{ source: "web", node: "two", holder: "two", cause: "not-asked", paths: ["*.log"], bytes: null }],
    });
    expect(plannedFraction(manifest)).toBe(0.5);
    expect(missingNames(manifest)).toEqual(["web:*.log"]);
  });

  test("names the files and weighs their bytes if they were listed before", async () => {
    const { planner, view } = clusterOf(nodes);
    const plan = (from: View, request: Partial<JobRequest> = {}) =>
      new Promise<Manifest | PlanRefusal>((resolve) => {
        const full = { sql: COUNT, allowIncomplete: false, deadlineMs: 1_000, maxResultBytes: 1_000, ...request };
        planner.plan({ jobId: "job" as JobId, clientKey: "key", request: full, view: from }, resolve);
      });
    expect(expectManifest(await plan(view)).lacking).toBeUndefined();
    const later: View = { ...view, members: dead().map(memberOf) };
    expect(await plan(later)).toHaveProperty(
      "message",
      expect.stringContaining("two (two:7401, last seen with web:b.log) is not responding"),
    );
    const manifest = expectManifest(await plan(later, { allowIncomplete: true }));
    expect(missingNames(manifest)).toEqual(["web:b.log"]);
    expect(plannedFraction(manifest)).toBe(0.75);
  });

  test.each([
    { listed: "*.log", glob: "**", missing: ["web:**"] },
    { listed: "b.log", glob: "*", missing: ["web:*"] },
    { listed: "*", glob: "**", missing: ["web:**"] },
    { listed: "*", glob: "*.log", missing: ["web:b.log"] },
    { listed: "**", glob: "*", missing: ["web:b.log", "web:c.txt"] },
  ])("names $missing for $glob after a listing of $listed", async ({ listed, glob, missing }) => {
    const { plan, view } = clusterOf(nodes);
    await plan(`SELECT count(*) FROM 'web:${listed}'`);
    Object.assign(view.members[1] ?? {}, { state: "dead" });
    const manifest = expectManifest(await plan(`SELECT count(*) FROM 'web:${glob}'`, { allowIncomplete: true }));
    expect(missingNames(manifest)).toEqual(missing);
  });

  test("is the same for an unreadable file, and for holders that only the submitter expects", async () => {
    const web = [file("a.log"), file("locked.log", 0, { problem: "no permission" })];
    const { plan } = clusterOf([{ name: "one", own: ["web"], files: { web } }]);
    const manifest = expectManifest(await plan(COUNT, { allowIncomplete: true, expectHolders: 3 }));
    expect(missingNames(manifest)).toEqual(["web:locked.log", "web:*.log"]);
    expect(manifest.lacking?.holders).toBe(3);
    expect(plannedFraction(manifest)).toBe(1 / 3);
    expect(plannedFraction(expectManifest(await plan(COUNT, { allowIncomplete: true })))).toBe(0.5);
    expect(await plan(COUNT, { expectHolders: 3 })).toHaveProperty(
      "message",
      expect.stringContaining('expected 3 holders of "web", but found 1'),
    );
  });

  test("is likewise refused for a holder of another semantics version, which is not queried", async () => {
    const other = nodes.map((node, index) => (index === 1 ? { ...node, semantics: SEMANTICS_VERSION + 1 } : node));
    const { plan, asked } = clusterOf(other);
    expect(await plan(COUNT)).toMatchObject({
      code: "holders-missing",
      message:
        `two (two:7401, version 9.9.9, semantics ${SEMANTICS_VERSION + 1}) runs another version of logmr, ` +
        'so its "web" logs are unavailable. Run the same version of logmr on all nodes or pass --allow-incomplete',
    });
    const manifest = expectManifest(await plan(COUNT, { allowIncomplete: true }));
    expect(manifest.lacking?.parts).toMatchObject([{ node: "two", holder: "two", paths: ["*.log"] }]);
    expect(asked).toEqual(["one web:*.log", "one web:*.log"]);
  });

  test("misses nothing of a shared source that has a holder with its semantics version", async () => {
    const web = [file("a.log")];
    const holders: readonly FakeNode[] = [
      { name: "one" },
      { name: "two", shared: ["web"], files: { web }, semantics: SEMANTICS_VERSION + 1 },
      { name: "three", shared: ["web"], files: { web } },
    ];
    const { plan, asked } = clusterOf(holders);
    expect(expectManifest(await plan(COUNT)).lacking).toBeUndefined();
    expect(asked).toEqual(["three web:*.log"]);
    expect(await clusterOf(holders.slice(0, 2)).plan(COUNT)).toMatchObject({ code: "holders-missing" });
  });

  test("skips a new node that has never been reached, with a note", async () => {
    const newcomer = { name: "two", own: ["web"], silent: true };
    const one = { name: "one", own: ["web"], files: { web: [file("a.log")] } };
    const manifest = expectManifest(await clusterOf([one, { ...newcomer, isUntried: true }]).plan(COUNT));
    expect(manifest.lacking).toMatchObject({ holders: 2, parts: [{ holder: "two" }] });
    expect(manifest.notes).toEqual(['two is new, and no member has reached two:7401 yet: its "web" logs were skipped']);
    const later = await clusterOf([one, { ...newcomer, isUntried: false }]).plan(COUNT);
    expect(later).toMatchObject({ code: "holders-missing" });
  });

  test("explains only the first few of many unreachable nodes", async () => {
    const one = { name: "one", own: ["web"], files: { web: [file("a.log")] } };
    const others = Array.from({ length: 30 }, (_, at) => ({
      name: `n${at}`,
      own: ["web"],
      silent: true,
      isUntried: true,
    }));
    const { lacking, notes } = expectManifest(await clusterOf([one, ...others]).plan(COUNT));
    expect(lacking?.parts).toHaveLength(30);
    expect(notes?.slice(4)).toEqual(['26 more nodes are unreachable: their "web" logs were skipped; run logmr doctor']);
  });

  test("is incomplete if a copy may have displaced a holder", async () => {
    const { plan, view } = clusterOf([{ name: "one", own: ["web"], files: { web: [file("a.log")] } }]);
    Object.assign(view.members[0] ?? {}, { twins: ["10.0.0.9:7401"] });
    expect(expectManifest(await plan(COUNT)).lacking).toBeUndefined();
    Object.assign(view.members[0] ?? {}, { mayBeCopy: true });
    expect(expectManifest(await plan(COUNT)).lacking).toMatchObject({
      holders: 2,
      parts: [{ holder: "one at 10.0.0.9:7401" }],
    });
  });

  test("requires a new node that it has listed before, even if that is not announced yet", async () => {
    const one = { name: "one", own: ["web"], files: { web: [file("a.log")] } };
    const newcomer = { name: "two", own: ["web"], files: { web: [file("b.log")] }, isUntried: true };
    const { plan, view } = clusterOf([one, newcomer]);
    expect(expectManifest(await plan(COUNT)).files).toHaveLength(2);
    Object.assign(view.members[1] ?? {}, { state: "dead" });
    expect(await plan(COUNT)).toMatchObject({ code: "holders-missing" });
  });

  test("names the members that are gone", async () => {
    const one = { name: "one", own: ["web"], files: { web: [file("a.log")] } };
    const left = { state: "left", own: ["web"] } as const;
    const { plan } = clusterOf([one, { ...left, name: "two", gone: true }, { ...left, name: "three" }]);
    const { lacking: missing, notes } = expectManifest(await plan(COUNT));
    expect([missing, notes]).toEqual([undefined, ['"web" on two was skipped: absent for longer than --gone-after']]);
  });

  test("is refused if nothing is readable, even if an incomplete result is allowed", async () => {
    const outcome = await clusterOf(dead().slice(1)).plan(COUNT, { allowIncomplete: true });
    expect(outcome).toEqual({
      code: "holders-missing",
      absent: [["two"]],
      message:
        'two (two:7401) is not responding, so its "web" logs are unavailable. Start it or run: logmr members retire two',
    });
  });
});
