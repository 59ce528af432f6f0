/** Finds the host and the program in the header of a syslog record, for display. */

import type { LogRecord } from "../../engine/front/search.js";

export interface SyslogOrigin {
  /** Undefined if the header has none. */
  readonly host: string | undefined;
  /** With its process ID, as in `sshd[100]`. */
  readonly program: string;
}

const TIME = String.raw`(?:[A-Z][a-z]{2} [ \d]?\d (?:\d{4} )?|\d{4}-\d\d-\d\dT)\d\d:\d\d:\d\d\S*`;
const RFC_3164 = new RegExp(String.raw`^(?:<\d+>)?${TIME} (?:([\w.:-]*\w) )?([^\s:[]+(?:\[\d+\])?): `);
const RFC_5424 = /^<\d+>1 \S+ (\S+) (\S+) (\S+) /;
/** An application's own log has a level where syslog has the host or the program. */
const LEVEL = /^(?:trace|debug|info|notice|warn(?:ing)?|error|fatal|critical)$/i;

/** Returns undefined for any other record, and if the message includes the header. */
export function syslogOriginOf({ raw, message }: Pick<LogRecord, "raw" | "message">): SyslogOrigin | undefined {
  const [header, host, name = "-", process = "-"] = RFC_5424.exec(raw) ?? RFC_3164.exec(raw) ?? [];
  if (header === undefined || name === "-" || LEVEL.test(host ?? name)) return undefined;
  if (message.startsWith(header) || message.startsWith(`${name}: `) || message.startsWith(`${host} ${name}: `))
    return undefined;
  return { host: host === "-" ? undefined : host, program: process === "-" ? name : `${name}[${process}]` };
}
