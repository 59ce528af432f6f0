import { once } from "node:events";
import { expect, onTestFinished, test, vi } from "vitest";
import { ClusterTail } from "../../../src/tail/cluster-tail.js";
import { Cursors } from "../../../src/tail/cursors.js";
import { member } from "../cluster/membership-node.js";

vi.mock("node:timers/promises", () => ({
  setTimeout: (delayMs: number) => new Promise((resolve) => setTimeout(resolve, delayMs)),
}));

test.each([
  [3, 5_000],
  [20, 50_000],
])("If %i live nodes are silent, a tail starts without them after %i ms", async (length, timeoutMs) => {
  vi.useFakeTimers();
  const stop = new AbortController();
  onTestFinished(() => {
    stop.abort();
    vi.useRealTimers();
  });
  const sources = [{ name: "web", shared: false }];
  const members = Array.from({ length }, (_, index) => ({
    ...member(`n${index}`),
    sources,
  }));
  const ports = {
    view: () => ({ self: members[0].id, members }),
    allowsSource: () => true,
    send: vi.fn(async () => undefined),
    async *follow(_holder, _request, signal) {
      yield await once(signal, "abort");
    },
  };
  void new ClusterTail({ query: { inputs: [] }, cursors: new Cursors() }, ports).run(stop.signal);
  await vi.advanceTimersByTimeAsync(timeoutMs - 300);
  expect(ports.send).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(300);
  expect(ports.send.mock.calls.map(([{ part }]) => part.value.feeds.length)).toEqual([length]);
});
