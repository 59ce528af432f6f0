import { describe, expect, test } from "vitest";
import { backfillRule } from "../../../src/job/alert-backfill.js";
import type { RuleSet } from "../../../src/job/alert-rule.js";
import {
  type AlertEvent,
  advanceRule,
  alertKeyOf,
  MAX_ALERTS_PER_RULE,
  type Observation,
  openEvents,
  type RuleStatus,
} from "../../../src/job/alert-status.js";

type Outcome = Omit<Observation, "tickMs">;

const BREACH = { labels: {}, value: 30 };
/** `.` is ok, `#` a breach, `?` unknown, and `!` a breach despite missing logs. `_` is ok with a gap from tick 0 on, and `-` from tick 2 on. */
const OUTCOMES: Readonly<Record<string, Outcome>> = {
  ".": { value: 1, breaches: [] },
  _: { value: 1, breaches: [], gapFromMs: 0 },
  "-": { value: 1, breaches: [], gapFromMs: 2000 },
  "#": { value: 30, breaches: [BREACH] },
  "?": { value: 1, breaches: [], unknown: "no logs from web-3" },
  "!": { value: 30, breaches: [BREACH], unknown: "no logs from web-3" },
};

/** Describes events by episode, state and tick. */
function sentOf(events: readonly AlertEvent[]): readonly string[] {
  const ids = [...new Set(events.map(({ alert }) => alert.id))];
  return events.map(({ state, tickMs, alert }) => `${"ABC"[ids.indexOf(alert.id)]} ${state} ${tickMs / 1000}`);
}

function replay(outcomes: readonly Outcome[], forTicks = 0) {
  const rule: Pick<RuleSet["rules"][number], "name" | "everyMs" | "forMs"> = {
    name: "errors",
    everyMs: 1000,
    forMs: forTicks * 1000,
  };
  const statuses: RuleStatus[] = [];
  const events = outcomes.flatMap((outcome, tick) => {
    const step = advanceRule(rule, statuses.at(-1), { ...outcome, tickMs: tick * 1000 });
    statuses.push(step.status);
    return step.events;
  });
  return { statuses, events, sent: sentOf(events), states: statuses.map(({ state }) => state[0]).join("") };
}

const outcomesOf = (text: string): readonly Outcome[] => [...text].flatMap((symbol) => OUTCOMES[symbol] ?? []);
const rows = (...paths: readonly string[]): Outcome => ({
  value: paths.length,
  breaches: paths.map((path) => ({ labels: { path }, value: 1 })),
});

describe("advanceRule", () => {
  test.each([
    [".##.#", 0, "offof", ["A firing 1", "A resolved 3", "B firing 4"]],
    [".##.###.", 2, "oppoppfo", ["A firing 6", "A resolved 7"]],
    ["#___.", 0, "ffffo", ["A firing 0", "A resolved 4"]],
    ["#__-", 0, "fffo", ["A firing 0", "A resolved 3"]],
    ["#_#_-.", 0, "fffffo", ["A firing 0", "A resolved 5"]],
    ["._#__#", 2, "oopppf", ["A firing 5"]],
    [".?.", 0, "ouo", []],
    [".???.", 0, "ouuuo", ["A unknown 2", "A resolved 4"]],
    [".???.", 3, "ouuuo", []],
    ["#??#.", 0, "fuufo", ["A firing 0", "A unknown 2", "A firing 3", "A resolved 4"]],
    ["#??#??#", 0, "fuufuuf", ["A firing 0", "A unknown 2", "A firing 3", "A unknown 5", "A firing 6"]],
    ["???###", 2, "uuuppf", ["A unknown 2", "A resolved 3", "B firing 5"]],
    ["??!?.", 0, "uufuo", ["A unknown 1", "A firing 2", "A resolved 4"]],
    ["#?#", 2, "puf", ["A firing 2"]],
    ["!!!", 2, "uuf", ["A firing 2"]],
  ])("%s with for = %d ticks passes through %s", (observed, forTicks, states, sent) => {
    expect(replay(outcomesOf(observed), forTicks)).toMatchObject({ states, sent });
  });

  test("each row is an alert of its own, and missing logs resolve none", () => {
    const { sent, statuses } = replay([rows("/a"), rows("/a", "/b"), ...outcomesOf("?"), rows("/b"), rows()]);
    expect(sent).toEqual(["A firing 0", "B firing 1", "A resolved 3", "B resolved 4"]);
    expect(statuses.map((status) => openEvents(status).length)).toEqual([1, 2, 2, 1, 0]);
  });

  test("at the limit, the alerts that are firing keep their place, and one more counts the rest", () => {
    const paths = Array.from({ length: 2 * MAX_ALERTS_PER_RULE }, (_, index) => `/${index}`);
    const { events } = replay([rows(...paths), rows(...paths.toReversed())]);
    expect(events).toHaveLength(MAX_ALERTS_PER_RULE + 1);
    expect(events.at(-1)?.alert).toMatchObject({ labels: { overflow: "true" }, value: MAX_ALERTS_PER_RULE });
    expect(events.every(({ state, tickMs }) => state === "firing" && tickMs === 0)).toBe(true);
  });
});

