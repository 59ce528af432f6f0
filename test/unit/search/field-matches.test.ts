import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { openClient } from "../../../src/client/open-client.js";
import { parseSearch, SearchCompiler } from "../../../src/engine/front/search.js";
import { searchPredicate } from "../../../src/engine/search/search-sql.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { ruleMatches, searched, tailed } from "./matchers.js";

const directory = temporaryDirectory("fields");
afterAll(() => removeDirectory(directory));

function write(name: string, text: string): string {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

const LOG = String.raw`{"time":"2026-03-02T12:00:00+02:00","at":"2026-03-02T10:00:00Z","node":"web-1","http":{"status":200},"msg":"M\u00FCller"}
{"time":"2026-03-02T10:01:00.500Z","at":"2026-03-02T11:00:00Z","node":"web-2","http":{"status":503},"msg":"can\u0027t"}
{"time":"2026-03-02T10:02:00Z","at":"2026-03-02T12:00:00Z","node":"web-2","http":{"status":50},"msg":"\u041E\u0448 id\u003d4711"}
`;
const path = write("app.log", LOG);

test.each([
  ["node:web-2", 2],
  ["`node`:web-1", 1],
  ["-node:web-2", 1],
  ["at:2026-03-02T10:00:00Z", 1],
  ["at:2026-03-02T13:00:00+02:00", 1],
  ["time:2026-03-02T10*", 2],
  ["time:2026-03-02T12*", 1],
  ["time:/:00\\.500Z$/", 1],
  ["http.status:5xx", 1],
  ["http.status:2XX", 1],
])("%s has %d matches in search, tail and a rule", async (text, count) => {
  const found = [await searched(text, [path]), await tailed(text, [LOG])];
  expect(found).toMatchObject(found.map(() => ({ records: { length: count }, notes: [] })));
  expect(await ruleMatches([text], [path])).toMatchObject([{ length: count }]);
});

test("an integer of more than 64 bits is found in a record that no sample has", async () => {
  const lines = Array.from({ length: 30_000 }, (_, id) => `{"id":${id},"msg":"${"x".repeat(100)}"}\n`);
  lines.splice(17_001, 0, '{"id":18446744073709551615}\n', '{"id":18446744073709551614}\n');
  const { records } = await searched("id:18446744073709551615", [write("ids.log", lines.join(""))]);
  expect(records.map(({ raw }) => raw)).toEqual(['{"id":18446744073709551615}']);
});

describe("node:", () => {
  test("selects the local directory that why calls a node", async () => {
    for (const minute of [1, 3]) write(`fleet/web-${minute}/app.log`, `time=2026-03-02T10:0${minute}:00Z msg=ok\n`);
    const inputs = [join(directory, "fleet")];
    expect(await searched("node:web-3", inputs)).toMatchObject({
      records: [{ file: expect.stringContaining("web-3") }],
    });
    expect(await ruleMatches(["node:web-3"], inputs)).toEqual([[Date.parse("2026-03-02T10:03:00Z")]]);
  });

  test("is text, with a note, if local logs have neither machines nor the field", async () => {
    expect(await searched("node:a", [write("one.log", "time=2026-03-02T10:00:00Z msg=node:a\n")])).toMatchObject({
      records: { length: 1 },
      notes: ['"node" is not a field, so the term was searched for as text'],
    });
  });

  test("has a note on a cluster whose logs have the field", () => {
    const notesOf = (text: string, hasNodeField: boolean) =>
      new SearchCompiler([parseSearch(text)], { hasNodes: true, hasNodeField }).notes(parseSearch(text));
    expect(notesOf("node:a", true)).toMatchObject([{ code: "ambiguous-node" }]);
    expect([notesOf("node:a", false), notesOf("`node`:a", true)]).toEqual([[], []]);
  });
});

describe("a tail of a log that starts as plain text", () => {
  const start = "starting the server\n".repeat(500);

  test.each([
    ['{"status":200,"msg":"ok"}', '{"status":503,"msg":"no"}'],
    ["status=200 msg=ok", "status=503 msg=no"],
  ])("finds fields once it turns to %s", async (other, match) => {
    const { records } = await tailed("status:>=500", [start, `${other}\nreloading\n${match}\n`]);
    expect(records).toMatchObject([{ raw: match, offset: BigInt(`${start}${other}\nreloading\n`.length) }]);
  });

  test("says once that a name is not a field", async () => {
    const { notes } = await tailed("status:>=500", [start, "ready\n"]);
    expect(notes).toEqual([expect.stringContaining('"status" is not a field')]);
  });
});

test("a search that is too long to decode escapes still finds the usual ones", async () => {
  const client = await openClient({ inputs: [path], threads: 1 });
  await client.snapshot("search", async (snapshot) => {
    for (const text of ["Müller", "müller", "can't", "ош", "id=4711"]) {
      const where = searchPredicate(parseSearch(text), undefined, undefined, false);
      expect(where).not.toContain("decode_escapes");
      expect((await snapshot.query({ sql: `SELECT count(*) WHERE ${where}` })).table.rows).toEqual([[1n]]);
    }
  });
});

test("the fields of a snapshot are columns, and its traits describe the logs", async () => {
  const pod = write("pod.log", '2026-03-02T10:00:00Z stdout F {"level":"info","msg":"ok"}\n');
  const client = await openClient({ inputs: [pod], threads: 1 });
  const { fields, traits } = await client.snapshot("fields", async (snapshot) => snapshot);
  expect([...fields].filter((name) => name.startsWith("(") || name === "container text")).toEqual([]);
  expect(traits).toMatchObject({ hasStructuredLog: true, hasContainerText: true, hasAccessLog: false });
});

describe("in Serilog's logs", () => {
  const lines = [7, 8].map(
    (id) =>
      `${JSON.stringify({ "@t": "2026-03-02T10:00:00Z", "@mt": "Cart {Id} was lost", Id: id, size: `${id * 90}kB` })}\n`,
  );
  // With this many files, a search first omits those that lack its text.
  const paths = ["a", "b", "c", "d"].map((name) => write(`serilog/${name}.clef`, lines.join("")));

  test("a phrase is found among the records of another format", async () => {
    const others = "2026-03-02 10:00:00.123 UTC [7] LOG:  ready\n".repeat(4);
    expect((await searched('"cart 7 was"', [write("mixed.clef", others + lines.join(""))])).records).toHaveLength(1);
  });

  test.each([
    ['"cart 7 was"', 1],
    ["/Cart \\d was/", 2],
    ['"cart {id}"', 2],
    ['-"cart 7"', 1],
    ["size:>0.7MB", 1],
  ])("%s matches %i records", async (search, count) => {
    expect((await searched(search, paths)).records).toHaveLength(count * paths.length);
    expect((await tailed(search, lines)).records).toHaveLength(count);
  });
});
