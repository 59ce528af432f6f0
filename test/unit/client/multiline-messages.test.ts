/** Where records start and end in logs with multiline messages. */

import { expect, test } from "vitest";
import { query } from "./query-lines.js";

const rowsOf = async (lines: readonly string[], columns = "_level, _message") =>
  (await query(lines, `SELECT ${columns}`)).rows;

const TRACEBACK = ["Traceback (most recent call last):", '  File "cart.py", line 17', "    load()", "KeyError: 7"];

test.each(["Mar  2 10:15:30 web-1 shop[7]: ", "2026-03-02T10:15:30.1+00:00 app[web.1]: ", "2026-03-02 10:15:30 "])(
  "the lines of a value after the header %j are rows, with a note",
  async (header) => {
    const { rows, notes } = await query([`${header}options: {`, `${header}  fast: true`]);
    expect(rows).toHaveLength(2);
    expect(notes).toMatch(/header on every line/);
  },
);

test.each([
  ["an error without a level", ["Internal Server Error: /cart", ...TRACEBACK], '"GET /cart HTTP/1.1" 500 80'],
  ["an error with unindented text", ["[error] it ended", "Server: shop:4000", "Request: POST /"], "[info] ready"],
  [
    "an open bracket",
    ['10:15:30.123 [main] INFO  shop.Env - [name: "A"', 'value: "on the left"', "]"],
    "10:15:31.123 [main] INFO  shop.Env - done",
  ],
  [
    "an indented header",
    ["  2026-03-02T10:15:30.1Z  INFO shop: ready", "    at src/main.rs:17"],
    "  2026-03-02T10:15:31.1Z  WARN shop: slow",
  ],
  ["an error of Go", ["shop 2026-03-02 10:15:30 ERROR no cart", "main.load", "/src/cart.go:17 +0x1b"], "[s6] ready"],
  ["an exception of Ruby", ["/shop/a.rb:5:in `run': no port", "\tfrom /shop/b.rb:7:in `start'"], "Listening on 80"],
])("the lines after %s belong to its record", async (_, record, other) => {
  const { rows } = await query([other, ...record, other, ...record], "SELECT _raw");
  expect(rows).toEqual([other, record.join("\n"), other, record.join("\n")]);
});

test.each([
  ["an error with details", ["ERROR: [2] bootstrap checks failed", "[1]: too few files", "[2]: too few threads"]],
  ["a line of Bitnami", [" 09:49:38.30 INFO  ==> ** Starting MySQL **"]],
  ["a banner", ["  .   ____          _", " /\\\\ / ___'_ __ _ _(_)_ __  __ _ \\ \\", "( ( )\\___ | '_ | \\ \\"]],
])("%s from another program is one row", async (_, record) => {
  const ready = "[2026-03-02T10:15:30,123][INFO ][o.e.n.Node] [node-1] ready";
  expect(await rowsOf([ready, ...record, ready], "_raw")).toEqual([ready, record.join("\n"), ready]);
});

test("a short first line is a row", async () => {
  const rows = await rowsOf(["Starting Neo4j.", "2026-03-02 10:15:30.123+0000 INFO  ready"]);
  expect(rows).toEqual(["null|Starting Neo4j.", "info|ready"]);
});

test("in Rails, every line of a request has the time of the first, and the last has its level", async () => {
  const lines = [
    'Started GET "/cable/" [WebSocket] for ::1 at 2026-03-02 11:15:30 +0100',
    "Processing by CartsController#show as HTML",
    "Completed 500 Internal Server Error in 5ms",
    "Completed 404 jobs",
  ];
  expect(await rowsOf(lines, "strftime(_time, '%H:%M'), _level, _message")).toEqual(
    ["10:15|null", "10:15|null", "10:15|error", "10:15|null"].map((start, index) => `${start}|${lines[index]}`),
  );
});

test("a row without a header gets a note if it may belong to the previous one", async () => {
  const { rows, notes } = await query(["10:15:30,123 INFO  [shop] status report", "two services are missing"]);
  expect(rows).toHaveLength(2);
  expect(notes).toMatch(/may belong to the previous record/);
});

test("a leading dash is text, not a missing timestamp", async () => {
  const lines = ["ready", "- one item", "-x", "bye", "2026-03-02 10:15:30 stopped"];
  expect(await rowsOf(lines, "_message")).toEqual([...lines.slice(0, -1), "stopped"]);
});

test("data continues a record of a plain log, but a sentence does not", async () => {
  const record = ["[debug] QUERY OK", "SELECT id FROM carts", "↳ shop/carts.ex:17"];
  const rows = await rowsOf([...record, "Rebuilding...", "[info] ready"], "_raw");
  expect(rows).toEqual([record.join("\n"), "Rebuilding...", "[info] ready"]);
});

test("a crash of Ruby after a routine message is a record of its own", async () => {
  const lines = ["I, [2026-03-02T10:15:30.1 #9]  INFO -- : ready", "/a.rb:5:in `run': gone", "\tfrom /b.rb:7:in `go'"];
  expect(await rowsOf(lines, "_raw")).toEqual([lines[0], lines.slice(1).join("\n")]);
});

test("the lines of Redis's signal handler are rows with a time", async () => {
  const ready = "7:M 02 Mar 2026 10:14:30.123 * Ready";
  const { rows } = await query([ready, ready, "7:signal-handler (1772446530) Received SIGTERM"]);
  expect(rows[2]).toBe("2026-03-02 10:15|null|Received SIGTERM");
});

test("a build date is not the time of its line", async () => {
  const lines = ["workers: 4", "os: Linux-3.10 #1 SMP Mon Jul 29 17:46:05 UTC 2019", "machine: x86_64"];
  expect(await rowsOf(lines, "_time")).toEqual(["null", "null", "null"]);
});

test.each(["FROM orders", "Please restart the server"])(
  "%j continues an info message of a known format",
  async (line) => {
    const start = "2026-03-02 10:15:30,123 - shop - INFO - next";
    expect(await rowsOf([start, line, start], "message")).toEqual([`next\n${line}`, "next"]);
  },
);
