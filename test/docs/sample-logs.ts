/** The sample logs that the manual queries, by name. */

import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LogFormat } from "../support/logs/generator/line-formats.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../support/logs/generator/log-generator.js";

type Content = () => string | Uint8Array;

const lines =
  (...texts: readonly string[]): Content =>
  () =>
    `${texts.join("\n")}\n`;

/** The output of `npm run tool -- generate-log --lines 2000 --days 1 --format FORMAT`, so that readers can reproduce it. */
function generated(format: LogFormat): Content {
  let log: Uint8Array | undefined;
  return () => {
    log ??= Buffer.concat([...generateLog({ ...DEFAULT_LOG_OPTIONS, length: { lines: 2000 }, days: 1, format })]);
    return log;
  };
}

const LOGS: Readonly<Record<string, Content>> = {
  "access.log": generated("combined"),
  "api.log": generated("json"),
  "app.log": generated("application"),
  "error.log": lines(
    '2026/03/02 10:15:30 [error] 812#812: *17 connect() failed (111: Connection refused) while connecting to upstream, client: 192.0.2.7, server: www.example.org, request: "GET /cart HTTP/1.1", upstream: "http://127.0.0.1:8080/cart", host: "www.example.org"',
    '2026/03/02 10:15:31 [error] 812#812: *18 open() "/srv/www/favicon.ico" failed (2: No such file or directory), client: 192.0.2.8, server: www.example.org, request: "GET /favicon.ico HTTP/1.1", host: "www.example.org"',
    "2026/03/02 10:16:02 [warn] 812#812: 1024 worker_connections are not enough",
  ),
  "server.log": lines(
    "2026-03-02 10:15:29,870 INFO  [main] com.example.Shop - started in 2.1 s",
    "2026-03-02 10:15:30,123 ERROR [http-7] com.example.Cart - cannot load cart 4711",
    "java.lang.NullPointerException: customer is null",
    "\tat com.example.Cart.load(Cart.java:42)",
    "\tat com.example.Shop.handle(Shop.java:17)",
    "2026-03-02 10:15:31,005 WARN  [http-7] com.example.Cart - retrying cart 4711",
  ),
  "auth.log": lines(
    "Mar  2 10:15:01 web-1 sshd[2101]: Failed password for root from 203.0.113.9 port 51122 ssh2",
    "Mar  2 10:15:04 web-1 sshd[2101]: Failed password for root from 203.0.113.9 port 51122 ssh2",
    "Mar  2 10:15:09 web-1 sshd[2107]: Failed password for invalid user admin from 198.51.100.23 port 40210 ssh2",
    "Mar  2 10:16:40 web-1 sshd[2113]: Accepted publickey for ada from 192.0.2.7 port 60022 ssh2",
    "Mar  2 10:17:01 web-1 CRON[2120]: pam_unix(cron:session): session opened for user root",
  ),
};

/** Later than the last line of each log, and old enough for a node to treat that line as complete. */
const WRITTEN = new Date("2026-03-03T00:00:00Z");
/** The time of its last line, which shows that the log is in UTC. */
const ERROR_LOG_WRITTEN = new Date("2026-03-02T10:16:02Z");

/** Writes the named logs, or all of them, to a directory. */
export function writeSampleLogs(folder: string, names: readonly string[] = Object.keys(LOGS)): void {
  mkdirSync(folder, { recursive: true });
  for (const name of names) {
    const path = join(folder, name);
    writeFileSync(path, LOGS[name]?.() ?? "");
    const written = name === "error.log" ? ERROR_LOG_WRITTEN : WRITTEN;
    utimesSync(path, written, written);
  }
}
