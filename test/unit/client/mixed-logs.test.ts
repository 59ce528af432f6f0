/** Logs that mix formats, and the notes on canonical columns that are missing or guessed. */

import { describe, expect, test } from "vitest";
import { ACCESS, CANONICAL, KLOG, PINO, POSTGRES, query } from "./query-lines.js";

describe("a file that mixes formats", () => {
  const MIXED = [POSTGRES, "\tsecond line", PINO, POSTGRES, KLOG, POSTGRES];

  test("has a row for each record of each format", async () => {
    const ready = "2026-03-02 10:15|info|ready";
    expect(await query(MIXED)).toMatchObject({
      rows: [
        `${ready}\n\tsecond line`,
        "2026-03-02 10:16|error|cart is gone",
        ready,
        "2026-03-02 10:17|warn|no config",
        ready,
      ],
      unparsed: 0,
    });
  });

  test("has the columns of its main format, and a query that reads them gets a note", async () => {
    const { rows, notes } = await query(MIXED, "SELECT pid, level");
    expect(rows).toEqual(["7|LOG", "null|null", "7|LOG", "null|WARNING", "7|LOG"]);
    expect(notes).toMatch(/Several formats are mixed .* pass --format postgresql\./);
  });

  test("skips the other records with --format", async () => {
    expect(await query(MIXED, "SELECT count(*)", "postgresql")).toMatchObject({ rows: ["3"], unparsed: 2 });
  });

  test("keeps the fields of a wrapper", async () => {
    const lines = [
      `db-1   | ${POSTGRES}`,
      "api-1  | hello",
      `db-1   | ${POSTGRES}`,
      `api-1  | ${PINO}`,
      `db-1   | ${POSTGRES}`,
    ];
    const { rows } = await query(lines, "SELECT service, _level, _message WHERE service = 'api-1'");
    expect(rows).toEqual(["api-1|null|hello", "api-1|error|cart is gone"]);
  });

  test("does not append a record with only a time of day to the previous one", async () => {
    const lines = [POSTGRES, "10:15:31.137 WARN [Grid] slow", POSTGRES];
    expect((await query(lines, "SELECT _level")).rows).toEqual(["info", "warn", "info"]);
  });

  test("is not assumed because of a banner or a damaged line", async () => {
    const lines = ["> node server.js", PINO, PINO.slice(0, -9), PINO, PINO];
    expect(await query(lines, "SELECT count(*)")).toMatchObject({ rows: ["3"], unparsed: 2 });
  });

  test("has only requests as rows if it is an access log, but all records in records()", async () => {
    const lines = [KLOG, ACCESS, ACCESS];
    expect(await query(lines, "SELECT count(*)")).toMatchObject({ rows: ["2"], unparsed: 1 });
    expect((await query(lines, `${CANONICAL} FROM records() LIMIT 1`)).rows).toEqual([
      "2026-03-02 10:17|warn|no config",
    ]);
  });

  test("can have several unknown layouts", async () => {
    const lines = ["kiosk-3 22.03.2026 10:15:30 [info] open", "[23-Mar-2026 10:16:30] WARNING: slow", "bye"];
    expect((await query(lines)).rows).toEqual([
      "2026-03-22 10:15|info|open",
      "2026-03-23 10:16|warn|slow",
      "null|null|bye",
    ]);
  });
});

