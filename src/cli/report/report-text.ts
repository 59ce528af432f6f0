/** Builds a report and renders it in one of its output formats. */

import { isDeepStrictEqual } from "node:util";
import { nameList } from "../../base/name-list.js";
import { EXIT } from "../../client/exit-codes.js";
import { networkNotes, seekNotes } from "../../client/explain-result.js";
import { zoneOfLog } from "../../client/log-zone.js";
import type { QueryClient, Snapshot } from "../../client/query-client.js";
import { rangeZoneNotes } from "../../client/search/time-zone-notes.js";
import { rangeLacksZone, timesOf } from "../../client/time-range.js";
import { hintsOnConditions } from "../../engine/front/sql.js";
import { extentOf } from "../../job/extent.js";
import { noteTexts } from "../../job/note.js";
import { buildReport, type PanelQuery, type ReportRequest } from "../../report/build-report.js";
import { queryArguments } from "../../report/query-arguments.js";
import type { Report } from "../../report/report-texts.js";
import { displayName } from "../../sources/model/object-url.js";
import { clientOptionsOf, type QueryFlags } from "../options/query-options.js";
import { checkNotRead } from "../output/output-file.js";
import { reportTerminal } from "../output/report-terminal.js";
import { noteWarnings, printNotes } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";
import { REPORT_FORMATS, type ReportFormat } from "./report-formats.js";

export interface ReportSettings extends Omit<QueryFlags, "output">, Pick<ReportRequest, "reuse"> {
  readonly form: ReportFormat;
  readonly top: number;
  readonly where?: string;
  readonly anonymize: boolean;
  readonly live: boolean;
  readonly check: boolean;
  /** The inputs as the user named them. */
  readonly inputs: readonly string[];
  readonly panels: readonly PanelQuery[] | undefined;
}

export async function reportText(client: QueryClient, settings: ReportSettings): Promise<string> {
  const { form, o, top, where, panels, countries, allowIncomplete } = settings;
  const { node } = client;
  // With `--tz log`, the times depend on the log. The end stays open, because an age is evaluated again later.
  const extent = settings.tz === "log" ? undefined : extentOf({ sinceMs: timesOf(settings).sinceMs });
  const build = async (snapshot: Snapshot): ReturnType<typeof buildReport> => {
    if (o !== undefined) checkNotRead(o, snapshot.paths);
    const onNote = (note: string): void => printNotes([note], settings);
    const zoned = timesOf(settings, settings.tz === "log" ? await zoneOfLog(snapshot.peek, null, onNote) : undefined);
    const zoneNotes = await rangeZoneNotes(snapshot, { ...zoned, rangeLacksZone: rangeLacksZone(settings) });
    printNotes(noteTexts(zoneNotes), settings);
    const { timeZone: _, ...range } = zoned;
    const times = settings.tz === undefined && (form === "json" || form === "csv") ? range : zoned;
    return await buildReport(snapshot, {
      times,
      top,
      where,
      panels,
      kind: form === "html" ? "page" : form === "json" ? "data" : "text",
      isAnonymous: settings.anonymize,
      isLive: settings.live,
      reuse: settings.reuse,
      allLogs: maySkipLogs(snapshot, settings)
        ? { ...clientOptionsOf(settings.inputs, settings), observer: undefined, extent }
        : undefined,
      command: queryArguments({ ...snapshot.equivalent, node, countries, allowIncomplete }, times),
      onFirstResult(result) {
        const notes = [...result.notes, ...seekNotes(result.stats.skippedBytes)];
        noteWarnings({ ...result, notes }, { ...settings, node });
      },
      onNodeLost: (result) => void noteWarnings({ ...result, notes: [], leftOut: undefined }, { ...settings, node }),
    });
  };
  const { report, ...pageData } = await client.snapshot("report", build, extent);
  printNotes(notesOnNoMatch(report, settings), settings);
  if (settings.where !== undefined)
    printNotes(noteTexts(await networkNotes(`SELECT 1 WHERE (${settings.where}\n)`)), settings);
  const { tone, missing } = report.verdict;
  // Missing files have their own exit code.
  const hasAllFiles = missing.every(({ evidence }) => evidence !== "files");
  if (settings.check && (tone === "bad" || (tone === "unknown" && hasAllFiles))) process.exitCode = EXIT[tone];
  const stream = o === undefined ? standardOutput() : undefined;
  // A live report is cut to the screen instead.
  const terminal = { ...reportTerminal(stream), height: (!settings.live && stream?.rows) || undefined };
  return REPORT_FORMATS[form](report, { terminal, ...pageData });
}

/** False for standard input, which cannot be read again. */
const maySkipLogs = ({ equivalent }: Snapshot, { inputs }: ReportSettings): boolean =>
  !inputs.includes("-") &&
  (equivalent.accessLogsOnly === true || !isDeepStrictEqual(equivalent.inputs, inputs.map(displayName)));

/** A common cause of an empty report: `--since 24h` counts from now, and the log ended earlier. */
function notesOnNoMatch({ summary }: Report, settings: ReportSettings): readonly string[] {
  const found = "requests" in summary ? summary.requests : summary.records;
  const filters = (["since", "until", "where"] as const).filter((name) => settings[name] !== undefined);
  if (found > 0 || summary.lines === 0 || filters.length === 0) return [];
  const names = nameList(filters.map((name) => `--${name}`));
  return [
    `no line matches ${names}; omit ${filters.length === 1 ? "it" : "them"} to report on the whole log`,
    ...(settings.where === undefined ? [] : hintsOnConditions(`SELECT 1 WHERE (${settings.where}\n)`)),
  ];
}
