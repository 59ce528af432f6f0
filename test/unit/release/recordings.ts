/** Records what a checkout plans and computes in a cluster that has a node of the previous release. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { canonicalJson } from "../../../src/base/canonical-json.js";
import { digestOf } from "../../../src/base/digest.js";
import { RELEASE_REVISION } from "../../../src/job/releases.js";

export interface Planned {
  readonly sql: string;
  readonly format: string;
}

export interface Recording extends Planned {
  /** The directory of `corpus` whose log is scanned. */
  readonly log?: string;
  /** Short digests of the manifest, the plan, the root's vertex key and, with `log`, the groups. */
  readonly digests: string;
}

const CORPUS = "test/unit/engine/formats/corpus";
const ALL_COLUMNS = "SELECT *, _time, _level, _message, _client, _user, count(*) GROUP BY ALL";
const NESTED =
  'json:[["ts","timestamp"],["tags","string"],["items","string"],["msg","string"],["client","string"],["n","i64"]]';

/** What earlier releases planned differently. The query cases have only an access log. */
const NESTED_QUERIES = [
  "SELECT first(msg), last(msg), any_value(msg), string_agg(msg, ',')",
  "SELECT len(list(n)), contains(list(msg), 'a')",
  "SELECT unnest(tags), count(*) GROUP BY 1",
  "SELECT tags[1], json_array_length(tags) WHERE list_contains(tags, 'a')",
  "SELECT ip_prefix(client, 24), (max(ts) - min(ts)) / count(*) GROUP BY 1",
  "SELECT items.sku, count(*) WHERE items.price > 3 GROUP BY 1",
  "SELECT workload, count(*) GROUP BY 1",
  "SELECT count(*) FROM logs a ANTI JOIN (SELECT 1 AS n) b ON a.n = b.n",
];

const shortDigest = (value: unknown): string => digestOf(canonicalJson(value)).slice(0, 8);

/** Returns the queries of a checkout's query cases, and one query for each log of its corpus. */
export async function casesOf(checkout: string): Promise<readonly Omit<Recording, "digests">[]> {
  const { caseFiles } = await import(join(checkout, "test/query-cases/read-cases.ts"));
  const queries: string[] = caseFiles().flatMap(({ cases }) => cases.map(({ sql }) => sql));
  const formatOf = (log: string): string =>
    /^format: (.*)/.exec(readFileSync(join(checkout, CORPUS, log, "expected.txt"), "utf8"))?.[1] ?? "";
  return [
    ...[...new Set(queries)].map((sql) => ({ sql, format: "combined" })),
    ...NESTED_QUERIES.map((sql) => ({ sql, format: NESTED })),
    ...readdirSync(join(checkout, CORPUS)).map((log) => ({ sql: ALL_COLUMNS, format: formatOf(log), log })),
  ];
}

/** Returns `Recording.digests`, or the message with which the checkout refuses the query. */
export async function digestsOf(
  checkout: string,
  { sql, format, log }: Omit<Recording, "digests">,
): Promise<string | { readonly message: string }> {
  const load = (path: string) => import(join(checkout, `${path}.ts`));
  const { clusterOf, file } = await load("test/unit/planner/planned-cluster");
  const holder = { own: ["web"], files: { web: [file("a.log", 2, { format })] } };
  const { plan, planner } = clusterOf([
    { name: "one", ...holder },
    { name: "two", ...holder, revisions: { [RELEASE_REVISION]: 0 } },
  ]);
  const planned = await plan(sql, { inputs: ["web:*.log"] });
  if ("code" in planned) return planned;
  // Nodes need not agree on text that is only shown.
  const { notes: _notes, typedNotes: _typedNotes, lackingFeatures: _lackingFeatures, ...shared } = planned;
  // Both releases advertise these revisions, so it makes no difference whether a job lists them.
  const listed = Object.entries(shared.revisions).filter(([name]) => !/(?::date|date-call|sql-syntax)$/.test(name));
  const manifest = { ...shared, revisions: Object.fromEntries(listed) };
  const { map, finish } = planner.queryPlanOf(planned);
  const [{ rootOf }, { treeShapeOf }] = [await load("src/job/tree"), await load("src/job/manifest")];
  const { VertexKeys } = await load("src/job/vertex-key");
  const values = [manifest, [map, finish], new VertexKeys(manifest).keyOf(rootOf(treeShapeOf(planned)))];
  if (log === undefined) return values.map(shortDigest).join(" ");

  const { Kernels } = await load("src/engine/kernels/kernels");
  const { VertexAccumulator } = await load("src/engine/vertex-accumulator");
  const { memoryReader, rowText, tableOf, wholeRange } = await load("test/unit/engine/plans");
  const bytes = readFileSync(join(import.meta.dirname, "../../..", CORPUS, log, "input.log"));
  const accumulator = new VertexAccumulator(Kernels.instantiate(), map);
  accumulator.scan(memoryReader(bytes), {
    ...wholeRange(bytes, planned.files[0].format),
    ...(planned.lackingFeatures && { isPrevious: true }),
  });
  return [...values, tableOf(accumulator, map).map(rowText)].map(shortDigest).join(" ");
}
