import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { diskSpaceOf, freeShareOf } from "../../../src/base/disk-space.js";
import { DAY_MS } from "../../../src/base/time-units.js";
import { diagnosisLines } from "../../../src/cli/cluster/diagnosis-lines.js";
import { diagnose } from "../../../src/client/doctor/diagnose.js";
import { SEVERITIES } from "../../../src/client/doctor/diagnosis.js";
import {
  KeeperHealth,
  Member,
  MemberState,
  NodeHealth,
  ProbeOutcome,
} from "../../../src/generated/logmr/v1/cluster.js";
import { memberFromWire } from "../../../src/wire/wire-cluster.js";

const EMPTY = new Uint8Array();
const ids = Array.from({ length: 500 }, (_, index) => `web-${index}`);

/** Ten members each are dead, silent and too old, and a hundred have paused. */
const diagnosis = diagnose({
  outdated: [],
  members: ids.map((id, index) =>
    memberFromWire({
      ...Member.decode(EMPTY),
      id,
      name: id,
      version: index >= 20 && index < 30 ? "0.9.0" : "1.0.0",
      state: index < 10 ? MemberState.DEAD : MemberState.ALIVE,
    }),
  ),
  nodes: ids.slice(20).map((id, index) => {
    const quota = { glob: "", ageMs: 7 * DAY_MS, capacityBytes: 1000, dailyBytes: id === "web-77" ? 500 : 10 };
    const keeper = {
      ...KeeperHealth.decode(EMPTY),
      ...{ source: "pods", pause: index >= 10 && index < 110 ? "disk-full" : "" },
      quotas: [{ ...quota, isEvicting: false, isUnmatched: false }],
      largest: [
        { name: id, storedBytes: 9 },
        { name: "shop/api", storedBytes: 1 },
      ],
    };
    return { ...NodeHealth.decode(EMPTY), id, keepers: [keeper] };
  }),
  rules: [],
  nowMs: 0,
});

test("The findings on 500 nodes fit on a screen, worst first, and only those that report are healthy", () => {
  const lines = diagnosisLines(diagnosis, false);
  expect(lines[0]).toBe("120 errors and 10 warnings. 370 of 500 nodes are healthy.");
  expect(lines.join("\n")).toMatch(/web-0 is down.*web-10 is not responding.*paused on web-30.*94 more.*web-20 runs/s);
  expect(lines.reduce((rows, { length }) => rows + Math.ceil(length / 80 || 1), 0)).toBeLessThanOrEqual(24);
  expect(diagnosisLines(diagnosis, true).filter((line) => line.includes("Fix:"))).toHaveLength(130);
});

test("The days that fit are those of the fullest node, and sizes are summed over all nodes", () => {
  expect(diagnosis.sources[0]?.retention).toEqual([
    { glob: null, days: 7, bytesPerDay: 5290, daysThatFit: 2, node: "web-77" },
  ]);
  expect(diagnosis.sources[0]?.largest[0]).toEqual({ name: "shop/api", storedBytes: 480 });
});

test("Blocks that are reserved for root are neither free nor used", () => {
  expect(freeShareOf(diskSpaceOf({ blocks: 100, bfree: 90, bavail: 30, bsize: 4096 }))).toBe(0.75);
});

test("Blocks are counted in units of the fragment size, where Node reports it", () => {
  const virtiofs = { blocks: 100, bfree: 50, bavail: 50, bsize: 2 ** 20, frsize: 4096 };
  expect(diskSpaceOf(virtiofs)).toEqual({ freeBytes: 204_800, totalBytes: 409_600, reservedBytes: 0 });
});

test("The manual lists each problem with its severity", () => {
  const page = readFileSync("docs/operations.md", "utf8");
  for (const [code, severity] of Object.entries(SEVERITIES))
    expect(page).toMatch(new RegExp(`\`${code}\`[^|]*\\| ${severity} `));
});

test.each([
  [["STOPPED", "NO_RESPONSE"], "node-down", "is down", true],
  [["NO_RESPONSE", "NO_RESPONSE"], "node-down", "cut off by the network", false],
  [["FROZEN", "NO_RESPONSE"], "node-down", "is frozen", false],
  [["STOPPED", "RUNNING"], "node-cut-off", "It responds to web-1,", false],
  [["SMALL_PACKETS", "RUNNING"], "large-packets-dropped", "MTU", false],
] as const)("A dead member with the probes %j is %s", (outcomes, code, words, mayRetire) => {
  const { problems } = diagnose({
    members: [MemberState.ALIVE, MemberState.ALIVE, MemberState.DEAD].map((state, index) =>
      memberFromWire({ ...Member.decode(EMPTY), id: `${index}`, name: `web-${index}`, state }),
    ),
    nodes: outcomes.map((name, index) => ({
      ...NodeHealth.decode(EMPTY),
      id: `${index}`,
      probes: [{ id: "2", outcome: ProbeOutcome[name] }],
    })),
    ...{ outdated: [], rules: [], nowMs: 0 },
  });
  expect(problems).toMatchObject([{ code, node: "web-2", text: expect.stringContaining(words) }]);
  expect(problems[0]?.text.includes("retire")).toBe(mayRetire);
});

