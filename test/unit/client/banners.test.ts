/** A startup banner causes no notes, but other lines without a header still do. */

import { expect, test } from "vitest";
import { query } from "./query-lines.js";

const BANNER = [
  " ",
  " -------------- celery@web-1 v5.4.0 (opalescent)",
  "--- ***** ----- ",
  "-- ******* ---- Linux-6.1.0-x86_64-with-glibc2.36 2026-03-02 10:15:29",
  "- *** --- * --- ",
  "- ** ---------- [config]",
  "- ** ---------- .> app:         tasks:0x7fb640d15f90",
  " -------------- [queues]",
  "                .> celery           exchange=celery(direct) key=celery",
  "",
  "[tasks]",
  "  . tasks.confirm_order",
  "",
];

const tasks = (count: number) =>
  Array.from({ length: count }, (_, index) => `[2026-03-02 10:15:30,100: INFO/MainProcess] Task ${index} received`);

test.each([
  ["at the start", [...BANNER, ...tasks(60)]],
  ["after a restart", [...BANNER, ...tasks(50), "", "worker: Warm shutdown (MainProcess)", ...BANNER, ...tasks(60)]],
  [
    "after a last task",
    [...tasks(50), "", "worker: Warm shutdown (MainProcess)", ...tasks(1), ...BANNER, ...tasks(60)],
  ],
  ["far into the file", [...tasks(300), ...BANNER, ...tasks(60)]],
])("a banner %s causes no note", async (_, lines) => {
  expect((await query(lines)).notes).toBe("");
});

test("an error among the lines of a banner keeps the notes", async () => {
  const { notes } = await query([...BANNER, "fatal error: cannot reach the broker", ...tasks(60)]);
  expect(notes).toMatch(/_time is NULL/);
});