describe("a time or a level after the start of a line", () => {
  test.each([
    ["a process ID", "[1] 2026/03/02 10:15:30.795736 [WRN] disk is full", "disk is full"],
    ["pairs", "2026-03-02T10:15:30.529Z pid=85 tid=9uo WARN: disk is full", "disk is full"],
    ["a level", "WARN[2026-03-02T10:15:30.5Z] disk is full  id=7 type=ssd", "disk is full  id=7 type=ssd"],
    ["indentation", "    2026/03/02 10:15:30 [WARN] disk is full", "disk is full"],
  ])("is found after %s, without a note", async (_, line, message) => {
    const row = `2026-03-02 10:15|warn|${message}`;
    expect(await query([line, line, line])).toMatchObject({ rows: [row, row, row], notes: "" });
  });

  test("the jail of fail2ban stays in the message", async () => {
    const line = "2026-03-02 10:15:30,123 fail2ban.actions   [47]: NOTICE  [sshd] Ban 192.0.2.7";
    const { rows } = await query([line, "  again"], "SELECT jail, message, _message");
    expect(rows).toEqual(["sshd|Ban 192.0.2.7\n  again|[sshd] Ban 192.0.2.7\n  again"]);
  });

  test("text before pairs stays in the message", async () => {
    const line = "CEF:0|Acme|gate|1.0|100|worm was stopped|10|src=192.0.2.1 dst=192.0.2.2 spt=1232";
    expect((await query([line, line], "SELECT _message")).rows).toEqual([line, line]);
  });
});

describe("lines without the header of a record", () => {
  const GO = "2026/03/02 10:15:30 [INFO] ready";

  test("get a note if they are appended, unless they are a stack trace", async () => {
    expect((await query([GO, "linux/amd64", GO])).notes).toMatch(/appended to the previous record/);
    expect((await query([GO, "java.io.IOException: gone", "\tat a.B.c(B.java:1)", GO])).notes).toBe("");
  });

  test("are rows if they are a leading banner or come from AWS Lambda", async () => {
    const lines = ["Using the default profile", GO, "END RequestId: 7", GO];
    const { rows } = await query(lines, "SELECT _message");
    expect(rows).toEqual(["Using the default profile", "ready", "END RequestId: 7", "ready"]);
  });

  test("are rows if they have a timestamp in another layout", async () => {
    const lines = [GO, GO, '192.0.2.7:4167 - [02/Mar/2026:10:16:11 +0000] 59 "A IN shop." NOERROR'];
    expect((await query(lines, "SELECT strftime(_time, '%M')")).rows).toEqual(["15", "15", "16"]);
  });

  test("continue a record of a plain log if they are indented", async () => {
    const { rows } = await query(["[debug] Processing", "  Parameters: %{}", "[info] Sent"], "SELECT _level, _message");
    expect(rows).toEqual(["debug|Processing\n  Parameters: %{}", "info|Sent"]);
  });
});

