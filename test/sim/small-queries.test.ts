/** Small queries, and holders that fail during them. All times are simulated. */

import { expect, test, vi } from "vitest";
import { RepairPace } from "../../src/cluster/job/repair-pace.js";
import { jobIdOf } from "../../src/job/request.js";
import { RULES_SUBMITTER } from "../../src/job/submitter.js";
import { VertexKeys } from "../../src/job/vertex-key.js";
import { HOLDER_LIMITS, MAX_BACKLOG, QUERY_LIMITS } from "../../src/node/small/limits.js";
import { QueryAdmission } from "../../src/node/small/query-admission.js";
import { FleetSearch } from "./fleet-search.js";
import { SimulatedFleet } from "./simulated-fleet.js";
import { searchRequest } from "./simulated-snapshot.js";

const COUNT = "SELECT _raw, count(*) FROM 'web:**' GROUP BY 1";

/** Returns a fleet whose first member has seen the formats of the files. */
function warmFleet(members: number, filesEach = 3): SimulatedFleet {
  const fleet = new SimulatedFleet({ members, filesEach });
  new FleetSearch(fleet, "warm-up").next(1000);
  fleet.scanned.length = 0;
  return fleet;
}

const smallOf = (fleet: SimulatedFleet, index = 0) => fleet.nodes[index].small;
const pass = ({ time }: SimulatedFleet, ms: number) => time.runUntil(time.nowMs + ms);

test.each([3, 17, 60])("With %i members, a search is one request per holder, and computes no key", (members) => {
  const fleet = warmFleet(members);
  const keyOf = vi.spyOn(VertexKeys.prototype, "keyOf");
  const outcome = new FleetSearch(fleet, "search").next(1000);
  const keys = keyOf.mock.calls.length;
  keyOf.mockRestore();
  fleet.checkResult(outcome, []);
  expect([outcome.way, keys, fleet.traffic.requests, fleet.scanned.length]).toEqual([
    "small",
    0,
    members - 1,
    3 * members,
  ]);
  expect(fleet.traffic.busiest("requests")).toBeLessThanOrEqual(16);
  expect(fleet.nodes.flatMap(({ driver }) => driver.jobs())).toEqual([]);
});

test("A search slows the repair of replicas on each holder", () => {
  const fleet = warmFleet(3);
  const noteWork = vi.spyOn(RepairPace.prototype, "noteWork");
  const { way } = new FleetSearch(fleet, "search").next(1000);
  const paces = new Set(noteWork.mock.contexts);
  noteWork.mockRestore();
  expect([way, paces.size]).toEqual(["small", 3]);
});

test("The first search of a node takes a second request, because it has no formats to guess", () => {
  const fleet = new SimulatedFleet({ members: 4, filesEach: 3 });
  fleet.checkResult(new FleetSearch(fleet, "search").next(1000), []);
  expect([fleet.traffic.requests, fleet.scanned.length]).toEqual([6, 12]);
});

test.each([
  ["crashes", (node) => node.crash()],
  ["freezes", (node) => node.process.freeze()],
])("A holder that %s during its scan is named, even if it was to pass the request on", (_, fail) => {
  for (const victim of [1, 2, 39]) {
    const fleet = warmFleet(40);
    fleet.time.schedule(10, () => fail(fleet.nodes[victim]));
    fleet.checkResult(new FleetSearch(fleet, "search").next(30_000), [fleet.nodes[victim].id]);
  }
});

test("A holder that freezes between two queries of a snapshot is dropped by a job", () => {
  const fleet = warmFleet(5);
  const search = new FleetSearch(fleet, "search");
  fleet.checkResult(search.next(1000), []);
  fleet.nodes[2].process.freeze();
  const outcome = search.next(20_000);
  fleet.checkResult(outcome, [fleet.nodes[2].id]);
  expect(outcome.way).toBe("job");
});

test("A holder that announces a restart between two queries is awaited", () => {
  const fleet = warmFleet(5);
  const search = new FleetSearch(fleet, "search");
  search.next(1000);
  fleet.nodes[3].leave();
  pass(fleet, 2000);
  fleet.time.schedule(30_000, () => fleet.nodes[3].start());
  fleet.checkResult(search.next(60_000), []);
});

