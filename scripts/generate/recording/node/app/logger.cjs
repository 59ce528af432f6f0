/** Logs JSON with pino, or text with winston and morgan, depending on LOGGER. */

/**
 * @typedef {(message: string, fields?: object) => void} Log
 * @typedef {{ logger: { info: Log, warn: Log, error: Log }, logRequests: import("express").RequestHandler }} Logging
 */

/** @returns {Logging} */
function withPino() {
  const pino = require("pino")({ base: { pid: process.pid, hostname: process.env.INSTANCE } });
  const at = (level) => (message, fields) => pino[level](fields ?? {}, message);
  const logRequests = (request, response, next) => {
    const startedMs = Date.now();
    response.on("finish", () => {
      const req = { method: request.method, url: request.originalUrl, remoteAddress: request.ip };
      const res = { statusCode: response.statusCode };
      pino.info({ req, res, responseTime: Date.now() - startedMs }, "request completed");
    });
    next();
  };
  return { logger: { info: at("info"), warn: at("warn"), error: at("error") }, logRequests };
}

/** @returns {Logging} */
function withWinston() {
  const { createLogger, format, transports } = require("winston");
  const line = format.printf(({ timestamp, level, message, err, ...fields }) => {
    const details = Object.keys(fields).length > 0 ? ` ${JSON.stringify(fields)}` : "";
    return `${timestamp} ${level}: ${message}${details}${err ? `\n${err.stack}` : ""}`;
  });
  const logger = createLogger({
    format: format.combine(format.timestamp(), line),
    transports: [new transports.Console()],
  });
  const stream = { write: (text) => logger.info(text.trim()) };
  return { logger, logRequests: require("morgan")("short", { stream }) };
}

module.exports = process.env.LOGGER === "pino" ? withPino() : withWinston();
