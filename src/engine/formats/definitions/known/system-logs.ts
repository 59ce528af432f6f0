/** Logs of databases, operating systems and other services. */

import type { Format } from "../../model/format.js";
import { latin1Of } from "../../model/latin1.js";
import { DETAILS, levelPattern } from "../../model/levels.js";
import { WHOLE_MESSAGE } from "../../model/pick.js";
import { readLine } from "../../parsing/parse-line.js";
import { FIND_STATUS, hasBareRequest } from "../plain.js";
import {
  bracketed,
  keepLabel,
  LABEL_PARTS,
  LEVEL,
  levelByLetter,
  MERIDIEM,
  MESSAGE,
  messageLog,
  optionalBracketed,
  SPACES,
  skip,
  strptime,
  TIME,
  text,
  timeIn,
  until,
  word,
} from "./message-log.js";
import { REDIS_MARK, REDIS_MESSAGE, redisShapes } from "./redis-parts.js";
import { isSyslogWithoutColons, SYSLOG_ISO } from "./syslog.js";

/** A label such as `STATEMENT` is not a level, so it stays in `_message`. */
const POSTGRES_LABEL = keepLabel("level", `(${DETAILS.join("|").toUpperCase()})`, ":  ");

const DATABASES: readonly Format[] = [
  messageLog({
    name: "postgresql",
    description: "PostgreSQL with the prefixes '%m [%p] ', '%m [%p] %q%u@%d ' and the like",
    sample: '2026-03-02 10:15:30.123 UTC [4711] ada@shop ERROR:  relation "carts" does not exist at character 15',
    required: [TIME, text(" ["), word("]-", "pid"), until("]", null), skip(":"), SPACES, until(":  ", "head")],
    derivations: [
      { kind: "split-last", from: "head", delimiter: " ", before: "session", after: "level", whole: "after" },
      ...POSTGRES_LABEL,
    ],
    parts: ["head", ...LABEL_PARTS],
    rejections: { pid: /\D/ },
  }),
  messageLog({
    name: "postgresql-rds",
    description: "PostgreSQL with the prefix '%t:%r:%u@%d:[%p]:', as used by Amazon RDS",
    sample: "2026-03-02 10:15:30 UTC:192.0.2.7(50022):ada@shop:[4711]:ERROR:  division by zero",
    required: [
      ...[TIME, text(":"), until(":", "client"), until(":", "session"), text("["), until("]:", "pid")],
      ...[LEVEL, text(":  ")],
    ],
    derivations: POSTGRES_LABEL,
    parts: LABEL_PARTS,
  }),
  messageLog({
    name: "mysql",
    description: "MySQL's error log",
    sample: "2026-03-02T10:15:30.123456Z 8 [Warning] [MY-010055] [Server] IP address '192.0.2.7' could not be resolved",
    startShapes: ["dddd-dd-ddTdd:dd"],
    required: [...[timeIn("rfc3339"), text(" "), word(" ", "thread")], ...[text(" ["), LEVEL, text("] ")]],
    optional: [optionalBracketed("code", "["), optionalBracketed("subsystem"), MESSAGE],
    rejections: { thread: /\D/ },
  }),
  messageLog({
    name: "mariadb",
    description: "MariaDB's error log",
    sample: "2026-03-02 10:15:30 0 [Note] InnoDB: Buffer pool(s) load completed",
    startShapes: ["dddd-dd-dd ??:dd"],
    required: [strptime("%F %T"), text(" "), word(" ", "thread"), text(" ["), LEVEL, text("] ")],
    rejections: { thread: /\D/ },
  }),
  messageLog({
    name: "mysql5",
    description: "MySQL's error log, up to 5.5",
    sample: "260302 10:15:30 [Note] Event Scheduler: Loaded 0 events",
    startShapes: ["dddddd ??:dd:dd"],
    required: [strptime("%y%m%d %T"), SPACES, text("["), LEVEL, text("] ")],
  }),
  messageLog({
    name: "mongodb",
    description: "MongoDB up to 4.2; later versions write JSON",
    sample: "2026-03-02T10:15:30.123+0000 I NETWORK  [conn17] end connection 192.0.2.7:50022",
    required: [TIME, text(" "), word(" ", "letter"), SPACES, word(" ", "component"), SPACES, bracketed("thread")],
    ...levelByLetter("DEBUG"),
    rejections: { letter: /^(?![FEWID][1-5]?$)/, component: new RegExp(`^${levelPattern("trace", "fatal")}$`) },
  }),
  messageLog({
    name: "redis",
    description: "Redis and Valkey",
    sample: "4711:M 02 Mar 2026 10:15:30.123 * Ready to accept connections",
    // The lines of `redis-signal` do not continue a message.
    startShapes: redisShapes("", ":^ dd ^", ":signal-"),
    required: [until(":", "pid"), word(" ", "role"), text(" "), strptime("%d %b %Y %T"), text(" "), REDIS_MARK],
    ...REDIS_MESSAGE,
  }),
  messageLog({
    name: "redis-signal",
    description: "the signal handler of Redis and Valkey",
    sample: "4711:signal-handler (1772446530) Received SIGTERM scheduling shutdown...",
    required: [until(":", "pid"), text("signal-"), text("handler"), text(" ("), timeIn({ epoch: 1 }), text(") ")],
    rejections: { pid: /\D/ },
  }),
  messageLog({
    name: "rabbitmq",
    description: "RabbitMQ",
    sample: "2026-03-02 10:15:30.123456+00:00 [info] <0.229.0> accepting AMQP connection",
    required: [TIME, text(" ["), LEVEL, text("] <"), until(">", "process"), skip(" ")],
  }),
  messageLog({
    name: "erlang",
    description: "the reports of Erlang, as written by RabbitMQ up to 3.6; the message starts on the second line",
    sample: "=ERROR REPORT==== 2-Mar-2026::10:15:30 ===",
    startShapes: ["=^^^^"],
    required: [text("="), until(" REPORT=", "level"), text("=== "), strptime("%d-%b-%Y::%T"), text(" ===")],
    rejections: { level: /[^A-Z]/ },
  }),
  messageLog({
    name: "elasticsearch",
    description: "Elasticsearch, OpenSearch and Logstash",
    sample: "[2026-03-02T10:15:30,123][INFO ][o.e.n.Node               ] [node-1] started",
    required: [text("["), TIME, text("]["), LEVEL, SPACES, text("]"), bracketed("logger")],
    optional: [optionalBracketed("node"), MESSAGE],
  }),
  messageLog({
    name: "clickhouse",
    description: "ClickHouse",
    sample: "2026.03.02 10:15:30.123456 [ 4711 ] {} <Information> Application: Ready for connections.",
    startShapes: ["dddd.dd.dd dd:dd"],
    required: [
      ...[strptime("%Y.%m.%d %T"), SPACES, bracketed("thread"), text("{"), until("} ", "query_id")],
      ...[text("<"), LEVEL, text("> "), until(": ", "logger")],
    ],
  }),
];

