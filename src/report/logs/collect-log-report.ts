/** Runs the queries of a message log report and shapes their results. */

import { countPatterns } from "../../analysis/patterns/count-patterns.js";
import { mergePatterns } from "../../analysis/patterns/merge-patterns.js";
import { errorLabel } from "../../analysis/patterns/pattern-text.js";
import { thrownErrorsOf } from "../../analysis/patterns/thrown-messages.js";
import { runNamed } from "../../analysis/run-named.js";
import type { QueryAnswer, RunQuery } from "../../analysis/run-query.js";
import { withoutStrays } from "../../analysis/strays.js";
import { definedOnly } from "../../base/defined-only.js";
import type { ReportOptions } from "../access-report.js";
import { type AnswerRow, rowsOf } from "../answer-rows.js";
import { gridOf, isWithin } from "../collect-verdict.js";
import { isoTime } from "../figures.js";
import { byHits, type Panel, type PanelRow } from "../report-model.js";
import type { SlotGrid } from "../time-slots.js";
import { MIN_SHARE, missingEvidence } from "../verdict/evidence.js";
import { type Change, changesOf } from "../verdict/findings.js";
import { incidentQueries, spanOf, withIncidents } from "../verdict/incident.js";
import { MIN_COMPARED_RECORDS, type Periods, periodsOf } from "../verdict/periods.js";
import { conclude } from "../verdict/verdict.js";
import { actorPanel, actorPanelsOf, actorsQuery } from "./actor-panels.js";
import { countLevels, levelClassOf } from "./level-classes.js";
import { type LevelBars, levelBars, levelsPanel, MAX_BARS } from "./levels-panel.js";
import { contextsOf, type RecordLocation } from "./line-context.js";
import { logFileRemarks, logFilesOf } from "./log-files.js";
import { isNew, type LogMessage, logFindings, sumOf } from "./log-findings.js";
import type { LogReport, LogSummary } from "./log-model.js";
import {
  daysQuery,
  filesQuery,
  incidentScope,
  type LogFields,
  levelsQuery,
  logFieldsOf,
  rangeQuery,
  templatesQuery,
  writersQuery,
} from "./log-queries.js";
import { maskNames } from "./mask-names.js";
import { WORKLOAD } from "./pod-logs.js";

/** The report and the intermediate results that the page also needs. */
export interface LogAnswers<Name> {
  readonly report: LogReport;
  /** Undefined for a log without timestamps. */
  readonly bars: LevelBars | undefined;
  readonly periods: Periods | undefined;
  /** All templates, most frequent first. */
  readonly messages: readonly Message[];
  readonly kindOf: KindOf;
  readonly more: ReadonlyMap<Name, QueryAnswer>;
}

/** Rethrows errors of the runner. */
export const collectLogReport = async (run: RunQuery, options: ReportOptions): Promise<LogReport> =>
  (await collectLogWith(run, options, MAX_BARS.text, () => new Map<never, string>())).report;

