import { afterEach, expect, test, vi } from "vitest";
import { watchedExchange } from "../../../src/node/watched-exchange.js";
import { processClock } from "../../../src/runtime/clock.js";
import { member } from "../cluster/membership-node.js";

afterEach(() => vi.useRealTimers());

test.each([
  ["dead", member("b", "dead"), "declared-dead"],
  ["suspect", member("b", "suspect"), { files: [] }],
  ["away", { ...member("b", "dead"), away: { returnMs: 60_000 } }, { files: [] }],
])("a slow listing ends early only if its holder is dead: %s", (_state, record, expected) => {
  vi.useFakeTimers();
  const slow = { describe: (_from, _request, answer) => setTimeout(answer, 5000, { files: [] }) };
  const view = () => ({ self: member("a").id, members: [member("a"), record] });
  const done = vi.fn();
  watchedExchange(slow, { clock: processClock, view, onMissed: vi.fn(), onCalled: vi.fn() }).describe(
    member("b"),
    {},
    done,
  );
  vi.runAllTimers();
  expect(done.mock.calls).toEqual([[expected]]);
});

const LISTING = { files: [] };

test.each([
  ["waits no longer after a slow refusal", { failMs: 2500, others: ["c"] }, ["unreachable", 6500]],
  [
    "uses the relay that is found",
    { failure: "timed-out", failMs: 4000, relayMs: 10_000, others: ["c"] },
    [LISTING, 10_000],
  ],
  ["gives up without a relay", { failure: "timed-out", failMs: 4000, others: ["c"] }, ["timed-out", 13_000]],
  ["does not wait without a third member", { failure: "timed-out", failMs: 4000, others: [] }, ["timed-out", 8000]],
  ["uses the relay that is found after a refusal", { failMs: 10, relayMs: 700, others: ["c"] }, [LISTING, 770]],
  ["gives up sooner after a refusal", { failMs: 10, others: ["c"] }, ["unreachable", 4020]],
  ["does not wait for a member that has crashed", { failMs: 10, state: "suspect", others: ["c"] }, ["unreachable", 20]],
])("the second attempt at a listing %s", (_, { failure = "unreachable", failMs, relayMs, state, others }, expected) => {
  vi.useFakeTimers({ now: 0 });
  const obstacles = new Map();
  if (relayMs) setTimeout(() => obstacles.set(member("b").id, { relay: member("c") }), relayMs);
  const blocked = {
    describe: (_from, _request, answer) => (obstacles.size > 0 ? answer(LISTING) : setTimeout(answer, failMs, failure)),
  };
  const members = [member("b", state), ...["a", ...others].map((name) => member(name))];
  const view = () => ({ self: member("a").id, members, obstacles });
  const clock = { ...processClock, nowMs: () => Date.now() };
  const { describe } = watchedExchange(blocked, { clock, view, onMissed: vi.fn(), onCalled: vi.fn() });
  const outcomes = [];
  describe(member("b"), {}, () => describe(member("b"), {}, (outcome) => outcomes.push([outcome, Date.now()])));
  vi.runAllTimers();
  expect(outcomes).toEqual([expected]);
});

test("a listing ends when its holder is found blocked", () => {
  vi.useFakeTimers({ now: 0 });
  const obstacles = new Map();
  setTimeout(() => obstacles.set(member("b").id, { problem: {}, calls: "blocked" }), 900);
  const silent = { describe: (_from, _request, answer) => setTimeout(answer, 4000, "unreachable") };
  const view = () => ({ self: member("a").id, members: [member("a"), member("b")], obstacles });
  const { describe } = watchedExchange(silent, { clock: processClock, view, onMissed: vi.fn(), onCalled: vi.fn() });
  const outcomes = [];
  describe(member("b"), {}, (outcome) => outcomes.push([outcome, Date.now()]));
  vi.runAllTimers();
  expect(outcomes).toEqual([["unreachable", 1000]]);
});
