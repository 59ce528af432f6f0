import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("logmr_pod_columns_");
afterAll(() => removeDirectory(directory));

const UID = "0d1f6c2e-7b1a-4c57-9a3e-5f2b8c4d6e70";

function write(path: string, ...lines: readonly string[]): string {
  const file = join(directory, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, lines.map((line) => `2026-03-02T10:15:30.25Z stdout F ${line}\n`).join(""));
  return file;
}

const rowsOf = async (sql: string, ...files: readonly string[]) =>
  (await runLocalQuery({ sql, files, threads: 1 })).table.rows;

test.each([
  [`pods/shop_web-1_${UID}/nginx/0.log`, ["shop", "web-1", "nginx"]],
  [`pods/a_b.c_${UID}/cafe-1/12.log.20260302-101530`, ["a", "b.c", "cafe-1"]],
  [`pods/kube-system_etcd-a_${UID.replaceAll("-", "")}/etcd/0.log`, ["kube-system", "etcd-a", "etcd"]],
  [`containers/web-1_shop_side-car-${"0a".repeat(32)}.log`, ["shop", "web-1", "side-car"]],
  ["saved/shop_web_nginx.log", [null, null, null]],
])("The pod columns of %s", async (path, expected) => {
  const sql = "SELECT namespace, pod, container, _namespace, _pod, _container";
  expect(await rowsOf(sql, write(path, "hello"))).toEqual([[...expected, ...expected]]);
});

test("SELECT * omits the pod columns", async () => {
  const [row] = await rowsOf("SELECT *", write(`star/shop_web_${UID}/app/0.log`, "hello"));
  expect(row).toEqual(["hello", expect.any(BigInt), "stdout"]);
});

test("A log's own key wins only in the records that have it", async () => {
  const operator = write(`own/infra_operator_${UID}/app/0.log`, '{"n":1,"namespace":"shop"}', '{"n":2}');
  const other = write(`own/web_nginx_${UID}/app/0.log`, "hello");
  expect(await rowsOf("SELECT namespace, _namespace ORDER BY n", operator, other)).toEqual([
    ["shop", "infra"],
    ["infra", "infra"],
    ["web", "web"],
  ]);
});

test("GROUP BY prefers an alias with the name of a pod column", async () => {
  const files = ["web-1", "web-2"].map((pod) => write(`alias/shop_${pod}_${UID}/app/0.log`, pod));
  const sql = "SELECT regexp_extract(_file, '_(web)-', 1) AS pod, count(*) GROUP BY pod";
  expect(await rowsOf(sql, ...files)).toEqual([["web", 2n]]);
});

test("Other formats have no pod columns", async () => {
  const file = join(directory, "app.json");
  writeFileSync(file, '{"n":1}\n');
  await expect(rowsOf("SELECT pod", file)).rejects.toThrow('unknown column "pod"');
});

test.each([
  ["workload = 'api'", 1],
  ["namespace = 'shop' AND message = 'hello'", 2],
  ["pod LIKE 'api-%' AND container <> 'proxy'", 1],
  ["_workload IN ('db', 'api-gateway')", 2],
])("A filter on %s scans only the matching pods", async (condition, count) => {
  const pods = [
    `shop_api-7d4b9c8f6d-x2k9p_${UID}/app`,
    `shop_api-gateway-7d4b9c8f6d-x2k9p_${UID}/proxy`,
    `data_db-0_${UID}/db`,
  ];
  const files = pods.map((pod) => write(`skip/${pod}/0.log`, "hello"));
  const { table } = await runLocalQuery({ sql: `SELECT count(*) WHERE ${condition}`, files, threads: 1 });
  expect([table.rows, table.counters.lines]).toEqual([[[BigInt(count)]], count]);
});

test("A filter that also accepts other pods' records scans them", async () => {
  const files = [write(`or/a_x_${UID}/app/0.log`, "one"), write(`or/b_y_${UID}/app/0.log`, "two", "three")];
  expect(await rowsOf("SELECT count(*) WHERE namespace = 'a' OR message = 'two'", ...files)).toEqual([[2n]]);
  expect(await rowsOf("SELECT count(*) WHERE namespace = 'c'", ...files)).toEqual([[0n]]);
});
