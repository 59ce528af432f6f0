/** Searches beside one holder that is slow, or whose disk hangs. All times are simulated. */

import { expect, onTestFinished, test, vi } from "vitest";
import { RULES_SUBMITTER } from "../../src/job/submitter.js";
import { hasLateHolder } from "../../src/node/alerts/late-or-down.js";
import { FleetSearch } from "./fleet-search.js";
import { SimulatedExchange } from "./simulated-exchange.js";
import { SimulatedFleet } from "./simulated-fleet.js";
import { countSql, LISTING_SQL, searchRequest } from "./simulated-snapshot.js";

function warmFleet(members: number, options = {}) {
  const fleet = new SimulatedFleet({ members, filesEach: 2, ...options });
  new FleetSearch(fleet, "warm-up").next(5000);
  const { time } = fleet;
  let count = 0;
  /** Starts a query on the first member. Its outcome is filled in as time passes. */
  const start = (terms = {}, state = undefined) => {
    const [key, startMs] = [`search ${count++}`, time.nowMs];
    const search = { outcome: undefined, tookMs: undefined, stalls: [] };
    const snapshot = { key, request: searchRequest(LISTING_SQL), state };
    const onStalled = (nodes) => search.stalls.push(nodes);
    const given = { clientKey: key, request: searchRequest(countSql(key)), snapshot, omitsLateNodes: true, onStalled };
    fleet.nodes[0].small.run({ ...given, ...terms }, (outcome) =>
      Object.assign(search, { outcome, tookMs: time.nowMs - startMs }),
    );
    return search;
  };
  const pass = (ms) => time.runUntil(time.nowMs + ms);
  const expectAnswer = (search, withinMs, absent) => {
    time.runUntil(time.nowMs + withinMs, () => search.outcome !== undefined);
    expect(search.outcome?.kind).toBe("result");
    fleet.checkResult({ job: search.outcome }, absent);
    return search;
  };
  return { fleet, ids: fleet.nodes.map(({ id }) => id), start, pass, expectAnswer };
}

test.each([
  [2, 1],
  [3, 0],
  [3, 2],
  [40, 1],
  [40, 2],
])("Among %i members, holder %i costs only its own logs when it hangs, and one search its time", (members, victim) => {
  const { fleet, ids, start, pass, expectAnswer } = warmFleet(members);
  fleet.hungDisks.add(ids[victim]);
  expectAnswer(start(), 8000, [ids[victim]]);
  expectAnswer(start(), 1000, [ids[victim]]);
  pass(5000);
  const trial = start();
  expectAnswer(start(), 1000, [ids[victim]]);
  expectAnswer(trial, 8000, [ids[victim]]);
  fleet.hungDisks.clear();
  pass(5000);
  expectAnswer(start(), 1000, []);
  expectAnswer(start(), 1000, []);
  expect(fleet.nodes.flatMap(({ driver }) => driver.jobs())).toEqual([]);
});

test("A holder that is late for a later query of a snapshot is dropped from it, without a job", () => {
  const { fleet, ids, start, pass, expectAnswer } = warmFleet(3);
  const first = expectAnswer(start(), 1000, []);
  fleet.hungDisks.add(ids[1]);
  const second = expectAnswer(start({}, first.outcome.state), 8000, [ids[1]]);
  fleet.hungDisks.clear();
  pass(30_000);
  expectAnswer(start({}, second.outcome.state), 1000, [ids[1]]);
  expectAnswer(start(), 1000, []);
});

test("A long scan that makes progress is not late", () => {
  const { fleet, ids, start, expectAnswer } = warmFleet(3, { filesEach: 1, leavesEach: 40 });
  fleet.scanMs.set(ids[1], 600);
  expect(expectAnswer(start(), 40_000, []).tookMs).toBeGreaterThan(20_000);
});

test("A late holder that answers its trials slowly is skipped until it is quick, and for at most two minutes", () => {
  const { fleet, ids, start, pass, expectAnswer } = warmFleet(3, { filesEach: 1, leavesEach: 4 });
  const makeLateAndSlow = () => {
    fleet.hungDisks.add(ids[1]);
    expectAnswer(start(), 8000, [ids[1]]);
    fleet.hungDisks.clear();
    fleet.scanMs.set(ids[1], 600);
  };
  /** Runs a trial, and then a search that lacks `absent`. */
  const searchTwice = (absent) => {
    pass(20_000);
    expectAnswer(start(), 5000, []);
    expectAnswer(start(), 5000, absent);
  };
  makeLateAndSlow();
  for (let round = 0; round < 5; round += 1) searchTwice([ids[1]]);
  searchTwice([]);
  makeLateAndSlow();
  searchTwice([ids[1]]);
  fleet.scanMs.delete(ids[1]);
  searchTwice([]);
});

test.each([
  [false, []],
  [true, [0]],
])("If a surge is %s, a search through a node with a slow scan lacks the holders %j", (isInSurge, absent) => {
  const { fleet, ids, start, expectAnswer } = warmFleet(3, { filesEach: 1, leavesEach: 10 });
  fleet.scanMs.set(ids[0], 500);
  const [first] = Array.from({ length: 6 }, () => start({ isInSurge }));
  expectAnswer(
    first,
    30_000,
    absent.map((at) => ids[at]),
  );
});

