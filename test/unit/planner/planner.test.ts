import { describe, expect, test } from "vitest";
import type { PlanRefusal } from "../../../src/cluster/job/job-events.js";
import { TOKEN_CLASS } from "../../../src/engine/formats/model/guessed-types.js";
import type { Finding } from "../../../src/job/findings.js";
import { type Manifest, SEMANTICS_VERSION, treeShapeOf } from "../../../src/job/manifest.js";
import { missingNames } from "../../../src/job/missing-input.js";
import { noteOf } from "../../../src/job/note.js";
import type { JobRequest } from "../../../src/job/request.js";
import { NO_COUNTERS, type ResultTable, type Value } from "../../../src/job/result.js";
import { storeNotes } from "../../../src/job/stored-notes.js";
import { LEAF_BYTES, rootOf, spansOf, vertexName } from "../../../src/job/tree.js";
import { foldDigests, VertexKeys } from "../../../src/job/vertex-key.js";
import type { FileDescription } from "../../../src/ports/source-catalog.js";
import { COUNT, COUNT_ALL, clusterOf, expectManifest, type FakeNode, file, NOW_MS } from "./planned-cluster.js";

describe("a plan over a shared source", () => {
  const files = { web: [file("b.log", 3), file("a.log", 40)] };

  test("that continues another reuses its files, and queries no holder", async () => {
    const { plan, asked } = clusterOf([{ name: "one", shared: ["web"], files }]);
    const earlier = { ...expectManifest(await plan(COUNT)), nowMs: 7, ...storeNotes([noteOf("other", "so it is")]) };
    asked.length = 0;
    const sql = "SELECT max(bytes) FROM 'web:*.log' WHERE time < now()";
    const manifest = expectManifest(await plan(sql, {}, { earlier }));
    expect(asked).toEqual([]);
    const { request, planDigest, ...frozen } = manifest;
    const { request: _, planDigest: otherDigest, ...expected } = earlier;
    expect(frozen).toEqual({ ...expected, submittedMs: NOW_MS });
    expect(request.sql).toBe(sql);
    expect(planDigest).not.toBe(otherDigest);
  });

  test.each<[string, string, Partial<JobRequest>, Partial<Manifest>]>([
    ["other files", COUNT_ALL, {}, {}],
    ["another format", COUNT, { format: "combined" }, {}],
    ["all files, when some were missing", COUNT, {}, { lacking: { holders: 2, parts: [] } }],
    ["files from more nodes than were expected", COUNT, { expectHolders: 1 }, {}],
    ["older records than were listed", COUNT, { sinceMs: 4 }, { extent: { sinceMs: 5 } }],
    ["all records, when only a time range was listed", COUNT, {}, { extent: { untilMs: 5 } }],
    ["files listed by nodes of another version", COUNT, {}, { semanticsVersion: SEMANTICS_VERSION - 1 }],
  ])("is rebuilt for a job that continues another and wants %s", async (_, sql, request, change) => {
    const { plan, asked } = clusterOf([{ name: "one", shared: ["web"], files }]);
    const earlier = { ...expectManifest(await plan(COUNT)), ...change, nowMs: 7 };
    asked.length = 0;
    expect(expectManifest(await plan(sql, request, { earlier })).nowMs).toBe(NOW_MS);
    expect(asked).toHaveLength(1);
  });

  test("is listed for its time range, unless it has an extent or continues another", async () => {
    const { plan } = clusterOf([{ name: "one", shared: ["web"], files }]);
    expect(expectManifest(await plan(COUNT, { sinceMs: 5 })).extent).toEqual({ sinceMs: 5 });
    const earlier = expectManifest(await plan(COUNT, { sinceMs: 5, extent: { sinceMs: 3 } }));
    expect(earlier.extent).toEqual({ sinceMs: 3 });
    expect(expectManifest(await plan(COUNT, { sinceMs: 4 }, { earlier })).extent).toEqual({ sinceMs: 3 });
    const wider = await plan(COUNT, { sinceMs: 2, continues: earlier.jobId }, { earlier });
    expect(expectManifest(wider).extent).toBeUndefined();
  });

  test("has several queries that read the same files", async () => {
    const { plan, planner } = clusterOf([{ name: "one", shared: ["web"], files }]);
    const also = ["SELECT url, count(*) FROM logs GROUP BY url", "SELECT max(bytes) FROM 'web:*.log'"];
    const manifest = expectManifest(await plan(COUNT, { also }));
    const query = planner.queryPlanOf(manifest);
    expect(query.also?.map(({ finish }) => finish.columns.map(({ name }) => name))).toEqual([
      ["url", "count(*)"],
      ["max(bytes)"],
    ]);
    expect(manifest.planDigest).not.toBe(expectManifest(await plan(COUNT)).planDigest);
  });

  test.each([
    ["SELECT count(*) FROM 'web:*'", /all queries of a job must read the same files; use FROM 'web:\*\.log'/],
    ["SELECT url FROM logs", /returns individual rows must be a separate job/],
    ["SELECT count(*) FROM unparsed()", /unparsed lines must be a separate job/],
    ["SELECT count(*) FROM records()", /either all queries of a job must read FROM records\(\), or none/],
    [
      "SELECT count(*) FROM logs WHERE url IN (SELECT url FROM logs WHERE status = 404)",
      /more than once must be a separate job/,
    ],
    ["SELECT nothing FROM logs", /nothing/],
  ])("refuses %s together with another query", async (sql, message) => {
    const { plan } = clusterOf([{ name: "one", shared: ["web"], files }]);
    expect(await plan(COUNT, { also: [sql] })).toMatchObject({
      code: "invalid-query",
      message: expect.stringMatching(message),
    });
  });

  test("freezes sorted files with their versions and digests", async () => {
    const { plan, planner } = clusterOf([
      { name: "one", shared: ["web"], files },
      { name: "two", shared: ["web"], files },
    ]);
    const manifest = expectManifest(await plan(COUNT));
    expect(manifest).toMatchObject({ jobId: "job", clientKey: "key", planner: "one", nowMs: NOW_MS });
    expect(
      manifest.files.map(({ source, path, node, format, size }) => ({ source, path, node, format, size })),
    ).toEqual([
      { source: "web", path: "a.log", node: null, format: "combined", size: 40 * LEAF_BYTES },
      { source: "web", path: "b.log", node: null, format: "combined", size: 3 * LEAF_BYTES },
    ]);
    expect(manifest.spanLevel).toEqual({ kind: "range", level: 0 });
    expect(manifest.files[0]?.spanDigests).toEqual(file("a.log", 40).leafDigests);
    const copy = structuredClone(manifest);
    expect(planner.queryPlanOf(copy)).toEqual(planner.queryPlanOf(manifest));
  });

  test("chooses spans by the holders' threads, and folds the digests to that level", async () => {
    const large = { web: [file("a.log", 400)] };
    const { plan } = clusterOf([{ name: "one", shared: ["web"], files: large }, { name: "two" }, { name: "three" }]);
    const manifest = expectManifest(await plan(COUNT));
    expect(manifest.spanLevel).toEqual({ kind: "range", level: 1, hasRuns: true });
    expect(manifest.files[0]?.spanDigests).toEqual(foldDigests(file("a.log", 400).leafDigests, 1));
  });

  test("tries another holder if the first does not respond, and never a dead one", async () => {
    const { plan, asked } = clusterOf([
      { name: "one" },
      { name: "two", shared: ["web"], silent: true },
      { name: "three", shared: ["web"], state: "dead", files },
      { name: "four", shared: ["web"], files },
    ]);
    expect(expectManifest(await plan(COUNT)).files).toHaveLength(2);
    expect(asked).toEqual(["four web:*.log"]);
  });

  test("is the same on every node even if one has not mounted it, with a note", async () => {
    const nodes: readonly FakeNode[] = [
      { name: "one", shared: ["web"] },
      { name: "two", shared: ["web"], files },
      { name: "three", shared: ["web"], files },
    ];
    for (const first of [0, 1, 2]) {
      const { plan } = clusterOf([...nodes.slice(first), ...nodes.slice(0, first)]);
      const manifest = expectManifest(await plan(COUNT));
      expect(manifest.files.map(({ path }) => path)).toEqual(["a.log", "b.log"]);
      expect(manifest.notes).toEqual(['one lacks 2 files of "web" that others have: is it mounted?']);
    }
  });

  test("is refused if holders have different files with one name, or omits the file if allowed", async () => {
    const { plan } = clusterOf([
      { name: "one", shared: ["web"], files: { web: [file("a.log", 2)] } },
      {
        name: "two",
        shared: ["web"],
        files: { web: [file("a.log", 2, { leafDigests: file("b.log", 2).leafDigests })] },
      },
    ]);
    expect(await plan(COUNT)).toMatchObject({
      code: "holders-missing",
      message: expect.stringMatching(/differs between/),
    });
    const manifest = expectManifest(await plan(COUNT, { allowIncomplete: true }));
    expect(manifest.files).toHaveLength(1);
    expect(missingNames(manifest)).toEqual(["web:a.log"]);
  });

  test("uses the requested format", async () => {
    const { plan } = clusterOf([{ name: "one", shared: ["web"], files }]);
    const manifest = expectManifest(await plan(COUNT, { format: "common" }));
    expect(manifest.files.map(({ format }) => format)).toEqual(["common", "common"]);
  });
});

