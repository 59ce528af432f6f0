/** Generates logs as people have them: small, in several formats, rotated and compressed. */

import { existsSync, mkdirSync, renameSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";

/** Occurs once in the second machine, and once in the twelve small logs. */
export const PHRASE = "ALTER TABLE orders";

const END_MS = Date.UTC(2026, 2, 2, 12);
const ROTATION_MS = 6 * 3_600_000;
const ROTATIONS = 5;
const MANY_FILES = 20_000;

/** The parts of one event. `id` looks random, and one event in 50 fails. */
interface LogEvent {
  readonly iso: string;
  /** `2026-03-02 10:15:30.123` */
  readonly local: string;
  readonly clock: string;
  readonly day: string;
  readonly id: string;
  readonly count: number;
  readonly level: "info" | "error";
}

function eventAt(timeMs: number, index: number): LogEvent {
  const iso = new Date(timeMs).toISOString();
  const hash = Math.imul(index + 1, 2_654_435_761) >>> 0;
  return {
    iso,
    local: iso.slice(0, -1).replace("T", " "),
    clock: iso.slice(11, 19),
    day: iso.slice(8, 10),
    id: hash.toString(16).padStart(8, "0"),
    count: hash % 250,
    level: hash % 50 === 0 ? "error" : "info",
  };
}

const TRACE =
  "\njava.lang.IllegalStateException: no cart\n\tat shop.Cart.save(Cart.java:17)\n\tat shop.Main.run(Main.java:7)";

const FORMATS = {
  access: ({ day, clock, id, count, level }) =>
    `192.0.2.${count} - - [${day}/Mar/2026:${clock} +0000] "GET /api/items/${count} HTTP/1.1" ${level === "error" ? 502 : 200} ${count * 7} "-" "Mozilla/5.0 (X11; Linux x86_64) Firefox/135.0" rt=0.${count} trace=${id}`,
  json: ({ iso, id, count, level }) =>
    JSON.stringify({
      level,
      time: iso,
      trace: id,
      req: { method: "GET", url: `/api/items/${count}` },
      ms: count,
      msg: "request completed",
    }),
  logback: ({ local, id, count, level }) =>
    `${local} [http-${count % 8}] ${level.toUpperCase().padEnd(5)} com.shop.Billing - invoice ${id} processed${level === "error" ? TRACE : ""}`,
  postgresql: ({ local, count }) =>
    `${local} UTC [${4000 + count}] app@shop LOG:  duration: ${count}.5 ms  statement: SELECT * FROM carts WHERE id = ${count}`,
  syslog: ({ day, clock, count }) =>
    `Mar ${day.replace(/^0/, " ")} ${clock} web ${count % 2 === 0 ? `sshd[${count}]: Connection closed by 192.0.2.${count}` : `CRON[${count}]: (root) CMD (run-parts /etc/cron.hourly)`}`,
  logfmt: ({ iso, id, level }) => `time=${iso} level=${level} msg="job done" job=${id}`,
  python: ({ local, id, level }) =>
    `${local.replace(".", ",")} - shop.stock - ${level.toUpperCase()} - item ${id} loaded`,
  klog: ({ day, clock, id }) => `I03${day} ${clock}.123456       1 sync.go:190] synced pod ${id}`,
  "nginx-error": ({ day, clock, count }) =>
    `2026/03/${day} ${clock} [error] 7#7: *${count} open() "/a" failed, client: 192.0.2.7`,
  redis: ({ day, clock, count }) => `7:M ${day} Mar 2026 ${clock}.123 * ${count} changes in 300 seconds. Saving...`,
  cri: ({ iso, id, level }) => `${iso} stdout F {"level":"${level}","msg":"cart ${id} saved"}`,
  plain: ({ day, clock, id, level }) => `kiosk ${day}.03.2026 ${clock} [${level}] ticket ${id} printed`,
} satisfies Record<string, (event: LogEvent) => string>;

type FormatName = keyof typeof FORMATS;

export const FORMAT_NAMES = Object.keys(FORMATS) as readonly FormatName[];

/** The logs of one machine, with their records per rotation. Their text adds up to about 44 MiB. */
const MACHINE: readonly (readonly [FormatName, number])[] = [
  ["access", 26_000],
  ["json", 26_000],
  ["logback", 8_000],
  ["postgresql", 400],
  ["syslog", 1_000],
];

/** Returns records that are spread evenly over the rotation that ends at `endMs`. */
const records = (format: FormatName, count: number, endMs = END_MS): string =>
  Array.from({ length: count }, (_, index) => {
    const timeMs = endMs - Math.round(((count - 1 - index) * ROTATION_MS) / count);
    return `${FORMATS[format](eventAt(timeMs, index))}\n`;
  }).join("");

const RARE_RECORD = `2026-03-02 12:00:00.000 UTC [4711] app@shop LOG:  statement: ${PHRASE} ADD COLUMN note text\n`;

function writeLog(directory: string, name: string, text: string, modifiedMs = END_MS): void {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, name), name.endsWith(".gz") ? gzipSync(text) : text);
  utimesSync(join(directory, name), new Date(modifiedMs), new Date(modifiedMs));
}

/** Writes `machines/web-N`, `twelve` with 100 records per format, and `many` access logs with one `needle` each, unless they exist. */
export function prepareEverydayLogs(directory: string): void {
  if (existsSync(directory)) return;
  const draft = `${directory}.tmp`;
  rmSync(draft, { recursive: true, force: true });
  for (const [format, count] of MACHINE) {
    for (let age = 0; age < ROTATIONS; age += 1) {
      const name = `${format}.log${age === 0 ? "" : `.${age}`}${age > 1 ? ".gz" : ""}`;
      const endMs = END_MS - age * ROTATION_MS;
      const text = records(format, count, endMs);
      for (const machine of ["web-1", "web-2", "web-3"]) {
        const rare = machine === "web-2" && name === "postgresql.log" ? RARE_RECORD : "";
        writeLog(join(draft, "machines", machine), name, text + rare, endMs);
      }
    }
  }
  for (const format of FORMAT_NAMES)
    writeLog(
      join(draft, "twelve"),
      `${format}.log`,
      records(format, 100) + (format === "postgresql" ? RARE_RECORD : ""),
    );
  const small = records("access", 20)
    .replace(/ rt=.*/g, "")
    .replace("/items/", "/needle/");
  for (let file = 0; file < MANY_FILES; file += 1)
    writeLog(join(draft, "many", String(file % 100)), `${file}.log`, small);
  renameSync(draft, directory);
}
