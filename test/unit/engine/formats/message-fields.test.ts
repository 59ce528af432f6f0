/** Application and system log lines that differ from their format's sample. */

import { describe, expect, test } from "vitest";
import { field, plan, run } from "../plans.js";

describe("the fields of", () => {
  test.each([
    [
      "a program name with spaces",
      "syslog:2026-03",
      "Mar 2 10:15:30 mac1 Google Chrome He[17]: x",
      ["host", "app", "pid", "message"],
      ["mac1", "Google Chrome He", "17", "x"],
    ],
    [
      "a line without a host",
      "syslog:2026-03",
      "Mar  2 10:15:30 sshd[17]: x: y",
      ["host", "app", "pid", "message"],
      [null, "sshd", "17", "x: y"],
    ],
    [
      "a message without a colon after the program",
      "syslog:2026-03",
      "Mar  2 10:15:30 web1 last message repeated 2 times",
      ["host", "app"],
      ["web1", "last"],
    ],
    [
      "Spring Boot before 3.2",
      "spring",
      "2019-03-05 10:57:51.112  INFO 45469 --- [           main] o.a.StandardEngine  : Started [x] y",
      ["application", "thread", "logger", "message"],
      [null, "main", "o.a.StandardEngine", "Started [x] y"],
    ],
    [
      "Spring Boot with traces",
      "spring",
      "2026-03-05T10:57:51.112Z  INFO 1 --- [shop] [io-8080-exec-1] [803b448a0489f840-3425f23bb2432450] o.e.Foo  : x",
      ["application", "thread", "trace", "logger"],
      ["shop", "io-8080-exec-1", "803b448a0489f840", "o.e.Foo"],
    ],
    [
      "Spring Boot with Sleuth",
      "spring",
      "2020-03-05 10:57:51.112  WARN [shop,5f1e,a1b2,true] 1 --- [main] o.e.Foo : x",
      ["severity", "pid", "logger"],
      ["WARN", "1", "o.e.Foo"],
    ],
    [
      "PostgreSQL without a session",
      "postgresql",
      "2026-03-02 10:15:30 UTC [4711]: [3-1] STATEMENT:  SELECT 1",
      ["pid", "level", "message"],
      ["4711", "STATEMENT", "SELECT 1"],
    ],
    [
      "Android with a padded tag",
      "logcat:2026-03",
      "03-02 10:15:30.123  1702  2395 D chatty  : uid=1",
      ["level", "logger", "message"],
      ["DEBUG", "chatty", "uid=1"],
    ],
    ["a level in a long line", "timed", "2026-03-02T10:15:30Z pid=1 tid=a class=Mail INFO: start", ["level"], ["INFO"]],
    ["a word that is a level elsewhere", "timed", "2026-03-02T10:15:30Z no error was found", ["level"], [null]],
    ["a lowercase level", "timed", "2026-03-02T10:15:30Z [warning ] x", ["level"], ["warning"]],
  ] as const)("%s", (_case, format, line, names, values) => {
    const keys = names.map((name) => field(name));
    expect(run(line, plan({ keys }), format)).toEqual([[...values, 1n]]);
  });
});

test("the level of java.util.logging comes from the record's second line", () => {
  const text =
    "Mar 02, 2026 10:15:30 AM org.example.Shop start\nSEVERE: no stock\nMar 02, 2026 10:15:31 AM org.example.Shop start\nINFO: up";
  expect(run(text, plan({ keys: [field("level")] }), "jul")).toEqual([
    ["INFO", 1n],
    ["SEVERE", 1n],
  ]);
});