/** Collects the report, and runs additional queries in the same scan. */
export async function collectLogWith<Name>(
  run: RunQuery,
  options: ReportOptions,
  maxBars: number,
  extraQueries: (fields: LogFields, grid: SlotGrid | undefined, pattern: string) => ReadonlyMap<Name, string>,
): Promise<LogAnswers<Name>> {
  const fields = logFieldsOf(options.fields);
  const { timeZone } = options;
  const [row] = rowsOf((await run({ sql: rangeQuery(options) })).table);
  const times = { firstTime: row?.integer("first_time") ?? null, lastTime: row?.integer("last_time") ?? null };
  const present = { time: row?.number("with_time") ?? 0, level: row?.number("with_level") ?? 0 };
  const grid = gridOf({ ...times, firstTime: await startOf(run, options, times) }, options);
  const periods = present.time < MIN_COMPARED_RECORDS ? undefined : grid && periodsOf(grid);
  const [now, before] = [periods?.now, periods?.before].map((slots) =>
    grid === undefined || slots === undefined ? "false" : isWithin(options, grid, slots),
  ) as [string, string];
  const span = present.time < MIN_COMPARED_RECORDS ? undefined : spanOf(times, grid, periods);
  const scope = span && incidentScope(span, options);
  const scan = (pattern: string, thrownKey: string) =>
    runNamed(run, {
      incidents: scope && incidentQueries(scope, options),
      levels: levelsQuery(options, grid),
      templates: templatesQuery(options, { pattern, thrownKey }, now, before),
      workloads: options.hasPods ? filesQuery(options, now, WORKLOAD) : undefined,
      hosts: fields.host === undefined ? undefined : writersQuery(options, fields.host),
      apps: fields.app === undefined ? undefined : writersQuery(options, fields.app),
      files: filesQuery(options, now),
      actors: new Map(actorPanelsOf(options).map((panel) => [panel, actorsQuery(options, panel)])),
      more: extraQueries(fields, grid, `coalesce(${thrownKey}, ${pattern})`),
    });
  const { result: answers } = await countPatterns(scan, ({ templates }) => templates.table.rows);
  const { levels, incidents } = answers;
  const found = rowsOf(answers.templates.table);
  const kindOf = kindsOf(found, options.isAnonymous ? maskNames : (template) => template);
  const messages = messagesOf(found, kindOf);
  const counted = rowsOf(levels.table);
  const totals = countLevels(counted, () => "all").get("all") ?? { hits: 0, errors: 0, warnings: 0 };
  const summary: LogSummary = {
    files: options.files,
    logBytes: levels.table.counters.bytes,
    lines: levels.table.counters.lines,
    unparsed: levels.table.counters.unparsed,
    records: totals.hits,
    errors: totals.errors,
    warnings: totals.warnings,
    messages: messages.length,
    ...times,
    ...(timeZone === undefined ? {} : { timeZone }),
  };
  const hasLevels = present.level >= summary.records * MIN_SHARE;
  const compared = logFindings({ ...summary, messages, periods, hasLevels, isAnalyzed: Boolean(options.analysis) });
  const ofTotals = scope && incidents ? await withIncidents(compared, run, options, scope, incidents) : compared;
  const files = logFilesOf(rowsOf((answers.workloads ?? answers.files).table), options.nameOfFile);
  const evidence = { ...summary, present, byFile: files, areLevelsOptional: options.areLevelsOptional?.() === true };
  const missing = [...(options.missingInput?.() ?? []), ...missingEvidence(evidence)];
  const remarks = logFileRemarks(files, periods, { ofTotals, missing }, options.hasPods ? "workloads" : "files");
  const findings = [...ofTotals, ...remarks.flatMap((remark) => remark.findings)];
  const bars = grid && levelBars(grid, maxBars);
  const all = { now: sumOf(messages, "now"), before: sumOf(messages, "before") };
  const report: LogReport = {
    verdict: {
      ...conclude(findings, missing, summary.records === 0 ? "There are no messages." : undefined),
      notes: remarks.flatMap(({ notes }) => notes),
      compared: periods?.text ?? null,
      changes: changesOf(messages.map(changeOf), all),
    },
    summary,
    panels: [
      ...(bars === undefined ? [] : [levelsPanel(counted, bars, summary.records)]),
      ...(await messagePanels(run, options, messages, periods, summary)),
      ...WRITER_PANELS.flatMap(([id, title]) => {
        const answer = answers[id];
        return answer === undefined ? [] : writersPanel(id, title, answer, summary, options);
      }),
      ...[...answers.actors].flatMap(([panel, { table }]) => actorPanel(panel, rowsOf(table), summary.records)),
    ],
  };
  return { report, bars, periods, messages, kindOf, more: answers.more };
}

/** The IDs and titles of the panels by origin. */
const WRITER_PANELS = [
  ["workloads", "Workloads"],
  ["hosts", "Hosts"],
  ["apps", "Applications"],
  ["files", "Files"],
] as const;

/** Only a log that spans more than a month is checked, because that takes a scan. */
const SUSPICIOUS_MICROS = 31n * 86_400_000_000n;

/** Skips a few records that are dated long before all others. They would make everything else look new. */
async function startOf(
  run: RunQuery,
  options: ReportOptions,
  { firstTime, lastTime }: Pick<LogSummary, "firstTime" | "lastTime">,
): Promise<bigint | null> {
  if (firstTime === null || lastTime === null || lastTime - firstTime < SUSPICIOUS_MICROS) return firstTime;
  const days = await run({ sql: daysQuery(options) });
  const [[start] = []] = withoutStrays(days.table.rows);
  return typeof start === "bigint" ? start : firstTime;
}

export interface Message extends LogMessage, RecordLocation {
  /** Set if `template` names an exception. */
  readonly exception: PanelRow["exception"];
  /** The latest matching line. */
  readonly line: string;
  readonly firstTime: bigint | null;
  readonly lastTime: bigint | null;
}

const changeOf = ({ template, level, now, before }: Message): Change => {
  const what = level === "other" ? "message" : level;
  return { panel: "messages", what, name: template, now, before };
};

/** Maps a raw template or the key of an exception, and a level, to the merged template and level class. */
type KindOf = (
  template: string | null,
  level: string | null,
) => Pick<Message, "template" | "level"> & {
  readonly error?: Omit<NonNullable<Message["exception"]>, "messageTemplate">;
};

