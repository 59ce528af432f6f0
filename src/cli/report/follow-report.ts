/** `logmr report --live`: rebuilds the report whenever its logs change, until the process is stopped. */

import { safeText } from "../../base/safe-text.js";
import { usageError } from "../../client/exit-codes.js";
import type { ProxiedRequests } from "../../client/proxied-requests.js";
import type { QueryClient } from "../../client/query-client.js";
import { timesOf } from "../../client/time-range.js";
import { drawScreen } from "../output/live-screen.js";
import { writeOutputFile } from "../output/output-file.js";
import { standardError, standardOutput } from "../output/standard-streams.js";
import { followLogs } from "./follow-logs.js";
import { type ReportSettings, reportText } from "./report-text.js";

/** How often a relative time range such as `--since 1h` advances. Each step rereads all of the logs. */
const RANGE_STEP_MS = 60_000;

/** Throws if the first report fails. After that, missing files and nodes are reported and retried. */
export async function followReport(client: QueryClient, settings: ReportSettings): Promise<never> {
  const { o, form, since, until } = settings;
  const screen = standardOutput();
  await client.poll();
  if (o === undefined && (screen.isTTY !== true || form !== "terminal")) {
    throw usageError("--live needs a terminal and the terminal format, or a file to rewrite: pass -o");
  }
  let [nowMs, text] = [0, ""];
  const poll = async (): Promise<string> => {
    if (Date.now() - nowMs >= RANGE_STEP_MS) nowMs = Date.now();
    const range = since === undefined && until === undefined ? undefined : timesOf({ ...settings, nowMs }, "UTC");
    return JSON.stringify([await client.poll(), range, screen.columns, screen.rows]);
  };
  let proxied: { readonly nowMs: number; readonly found: ProxiedRequests } | undefined;
  const reuse: ReportSettings["reuse"] = async (find) => {
    if (proxied?.nowMs !== nowMs) proxied = { nowMs, found: await find() };
    return proxied.found;
  };
  const show = async (): Promise<void> => {
    text = await reportText(client, { ...settings, nowMs, reuse });
    if (o === undefined) drawScreen(screen, text);
    else await writeOutputFile(o, () => [text]);
  };
  return await followLogs(poll, show, ({ message }) => {
    const note = `logmr: the report is not up to date: ${safeText(message)}`;
    if (o === undefined) drawScreen(screen, text, note);
    else standardError().write(`${note}\n`);
  });
}
