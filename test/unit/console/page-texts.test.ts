import { expect, it } from "vitest";
import type { ListedRule } from "../../../src/cluster/alerts/listed-rule.js";
import { valueText } from "../../../src/console/page/alerts/rule-value.js";
import { cancelText, mayCancel } from "../../../src/console/page/cluster/canceling.js";
import { outageText } from "../../../src/console/page/cluster/outage-text.js";
import { inFormWords, RULE_LABELS } from "../../../src/console/page/form-words.js";
import { isCompleteWord, WORD } from "../../../src/console/page/query/complete-word.js";
import { zonelessBound } from "../../../src/console/page/switch-zone.js";
import { parseFormRules } from "../../../src/console/routes/parse-form-rules.js";

it("calls the value of a rule a number of alerts only if it is one", () => {
  const rule = (...labels: readonly object[]) =>
    ({ rule: { condition: { kind: "sql" } }, alerts: labels.map((one) => ({ labels: one })) }) as ListedRule;
  expect(valueText(rule({}), 14.528)).toBe("the value is 14.528");
  expect(valueText(rule({ host: "a" }, { host: "b" }), 2)).toBe("2 alerts");
});

it("names the cause for which the cluster is unreachable", () => {
  const causes = ["own-node", "refused", "all-nodes"] as const;
  expect(causes.map((cause) => outageText({ cause, node: "web-1", members: [] }).headline)).toEqual([
    "The console’s node, web-1, is not responding.",
    "The cluster no longer accepts this console’s user.",
    "No node is responding.",
  ]);
});

it("offers to cancel only the jobs that the user may cancel, and reports what happened", () => {
  const may = (role: "read" | "submit" | "admin", submitter: string) =>
    mayCancel({ name: "ada", roles: [role] }, { submitter });
  expect([may("read", "ada"), may("submit", "bob"), may("submit", "ada"), may("admin", "bob")]).toEqual([
    false,
    false,
    true,
    true,
  ]);
  expect(cancelText({ state: "COMPLETED" })).toBe("The job had already finished.");
  expect(cancelText({ state: "CANCELLED" })).toBe("Job canceled.");
});

it("lets Enter start a line after a complete word, whatever other names there are", () => {
  const names = ["status", "status_class", "user name", "FROM"];
  expect(
    ["SELECT status", "SELECT 1 from", "LIMIT 5", "SELECT stat"].map((text) => isCompleteWord(text, names)),
  ).toEqual([true, true, true, false]);
  expect(WORD.exec("SELECT user, http.sta")?.[0]).toBe("http.sta");
});

it("keeps an open or relative bound when the zone changes, and fixes a typed one", () => {
  const ms = Date.UTC(2026, 2, 2, 13);
  for (const text of [undefined, "1h", "now-2d", "now", "all", "90m ago"]) expect(zonelessBound(text, ms)).toBe(text);
  for (const text of ["14:00", "yesterday", "2026-03-02"]) expect(zonelessBound(text, ms)).toBe("2026-03-02T13:00:00Z");
});

it("words an error in a form without files, keys or flags", () => {
  const parse = () => {
    try {
      parseFormRules("rules: [{name: a, sources: [web], search: x, above: 1, every: for}]");
    } catch (error) {
      throw new Error(inFormWords((error as Error).message, RULE_LABELS));
    }
  };
  expect(parse).toThrow(/^“Check every” is "for"; expected a duration/);
  expect(inFormWords('since "x" is not a valid time')).toBe('From "x" is not a valid time');
  expect(inFormWords("start it, or pass --allow-incomplete")).toBe('start it, or check "Allow gaps"');
});
