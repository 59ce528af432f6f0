/** Database logs of statements: MySQL's query logs and PostgreSQL's csvlog. */

import { literal } from "../../lines/record-shapes.js";
import type { Detector } from "../../model/detector.js";
import {
  type Conversion,
  type Derivation,
  type FieldOperation,
  type Format,
  fieldNamed,
  fieldsNamed,
  type RecordField,
} from "../../model/format.js";
import { latin1Of } from "../../model/latin1.js";
import { MESSAGE, NULL_LEVEL, SPACES, skip, TIME, text, timeOfParts, until } from "./message-log.js";

const FIGURES = { Query_time: "f64", Lock_time: "f64", Rows_sent: "i64", Rows_examined: "i64" } as const;

const match = (field: string, pattern: string): Derivation => ({ kind: "match", from: "message", pattern, field });

const converted = (
  field: string,
  pattern: string,
  conversion: Exclude<Conversion, { type: "string" }>,
): Derivation[] => [
  match(`${field} as text`, pattern),
  { kind: "convert", from: `${field} as text`, field, conversion },
];

const SLOW_QUERY = {
  optional: [MESSAGE],
  derivations: [
    match("user", String.raw`(?:\n# User@Host: )?([^\[\n]*)`),
    match("client", String.raw`[^\]]*\] @ [^\[\n]*\[([^\]\n]*)`),
    ...Object.entries(FIGURES).flatMap(([label, type]) =>
      converted(label.toLowerCase(), String.raw`.*? ${label}: ([\d.]+)`, { type }),
    ),
    match("statement", String.raw`.*?\nSET [^\n]*timestamp=[\d.]+;\r?\n(.*)`),
  ],
  fields: [
    ...["time", "user", "client"].map((name) => fieldNamed(name)),
    ...Object.entries(FIGURES).map(([label, type]) => fieldNamed(label.toLowerCase(), type)),
    ...fieldsNamed("statement", "message"),
  ],
};

/** The server writes three lines whenever it opens the log. The first one starts with the path of the program. */
const BANNER_SHAPES = [
  ...["/usr/sbin/m", "/usr/libexec/m", "/usr/local/mysql", "/rdsdbbin/", "/opt/bitnami/m", "C:\\Program Files"],
  ...["mysqld, Version", "mariadbd, Versio", "Tcp port: ", "TCP Port: ", "Time            ", "Time\t\t    Id"],
].map(literal);
const IGNORE_BANNER = ["/", "C:\\", "mysqld", "mariadbd", "Tcp port", "TCP Port", "Time    ", "Time\t"].map(
  (start): FieldOperation => ({ kind: "not", text: start }),
);

const MYSQL_SLOW: Format = {
  ...SLOW_QUERY,
  name: "mysql-slow",
  description: "MySQL's slow query log",
  startShapes: ["# Time: ", ...BANNER_SHAPES],
  required: [...IGNORE_BANNER, text("# Time: "), TIME],
};

/** These servers omit `# Time:` within the same second, so the time comes from the statement's `SET timestamp`. */
const MARIADB_SLOW: Format = {
  ...SLOW_QUERY,
  name: "mariadb-slow",
  description: "the slow query log of MariaDB, and of MySQL up to 5.6",
  startShapes: ["# User@Host: ", "# Time: ", ...BANNER_SHAPES],
  required: [...IGNORE_BANNER, { kind: "not", text: "# Time: " }, text("# User@H"), text("ost: ")],
  derivations: [
    ...SLOW_QUERY.derivations,
    ...converted("time", String.raw`.*?\nSET [^\n]*timestamp=([\d.]+);`, { type: "timestamp", layout: { epoch: 1 } }),
  ],
};

/** An export puts a timestamp before the first line of each event. One of the first lines shows that. */
const EXPORTED = /^\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-][\d:]+)[ \t]# Time: \d{4}-/;
const EXPORTED_LINES = 200;

