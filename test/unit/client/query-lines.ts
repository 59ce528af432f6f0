/** Queries a few lines as a log file, and has a line of each of several formats. */

import { utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { noteTexts } from "../../../src/job/note.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

export const CANONICAL = "SELECT strftime(_time, '%Y-%m-%d %H:%M'), _level, _message";

export async function query(lines: readonly string[], sql = CANONICAL, format?: string) {
  const directory = temporaryDirectory("mixed");
  onTestFinished(() => removeDirectory(directory));
  const path = join(directory, "test.log");
  writeFileSync(path, `${lines.join("\n")}\n`);
  utimesSync(path, new Date("2026-06-01"), new Date("2026-06-01"));
  const { table, notes } = await runLocalQuery({ sql, files: [path], threads: 1, ...(format && { format }) });
  const rows = table.rows.map((row) => row.map(String).join("|"));
  return { rows, notes: noteTexts(notes).join("\n"), unparsed: table.counters.unparsed };
}

export const POSTGRES = "2026-03-02 10:15:30.123 UTC [7] LOG:  ready";
export const PINO = '{"level":50,"time":1772446590125,"msg":"cart is gone"}';
export const KLOG = "W0302 10:17:30.123456       7 main.go:17] no config";
export const ACCESS = '192.0.2.7 - - [02/Mar/2026:10:18:30 +0000] "GET /a HTTP/1.1" 502 80 "-" "curl/8.5.0"';
