/**
 * Creates the code caches: runs typical queries over a few lines and saves the functions that V8 compiled for them.
 * The build runs this program, and so does the first command under a version of Node that has no cache yet.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MessageChannel } from "node:worker_threads";
import { replaceFile } from "../../runtime/replace-file.js";
import { codeCacheOf, compileBundle, loadBundle, WARM_UP_LOCK } from "./code-cache.js";

/** The line that each log repeats. The number 7 varies, so that there are groups to sort. */
const LOGS = {
  "access.log":
    '192.0.2.7 - - [02/Mar/2026:10:00:00 +0000] "GET /cart?id=7 HTTP/1.1" 200 512 "https://shop.example/" "Mozilla/5.0"',
  "app.log": '{"time":"2026-03-02T10:00:00Z","level":"info","latency":1.5,"http":{"path":"/cart","bytes":512}}',
  "go.log": 'time=2026-03-02T10:00:00Z level=info msg="cart 7 saved" user=u7',
  "java.log": "2026-03-02 10:00:00,000 [main] ERROR shop.Cart - cart 7 failed\n\tat shop.Cart.save(Cart.java:7)",
  syslog: [
    "Mar  2 10:00:00 web-1 cron[7]: (root) CMD (true)",
    'Mar  2 10:00:00 web-1 dockerd[7]: time="2026-03-02T10:00:00Z" level=info msg="cart 7"',
  ].join("\n"),
  "plain.log": "shop 02.03.2026 10:00:00 [warn] cart 7 is empty",
  "pod.log": "2026-03-02T10:00:00.7Z stdout F E0302 10:00:00.000000       7 cart.go:7] no cart",
};

/** Enough for a log to be sampled in several places, as most are. */
const LINES = 1500;

const QUERIES = [
  ["access.log", "SELECT status, count(*) AS hits GROUP BY status ORDER BY hits DESC"],
  [
    "access.log",
    "SELECT url, sum(bytes) AS sent WHERE status < 400 AND user_agent ~ 'Moz|Chr' GROUP BY url ORDER BY sent DESC LIMIT 10",
  ],
  ["access.log", "SELECT date_trunc('hour', time) AS hour, count(DISTINCT remote_addr), p99(bytes) GROUP BY 1"],
  ["access.log", "SELECT * WHERE _raw LIKE '%cart%' LIMIT 1"],
  ["app.log", 'SELECT level, p99(latency), sum("http.bytes") GROUP BY level'],
  ["go.log", "SELECT max(seen) FROM (SELECT lag(time) OVER (PARTITION BY user ORDER BY time) AS seen)"],
  ["java.log", "SELECT regexp_extract(message, '[a-z]+') AS word, count(*) WHERE level = 'ERROR' GROUP BY word"],
  ["syslog", "SELECT _level, max(_time), min(_message) GROUP BY 1"],
] as const;

const OUTPUTS = ["table", "json", "csv", "ndjson"] as const;

const SEARCHES = [
  ["access.log", "cart status:200", "--since", "2026-03-02", "--quiet"],
  ["app.log", "/ca.t/", "-n", "1", "--output", "text", "--quiet"],
  ["plain.log", "level:warn", "-n", "1", "-C", "1", "--quiet"],
  ["pod.log", "cart", "-n", "1", "--quiet"],
  [".", '"cart 17"', "--quiet"],
  [".", "level:error 17", "--since", "2026-03-02", "--output", "text", "--quiet"],
] as const;

const QUERY_COMMANDS = QUERIES.map((query, index) => [
  "query",
  ...query,
  `--output=${OUTPUTS[index % OUTPUTS.length]}`,
]);
const SEARCH_COMMANDS = SEARCHES.map((search) => ["search", ...search]);

/** Each of `commands` has a name, a file in `directory`, and then the other arguments. */
async function warmCommands(
  bundle: "client" | "query" | "search",
  commands: readonly (readonly string[])[],
  directory: string,
): Promise<void> {
  const script = compileBundle(bundle);
  for (const [command = "", file = "", ...rest] of commands) {
    process.argv.splice(2, Number.POSITIVE_INFINITY, command, ...rest, join(directory, file));
    await loadBundle(bundle, script).runCommand();
    if (process.exitCode) throw new Error(`The warm-up command failed: ${rest.join(" ")}`);
  }
  replaceFile(codeCacheOf(bundle), script.createCachedData(), 0o644);
}

/** The inputs are too small for a scan thread, so its bundle runs in this thread and gets its requests through a channel. */
async function warmScanThread(directory: string): Promise<void> {
  const script = compileBundle("scan");
  const { requestScan } = await loadBundle("client").loadWarmUpScans();
  for (const [file, sql] of QUERIES) {
    const { port1, port2 } = new MessageChannel();
    loadBundle("scan", script).serveThread(port2);
    await requestScan(port1, sql, join(directory, file)).finally(() => port1.close());
  }
  replaceFile(codeCacheOf("scan"), script.createCachedData(), 0o644);
}

async function main(): Promise<void> {
  // All users of the package read the caches.
  process.umask(0o022);
  const directory = mkdtempSync(join(tmpdir(), "logmr-warm-up-"));
  try {
    for (const [name, line] of Object.entries(LOGS)) {
      const lines = Array.from({ length: LINES }, (_, index) => `${line.replaceAll("7", String(index % 200))}\n`);
      writeFileSync(join(directory, name), lines.join(""));
    }
    await warmCommands("query", QUERY_COMMANDS, directory);
    await warmCommands("search", SEARCH_COMMANDS, directory);
    await warmCommands("client", [...QUERY_COMMANDS, ...SEARCH_COMMANDS], directory);
    await warmScanThread(directory);
    rmSync(WARM_UP_LOCK, { force: true });
  } finally {
    rmSync(directory, { recursive: true });
  }
}

void main();
