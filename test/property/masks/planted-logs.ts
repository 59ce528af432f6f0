/** Draws logs with secrets at random places. Each secret is marked, so that a log also states what a mask must make of it. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { orElse } from "../../../src/base/or-else.js";
import { drawEmail, drawIp, drawText } from "../../support/logs/sensitive-values.js";
import type { RandomStream } from "../../support/random-stream.js";
import { detect } from "./cases.js";

export interface PlantedLog {
  readonly name: string;
  /** Latin-1, one character per byte. */
  readonly marked: string;
  /** A value of `--format`. */
  readonly format?: string | undefined;
}

/** No corpus has these bytes. */
const [OPEN, CLOSE] = ["\x02", "\x03"];
const MARKED = new RegExp(`${OPEN}([^${CLOSE}]*)${CLOSE}`, "g");
const CORPUS = join(import.meta.dirname, "../../unit/engine/formats/corpus");
const TIME = "2026-03-02T10:00:00Z";
export const KEY_HEADER = `${"-".repeat(5)}BEGIN PRIVATE KEY${"-".repeat(5)}`;

export const marked = (value: string): string => OPEN + value + CLOSE;
export const originalOf = (text: string): Buffer => Buffer.from(text.replace(MARKED, "$1"), "latin1");
export const expectedOf = (text: string): Buffer =>
  Buffer.from(
    text.replace(MARKED, (_, value: string) => value.replace(/[^\n]/g, "*")),
    "latin1",
  );

/** Starts like no number, level or word. */
export const drawSecret = (random: RandomStream): string => marked(`q7X${drawText(random, random.integer(13, 30))}`);

const PHRASES: readonly ((secret: string) => string)[] = [
  (secret) => `password=${secret}`,
  (secret) => `JWT_SECRET_PROD=${secret}`,
  (secret) => `/a?access_token=${secret}`,
  (secret) => `postgres://app:${secret}@db/shop`,
  (secret) => `mysql -p${secret}`,
  (secret) => `--api-key ${secret}`,
  (secret) => `Authorization: Bearer ${secret}`,
];

/** These end a string or a column where a value could start, or announce a secret that does not follow. */
const DECOYS = ["/reset?token=", "enter password:", "a password=", `not ${KEY_HEADER}`, "use --password"];

const drawPadding = (random: RandomStream): string =>
  random.chance(0.3) ? `${"x".repeat(random.integer(1, random.pick([100, 3000, 20_000])))} ` : "";

const drawPhrase = (random: RandomStream): string => drawPadding(random) + random.pick(PHRASES)(drawSecret(random));

/** A text that ends with a secret, with a decoy, or with a long path. */
const drawValue = (random: RandomStream): string =>
  random.pick([
    () => drawPhrase(random),
    () => drawPadding(random) + random.pick(DECOYS),
    () => `served /api/v1/organizations/${random.integer(1, 999)}/projects/7/builds/latest/artifacts done`,
  ])();

/** Draws again if the planted text keeps even an unmasked log from being read in the `wanted` format. */
function drawReadable(draw: () => PlantedLog, wanted = /^/): PlantedLog {
  for (;;) {
    const log = draw();
    const format = orElse(() => detect(originalOf(log.marked), log.format), undefined);
    if (format !== undefined && wanted.test(format)) return log;
  }
}

const corpus: readonly PlantedLog[] = readdirSync(CORPUS).map((name) => {
  const options = join(CORPUS, name, "options.json");
  const format = existsSync(options) ? JSON.parse(readFileSync(options, "utf8")).format : undefined;
  return { name, marked: readFileSync(join(CORPUS, name, "input.log"), "latin1"), format };
});

export const CORPUS_SIZE = corpus.length;

/** Plants phrases before random spaces and line ends of a case of the corpus, except in a list of fields, whose words name columns. */
export const plantInCorpus = (random: RandomStream, index: number): PlantedLog =>
  drawReadable(() => plantAnywhere(random, index));

function plantAnywhere(random: RandomStream, index: number): PlantedLog {
  const log = corpus[index % corpus.length];
  const places = [...log.marked.matchAll(/(?<=[^\s\\])(?= |\r?\n)(?<!^#fields.*)/gim)].map((found) => found.index);
  const chosen = new Set(Array.from({ length: random.integer(1, 3) }, () => random.pick(places)));
  const plant = (text: string, at: number): string => `${text.slice(0, at)} ${drawPhrase(random)}${text.slice(at)}`;
  return { ...log, marked: [...chosen].sort((left, right) => right - left).reduce(plant, log.marked) };
}

const rowsOf = (random: RandomStream, row: (index: number) => string): string =>
  Array.from({ length: random.integer(4, 12) }, (_, index) => `${row(index)}\n`).join("");

function drawCsv(random: RandomStream): PlantedLog {
  const delimiter = random.pick([",", ";", "\t", "|"]);
  const cell = (): string =>
    random.chance(0.7) ? drawValue(random) : `"a ""b""${random.pick([delimiter, "\n"])} ${drawValue(random)}"`;
  const head = `${delimiter === "|" ? "sep=|\n" : ""}${["time", "level", "note", "password", "status"].join(delimiter)}\n`;
  const row = (): string => [TIME, "warn", cell(), drawSecret(random), 200].join(delimiter);
  return { name: "csv", marked: head + rowsOf(random, row) };
}

/** In these logs, a value ends directly before a delimiter. */
export const DELIMITED_LOGS: readonly ((random: RandomStream) => PlantedLog)[] = [
  (random) => drawReadable(() => drawCsv(random), /^csv:/),
  (random) => {
    const row = (): string =>
      `{"time":"${TIME}","level":"warn","a":"${drawValue(random)}","b":"${drawValue(random)}","n":4}`;
    return { name: "json", marked: rowsOf(random, row) };
  },
  (random) => {
    const row = (): string => `time=${TIME} msg="${drawValue(random)}" level=warn status=400`;
    return { name: "logfmt", marked: rowsOf(random, row) };
  },
  (random) => ({ name: "text", marked: rowsOf(random, () => `${TIME} WARN ${drawValue(random)}`) }),
  (random) => {
    const row = (): string => `${TIME}|${drawValue(random)}|${drawSecret(random)}|200`;
    return { name: "template", marked: rowsOf(random, row), format: "$time_iso8601|$note|$http_x_api_key|$status" };
  },
  (random) => {
    const query = (): string => random.pick(["password=", `token=${drawSecret(random)}`, "-"]);
    const rows = (row: () => string): string => rowsOf(random, () => `2026-03-02 10:00:00 ${row()}`);
    const first = `#Fields: date time cs-uri-query s-port cs(Cookie)\n${rows(() => `${query()} 443 ${drawSecret(random)}`)}`;
    const second = `#Fields: date time cs(Cookie) cs-uri-query s-port\n${rows(() => `${drawSecret(random)} ${query()} 443`)}`;
    return { name: "w3c", marked: first + second };
  },
];

/** Logs that have addresses in a title or a key, and versions that look like addresses. */
export function drawAddressLog(random: RandomStream): PlantedLog & { readonly addresses: readonly string[] } {
  const [email, ip] = [drawEmail(random), drawIp(random)];
  const csv = `Report for ${email}\ntime,level,version,"from ${ip}"\n${rowsOf(random, () => `${TIME},warn,2,${ip}`)}`;
  const json = rowsOf(random, () => `{"time":"${TIME}","level":"warn","version":"4.8.1.0","${ip}":1,"to":"${email}"}`);
  return { name: "addresses", marked: random.pick([csv, json]), addresses: [email, ip] };
}
