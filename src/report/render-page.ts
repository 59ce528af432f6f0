/** Assembles the HTML page of a report from its data and the built script and styles. */

import { readFileSync } from "node:fs";
import { builtFile } from "../base/package-root.js";
import type { BuiltReport } from "./build-report.js";
import { compressForPage, encodeCube, MAX_CHARACTERS } from "./cube/encode-cube.js";
import { renderHtml } from "./html-report.js";
import type { Report } from "./report-texts.js";

const MAX_PAGE_BYTES = 1_000_000;

const builtText = (name: string): string => readFileSync(builtFile(`bin/${name}`), "utf8").trim();

export function renderPage(report: Report, { cube, cells }: Omit<BuiltReport, "report">): string {
  if (cells !== undefined) {
    const data = compressForPage(cells);
    // With too many distinct messages, the page has only static tables, so that it stays small enough for email and
    // phones.
    if (data.length <= MAX_CHARACTERS) {
      return renderHtml(report, undefined, { data, script: builtText("log-page.js") });
    }
  }
  if (cube === undefined) return renderHtml(report);
  const [script = "", style = ""] = ["report-page.js", "report-page.css"].map(builtText);
  const freeBytes = MAX_PAGE_BYTES - Buffer.byteLength(renderHtml(report, { data: "", script, style }));
  // Large user-defined panels can push the page over its limit, because the cube always gets at least half of its
  // budget.
  const characters = Math.min(MAX_CHARACTERS, Math.max(MAX_CHARACTERS / 2, freeBytes));
  return renderHtml(report, { data: encodeCube(cube, characters), script, style });
}