test("If the node that planned a snapshot restarts, another one continues it, and waits for that node's logs", () => {
  const fleet = warmFleet(5);
  const search = new FleetSearch(fleet, "search");
  search.next(1000);
  fleet.nodes[0].leave();
  pass(fleet, 2000);
  fleet.time.schedule(30_000, () => fleet.nodes[0].start());
  fleet.checkResult(search.next(60_000, 1), []);
});

test("A snapshot survives more listings than its holders keep in memory", () => {
  const fleet = warmFleet(2, 100);
  const search = new FleetSearch(fleet, "search");
  search.next(5000);
  const snapshot = { key: "other", request: searchRequest(COUNT) };
  for (let n = 0; n < 250; n += 1) smallOf(fleet).run({ clientKey: `open ${n}`, snapshot }, () => undefined);
  pass(fleet, 5000);
  const outcome = search.next(5000);
  fleet.checkResult(outcome, []);
  expect(outcome.way).toBe("small");
});

test("A query that has ended no longer counts for its user on another member", () => {
  const fleet = warmFleet(3);
  fleet.scanMs.set(fleet.nodes[1].id, 100);
  const request = { ...searchRequest(COUNT), submitter: { name: "ada", sources: "all" } };
  const kinds = [];
  const run = (via, then = () => undefined) =>
    smallOf(fleet, via).run({ clientKey: `via ${via}`, request, maxJobs: 1 }, ({ kind }) => kinds.push(kind) && then());
  run(0, () => fleet.time.schedule(10, () => run(2)));
  pass(fleet, 2000);
  expect(kinds).toEqual(["result", "result"]);
});

test.each([
  [1, 21_000],
  [6, 8000],
])("%i scans that share a holder and take %i ms each start no job", (count, scanMs) => {
  const fleet = warmFleet(3, 1);
  fleet.scanMs.set(fleet.nodes[1].id, scanMs);
  const outcomes = [];
  for (let n = 0; n < count; n += 1) new FleetSearch(fleet, `search ${n}`).start((outcome) => outcomes.push(outcome));
  pass(fleet, 55_000);
  expect(outcomes.map(({ kind }) => kind)).toEqual(Array(count).fill("result"));
  for (const job of outcomes) fleet.checkResult({ job }, []);
});

test("A holder that is silent for seconds, but not suspect, causes no job", () => {
  const fleet = warmFleet(3);
  const search = new FleetSearch(fleet, "search");
  search.next(1000);
  const serve = smallOf(fleet, 1).serve.bind(smallOf(fleet, 1));
  smallOf(fleet, 1).serve = (...given) => fleet.nodes[1].process.clock().setTimer(3000, () => serve(...given));
  const outcome = search.next(20_000);
  fleet.checkResult(outcome, []);
  expect(outcome.way).toBe("small");
});

test.each([
  ["is complete if another member can relay", [0], []],
  ["names the holder if no member reaches it", [0, 2], [1]],
])("The search that discovers a blocked port %s", (_, callers, missing) => {
  const fleet = new SimulatedFleet({ members: 3, filesEach: 3, checksPorts: true });
  const ids = fleet.nodes.map(({ id }) => id);
  new FleetSearch(fleet, "warm-up").next(1000);
  for (const caller of callers) fleet.network.block(ids[caller], ids[1], "gRPC");
  fleet.checkResult(
    new FleetSearch(fleet, "search").next(16_000),
    missing.map((index) => ids[index]),
  );
});

test("Rules that catch up do not starve a search", () => {
  const fleet = warmFleet(3);
  const request = { ...searchRequest(COUNT), submitter: { name: RULES_SUBMITTER, sources: "all" } };
  let evaluations = 0;
  const evaluate = () => smallOf(fleet).run({ clientKey: `tick ${evaluations++}`, request, maxJobs: 250 }, evaluate);
  for (let n = 0; n < 8; n += 1) evaluate();
  fleet.checkResult(new FleetSearch(fleet, "search").next(3000), []);
  expect(evaluations).toBeGreaterThan(16);
});

test("A list with too much to read is not scanned before its job", () => {
  const fleet = new SimulatedFleet({ members: 3, filesEach: 1, leavesEach: 600 });
  const outcomes = [];
  new FleetSearch(fleet, "search").start((outcome) => outcomes.push(outcome.kind));
  pass(fleet, 1000);
  expect([outcomes, fleet.scanned]).toEqual([["job"], []]);
});

