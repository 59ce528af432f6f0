/** For each note, the commands that provoke it and that apply its remedy, or the reason why it has none to apply. */

import type { NoteCode } from "../../../src/job/note.js";

export interface RemedyCase {
  /** The content of the file that `LOG` stands for. */
  readonly log: string | Buffer;
  /** The file's name. The default is `app.log`. */
  readonly name?: string;
  readonly mtime?: string;
  readonly words: readonly string[];
  /** Its first group is the remedy in the note's text. */
  readonly remedy: RegExp;
  /** Returns the command with that text. `FORMATS` stands for a file with the text of `formats`. */
  readonly apply: (remedy: string) => readonly string[];
  readonly formats?: (remedy: string) => string;
  /** Matches the output of that command, which must no longer have the note. */
  readonly output: RegExp;
}

const lines = (count: number, lineAt: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${lineAt(index)}\n`).join("");
const records = (...objects: readonly object[]): string =>
  lines(objects.length, (index) => JSON.stringify({ time: "2026-03-02T10:00:00Z", ...objects[index] }));
const two = (number: number): string => String(number).padStart(2, "0");

const query = (sql: string, ...flags: readonly string[]): string[] => [
  "query",
  `SELECT ${sql}`,
  "LOG",
  "--output",
  "csv",
  ...flags,
];
const count = (search: string, ...flags: readonly string[]): string[] => [
  "search",
  "-c",
  "-e",
  search,
  "LOG",
  ...flags,
];
/** Matches a result with this single value. */
const value = (text: string | number): RegExp => new RegExp(String.raw`(?:^|\n)${text}\r?\n$`);
const flagsOf = (text: string): string[] =>
  (text.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replace(/^'|'$/g, ""));

/** A search whose note has another spelling of it. */
const respelled = (log: string, search: string, remedy: RegExp, matches: number): RemedyCase => ({
  log,
  words: count(search),
  remedy,
  apply: (text) => count(text),
  output: value(matches),
});

/** A query whose note has flags to add. */
const withFlags = (log: string, words: readonly string[], remedy: RegExp, output: RegExp): RemedyCase => ({
  log,
  words,
  remedy,
  apply: (text) => [...words, ...flagsOf(text)],
  output,
});

/** Like {@link withFlags}, for a guess that not every query depends on. */
const detected = (...given: Parameters<typeof withFlags>): RemedyCase => ({
  ...withFlags(...given),
  words: ["detect", "LOG"],
});

/** A query whose note has an expression to use in `sql`. */
const withSql = (
  log: string,
  first: string,
  remedy: RegExp,
  sql: (text: string) => string,
  result: string | number,
): RemedyCase => ({
  log,
  words: query(first),
  remedy,
  apply: (text) => query(sql(text)),
  output: value(result),
});

/** A log whose first timestamp is 10:15:30 UTC, written in `zone`. */
const inZone = (line: string, zone: string): RemedyCase => ({
  log: line.repeat(2),
  words: query("min(_time)"),
  remedy: /Pass their zone with (--log-tz)/,
  apply: (flag) => query("min(_time)", flag, zone),
  output: value("2026-03-02T10:15:30Z"),
});

const LEVELS = records({ level: "error", msg: "a" }, { level: "ERROR", msg: "b" }, { level: "info", msg: "c" });
const TOOK = records({ msg: "paid", took: "5ms" }, { msg: "late", took: "900ms" });
const SYSLOG =
  "Mar  2 10:00:00 web sshd[7]: Failed password\nMar  2 10:00:01 web sshd[7]: message repeated 5 times: [ Failed password]\n";
const ACCESS = '192.0.2.7 - - [02/Mar/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 5\n';
const IN_TOKYO = "hour(time AT TIME ZONE 'UTC' AT TIME ZONE 'Asia/Tokyo')";
const AMBIGUOUS = "05/02/2026 08:30:12";

const responseTimes = (latency: (index: number) => string | number): RemedyCase => {
  const requests = Array.from({ length: 60 }, (_, index) => ({
    remote_addr: "192.0.2.7",
    method: "GET",
    path: "/a",
    status: 200,
    latency: latency(index),
  }));
  return {
    log: records(...requests),
    words: ["report", "LOG", "--output", "json"],
    remedy: /with "(fields: .*)" and pass/,
    formats: (text) => `mine:\n  format: json\n  ${text}\n  samples:\n    - line: '${JSON.stringify(requests[0])}'\n`,
    apply: () => ["report", "LOG", "--output", "json", "--formats", "FORMATS"],
    output: /"longestSeconds": ?90\b/,
  };
};

const declaredLayout = (log: string, name = "app.log"): RemedyCase => ({
  log,
  name,
  words: query("_time"),
  remedy: /as in (dates: .*)\.$/,
  formats: (text) => text.replace("KEY", "date"),
  apply: () => query("_time", "--since", "2026-02-05", "--until", "2026-02-06", "--formats", "FORMATS"),
  output: value("2026-02-05T08:30:12Z"),
});

/** The note only states a fact, or its advice has no text to copy. */
const NO_TEXT = "no-text";
/** The remedy is an action on a cluster or its nodes, which the tests of that feature perform. */
const CLUSTER = "cluster";
/** The remedy needs a pipeline or several logs, and has a test of its own in remedies.test.ts. */
const OWN_TEST = "own-test";

export const REMEDIES: Readonly<
  Record<NoteCode, readonly RemedyCase[] | typeof NO_TEXT | typeof CLUSTER | typeof OWN_TEST>
> = {
  incomplete: CLUSTER,
  preview: CLUSTER,
  "waiting-for-nodes": CLUSTER,
  "node-skipped": CLUSTER,
  "kept-until": CLUSTER,
  "nodes-gone": CLUSTER,
  gaps: CLUSTER,
  evicted: CLUSTER,
  "node-alone": CLUSTER,
  "duplicate-identity": CLUSTER,
  "no-match": CLUSTER,
  "source-empty": CLUSTER,
  "rotations-hidden": CLUSTER,
  "source-differs": CLUSTER,
  "file-unreadable": NO_TEXT,
  "unparsed-lines": [
    {
      log: `${ACCESS.repeat(20)}disk is full\n`,
      words: query("count(*)"),
      remedy: /logmr query ["'](SELECT .*?unparsed.*?)["'] /,
      apply: (text) => ["query", text, "LOG"],
      output: /disk is full/,
    },
  ],
  "file-remark": NO_TEXT,
  "not-access-logs": NO_TEXT,
  "not-requests": NO_TEXT,
  "response-time-unused": [
    responseTimes((at) => (at === 7 ? 90_000 : 31)),
    responseTimes((at) => (at === 7 ? "1m30s" : "31.25ms")),
  ],
  "pod-labels-unknown": CLUSTER,
  "undated-matches": NO_TEXT,
  "malformed-values": NO_TEXT,
  "mixed-types": OWN_TEST,
  "no-time": [
    declaredLayout(`{"date":"${AMBIGUOUS}","msg":"paper jam"}\n`),
    declaredLayout(`date="${AMBIGUOUS}" level=error msg=jam\n`),
    declaredLayout(`date,pages\n${AMBIGUOUS},3\n`, "jobs.csv"),
    withFlags(`${AMBIGUOUS} paper jam\n`, query("_time"), /as in (--format '.*')\./, value("2026-02-05T08:30:12Z")),
  ],
  "partial-time": NO_TEXT,
  "unlike-sample": NO_TEXT,
  "proxied-requests": NO_TEXT,
  "duplicate-name": CLUSTER,
  "clock-skew": CLUSTER,
  "client-clock": CLUSTER,
  "no-records-in-range": NO_TEXT,
  "not-a-field": [{ ...respelled(TOOK, "tok:5ms", /did you mean "(\w+)"/, 1), apply: (name) => count(`${name}:5ms`) }],
  "range-as-text": [respelled(ACCESS, "192.0.2.0/24", /as in (\S+)$/, 1)],
  "unknown-unit": [{ ...respelled(TOOK, "took:>2xs", / or (\w+)$/, 1), apply: (text) => count(`took:>${text}`) }],
  "missing-unit": [
    respelled(TOOK, "took:>100", /did you mean: (.*)/, 1),
    withSql(TOOK, "count(*) WHERE took > 100", /as in ('.*')\./, (text) => `count(*) WHERE took > ${text}`, 1),
  ],
  "shadowed-field": [
    {
      ...respelled("Mar  2 10:00:00 web app[7]: connected host=db1\n", "host:db1", /use (\S+)$/, 1),
      apply: (name) => count(name.includes(":") ? name : `${name}:db1`),
    },
  ],
  "operator-as-word": [
    respelled(TOOK, "paid or late", /did you mean: (.*)/, 2),
    respelled(TOOK, "pa.*d", /write (\S+)$/, 1),
  ],
  "ambiguous-node": CLUSTER,
  "no-such-label": NO_TEXT,
  "no-such-zone": CLUSTER,
  "unleveled-records": NO_TEXT,
  "missed-column": [
    {
      log: records(...Array.from({ length: 30 }, (_, at) => ({ msg: "paid", visitor_ip: `192.0.2.${at + 1}` }))),
      words: query("count(_client)"),
      remedy: /An example of the file: (.*)/,
      formats: (text) => text,
      apply: () => query("count(_client)", "--formats", "FORMATS"),
      output: value(30),
    },
  ],
  "range-skips-table": NO_TEXT,
  "range-limits-join": NO_TEXT,
  "sampled-columns": NO_TEXT,
  "seek-skipped": [
    {
      log: `${"2026-03-01T09:00:00Z INFO paid\n".repeat(9000)}2026-03-02T10:00:00Z INFO paid\n${"2026-03-01T10:00:00Z INFO an order of the previous day was paid\n".repeat(400_000)}2026-03-02T10:00:00Z INFO paid\n`,
      words: query("count(*)", "--since", "2026-03-02", "--seek"),
      remedy: /omit (--\S+) for an exact answer/,
      apply: (flag) => query("count(*)", "--since", "2026-03-02", "--seek").filter((word) => word !== flag),
      output: value(2),
    },
  ],
  "empty-range": NO_TEXT,
  "no-chart": NO_TEXT,
  "several-offsets": NO_TEXT,
  "range-in-utc": [
    withFlags(
      "2026-03-02T00:30:00+02:00 INFO paid\n",
      query("count(*)", "--since", "2026-03-02"),
      /pass (--tz log)/,
      value(1),
    ),
  ],
  "repeated-hour": NO_TEXT,
  "several-years": NO_TEXT,
  "other-case": [
    withSql(
      LEVELS,
      "count(*) WHERE level = 'error'",
      /compare (\S+) with/,
      (text) => `count(*) WHERE ${text} = 'error'`,
      2,
    ),
  ],
  "value-in-list": [
    withSql(
      records({ tags: "a" }, { tags: "b, a" }),
      "count(*) WHERE tags = 'a'",
      /write (.*)/,
      (text) => `count(*) WHERE ${text.replace("VALUE", "'a'")}`,
      2,
    ),
  ],
  "repeated-lines": [withSql(SYSLOG, "count(*)", /use (sum.*)/, (text) => text, 6)],
  "suspect-condition": [
    withSql(ACCESS, "count(*) WHERE remote_addr = '192.0.2.0/24'", /write (.*)/, (text) => `count(*) WHERE ${text}`, 1),
    withSql(ACCESS, "count(*) WHERE time = '2026-03-02'", /write (.*)/, (text) => `count(*) WHERE ${text}`, 1),
  ],
  "text-as-list": [withSql(TOOK, "min(msg[1])", /write (.*)\./, (text) => `min(${text.replace(" n,", " 1,")})`, "l")],
  "array-as-text": [
    withSql(
      records({ item: { id: 1 } }, { item: [{ id: 2 }, { id: 3 }] }),
      "count(DISTINCT item.id)",
      /use (x\..*)\.$/,
      (text) => `count(DISTINCT id) FROM (SELECT ${text.replace(" FROM", " AS id FROM")})`,
      3,
    ),
  ],
  "zone-reversed": [
    withSql(
      ACCESS,
      IN_TOKYO,
      /so (AT TIME ZONE 'UTC') reverses the next conversion; remove it/,
      (text) => IN_TOKYO.replace(text, ""),
      19,
    ),
  ],
  "fractional-division": [
    withSql(
      ACCESS.replace("200", "404"),
      "status / 100 GROUP BY 1",
      /write (.*)\./,
      (text) => `${text.replace("x", "status")} GROUP BY 1`,
      "4(?:.0)?",
    ),
  ],
  "unmasked-columns": NO_TEXT,
  "masked-literal": NO_TEXT,
  "masked-networks": NO_TEXT,
  pseudonyms: NO_TEXT,
  other: NO_TEXT,
  "zone-unknown": [
    {
      log: "2026-03-02 12:15:30 INFO up\n",
      words: query("count(*)", "--until", "2026-03-02T10:30:00Z"),
      remedy: /name it with (--log-tz)/,
      apply: (flag) => query("count(*)", "--until", "2026-03-02T10:30:00Z", flag, "+02:00"),
      output: value(1),
    },
  ],
  "zone-local": [
    {
      log: "#Version: 1.5\n#Time Format: Local\n#Fields: date time action src-ip\n2026-03-02 12:00:00 DROP 192.0.2.7\n",
      words: query("_time"),
      remedy: /with (--log-tz)/,
      apply: (flag) => query("_time", flag, "+02:00"),
      output: value("2026-03-02T10:00:00Z"),
    },
  ],
  "zone-conflict": [inZone("2026-03-02 10:15:30 [2026-03-02 12:15:30] INFO up\n", "+02:00")],
  "zone-ambiguous": NO_TEXT,
  "date-order": NO_TEXT,
  "time-misread": [inZone("2026-03-02 17:15:30 ICT ERROR no cart\n", "Asia/Bangkok")],
  "time-key": NO_TEXT,
  "year-guessed": [withFlags(SYSLOG, query("min(_time)"), /as in (--format \S+)\./, value("2024-03-02T10:00:00Z"))],
  "no-level": NO_TEXT,
  "two-levels": NO_TEXT,
  "level-scale": [count("level:error"), query("count_if(_level = 'error')")].map((words) => ({
    log: records({ level: 20, message: "paid" }, { level: 40, message: "declined" }),
    words,
    remedy: /Python's, write (levels: .*) in a file/,
    formats: (text) => text.replace("KEY", "level"),
    apply: () => [...words, "--formats", "FORMATS"],
    output: value(1),
  })),
  "only-requests": [
    {
      ...withSql(
        `${ACCESS}2026/03/02 10:00:00 [error] 7#7: *1 open() failed\n${ACCESS}`.repeat(10),
        "",
        /query (FROM records\(\))/,
        (text) => `count(*) ${text}`,
        30,
      ),
      words: ["detect", "LOG"],
    },
  ],
  "lines-joined": [
    detected(
      lines(40, (at) => (at % 2 ? `worker ${at} has started its job` : `2026-03-02 10:00:${two(at)} INFO paid`)),
      query("count(*)"),
      /pass (--format plain)/,
      value(40),
    ),
  ],
  "lines-split": NO_TEXT,
  "repeated-header": NO_TEXT,
  "message-cut": NO_TEXT,
  "column-guessed": NO_TEXT,
  "mixed-formats": [
    withFlags(
      lines(40, (at) =>
        at % 4 ? records({ level: "info", msg: "paid" }).trim() : "Mar  2 10:00:00 web cron[7]: done",
      ),
      query("count(*) WHERE msg IS DISTINCT FROM 'x'"),
      /pass (--format \S+)\./,
      value(30),
    ),
  ],
  "csv-title": [
    detected("All users\nuser,age,team\nada,36,a\nbob,41,b\n", query("count(*)"), /pass (--format plain)/, value(4)),
  ],
  "not-utf8": OWN_TEST,
  "read-as-plain": NO_TEXT,
  "level-optional": NO_TEXT,
  "detail-rows": NO_TEXT,
  masked: NO_TEXT,
};

