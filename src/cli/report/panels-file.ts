/** `--panels FILE`: user-defined panels in YAML, each with a title, a query and a chart type. */

import { readFileSync } from "node:fs";
import type { Node } from "yaml";
import { messageOf } from "../../base/message-of.js";
import { nameList } from "../../base/name-list.js";
import { YamlFile } from "../../base/yaml-file.js";
import { CommandError, EXIT, exitCodeOf, usageError } from "../../client/exit-codes.js";
import type { PanelQuery } from "../../report/build-report.js";
import { CUSTOM_CHARTS, isChart } from "../../report/custom-panels.js";

const KEYS = ["title", "sql", "chart"];

/** Throws a {@link CommandError} with the file name and line of a mistake. */
export function readPanelsFile(path: string): readonly PanelQuery[] {
  let content: string;
  try {
    content = readFileSync(path, "utf8");
  } catch (error) {
    throw usageError(`cannot read the --panels file: ${messageOf(error)}`, error);
  }
  return parsePanels(path, content);
}

function parsePanels(path: string, content: string): readonly PanelQuery[] {
  const yaml = new YamlFile(path, content);
  if (yaml.contents === null) return [];
  return yaml.items(yaml.contents, 'expected a list of panels, each beginning with "- title:"').map((node) => {
    const parts = new Map(yaml.entries(node, '"title", "sql" and "chart" for a panel'));
    const unknown = [...parts].find(([key]) => !KEYS.includes(key));
    if (unknown !== undefined)
      throw yaml.mistake(unknown[1], `unknown key "${unknown[0]}"; a panel has ${nameList(KEYS)}`);
    const needed = (key: string): Node => {
      const found = parts.get(key);
      if (found === undefined) throw yaml.mistake(node, `this panel has no "${key}"`);
      return found;
    };
    const [title, sql, chartNode] = [needed("title"), needed("sql"), parts.get("chart")];
    const chart = chartNode === undefined ? "bars" : yaml.text(chartNode);
    if (!isChart(chart))
      throw yaml.mistake(chartNode ?? node, `unknown chart "${chart}"; the charts are ${nameList(CUSTOM_CHARTS)}`);
    return {
      title: yaml.text(title),
      sql: yaml.text(sql),
      chart,
      locate: (error) =>
        error instanceof Error && exitCodeOf(error) === EXIT.usage ? yaml.mistake(sql, error.message, error) : error,
    };
  });
}
