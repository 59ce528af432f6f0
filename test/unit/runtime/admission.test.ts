/** The admission rule in simulated time, in front of one processor that all admitted work shares. */

import { expect, test } from "vitest";
import { Admission } from "../../../src/runtime/admission/admission.js";
import { SimulatedTime } from "../../sim/simulated-time.js";
import { RandomStream } from "../../support/random-stream.js";

const LIMITS = { slots: 2, maxWaiting: 256, maxWaitMs: 20_000 };
const WORK_MS = 500;

class Server {
  readonly time = new SimulatedTime();
  readonly requests = [];
  running = 0;
  mostRunning = 0;
  #idleAtMs = 0;
  readonly #admission;

  constructor(limits = LIMITS, hasRoom?) {
    const { time } = this;
    const clock = { nowMs: () => time.nowMs, setTimer: (ms, run) => time.schedule(ms, run) };
    this.#admission = new Admission(clock, limits, { hasRoom });
  }

  send(
    atMs,
    {
      priority = "new",
      user = "",
      workMs = WORK_MS,
      leavesAfterMs = undefined,
      isInSurge = false,
      onEnd = () => {},
    } = {},
  ) {
    const { time } = this;
    const request = { atMs, priority, user, outcome: "waiting", tookMs: undefined };
    this.requests.push(request);
    time.schedule(atMs - time.nowMs, () => {
      let leave = () => {};
      const end = (outcome) => {
        if (request.outcome === "running") this.running -= 1;
        else if (request.outcome !== "waiting") return;
        Object.assign(request, { outcome, tookMs: time.nowMs - atMs });
        leave();
        onEnd();
      };
      const onAdmitted = () => {
        expect(request.outcome).toBe("waiting");
        request.outcome = "running";
        this.running += 1;
        this.mostRunning = Math.max(this.mostRunning, this.running);
        this.#idleAtMs = Math.max(this.#idleAtMs, time.nowMs) + workMs;
        time.schedule(this.#idleAtMs - time.nowMs, () => end("answered"));
      };
      const onRefused = () => {
        expect(request.outcome).toBe("waiting");
        end("refused");
      };
      if (leavesAfterMs !== undefined) time.schedule(leavesAfterMs, () => end("left"));
      this.#admission.enter({ priority, user, burstMs: 3000, isInSurge, onAdmitted, onRefused }, (cancel) => {
        leave = cancel;
      });
    });
    return request;
  }

  /** Sends requests at `load` times the capacity. */
  flood(fromMs, untilMs, load, terms = {}) {
    const requests = [];
    for (let atMs = fromMs; atMs < untilMs; atMs += WORK_MS / load) requests.push(this.send(atMs, terms));
    return requests;
  }
}

const withOutcome = (requests, wanted) => requests.filter(({ outcome }) => outcome === wanted);
const longestMs = (requests) => Math.max(...requests.map(({ tookMs }) => tookMs));

test("A burst is answered in order, even if a few more requests arrive while it drains", () => {
  const server = new Server();
  const burst = Array.from({ length: 30 }, (_, n) => server.send(n * 80));
  server.flood(4000, 12_000, 0.4);
  server.time.runUntil(60_000);
  expect(withOutcome(server.requests, "answered")).toEqual(server.requests);
  const endsMs = burst.map(({ atMs, tookMs }) => atMs + tookMs);
  expect(endsMs).toEqual(endsMs.toSorted((left, right) => left - right));
});

test("Clients that each wait for their answer are not refused", () => {
  const server = new Server();
  const client = (atMs) => atMs < 60_000 && server.send(atMs, { onEnd: () => client(server.time.nowMs + 20) });
  for (let n = 0; n < 16; n += 1) client(n * 100);
  server.time.runUntil(90_000);
  expect(withOutcome(server.requests, "answered")).toEqual(server.requests);
});

test("A surge is refused early although the slots of a server before the queue limit it", () => {
  const server = new Server();
  const client = (atMs) =>
    atMs < 60_000 && server.send(atMs, { isInSurge: true, onEnd: () => client(server.time.nowMs + 20) });
  for (let n = 0; n < 16; n += 1) client(n * 100);
  server.time.runUntil(90_000);
  expect(withOutcome(server.requests, "answered").length).toBeGreaterThanOrEqual(60_000 / WORK_MS);
  expect(longestMs(server.requests)).toBeLessThan(3500);
});

test("A burst is answered after a reported surge during which nothing was refused", () => {
  const server = new Server();
  for (let n = 0; n < 5; n += 1) server.send(0, { isInSurge: true });
  for (let n = 0; n < 30; n += 1) server.send(10_000);
  server.time.runUntil(60_000);
  expect(withOutcome(server.requests, "refused")).toEqual([]);
});