const SIZES = 'time,size\n2026-03-02T10:00:00Z,"58,758"\n2026-03-02T10:00:01Z,"4,645"\n';
const DATES = records({ due: "03/04/2026" }, { due: "05/01/2026" });

/** Errors, whose remedy is in their message. */
export const ERROR_REMEDIES: Readonly<Record<string, RemedyCase>> = {
  "thousands in a search": {
    ...withSql(SIZES, "", /1500, write (CAST.*? AS DOUBLE\))/, (text) => `count(*) WHERE ${text} > 50000`, 1),
    words: count("size:>50000"),
  },
  "decimal commas": withSql(
    "item;price\na;1,5\nb;12,75\n",
    "sum(price)",
    /1\.5, write (CAST.*? AS DOUBLE\))/,
    (text) => `sum(${text})`,
    14.25,
  ),
  "the day first": withSql(
    DATES,
    "max(due)",
    /write (strptime.*?\)) if the day/,
    (text) => `max(${text})`,
    "2026-04-03T00:00:00Z",
  ),
  "the month first": withSql(
    DATES,
    "max(due)",
    /, (strptime\S+ \S+\)) if the month/,
    (text) => `max(${text})`,
    "2026-05-01T00:00:00Z",
  ),
  "a misspelled function": withSql(
    TOOK,
    "max(uper(msg))",
    /did you mean "(\w+)"/,
    (name) => `max(${name}(msg))`,
    "PAID",
  ),
  "a term that does not fit its field": respelled(
    records({ n: 1, msg: "n:>many" }),
    "n:>many",
    /as text, write (".*")/,
    1,
  ),
};