describe("the output of another program", () => {
  const NGINX = "2026/03/02 10:15:30 [notice] 1#1: ready";
  const TRACE = ["CartError: no cart", "    at load (cart.js:1:2) {", "  code: 'ERR_NO_CART'", "}"];
  const NEST = "[Nest] 7  - 03/22/2026, 10:15:30 AM   ERROR [Cart] failed";
  const PYTHON = ["Traceback (most recent call last):", '  File "cart.py", line 1', "KeyError: 7"];
  const rowsOf = async (lines: readonly string[]) => {
    const { rows, unparsed } = await query(lines, "SELECT _level, _message");
    expect(unparsed).toBe(0);
    return rows;
  };

  test.each([
    ["a script's name", [NGINX, "/start.sh: waiting for the disk", NGINX], "null|/start.sh: waiting for the disk"],
    ["a level", [POSTGRES, "initdb: [Warning] no password", POSTGRES], "warn|no password"],
    ["an exception", [PINO, ...TRACE, PINO], `null|${TRACE.join("\n")}`],
    ["a traceback", [PINO, ...PYTHON, PINO], `null|${PYTHON.join("\n")}`],
  ])("is one row if it starts with %s", async (_, lines, row) => {
    expect(await rowsOf(lines)).toEqual([expect.any(String), row, expect.any(String)]);
  });

  test("is a row without a label too, if the file starts with a banner", async () => {
    const lines = ["Starting up, please wait", POSTGRES, "done", POSTGRES, ...PYTHON];
    const rows = ["null|Starting up, please wait", "info|ready", "null|done", `info|ready\n${PYTHON.join("\n")}`];
    expect(await rowsOf(lines)).toEqual(rows);
  });

  test("is not assumed after a line that announces more", async () => {
    const lines = [`${POSTGRES}:`, "cart: is empty now", POSTGRES];
    expect(await rowsOf(lines)).toEqual(["info|ready:\ncart: is empty now", "info|ready"]);
  });

  test.each(["", "api-1  | "])("ends a record of a plain log after %j, but a stack trace does not", async (prefix) => {
    const lines = [NEST, ...TRACE, "worker exited", NEST].map((line) => prefix + line);
    const failed = "error|[Cart] failed";
    expect(await rowsOf(lines)).toEqual([`${failed}\n${TRACE.join("\n")}`, "null|worker exited", failed]);
  });

  test("gets a note in an access log, but a damaged request does not", async () => {
    const notesWith = async (line: string) => (await query([ACCESS, line, ACCESS])).notes;
    expect(await notesWith("[GIN-debug] Listening on :8080")).toMatch(/Only requests are rows .* FROM records\(\)/);
    expect(await notesWith(ACCESS.replace("502 80", "502 x"))).toBe("");
  });

  test.each(["shop.errors.OutOfStock: 7", '"} ', "[previous exception] [object] (Gone(code: 7))"])(
    "is a row, but %j stays in its stack trace",
    async (last) => {
      const trace = [...PYTHON.slice(0, 2), last];
      const rows = await rowsOf([POSTGRES, "worker: shutting down", POSTGRES, ...trace]);
      expect(rows).toEqual(["info|ready", "null|worker: shutting down", `info|ready\n${trace.join("\n")}`]);
    },
  );

  test.each([
    ["before the frames", ["hint: try another cart", ...PYTHON]],
    ["before the frames of PHP", ["hint: try another cart", "[stacktrace]", "#0 /shop/Cart.php(17): load()"]],
    ["after a frame", ["    at load (cart.js:1:2)", "hint: try another cart"]],
  ])("is not assumed because of text %s", async (_, trace) => {
    expect(await rowsOf([POSTGRES, ...trace, POSTGRES])).toEqual([`info|ready\n${trace.join("\n")}`, "info|ready"]);
  });

  test("is a row among syslog records, which keep their columns", async () => {
    const syslog = "<133>Mar  2 10:15:30 box shop[7]: backend is up";
    const lines = [syslog, "[WARNING]  (7) : backend is slow", syslog];
    const rows = ["info|shop", "warn|null", "info|shop"];
    expect(await query(lines, "SELECT _level, app")).toMatchObject({ rows, unparsed: 0 });
  });

  test.each(["[INFO] lookup", "2026-03-02 10:15:30 lookup of the"])(
    "is not a CSV header above lines that start with %j",
    async (start) => {
      const line = `${start} shop.example flags aa,rd,17`;
      expect(await rowsOf(["Resolver 2", "linux/amd64, go1.22.0, abc123", line, line, line])).toHaveLength(5);
    },
  );

  test.each([
    ["Start time,Open carts", "Mon Mar 02 2026 11:15:30 GMT+0100 (Central European Time),7"],
    ["message,carts", "ERROR the cart is gone,7"],
  ])("is not assumed for a title above the CSV header %j", async (header, row) => {
    expect((await query(["Daily report", header, row, row], "SELECT *")).rows).toEqual(
      new Array(2).fill(expect.stringMatching(/\|7$/)),
    );
  });

  test("does not turn a log into CSV", async () => {
    const line = "2026-03-02 10:15:30,833 WARN  [shop.Cart] (main) no cart";
    expect(await rowsOf(["Building the cache, please wait.", line, line])).toContain("warn|no cart");
  });
});

test("the details of a PostgreSQL message have no level", async () => {
  const lines = ["ERROR:  no cart", "STATEMENT:  SELECT 1"].map((text) => POSTGRES.replace("LOG:  ready", text));
  expect((await query(lines, "SELECT level, _level")).rows).toEqual(["ERROR|error", "STATEMENT|null"]);
});

test("a number with three decimals after the user agent is the request time", async () => {
  const lines = [`${ACCESS} 0.027`, `${ACCESS} 1.500 1.499`];
  expect((await query(lines, "SELECT request_time")).rows).toEqual(["0.027", "1.5"]);
});