/** `displayForm` converts a template to its displayed form. */
function kindsOf(rows: readonly AnswerRow[], displayForm: (template: string) => string): KindOf {
  const textsOf = (column: string): readonly string[] => rows.flatMap((row) => row.text(column) ?? []);
  const merged = mergePatterns(textsOf("template").map(displayForm));
  const errors = thrownErrorsOf(textsOf("thrown"));
  return (key, levelText) => {
    const [error, level] = [errors.get(key ?? ""), levelClassOf(levelText)];
    if (error === undefined) return { template: merged.get(displayForm(key ?? "")) ?? "", level };
    const [signature, exceptionTemplate] = [
      displayForm(error.signature),
      error.template && displayForm(error.template),
    ];
    const template = errorLabel(signature, exceptionTemplate);
    return { template, level, error: { signature, ...definedOnly({ exceptionTemplate }) } };
  };
}

/** Aggregates rows by merged template, most frequent first. */
function messagesOf(rows: readonly AnswerRow[], kindOf: KindOf): readonly Message[] {
  const found = new Map<string, Message>();
  for (const row of rows) {
    const [thrownKey, ofMessage] = [row.text("thrown"), kindOf(row.text("template"), row.text("level"))];
    const { template, level, error } = thrownKey === null ? ofMessage : kindOf(thrownKey, row.text("level"));
    const known = found.get(`${level} ${template}`);
    const [firstTime, lastTime] = [row.integer("first_time"), row.integer("last_time")];
    const isLater = known === undefined || (lastTime ?? 0n) > (known.lastTime ?? 0n);
    found.set(`${level} ${template}`, {
      template,
      level,
      exception: known?.exception ?? (error && { ...error, messageTemplate: ofMessage.template }),
      hits: row.number("hits") + (known?.hits ?? 0),
      now: row.number("now") + (known?.now ?? 0),
      before: row.number("before") + (known?.before ?? 0),
      line: isLater ? (row.text("line") ?? "") : known.line,
      file: isLater ? (row.text("file") ?? "") : known.file,
      node: isLater ? (row.has("node") ? row.text("node") : null) : known.node,
      offset: isLater ? row.number("position") : known.offset,
      firstTime:
        known?.firstTime != null && (firstTime === null || known.firstTime < firstTime) ? known.firstTime : firstTime,
      lastTime: isLater ? lastTime : known.lastTime,
    });
  }
  return [...found.values()].sort((one, other) => other.hits - one.hits || (one.template < other.template ? -1 : 1));
}

const NO_CONTEXT = { before: [], after: [] };

async function messagePanels(
  run: RunQuery,
  options: ReportOptions,
  messages: readonly Message[],
  periods: ReturnType<typeof periodsOf>,
  { records }: LogSummary,
): Promise<readonly Panel[]> {
  const errors = messages.filter(({ level }) => level === "error");
  const newMessages = messages.filter((message) => isNew(message, periods));
  const shown = [...new Set([errors, newMessages, messages].flatMap((all) => all.slice(0, options.top)))];
  const areLinesShown = options.isAnonymous !== true;
  const contexts = await contextsOf(
    options.runAllTime ?? run,
    areLinesShown && options.areExamplesBare !== true ? shown : [],
  );
  const rowOf = (message: Message): PanelRow => ({
    label: message.template,
    ...(message.exception && { exception: message.exception }),
    hits: message.hits,
    share: records === 0 ? 0 : message.hits / records,
    level: message.level,
    ...(message.firstTime === null ? {} : { firstSeen: isoTime(message.firstTime) }),
    ...(areLinesShown
      ? {
          example: {
            file: options.nameOfFile?.(message.file) ?? message.file,
            line: message.line,
            ...(contexts[shown.indexOf(message)] ?? NO_CONTEXT),
          },
        }
      : {}),
  });
  const panel = (id: Panel["id"], title: string, all: readonly Message[]): Panel => {
    return { id, title, kind: "ranking", rows: all.slice(0, options.top).map(rowOf), distinct: all.length };
  };
  return [
    panel("error-messages", "Most frequent errors", errors),
    panel("new-messages", "New messages", newMessages),
    panel("messages", "Most frequent messages", messages),
  ];
}

function writersPanel(
  id: Panel["id"],
  title: string,
  result: QueryAnswer,
  { records }: LogSummary,
  { top, nameOfFile = (path: string) => path }: ReportOptions,
): Panel {
  const found = countLevels(rowsOf(result.table), (row) => {
    const label = row.text("label");
    return label === null || id !== "files" ? label : nameOfFile(label);
  });
  const rows = [...found]
    .map(([label, counts]): PanelRow => ({ label, share: records === 0 ? 0 : counts.hits / records, ...counts }))
    .sort(byHits);
  // A single file is already named in the report's title.
  const hasAny = rows.some(({ label }) => label !== null) && (id !== "files" || rows.length > 1);
  return { id, title, kind: "ranking", rows: hasAny ? rows.slice(0, top) : [], distinct: rows.length };
}
