/** Sizes, message templates and levels that are not where most logs have them. */

import { describe, expect, test } from "vitest";
import { ACCESS, query } from "./query-lines.js";

const jsonOf = (records: readonly object[]): readonly string[] => records.map((record) => JSON.stringify(record));

describe("sizes and durations", () => {
  const SIZES = jsonOf(["2 GB", "800kB", "40MiB", "512B", "3Mi", "1.5G"].map((size) => ({ size })));

  test.each([
    ["SELECT size WHERE size > '100MB'", ["2 GB", "1.5G"]],
    ["SELECT size WHERE size BETWEEN '1kb' AND '4 MB'", ["800kB", "3Mi"]],
    ["SELECT size WHERE size = '0.8MB'", ["800kB"]],
    ["SELECT size ORDER BY size", ["512B", "800kB", "3Mi", "40MiB", "1.5G", "2 GB"]],
    ["SELECT sum(size), min(size)", [`${2e9 + 800e3 + 43 * 2 ** 20 + 512 + 1.5 * 2 ** 30}|512`]],
  ])("%s", async (sql, rows) => {
    expect(await query(SIZES, sql)).toMatchObject({ rows, notes: "" });
  });

  test("a key that the sample lacks is compared as a size too", async () => {
    const lines = [...jsonOf(Array(3000).fill({ note: "x".repeat(60) })), ...SIZES];
    expect((await query(lines, "SELECT size WHERE size > '100MB'")).rows).toEqual(["2 GB", "1.5G"]);
  });

  test("an integer is compared with a size, unless its name has another unit", async () => {
    const lines = jsonOf([999, 1001].map((bytes) => ({ bytes, size_kb: bytes })));
    expect((await query(lines, "SELECT bytes WHERE bytes > '1kB'")).rows).toEqual(["1001"]);
    await expect(query(lines, "SELECT bytes WHERE size_kb > '1kB'")).rejects.toThrow(/is not an integer/);
  });

  test("sizes after an access log line and in a pattern's group are converted", async () => {
    const lines = ["900kB", "12MB"].map((size) => `${ACCESS} upload=${size}`);
    const sql = "SELECT upload WHERE upload > '1MB'";
    expect((await query(lines, sql)).rows).toEqual(["12MB"]);
    expect((await query(lines, sql, String.raw`re:.* upload=(?<upload>\d+[kM]B)`)).rows).toEqual(["12MB"]);
  });

  test("a label that looks like a size is matched as text", async () => {
    const lines = jsonOf(["12B", "12", "14B"].map((seat) => ({ seat })));
    expect((await query(lines, "SELECT seat WHERE seat = '12B'")).rows).toEqual(["12B"]);
  });

  test("units of time can be spelled out", async () => {
    const ordered = ["900nanos", "80.5micros", "3 ms", "2 seconds", "5min", "1d2h", "1.5d"];
    const lines = jsonOf(ordered.toReversed().map((took) => ({ took })));
    expect(await query(lines, "SELECT took ORDER BY took")).toMatchObject({ rows: ordered, notes: "" });
  });
});

describe("Serilog's templates", () => {
  const AT = "2026-04-17T15:09:10Z";

  test.each([
    [{ "@mt": "Cart {Id} of {User}", Id: 7, User: 'Zoë "Z"' }, 'Cart 7 of Zoë "Z"'],
    [{ "@mt": "{A:0.0} and {B} and {C:x}", "@r": ["1.0", "ff"], A: 1, B: null, C: 255 }, "1.0 and null and ff"],
    [{ "@mt": "Got {@Cart} as {$Type}", Cart: { n: 2 }, Type: "Cart" }, 'Got {"n":2} as Cart'],
    [{ "@mt": "{{{0}}} [{1,3}] [{1,-3}] {Gone} {a b}", 0: true, 1: 5 }, "{true} [  5] [5  ] {Gone} {a b}"],
    [{ "@mt": "No holes" }, "No holes"],
  ])("%j is filled in", async (record, message) => {
    expect((await query(jsonOf([{ "@t": AT, ...record }]), "SELECT _message")).rows).toEqual([message]);
  });

  test("the values can be under Properties, and the pattern is the template", async () => {
    const record = {
      Timestamp: AT,
      Level: "Warning",
      MessageTemplate: "{User} waited {Took:0.0} ms",
      Properties: { User: "ada", Took: 12 },
      Renderings: { Took: [{ Format: "0.0", Rendering: "12.0" }] },
    };
    const { rows } = await query(jsonOf([record]), "SELECT _message, _pattern LIKE '{User} waited%'");
    expect(rows).toEqual(["ada waited 12.0 ms|true"]);
  });
});

