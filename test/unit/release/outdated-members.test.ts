/** A node shares no work with a member that is older than the previous release, in either direction. */

import { describe, expect, onTestFinished, test, vi } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { AlertCore } from "../../../src/cluster/alerts/alert-core.js";
import { AlertTable } from "../../../src/cluster/alerts/alert-table.js";
import { applyRules } from "../../../src/cluster/alerts/rule-changes.js";
import { runningRecord } from "../../../src/cluster/job/job-record.js";
import type { Member } from "../../../src/cluster/member.js";
import { successorsOf } from "../../../src/cluster/placement/successors.js";
import { protocolWith } from "../../../src/cluster/protocol.js";
import type { ForgetSelection } from "../../../src/generated/logmr/v1/cluster.js";
import { PREVIOUS_REVISION, RELEASE_REVISION, SETTLED_IN_JOBS } from "../../../src/job/releases.js";
import { jobIdOf } from "../../../src/job/request.js";
import { computes } from "../../../src/job/revisions.js";
import { forgetHandler, forgetter } from "../../../src/node/adapters/grpc/services/forget.js";
import { SourceFinder } from "../../../src/planner/finding/source-files.js";
import { ClusterTail } from "../../../src/tail/cluster-tail.js";
import { Cursors } from "../../../src/tail/cursors.js";
import { manifestOf } from "../cluster/cluster-cores.js";
import { coreOf } from "../cluster/job-node.js";
import { COUNT, clusterOf, expectManifest, type FakeNode, file, memberOf } from "../planner/planned-cluster.js";

const PREVIOUS = { [RELEASE_REVISION]: 0 };
const OUTDATED = { ...PREVIOUS, [PREVIOUS_REVISION]: 0 };
const holder = (name: string, more: Partial<FakeNode> = {}): FakeNode => ({
  name,
  own: ["web"],
  files: { web: [file("a.log")] },
  ...more,
});
const [current, previous, old] = [
  holder("new"),
  holder("five", { revisions: PREVIOUS }),
  holder("old", { revisions: OUTDATED }),
];
const viewOf = (...nodes: FakeNode[]) => ({ self: nodeId("new"), members: nodes.map(memberOf) });

describe("A planner", () => {
  test.each([
    ["alive", /^old .* does not support sharing work .*\. Upgrade old to 0\.8 or later or pass --allow-incomplete$/],
    ["dead", /^old .* is not responding.*\. Upgrade old to 0\.8 or later, .* run: logmr members retire old$/],
  ] as const)("refuses a query over the logs of an outdated member that is %s", async (state, message) => {
    const { plan, asked } = clusterOf([current, { ...old, state }]);
    expect(await plan(COUNT)).toMatchObject({ code: "holders-missing", message: expect.stringMatching(message) });
    const submitter = { name: "ada", sources: ["web:a.log"] };
    const incomplete = expectManifest(await plan(COUNT, { allowIncomplete: true, submitter }));
    expect(incomplete.lacking?.parts).toMatchObject([{ holder: "old" }]);
    expect(asked.filter((request) => request.startsWith("old"))).toEqual([]);
  });

  test("searches no index beside an outdated member, which derives the rights to a job from its remaining files", async () => {
    const archives = holder("new", { files: { web: [{ ...file("a.log.gz"), encoding: "gzip" }] } });
    const search = vi.spyOn(SourceFinder.prototype, "searchIndexes");
    onTestFinished(() => search.mockRestore());
    const sql = "SELECT count(*) FROM records('web:*') WHERE contains(_raw, 'a rare needle')";
    expectManifest(await clusterOf([archives, { ...old, own: [] }]).plan(sql));
    expect(search).not.toHaveBeenCalled();
    expectManifest(await clusterOf([archives, { ...previous, own: [] }]).plan(sql));
    expect(search).toHaveBeenCalledOnce();
  });

  test("awaits a member that has not been seen since the whole cluster restarted", async () => {
    const { plan, view } = clusterOf([current, old]);
    const awaiting = { ...view, awaited: new Set([nodeId("old")]) };
    expect(await plan(COUNT, {}, { view: awaiting })).toMatchObject({ absent: [["old"]] });
  });
});