/** The kernel writes no level in brackets. */
const LEVEL_AFTER_TIME = new RegExp(
  String.raw`^\[[^\]]*\] [[<]${levelPattern("trace", "fatal", "err", "warning")}[\]>]`,
  "i",
);

const SYSTEMS: readonly Format[] = [
  messageLog({
    name: "glog",
    description: "Google's glog with the year in its timestamps",
    sample: "E20260302 10:15:30.123456  4711 server.cc:42] cannot open the socket",
    startShapes: ["^dddddddd dd:dd:"],
    required: [word("12", "letter"), strptime("%Y%m%d %T"), SPACES, word(" ", "thread"), SPACES, until("] ", "source")],
    ...levelByLetter(),
    rejections: { letter: /^(?![FEWI]$)/ },
  }),
  messageLog({
    name: "cockroach",
    description: "CockroachDB",
    sample: "W260302 10:15:30.123456 24 gossip/gossip.go:1518  [n1] no incoming or outgoing connections",
    startShapes: ["^dddddd dd:dd:dd"],
    required: [
      word("123", "letter"),
      strptime("%y%m%d %T"),
      SPACES,
      word(" ", "thread"),
      SPACES,
      word(" ", "source"),
      SPACES,
    ],
    ...levelByLetter(),
    rejections: { letter: /^(?![FEWI]$)/, thread: /\D/ },
  }),
  messageLog({
    name: "npm",
    description: "npm's debug log; no timestamps",
    sample: "17 verbose cwd /srv/shop",
    startShapes: ["d %%%%", "dd %%%%", "ddd %%%%", "dddd %%%%", "ddddd %%%%", "dddddd %%%%"],
    required: [{ kind: "integer", delimiter: " ", mayEnd: false, field: "number" }, word(" ", "level"), SPACES],
    parts: ["number"],
    rejections: { level: /^(?!(?:silly|verbose|timing|http|info|notice|warn|error)$)/ },
  }),
  messageLog({
    name: "dmesg",
    description: "Linux kernel messages, with seconds since boot",
    sample: "[    1.234567] usb 1-1: new high-speed USB device number 2 using xhci_hcd",
    // The kernel indents the continuation lines of a message.
    startShapes: ["!"],
    required: [text("["), SPACES, until("] ", "seconds")],
    derivations: [{ kind: "convert", from: "seconds", field: "uptime", conversion: { type: "f64" }, isRequired: true }],
    parts: ["seconds"],
    // A whole number is a process ID.
    rejections: { seconds: /^\d+$/ },
    loose: ["_time"],
    // In syslog, kernel messages start with the uptime too.
    matchesProse: true,
  }),
  messageLog({
    name: "dmesg-t",
    description: "Linux kernel messages, as printed by dmesg -T",
    sample: "[Mon Mar  2 10:15:30 2026] usb 1-1: new high-speed USB device number 2 using xhci_hcd",
    required: [text("["), timeIn("ctime"), text("] ")],
    isCandidate: ({ sampled }) => !sampled.some((line) => LEVEL_AFTER_TIME.test(latin1Of(line.subarray(0, 64)))),
    matchesProse: true,
  }),
  messageLog({
    name: "logread",
    description: "OpenWrt's logread",
    sample: "Mon Mar  2 10:15:30 2026 daemon.err dnsmasq[4711]: failed to send packet",
    required: [
      ...[timeIn("ctime"), text(" "), word(". ", "facility"), text(".")],
      ...[LEVEL, text(" "), word(":[", "app"), optionalBracketed("pid"), text(":"), SPACES],
    ],
  }),
  messageLog({
    name: "cbs",
    description: "Windows' servicing, CBS.log",
    sample: "2026-03-02 10:15:30, Info                  CBS    Loaded Servicing Stack v10.0.19041.1",
    required: [TIME, text(", "), LEVEL, SPACES, word(" ", "component"), SPACES],
    rejections: { component: /^\W/ },
    bareName: { field: "component", otherwise: "comma-level" },
  }),
  messageLog({
    name: "fail2ban",
    description: "Fail2ban",
    sample: "2026-03-02 10:15:30,123 fail2ban.actions        [4711]: NOTICE  [sshd] Ban 192.0.2.7",
    required: [TIME, text(" "), word(" ", "logger"), SPACES, text("["), until("]: ", "pid"), LEVEL, SPACES],
    optional: [{ kind: "rest", field: WHOLE_MESSAGE }],
    parts: [WHOLE_MESSAGE],
    derivations: [
      { kind: "match", from: WHOLE_MESSAGE, pattern: String.raw`\[([^\]]*)\]`, field: "jail" },
      { kind: "match", from: WHOLE_MESSAGE, pattern: String.raw`(?:\[[^\]]*\] *)?(.*)`, field: "message" },
    ],
  }),
];

