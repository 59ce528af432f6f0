/** To everything that shares work, a member with another semantics version is as missing as a dead one. */

import { describe, expect, test, vi } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { encodeJson } from "../../../src/base/json-bytes.js";
import { runningRecord } from "../../../src/cluster/job/job-record.js";
import { Lookups } from "../../../src/cluster/job/lookups.js";
import type { Member } from "../../../src/cluster/member.js";
import { updatesOf } from "../../../src/cluster/membership/list-exchange.js";
import { decodeMembershipMessage } from "../../../src/cluster/membership/messages.js";
import { placementOf } from "../../../src/cluster/placement/placement.js";
import { successorsOf } from "../../../src/cluster/placement/successors.js";
import { protocolWith } from "../../../src/cluster/protocol.js";
import { workViewOf } from "../../../src/cluster/work-view.js";
import { SEMANTICS_VERSION } from "../../../src/job/manifest.js";
import { jobIdOf } from "../../../src/job/request.js";
import { ClusterTail } from "../../../src/tail/cluster-tail.js";
import { Cursors } from "../../../src/tail/cursors.js";
import { manifestOf } from "../cluster/cluster-cores.js";
import { coreOf } from "../cluster/job-node.js";
import { COUNT, clusterOf, expectManifest, type FakeNode, file, memberOf } from "./planned-cluster.js";

const holder = (name: string, more: Partial<FakeNode> = {}): FakeNode => ({
  name,
  own: ["web"],
  files: { web: [file("a.log")] },
  ...more,
});
const [own, same, older, newer] = [
  holder("own"),
  holder("same"),
  holder("older", { semantics: 3 }),
  holder("newer", { semantics: 999 }),
];
const viewOf = (...nodes: FakeNode[]) => workViewOf({ self: nodeId("own"), members: nodes.map(memberOf) });

describe("A planner", () => {
  test("refuses a query over the logs of other versions, and names those members", async () => {
    const { plan, asked } = clusterOf([own, same, older, newer]);
    expect(await plan(COUNT)).toEqual({
      code: "holders-missing",
      message:
        "older (older:7401, version 9.9.9, semantics 3), newer (newer:7401, version 9.9.9, semantics 999) run other " +
        'versions of logmr, so their "web" logs are unavailable. Run the same version of logmr on all nodes or pass --allow-incomplete',
    });
    expect(asked).toEqual(["own web:*.log", "same web:*.log"]);
  });

  test("records them as missing in an incomplete result", async () => {
    const manifest = expectManifest(await clusterOf([own, older]).plan(COUNT, { allowIncomplete: true }));
    expect(manifest.lacking).toMatchObject({ holders: 2, parts: [{ holder: "older", cause: "not-asked" }] });
    expect(manifest.notes).toEqual([expect.stringMatching(/^older \(version 9.9.9, semantics 3\) cannot take part/)]);
  });

  test("reads their kept logs through a stand-in", async () => {
    const kept = {
      files: [file("a.log", 1, { keptNode: "older" })],
      watermarks: [{ keptNode: "older", timeMs: 1_600_000_000_000 }],
    };
    const { plan } = clusterOf([
      { ...own, keptIn: "bucket", kept },
      { ...older, keptIn: "bucket" },
    ]);
    const manifest = expectManifest(await plan(COUNT, { untilMs: 1_500_000_000_000 }));
    expect([manifest.lacking, manifest.replaced]).toMatchObject([undefined, [{ name: "older", standIn: "own" }]]);
    expect(await plan(COUNT)).toMatchObject({ message: expect.stringMatching(/semantics 3, kept up to /) });
  });

  test("gives them no work on a shared source", async () => {
    const shared = { own: [], shared: ["web"], files: { web: [file("a.log", 64)] } };
    const { plan, view } = clusterOf([own, same, older].map((node) => ({ ...node, ...shared })));
    expect([...placementOf(expectManifest(await plan(COUNT)), view).owners].sort()).toEqual(["own", "same"]);
  });

  test("awaits a member whose stored record may predate its upgrade", async () => {
    const stored = { self: nodeId("own"), members: [own, older].map(memberOf), awaited: new Set([nodeId("older")]) };
    const view = workViewOf(stored);
    expect(await clusterOf([own, older]).plan(COUNT, {}, { view })).toMatchObject({ absent: [["older"]] });
  });

  test("does not continue the job of another version", async () => {
    const { plan, asked } = clusterOf([own]);
    const earlier = expectManifest(await plan(COUNT));
    await plan(COUNT, {}, { earlier });
    expect(asked).toHaveLength(1);
    await plan(COUNT, {}, { earlier: { ...earlier, semanticsVersion: 3 } });
    expect(asked).toHaveLength(2);
  });
});

test.each([
  [SEMANTICS_VERSION, "RUNNING", /^$/],
  [3, "FAILED", /another version of logmr; resubmit/],
])("A stored job of the semantics version %i is %s after a restart", (semanticsVersion, state, message) => {
  const node = coreOf(viewOf(own, older));
  node.step({ kind: "loaded", records: [runningRecord({ ...manifestOf([2]), semanticsVersion })], memory: undefined });
  node.at(100);
  expect([node.record().state, node.record().failure?.message ?? ""]).toEqual([state, expect.stringMatching(message)]);
});

test("They store no job", () => {
  expect(successorsOf(jobIdOf("job"), viewOf(own, same, older, newer), 3).toSorted()).toEqual(["own", "same"]);
});

test("They are not asked for an unknown job, which is not reported as lost either", () => {
  const [lookups, view, id] = [new Lookups(protocolWith()), viewOf(own, older), jobIdOf("job")];
  const effects = lookups.start(id, "everyone", view, 0);
  expect(lookups.advance(view, 0, effects)).toEqual([{ id, silent: ["older"] }]);
  expect(effects).toEqual([]);
});

test("A tail does not follow them, and says why", async () => {
  const stop = new AbortController();
  const follow = vi.fn((_holder: Member) => (async function* () {})());
  const send = vi.fn(async (_response: unknown) => stop.abort());
  const view = () => viewOf({ name: "own" }, older);
  const request = { query: { inputs: [] }, ageMs: undefined, cursors: new Cursors() };
  await new ClusterTail(request, { view, allowsSource: () => true, send, follow }).run(stop.signal);
  expect(follow).not.toHaveBeenCalled();
  const feeds = [{ node: "older", problem: expect.stringMatching(/^runs another version of logmr \(version 9.9.9/) }];
  expect(send.mock.calls).toMatchObject([[{ part: { value: { feeds } } }]]);
});

test("Their records are passed on with the fields of their version, in messages that peers accept", () => {
  const unknown = Object.fromEntries(Array.from({ length: 128 }, (_, at) => [`a_field_of_that_version_${at}`, 1]));
  const members = Array.from({ length: 100 }, (_, at) => ({ ...memberOf({ name: `n${at}` }), unknown }));
  const decoded = updatesOf(members).map((message) => decodeMembershipMessage(encodeJson(message)));
  expect(decoded.flatMap((message) => (message?.kind === "news" ? message.members : []))).toEqual(members);
});
