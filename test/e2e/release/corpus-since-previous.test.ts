/**
 * Reads the format corpus with this build and with the previous release. `corpus-changes.txt` lists each value that has changed
 * and each note that is gone. A line belongs there only if the previous answer was wrong. `vitest --update` writes the file.
 */

import { copyFileSync, existsSync, readdirSync, readFileSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { runClient } from "../../support/node-process.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const CORPUS = join(packageRoot(), "test/unit/engine/formats/corpus");
const SQL = "SELECT _offset AS _at, _time, _level, _message, _client, _user, * FROM records()";

const directory = temporaryDirectory("corpus");
afterAll(() => removeDirectory(directory));

async function read(flags: readonly string[], program?: string) {
  const { stdout, stderr } = await runClient(["query", SQL, ...flags, "--output", "ndjson", "--stats"], {}, program);
  const rows = stdout.split("\n").flatMap((line) => (line === "" ? [] : JSON.parse(line)));
  const { notes = [] } = JSON.parse(stderr.trimEnd().split("\n").at(-1) ?? "");
  return { rows: new Map(rows.map((row) => [row._at, row])), notes: notes.map(({ code }) => code) };
}

async function changesOf(name: string): Promise<readonly string[]> {
  const [path, optionsPath] = [join(directory, `${name}.log`), join(CORPUS, name, "options.json")];
  const { modified = "2026-06-01T00:00:00Z", format } = existsSync(optionsPath)
    ? JSON.parse(readFileSync(optionsPath, "utf8"))
    : {};
  copyFileSync(join(CORPUS, name, "input.log"), path);
  utimesSync(path, new Date(modified), new Date(modified));
  const flags = [path, ...(format === undefined ? [] : ["--format", format])];
  const [before, now] = await Promise.all([read(flags, join(RELEASED, "dist/bin/logmr.js")), read(flags)]);
  expect(before.rows.size, name).toBeGreaterThan(0);
  const values = [...before.rows].flatMap(([offset, row]) => {
    const current = now.rows.get(offset);
    if (current === undefined) return `no record starts at byte ${offset}`;
    return Object.keys(row).flatMap((key) => {
      const [old, value] = [JSON.stringify(row[key]), JSON.stringify(current[key] ?? null)];
      return old === "null" || old === value ? [] : `byte ${offset}, ${key}: ${old} is now ${value}`;
    });
  });
  const notes = before.notes.filter((code) => !now.notes.includes(code)).map((code) => `the note ${code} is gone`);
  return [...values, ...notes].map((change) => `${name}: ${change}\n`);
}

test.skipIf(RELEASED === undefined)(
  "Only reviewed values and notes differ from the previous release (needs LOGMR_PREVIOUS_RELEASE)",
  async () => {
    const changes: string[] = [];
    for (const name of readdirSync(CORPUS).sort()) changes.push(...(await changesOf(name)));
    await expect(changes.join("")).toMatchFileSnapshot("corpus-changes.txt");
  },
);
