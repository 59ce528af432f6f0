/** The flags of grep select the lines that GNU grep selects. */

import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch, searchTextOf } from "../../../src/engine/front/search.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { RandomStream } from "../../support/random-stream.js";

const directory = temporaryDirectory("grep");
afterAll(() => removeDirectory(directory));

const grep = (flags) =>
  spawnSync("grep", flags, { encoding: "utf8", env: { ...process.env, LC_ALL: "C.UTF-8" } }).stdout ?? "";
const hasGrep = grep(["--version"]).includes("GNU grep");

const WORDS = [
  "bot",
  "robot",
  "Bot",
  "bot_1",
  "bots",
  "café",
  "caf",
  "a.b",
  "axb",
  "/api/",
  "[x]",
  "f(x)",
  "5*3",
  "OR",
  "-v",
  '"q"',
  "port 22",
  "10.0.0.1",
  "10.0.0.12",
  "user:ada",
  "Übel",
  "übel",
  "ΟΔΟΣ",
  "οδος",
  "/admin",
  "static/",
];
const REGEXES = [
  "bot|caf",
  "^Mar +2 10:0[0-4]",
  "[0-9]+$",
  "a.b",
  "a\\.b",
  "\\<bot\\>",
  "(ro)?bots?",
  "[[:digit:]]{2}\\b",
  "/api/",
  "[]x]",
  "[^ ]+:ada",
  "B[a-z]{,2} ",
  "f\\(x\\)",
  "[/.]0",
  "[ÄÖÜ]bel",
  "[^Ü ]bel",
  "[äü-]bel",
  " [A-Z_]ot",
  "[[:upper:]]{2}",
  "[[:upper:]][[:lower:]]el",
  " [[:alpha:]]{4}$",
  "f[^[:print:]]|[[:graph:]]{9}$",
  "[[=a=]][[...]]b",
  "Σ$",
];

const draws = new RandomStream(1, "lines");
const files = [0, 1, 2].map((index) => {
  const lines = Array.from({ length: [40, 6, 2][index] }, (_, minute) => {
    const words = Array.from({ length: draws.integer(1, 3) }, () => draws.pick(WORDS));
    return `Mar  2 1${index}:${String(minute).padStart(2, "0")}:00 web app[7]: ${words.join(draws.pick([" ", ",", "-", "،", "。", "・", "।", "ｘ", "の"]))}\n`;
  });
  writeFileSync(join(directory, `${index}.log`), lines.join(""));
  return join(directory, `${index}.log`);
});

async function search(texts, flags, mode) {
  const lines = [];
  const request = {
    search: parseSearch(searchTextOf(texts, flags)),
    ...(mode !== "" && { limit: 0, countsAll: true }),
  };
  await searchLogs({ inputs: files, threads: 1 }, request, {
    onRecords: (records) => void lines.push(...records.map(({ raw }) => raw)),
    ...(mode === "-l" && { onFiles: (found) => lines.push(...found.map(({ file }) => file)) }),
    ...(mode === "-c" && { onCounts: (counts) => lines.push(`${counts.reduce((sum, [, count]) => sum + count, 0)}`) }),
  });
  return lines;
}

test.skipIf(!hasGrep)("200 drawn searches find what grep finds (needs GNU grep)", async () => {
  const random = new RandomStream(Number(process.env.LOGMR_SEED ?? 1), "searches");
  for (let run = 0; run < 200; run += 1) {
    const syntax = random.pick(["-F", "-F", "-E", "-E", ""]);
    const choices =
      syntax === "-E" ? REGEXES : WORDS.filter((word) => syntax === "-F" || /^[a-zB][\p{L}\d._]*$/u.test(word));
    const texts = Array.from({ length: random.pick([1, 1, 2]) }, () => random.pick(choices));
    const [invertMatch, wordRegexp] = [random.chance(0.4), random.chance(0.4)];
    // Without -i, logmr ignores case in the terms that have no capital.
    const hasCapitals = texts.map((text) => /\p{Lu}|:upper:/u.test(text));
    const ignoreCase = random.chance(0.3) || new Set(hasCapitals).size > 1;
    const mode = random.pick(["", "", "-l", "-c"]);
    const flags = [
      syntax || "-F",
      invertMatch && "-v",
      wordRegexp && "-w",
      (ignoreCase || !hasCapitals[0]) && "-i",
      mode === "-l" ? "-l" : "-h",
    ];
    const words = [...flags.filter(Boolean), ...texts.flatMap((text) => ["-e", text])];
    const lines = grep([...words, ...files])
      .split("\n")
      .slice(0, -1);
    const given = {
      fixedStrings: syntax === "-F",
      extendedRegexp: syntax === "-E",
      invertMatch,
      wordRegexp,
      ignoreCase,
    };
    expect(await search(texts, given, mode), words.join(" ")).toEqual(mode === "-c" ? [`${lines.length}`] : lines);
  }
});

test.each([
  [[""], { invertMatch: true }, 0],
  [[""], { fixedStrings: true }, 48],
  [[""], { extendedRegexp: true }, 48],
  [["app:app"], { invertMatch: true }, 0],
  [["nothing("], { invertMatch: true }, 48],
  [["nothing\nweb"], { fixedStrings: true }, 48],
  [["we* -ap"], { wordRegexp: true }, 48],
  [['"web"app'], { wordRegexp: true }, 48],
  [["app:app"], { wordRegexp: true }, 48],
  [["-app:app"], { wordRegexp: true }, 0],
  [["-app:ap"], { wordRegexp: true }, 48],
  [["nothing", ""], {}, 48],
  [[...Array.from({ length: 100 }, (_, index) => `word${index}`), "web"], { wordRegexp: true }, 48],
])("%j with %j has %d matches", async (texts, flags, count) => {
  expect(await search(texts, flags, "-c")).toEqual([`${count}`]);
});

test.each(["[error", "path\\"])("-E refuses %s", (source) => {
  expect(() => searchTextOf([source], { extendedRegexp: true })).toThrow(/use -F/);
});

test.each([
  [["/admin", "static/"]],
  [["/ad*n", "static/"]],
  [["/admin", '"static/ x"', "/api/"]],
  [["message:/ad*", "static/"]],
  [["/admin[", "x]/", "bots"]],
  [["`bots", "x`:y", "Bot"]],
])("%j finds the matches of each alternative", async (texts) => {
  const apart = await Promise.all(texts.map((text) => search([text], {}, "")));
  expect(apart.flat()).not.toEqual([]);
  expect(new Set(await search(texts, {}, ""))).toEqual(new Set(apart.flat()));
});

test.each([
  [["web", String.raw`bots\|robot`], "write /bots|robot/"],
  [["web OR [Bb]ots"], "write /[Bb]ots/"],
  [["nothing", "bots|robot"], "write /bots|robot/"],
  [["web", "this|that"], undefined],
])("an alternative of %j in the syntax of grep has the note %s", async (texts, advice) => {
  const request = { search: parseSearch(searchTextOf(texts, {})) };
  const { notes } = await searchLogs({ inputs: files, threads: 1 }, request, { onRecords: () => undefined });
  const found = notes.filter(({ code }) => code === "operator-as-word").map(({ text }) => text);
  expect(found).toEqual(advice === undefined ? [] : [expect.stringContaining(advice)]);
});

test.each([{}, { wordRegexp: true, ignoreCase: true }])(
  "-E accepts a named class with a large count and %j",
  async (flags) => {
    expect(await search(["[[:alnum:]]{1,255}eb"], { extendedRegexp: true, ...flags }, "-c")).toEqual(["48"]);
  },
);