test("Empty, just-rotated logs accept any field; together with other logs, they take those fields", async () => {
  const empty = file("new.log", 0, { format: "plain" });
  const alone = clusterOf([{ name: "one", shared: ["web"], files: { web: [empty] } }]);
  expect(expectManifest(await alone.plan(COUNT)).files).toHaveLength(1);
  const other = file("odd.log", 1, { format: "plain" });
  const beside = clusterOf([{ name: "one", shared: ["web"], files: { web: [empty, other] } }]);
  // The text of the other log is searched for the field first.
  const nothing = { columns: [], rows: [], counters: NO_COUNTERS };
  expect(beside.planner.proceed(expectManifest(await beside.plan(COUNT)), nothing)).toMatchObject({
    code: "invalid-query",
  });
});

test("A compressed file is one range regardless of span size, and its key covers all its bytes", async () => {
  const files = { web: [file("a.log"), file("b.log.gz", 40, { encoding: "gzip", sealedSize: 0 })] };
  const manifest = expectManifest(await clusterOf([{ name: "one", shared: ["web"], files }]).plan(COUNT_ALL));
  expect(manifest.spanLevel).toEqual({ kind: "range", level: 0 });
  expect(manifest.files[1]).toMatchObject({ path: "b.log.gz", encoding: "gzip" });
  expect(manifest.files[1]?.spanDigests).toEqual(foldDigests(file("b.log.gz", 40).leafDigests, 2));
  const shape = treeShapeOf(manifest);
  expect(spansOf(shape, rootOf(shape)).map(vertexName)).toEqual(["r0.0.0", "r1.2.0"]);
  const keys = new VertexKeys(manifest);
  expect(keys.keyOf({ kind: "range", file: 1, level: 2, index: 0 })).toMatch(/^[0-9a-f]{32}$/);
});

