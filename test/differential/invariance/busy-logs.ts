/** The growing logs of one source, with a ledger of their records. Their words are hidden from a plain search of the bytes. */

import { appendFileSync, copyFileSync, mkdirSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import type { RandomStream } from "../../support/random-stream.js";

/** Some are longer than the sample of a format, and have several blocks. */
const FIRST_RECORDS = [3, 40, 150, 400, 400, 2500, 7000];
const GAP_MS = 100;
/** The runtimes split a line after this many bytes. */
const PART_BYTES = 16 * 1024;
export const ACTIONS = ["checkout", "refund", "upload"];

export interface Entry {
  readonly uid: string;
  timeMs: number;
  readonly action: string;
  /** An ID in the first line. */
  request: string;
  /** Another one, which is in a later line if the format has multiline records. */
  readonly cause: string;
  /** How the IDs are written. */
  readonly oddity: "none" | "escaped" | "split" | "long";
}

const escaped = (id: string): string => `${id.slice(0, 7)}\\u00${id.charCodeAt(7).toString(16)}${id.slice(8)}`;
const timeOf = ({ timeMs }: Entry): string => new Date(timeMs).toISOString();

/** With `split`, the first ID lies across the place where a runtime ends the first part. */
function jsonOf(entry: Entry): string {
  const { uid, action, request, cause, oddity } = entry;
  const head = `{"time":"${timeOf(entry)}","level":"info","uid":"${uid}","msg":"${action} handled","pad":"`;
  const before = '","request":"';
  const padding = { split: PART_BYTES - head.length - before.length - 8, long: 70_000, none: 0, escaped: 0 }[oddity];
  return `${head}${"z".repeat(padding)}${before}${oddity === "escaped" ? escaped(request) : request}","cause":"${cause}"}`;
}

function textOf(entry: Entry): string {
  const { uid, action, request, cause, oddity } = entry;
  const frames = "\tat com.shop.Cart.add(Cart.java:17)\n".repeat(
    { long: 1500, split: 200, none: 0, escaped: 1 }[oddity],
  );
  const rest = oddity === "none" ? ` for ${cause}` : `\n${frames}Caused by: java.io.IOException: ${cause}`;
  return `${timeOf(entry)} INFO [main] com.shop.Cart - ${uid} ${action} handled ${request}${rest}`;
}

const partsOf = (line: string): readonly string[] =>
  Array.from({ length: Math.ceil(line.length / PART_BYTES) }, (_, n) =>
    line.slice(n * PART_BYTES, (n + 1) * PART_BYTES),
  );

const FORMATS: Readonly<Record<string, (entry: Entry) => string>> = {
  json: (entry) => `${jsonOf(entry)}\n`,
  text: (entry) => `${textOf(entry)}\n`,
  cri: (entry) =>
    partsOf(jsonOf(entry))
      .map((part, n, all) => `${timeOf(entry)} stdout ${n + 1 < all.length ? "P" : "F"} ${part}\n`)
      .join(""),
  docker: (entry) =>
    partsOf(jsonOf(entry))
      .map((part, n, all) => ({ log: n + 1 < all.length ? part : `${part}\n`, stream: "stdout", time: timeOf(entry) }))
      .map((line) => `${JSON.stringify(line)}\n`)
      .join(""),
};

interface Log {
  path: string;
  readonly lineOf: (entry: Entry) => string;
  written: { readonly entry: Entry; readonly offset: number }[];
}

export class BusyLogs {
  readonly directory: string;
  /** The records that a search must find. */
  readonly entries = new Set<Entry>();
  /** The records that have changed most recently or are unusual, and the IDs that no record has any longer. */
  readonly notable: Pick<Entry, "request" | "cause">[] = [];
  readonly #random: RandomStream;
  readonly #isKept: boolean;
  readonly #logs: Log[];
  readonly #rotated: Log[] = [];
  #count = 0;
  #nowMs: number;

  /** The records start at `startMs`. A node keeps the logs if `isKept`, so they are not edited, and their removal loses nothing. */
  constructor(directory: string, random: RandomStream, startMs: number, isKept: boolean) {
    [this.directory, this.#random, this.#nowMs, this.#isKept] = [directory, random, startMs, isKept];
    const arePods = random.chance(0.4);
    this.#logs = Array.from({ length: random.pick([2, 6, 6]) }, (_, n): Log => {
      const folder = arePods
        ? join(directory, `shop_app-${n}_${n}0000000-0000-4000-8000-000000000000`, "main")
        : directory;
      mkdirSync(folder, { recursive: true });
      const lineOf = FORMATS[arePods ? "cri" : random.pick(Object.keys(FORMATS))] as Log["lineOf"];
      return { path: join(folder, arePods ? "0.log" : `app${n}x.log`), lineOf, written: [] };
    });
    for (const log of this.#logs) {
      this.#write(log, 30, 0);
      this.#write(log, random.pick(FIRST_RECORDS));
    }
  }

  /** The time of the newest ordinary record. */
  get nowMs(): number {
    return this.#nowMs;
  }

  append(): void {
    for (const log of this.#logs) this.#write(log, this.#random.pick([0, 1, 1, 5, 60, 900]));
  }

  /** Renames a log, or copies and truncates it. It may then be longer than before. */
  rotate(): void {
    const log = this.#random.pick(this.#logs);
    const path = `${log.path}.${this.#rotated.length + 1}`;
    if (this.#isKept || this.#random.chance(0.5)) renameSync(log.path, path);
    else copyFileSync(log.path, path);
    writeFileSync(log.path, "");
    this.#rotated.push({ ...log, path });
    log.written = [];
    this.#write(log, 30, 0);
    this.#write(log, this.#random.pick(FIRST_RECORDS));
  }

  /** Removes a rotated file. */
  remove(): void {
    const log = this.#rotated.find(({ written }) => written.length > 0);
    if (log === undefined) return;
    rmSync(log.path);
    for (const { entry } of log.written.splice(0)) if (!this.#isKept) this.entries.delete(entry);
  }

  /** Overwrites the ID and the time of a few records, and keeps the size of the files. */
  async edit(): Promise<void> {
    for (const log of this.#isKept ? [] : this.#logs) {
      const { entry, offset } = this.#random.pick(log.written);
      this.notable.push({ ...entry }, entry);
      [entry.request, entry.timeMs] = [this.#id(), this.#nowMs];
      const file = await open(log.path, "r+");
      await file.write(log.lineOf(entry), offset);
      await file.close();
    }
  }

  #id = (): string => [0, 1].map(() => this.#random.integer(2 ** 28, 2 ** 32 - 1).toString(16)).join("");

  #write(log: Log, count: number, oddShare = 0.004): void {
    const random = this.#random;
    let [text, offset] = ["", statSync(log.path, { throwIfNoEntry: false })?.size ?? 0];
    for (let n = 0; n < count; n += 1) {
      this.#nowMs += GAP_MS;
      const isOdd = random.chance(count < 10 ? 100 * oddShare : oddShare);
      const entry: Entry = {
        uid: `u${this.#count++}u`,
        // Some lines are late, and some clocks are ahead.
        timeMs: this.#nowMs + (random.chance(oddShare) ? random.pick([-300_000, -20_000, 900_000]) : 0),
        action: random.pick(ACTIONS),
        request: this.#id(),
        cause: this.#id(),
        oddity: isOdd ? random.pick(["escaped", "escaped", "split", "split", "long"]) : "none",
      };
      const lines = log.lineOf(entry);
      log.written.push({ entry, offset });
      this.entries.add(entry);
      if (isOdd || n === count - 1) this.notable.push(entry);
      [text, offset] = [text + lines, offset + lines.length];
    }
    appendFileSync(log.path, text);
  }
}