test("timestamps without a year take it from others of the same day", async () => {
  const { rows, notes } = await query([KLOG, KLOG, "2023/03/02 10:18:00 [notice] 1#1: ready"], "SELECT year(_time)");
  expect(rows).toEqual(["2023", "2023", "2023"]);
  expect(notes).not.toMatch(/no year/);
});

test.each(["févr. 02", "Feb 02", "фев 02", "2月 02", "helmi 02"])("a journal can have the date %j", async (date) => {
  const { rows } = await query([`${date} 10:15:30 box cron[1]: done`], `${CANONICAL}, app`);
  expect(rows).toEqual(["2026-02-02 10:15|null|done|cron"]);
});

test("local times in a container's log get a note", async () => {
  const notesAt = async (hour: string) =>
    (await query([`2026-03-02T${hour}:15:30.5Z stdout F 2026-03-02 10:15:30 INFO ready`])).notes;
  expect(await notesAt("17")).toMatch(/differ by hours from others in the same or adjacent lines.* --log-tz/);
  expect(await notesAt("10")).toBe("");
});

test("an ambiguous time zone gets a note", async () => {
  const notesIn = async (zone: string) => (await query([`2026-03-02 10:15:30.024 ${zone} [7] LOG:  ready`])).notes;
  expect(await notesIn("CST")).toMatch(/is ambiguous.*US Central/);
  expect(await notesIn("CET")).toBe("");
});

test("a record of .NET's console does not continue another record", async () => {
  const host = "[2026-03-02T10:15:30.123Z] host started";
  const { rows } = await query([host, "fail: Shop.Cart[1]", "      no cart", host], "SELECT _level");
  expect(rows).toEqual(["null", "error", "null"]);
});

test("the lines of a Compose service without records are rows, but a damaged record is not", async () => {
  const shop = new Array(3).fill(`shop-1  | ${PINO}`);
  const count = (line: string) => query([...shop, line], "SELECT count(*)");
  expect(await count("proxy-1 |   please upgrade")).toMatchObject({ rows: ["4"], unparsed: 0 });
  expect(await count('shop-1  | is gone"}')).toMatchObject({ rows: ["3"], unparsed: 1 });
});

test("a padded level in brackets is not PostgreSQL's process ID", async () => {
  const { rows } = await query([KLOG, KLOG, "2026-03-02 10:15:30.123 [WARN ]  :  no cart"], "SELECT _level");
  expect(rows).toEqual(["warn", "warn", "warn"]);
});

test.each(["[7] 2026/03/02 10:16:30.123456 [WRN] slow", "Mar 02, 2026 10:16:30.123 [0x16b] WARN - slow"])(
  "%j has a time and a level, so it does not continue a record",
  async (line) => {
    const { rows } = await query([POSTGRES, line, POSTGRES, POSTGRES], "SELECT minute(_time), _level");
    expect(rows).toEqual(["15|info", "16|warn", "15|info", "15|info"]);
  },
);

test("an unindented line does not continue a record of .NET, which indents its messages", async () => {
  const record = ["warn: Shop.Cart[35]", "      no cart"];
  const { rows } = await query([...record, "Hosting environment: Test", ...record], "SELECT _level");
  expect(rows).toEqual(["warn", "null", "warn"]);
});

test("a plain request among JSON records is a row with the level of its status", async () => {
  const { rows } = await query([PINO, "POST /cart 404 21.045 ms - 77", PINO], "SELECT _level");
  expect(rows).toEqual(["error", "warn", "error"]);
});

test.each([PINO, POSTGRES])("the first line of docker compose up is a header before %s", async (record) => {
  const lines = ["Attaching to shop-1", `shop-1  | ${record}`, `shop-1  | ${record}`];
  expect(await query(lines, "SELECT count(*)")).toMatchObject({ rows: ["2"], unparsed: 0 });
});

test("the output that an error announces stays in its record", async () => {
  const error = ["2026-03-02 10:15:30,123 - shop - ERROR - child failed:", "stdout: 2026-03-02 09:00:00 INFO started"];
  expect((await query([...error, ...error], "SELECT _level")).rows).toEqual(["error", "error"]);
});
