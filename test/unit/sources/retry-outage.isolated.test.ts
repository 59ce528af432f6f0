import { expect, test, vi } from "vitest";
import { FetchError } from "../../../src/sources/objects/fetch-error.js";
import { withRetries } from "../../../src/sources/objects/retries.js";

vi.mock("node:timers/promises", () => ({ setTimeout: async () => undefined }));

const failing = (url: string, status?: number) =>
  withRetries(url, () => Promise.reject(new FetchError("transient", "failed", status)));

test("an unreachable server gets two attempts per request until one succeeds", async () => {
  await expect(failing("http://down/a")).rejects.toThrow("of 8 attempts");
  await expect(failing("http://down/b")).rejects.toThrow("of 2 attempts");
  await expect(failing("http://down/b", 500)).rejects.toThrow("of 8 attempts");
  await expect(failing("http://other/b")).rejects.toThrow("of 8 attempts");
  await withRetries("http://down/c", async () => undefined);
  await expect(failing("http://down/b")).rejects.toThrow("of 8 attempts");
});
