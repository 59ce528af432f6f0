import { expect, test } from "vitest";
import { Lifetime } from "../../../src/base/lifetime.js";
import { protocolWith } from "../../../src/cluster/protocol.js";
import { QueryAdmission } from "../../../src/node/small/query-admission.js";
import { RunningQueries } from "../../../src/node/small/running-queries.js";
import { Strain } from "../../../src/node/small/strain.js";
import { Turns } from "../../../src/node/small/turns.js";
import { SimulatedTime } from "../../sim/simulated-time.js";
import { memberOf } from "../cluster/cluster-cores.js";

/** One node of three. The first `lagging` members are degraded. */
function nodeWith(lagging, { time = new SimulatedTime(), index = 0, announce = () => undefined } = {}) {
  const clock = { nowMs: () => time.nowMs, setTimer: (ms, fire) => time.schedule(ms, fire) };
  const state = { lagging, jobs: [], isShortOfMemory: false, isShortOfCpu: false };
  const members = ["a", "b", "c"].map((name) => memberOf(name));
  const view = () => ({ members: members.map((member, at) => ({ ...member, demoted: at < state.lagging })) });
  const driver = {
    self: members[index],
    protocol: protocolWith(),
    view,
    runningJobs: () => state.jobs,
    hasJob: (id) => state.jobs.some((job) => job.id === id),
    announce: (message) => announce(members[index].id, message),
  };
  const strain = new Strain(clock, view, () => state.isShortOfCpu);
  const running = new RunningQueries({ clock, driver }, (ms) => strain.countEnd(ms));
  const others = { tree: { backlog: 0 }, lateHolders: new Set(), isShortOfMemory: () => state.isShortOfMemory };
  const turns = new Turns({ clock, driver });
  const admission = new QueryAdmission({ clock, driver, running, strain, turns, ...others });
  const receive = (from, message) => {
    for (const part of [running, turns]) if (from !== driver.self.id) part.receive(from, message);
  };
  const pass = (ms) => time.runUntil(time.nowMs + ms);
  /** Sends a search that takes `ms` once it is admitted. */
  const search = (ms) => {
    const [outcome, slot] = [{ is: "waiting" }, new Lifetime()];
    const query = {
      id: `${index} ${time.nowMs}`,
      node: driver.self.id,
      sources: [],
      submittedMs: 0,
      request: { sql: "" },
    };
    const { admit, remove } = running.add(query, () => undefined);
    const end = (is) => {
      outcome.is = is;
      remove(undefined);
      slot.end();
    };
    const onAdmitted = () => {
      outcome.is = "running";
      admit();
      time.schedule(ms, () => end("answered"));
    };
    admission.enter({ priority: "new", user: "", burstMs: 10_000, onAdmitted, onRefused: () => end("refused") }, slot);
    return outcome;
  };
  const job = (user, id = "new") => {
    const [outcome, slot] = [{ is: "waiting" }, new Lifetime()];
    const end = (is) => () => {
      outcome.is = is;
      slot.end();
    };
    admission.enterJob(id, { user, onAdmitted: end("admitted"), onRefused: end("refused") }, slot);
    return outcome;
  };
  return { state, admission, running, receive, pass, search, job };
}

test.each([
  [0, "running"],
  [1, "running"],
  [2, "refused"],
])("with %i of three members lagging, a search beside a slow one is %s", (lagging, expected) => {
  const { pass, search } = nodeWith(lagging);
  search(15_000);
  pass(5000);
  const second = search(15_000);
  pass(5000);
  expect(second.is).toBe(expected);
});

test("lagging members that answer quickly serve a whole burst", () => {
  const { pass, search } = nodeWith(3);
  const burst = Array.from({ length: 30 }, () => search(1000));
  pass(20_000);
  expect(new Set(burst.map(({ is }) => is))).toEqual(new Set(["answered"]));
});

test("a strained cluster counts the queries of other nodes", () => {
  const { running, pass, search } = nodeWith(3);
  const other = { id: "other", node: "b", sources: [], submittedMs: 0, request: { sql: "" } };
  for (let second = 0; second < 6; second += 1) {
    running.receive("b", { kind: "running", queries: [other] });
    pass(1000);
  }
  const own = search(1000);
  expect(own.is).toBe("waiting");
  running.receive("b", { kind: "ended", id: "other" });
  pass(500);
  expect(own.is, "the other search may have a further query").toBe("waiting");
  pass(800);
  expect(own.is).toBe("running");
});

test("slow queries that end together do not end a strain, but quick ones do", () => {
  const { admission, pass, search } = nodeWith(3);
  for (let count = 0; count < 4; count += 1) search(10_000);
  pass(5000);
  expect(admission.isStrained).toBe(true);
  pass(6000);
  const strains = Array.from({ length: 4 }, () => {
    const { isStrained } = admission;
    search(100);
    pass(2000);
    return isStrained;
  });
  expect(strains).toEqual([true, true, true, false]);
});