test("A query whose client has gone stops on all holders", () => {
  const fleet = warmFleet(30);
  for (const { id } of fleet.nodes) fleet.scanMs.set(id, 500);
  const withdraw = new FleetSearch(fleet, "search").start(() => expect.unreachable());
  pass(fleet, 100);
  expect(smallOf(fleet, 29).isServing).toBe(true);
  withdraw();
  pass(fleet, 5000);
  expect([fleet.scanned, fleet.nodes.some(({ small }) => small.isServing)]).toEqual([[], false]);
});

test("Any member lists a slow query, counts it for its user, and cancels it", () => {
  const fleet = warmFleet(4);
  fleet.scanMs.set(fleet.nodes[1].id, 1000);
  const request = { ...searchRequest(COUNT), submitter: { name: "ada", sources: "all" } };
  const outcomes = [];
  smallOf(fleet).run({ clientKey: "slow", request }, (outcome) => outcomes.push(outcome));
  pass(fleet, 500);
  const { driver } = fleet.nodes[2];
  expect(driver.jobs()).toMatchObject([
    { id: jobIdOf("slow", "ada"), state: "RUNNING", sources: ["web"], submitter: "ada" },
  ]);
  smallOf(fleet, 2).run({ clientKey: "second", request, maxJobs: 1 }, (outcome) =>
    outcomes.push(outcome.refusal?.code),
  );
  driver.submit("third", request, (outcome) => outcomes.push(outcome.code), { maxJobs: 1 });
  driver.cancel(jobIdOf("slow", "ada"), ({ state }) => outcomes.push(state));
  pass(fleet, 1500);
  expect(outcomes).toMatchObject(["too-many-jobs", "too-many-jobs", "CANCELLED", { kind: "canceled" }]);
  expect(driver.jobs()).toEqual([]);
});

test("Under overload, a rule goes first, the queue is bounded, and every answer is exact", () => {
  const fleet = warmFleet(3);
  const { maxWaiting } = QUERY_LIMITS;
  const slots = HOLDER_LIMITS.slots + MAX_BACKLOG.running;
  const outcomes = [];
  for (let n = 0; n < slots + maxWaiting + 10; n += 1)
    new FleetSearch(fleet, `search ${n}`).start((outcome) => outcomes.push(outcome));
  expect(outcomes.map(({ refusal }) => refusal.code)).toEqual(Array(10).fill("full"));
  const request = { ...searchRequest(COUNT), submitter: { name: RULES_SUBMITTER, sources: "all" } };
  smallOf(fleet).run({ clientKey: "rule", request }, (outcome) => outcomes.push({ ...outcome, isRule: true }));
  pass(fleet, 25_000);
  const results = outcomes.filter(({ kind }) => kind === "result");
  expect(outcomes).toHaveLength(slots + maxWaiting + 11);
  expect(results.findIndex(({ isRule }) => isRule)).toBeLessThan(2 * slots);
  expect(results.length).toBeGreaterThan(maxWaiting / 2);
  for (const job of results) fleet.checkResult({ job }, []);
});

test("Under strain, only a job of admitted work skips the queue, whatever its request claims", () => {
  const fleet = warmFleet(3);
  const as = (name, changes = {}) => ({ ...searchRequest(COUNT), submitter: { name, sources: "all" }, ...changes });
  const small = smallOf(fleet);
  small.run({ clientKey: "search", request: as("ada") }, () => undefined);
  pass(fleet, 1000);
  // This refuses whatever queues.
  const enterJob = vi.spyOn(QueryAdmission.prototype, "enterJob").mockImplementation((_, job) => job.onRefused());
  const isAdmitted = (key, request) => {
    const done = vi.fn();
    small.admitJob(key, request, done);
    return done.mock.calls[0][0] === undefined;
  };
  const after = (key) => ({ continues: jobIdOf(key, "ada") });
  const outcomes = {
    claimed: isAdmitted("new", as("ada", { endsWithCaller: true })),
    unknown: isAdmitted("new", as("ada", after("nothing"))),
    borrowed: isAdmitted("new", as("bob", after("search"))),
    handedOver: isAdmitted("search", as("ada", { endsWithCaller: true })),
    second: isAdmitted("second", as("ada", after("search"))),
    third: isAdmitted("third", as("ada", after("second"))),
    endless: Array.from({ length: 100 }, (_, n) => isAdmitted(`more ${n}`, as("ada", after("third")))).every(Boolean),
  };
  enterJob.mockRestore();
  expect(Object.keys(outcomes).filter((name) => outcomes[name])).toEqual(["handedOver", "second", "third"]);
});
