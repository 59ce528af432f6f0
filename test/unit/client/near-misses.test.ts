/** The notes on records that a search almost matches come from its own scan, wherever those records are and however the log is stored. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { nearMissesOf } from "../../../src/job/near-miss-notes.js";
import type { Note } from "../../../src/job/note.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { RandomStream } from "../../support/random-stream.js";

const directory = temporaryDirectory("near-misses");
afterAll(() => removeDirectory(directory));

const TIME = "2026-03-02T10:00:00Z";

interface Entry {
  readonly level: string | undefined;
  readonly status: number;
  readonly user: string;
  readonly word: string;
  /** A size limit has cut the line short. */
  readonly isCut: boolean;
}

const USUAL: Entry = { level: "info", status: 200, user: "bob", word: "placed", isCut: false };

const lineOf = ({ level, status, user, word, isCut }: Entry): string =>
  JSON.stringify({ time: TIME, level, status, user, msg: `order ${word} in full` }).slice(0, isCut ? -7 : undefined);

const textOf = (lines: readonly string[]): string => `${lines.join("\n")}\n`;

const FORMS: Readonly<Record<string, (lines: readonly string[]) => string | Buffer>> = {
  "plain.log": textOf,
  "compressed.log.gz": (lines) => gzipSync(textOf(lines), { level: 1 }),
  "cri.log": (lines) => textOf(lines.map((line) => `${TIME} stdout F ${line}`)),
  "docker.log": (lines) =>
    textOf(lines.map((line) => JSON.stringify({ log: `${line}\n`, stream: "stdout", time: TIME }))),
};

/** Each search, with the cut lines and the records without a level that it could match. */
const SEARCHES: readonly (readonly [string, (cut: Entry) => boolean, ((unleveled: Entry) => boolean)?])[] = [
  ["timeout", () => false],
  ["status:500", ({ status }) => status === 500],
  ["status:404", () => false],
  ["status:>=500", () => true],
  ["-status:200", () => false],
  ["user:ada", ({ user }) => user === "ada"],
  ["user:ada OR status:500", ({ user, status }) => user === "ada" || status === 500],
  ["user:ada OR timeout", ({ user, word }) => user === "ada" && word !== "timeout"],
  ["user:ada -timeout", ({ user, word }) => user === "ada" && word !== "timeout"],
  ["level:error", () => true, () => true],
  ["-level:info", () => false],
  ["level:>=warn timeout", ({ word }) => word === "timeout", ({ word }) => word === "timeout"],
  ["level:error user:ada", ({ user }) => user === "ada", ({ user }) => user === "ada"],
  ["level:error OR timeout", ({ word }) => word !== "timeout", ({ word }) => word !== "timeout"],
];

const countsOf = (notes: readonly Note[]): Record<string, number> =>
  Object.fromEntries(notes.flatMap((note) => (nearMissesOf(note) ? [[note.code, nearMissesOf(note)]] : [])));

/** Returns about 1.3 MiB of records, and those of them that are unusual. */
function draw(random: RandomStream): { readonly entries: readonly Entry[]; readonly unusual: readonly Entry[] } {
  const unusual = Array.from({ length: 12 }, () => ({
    level: random.chance(0.5) ? "error" : undefined,
    status: random.pick([200, 500]),
    user: random.pick(["ada", "bob"]),
    word: random.pick(["placed", "timeout"]),
    isCut: random.chance(0.5),
  }));
  const entries = Array.from({ length: 13_000 }, () => USUAL);
  for (const entry of unusual) entries.splice(random.pick([5, random.integer(0, 13_000), entries.length]), 0, entry);
  return { entries, unusual };
}

test.each(Object.entries(FORMS))(
  "A search of %s counts exactly the records that it could match",
  async (name, form) => {
    const { entries, unusual } = draw(new RandomStream(1, name));
    const path = join(directory, name);
    writeFileSync(path, form(entries.map(lineOf)));
    const options = { inputs: [path], threads: 1 };
    for (const [text, couldBeCut, couldBeUnleveled = () => false] of SEARCHES) {
      const counts = {
        "unparsed-lines": unusual.filter((one) => one.isCut && couldBeCut(one)).length,
        "unleveled-records": unusual.filter((one) => !one.isCut && !one.level && couldBeUnleveled(one)).length,
      };
      const expected = Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0));
      const search = parseSearch(text);
      const { notes } = await searchLogs(options, { search }, { onRecords: () => undefined });
      expect(countsOf(notes), text).toEqual(expected);
    }
  },
);

test.each([
  [
    "the comments of a W3C log",
    "sc-status:>=500",
    ["#Fields: date time c-ip sc-status", "2026-03-02 10:00:00 ::1 200"],
  ],
  ["empty lines", "level:error", [lineOf(USUAL), "", lineOf(USUAL)]],
  [
    "the record of another program",
    "status:>=500",
    [...Array.from({ length: 2000 }, () => lineOf(USUAL)), "[2026-03-02 10:00:00] [7] [INFO] Booting worker"].concat(
      Array.from({ length: 1000 }, () => lineOf(USUAL)),
    ),
  ],
])("A search has no note on %s", async (_, text, lines) => {
  const path = join(directory, "usual.log");
  writeFileSync(path, textOf(lines));
  const request = { search: parseSearch(text) };
  const { notes } = await searchLogs({ inputs: [path], threads: 1 }, request, { onRecords: () => undefined });
  expect(countsOf(notes)).toEqual({});
});
