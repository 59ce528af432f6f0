import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const SYSLOG = {
  syslog: ["9.9s", "10.4s"].map((took) => `2026-03-02T10:15:30+00:00 box shop[7]: down host=db-1 took=${took}`),
};
const UNITS = { "app.log": ['{"msg":"paid","status":200,"took":"1500ms","lock":"250µs","age":"5m","size":"5M"}'] };
const TAGS = { "app.log": ['{"msg":"sshd[7]:down","tags":["x"],"items":[{"n":3}]}'] };
const pod = (name: string): string => `pods/${name}_0d1f6c2e-7b1a-4c57-9a3e-5f2b8c4d6e70/main/0.log`;
const PODS = {
  [pod("shop_api")]: ['2026-03-02T10:15:30Z stdout F {"level":"error","msg":"no cart"}'],
  [pod("mail_relay")]: ['2026-03-02T10:15:30Z stdout F {"msg":"sent"}'],
};

test.each<[string, Readonly<Record<string, readonly string[]>>, number, readonly string[]]>([
  ["host:db-1", SYSLOG, 0, ["shadowed-field"]],
  ["host:db-2", SYSLOG, 0, []],
  ["_fields.host:db-1", SYSLOG, 2, []],
  ["_fields.took:>10s", SYSLOG, 1, []],
  ["took:>1XB", SYSLOG, 1, ["unknown-unit"]],
  ["took > 10s", SYSLOG, 0, ["operator-as-word"]],
  ["took > 20s", SYSLOG, 0, []],
  ["took:>10000", SYSLOG, 0, ["missing-unit"]],
  ["took:>20000", SYSLOG, 0, []],
  ["took:>1000", UNITS, 0, ["missing-unit"]],
  ["took:>1", UNITS, 1, []],
  ["took:1500", UNITS, 0, ["missing-unit"]],
  ["took:[1000 TO 2000] status:>=200", UNITS, 0, ["missing-unit"]],
  ["took:>1000 status:>=500", UNITS, 0, []],
  ["took:>2000", UNITS, 0, []],
  ["lock:>100", UNITS, 0, ["missing-unit"]],
  ["age:<10", UNITS, 0, ["missing-unit"]],
  ["status:>1000", UNITS, 0, []],
  ["size:<10", UNITS, 0, []],
  ["tags[1]:x", TAGS, 0, ["not-a-field"]],
  ["down -items[1].n>2", TAGS, 1, ["not-a-field"]],
  ["sshd[7]:down", TAGS, 1, []],
  ["down or lost", SYSLOG, 0, ["operator-as-word"]],
  ["down|lost", SYSLOG, 0, ["operator-as-word"]],
  ["lost\\|down", SYSLOG, 0, ["operator-as-word"]],
  ["gone|lost", SYSLOG, 0, []],
  ["down not found", SYSLOG, 0, []],
  ["down or", SYSLOG, 0, []],
  ["level:error", PODS, 1, ["unleveled-records"]],
  ["namespace:shop level:error", PODS, 1, []],
])("%s has the right matches and advice", async (text, logs, matches, codes) => {
  const root = temporaryDirectory("notes");
  onTestFinished(() => removeDirectory(root));
  for (const [name, lines] of Object.entries(logs)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), `${lines.join("\n")}\n`);
  }
  let count = 0;
  const onRecords = ({ length }: readonly unknown[]): void => {
    count += length;
  };
  const { notes } = await searchLogs({ inputs: [root], threads: 1 }, { search: parseSearch(text) }, { onRecords });
  const advice = notes
    .map(({ code }) => code)
    .filter((code) => /not-a-field|shadowed|unit|unleveled|operator/.test(code));
  expect({ count, advice }).toEqual({ count: matches, advice: codes });
});

test.each([
  [{ timeZone: "Asia/Kolkata" }, 1],
  [{ timeZone: "Asia/Kolkata", sinceMs: 0 }, 1],
  [{ timeZone: "UTC" }, 0],
  [{}, 0],
])("a search with %j of a log in an unknown zone has %i notes on its zone", async (times, count) => {
  const root = temporaryDirectory("notes");
  onTestFinished(() => removeDirectory(root));
  const [file, written] = [join(root, "app.log"), new Date("2026-03-05T08:21:00Z")];
  writeFileSync(file, "2026-03-02 19:12:48,051 - root - ERROR - no cart\n");
  utimesSync(file, written, written);
  const request = { ...times, search: parseSearch("cart") };
  const { notes } = await searchLogs({ inputs: [file], threads: 1 }, request, { onRecords: () => undefined });
  expect(notes.filter(({ code }) => code === "zone-unknown")).toHaveLength(count);
});

test.each([
  ["took:>1000", ["a duration without a unit means seconds; did you mean: took:>1000ms"]],
  ["took:[1000 TO 2000]", ["a duration without a unit means seconds; did you mean: took:[1000ms TO 2000ms]"]],
  ["status >= 200", ["an operator was searched for as text; did you mean: status>=200"]],
  ["took:>1", []],
  ["paid.*lock", ["paid.*lock was searched for as text; for a regular expression, write /paid.*lock/"]],
  ["a/b \\| c", ["\\| was searched for as text; for a regular expression, write /a\\/b | c/"]],
  ["com.shop.*", []],
  ["pai.*", ["pai.* was searched for as text; for a regular expression, write /pai.*/"]],
  ["[Pp]aid", ["[Pp]aid was searched for as text; for a regular expression, write /[Pp]aid/"]],
  ["[Nn]othing", []],
  [" \\(x\\|y\\)(", [expect.stringContaining("write / (x|y)\\(/")]],
])("a count of %s has the advice of a search", async (text, advice) => {
  const root = temporaryDirectory("notes");
  onTestFinished(() => removeDirectory(root));
  writeFileSync(join(root, "app.log"), `${UNITS["app.log"].join("\n")}\n`);
  const request = { search: parseSearch(text), limit: 0, countsAll: true };
  const events = { onRecords: () => undefined, onCounts: () => undefined };
  const { notes } = await searchLogs({ inputs: [root], threads: 1 }, request, events);
  expect(notes.filter(({ code }) => /unit|operator/.test(code)).map((note) => note.text)).toEqual(advice);
});

test.each([
  ["down or lost", "operator-as-word"],
  ["host:db-1", "shadowed-field"],
  ["took:>10000", "missing-unit"],
])("%s gets its advice from records at the start of a large log", async (text, code) => {
  const root = temporaryDirectory("notes");
  onTestFinished(() => removeDirectory(root));
  const rest = `2026-03-02T10:15:31+00:00 box shop[7]: ${"up ".repeat(300)}\n`.repeat(10_000);
  writeFileSync(join(root, "syslog"), `${SYSLOG.syslog.join("\n")}\n${rest}`);
  const request = { search: parseSearch(text) };
  const { notes } = await searchLogs({ inputs: [root], threads: 1 }, request, { onRecords: () => undefined });
  expect(notes.map((note) => note.code)).toContain(code);
});