describe("A job that was planned for an older release", () => {
  test.each(Object.keys(SETTLED_IN_JOBS))("and so lacks %s runs only on older nodes", (name) => {
    const { [name]: _, ...revisions } = SETTLED_IN_JOBS as Record<string, number>;
    const nodes = [current, previous].map(memberOf);
    expect(nodes.map(computes({ ...manifestOf([1]), revisions }))).toEqual([false, true]);
  });

  test.each([
    [[current], "FAILED", /cannot run; resubmit/],
    [[current, { ...old, state: "dead" }], "FAILED", /upgrade old, or .* retire old", and then resubmit/],
    [[current, old], "RUNNING", /^$/],
  ] as const)("fails at once if it is resumed and no member can run it (%#)", (nodes, state, message) => {
    const node = coreOf(viewOf(...nodes));
    node.step({ kind: "loaded", records: [runningRecord(manifestOf([2]))], memory: undefined });
    node.at(100);
    expect([node.record().state, node.record().failure?.message ?? ""]).toEqual([
      state,
      expect.stringMatching(message),
    ]);
  });
});

test("An outdated member stores no job", () => {
  expect(successorsOf(jobIdOf("job"), viewOf(current, previous, old), 3).toSorted()).toEqual(["five", "new"]);
});

test("Rules are not exchanged with an outdated member, and beside one a node of the previous release owns none", () => {
  const rules = Array.from({ length: 16 }, (_, index) => ({
    ...{ name: `rule-${index}`, sources: ["web"], everyMs: 1000 * (index + 1), windowMs: 60_000, notify: [] },
    condition: { kind: "threshold", search: "needle", above: 0 },
  }));
  const admin = { applier: undefined, isAdmin: true };
  const { entries } = applyRules(new AlertTable(), { file: "a.yaml", rules, receivers: [] }, admin, 0);
  const run = (...nodes: FakeNode[]) => {
    const core = new AlertCore(entries, protocolWith({ alertEvaluations: rules.length }));
    const effects = Array.from({ length: 300 }, (_, step) => {
      const context = { nowMs: 100 * step, wallMs: 1e12, spreadMs: 0, view: viewOf(...nodes), isReady: true };
      const message = { kind: "index", digests: [] } as const;
      const received = nodes
        .slice(1)
        .map(({ name }) => core.step(context, { kind: "message", from: nodeId(name), message }));
      return [...received.flat(), ...core.step(context, { kind: "tick" })];
    }).flat();
    return {
      receivers: [...new Set(effects.flatMap((effect) => (effect.kind === "send" ? effect.to : [])))],
      evaluated: effects.filter(({ kind }) => kind === "evaluate").length,
    };
  };
  expect(run(current, previous, old)).toEqual({ receivers: ["five"], evaluated: rules.length });
  expect(run(current, previous).evaluated).toBeLessThan(rules.length);
});

test("A node removes nothing for an outdated member that forwards a search instead of records", async () => {
  const forget = vi.fn(async () => []);
  const handler = forgetHandler(
    forgetter({ node: { view: () => viewOf(current, old) }, catalog: { forget } } as never),
  );
  const query = { search: "tags:a", inputs: ["web:"] };
  const send = (selection?: ForgetSelection) => {
    const request = { query, thisNodeOnly: true, standsInFor: [], members: [], selection };
    return new Promise((resolve) => handler({ request } as never, resolve));
  };
  expect(await send()).toMatchObject({ details: expect.stringMatching(/older than 0\.8.*upgrade it/) });
  expect(forget).not.toHaveBeenCalled();
  expect(await send({ streams: [] })).toBeNull();
  expect(forget).toHaveBeenCalledOnce();
});

test("A tail does not follow an outdated member, and says why", async () => {
  const stop = new AbortController();
  const follow = vi.fn((_holder: Member) => (async function* () {})());
  const send = vi.fn(async (_response: unknown) => stop.abort());
  const view = () => viewOf({ name: "new" }, old);
  const request = { query: { inputs: [] }, ageMs: undefined, cursors: new Cursors() };
  await new ClusterTail(request, { view, allowsSource: () => true, send, follow }).run(stop.signal);
  expect(follow).not.toHaveBeenCalled();
  const feeds = [{ node: "old", problem: expect.stringMatching(/older than 0\.8.*upgrade it/) }];
  expect(send.mock.calls).toMatchObject([[{ part: { value: { feeds } } }]]);
});
