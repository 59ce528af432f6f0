/** `logmr report --live`: the report again whenever its logs have changed, until somebody ends it. */

import { safeText } from "../../base/safe-text.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import { KeptGroups } from "../../client/local/kept-groups.js";
import { FollowedLogs } from "../../sources/local/followed-logs.js";
import { stateOfInputs } from "../../sources/local/inputs.js";
import { STDIN } from "../../sources/stdin-reader.js";
import { timesOf } from "../options/time-options.js";
import { drawScreen } from "../output/live-screen.js";
import { writeOutputFile } from "../output/output-file.js";
import type { ReportForm } from "../output/report-forms.js";
import { standardError, standardOutput } from "../output/standard-streams.js";
import { followLogs } from "./follow-logs.js";
import type { ReportFlags } from "./report-flags.js";
import { reportText } from "./report-text.js";

/** How often a cluster is asked again. */
const CLUSTER_MS = 5000;
/** How often `--since 1h` moves on: each time, all of the logs is read. */
const RANGE_MS = 60_000;

/** Throws what a report throws; after the first one, missing files and nodes are noted and tried again. */
export async function followReport(names: readonly string[], flags: ReportFlags, form: ReportForm): Promise<never> {
  const { o, node, since, until } = flags;
  const screen = standardOutput();
  if (names.includes(STDIN)) throw new CommandError(EXIT.usage, "--live reads files again and again: name them, not -");
  if (o === undefined && (screen.isTTY !== true || form !== "terminal")) {
    throw new CommandError(EXIT.usage, "--live draws on a terminal; name a file with -o, which it writes anew");
  }
  const [logs, kept] = [new FollowedLogs(names), new KeptGroups()];
  let [files, nowMs, text] = [names, 0, ""];
  const look = async (): Promise<string> => {
    if (Date.now() - nowMs >= RANGE_MS) nowMs = Date.now();
    if (node === undefined) files = logs.files();
    const state = node === undefined ? await stateOfInputs(files) : Math.floor(Date.now() / CLUSTER_MS);
    const range = since === undefined && until === undefined ? undefined : timesOf({ ...flags, nowMs }, "UTC");
    return JSON.stringify([state, range, screen.columns, screen.rows]);
  };
  const show = async (): Promise<void> => {
    text = await reportText(files, { ...flags, nowMs, kept }, form);
    kept.sweep();
    if (o === undefined) drawScreen(screen, text);
    else writeOutputFile(o, text);
  };
  return await followLogs(look, show, ({ message }) => {
    const note = `logmr: the report is not up to date: ${safeText(message)}`;
    if (o === undefined) drawScreen(screen, text, note);
    else standardError().write(`${note}\n`);
  });
}
