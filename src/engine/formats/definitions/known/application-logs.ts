/** The default log patterns of application frameworks. */

import { literal } from "../../lines/record-shapes.js";
import type { FieldOperation, Format } from "../../model/format.js";
import { STATUS_BESIDE_LEVEL, WHOLE_MESSAGE } from "../../model/pick.js";
import { FIND_STATUS, STATUS_OF_RAILS } from "../plain.js";
import { REQUEST_PARTS } from "./access-log.js";
import {
  bracketed,
  keepLabel,
  LABEL_PARTS,
  LEVEL,
  MERIDIEM,
  MESSAGE,
  type MessageLog,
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
import { SPRING } from "./spring-log.js";

/** A time of day without a date cannot be `_time`, so it stays in `_message`. */
const WITHOUT_DATE: Partial<MessageLog> = {
  parts: [WHOLE_MESSAGE],
  derivations: [{ kind: "join-url", from: "clock", query: "message", separator: " ", url: WHOLE_MESSAGE }],
  rejections: { clock: /^(?!\d\d:\d\d:\d\d)/ },
};

/** Formats that were released with a `severity` field keep that name. */
const SEVERITY: FieldOperation = { kind: "level", field: "severity" };
const HAS_BLANK = / /;
/** A thread name can contain parentheses, as in `Camel (camel-1) thread #1`. If they are unbalanced, the first `) ` ends it. */
const NESTED_THREAD: FieldOperation = {
  kind: "match",
  pattern: String.raw`((?:[^()\n]|\([^()\n]*\))*|.*?)\) `,
  field: "thread",
};

const JAVA: readonly Format[] = [
  messageLog({
    name: "log4j",
    description: "Log4j with the pattern %d - %-5p [%t] - %m, as used by ZooKeeper",
    sample: "2026-03-02 10:15:30,123 [myid:1] - INFO  [main:QuorumPeerConfig@103] - Reading configuration",
    required: [
      TIME,
      text(" "),
      optionalBracketed(null),
      text("- "),
      SEVERITY,
      SPACES,
      text("["),
      until("] - ", "thread"),
    ],
  }),
  messageLog({
    name: "logback",
    description: "Logback and Log4j with the pattern %d [%t] %-5p %c - %m",
    sample: "2026-03-02 10:15:30,123 [http-nio-8080-exec-1] INFO  com.example.Shop - cart 17 saved",
    required: [TIME, text(" ["), until("] ", "thread"), SEVERITY, SPACES, until(" - ", "logger")],
  }),
  SPRING,
  messageLog({
    name: "jboss",
    description: "WildFly, JBoss, Keycloak and Quarkus",
    sample: "2026-03-02 10:15:30,123 INFO  [org.jboss.as] (MSC service thread 1-6) WFLYSRV0025: started in 4711ms",
    required: [TIME, text(" "), LEVEL, SPACES, bracketed("logger"), text("("), NESTED_THREAD, text(") ")],
  }),
  messageLog({
    name: "log4j-plain",
    description: "Log4j with the patterns %d %-5p %c - %m and %d %-5p [%t] %c - %m",
    sample: "2026-03-02 10:15:30,123 INFO  CartController:42 - cart 17 saved",
    required: [TIME, text(" "), LEVEL, SPACES, optionalBracketed("thread"), until(" - ", "logger")],
    rejections: { logger: HAS_BLANK },
  }),
  messageLog({
    name: "tracing",
    description: "Rust's tracing",
    sample: "2026-03-02T10:15:30.123456Z  INFO shop::stock: 17 items loaded",
    startShapes: ["dddd-dd-ddTdd:dd"],
    required: [timeIn("rfc3339"), SPACES, LEVEL, text(" "), until(": ", "logger")],
    // An uppercase word, as in Istio's `FLAG: --domain=""`, is not the name of a module, so it stays in `_message`.
    derivations: keepLabel("logger", "([A-Z]+)$", ": "),
    parts: LABEL_PARTS,
    rejections: { logger: /[ [\]]/ },
  }),
  messageLog({
    name: "hadoop",
    description: "Hadoop, HBase and Hive",
    sample: "2026-03-02 10:15:30,123 INFO org.apache.hadoop.hdfs.server.namenode.NameNode: createNameNode []",
    required: [TIME, SPACES, LEVEL, SPACES, optionalBracketed("thread"), until(": ", "logger")],
    // PostgreSQL has two spaces after its level, and no logger.
    rejections: { logger: HAS_BLANK, _raw: /^[^a-z]* [A-Z]+: {2}/ },
  }),
  messageLog({
    name: "spark",
    description: "Spark",
    sample: "26/03/02 10:15:30 INFO SparkContext: Running Spark version 3.5.1",
    startShapes: ["dd/dd/dd dd:dd:d"],
    required: [strptime("%y/%m/%d %T"), text(" "), LEVEL, SPACES, until(": ", "logger")],
  }),
  messageLog({
    name: "hdfs",
    description: "HDFS with times as 260302 101530",
    sample: "260302 101530 148 INFO dfs.DataNode$PacketResponder: PacketResponder 1 for block blk_38 terminating",
    startShapes: ["dddddd dddddd "],
    required: [
      strptime("%y%m%d %H%M%S"),
      text(" "),
      word(" ", "thread"),
      text(" "),
      LEVEL,
      SPACES,
      until(": ", "logger"),
    ],
  }),
  messageLog({
    name: "tomcat",
    description: "Tomcat's catalina.out",
    sample:
      "02-Mar-2026 10:15:30.123 INFO [main] org.apache.catalina.startup.Catalina.start Server startup in [1234] milliseconds",
    startShapes: ["dd-^??-dddd dd:d"],
    required: [strptime("%d-%b-%Y %T"), text(" "), LEVEL, text(" "), bracketed("thread"), word(" ", "logger")],
    optional: [SPACES, MESSAGE],
    bareName: { field: "logger", otherwise: "level-thread" },
  }),
  messageLog({
    name: "jul",
    description: "java.util.logging, which writes two lines per message",
    sample: "Mar 02, 2026 10:15:30 AM org.apache.catalina.startup.Catalina start",
    startShapes: ["^?? dd, dddd d", "^?? d, dddd d"],
    required: [strptime("%b %d, %Y %T %p"), text(" ")],
    derivations: [{ kind: "level-within", from: "message", field: "level" }],
  }),
  messageLog({
    name: "cassandra",
    description: "Cassandra",
    sample: "INFO  [main] 2026-03-02 10:15:30,123 StorageService.java:653 - Cassandra version: 4.1.3",
    startShapes: ["^^^^^ [", "^^^^  ["],
    required: [LEVEL, SPACES, bracketed("thread"), TIME, text(" "), until(" - ", "logger")],
  }),
  messageLog({
    name: "dropwizard",
    description: "Dropwizard",
    sample: "INFO  [2026-03-02 10:15:30,123] org.eclipse.jetty.server.Server: Started @1234ms",
    startShapes: ["^^^^^ [dddd-dd-d", "^^^^  [dddd-dd-d"],
    required: [LEVEL, SPACES, text("["), TIME, text("] "), until(": ", "logger")],
  }),
  messageLog({
    name: "java-console",
    description: "the default format of Logback and Log4j; times have no date",
    sample: "10:15:30.123 [main] INFO  com.example.Shop - started",
    startShapes: ["dd:dd:dd"],
    required: [word(" ", "clock"), text(" "), bracketed("thread"), LEVEL, SPACES, until(" - ", "logger")],
    ...WITHOUT_DATE,
  }),
];

const PYTHON: readonly Format[] = [
  messageLog({
    name: "python",
    description: "Python's logging, %(asctime)s - %(name)s - %(levelname)s - %(message)s",
    sample: "2026-03-02 10:15:30,123 - shop.stock - INFO - 17 items loaded",
    required: [TIME, text(" - "), until(" - ", "logger"), until(" - ", "severity")],
  }),
  messageLog({
    name: "python-short",
    description: "Python's logging, %(asctime)s - %(levelname)s - %(message)s",
    sample: "2026-03-02 10:15:30,123 - INFO - 17 items loaded",
    required: [TIME, text(" - "), LEVEL, text(" - ")],
  }),
  messageLog({
    name: "python-basic",
    description: "the default format of Python's logging; no timestamps",
    sample: "INFO:shop.stock:17 items loaded",
    startShapes: ["DEBUG:", "INFO:", "WARNING:", "ERROR:", "CRITICAL:"],
    required: [LEVEL, text(":"), until(":", "logger")],
    // Rust's env_logger wrote `INFO:shop::stock: …`.
    rejections: { logger: /^$|[ "]/, message: /^:\w/ },
  }),
  messageLog({
    name: "uvicorn",
    description: "Uvicorn and FastAPI; no timestamps",
    sample: "INFO:     Started server process [4711]",
    startShapes: ["TRACE:  ", "DEBUG:  ", "INFO:  ", "WARNING:  ", "ERROR:  ", "CRITICAL:  "],
    required: [LEVEL, text(":  "), SPACES],
    derivations: [
      { kind: "match", from: "message", pattern: '([^ ]+):\\d+ - "', field: "remote_addr" },
      { kind: "match", from: "message", pattern: '[^ ]+ - "([A-Z]+ [^ ]+ HTTP/[\\d.]+)"', field: "request" },
      ...REQUEST_PARTS,
      { kind: "match", from: "message", pattern: '[^ ]+ - "[^"]*" (\\d+)', field: "code" },
      { kind: "convert", from: "code", field: "status", conversion: { type: "i64" } },
    ],
    parts: ["request", "code"],
  }),
  messageLog({
    name: "flask",
    description: "Flask",
    sample: "[2026-03-02 10:15:30,123] ERROR in app: Exception on /pay [POST]",
    required: [text("["), TIME, text("] "), LEVEL, text(" in "), until(": ", "logger")],
  }),
  messageLog({
    name: "django",
    description: "Python's logging, [%(asctime)s] %(levelname)s %(name)s: %(message)s, common in Django projects",
    sample: "[2026-03-02 10:15:30,123] WARNING django.request: Not Found: /cart",
    required: [text("["), TIME, text("] "), LEVEL, text(" "), until(": ", "logger")],
    rejections: { logger: /[ [\]]/ },
  }),
  messageLog({
    name: "django-verbose",
    description:
      "the verbose format of Django's manual: {levelname} {asctime} {module} {process:d} {thread:d} {message}",
    sample: "WARNING 2026-03-02 10:15:30,123 log 4711 140234567890 Not Found: /cart",
    sampleFields: { level: "WARNING", logger: "log", pid: "4711", thread: "140234567890", message: "Not Found: /cart" },
    startShapes: ["^^^^ dddd-dd-dd ", "^^^^^ dddd-dd-dd", "^^^^^^^ dddd-dd-", "^^^^^^^^ dddd-dd"],
    required: [
      ...[LEVEL, text(" "), TIME, text(" "), word(" ", "logger")],
      ...[text(" "), word(" ", "pid"), text(" "), word(" ", "thread"), skip(" ")],
    ],
    derivations: [{ ...FIND_STATUS, field: STATUS_BESIDE_LEVEL }],
    parts: [STATUS_BESIDE_LEVEL],
    rejections: { pid: /\D/, thread: /\D/ },
  }),
  messageLog({
    name: "python-brackets",
    description: "Python's logging, [%(asctime)s] [%(levelname)s] [%(name)s] %(message)s",
    sample: "[2026-03-02 10:15:30,123] [INFO] [shop.stock] 17 items loaded",
    required: [text("["), TIME, text("] ["), LEVEL, text("] ["), until("] ", "logger")],
    rejections: { logger: HAS_BLANK },
  }),
  messageLog({
    name: "gunicorn",
    description: "Gunicorn's error log",
    sample: "[2026-03-02 10:15:30 +0000] [4711] [INFO] Listening at: http://127.0.0.1:8000 (4711)",
    required: [text("["), TIME, text("] ["), word("]", "pid"), text("] ["), LEVEL, text("] ")],
  }),
  messageLog({
    name: "celery",
    description: "Celery's workers",
    sample: "[2026-03-02 10:15:30,123: INFO/MainProcess] Connected to redis://localhost:6379//",
    required: [text("["), TIME, text(": "), LEVEL, text("/"), until("] ", "process")],
  }),
  messageLog({
    name: "airflow",
    description: "Airflow's tasks",
    sample: "[2026-03-02T10:15:30.123+0000] {taskinstance.py:1157} INFO - Dependencies all met",
    required: [text("["), TIME, text("] {"), until("} ", "source"), LEVEL, text(" - ")],
  }),
  messageLog({
    name: "loguru",
    description: "Loguru",
    sample: "2026-03-02 10:15:30.123 | INFO     | shop.stock:load:17 - 17 items loaded",
    required: [TIME, text(" | "), LEVEL, SPACES, text("| "), until(" - ", "logger")],
  }),
  messageLog({
    name: "scrapy",
    description: "Scrapy",
    sample: "2026-03-02 10:15:30 [scrapy.core.engine] INFO: Spider opened",
    required: [TIME, text(" ["), until("] ", "logger"), LEVEL, text(": ")],
    rejections: { logger: /^\d+$/ },
  }),
  messageLog({
    name: "odoo",
    description: "Odoo",
    sample: "2026-03-02 10:15:30,123 4711 INFO shop odoo.modules.loading: loading 1 modules...",
    required: [
      ...[TIME, text(" "), word(" ", "pid"), text(" "), LEVEL],
      ...[text(" "), word(" ", "database"), text(" "), until(": ", "logger")],
    ],
    rejections: { logger: /[ [\]]/, pid: /\D/ },
  }),
  messageLog({
    name: "openstack",
    description: "OpenStack",
    sample:
      '2026-03-02 10:15:30.123 4711 INFO nova.osapi_compute.wsgi.server [req-38101a0b - - -] 192.0.2.7 "GET /v2/servers HTTP/1.1" status: 200',
    required: [TIME, text(" "), word(" ", "pid"), text(" "), LEVEL, text(" "), word(" ", "logger"), SPACES],
    optional: [optionalBracketed("request_id"), MESSAGE],
    bareName: { field: "logger", otherwise: "pid-level" },
    rejections: { pid: /\D/ },
  }),
];

const PHP_ERROR: Partial<MessageLog> = {
  startShapes: ["[dd-^??-dddd dd:", "Error: ", literal("Deprecated: "), "Parse error: "],
  optional: [{ kind: "between", open: "PHP ", close: ":  ", field: "level" }, MESSAGE],
  // For example, `Fatal error`.
  rejections: { level: /^$/ },
};

const OTHERS: readonly Format[] = [
  messageLog({
    name: "hclog",
    description: "Vault, Consul, Nomad and Terraform",
    sample: "2026-03-02T10:15:30.123Z [INFO]  expiration: revoked lease: lease_id=auth/token/17",
    required: [TIME, text(" ["), LEVEL, text("] "), SPACES],
    // The name before the colon is often the subject of the message.
    optional: [{ kind: "rest", field: WHOLE_MESSAGE }],
    parts: [WHOLE_MESSAGE],
    derivations: [
      { kind: "match", from: WHOLE_MESSAGE, pattern: "([^\\n]*?): ", field: "logger" },
      { kind: "match", from: WHOLE_MESSAGE, pattern: "(?:[^\\n]*?: )?(.*)", field: "message" },
    ],
    rejections: { [WHOLE_MESSAGE]: /^(?![a-z][^ <]*: )/ },
  }),
  messageLog({
    name: "env-logger",
    description: "Rust's env_logger",
    sample: "[2026-03-02T10:15:30Z WARN  shop::stock] 17 items are missing",
    sampleFields: {
      time: "2026-03-02T10:15:30.000000Z",
      level: "WARN",
      logger: "shop::stock",
      message: "17 items are missing",
    },
    startShapes: ["[dddd-dd-ddTdd:d"],
    required: [text("["), timeIn("rfc3339"), text(" "), LEVEL, SPACES, until("]", "logger"), skip(" ")],
    rejections: { logger: /^$| / },
  }),
  messageLog({
    name: "serilog",
    description: "Serilog's files",
    sample: "2026-03-02 10:15:30.123 +01:00 [INF] Now listening on: http://localhost:5000",
    required: [TIME, text(" ["), LEVEL, text("] ")],
    rejections: { level: /^(?!(?:VRB|DBG|INF|WRN|ERR|FTL)$)/ },
  }),
  messageLog({
    name: "serilog-console",
    description: "Serilog's console: times have no date",
    sample: "[10:15:30 INF] Now listening on: http://localhost:5000",
    startShapes: ["[dd:dd:dd "],
    required: [text("["), word(" ", "clock"), text(" "), LEVEL, text("] ")],
    ...WITHOUT_DATE,
  }),
  messageLog({
    name: "nlog",
    description: "NLog",
    sample: "2026-03-02 10:15:30.1234|INFO|Shop.Stock|17 items loaded",
    required: [TIME, text("|"), LEVEL, text("|"), until("|", "logger")],
  }),
  messageLog({
    name: "dotnet",
    description: ".NET's console logger; no timestamps, and the message starts on the second line",
    sample: "info: Microsoft.Hosting.Lifetime[14]",
    startShapes: ["????: "],
    indentsMessages: true,
    required: [LEVEL, text(": "), until("[", "logger"), until("]", "event_id")],
    rejections: { logger: HAS_BLANK, event_id: /\D/ },
  }),
  messageLog({
    name: "ruby",
    description: "Ruby's Logger, as used by Rails",
    sample: 'I, [2026-03-02T10:15:30.123456 #4711]  INFO -- : Started GET "/" for 192.0.2.7',
    startShapes: ["^, [dddd-dd-dd?d"],
    required: [
      // Every file starts with "# Logfile created on".
      { kind: "not", text: "# Logfil" },
      ...[until(", [", null), TIME, text(" #"), until("]", "pid"), SPACES, LEVEL, text(" -- ")],
    ],
    optional: [until(": ", "logger"), MESSAGE],
    derivations: [{ ...FIND_STATUS, pattern: `.*?${STATUS_OF_RAILS}`, field: STATUS_BESIDE_LEVEL }],
    parts: [STATUS_BESIDE_LEVEL],
  }),
  messageLog({
    name: "monolog",
    description: "Monolog, as used by Laravel and Symfony",
    sample: "[2026-03-02 10:15:30] production.ERROR: payment 17 refused",
    required: [text("["), TIME, text("] "), until(".", "logger"), LEVEL, text(": ")],
    rejections: { logger: HAS_BLANK },
  }),
  messageLog({
    ...PHP_ERROR,
    name: "php-error",
    description: "PHP's error log",
    sample: "[02-Mar-2026 10:15:30 UTC] PHP Warning:  Undefined variable $cart in /srv/shop/cart.php on line 12",
    required: [text("["), strptime("%d-%b-%Y %T %Z"), text("] ")],
  }),
  messageLog({
    ...PHP_ERROR,
    name: "php-error-local",
    description: "PHP's error log with the name of a region; with --format, pass that name to --log-tz",
    sample: "[02-Mar-2026 10:15:30 Europe/Berlin] PHP Warning:  Undefined variable $cart",
    required: [text("["), strptime("%d-%b-%Y %T"), text(" "), until("/", null), until("] ", null)],
    rejections: { ...PHP_ERROR.rejections, _raw: /^(?!\S+ \S+ \w+\/)/ },
  }),
  messageLog({
    name: "kafka",
    description: "Kafka",
    sample: "[2026-03-02 10:15:30,123] INFO [KafkaServer id=1] started (kafka.server.KafkaServer)",
    required: [text("["), TIME, text("] "), LEVEL, text(" ")],
  }),
  messageLog({
    name: "go",
    description: "Go's standard log",
    sample: "2026/03/02 10:15:30 listening on :8080",
    startShapes: ["dddd/dd/dd dd:dd"],
    required: [strptime("%Y/%m/%d %T"), text(" ")],
    derivations: [{ kind: "level-within", from: "message", field: "level" }],
    rejections: { message: MERIDIEM },
    // nginx error logs start with the same timestamp.
    isGeneral: true,
  }),
];

export const APPLICATION_LOGS: readonly Format[] = [...JAVA, ...PYTHON, ...OTHERS];
