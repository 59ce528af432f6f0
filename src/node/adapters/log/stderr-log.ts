/** Logs to stderr synchronously, so that no line is lost in a crash. */

import { destination, type LoggerOptions, pino, stdTimeFunctions } from "pino";
import { safeText } from "../../../base/safe-text.js";
import { LOG_LEVELS, type Log, type LogFormat, type LogLevel } from "../../../ports/log.js";

/** Version of the Elastic Common Schema, which Elasticsearch and Splunk read without a mapping. */
const ECS_VERSION = "8.11.0";

const FORMATS: Readonly<Record<Exclude<LogFormat, "text">, LoggerOptions>> = {
  json: { base: null, timestamp: stdTimeFunctions.isoTime },
  ecs: {
    base: { "ecs.version": ECS_VERSION, "service.name": "logmr" },
    messageKey: "message",
    timestamp: () => `,"@timestamp":"${new Date().toISOString()}"`,
    formatters: { level: (label) => ({ "log.level": label }), log: (fields) => ({ labels: fields }) },
  },
};

export interface LeveledLog extends Log {
  setLevel(level: LogLevel): void;
}

/** The default format is text on a terminal and JSON otherwise. */
export function openStderrLog(level: LogLevel = "info", format?: LogFormat): LeveledLog {
  const chosen = format ?? (process.stderr.isTTY ? "text" : "json");
  if (chosen === "text") return textLog(level, (line) => process.stderr.write(line));
  const logger = pino({ ...FORMATS[chosen], level }, destination({ fd: 2, sync: true }));
  return {
    info: (fields, message) => logger.info(fields, message),
    warn: (fields, message) => logger.warn(fields, message),
    error: (fields, message) => logger.error(fields, message),
    setLevel: (next) => {
      logger.level = next;
    },
  };
}

/** Writes lines such as `18:04:29 warn web-4 is dead (member=web-4 state=dead)`, in local time. */
export function textLog(level: LogLevel, write: (line: string) => void): LeveledLog {
  let lowest = level;
  const writer =
    (own: LogLevel): Log["info"] =>
    (fields, message) => {
      if (LOG_LEVELS.indexOf(own) < LOG_LEVELS.indexOf(lowest)) return;
      const values = Object.entries(fields).map(([name, value]) => `${name}=${shown(value)}`);
      const rest = values.length === 0 ? "" : ` (${values.join(" ")})`;
      const time = new Date().toTimeString().slice(0, 8);
      write(`${time} ${own.padEnd(5)} ${safeText(message + rest)}\n`);
    };
  return {
    info: writer("info"),
    warn: writer("warn"),
    error: writer("error"),
    setLevel: (next) => {
      lowest = next;
    },
  };
}

const shown = (value: unknown): string => (typeof value === "string" ? value : JSON.stringify(value));
