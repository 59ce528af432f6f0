import { expect, test } from "vitest";
import { FinalRecords } from "../../../src/tail/complete-records.js";

const line = (tag: string, text: string): string => `2026-03-02T10:15:30Z stdout ${tag} ${text}\n`;
/** The text is the end of a log of `size` bytes. */
function complete(text: string, format: string, size = 2 ** 20): string {
  const unread = { bytes: Buffer.from(text), offset: size - text.length, size, format, outlook: "more" } as const;
  return text.slice(0, new FinalRecords().countIn(unread, 0));
}

test("The last line of a pod is complete at once, if nothing can continue it", () => {
  const lines = line("F", "one") + line("F", "two");
  expect(complete(`${lines}2026-03-02T10:15:31Z std`, "cri:combined")).toBe(lines);
});

test("The last line of a pod waits if it is a part, or if its format has multiline records", () => {
  const first = line("F", "one");
  expect(complete(first + line("P", "tw"), "cri:combined")).toBe(first);
  const entry = line("F", "INFO:root:started");
  expect(complete(entry + line("F", "ERROR:root:failed"), "cri:python-basic")).toBe(entry);
});

test("The last line of a short log waits, because a stack trace may still change its format", () => {
  const first = line("F", "ready");
  expect(complete(first + line("F", "java.lang.IllegalStateException: failed"), "cri:combined", 1_000)).toBe(first);
});
