import { describe, expect, it } from "vitest";
import { memberLines, retirementEffects, summaryLines } from "../../../src/cli/cluster/member-lines.js";
import { findMember } from "../../../src/cli/commands/retire.js";
import type { ListedMember } from "../../../src/wire/wire-cluster.js";
import { member } from "../cluster/membership-node.js";

const web = { name: "web", shared: false };
const listed = (name: string, changes: Partial<ListedMember> = {}, id = `id-of-${name}`): ListedMember => {
  const { away: _away, ...known } = member(id);
  return { ...known, name, sources: [web], ...changes };
};

describe("The lines of logmr members", () => {
  it.each<[string, Partial<ListedMember>, string]>([
    ["lives", {}, "web-4  alive"],
    ["is not responding", { state: "suspect" }, "web-4  suspect (not responding)"],
    [
      "restarts",
      { state: "dead", away: true, absentMs: 12_000, awaitedMs: 48_000 },
      "web-4  away for 12 s (restarting); queries will wait another 48 s",
    ],
    [
      "is dead",
      { state: "dead", absentMs: 3 * 86_400_000 },
      'web-4  dead for 3 d; its "web" logs are unavailable. Start it, or remove it permanently with: logmr members retire web-4',
    ],
    [
      "was retired",
      { state: "left", retired: { by: "web-1", atMs: Date.UTC(2026, 11, 22) } },
      "web-4  retired on 2026-12-22 by web-1",
    ],
  ])("give advice for a member that %s", (_what, changes, line) => {
    expect(memberLines([listed("web-4", changes)])).toEqual([line]);
  });

  it("distinguish members with the same name", () => {
    const lines = memberLines([listed("web", {}, "id-aaaa"), listed("web", {}, "id-bbbb")]);
    expect(lines).toEqual(["web (…aaaa)  alive", "web (…bbbb)  alive"]);
  });
});

describe("The member to retire", () => {
  const old = listed("two", { state: "dead" }, "id-aaaa");
  const fresh = listed("two", {}, "id-bbbb");

  it("is the dead one of two with that name, or the one with that ID suffix", () => {
    expect(findMember([old, fresh], "two")).toBe(old);
    expect(findMember([old, fresh], "…bbbb")).toBe(fresh);
    expect(() => findMember([fresh, listed("two", {}, "id-cccc")], "two")).toThrow("2 members are named two");
    expect(() => findMember([old], "tow")).toThrow('no member is named "tow"; the members are two');
  });
});

it("The summary of 500 members leads with those that have a problem", () => {
  const changes = { 70: { clockSkewMs: 90_000 }, 300: { state: "dead" }, 499: { version: "2" } };
  const members = Array.from({ length: 500 }, (_, at) => ({
    name: `n${at}`,
    state: "alive",
    version: "1",
    sources: [],
    ...changes[at],
  }));
  expect(summaryLines(members)).toEqual(
    [
      /^n70 +alive; its clock/,
      /^n300 +dead/,
      /^497 of 500 alive with version 1: n0, /,
      /^1 of 500 alive with version 2: n499$/,
      /--output table/,
    ].map((line) => expect.stringMatching(line)),
  );
});

describe("A dead member that kept its logs in a bucket", () => {
  const sources = [{ ...web, keptIn: "bucket" }];
  const dead = listed("web-4", { state: "dead", absentMs: 12_000, sources });

  it("is served by a member with the same bucket", () => {
    const other = listed("web-1", { sources });
    expect(memberLines([dead, other])[0]).toContain('dead for 12 s; other nodes serve its kept "web" logs. Start it');
    expect(retirementEffects(dead, [other])).toEqual([
      'Of its "web" logs, only those already kept will remain available.',
    ]);
  });

  it("is not served by a dead member, or by one with another bucket", () => {
    const others = [
      listed("web-1", { state: "dead", sources }),
      listed("web-2", { sources: [{ ...web, keptIn: "other" }] }),
    ];
    expect(memberLines([dead, ...others])[0]).toContain('its "web" logs are unavailable. Start it');
    expect(retirementEffects(dead, others)).toEqual(["These logs will become unavailable: web."]);
  });
});

it.each(["alive", "dead"] as const)("A name takes precedence over the ID of a member that is %s", (state) => {
  const members = [listed("a", { state }, "id-xyzb"), listed("b", {}, "id-xyzc")];
  expect([findMember(members, "b").name, findMember(members, "zb").name]).toEqual(["b", "a"]);
});

it("Neither the name nor the ID of a restricted node takes precedence over a full node", () => {
  const full = listed("db", { state: "dead" }, "id-xyzb");
  const restricted = (name: string, id = "id-other") => listed(name, { restricted: true }, id);
  for (const [other, text] of [
    [restricted("xyzb"), "xyzb"],
    [restricted("db"), "db"],
    [restricted("edge", "other-xyzb"), "…xyzb"],
  ])
    expect(() => findMember([full, other], text)).toThrow("use an ID instead: id-xyzb (db, dead");
  expect(findMember([restricted("id-xyzb"), full], "id-xyzb")).toBe(full);
  expect(findMember([full, restricted("b")], "b").name).toBe("b");
});
