/** Whoever adds a method, a message or a setting must decide what it means for restricted nodes. */

import { EventEmitter } from "node:events";
import { afterEach, expect, test, vi } from "vitest";
import { MESSAGE_KINDS } from "../../../src/credentials/messages.js";
import { Link } from "../../../src/node/adapters/links/gateway/link.js";
import { MAX_SEGMENTS, SegmentQuota } from "../../../src/node/adapters/links/gateway/segment-quota.js";
import { uploadedFooterOf } from "../../../src/node/adapters/links/guard/segment-rules.js";
import { permitFor, RIGHTS } from "../../../src/node/security/rights.js";
import { SETTING_NAMES } from "../../../src/node/settings/node-settings.js";
import { ON_RESTRICTED_NODE } from "../../../src/node/settings/restricted-settings.js";
import { isKnownJournal } from "../../../src/planner/source-glob.js";
import { compressFrame, decompressFrame, loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { pathsIn, replaced, segmentWith, valueAt } from "../../support/clusters/link-replies.js";
import { METHODS } from "../../support/generated-requests.js";
import { memberOf } from "../planner/planned-cluster.js";

const NODE = { kind: "restricted", id: "edge", name: "edge", sources: ["app"] };

afterEach(() => vi.useRealTimers());

test("Every method has a rule, and only three admit a restricted node", () => {
  expect(METHODS.map(({ path }) => path).filter((path) => !Object.hasOwn(RIGHTS, path))).toEqual([]);
  expect([...Object.keys(RIGHTS), "/logmr.v1.Link/New"].filter((path) => permitFor(NODE, path))).toEqual(
    ["Attach", "Reply", "Segments"].map((name) => `/logmr.v1.Link/${name}`),
  );
});

test("Every handshake message has been classified", () => {
  const kinds = {
    forRestrictedNodes: ["applicant", "join-restricted", "join-pod", "recertify"],
    public: ["find-gateway", "find-provider"],
    // Add these to test/e2e/restricted/credentials.test.ts too.
    needOtherCredentials: ["member", "join", "sign-in", "id-token"],
    answers: ["enrolled", "deferred", "gateway", "provider", "welcome", "refused", "file", "certificate"],
  };
  expect(MESSAGE_KINDS.toSorted()).toEqual(Object.values(kinds).flat().sort());
});

test("Every setting has a rule", () => {
  expect(Object.keys(ON_RESTRICTED_NODE).sort()).toEqual([...SETTING_NAMES].sort());
});

test("Every value of a footer is checked, and a damaged footer is stored unread", async () => {
  await loadZstd();
  const { name, bytes } = segmentWith();
  const footer = await uploadedFooterOf(name, bytes);
  const leaves = pathsIn(footer).filter(
    (path) => typeof valueAt(footer, path) !== "object" && path.at(-1) !== "format",
  );
  expect(leaves.length).toBeGreaterThan(30);
  for (const path of leaves)
    await expect(uploadedFooterOf(name, segmentWith(() => replaced(footer, path, {})).bytes)).rejects.toThrow(
      "is invalid",
    );
  bytes[bytes.length - 30] ^= 1;
  expect(await uploadedFooterOf(name, bytes)).toBeUndefined();
});

test.each([10, 255, 256, 65_791, 65_792, 4 << 20])(
  "A frame of %d bytes cannot exceed its expected size",
  async (size) => {
    await loadZstd();
    const frame = compressFrame(Buffer.alloc(size));
    expect(decompressFrame(frame, size - 1).length).toBe(size);
    expect(() => decompressFrame(frame, size - 2)).toThrow();
  },
);

test.each([true, false])("A withdrawn call closes the link only if it stays unanswered: %s", async (isAnswered) => {
  vi.useFakeTimers();
  const link = new Link(
    Object.assign(
      new EventEmitter().on("error", () => undefined),
      { write: () => true },
    ),
  );
  const abort = new AbortController();
  const reply = link.call(Buffer.of(1), abort.signal).next();
  abort.abort();
  await reply;
  if (isAnswered) expect(link.answer(1, {})).toBe(false);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(link.lifetime.isOver).toBe(!isAnswered);
});

test("A restricted node cannot turn the directories of others into journals", () => {
  const edge = {
    ...memberOf(NODE),
    sources: [{ name: "app", isJournal: true }],
    restricted: { sources: ["app"], gateways: [] },
  };
  const beside = (own: string[]): boolean =>
    isKnownJournal("app", { self: "a", members: [memberOf({ name: "a", own }), edge] });
  expect([beside(["app"]), beside([])]).toEqual([false, true]);
});

test("A footer of many empty objects is refused", async () => {
  await loadZstd();
  const { name, bytes } = segmentWith((footer) => ({ ...footer, padding: Array(10_000).fill({}) }));
  await expect(uploadedFooterOf(name, bytes)).rejects.toThrow("too large");
});

test("Uploads end at the quota, with few listings, and resume after segments have expired", async () => {
  const [quota, now] = [new SegmentQuota(), vi.spyOn(process, "uptime").mockReturnValue(0)];
  let stored = MAX_SEGMENTS - 2_500;
  const store = { location: "web/edge", list: vi.fn(async () => Array(stored)) };
  for (; stored < MAX_SEGMENTS; stored += 1) await quota.take(store);
  await expect(quota.take(store)).rejects.toThrow("lower its --keep");
  expect(store.list).toHaveBeenCalledTimes(3);
  stored -= 1;
  now.mockReturnValue(60);
  await quota.take(store);
  await expect(quota.take(store)).rejects.toThrow("lower its --keep");
  now.mockRestore();
});
