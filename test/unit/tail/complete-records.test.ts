import { expect, test } from "vitest";
import { FinalRecords, searchableBytes } from "../../../src/tail/complete-records.js";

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

test.each([
  ["", (line: string) => line],
  ["cri:", (line: string) => `2026-03-02T10:00:00Z ${line.startsWith("{") ? "stdout" : "stderr"} F ${line}`],
])("a crash among %sjson records is searched only once it is complete", (wrapper, wrap) => {
  const format = `${wrapper}json:[["msg","string"]]`;
  const textOf = (lines: readonly string[]): Buffer => Buffer.from(lines.map((line) => `${wrap(line)}\n`).join(""));
  const usual = ['{"msg":"a"}', '{"msg":"b"}'];
  const crash = ["panic: no cart", "", "goroutine 1 [running]:", "main.main()", "\t/app/main.go:3"];
  for (let count = 1; count <= crash.length; count += 1) {
    const text = textOf([...usual, ...crash.slice(0, count)]);
    expect(searchableBytes(text, format, "more")).toBe(textOf(usual).length);
    expect(searchableBytes(text, format, "idle")).toBe(text.length);
  }
});
