/** What the commands print on stderr for whole directories of logs. */

import { cpSync, mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Processes, runClient } from "../../support/node-process.js";

const processes = new Processes();
afterAll(() => processes.close());

const END = new Date("2026-03-02T10:59:30Z");

/** Writes 60 records per file. Each function receives a time of day. */
function directoryOf(name: string, logs: Readonly<Record<string, (clock: string, index: number) => string>>): string {
  const directory = join(processes.directory, name);
  mkdirSync(directory);
  for (const [file, lineOf] of Object.entries(logs)) {
    const lines = Array.from({ length: 60 }, (_, index) => lineOf(`10:${String(index).padStart(2, "0")}:30`, index));
    writeFileSync(join(directory, file), `${lines.join("\n")}\n`);
    utimesSync(join(directory, file), END, END);
  }
  return directory;
}

const syslog = (host: string) => (clock: string) =>
  `Mar  2 ${clock} ${host} sshd[7]: error: no key\nMar  2 ${clock} ${host} sshd[7]: Connection closed`;
const postgres = (clock: string): string =>
  ["ERROR:  duplicate key", "DETAIL:  Key (id)=(7) exists.", "STATEMENT:  INSERT INTO carts VALUES (7)"]
    .map((text) => `2026-03-02 ${clock}.123 UTC [7] ${text}`)
    .join("\n");

const ordinary = directoryOf("ordinary", {
  syslog: syslog("new"),
  "syslog.1": syslog("old"),
  "postgresql.log": postgres,
  "api.json": (clock) => JSON.stringify({ level: 30, time: `2026-03-02T${clock}Z`, msg: "ok" }),
  "pino.json": (clock) => JSON.stringify({ level: 30, time: Date.parse(`2026-03-02T${clock}Z`), msg: "up" }),
  "billing.log": (clock) => `2026-03-02 ${clock},123 [main] INFO  shop.Billing - charged`,
});

const odd = directoryOf("odd", {
  syslog: (clock) => `Jan  2 ${clock} box cron[1]: done`,
  README: () => "This directory has logs",
  "term.log": () => "Unpacking a package",
  "clock.log": (clock) => `${clock} INFO up`,
  "dates.log": (clock) => `21-02-03 ${clock} INFO up`,
  "zone.log": (clock) => `2026-03-02 ${clock} CST INFO up`,
  "levels.log": (clock) => `2026-03-02 ${clock} | TRACE | WARN | slow`,
  "dpkg.log": (clock) => `2026-03-02 ${clock} status installed`,
  "times.json": (clock) => JSON.stringify({ opened: `2026-03-02T${clock}Z`, seen: `2026-03-01T${clock}Z` }),
  "cut.log": (clock) => `time=2026-03-02T${clock}Z level=info msg=cart is gone`,
  "local.log": (clock) => `2026-03-02 ${clock} ICT ERROR no cart`,
  "postgresql.log": postgres,
});

async function notesOf(...args: readonly string[]): Promise<readonly string[]> {
  const { stderr } = await runClient(args);
  return stderr.split("\n").filter((line) => line !== "");
}

test.each([
  ["report", 5],
  ["why", 2],
  ["patterns", 5],
])("%s prints no note for ordinary logs, and %d lines for odd ones", async (command, lines) => {
  expect(await notesOf(command, ordinary)).toEqual([]);
  const notes = await notesOf(command, odd);
  expect(notes).toHaveLength(lines);
  expect(notes.join("\n").length).toBeLessThanOrEqual(1000);
  expect(notes[0]).toMatch(/^logmr: _time is NULL/);
  expect(notes.at(-1)).toMatch(/^logmr: \d+ more notes; --verbose prints all\.$/);
});

test("--verbose and --stats have every note, and detect has every guess", async () => {
  const query = ["query", "SELECT count(_time), count(_level), count(_message)", odd];
  const [stats = "", ...others] = await notesOf(...query, "--stats", "--quiet");
  const notes: readonly { code: string; text: string }[] = JSON.parse(stats).notes;
  expect(others).toEqual([]);
  expect(notes).toContainEqual({ code: "detail-rows", text: expect.any(String), files: [join(odd, "postgresql.log")] });
  expect(await notesOf(...query, "--verbose")).toEqual(notes.map(({ text }) => `logmr: ${text}`));
  const detected = await notesOf("detect", odd);
  expect(detected.length).toBeGreaterThan(5);
  expect(detected.join("\n")).toMatch(/no known format/);
  expect(detected.join("\n")).not.toMatch(/more notes|normal for the format/);
});

test("a copy that is hours newer than its lines stays in UTC, with one note", async () => {
  const [original, copy] = [join(processes.directory, "original"), join(processes.directory, "copy")];
  const nowMs = Date.now();
  const lineAt = (hoursAgo: number): string =>
    `${new Date(nowMs - hoursAgo * 3_600_000).toISOString().slice(0, 19).replace("T", " ")} INFO up\n`;
  writeFileSync(original, lineAt(6) + lineAt(5));
  cpSync(original, copy);
  expect(await notesOf("query", "SELECT count(*) WHERE _time < now()", copy)).toEqual([
    expect.stringContaining("were read as UTC"),
  ]);
});
