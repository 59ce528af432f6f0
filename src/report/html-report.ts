/**
 * Renders the report as one self-contained HTML page. Log content is escaped, and a Content Security Policy blocks all
 * requests and any script other than the page's own.
 */

import { createHash } from "node:crypto";
import { fitWidth } from "../base/safe-text.js";
import { isNumeric } from "../engine/front/display.js";
import { type CustomPanel, customRows } from "./custom-panels.js";
import { formatCount } from "./figures.js";
import { PAGE_STYLE } from "./html-style.js";
import { escaped } from "./markup.js";
import { bar, panelSection, summaryList } from "./plain-panels.js";
import type { Panel } from "./report-model.js";
import { filesText, periodText, type Report, titleOf } from "./report-texts.js";
import { caveatsOf, noChangesText, type Verdict } from "./verdict/verdict.js";

/** The parts that make a report interactive. */
interface PageParts {
  /** The cube or the cells, encoded for the page. */
  readonly data: string;
  readonly script: string;
}

/** Returns a policy that blocks all requests and allows only the page's own script. */
function policyFor(parts: PageParts | undefined): string {
  const policy = "default-src 'none'; style-src 'unsafe-inline'";
  if (parts === undefined) return policy;
  return `${policy}; script-src 'sha256-${createHash("sha256").update(parts.script).digest("base64")}'`;
}

/**
 * Returns the page with a trailing newline. `parts` are for an access report, and `log` for a message log. Without
 * either, or with scripts disabled, it shows static tables.
 */
export function renderHtml(report: Report, parts?: PageParts & { readonly style: string }, log?: PageParts): string {
  const files = filesText(report);
  const period = periodText(report.summary);
  const panels = report.panels.filter((panel) => panel.rows.length > 0);
  const sectionsOf = (shown: readonly Panel[]): string =>
    shown.map((panel) => panelSection(panel, report.summary)).join("\n");
  const whole = sectionsOf(panels);
  const sections =
    parts !== undefined && whole.length > MAX_FALLBACK_CHARACTERS ? sectionsOf(panels.map(shortened)) : whole;
  const own = customSections(report.ownPanels ?? []);
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${policyFor(parts ?? log)}">
<title>${titleOf(report)}: ${escaped(files)}</title>
${parts === undefined ? plainStyle : `<style>${parts.style}</style>\n<noscript>${plainStyle}</noscript>`}
</head>
<body>
${parts === undefined ? "" : `<main id="report"></main>\n${dataAndScript("cube", parts)}\n<noscript>\n`}<main>
<header>
<h1>${titleOf(report)}</h1>
<p title="${escaped(report.summary.files.join("\n"))}">${escaped(files)}</p>
${period === undefined ? "" : `<p>${period}</p>\n`}</header>
${verdict(report.verdict)}
<dl>
${summaryList(report.summary)}
</dl>
<div class="panels">
${sections}
</div>
${parts === undefined ? own : ""}</main>${parts === undefined ? "" : `\n</noscript>\n${own}`}${log === undefined ? "" : `\n${dataAndScript("cells", log)}`}
</body>
</html>
`;
}

/**
 * Size limit of the static fallback tables, which leaves space for the cube. Hourly data for three months takes twice
 * as much.
 */
const MAX_FALLBACK_CHARACTERS = 150_000;
const MAX_FALLBACK_ROWS = 25;

/** Drops the hourly data, and limits the rows and label lengths. */
function shortened(panel: Panel): Panel {
  const rows = panel.kind === "ranking" ? panel.rows.slice(0, MAX_FALLBACK_ROWS) : panel.rows;
  const title = panel.title.replace(" and hour", "");
  return {
    ...panel,
    title,
    rows: rows.map(({ hours: _, label, ...row }) => ({ ...row, label: label && shortName(label) })),
  };
}

const LONGEST_NAME = 200;
const shortName = (name: string): string => fitWidth(name, LONGEST_NAME);

/** Renders user-defined panels. They cover the whole log, regardless of the selection. */
function customSections(panels: readonly CustomPanel[]): string {
  const sections = panels.map((panel) => {
    const { columns } = panel.table;
    const styles = columns.map(({ type }) => (isNumeric(type) ? ' class="number"' : ""));
    const rows = customRows(panel).map(({ cells, share }) => {
      const drawn = cells.map((cell, place) => `<td${styles[place] ?? ""}>${escaped(cell)}</td>`).join("");
      return `<tr>${drawn}${share === undefined ? "" : `<td class="graph">${bar(share)}</td>`}</tr>`;
    });
    const head = columns.map(({ name }, place) => `<th scope="col"${styles[place] ?? ""}>${escaped(name)}</th>`);
    return `<section class="card"><h2>${escaped(panel.title)}</h2>
<table><thead><tr>${head.join("")}</tr></thead><tbody>
${rows.join("\n")}
</tbody></table></section>`;
  });
  return sections.length === 0 ? "" : `<div class="own">\n${sections.join("\n")}\n</div>\n`;
}

const plainStyle = `<style>${PAGE_STYLE}</style>`;

const dataAndScript = (id: string, { data, script }: PageParts): string =>
  `<script type="text/plain" id="${id}">${data}</script>\n<script type="module">${script}</script>`;

function verdict({ tone, headline, findings, missing, notes, compared, changes }: Verdict): string {
  const list = (items: readonly string[]): string => (items.length === 0 ? "" : `<ul>\n${items.join("\n")}\n</ul>\n`);
  const found = findings.map(({ tone: own, subject, text, time }) => {
    const period = time === undefined ? "" : ` data-time="${time.join(" ")}"`;
    return `<li class="${own}"${period}><strong>${escaped(shortName(subject))}</strong> ${escaped(text)}</li>`;
  });
  const moved = changes.map(({ what, name, before, now }) => {
    const counts = `${formatCount(before)} \u2192 ${formatCount(now)}`;
    return `<li><strong>${escaped(shortName(name))}</strong> <span>${what}</span> ${counts}</li>`;
  });
  const title = compared === null ? "" : ` <small>${compared}</small>`;
  return `<div class="hero ${tone}">
<div>
<h2 class="verdict">${headline}</h2>
${list([...found, ...caveatsOf({ missing, notes }).map((text) => `<li>${escaped(text)}</li>`)])}</div>
<div class="moved">
<h2>What changed${title}</h2>
${changes.length === 0 ? `<p>${noChangesText(compared)}</p>\n` : list(moved)}</div>
</div>`;
}
