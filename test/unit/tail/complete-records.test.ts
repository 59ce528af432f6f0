import { expect, test } from "vitest";
import { completeBytes } from "../../../src/tail/complete-records.js";

const line = (tag: string, text: string): string => `2026-03-02T10:15:30Z stdout ${tag} ${text}\n`;
const complete = (text: string, format: string): string =>
  text.slice(0, completeBytes(Buffer.from(text), format, "more"));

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
