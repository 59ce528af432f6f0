/** Rules and logs for the tests of alert rules. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll } from "vitest";
import { parseRules } from "../../../src/analysis/rules/parse-rules.js";
import type { RuleRequest, RunRuleQuery } from "../../../src/analysis/rules/rule-query.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import type { AlertRule } from "../../../src/job/alert-rule.js";
import { inspectQuery, type QueryInputs } from "../../../src/planner/local/query-inputs.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

export const START_MS = Date.parse("2026-03-10T12:00:00Z");
export const minute = (count: number): number => START_MS + count * 60_000;

/** Parses a rule over the source `web` from its YAML keys. */
export function ruleOf(keys: Readonly<Record<string, unknown>>): AlertRule {
  const [rule] = parseRules("rules.yaml", JSON.stringify({ rules: [{ name: "rule", sources: "web", ...keys }] })).rules;
  if (rule === undefined) throw new Error("no rule");
  return rule;
}

/** Writes a JSON log and returns a function that queries it, with the requests that it has answered. */
export function logOf(records: readonly { readonly timeMs: number; readonly [key: string]: unknown }[]) {
  const directory = temporaryDirectory("rules");
  afterAll(() => removeDirectory(directory));
  const path = join(directory, "app.log");
  const lines = records.map(({ timeMs, ...rest }) => `${JSON.stringify({ time: new Date(timeMs), ...rest })}\n`);
  writeFileSync(path, lines.join(""));
  const requests: RuleRequest[] = [];
  // The log never changes, so it is inspected once, and each distinct query runs once.
  const files = [path];
  const results = new Map<string, ReturnType<RunRuleQuery>>();
  let inspected: Promise<QueryInputs> | undefined;
  const run: RunRuleQuery = async (request) => {
    const { inputs: _, ...query } = request;
    inspected ??= inspectQuery({ sql: "SELECT count(*)", files }, { threads: 1 });
    const key = JSON.stringify(query);
    const result =
      results.get(key) ?? inspected.then(({ inputs }) => runLocalQuery({ ...query, files, inputs, threads: 1 }));
    results.set(key, result);
    const answered = await result;
    requests.push(request);
    return answered;
  };
  return { path, run, requests };
}

/**
 * An hour with a request every two seconds. In minutes 30 to 34, those for /cart fail, and minutes 50 to 54 have no
 * records.
 */
export const incidentRecords = () =>
  Array.from({ length: 1800 }, (_, index) => {
    const timeMs = START_MS + index * 2000;
    const path = ["/", "/cart", "/search"][index % 3];
    return path === "/cart" && timeMs >= minute(30) && timeMs < minute(35)
      ? { timeMs, level: "error", message: `timeout after ${3000 + index} ms <!channel> @here`, path, code: 503 }
      : { timeMs, level: "info", message: `served request ${index}`, path, code: 200 };
  }).filter(({ timeMs }) => timeMs < minute(50) || timeMs >= minute(55));
