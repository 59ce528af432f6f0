/** Infers an nginx template for an access log whose fields are in an unknown order. */

import { spread } from "../lines/sample-lines.js";
import { latin1Of } from "../model/latin1.js";
import { NO_LEVEL } from "../model/levels.js";

const CLF_TIME = String.raw`\d\d/[A-Z][a-z]{2}/\d{4}:\d\d:\d\d:\d\d [+-]\d{4}`;
const ISO_TIME = String.raw`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| ?[+-]\d\d:?\d\d)?`;
const REQUEST = String.raw`[A-Z]{3,8} [^ "]+ HTTP/[\d.]+`;
/** The values of a line. What is between them, such as spaces, brackets and labels, is literal text. */
const VALUE = new RegExp(
  String.raw`(?:(?<=^|[ \t|[])[A-Za-z_]+=)?("(?:[^"\\]|\\.)*"|${CLF_TIME}|${ISO_TIME}|${REQUEST}|[^ \t|[\]"]+)`,
  "g",
);
const HAS_REQUEST = new RegExp(REQUEST);
const whole = (pattern: string): RegExp => new RegExp(`^(?:${pattern})$`);

/** The variable of the first column whose values all match, apart from `-`. `after` must be found before it. */
const VARIABLES: readonly { readonly name: string; readonly pattern: RegExp; readonly after?: string }[] = [
  { name: "time_local", pattern: whole(CLF_TIME) },
  { name: "time_iso8601", pattern: whole(ISO_TIME) },
  { name: "request", pattern: whole(REQUEST) },
  { name: "remote_addr", pattern: /^(?:\d+\.\d+\.\d+\.\d+(?::\d+)?|[\da-f]*:[\da-f]*:[\da-f:.]+)$/ },
  { name: "status", pattern: /^[1-5]\d\d$/ },
  { name: "body_bytes_sent", pattern: /^\d+$/, after: "status" },
  { name: "http_referer", pattern: /^(?:https?|android-app):\/\//, after: "request" },
  { name: "http_user_agent", pattern: /^[A-Za-z][\w -]*\/v?\d/, after: "request" },
];
const PROBED_LINES = 20;

/**
 * Returns a template if most lines have a time, a request line and a status, and no level. The other values become
 * `field1`, `field2` and so on, by position.
 */
export function inferTemplate(sampled: readonly Uint8Array[]): string | undefined {
  const probes = spread(sampled, PROBED_LINES).map(latin1Of);
  const lines = probes.filter((line) => HAS_REQUEST.test(line));
  const [first] = lines;
  if (first === undefined || lines.length * 2 < probes.length) return undefined;
  const layoutOf = (line: string): string =>
    line.replace(VALUE, (all, value: string) => all.slice(0, -value.length) + (value.startsWith('"') ? '"\n"' : "\n"));
  const layout = layoutOf(first);
  const rows = lines
    .filter((line) => layoutOf(line) === layout)
    .map((line) => Array.from(line.matchAll(VALUE), ([, value = ""]) => value.replace(/^"|"$/g, "")));
  const names: string[] = [];
  for (const index of rows[0]?.keys() ?? []) {
    const values = rows.map((row) => row[index] ?? "-").filter((value) => value !== "-");
    if (values.some((value) => !NO_LEVEL.test(value))) return undefined;
    const variable = VARIABLES.find(
      ({ name, pattern, after }) =>
        !names.includes(name) &&
        (name === "body_bytes_sent" ? names.at(-1) === after : after === undefined || names.includes(after)) &&
        (name !== "status" || names.includes("request") || !hasLaterStatus(rows, index)) &&
        values.length > 0 &&
        values.every((value) => pattern.test(value)),
    );
    names.push(variable?.name ?? `field${index + 1}`);
  }
  const isComplete = names.includes("status") && names.includes("request") && names.some((name) => /^time_/.test(name));
  if (!isComplete || /[^\t\n -~]|\$|\n\n/.test(layout)) return undefined;
  return layout.replace(/\n/g, () => `$${names.shift()}`);
}

/** A number before the request, such as a port, is not the status if another candidate follows. */
const hasLaterStatus = (rows: readonly (readonly string[])[], index: number): boolean =>
  rows.every((row) =>
    /^[1-5]\d\d$/.test(row[row.findIndex((value, at) => at > index && HAS_REQUEST.test(value)) + 1] ?? ""),
  );
