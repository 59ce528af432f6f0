import { describe, expect, test } from "vitest";
import { digestOf } from "../../../src/base/digest.js";
import { updatesOf } from "../../../src/cluster/membership/list-exchange.js";
import { decodeMembershipMessage, encodeMembershipMessage } from "../../../src/cluster/membership/messages.js";
import { placementOf } from "../../../src/cluster/placement/placement.js";
import { type Manifest, SEMANTICS_VERSION, treeShapeOf } from "../../../src/job/manifest.js";
import { MAX_REVISIONS, type Revisions } from "../../../src/job/revisions.js";
import { rootOf } from "../../../src/job/tree.js";
import { VertexKeys } from "../../../src/job/vertex-key.js";
import { BASELINE } from "../../../src/planner/revisions/baseline.js";
import { OWN_REVISIONS, VERSIONED_NAMES } from "../../../src/planner/revisions/own-revisions.js";
import { COUNT, clusterOf, expectManifest, file, memberOf } from "./planned-cluster.js";

const LOWER = "SELECT lower(url), count(*) FROM 'web:*.log' GROUP BY 1";

/** Two nodes with private logs. The first plans, and the second has these revisions. */
const besideNode = (revisions: Revisions, format = "combined") =>
  clusterOf([
    { name: "one", own: ["web"], files: { web: [file("a.log")] } },
    { name: "two", own: ["web"], files: { web: [file("b.log", 1, { format })] }, revisions },
  ]);

describe("this build's revisions", () => {
  test("are relative to a baseline that changes only with the semantics version", () => {
    const digest = digestOf([...BASELINE].join());
    expect({ SEMANTICS_VERSION, digest }).toEqual({
      SEMANTICS_VERSION: 11,
      digest: "362d34b235fd6fe3bd3b8e9011bfa82a",
    });
  });

  test("name only existing functions and formats", () => {
    expect([...BASELINE, ...Object.keys(OWN_REVISIONS)].filter((name) => !VERSIONED_NAMES.has(name))).toEqual([]);
  });

  test("fit in a member record", () => {
    // If they do not, raise SEMANTICS_VERSION, add the new names to the baseline, and empty CHANGED.
    expect(Object.keys(OWN_REVISIONS).slice(MAX_REVISIONS)).toEqual([]);
  });
});

test("records with many revisions are split into messages that peers accept", () => {
  const revisions = Object.fromEntries(
    Array.from({ length: MAX_REVISIONS }, (_, at) => [`function:added_name_${at}`, 1]),
  );
  const members = Array.from({ length: 100 }, (_, at) => ({ ...memberOf({ name: `n${at}` }), revisions }));
  const decoded = updatesOf(members).map((message) => decodeMembershipMessage(encodeMembershipMessage(message)));
  expect(decoded.flatMap((message) => (message?.kind === "news" ? message.members : []))).toEqual(members);
});

describe("a holder with another revision", () => {
  test("takes part in a query that does not use it", async () => {
    const { plan } = besideNode({ "function:lower": 99, "function:added": 1, "format:squid": 99 });
    expect(expectManifest(await plan(COUNT)).files.map(({ node }) => node)).toEqual(["one", "two"]);
  });

  test.each([
    ["function:lower", LOWER],
    ["function:lower", "SELECT LOWER /* folded */ ('A'), count(*) FROM 'web:*.log'"],
    ["function:sum", "SELECT avg(bytes) FROM 'web:*.log'"],
    ["function:avg", "SELECT mean(bytes) FROM 'web:*.log'"],
    ["function:regexp_matches", "SELECT count(*) FROM 'web:*.log' WHERE url ~ 'a.+b'"],
    ["function:added", "SELECT added(url) FROM 'web:*.log'"],
    ["format:combined", COUNT],
  ])("of %s is named when refusing %s", async (name, sql) => {
    expect(await besideNode({ [name]: 99 }).plan(sql)).toEqual({
      code: "holders-missing",
      message:
        `two (two:7401, version 9.9.9) does not support this node's revision of ${name.replace(":", " ")}, ` +
        'so its "web" logs are unavailable. Run the same version of logmr on all nodes or pass --allow-incomplete',
    });
  });

  test("of a decoding step is named only if a file needs that step", async () => {
    const revisions = { "format:json-cloudwatch": 0 };
    const plan = (encoding: "gzip+json" | "gzip+json-cloudwatch") =>
      clusterOf([
        { name: "one", own: ["web"], files: { web: [file("a.log", 1, { encoding })] } },
        { name: "two", own: ["web"], files: { web: [file("b.log")] }, revisions },
      ]).plan(COUNT);
    expect(expectManifest(await plan("gzip+json")).files).toHaveLength(2);
    expect(await plan("gzip+json-cloudwatch")).toMatchObject({ message: expect.stringContaining("json-cloudwatch") });
  });

  test("is named if its logs have a format that this node lacks", async () => {
    const outcome = await besideNode({ "format:added": 1 }, "docker:added").plan(COUNT);
    expect(outcome).toHaveProperty("message", expect.stringMatching(/^two .* revision of format added/));
  });

  test("is listed as missing in an incomplete result", async () => {
    const manifest = expectManifest(await besideNode({ "function:lower": 99 }).plan(LOWER, { allowIncomplete: true }));
    expect(manifest.lacking).toMatchObject({ holders: 2, parts: [{ holder: "two", paths: ["b.log"] }] });
    expect(manifest.notes).toEqual([expect.stringMatching(/^two \(version 9.9.9\) cannot take part .* upgrade/)]);
  });

  test("is named when a query continues an earlier job", async () => {
    const { plan } = besideNode({ "function:lower": 99 });
    const earlier = expectManifest(await plan(COUNT));
    expect(await plan(LOWER, {}, { earlier })).toMatchObject({ code: "holders-missing" });
  });

  test("gets no work on a shared source", async () => {
    const holder = { shared: ["web"], files: { web: [file("a.log", 64)] } };
    const { plan, view } = clusterOf([
      { name: "one", ...holder },
      { name: "two", ...holder, revisions: { "function:lower": 99 } },
    ]);
    const ownersOf = async (sql: string) => [...placementOf(expectManifest(await plan(sql)), view).owners].sort();
    expect([await ownersOf(COUNT), await ownersOf(LOWER)]).toEqual([["one", "two"], ["one"]]);
  });
});

test("a new revision invalidates cached results", async () => {
  const manifest = expectManifest(await besideNode({}).plan(LOWER));
  const keyWith = (changed: Revisions) => {
    const revised: Manifest = { ...manifest, revisions: { ...manifest.revisions, ...changed } };
    return new VertexKeys(revised).keyOf(rootOf(treeShapeOf(revised)));
  };
  expect(new Set([keyWith({}), keyWith({ "function:lower": 99 }), keyWith({ "format:combined": 99 })]).size).toBe(3);
});
