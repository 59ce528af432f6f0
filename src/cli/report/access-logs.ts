/** Which of the files that a command names a report is about: a directory of access logs has others too. */

import { nodeId } from "../../base/ids.js";
import { TRAEFIK_JSON } from "../../engine/formats/known/proxy-logs.js";
import { EmbeddedPlanner } from "../../planner/local/embedded-planner.js";
import { fieldsOfFormats } from "../../sources/format-fields.js";
import { noteFormat } from "../../sources/local/input-format.js";
import type { InputFile } from "../../sources/local/inputs.js";
import { isEmptyInput } from "../../sources/local/plain-input.js";

/** Of the fields of access logs, those that every panel of a report is about. */
const NEEDED_FIELDS = ["time", "remote_addr", "url", "status"] as const;

export interface ReportedLogs {
  /** Whether the report is one of requests; otherwise it is one of messages. */
  readonly areAccessLogs: boolean;
  readonly logs: readonly InputFile[];
  /** The other files, and the format that each has. */
  readonly others: readonly { readonly path: string; readonly format: string }[];
  /** The `--format` with which a query has the same fields; undefined where it needs none. */
  readonly format: string | undefined;
  /** Names of the fields that any of the logs has. */
  readonly fields: ReadonlySet<string>;
}

/** The access logs, or all files where none is one. Empty files stay: they have no format to tell. */
export function reportedLogs(inputs: readonly InputFile[], format: string | undefined): ReportedLogs {
  const { formats } = plannerOver(inputs, format);
  const files = inputs.map((input, index) => {
    const detected = formats[index] ?? "plain";
    const found = format === undefined ? withUsualNames(detected) : detected;
    if (found !== detected) noteFormat(input, format, found);
    return { input, format: found, isLog: isEmptyInput(input) || isOfAccessLogs(found) };
  });
  const areAccessLogs =
    files.every(({ isLog }) => isLog) || files.some(({ input, isLog }) => isLog && !isEmptyInput(input));
  const logs = files.filter(({ isLog }) => isLog || !areAccessLogs);
  const others = files
    .filter(({ isLog }) => areAccessLogs && !isLog)
    .map(({ input, format }) => ({ path: input.path, format }));
  const found = logs.map(({ input }) => input);
  const { fields } = plannerOver(found, format).fieldsOfInputs();
  // Files of this machine have no node.
  const names = fields.map(({ name }) => name).filter((name) => name !== "_node");
  const named = logs.some((log) => log.format === TRAEFIK_JSON.name) ? TRAEFIK_JSON.name : undefined;
  return {
    areAccessLogs,
    logs: found,
    others,
    format: format ?? named,
    fields: new Set(names),
  };
}

/** Keys of Traefik's JSON access log. */
const TRAEFIK_KEYS = ["ClientHost", "DownstreamStatus", "RequestPath", "StartUTC"];

/** Where a server's JSON has names of its own, the format that has those of other access logs. */
function withUsualNames(format: string): string {
  if (!format.startsWith("json:")) return format;
  const names = new Set(fieldsOfFormats([format]).map(({ name }) => name));
  return TRAEFIK_KEYS.every((key) => names.has(key)) ? TRAEFIK_JSON.name : format;
}

const plannerOver = (inputs: readonly InputFile[], format: string | undefined): EmbeddedPlanner =>
  new EmbeddedPlanner(nodeId("report"), Date.now(), inputs, format);

const isOfAccessLogs = (format: string): boolean =>
  isAccessLog(new Set(fieldsOfFormats([format]).map(({ name }) => name)));

/** Whether a log with these fields can have a report. */
export const isAccessLog = (fields: ReadonlySet<string>): boolean => NEEDED_FIELDS.every((name) => fields.has(name));