test("A range of a multiline log is sealed only where no record can continue", async () => {
  const files = { web: [file("a.log", 4, { format: "python" }), file("b.log", 4)] };
  const manifest = expectManifest(await clusterOf([{ name: "one", shared: ["web"], files }]).plan(COUNT_ALL));
  expect(manifest.files.map(({ sealedSize }) => sealedSize)).toEqual([3 * LEAF_BYTES - 5, 4 * LEAF_BYTES - 5]);
});

test("The same path in the private sources of two nodes is two files", async () => {
  const files = { web: [file("a.log")] };
  const { plan, asked } = clusterOf([
    { name: "one", own: ["web"], files },
    { name: "two", own: ["web"], files },
    { name: "three", own: ["web"], state: "left" },
  ]);
  const manifest = expectManifest(await plan(COUNT));
  expect(manifest.files.map(({ node, path }) => [node, path])).toEqual([
    ["one", "a.log"],
    ["two", "a.log"],
  ]);
  expect(asked.sort()).toEqual(["one web:*.log", "two web:*.log"]);
});

describe("a plan is refused", () => {
  const files = {
    web: [file("a.log")],
    locked: [file("a.log", 0, { problem: "no permission" })],
  };
  const cluster = () =>
    clusterOf([
      { name: "one", shared: ["web", "locked"], files },
      { name: "two", own: ["mail"], state: "dead" },
      { name: "three", own: ["chat"], silent: true },
      { name: "four", shared: ["gone"], state: "left" },
    ]);

  test.each<[string, PlanRefusal["code"], RegExp]>([
    ["SELECT count(* FROM 'web:*'", "invalid-query", /\^/],
    ["SELECT nope, count(*) FROM 'web:*' GROUP BY nope", "invalid-query", /unknown column "nope"/],
    ["SELECT count(*) FROM logs", "invalid-argument", /FROM 'NAME:glob'.*chat, locked, mail, web/],
    ["SELECT count(*)", "invalid-argument", /FROM 'NAME:glob'/],
    ["SELECT count(*) FROM 'a.log'", "invalid-argument", /FROM 'NAME:glob'/],
    ["SELECT count(*) FROM ':*'", "invalid-argument", /FROM 'NAME:glob'/],
    ["SELECT count(*) FROM 'wob:*'", "source-unknown", /no node offers a source "wob"; did you mean "web"\?/],
    ["SELECT count(*) FROM 'gone:*'", "source-unknown", /it offers chat, locked, mail, web/],
    ["SELECT count(*) FROM 'locked:*'", "holders-missing", /locked:a\.log on one \(no permission\)/],
    ["SELECT count(*) FROM 'mail:*'", "holders-missing", /two \(two:7401\) is not responding, so its "mail" logs/],
    ["SELECT count(*) FROM 'chat:*'", "holders-missing", /three .* its "chat" logs/],
  ])("for %j as %s", async (sql, code, message) => {
    expect(await cluster().plan(sql)).toMatchObject({ code, message: expect.stringMatching(message) });
  });

  test("for a format that does not exist, and when nothing matches", async () => {
    expect(await cluster().plan(COUNT, { format: "nope" })).toMatchObject({ code: "invalid-query" });
    const empty = clusterOf([{ name: "one", shared: ["web"] }]);
    expect(await empty.plan(COUNT)).toMatchObject({ code: "no-files", message: expect.stringContaining("*.log") });
  });
});