const CALM = { isStarved: false, refusedQueries: 0, lateMembers: [], degradedMembers: [] };
const RESPONDS = [{ id: "b", outcome: ProbeOutcome.RUNNING }];
const SILENT = [{ id: "b", outcome: ProbeOutcome.FROZEN }];

test.each([
  ["is short of CPU", "ALIVE", {}, { isStarved: true }, ["node-busy"]],
  ["was late for searches", "ALIVE", { lateMembers: ["b"] }, {}, ["node-busy"]],
  ["lags for a moment", "ALIVE", { degradedMembers: ["b"] }, {}, []],
  ["has refused queries", "ALIVE", {}, { refusedQueries: 3 }, ["queries-refused"]],
  ["lags, and has not reported", "ALIVE", { degradedMembers: ["b"] }, undefined, ["node-busy"]],
  ["has not reported", "ALIVE", { lateMembers: ["b"] }, undefined, ["node-unresponsive"]],
  [
    "lags and is suspect, but responds",
    "SUSPECT",
    { degradedMembers: ["b"], probes: RESPONDS },
    undefined,
    ["node-busy"],
  ],
  [
    "lags and only responds to a probe",
    "ALIVE",
    { degradedMembers: ["b"], probes: RESPONDS },
    undefined,
    ["node-busy"],
  ],
  [
    "lagged, and has just frozen",
    "ALIVE",
    { degradedMembers: ["b"], probes: SILENT },
    undefined,
    ["node-unresponsive"],
  ],
  ["lagged before it froze", "SUSPECT", { degradedMembers: ["b"] }, undefined, ["node-unresponsive"]],
  ["lagged before it died", "DEAD", { degradedMembers: ["b"], lateMembers: ["b"] }, undefined, ["node-down"]],
])("A member that %s", (_, state, { probes = [], ...seenByOther }, own, codes) => {
  const member = (id, name) => memberFromWire({ ...Member.decode(EMPTY), id, name: id, state: MemberState[name] });
  const report = (id, load) => ({ ...NodeHealth.decode(EMPTY), id, load: { ...CALM, ...load } });
  const nodes = [{ ...report("a", seenByOther), probes }, ...(own ? [report("b", own)] : [])];
  const facts = { members: [member("a", "ALIVE"), member("b", state)], nodes, outdated: [], rules: [], nowMs: 0 };
  expect(diagnose(facts).problems.map(({ code, node }) => [code, node])).toEqual(codes.map((code) => [code, "b"]));
});

test.each([
  [true, ["node-busy"]],
  [false, ["logs-unreadable"]],
])("A listing that times out is an error unless its node is busy (%s)", (isStarved, codes) => {
  const members = [memberFromWire({ ...Member.decode(EMPTY), id: "a", name: "a", state: MemberState.ALIVE })];
  const unreadable = [{ source: "web", count: 1, path: "**", problem: "cannot be listed", isTimeout: true }];
  const nodes = [{ ...NodeHealth.decode(EMPTY), id: "a", unreadable, load: { ...CALM, isStarved } }];
  expect(diagnose({ members, nodes, outdated: [], rules: [], nowMs: 0 }).problems.map(({ code }) => code)).toEqual(
    codes,
  );
});

test.each([
  ["has reported", "pods", { id: "b" }, true],
  ["is silent", "pods", undefined, false],
  ["is silent, but lacks the source", "web", undefined, true],
  ["has a stalled keeper", "pods", { id: "b", stalledKeepers: ["pods"] }, false],
])("A glob that matches nothing on one node, while the other node %s", (_, source, other, isReported) => {
  const quotas = [{ glob: "shop_*/**", ageMs: DAY_MS, isEvicting: false, isUnmatched: true }];
  const keepers = [{ ...KeeperHealth.decode(EMPTY), source: "pods", quotas }];
  const { problems } = diagnose({
    members: Object.entries({ a: "pods", b: source }).map(([id, name]) => ({
      ...memberFromWire({ ...Member.decode(EMPTY), id, name: id, state: MemberState.ALIVE }),
      sources: [{ name, shared: false }],
    })),
    nodes: [{ id: "a", keepers }, other].flatMap((one) => (one ? { ...NodeHealth.decode(EMPTY), ...one } : [])),
    outdated: [],
    rules: [],
    nowMs: 0,
  });
  expect(problems.some(({ code }) => code === "glob-unmatched")).toBe(isReported);
});
