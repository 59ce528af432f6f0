import { expect, test } from "vitest";
import { Lifetime } from "../../../src/base/lifetime.js";
import { protocolWith } from "../../../src/cluster/protocol.js";
import { OwnTask } from "../../../src/node/small/own-task.js";
import { SimulatedTime } from "../../sim/simulated-time.js";

test.each([
  ["works through new files is awaited", 200_000, 200_000, [200_000, undefined]],
  ["hangs is given up after a minute", 0, 900_000, [60_000, "timed-out"]],
  ["gets stuck is given up a minute later", 100_000, 900_000, [160_000, "timed-out"]],
  ["hangs beside another source with new files is given up too", 900_000, 900_000, [540_000, "timed-out"]],
])("A listing that %s", (_, newFilesUntilMs, listedAtMs, expected) => {
  const time = new SimulatedTime();
  const ports = {
    clock: { nowMs: () => time.nowMs, setTimer: (ms, fire) => time.schedule(ms, fire) },
    driver: { protocol: protocolWith(), view: () => ({ members: [] }) },
    lists: { list: (_question, _terms, done) => time.schedule(listedAtMs, () => done({ files: [] })) },
    newFileCount: () => Math.min(time.nowMs, newFilesUntilMs),
  };
  const [lifetime, replies] = [new Lifetime(), []];
  let progressedAtMs = 0;
  const events = {
    onProgress: () => (progressedAtMs = time.nowMs),
    onReply: lifetime.endWith(({ failed }) => replies.push([time.nowMs, failed?.[0].cause])),
    onIdle: () => undefined,
  };
  const request = { action: "list", questions: [{ source: "web", glob: "**" }], omitsLate: true };
  new OwnTask(ports, request, { holder: "a", questions: [{ index: 0 }], lists: [] }, lifetime, events).run();
  time.runUntil(1_000_000);
  expect(replies).toEqual([expected]);
  expect(progressedAtMs).toBeGreaterThanOrEqual(Math.min(newFilesUntilMs, expected[0]) - 500);
});