export const SYSTEM_LOGS: readonly Format[] = [...DATABASES, ...SYSTEMS];

/** The fallback for lines that start with a timestamp. It is tried last. */
export const ANY_TIMED: Format = messageLog({
  name: "timed",
  description: "any lines that start with a timestamp; the level is the first level name after it",
  sample: "2026-03-02T10:15:30.123Z (agent) INFO Synced node info",
  startShapes: ["dddd?dd?dd?dd:dd", "[dddd?dd?dd?dd:d"],
  required: [skip("["), TIME, skip("]"), SPACES],
  derivations: [{ kind: "level-within", from: "message", field: "level" }],
  // The rest of a timestamp: AM or PM, or a fraction after a colon.
  rejections: { message: new RegExp(String.raw`${MERIDIEM.source}|^:\d{3}`, "i") },
  isGeneral: true,
  priority: "fallback",
  loose: ["_level"],
  matchesProse: true,
  refine: (lines) => {
    if (isSyslogWithoutColons(lines)) return SYSLOG_ISO.name;
    return lines.some(hasBareRequest) ? TIMED_REQUESTS.name : undefined;
  },
  refineInSyslog: (messages) => (messages.some(startsWithZone) ? TIMED_WITH_ZONE.name : undefined),
});

/** Matches the start of a line whose timestamp has a zone. Its group is empty, so that it consumes nothing. */
const ZONED_START = String.raw`()\[?[\d/.-]{10}[T ][\d:.,]+(?:Z| ?[+-]\d\d| UTC)`;
const ZONED = new RegExp(`^${ZONED_START}`);

const startsWithZone = (line: Uint8Array): boolean => ZONED.test(latin1Of(line.subarray(0, 64)));

/** Like `timed`, but the timestamp must have a zone. It then takes precedence over a syslog header that has none. */
export const TIMED_WITH_ZONE: Format = {
  ...ANY_TIMED,
  name: "timed:zoned",
  priority: "none",
  hasZone: true,
  required: [{ kind: "match", pattern: ZONED_START, field: "before the timestamp" }, ...ANY_TIMED.required],
};

/** A tag of `config.log_tags`, such as the request ID. */
const RAILS_TAG = { kind: "between", open: "[", close: "] ", field: null } as const;

/** The line with which Rails starts a request. It supplies the time of the whole request; see mixed-formats.ts. */
export const RAILS_REQUEST: Format = messageLog({
  name: "rails-request",
  description: "the first line of a request in Rails",
  sample: 'Started GET "/cart" for 192.0.2.7 at 2026-03-02 10:15:30 +0100',
  timedLines: /^(?:\[[^\]]*\] ){0,3}Started [A-Z]+ "/,
  required: [RAILS_TAG, RAILS_TAG, RAILS_TAG, text("Started "), until('" ', null), until(" at ", null), TIME],
  optional: [],
  priority: "plain-details",
  isCandidate: ({ sampled }) => sampled.some((line) => readLine(RAILS_REQUEST, line) !== "unparsed"),
});

/** The same columns, but a request without a level gets that of its status. Looking for one is too slow for every log. */
export const TIMED_REQUESTS: Format = {
  ...ANY_TIMED,
  name: "timed:requests",
  priority: "none",
  derivations: [...ANY_TIMED.derivations, FIND_STATUS],
};
