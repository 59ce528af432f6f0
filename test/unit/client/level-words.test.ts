/** Which word or timestamp of a line supplies a canonical column, if it has several candidates. */

import { expect, test } from "vitest";
import { query } from "./query-lines.js";

const TIME = "2026-03-02 10:15:30";
const SYSLOG = "Mar  2 18:15:30 web-1";

test.each([
  [`${TIME} Running as SYSTEM`, "null|Running as SYSTEM"],
  [`${TIME} set the log level DEBUG`, "null|set the log level DEBUG"],
  [`${TIME} db INFO ready`, "info|ready"],
  [`[${TIME} PM] dbug: Shop.Cart[1]`.replace("10:", "01:"), "debug|Shop.Cart[1]"],
  [`${TIME} severity=INFO, ready`, "info|ready"],
  [`[${TIME} WARN  shop::cart] slow`, "warn|slow"],
  [`[${TIME}] http: GET /cart (13 ms) 502`, "error|http: GET /cart (13 ms) 502"],
  [`${TIME} heroku[web.1]: Error R14`, "error|heroku[web.1]: Error R14"],
  [`"Mar 2, 2026 @ 10:15:30.123",WARN,"slow"`, `warn|"Mar 2, 2026 @ 10:15:30.123",WARN,"slow"`],
  [`${TIME} INFO ids=1,2] done`, "info|ids=1,2] done"],
  [`E  [${TIME} +0000] [13] [INFO] ready`, "info|ready"],
  [`E  ${TIME} no cart`, "error|no cart"],
  [`${TIME} init.go:87:Init() [T] ready`, "trace|ready"],
  [`shop ${TIME} [Success] added a user`, "info|added a user"],
  ["[Nest] 7  - 02/04/2025 10:15:30     LOG up", "info|[Nest] 7  - 02/04/2025 10:15:30     LOG up"],
  [`${SYSLOG} user.err shop: no cart`, "error|shop: no cart"],
  ["2026-03-02T10:15:30.1Z info FLAG: --port=80", "info|FLAG: --port=80"],
  ["2026-03-02T10:15:30.1Z INFO shop::Cart: ready", "info|ready"],
  ["INFO:shop::cart: ready", "info|shop::cart: ready"],
  ['INFO:     192.0.2.7:1 - "GET / HTTP/1.1" 500', 'error|192.0.2.7:1 - "GET / HTTP/1.1" 500'],
  [`${SYSLOG} kernel: kworker/0    D    0     5`, "null|kworker/0    D    0     5"],
  [`${SYSLOG} auth.warn sshd[7]: bad key`, "warn|bad key"],
])("%s", async (line, row) => {
  expect((await query([line, line], "SELECT _level, _message")).rows).toEqual([row, row]);
});

test("a record of a Kubernetes component is an error if it has no verbosity", async () => {
  const start = '{"ts":1772446530053.9,"caller":"kubelet.go:17","msg":"sync"';
  const { rows } = await query([`${start},"v":2,"err":"slow"}`, `${start},"err":"gone"}`], "SELECT _level");
  expect(rows).toEqual(["info", "error"]);
});

test("a request header is not the message", async () => {
  const line = '{"level":30,"time":1772446530000,"req":{"headers":{"sec-ch-ua":"Not A Brand"}}}';
  expect((await query([line], "SELECT _message")).rows).toEqual([line]);
});

test("a timestamp with a zone takes precedence over a syslog header without one", async () => {
  const line = `${SYSLOG} shop[7]: 2026-03-02T10:15:30Z pid=7 INFO: ready`;
  const lines = [line, `${SYSLOG} backup[8]: 2019-01-01 03:00:00 removed`, `${SYSLOG} cron[9]: done`];
  const { rows } = await query(lines, "SELECT strftime(_time, '%H'), strftime(time, '%H')");
  expect(rows).toEqual(["10|18", "18|18", "18|18"]);
});

test.each([
  [`${SYSLOG} net[7]: <info>  [1772446530.8914] connected`, /differ by hours/],
  [`2026-03-02T10:15:30Z shop [info][${TIME} WRN] slow`, /two levels/],
  ['ERROR 2026-03-02T10:15:30Z [pod: shop] time="2026-03-02T10:15:30Z" level=info msg=up', /two levels/],
])("%s gets a note", async (line, note) => {
  expect((await query([line, line])).notes).toMatch(note);
});

test("a W3C field can have a name that is not ASCII", async () => {
  const lines = ["#Fields: date time größe cs-method sc-status", `${TIME} 5 GET 502`];
  expect((await query(lines, "SELECT _level")).rows).toEqual(["error"]);
});

const FLY = "2026-03-02T10:15:30Z app[7a] ams [info]";
const FOUNDRY = "   2026-03-02T10:15:30.12+0000 [APP/PROC/WEB/0] ERR ";

test.each([
  [`${FLY}[WARN] no cart`, "warn"],
  [`${FLY}no cart`, "info"],
  [`${FLY}{"level":50,"msg":"no cart"}`, "error"],
  [`${FOUNDRY}[WARN] no cart`, "warn"],
  [`${FOUNDRY}no cart`, "null"],
  [`${FOUNDRY}{"level":30,"msg":"saved"}`, "info"],
  ["2026-03-02T10:15:30Z [worker 1/4] ERR no cart", "error"],
  ["2026-03-02T10:15:30Z [main] api [info] retried after ERROR 7", "info"],
  ['[2026-03-02T10:15:30.123Z] {"level":40,"msg":"no cart"}', "warn"],
  ['2026-03-02T10:15:30.123+00:00\t{"level":40,"msg":"no cart"}', "warn"],
])("a platform's prefix does not hide the level of %s", async (line, level) => {
  expect((await query([line, line], "SELECT _level, minute(_time)")).rows).toEqual([`${level}|15`, `${level}|15`]);
});

test.each([
  ["_level >= 'warn'", "_level IN ('warn', 'error', 'fatal')"],
  ["_level BETWEEN 'error' AND 'fatal'", "_level IN ('error', 'fatal')"],
  ["_level = 'ERROR'", "_level is never 'ERROR'; write 'error'"],
  ["_level IN ('error', 'warning')", "write 'warn'"],
])("%s is rejected, unless _level is the log's own key", async (condition, advice) => {
  const sql = `SELECT count(*) WHERE ${condition}`;
  await expect(query(['{"level":"error"}'], sql)).rejects.toThrow(advice);
  expect((await query(['{"_level":"DEBUG"}'], sql)).rows).toEqual(["0"]);
});