test("A file that its holder skips does not make a result incomplete; a query of only that file gives the reason", async () => {
  const link = file("link.log", 0, { problem: "is a link", note: '"link.log" is left out: it is a link.' });
  const planOf = (web: readonly FileDescription[]) =>
    clusterOf([{ name: "one", own: ["web"], files: { web } }]).plan(COUNT);
  const manifest = expectManifest(await planOf([file("a.log"), link]));
  expect(manifest.files.map(({ path }) => path)).toEqual(["a.log"]);
  expect(manifest).toMatchObject({ notes: ['web on one: "link.log" is left out: it is a link.'] });
  expect(manifest.lacking).toBeUndefined();
  expect(await planOf([link])).toMatchObject({ code: "no-files", message: expect.stringContaining("it is a link.") });
});

test("A time range names the files without timestamps", async () => {
  const web = [file("a.log", 1, { format: "combined" }), file("b.log", 1, { format: "plain" })];
  const { plan } = clusterOf([{ name: "one", own: ["web"], files: { web } }]);
  const plain =
    '"web:b.log" has no known format and is read as plain: the whole line is in _raw, and any time or level found is in _time and _level.';
  expect(expectManifest(await plan(COUNT)).notes).toEqual([plain]);
  expect(expectManifest(await plan(COUNT, { sinceMs: 1 })).notes).toEqual([
    "--since and --until exclude lines without a time: no time column was detected in web:b.log. If there is one, describe it with --format 're:…' or --formats FILE.",
    plain,
  ]);
});

