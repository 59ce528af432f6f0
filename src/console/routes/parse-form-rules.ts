import { parseRules } from "../../analysis/rules/parse-rules.js";
import { YamlError } from "../../base/yaml-file.js";
import type { RuleSet } from "../../job/alert-rule.js";
import { HttpError } from "../../service/failure.js";

/** Parses the rules that a form has written. Throws an {@link HttpError} without a line, because the user sees no file. */
export function parseFormRules(yaml: string, options?: Parameters<typeof parseRules>[2]): RuleSet {
  try {
    return parseRules("rules", yaml, options);
  } catch (error) {
    throw error instanceof YamlError ? new HttpError({ status: 400, code: "usage", message: error.problem }) : error;
  }
}