test("A search whose trial was answered slowly keeps that holder in its later queries", () => {
  const { fleet, ids, start, pass, expectAnswer } = warmFleet(3, { filesEach: 1, leavesEach: 4 });
  fleet.hungDisks.add(ids[1]);
  const skipping = expectAnswer(start(), 8000, [ids[1]]);
  fleet.hungDisks.clear();
  fleet.scanMs.set(ids[1], 600);
  pass(20_000);
  const trial = expectAnswer(start(), 5000, []);
  expectAnswer(start(), 1000, [ids[1]]);
  expectAnswer(start({}, skipping.outcome.state), 1000, [ids[1]]);
  expectAnswer(start({}, trial.outcome.state), 5000, []);
});

test("A node that refuses searches keeps its own task if the other holders take almost as long", () => {
  const { fleet, ids, start, pass, expectAnswer } = warmFleet(3, { filesEach: 1, leavesEach: 20 });
  for (const id of ids) fleet.scanMs.set(id, 150);
  const surge = Array.from({ length: 6 }, () => start({ isInSurge: true }));
  pass(15_000);
  expect(surge.map(({ outcome }) => outcome.kind)).toContain("refused");
  for (const id of ids) fleet.scanMs.set(id, id === ids[0] ? 700 : 500);
  expectAnswer(start(), 60_000, []);
});

test("In a surge, a node waits for its own slow scan if the query may not omit it", () => {
  const { fleet, ids, start, expectAnswer } = warmFleet(3, { filesEach: 1, leavesEach: 10 });
  fleet.scanMs.set(ids[0], 500);
  const [first] = Array.from({ length: 6 }, () => start({ isInSurge: true, omitsLateNodes: false }));
  expectAnswer(first, 30_000, []);
});

test("A command continues as a job if a holder's scan is stuck", () => {
  const { fleet, ids, start, pass } = warmFleet(3);
  fleet.hungDisks.add(ids[1]);
  const command = start({ omitsLateNodes: false });
  pass(26_000);
  expect(command.outcome?.kind).toBe("job");
});

test("No holder is late if most are slow", () => {
  const { fleet, ids, start, pass } = warmFleet(3);
  for (const id of ids.slice(1)) fleet.hungDisks.add(id);
  const search = start();
  pass(19_000);
  expect(search.outcome).toBeUndefined();
});

test.each([
  ["a command", { omitsLateNodes: false }],
  [
    "a strict query",
    { request: { ...searchRequest(countSql("strict")), allowIncomplete: false }, snapshot: undefined },
  ],
  [
    "a rule",
    {
      request: { ...searchRequest(countSql("rule")), submitter: { name: RULES_SUBMITTER, sources: "all" } },
      snapshot: undefined,
      omitsLateNodes: undefined,
    },
  ],
])("%s waits for a holder that searches omit, and names it meanwhile", (_, terms) => {
  const { fleet, ids, start, pass, expectAnswer } = warmFleet(3);
  fleet.hungDisks.add(ids[1]);
  expectAnswer(start(), 8000, [ids[1]]);
  const waiting = start(terms);
  pass(19_000);
  expect([waiting.outcome, waiting.stalls]).toEqual([
    undefined,
    [[fleet.nodes[1].driver.view().members.find(({ id }) => id === ids[1]).name]],
  ]);
});

test("Commands that wait for a slow holder do not block the searches that omit it", () => {
  const { fleet, ids, start, pass, expectAnswer } = warmFleet(3);
  fleet.hungDisks.add(ids[1]);
  expectAnswer(start(), 8000, [ids[1]]);
  const commands = Array.from({ length: 6 }, () => start({ omitsLateNodes: false }));
  pass(15_000);
  expectAnswer(start(), 8000, [ids[1]]);
  expect(commands.map(({ outcome }) => outcome)).toEqual(Array(6).fill(undefined));
});

test.each([
  [3, "unreachable", 2500, false],
  [3, "timed-out", 5, true],
  [40, "unreachable", 2500, false],
  [40, "timed-out", 5, true],
])("Among %i members, a rule knows that a holder was %s after %i ms", (members, cause, delayMs, isLate) => {
  const { fleet, ids, start, expectAnswer } = warmFleet(members);
  const { ask } = SimulatedExchange.prototype;
  const spy = vi.spyOn(SimulatedExchange.prototype, "ask").mockImplementation(function (holder, request, events) {
    if (holder.id !== ids[2]) return ask.call(this, holder, request, events);
    return fleet.time.schedule(delayMs, () => events.reply(cause));
  });
  onTestFinished(() => spy.mockRestore());
  const { outcome, tookMs } = expectAnswer(start({ omitsLateNodes: false }), 20_000, [ids[2]]);
  expect(outcome.status.absences).toMatchObject([{ node: ids[2], cause }]);
  const node = { view: () => fleet.nodes[0].driver.view(), absentMs: () => 0 };
  expect(hasLateHolder(outcome.status, node, tookMs)).toBe(isLate);
});

test("A rule waits for a holder that was declared dead during its query, and has refuted that", () => {
  const { fleet, ids, start, pass, expectAnswer } = warmFleet(3);
  const healthy = fleet.nodes[0].driver.view();
  fleet.hungDisks.add(ids[2]);
  const search = start({ omitsLateNodes: false });
  pass(100);
  fleet.nodes[2].process.freeze();
  const { outcome, tookMs } = expectAnswer(search, 40_000, [ids[2]]);
  expect(outcome.status.absences).toMatchObject([{ node: ids[2], cause: "declared-dead" }]);
  expect(hasLateHolder(outcome.status, { view: () => healthy, absentMs: () => 0 }, tookMs)).toBe(true);
});