/** Returns the format of a slow query log. Its records start with `#`, so detection cannot score it like the others. */
function slowLogFormatString(lines: readonly Uint8Array[]): string | undefined {
  const comments = lines.flatMap((line) => (line[0] === 0x23 ? latin1Of(line) : []));
  if (!comments.some((line) => line.startsWith("# User@Host: "))) return undefined;
  if (lines.slice(0, EXPORTED_LINES).some((line) => EXPORTED.test(latin1Of(line.subarray(0, 64)))))
    return `prefix(time,0):${MYSQL_SLOW.name}`;
  return (comments.some((line) => /^# Time: \d{4}-/.test(line)) ? MYSQL_SLOW : MARIADB_SLOW).name;
}

/** The ID of a connection is padded to five or six characters, and has up to ten. */
const UNTIMED_COMMANDS = [4, 5, 6, 7, 8, 9].map((width) => `\t\t${"?".repeat(width)}d ^%`);
const COMMAND = /^(?:\d{6} [ \d]\d:\d\d:\d\d|\t)\t *\d+ (?:Connect|Query|Prepare|Execute|Quit)\t/;

/** Only the first command of each second has a time. */
const MARIADB_GENERAL: Format = {
  name: "mariadb-general",
  description: "the general query log of MariaDB, and of MySQL up to 5.6",
  priority: "none",
  mixing: "none",
  startShapes: ["dddddd ?d:dd:dd\t", ...UNTIMED_COMMANDS, ...BANNER_SHAPES],
  timedLines: /^\d{6} /,
  required: [
    ...IGNORE_BANNER,
    ...[until("\t", "stamp"), skip("\t"), SPACES, until(" ", "thread")],
    { kind: "until", delimiter: "\t", mayEnd: true, field: "command" },
  ],
  optional: [MESSAGE],
  derivations: [
    { kind: "match", from: "stamp", pattern: String.raw`(\d+) `, field: "date part" },
    { kind: "match", from: "stamp", pattern: String.raw`\d+ +(\d.*)`, field: "clock part" },
    ...timeOfParts("%y%m%d %T"),
    NULL_LEVEL,
  ],
  fields: [...fieldsNamed("time", "thread", "command", "message"), { ...fieldNamed("level"), isHidden: true }],
};

/** A statement can have many lines, so a tenth of them is enough. */
export const GENERAL_QUERY_LOG: Detector = {
  priority: "certain",
  formats: ({ sampled }) => {
    const commands = sampled.filter((line) => line.includes(0x09) && COMMAND.test(latin1Of(line)));
    return commands.length * 10 > sampled.length ? [MARIADB_GENERAL.name] : [];
  },
};

/** In the order of PostgreSQL's manual, "Using CSV-Format Log Output". Versions 13 and 14 added the last three. */
const CSVLOG_COLUMNS = [
  ...[
    "time",
    "user",
    "database",
    "pid",
    "client",
    "session_id",
    "session_line_num",
    "command_tag",
    "session_start_time",
  ],
  ...["virtual_transaction_id", "transaction_id", "level", "sql_state_code", "message", "detail", "hint"],
  ...["internal_query", "internal_query_pos", "context", "statement", "query_pos", "location", "application_name"],
  ...["backend_type", "leader_pid", "query_id"],
];
const CSVLOG_SAMPLE =
  '2026-03-02 10:15:30.606 UTC,"ada","shop",4711,"[local]",69a5633d.137c,4,"SELECT",2026-03-02 10:06:21 UTC,9/7,0,ERROR,42P01,"relation ""carts"" does not exist",,,,,,"select * from carts",15,,"psql"';

function csvlog(name: string, versions: string, count: number, sampleEnd: string): Format {
  const names = CSVLOG_COLUMNS.slice(0, count);
  const columns = names.map((field): RecordField => {
    if (field === "time") return { field, conversion: { type: "timestamp", layout: "iso" }, isRequired: true };
    return { field, conversion: { type: "string" }, isRequired: field === "level" };
  });
  return {
    name,
    description: `the csvlog of PostgreSQL ${versions}`,
    sample: `${CSVLOG_SAMPLE}${sampleEnd}`,
    required: [{ kind: "csv", delimiter: ",", header: names.join(","), columns }],
    optional: [],
    derivations: [],
    fields: fieldsNamed(...names),
    rejections: { level: /^(?![A-Z]{3,9}$)/, sql_state_code: /^(?![\dA-Z]{5}$)/ },
  };
}

export const STATEMENT_LOGS: readonly Format[] = [
  MYSQL_SLOW,
  MARIADB_SLOW,
  MARIADB_GENERAL,
  csvlog("postgresql-csv", "14 and later", 26, ',"client backend",,0'),
  csvlog("postgresql-csv13", "13", 24, ',"client backend"'),
  csvlog("postgresql-csv12", "up to 12", 23, ""),
];

export const SLOW_QUERY_LOGS: Detector = { priority: "certain", formats: ({ head }) => [slowLogFormatString(head)] };