describe("levels", () => {
  const colored = (level: string): string => `\x1b[2m10:15:30\x1b[0m \x1b[31m${level}\x1b[0m shop: done`;

  test.each([
    [
      "ASA",
      ["Apr 17 2026 15:09:10 fw1 : %ASA-2-106001: Inbound denied", "Apr 17 2026 15:09:11 fw1 : %ASA-6-302013: Built"],
      "fatal,info",
    ],
    [
      "IOS",
      [
        "000041: *Apr 17 15:09:10.123: %LINK-3-UPDOWN: Gi0/1 is down",
        "000042: *Apr 17 15:09:11.123: %SYS-5-CONFIG_I: Configured",
      ],
      "error,info",
    ],
    [
      "IOS in syslog",
      ["Apr 17 15:09:10 sw1 41: %PM-4-ERR_DISABLE: bpduguard error", "Apr 17 15:09:11 fw1 %FTD-7-609001: Built"],
      "warn,debug",
    ],
    ["IOS XR", ["2026-04-17T15:09:10Z r1 ifmgr[7]: %PKT_INFRA-LINK-3-UPDOWN : Gi0/1 is down"], "error"],
    ["Huawei", ["Apr 17 2026 15:09:10 sw2 %%01IFNET/4/LINK_STATE(l)[3]: down"], "warn"],
    ["Get-WinEvent", ['"Id","LevelDisplayName"', '"7","Critical"', '"8","Verbose"'], "fatal,trace"],
    [
      "German Windows",
      jsonOf([
        { Level: 2, LevelDisplayName: "Fehler" },
        { Level: 3, LevelDisplayName: "Warnung" },
      ]),
      "error,warn",
    ],
    ["Fluent Bit's Windows events", jsonOf([4, 0].map((Level) => ({ ProviderName: "disk", Level }))), "info,info"],
    ["Get-EventLog", jsonOf([1, 2, 4, "FailureAudit"].map((EntryType) => ({ EntryType }))), "error,warn,info,warn"],
    [
      "colored text in JSON",
      jsonOf(["WARN", "ERROR"].map((level) => ({ log: colored(level), host: "a" }))),
      "warn,error",
    ],
  ])("of %s are found", async (_, lines, levels) => {
    expect((await query(lines, "SELECT _level")).rows.join()).toBe(levels);
  });
});

test("the banner of a slow query log is neither unparsed nor a part of a statement", async () => {
  const banner = [
    "/usr/sbin/mysqld, Version: 8.0.36 (MySQL Community Server - GPL). started with:",
    "Tcp port: 3306  Unix socket: /run/mysqld/mysqld.sock",
    "Time                 Id Command    Argument",
  ];
  const record = [
    "# Time: 2026-04-17T15:09:10.000000Z",
    "# User@Host: shop[shop] @ localhost []  Id:     8",
    "# Query_time: 2.000000  Lock_time: 0.000001 Rows_sent: 1  Rows_examined: 1",
    "SET timestamp=1776438550;",
    "select sleep(2);",
  ];
  expect(await query([...banner, ...record, ...banner, ...record], "SELECT statement")).toEqual({
    rows: ["select sleep(2);", "select sleep(2);"],
    notes: "",
    unparsed: 0,
  });
});
