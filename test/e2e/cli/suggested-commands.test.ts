/** The command that `logmr why` suggests is pasted into a shell, and must find the records. */

import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { CLIENT_FILE, Processes, runClient } from "../../support/node-process.js";

const processes = new Processes();
afterAll(() => processes.close());

test.each([
  ["a zero-width space in a value", "tenant", "ac\u200bme", "a.log", "C.UTF-8"],
  ["a no-break space and a quote", "tenant", "o'neil\u00a0& co\\", "b.log", "C.UTF-8"],
  ["a bidirectional mark in a path", "path", "/pay\u202e/", "c.log", "C.UTF-8"],
  ["invisible characters in a key and a file name", "ten\u2060ant", "acme", "d\t\u200b.log", "C.UTF-8"],
  ["an ASCII terminal", "tenant", "Müller", "é.log", "C"],
])("The suggested search finds the errors despite %s", async (_, key, value, name, locale) => {
  const path = join(processes.directory, name);
  const lines = Array.from({ length: 7200 }, (_, second) => {
    const isError = second >= 6000 && second % 2 === 0;
    const time = new Date(Date.UTC(2026, 2, 10, 12, 0, second)).toISOString();
    const field = isError ? value + (key === "path" ? second : "") : `other${second % 3}`;
    return `${JSON.stringify({ time, level: isError ? "error" : "info", msg: "done", [key]: field })}\n`;
  });
  writeFileSync(path, lines.join(""));
  const { stdout } = await runClient(["why", path], { LC_ALL: locale });
  const [, command = ""] = /^Next: (logmr [ -~]*)$/m.exec(stdout) ?? [];
  const script = `logmr() { "$NODE" "$CLIENT" "$@"; }; ${command} --quiet`;
  const env = { ...process.env, NODE: process.execPath, CLIENT: CLIENT_FILE };
  const found = execFileSync("bash", ["-c", script], { env, encoding: "utf8" });
  expect(found, stdout).toBe(
    lines
      .slice(6000, 6060)
      .filter((line) => line.includes('"error"'))
      .join(""),
  );
});