test.each([1.2, 1.5, 2, 4, 10, 50])(
  "At %d times the capacity, all of it is used, and the rest is refused early",
  (load) => {
    const server = new Server();
    const surge = server.flood(0, 80_000, load);
    const after = server.flood(80_000, 110_000, 0.5).filter(({ atMs }) => atMs >= 84_000);
    const burst = Array.from({ length: 30 }, () => server.send(120_000));
    server.time.runUntil(150_000);
    const [answered, refused] = [withOutcome(surge, "answered"), withOutcome(surge, "refused")];
    expect(answered.length + refused.length).toBe(surge.length);
    expect(answered.length).toBeGreaterThanOrEqual(80_000 / WORK_MS);
    expect(longestMs(refused)).toBeLessThan(5000);
    expect(longestMs(answered)).toBeLessThan(6000);
    expect(after.map(({ outcome, tookMs }) => [outcome, tookMs])).toEqual(after.map(() => ["answered", WORK_MS]));
    expect(withOutcome(burst, "answered")).toEqual(burst);
  },
);

test("A flood starves no other user, follow-up or rule", () => {
  const server = new Server();
  server.flood(0, 60_000, 8, { user: "script" });
  const others = [
    ...server.flood(5000, 60_000, 0.15, { user: "ada" }),
    ...server.flood(5100, 60_000, 0.15, { user: "bob" }),
    ...server.flood(5200, 60_000, 0.15, { user: "script", priority: "follow-up" }),
    ...server.flood(5300, 60_000, 0.15, { priority: "rule" }),
  ];
  server.time.runUntil(90_000);
  expect(withOutcome(others, "answered")).toEqual(others);
  expect(longestMs(others)).toBeLessThanOrEqual(6 * WORK_MS);
});

test("A user at the limit of slots leaves the rest to others", () => {
  const server = new Server({ ...LIMITS, slots: 3, slotsPerUser: 2 });
  const own = Array.from({ length: 3 }, () => server.send(0, { user: "ada", workMs: 10_000 }));
  const other = server.send(1000, { user: "bob" });
  server.time.runUntil(1001);
  expect([...own, other].map(({ outcome }) => outcome)).toEqual(["running", "running", "waiting", "running"]);
});

test("Without room, the users beside a flood still get one slot", () => {
  const server = new Server(LIMITS, () => false);
  const flood = server.flood(0, 10_000, 4, { user: "script" });
  const others = ["ada", "bob"].map((user) => server.send(5000, { user, workMs: 3000 }));
  server.time.runUntil(8000);
  expect(others.map(({ outcome }) => outcome)).toEqual(["waiting", "running"]);
  server.time.runUntil(40_000);
  expect([withOutcome(others, "answered"), withOutcome(flood, "refused")]).toEqual([others, flood]);
});

test("New work waits for room, and a follow-up does not", () => {
  let hasRoom = false;
  const server = new Server(LIMITS, () => hasRoom);
  const requests = [server.send(0), server.send(0, { priority: "follow-up" })];
  server.time.runUntil(5000);
  expect(requests.map(({ outcome }) => outcome)).toEqual(["waiting", "answered"]);
  hasRoom = true;
  server.time.runUntil(6000);
  expect(requests[0].outcome).toBe("answered");
});

test.each(Array.from({ length: 30 }, (_, seed) => seed))(
  "Random history %i keeps the limits, and every request ends",
  (seed) => {
    const random = new RandomStream(seed, "admission");
    const limits = { slots: random.integer(1, 5), maxWaiting: 200, maxWaitMs: 20_000 };
    const server = new Server(limits);
    for (let [n, atMs] = [0, 0]; n < 300; n += 1) {
      atMs += random.chance(0.03) ? random.between(0, 15_000) : random.between(0, 300);
      server.send(atMs, {
        priority: random.pick(["new", "new", "new", "follow-up", "rule"]),
        user: random.pick(["ada", "ada", "ada", "bob", "eve"]),
        workMs: random.between(0, 1000),
        leavesAfterMs: random.chance(0.2) ? random.between(0, 5000) : undefined,
      });
    }
    server.time.runUntil(1_000_000);
    const refused = withOutcome(server.requests, "refused");
    expect(server.mostRunning).toBe(limits.slots);
    expect(server.requests.filter(({ tookMs }) => tookMs === undefined)).toEqual([]);
    expect(refused.filter(({ priority, tookMs }) => priority !== "new" || tookMs < 1999 || tookMs > 20_251)).toEqual(
      [],
    );
  },
);
