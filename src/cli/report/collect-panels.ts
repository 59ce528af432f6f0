/** The report that suits the logs and the form, whoever answers its queries. */

import type { QueryRunner, ReportOptions } from "../../report/access-report.js";
import { collectPage } from "../../report/collect-page.js";
import { collectReport } from "../../report/collect-report.js";
import type { Cube } from "../../report/cube/cube.js";
import type { LogSample } from "../../report/foresight.js";
import { collectLogPage } from "../../report/logs/collect-log-page.js";
import { collectLogReport } from "../../report/logs/collect-log-report.js";
import type { LogCells } from "../../report/logs/log-cells.js";
import type { Report } from "../../report/report-texts.js";
import { offsetOfLog, type Peek } from "../options/log-zone.js";
import type { ReportForm } from "../output/report-forms.js";
import type { ReportFlags } from "./report-flags.js";

/** Beyond it, to know each visitor takes more memory than an estimate is worth. */
export const MAX_BYTES_FOR_EXACT_VISITORS = 1024 ** 3;

export interface Collected {
  readonly report: Report;
  /** For a page alone. */
  readonly cube?: Cube | undefined;
  readonly cells?: LogCells | undefined;
}

interface Wanted {
  readonly areAccessLogs: boolean;
  readonly form: ReportForm;
  readonly command: Pick<Cube, "arguments" | "range" | "from">;
  readonly flags: ReportFlags;
  readonly sample?: LogSample | undefined;
}

/** With the panels of the user. Throws what the runners throw. */
export async function collectWithPanels(
  run: QueryRunner,
  options: ReportOptions,
  { areAccessLogs, form, command, flags, sample }: Wanted,
): Promise<Collected> {
  const collected: Collected = !areAccessLogs
    ? form === "html"
      ? await collectLogPage(run, options)
      : { report: await collectLogReport(run, options) }
    : form === "html"
      ? await collectPage(run, options, command, sample)
      : { report: await collectReport(run, options, sample) };
  if (flags.askedPanels === undefined) return collected;
  const { answerPanels } = await import("../options/panels-file.js");
  return { ...collected, report: { ...collected.report, ownPanels: await answerPanels(run, flags.askedPanels) } };
}

/** The zone without `--tz`: people get the days of the log's own clock, programs that read JSON those of UTC. */
export async function usualZone(
  peek: Peek,
  form: ReportForm,
  fields: ReadonlySet<string>,
): Promise<string | undefined> {
  return form === "json" || !fields.has("time") ? undefined : await offsetOfLog(peek);
}
