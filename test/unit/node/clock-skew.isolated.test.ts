import { afterEach, expect, test, vi } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { ClockSkew } from "../../../src/node/clock-skew.js";
import type { PeerNetwork, PeerNetworkHandlers } from "../../../src/ports/peer-network.js";
import { processClock } from "../../../src/runtime/clock.js";

afterEach(() => vi.useRealTimers());

test("both nodes measure a stepped clock within two seconds, but otherwise exchange few messages", () => {
  vi.useFakeTimers();
  const handlers = new Map<string, PeerNetworkHandlers>();
  const ignore = (): void => undefined;
  let [messages, stepMs] = [0, 0];
  const start = (name: string, offsetMs: () => number): ClockSkew => {
    const self = nodeId(name);
    const network: PeerNetwork = {
      ...{ self, dial: ignore, hangUp: ignore, publish: ignore },
      start: (given) => handlers.set(self, given),
      send: (to, bytes) => {
        messages += 1;
        handlers.get(to)?.onMessage(self, bytes);
      },
    };
    const clock = { nowMs: () => Date.now(), wallMs: () => Date.now() + offsetMs(), setTimer: processClock.setTimer };
    const skew = new ClockSkew(network, clock);
    skew.network.start({
      onConnected: ignore,
      onDisconnected: ignore,
      onDialFailed: ignore,
      onMessage: ignore,
      onGossip: ignore,
    });
    skew.start();
    return skew;
  };
  const nodes = [start("a", () => 0), start("b", () => stepMs)];
  handlers.get("a")?.onConnected(nodeId("b"));
  handlers.get("b")?.onConnected(nodeId("a"));
  vi.advanceTimersByTime(20_000);
  expect(messages).toBe(4);
  stepMs = 600_000;
  vi.advanceTimersByTime(2_000);
  expect(nodes.map(({ maxOffsetMs }) => maxOffsetMs)).toEqual([600_000, 600_000]);
});
