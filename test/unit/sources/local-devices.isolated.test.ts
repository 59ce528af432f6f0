import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { afterEach, expect, test, vi } from "vitest";
import { directoryState, isLocalDevice } from "../../../src/sources/files/directory-state.js";

const [EXT4, NFS] = [0xef53, 0x6969];
const mounted = vi.hoisted(() => ({ type: 0 }));
vi.mock("node:fs", async (original) => ({ ...(await original<typeof fs>()), statfsSync: () => mounted }));
afterEach(() => vi.restoreAllMocks());

test.runIf(process.platform === "linux")("A device is not local once another file system has its number", () => {
  const { dev } = fs.statSync(tmpdir());
  const isLocalAt = (nowMs: number, type: number): boolean => {
    vi.spyOn(performance, "now").mockReturnValue(nowMs);
    mounted.type = type;
    return directoryState(tmpdir()).isLocal && isLocalDevice(dev);
  };
  expect([isLocalAt(0, EXT4), isLocalAt(2_000, NFS), isLocalAt(4_000, EXT4)]).toEqual([true, false, true]);
  vi.spyOn(performance, "now").mockReturnValue(10 * 60_000);
  expect(isLocalDevice(dev)).toBe(false);
});