describe("a plan whose types do not fit all values", () => {
  const formatOf = (type: string): string => `json:[["took","${type}"]]`;
  const files = { web: [file("a.log", 1, { format: formatOf("i64") }), file("b.log", 1, { format: formatOf("i64") })] };
  const { plan, planner } = clusterOf([{ name: "one", shared: ["web"], files }]);
  const found = (tokenClass: number): readonly Finding[] => [{ field: "took", tokenClass, position: 0 }];
  const SUM = "SELECT sum(took) FROM 'web:*'";

  test("is rebuilt from only itself and the findings, with different vertices", async () => {
    const narrow = expectManifest(await plan(SUM));
    const wide = planner.widen(narrow, found(TOKEN_CLASS.fraction));
    if (wide === undefined) throw new Error("expected integers to widen to doubles");
    const { planDigest, files: read, ...others } = expectManifest(wide);
    expect(read).toEqual(narrow.files.map((each) => ({ ...each, format: formatOf("f64<i64") })));
    expect({ ...narrow, ...others }).toEqual({ ...narrow, widenings: 1 });
    expect(planDigest).not.toBe(narrow.planDigest);
    expect(planner.widen(structuredClone(narrow), found(TOKEN_CLASS.fraction))).toEqual(wide);
    expect(planner.widen(expectManifest(wide), found(TOKEN_CLASS.fraction))).toBeUndefined();
  });

  test("is unchanged if its types were declared, and is refused if the query is invalid with the wider ones", async () => {
    const given = expectManifest(await plan(SUM, { format: formatOf("i64") }));
    expect(planner.widen(given, found(TOKEN_CLASS.fraction))).toBeUndefined();
    const probe = planner.widen(expectManifest(await plan(SUM)), found(TOKEN_CLASS.comma));
    if (probe === undefined) throw new Error("expected a scan for the value with a comma");
    const columns = ["_node", "_file", "value"].map((name) => ({ name, type: "string" }) as const);
    const value = { columns, rows: [[null, "web:b.log", "1,5"]], counters: NO_COUNTERS };
    expect(planner.proceed(expectManifest(probe), value)).toMatchObject({
      code: "invalid-query",
      message: expect.stringMatching(/took is text with commas.*took is "1,5" in web:b.log/),
    });
  });
});

describe("a query with a subquery", () => {
  const { plan, planner } = clusterOf([{ name: "one", shared: ["web"], files: { web: [file("a.log")] } }]);
  const columns = [{ name: "avg(bytes)", type: "f64" }] as const;
  const resultOf = (rows: readonly (readonly Value[])[]): ResultTable => ({ columns, rows, counters: NO_COUNTERS });

  test("is planned one subquery at a time, each with the earlier results", async () => {
    const sql = "SELECT count(*) FROM 'web:*' WHERE bytes > (SELECT avg(bytes) FROM 'web:*')";
    const first = expectManifest(await plan(sql));
    expect(planner.queryPlanOf(first).map.filter).toBeNull();
    const second = planner.proceed(first, resultOf([[512.5]]));
    if (second === undefined) throw new Error("expected the query to continue with the subquery result");
    const manifest = expectManifest(second);
    expect(manifest).toMatchObject({ files: first.files, widenings: 1 });
    expect(JSON.stringify(planner.queryPlanOf(manifest).map.filter)).toContain("512.5");
    expect(planner.proceed(structuredClone(first), resultOf([[512.5]]))).toEqual(second);
    expect(planner.proceed(manifest, resultOf([[3n]]))).toBeUndefined();
  });

  test("is refused if a scalar subquery has several rows, or a result is too large to send", async () => {
    const manifest = expectManifest(await plan("SELECT count(*) FROM 'web:*' WHERE url = (SELECT url FROM 'web:*')"));
    expect(planner.proceed(manifest, resultOf([["/a"], ["/b"]]))).toMatchObject({
      code: "invalid-query",
      message: expect.stringContaining("returns 2 rows where one value is needed"),
    });
    const large = "x".repeat(9 * 2 ** 20);
    expect(planner.proceed(manifest, resultOf([[large]]))).toMatchObject({
      message: expect.stringContaining("group or filter its rows"),
    });
  });
});

test("a job that continues another has its own notes on the query, and the earlier notes on the files", async () => {
  const format = `json:${JSON.stringify(Array.from({ length: 1000 }, (_, key) => [`k${key}`, "i64"]))}`;
  const web = [file("a.log", 1, { format, note: "a note on the file" })];
  const { plan } = clusterOf([{ name: "one", own: ["web"], files: { web } }]);
  const earlier = expectManifest(await plan("SELECT * FROM 'web:*.log' LIMIT 1"));
  expect(earlier.notes).toEqual(["web on one: a note on the file", expect.stringContaining("SELECT * may omit")]);
  const later = expectManifest(await plan("SELECT count(*) FROM 'web:*.log'", {}, { earlier }));
  expect(later.notes).toEqual(["web on one: a note on the file"]);
});
