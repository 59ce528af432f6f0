import { once } from "node:events";
import { readdirSync, readlinkSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Worker } from "node:worker_threads";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { TableThread } from "../../../src/sources/catalog/table-thread.js";
import { NodeFeeds } from "../../../src/tail/node-feeds.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { eventually } from "../../support/polling.js";

const directory = realpathSync(temporaryDirectory("feeds"));
const log = join(directory, "app.log");
writeFileSync(log, "started\n");
afterAll(() => removeDirectory(directory));

const newCatalog = () => ({
  thread: new TableThread(directory),
  locationOf: () => undefined,
  scopeOf: () => ({ directory, linkTargets: [] }),
  formatFor: () => undefined,
  isShared: () => false,
});

/** Resolves once the feed has opened the log. */
async function startFeed(feeds: NodeFeeds) {
  const request = { source: "app", query: { search: "", inputs: ["app.log"], before: 0, after: 0 } };
  const batches = feeds.follow(request, "all", new AbortController().signal);
  expect((await batches.next()).value?.positions).toMatchObject([{ path: "app.log" }]);
  return batches;
}

function isLogOpen(): boolean {
  return readdirSync("/proc/self/fd").some((name) => {
    try {
      return readlinkSync(`/proc/self/fd/${name}`) === log;
    } catch {
      return false;
    }
  });
}

test("Successive feeds share one thread, which exits after a minute without any", async () => {
  const threads: Worker[] = [];
  const onThread = (thread: Worker): void => void threads.push(thread);
  process.on("worker", onThread);
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => {
    vi.useRealTimers();
    process.off("worker", onThread);
  });
  const feeds = new NodeFeeds(newCatalog(), directory);

  await (await startFeed(feeds)).return();
  vi.advanceTimersByTime(59_000);
  const longFeed = await startFeed(feeds);
  vi.advanceTimersByTime(600_000);
  await (await startFeed(feeds)).return();
  await longFeed.return();
  expect(threads).toHaveLength(1);

  vi.advanceTimersByTime(60_000);
  await Promise.all(threads.map((thread) => once(thread, "exit")));
  await (await startFeed(feeds)).return();
  expect(threads).toHaveLength(2);
  vi.advanceTimersByTime(60_000);
});

test.skipIf(process.platform !== "linux")("An idle thread holds no log open", async () => {
  const feed = await startFeed(new NodeFeeds(newCatalog(), directory));
  expect(isLogOpen()).toBe(true);
  await feed.return();
  await eventually(async () => (isLogOpen() ? { seen: "the log is open" } : { found: true, seen: "" }));
});

test("A feed of a shared directory does not use the keepers' thread", async () => {
  const catalog = { ...newCatalog(), isShared: () => true };
  const feed = await startFeed(new NodeFeeds(catalog, directory));
  expect(catalog.thread.isRunning).toBe(false);
  await feed.return();
});