test("a strain outlasts the lag of the members while this node waits for a CPU", () => {
  const { state, admission, pass, search } = nodeWith(3);
  search(10_000);
  pass(5000);
  expect(admission.isStrained).toBe(true);
  Object.assign(state, { lagging: 0, isShortOfCpu: true });
  pass(600_000);
  expect(admission.isStrained).toBe(true);
  state.isShortOfCpu = false;
  expect(admission.isStrained).toBe(false);
});

test("the nodes of a strained cluster take turns, although their messages are late", () => {
  const time = new SimulatedTime();
  const announce = (from, message) => time.schedule(400, () => nodes.map((node) => node.receive(from, message)));
  const nodes = [0, 1, 2].map((index) => nodeWith(3, { time, index, announce }));
  const searches = nodes.map(() => []);
  const running = [];
  for (let second = 0; second < 300; second += 1) {
    if (second === 60)
      for (const own of searches) own.splice(0, own.length, ...own.filter(({ is }) => is === "running"));
    for (const [index, node] of nodes.entries()) searches[index].push(node.search(5000));
    nodes[0].pass(1000);
    if (second >= 60) running.push(searches.flat().filter(({ is }) => is === "running").length);
  }
  expect(Math.max(...running)).toBe(1);
  for (const own of searches) expect(own.filter(({ is }) => is === "answered").length).toBeGreaterThanOrEqual(10);
});

test("a standing queue does not refuse a search that only waits for its turn", () => {
  const { receive, pass, search } = nodeWith(3);
  search(10_000);
  pass(5000);
  const refused = search(3000);
  for (const node of ["x", "y", "z"]) for (const kind of ["turn-began", "turn-ended"]) receive(node, { kind });
  pass(10_000);
  expect(refused.is).toBe("refused");
  search(3000);
  pass(3000);
  const next = search(3000);
  pass(3500);
  expect(next.is).toBe("running");
});

test("a node keeps its position in a ring whose round takes minutes", () => {
  const time = new SimulatedTime();
  const turns = new Turns({ clock: { nowMs: () => time.nowMs }, driver: { self: { id: "130" } } });
  const delaysMs = Array.from({ length: 30 }, (_, index) => {
    for (const kind of ["turn-began", "turn-ended"]) turns.receive(String(100 + ((index + 20) % 30)), { kind });
    time.runUntil(time.nowMs + 8000);
    return turns.delayMs;
  });
  expect(delaysMs.at(-1), "nodes 120 to 129 go first").toBe(2250);
});

test("one long query does not keep a strained cluster from answering others", () => {
  const { pass, search } = nodeWith(3);
  search(600_000);
  pass(31_000);
  expect(search(1000).is).toBe("running");
});

test("a job holds up the searches of a strained cluster only at first", () => {
  const { state, pass, search } = nodeWith(3);
  search(600_000);
  pass(31_000);
  state.jobs = [{ id: "1", user: "ada" }];
  const early = search(1000);
  pass(31_000);
  expect([early.is, search(1000).is]).toEqual(["refused", "running"]);
});

test("jobs queue only under strain, one for each user, and no longer once the members have recovered", () => {
  const { state, admission, pass, search, job } = nodeWith(3);
  state.jobs = [{ id: "1", user: "ada" }];
  expect(job("ada").is).toBe("admitted");
  search(7000);
  pass(5000);
  const [ofAda, ofBob] = [job("ada"), job("bob")];
  expect([ofAda.is, ofBob.is]).toEqual(["refused", "waiting"]);
  state.jobs = [];
  pass(4000);
  expect([ofBob.is, admission.isStrained]).toEqual(["admitted", true]);
  Object.assign(state, { lagging: 0, jobs: [{ id: "1", user: "ada" }] });
  pass(46_000);
  expect(job("ada").is).toBe("admitted");
});

test.each([
  ["gets a slot", 8000],
  ["times out", 15_000],
])("a repeated submission that %s after its job has started is not refused", (_, searchMs) => {
  const { state, pass, search, job } = nodeWith(3);
  search(searchMs);
  pass(5000);
  const repeated = job("ada", "1");
  expect(repeated.is).toBe("waiting");
  state.jobs = [{ id: "1", user: "ada" }];
  pass(5000);
  expect(repeated.is).toBe("admitted");
});

test("a node that is short of memory still runs one search at a time", () => {
  const { state, pass, search } = nodeWith(0);
  state.isShortOfMemory = true;
  const both = [search(1000), search(1000)];
  expect(both.map(({ is }) => is)).toEqual(["running", "waiting"]);
  pass(2500);
  expect(both.map(({ is }) => is)).toEqual(["answered", "answered"]);
});
