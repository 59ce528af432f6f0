import { describe, expect, test } from "vitest";
import { describeRule } from "../../../src/analysis/rules/describe-rule.js";
import { parseRules } from "../../../src/analysis/rules/parse-rules.js";

const FILE = `receivers:
  - name: on-call
    webhook: http://127.0.0.1:9000/hook     # a comment
  - name: bus
    nats: {url: "nats://127.0.0.1:4222", subject: alerts.logs}
rules:
  - name: server-errors
    search: 'status:>=500'
    sources: &all [web, "app:shop*.log"]
    every: 30s
    window: 5m
    above: 25
    for: 2m
    notify: [on-call]
    labels: {severity: page}
  - {name: silence, sources: *all, below: 1, notify: bus}
`;

/** The lines of a rule begin at line 4. */
const rule = (...lines: readonly string[]): string =>
  ["receivers: [{name: on-call, webhook: 'http://127.0.0.1:9000'}]", "rules:", "  - name: a", ...lines]
    .join("\n    ")
    .replace("\n    rules:\n    ", "\nrules:\n");
const VALID = ["sources: web", "above: 1"];

describe("parseRules", () => {
  test("reads rules and receivers, and applies the defaults", () => {
    const { rules, receivers } = parseRules("rules.yaml", FILE);
    expect(receivers).toEqual([
      { name: "on-call", kind: "webhook", url: "http://127.0.0.1:9000/hook" },
      { name: "bus", kind: "nats", url: "nats://127.0.0.1:4222", subject: "alerts.logs" },
    ]);
    const sources = ["app:shop*.log", "web:**"];
    expect(rules).toMatchObject([
      { condition: { kind: "threshold", search: "status:>=500", above: 25 }, sources, everyMs: 30_000, forMs: 120_000 },
      { condition: { search: "", below: 1 }, sources, everyMs: 60_000, windowMs: 300_000, forMs: 0, notify: ["bus"] },
    ]);
    expect(rules.map(describeRule)).toEqual([
      "status:>=500 in app:shop*.log, web: more than 25 lines in 5 min, for 2 min",
      "all lines in app:shop*.log, web: no lines in 5 min",
    ]);
    expect(rules[0]?.yaml).toMatch(/^- name: server-errors\n {2}search: .*\n {2}labels: \{severity: page\}$/s);
  });

  test("a byte order mark and CRLF line endings make no difference", () => {
    expect(parseRules("f", `\uFEFF${FILE.replaceAll("\n", "\r\n")}`)).toEqual(parseRules("f", FILE));
  });

  test("SQL that names its source needs no sources, and one that uses now() needs no window", () => {
    const sql = "SELECT * FROM 'web:a.log' WHERE time > now() - INTERVAL 1 HOUR";
    expect(parseRules("f", rule(`sql: ${sql}`)).rules).toMatchObject([
      { sources: ["web:a.log"], condition: { sql, ignoresWindow: true } },
    ]);
  });

  test("sources may repeat what the SQL names", () => {
    const { rules } = parseRules("f", rule("sources: web", "sql: SELECT count(*) FROM 'web:a.log'"));
    expect(rules).toMatchObject([{ sources: ["web:a.log"] }]);
  });

  test("a new pattern may be pending until the last tick of its window", () => {
    expect(parseRules("f", rule("sources: web", "new-pattern: true", "for: 4m")).rules).toHaveLength(1);
  });

  test("a description has the singular for one line", () => {
    expect(parseRules("f", rule(...VALID)).rules.map(describeRule)).toEqual([
      "all lines in web: more than 1 line in 5 min",
    ]);
  });

  test("a rule may notify a receiver that the cluster already has", () => {
    const text = "rules: [{name: a, sources: web, above: 1, notify: ops}]";
    expect(parseRules("f", text, { knownReceivers: ["ops"] }).rules).toHaveLength(1);
    expect(() => parseRules("f", text, { knownReceivers: [] })).toThrow('f:1: unknown receiver "ops"');
  });

  test.each([
    ["", "f:1: the file is empty"],
    ["rule: []", 'f:1: unknown key "rule"; did you mean "rules"?'],
    ["- name: a", "f:1: expected a rules file"],
    ["rules:\n  - a", "f:2: expected a rule"],
    ["rules:\n  - above: 1", 'f:2: a rule needs "name"'],
    ["rules:\n  - name: a b", 'f:2: invalid name "a b"'],
    [rule("sources: web", "abvoe: 1"), 'f:5: unknown key "abvoe"; did you mean "above"?'],
    [rule(...VALID, "notfy:", "  - on-call"), 'f:6: unknown key "notfy"'],
    [rule(...VALID, "above: 2"), "f:6: Map keys must be unique"],
    [`${rule(...VALID)}\n  - name: a`, 'f:6: two rules are named "a"'],
    [rule(...VALID, "notify:", "  - oncall"), 'f:7: unknown receiver "oncall"; did you mean "on-call"?'],
    [rule(...VALID, "search: (timeout"), 'f:6: invalid search: this "(" is not closed'],
    [rule(...VALID, "search: level:loud"), 'f:6: invalid search: "loud" is not a level'],
    [rule(...VALID, "search: *timeout"), "f:6: *timeout refers to no anchor"],
    [rule(...VALID, "every: 30"), 'f:6: "every" is "30"; expected a duration'],
    [rule(...VALID, "every: 500ms"), 'f:6: "every" is "500ms"'],
    [rule(...VALID, "window: 0s"), 'f:6: "window" is "0s"'],
    [rule(...VALID, "window: 1y"), 'f:6: "window" is more than'],
    [rule(...VALID, "anomaly: true"), "f:6: a rule has one condition"],
    [rule(...VALID, "below: 5"), "f:6: every value would raise the alert"],
    [rule(...VALID, "labels: {a-b: c}"), 'f:6: invalid label name "a-b"'],
    [rule("sources: web", "above: many"), 'f:5: "above" is "many"'],
    [rule("sources: web", "below: 0"), "f:5: a count is never below 0"],
    [rule("sources: web", "anomaly: maybe"), 'f:5: "anomaly" is "maybe"'],
    [rule("sources: web", "search: x"), "f:3: this rule has no condition"],
    [rule("above: 1"), 'f:3: a rule needs "sources"'],
    [rule("above: 1", "sources: /var/log"), 'f:5: "/var/log" is not a source'],
    [rule("sources: web", "sql: SELEC 1"), "f:5: invalid sql: expected SELECT"],
    [rule("sources: web", "sql: SELECT cuont(*)"), 'did you mean "count"?'],
    [
      rule("sources: web", "sql: SELECT a FROM logs JOIN 'b.csv' USING (a)"),
      "f:5: invalid sql: a rule cannot join a file",
    ],
    [
      rule("sources: app", "sql: SELECT a FROM logs UNION ALL SELECT a FROM 'web:a.log'"),
      "f:5: invalid sql: FROM logs refers to",
    ],
    [rule("sources: app", "sql: SELECT a FROM 'web:a.log'"), "f:4: the SQL reads web:a.log instead"],
    [rule("sources: [app, web]", "sql: SELECT a FROM 'web:a.log'"), "f:4: the SQL reads web:a.log instead"],
    [rule("sources: web:b.log", "sql: SELECT a FROM 'web:a.log'"), "f:4: the SQL reads web:a.log instead"],
    [rule("sources: web", "new-pattern: true", "for: 5m"), "f:6: a pattern is new for only one window"],
    [rule("sources: web", "new-pattern: true", "for: 270s"), "f:6: a pattern is new for only one window"],
    [rule("sources: web", "search: x", "sql: SELECT 1"), 'f:6: a rule has "search" or "sql"'],
    ["receivers:\n  - name: a", "f:2: a receiver needs exactly one"],
    ["receivers:\n  - name: a\n    webhook: ftp://host", 'f:3: "webhook" is not a valid URL'],
    ["receivers:\n  - name: a\n    nats: {url: 'nats://host', subject: a.*}", 'f:3: invalid subject "a.*"'],
  ])("refuses %j", (text, message) => {
    expect(() => parseRules("f", text)).toThrow(message);
  });
});
