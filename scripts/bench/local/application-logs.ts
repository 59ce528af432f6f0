/** Generates JSON, logfmt and XML as applications write them. All are seeded and cached. */

import { closeSync, existsSync, mkdirSync, openSync, renameSync, writeSync } from "node:fs";
import { join } from "node:path";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import { API_RESOURCES, BROWSER_AGENTS, WORDS } from "../../../test/support/logs/generator/vocabulary.js";
import { ZipfRanks } from "../../../test/support/logs/generator/zipf-ranks.js";

/** Part of the cache key. Increment it when a log changes. */
const VERSION = 1;
const USERS = 100_000;
const BLOCK_LENGTH = 1 << 20;
const START_MS = Date.UTC(2026, 2, 2);
const SERVICES = ["gateway", "checkout", "catalog", "search", "billing", "auth", "mailer"];
const PLANS = ["free", "free", "free", "team", "business", "enterprise"];

/** Draws the values of records. Every timestamp is later than the previous one. */
class Values extends SeededRandom {
  readonly #users = new ZipfRanks(USERS, 0.6);
  #timeMs = START_MS;
  #second = 0;
  #secondText = "";

  time(): string {
    this.#timeMs += this.between(1, 60);
    const second = Math.floor(this.#timeMs / 1000);
    if (second !== this.#second) this.#secondText = new Date(this.#timeMs).toISOString().slice(0, 20);
    this.#second = second;
    return `${this.#secondText}${String(this.#timeMs % 1000).padStart(3, "0")}Z`;
  }

  of(choices: readonly string[]): string {
    return choices[this.below(choices.length)] ?? "";
  }

  /** Returns `text` with the given probability, and otherwise nothing. */
  maybe(probability: number, text: string): string {
    return this.chance(probability) ? text : "";
  }

  repeated(count: number, separator: string, part: () => string): string {
    return Array.from({ length: count }, part).join(separator);
  }

  word = (): string => this.of(WORDS);
  id = (): string => `${(2 ** 28 + (this.next() >>> 4)).toString(16)}${(2 ** 28 + (this.next() >>> 4)).toString(16)}`;
  user = (): string => `u${this.#users.draw(this)}`;
  level = (): string => (this.chance(0.9) ? "info" : this.of(["debug", "warn", "warn", "error"]));
  status = (): number => (this.chance(0.92) ? 200 : Number(this.of(["304", "401", "404", "429", "500", "503"])));
  route = (): string => `/api/v1/${this.of(API_RESOURCES)}${this.maybe(0.6, `/${this.below(50_000)}`)}`;
  durationMs = (): number => Math.floor(10 * 2 ** (this.below(1000) / 100)) / 10;
}

const frame = (values: Values): string =>
  `\\n    at ${values.word()}.${values.word()} (/srv/app/${values.word()}.js:${values.below(900)}:${values.below(80)})`;

/** The keys that follow the common ones, by kind of event. Requests are repeated, so that they are more frequent. */
const request = (values: Values): string =>
  `"level":"${values.level()}","msg":"request completed","http":{"method":"${values.of(["GET", "GET", "POST"])}",` +
  `"route":"${values.route()}","status":${values.status()}${values.maybe(0.8, `,"bytes":${values.below(90_000)}`)}` +
  `${values.maybe(0.4, `,"headers":{"user-agent":"${values.of(BROWSER_AGENTS)}","accept":"*/*"}`)}},` +
  `"duration_ms":${values.durationMs()}`;
const EVENTS: readonly ((values: Values) => string)[] = [
  request,
  request,
  request,
  request,
  (values) =>
    `"level":"debug","msg":"query took ${values.below(400)} ms","db":{"statement":"SELECT * FROM \\"${values.of(API_RESOURCES)}\\" ` +
    `WHERE id = $1","params":[${values.below(50_000)},"${values.word()}"],"rows":${values.below(40)}},"duration_ms":${values.durationMs()}`,
  (values) =>
    `"level":"info","msg":"cache ${values.of(["hit", "hit", "miss"])}","key":"${values.word()}:${values.below(9999)}",` +
    `"ttl":${values.chance(0.3) ? "null" : values.below(3600)},"stale":${values.chance(0.1)}`,
  (values) =>
    `"level":"info","msg":"order ${values.below(900_000)} placed by Zoë M\\u00fcller","items":[` +
    `${values.repeated(values.between(1, 4), ",", () => `{"sku":"${values.word()}","quantity":${values.between(1, 5)}}`)}],` +
    `"total":${values.below(90_000) / 100}${values.maybe(0.2, `,"coupon":"${values.word()}"`)}`,
  (values) =>
    `"level":"warn","msg":"retrying ${values.word()} after ${values.below(5000)} ms","attempt":${values.between(1, 5)},` +
    `"peer":{"address":"10.0.${values.below(8)}.${values.below(250)}","port":5432},"tags":["${values.word()}","retry"]`,
  (values) =>
    values.chance(0.25)
      ? `"level":"error","msg":"cannot reach \\"${values.word()}\\": timeout after ${values.below(30)} s","err":{"type":` +
        `"${values.of(["TimeoutError", "TypeError", "DatabaseError"])}","stack":"Error: failed` +
        `${values.repeated(values.between(4, 14), "", () => frame(values))}"}`
      : `"level":"info","msg":"job finished","job":{"queue":"${values.word()}","id":${values.next()}},"duration_ms":${values.durationMs()}`,
];

/** Several services share the file. Its lines have hundreds of different key sequences. */
const serviceLine = (values: Values): string =>
  `{"time":"${values.time()}","service":"${values.of(SERVICES)}"${values.maybe(0.7, `,"trace_id":"${values.id()}"`)}` +
  `${values.maybe(0.8, `,"user":"${values.user()}"`)}${values.maybe(0.3, `,"tenant":"${values.word()}"`)},` +
  `${EVENTS[values.below(EVENTS.length)]?.(values)}${values.maybe(0.15, ',"sampled":true')}}`;

/** The keys of the wide log after `time` and `level`. Those at even positions hold numbers. */
export const WIDE_KEYS = Array.from({ length: 58 }, (_, index) => `${index % 2 === 0 ? "count" : "label"}_${index}`);

function wideLine(values: Values): string {
  let line = `{"time":"${values.time()}","level":"${values.level()}"`;
  for (const [index, key] of WIDE_KEYS.entries()) {
    line += index % 2 === 0 ? `,"${key}":${values.below(10_000)}` : `,"${key}":"${values.word()}"`;
  }
  return `${line}}`;
}

/** The keys appear in random order, as when a logger iterates over a hash map. */
function shuffledLine(values: Values): string {
  const pairs = [
    `"time":"${values.time()}"`,
    `"level":"${values.level()}"`,
    `"service":"${values.of(SERVICES)}"`,
    `"msg":"request completed"`,
    `"trace_id":"${values.id()}"`,
    `"user":"${values.user()}"`,
    `"route":"${values.route()}"`,
    `"status":${values.status()}`,
    `"bytes":${values.below(90_000)}`,
    `"duration_ms":${values.durationMs()}`,
  ];
  const shuffled = Array.from({ length: pairs.length }, () => pairs.splice(values.below(pairs.length), 1)[0]);
  return `{${shuffled.join(",")}}`;
}

/** Returns a writer of lines whose messages quote a JSON payload of 0.5 to 8 KB. */
function longLines(values: Values): () => string {
  const pair = (): string =>
    `\\"${values.word()}\\": \\"${values.repeated(values.between(2, 12), " ", values.word)}\\"`;
  const parts = Array.from({ length: 4096 }, () => values.repeated(8, ",\\n", pair));
  return () =>
    `{"time":"${values.time()}","msg":"upstream sent {${values.repeated(values.between(1, 14), ", ", () => values.of(parts))}}` +
    `${values.maybe(0.02, " and then connection reset")}","level":"${values.level()}","service":"${values.of(SERVICES)}"}`;
}

const logfmtLine = (values: Values): string =>
  `time=${values.time()} level=${values.level()}${values.maybe(0.7, ` trace_id=${values.id()}`)}` +
  `${values.maybe(0.8, ` user=${values.user()}`)} service=${values.of(SERVICES)} ` +
  (values.chance(0.6)
    ? `msg="request completed" route=${values.route()} status=${values.status()} duration_ms=${values.durationMs()}`
    : `msg="cannot open \\"${values.word()}\\""${values.maybe(0.5, ` attempt=${values.below(5)}`)} caller=${values.word()}.go:${values.below(900)}`);

/** A sign-in, as `wevtutil qe` writes it. */
const windowsEvent = (values: Values): string =>
  "<Event xmlns='http://schemas.microsoft.com/win/2004/08/events/event'><System><Provider Name='Microsoft-Windows-Security-Auditing'/>" +
  `<EventID>${values.of(["4624", "4625", "4634"])}</EventID><Level>${values.chance(0.9) ? 4 : values.between(2, 3)}</Level>` +
  `<TimeCreated SystemTime='${values.time()}'/><EventRecordID>${values.next()}</EventRecordID>` +
  `<Execution ProcessID='${values.below(9000)}' ThreadID='${values.below(9000)}'/><Computer>${values.of(SERVICES)}</Computer></System>` +
  `<EventData><Data Name='TargetUserName'>${values.user()}</Data><Data Name='LogonType'>${values.between(2, 5)}</Data>` +
  `<Data Name='IpAddress'>10.0.${values.below(8)}.${values.below(250)}</Data></EventData></Event>`;

const WRITERS = {
  service: (values) => () => serviceLine(values),
  wide: (values) => () => wideLine(values),
  shuffled: (values) => () => shuffledLine(values),
  long: longLines,
  pairs: (values) => () => logfmtLine(values),
  xml: (values) => () => windowsEvent(values),
} satisfies Record<string, (values: Values) => () => string>;

export type ApplicationLog = keyof typeof WRITERS;

export const isApplicationLog = (name: string): name is ApplicationLog => name in WRITERS;

/** Returns the path of a cached log of at least `bytes` bytes, generating it if necessary. */
export function applicationLog(directory: string, log: ApplicationLog, bytes: number): string {
  return cached(directory, `${log}-${bytes}-v${VERSION}.log`, (write) => {
    const line = WRITERS[log](new Values(1));
    for (let written = 0; written < bytes; ) {
      let block = "";
      while (block.length < BLOCK_LENGTH) block += `${line()}\n`;
      written += write(block);
    }
  });
}

/** Returns the path of a CSV file with the plan of each of the 100,000 users. */
export function usersTable(directory: string): string {
  return cached(directory, `users-v${VERSION}.csv`, (write) => {
    const values = new Values(2);
    write(`id,plan\n${Array.from({ length: USERS }, (_, user) => `u${user},${values.of(PLANS)}\n`).join("")}`);
  });
}

/** Creates a file atomically if it does not exist. `write` returns the number of bytes written. */
function cached(directory: string, name: string, fill: (write: (text: string) => number) => void): string {
  const path = join(directory, name);
  if (existsSync(path)) return path;
  mkdirSync(directory, { recursive: true });
  const unfinished = `${path}.${process.pid}.unfinished`;
  const descriptor = openSync(unfinished, "w");
  fill((text) => writeSync(descriptor, text));
  closeSync(descriptor);
  renameSync(unfinished, path);
  return path;
}