describe("backfillRule", () => {
  // The live ticks, the same ticks with all logs and one more, and `for`. A space is a tick that cannot be evaluated.
  test.each([
    [".?", ".#.", 0, "ok", ["A firing 1", "A resolved 2"]],
    [".?", "...", 0, "ok", []],
    [".???", ".....", 0, "ok", ["A unknown 2", "A resolved 4"]],
    [".???", "..#..", 0, "ok", ["A unknown 2", "A resolved 4", "B firing 2", "B resolved 3"]],
    [".???", "...##", 0, "firing", ["A unknown 2", "A firing 3"]],
    ["#??", "####", 0, "firing", ["A firing 0", "A unknown 2", "A firing 3"]],
    ["#??", "#.##", 0, "firing", ["A firing 0", "A unknown 2", "A resolved 1", "B firing 2"]],
    [".??!", ".#.##", 0, "firing", ["A unknown 2", "A firing 3", "B firing 1", "B resolved 2", "A firing 4"]],
    [".!?", ".##.", 0, "ok", ["A firing 1", "A resolved 3"]],
    ["#?", "#.#", 2, "pending", []],
    ["#?", "###", 2, "firing", ["A firing 2"]],
    [".?", ". .", 0, "ok", ["A unknown 2", "A resolved 2"]],
  ])("%s that turns out to be %s, with for = %d ticks, ends %s", (live, actual, forTicks, state, expected) => {
    const { statuses, events } = replay(outcomesOf(live), forTicks);
    const fromMs = live.search(/[?!]/) * 1000;
    const earlier = [...actual]
      .flatMap((symbol, tick) => outcomesOf(symbol).map((outcome) => ({ ...outcome, tickMs: tick * 1000 })))
      .filter(({ tickMs }) => tickMs >= fromMs);
    const latest = earlier.pop() as Observation;
    const rule = { name: "errors", everyMs: 1000, forMs: forTicks * 1000 };
    const backfill = backfillRule(rule, statuses.at(-1), { fromMs, earlier, latest });
    expect([backfill.status.state, sentOf([...events, ...backfill.events])]).toEqual([state, expected]);
  });
});

test.each([
  ["#...", ["A firing 0", "A resolved 3"]],
  ["#..#...", ["A firing 0", "A resolved 6"]],
  ["#...#", ["A firing 0", "A resolved 3", "B firing 4"]],
])("with keep_firing_for of two ticks, %s sends %j", (ticks, expected) => {
  let status: RuleStatus | undefined;
  const events = [...ticks].flatMap((tick, index) => {
    const observation = { ...(OUTCOMES[tick] as Outcome), tickMs: index * 1000 };
    const next = advanceRule({ name: "a", everyMs: 1000, forMs: 0, keepFiringMs: 2000 }, status, observation);
    status = next.status;
    return next.events;
  });
  expect(sentOf(events)).toEqual(expected);
});

describe("a firing group that its rule's query has lost", () => {
  const labels = { host: "web-2" };
  const silent = (expiresMs: number): Outcome => ({
    value: 1,
    breaches: [{ labels, value: 0, expiresMs }],
    healthyKeys: [],
  });
  const lost: Outcome = { value: 0, breaches: [], healthyKeys: [] };

  test("fires until it expires, counted from its first silent tick", () => {
    const { sent, events } = replay([silent(4000), silent(5000), lost, lost, lost, lost]);
    expect(sent).toEqual(["A firing 0", "A resolved 4"]);
    expect(events.at(-1)?.alert.isExpired).toBe(true);
  });

  test("resolves as soon as it has records again", () => {
    const { sent, events } = replay([silent(9000), lost, { ...lost, healthyKeys: [alertKeyOf({ labels })] }]);
    expect(sent).toEqual(["A firing 0", "A resolved 2"]);
    expect(events.at(-1)?.alert.isExpired).toBeUndefined();
  });

  test("makes room for a new breach", () => {
    const breachOf = (host: number) => ({ labels: { host: String(host) }, value: 0, expiresMs: 9000 + host });
    const all = { ...lost, breaches: Array.from({ length: MAX_ALERTS_PER_RULE }, (_, host) => breachOf(host)) };
    const { events } = replay([all, { ...lost, breaches: [breachOf(MAX_ALERTS_PER_RULE)] }]);
    const later = events.slice(MAX_ALERTS_PER_RULE).map(({ state, alert }) => `${state} ${alert.labels.host}`);
    expect(later).toEqual(["resolved 0", `firing ${MAX_ALERTS_PER_RULE}`]);
  });

  test("is forgotten if it has not fired", () => {
    expect(replay([silent(9000), lost], 5).states).toBe("po");
  });
});
