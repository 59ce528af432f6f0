import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { searchRoute } from "../../../src/console/explore/search-route.js";
import { formatByName } from "../../../src/engine/front/formats.js";
import { parseSearch, SearchCompiler } from "../../../src/engine/front/search.js";
import { compileQuery, indexNeedlesOf } from "../../../src/engine/front/sql.js";
import { prefilterOf } from "../../../src/engine/operators/line-prefilter.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { ruleMatches, searched, tailed } from "./matchers.js";

const directory = temporaryDirectory("arrays");
afterAll(() => removeDirectory(directory));

const START_MS = Date.UTC(2026, 2, 2, 10);
const LINES = [
  '"tags":["beta","eu","eu"],"codes":[1,20],"n":7,"items":[{"sku":"A1","n":2},{"sku":"B1","to":[{"id":5}]}],"ip":"10.0.0.9","v":"1.9.0"',
  '"tags":["beta-2"],"codes":[200],"n":[3,9],"items":[{"sku":"B1","n":5}],"ip":"10.0.0.100","v":"1.10.0","by":{"id":"ada"}',
  '"tags":[],"codes":[],"n":1,"items":[],"ip":"2001:db8::a","v":"v1.10.2-rc1","by":[{"id":"ada"}]',
  String.raw`"tags":[null, ["\u0062eta"]],"codes":[7],"items":null,"ip":["192.0.2.1","10.0.0.20"]`,
  '"tags":"beta","msg":"[beta] started [eu]","ip":"2001:db8::10"',
].map((members, n) => `{"time":"${new Date(START_MS + n * 60_000).toISOString()}","level":"info",${members}}`);
const path = join(directory, "app.json");
writeFileSync(path, `${LINES.join("\n")}\n`);

test.each([
  ["tags:beta", [0, 3, 4]],
  ["-tags:beta", [1, 2]],
  ["tags:beta tags:eu", [0]],
  ["tags:(eu OR beta-2)", [0, 1]],
  ["tags:beta-*", [1]],
  ["tags:/^eu$/", [0]],
  ['tags:"[]"', [2]],
  ["tags:*beta*eu*", [0]],
  ["tags:<b", []],
  ["msg:beta", []],
  ["codes:20", [0]],
  ["codes:2xx", [1]],
  ["codes:>=20", [0, 1]],
  ["codes:[5 TO 10]", [3]],
  ["n:>5", [0, 1]],
  ["items.sku:a1", [0]],
  ["items.n:>2", [1]],
  ["items.to.id:5", [0]],
  ["items.to:*", [0]],
  ["by.id:ada", [1, 2]],
  ["ip:192.0.2.0/24", [3]],
  ["ip:[10.0.0.10 TO 10.0.0.100]", [1, 3]],
  ["ip:>2001:db8::b", [4]],
  ["v:>1.9.5", [1, 2]],
])("%s matches the records %j in search, tail and a rule", async (text, numbers) => {
  const expected = { records: numbers.map((n) => ({ raw: LINES[n] })), notes: [] };
  expect(await searched(text, [path])).toMatchObject(expected);
  expect(await tailed(text, [`${LINES.join("\n")}\n`])).toMatchObject(expected);
  expect(
    (
      await tailed(
        text,
        LINES.map((line) => `${line}\n`),
      )
    ).records,
  ).toMatchObject(expected.records);
  expect(await ruleMatches([text], [path])).toEqual([numbers.map((n) => START_MS + n * 60_000)]);
});

test.each(["n:9", "tags:beta-2", "items.n:5", "codes:>100", "by.id:eve"])(
  "%s finds an array that no sample has",
  async (text) => {
    const late = join(directory, "late.json");
    const plain = `{"n":1,"codes":null,"by":{"id":"bob"},"pad":"${"x".repeat(1000)}"}\n`;
    const raw = LINES[1]?.replace('{"id":"ada"}', '[{"id":"eve"}]');
    writeFileSync(late, `${plain.repeat(200)}${raw}\n${plain.repeat(600)}`);
    expect((await searched(text, [late])).records).toMatchObject([{ raw }]);
  },
);

test("a test of elements has needles for the prefilter and the index", () => {
  const [name, search] = ['json:[["tags","string"]]', parseSearch("tags:beta")];
  const predicate = new SearchCompiler([search], {
    hasNodes: true,
    hasOneFormat: true,
    columns: new Set(["tags"]),
  }).predicate(search);
  const format = formatByName(name);
  const { map } = compileQuery(`SELECT count(*) FROM records() WHERE ${predicate}`, {
    nowMs: 0,
    fields: format.fields,
  });
  expect(indexNeedlesOf(map, [name])?.clauses).toEqual([["beta"]]);
  expect(prefilterOf(map, format)?.map(({ bytes }) => Buffer.from(bytes).toString())).toEqual(["beta"]);
});

test("a facet counts the records that have each element", async () => {
  const flat = join(directory, "flat.json");
  writeFileSync(flat, `${LINES.toSpliced(3, 1).join("\n")}\n`);
  const parts: string[] = [];
  const scope = { command: "ui", inputs: [flat], threads: 1, countries: undefined, cluster: undefined } as const;
  await searchRoute.handle({ text: "" }, scope, { start() {}, write: async (text) => void parts.push(text) });
  const { counts } = parts.map((part) => JSON.parse(part)).findLast(({ type }) => type === "counts");
  expect(counts.facets.find(({ column }) => column === "tags").values).toMatchObject([
    { term: "tags:beta", lines: 2 },
    { term: "tags:beta-2", lines: 1 },
    { term: "tags:eu", lines: 1 },
  ]);
});
