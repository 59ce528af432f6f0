/** Renders the report as JSON, with unrounded numbers, exact integers and ISO 8601 times in UTC. */

import { safeJson } from "../base/safe-text.js";
import { customPanelData } from "./custom-panels.js";
import { isoTime } from "./figures.js";
import type { PanelRow } from "./report-model.js";
import type { Report } from "./report-texts.js";

/**
 * Returns indented JSON with a trailing newline: `{verdict: {…}, summary: {…}, panels: [{id, title, kind, distinct,
 * rows: […]}]}`.
 */
export function renderJson(report: Report): string {
  const { firstTime, lastTime, ...summary } = report.summary;
  const times = {
    firstTime: firstTime === null ? null : isoTime(firstTime),
    lastTime: lastTime === null ? null : isoTime(lastTime),
  };
  const builtIn = report.panels.map((panel) => ({ ...panel, rows: panel.rows.map(rowData) }));
  const panels = [...builtIn, ...(report.ownPanels ?? []).map(customPanelData)];
  return `${jsonText({ verdict: report.verdict, summary: { ...summary, ...times }, panels }, "")}\n`;
}

/** Programs select the rows of messages by their template, so that is the label even for an exception. */
function rowData({ exception, ...row }: PanelRow): PanelRow & Partial<PanelRow["exception"]> {
  if (exception === undefined) return row;
  const { messageTemplate, ...names } = exception;
  return { ...row, label: messageTemplate, ...names };
}

/** Like `JSON.stringify`, but writes bigints as numbers and keeps arrays of scalars on one line. */
function jsonText(value: unknown, indent: string): string {
  if (typeof value === "bigint") return value.toString();
  if (value === null || typeof value !== "object") return safeJson(JSON.stringify(value) ?? "null");
  const deeper = `${indent}  `;
  if (Array.isArray(value)) {
    if (value.every((item) => item === null || typeof item !== "object")) {
      return `[${value.map((item) => jsonText(item, "")).join(", ")}]`;
    }
    return `[\n${value.map((item) => deeper + jsonText(item, deeper)).join(",\n")}\n${indent}]`;
  }
  const entries = Object.entries(value).filter(([, item]) => item !== undefined);
  const lines = entries.map(([key, item]) => `${deeper}${JSON.stringify(key)}: ${jsonText(item, deeper)}`);
  return lines.length === 0 ? "{}" : `{\n${lines.join(",\n")}\n${indent}}`;
}
