/** A rotated log whose lines are out of order, with a record of what each file holds. */

import { appendFileSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import type { SeededRandom } from "../../../src/base/seeded-random.js";

export interface Line {
  readonly id: number;
  /** Unique among all lines. Undefined for a line that does not parse. */
  readonly ms: number | undefined;
  readonly isMatch: boolean;
}

const START_MS = Date.UTC(2026, 2, 2);
const STEP_MS = 1000;
const PADDING = "of a customer of the shop ".repeat(18);

export const LOG_CHANGES = [
  "append",
  "rotate",
  "compress",
  "copytruncate",
  "insert",
  "delete",
  "shuffle",
  "recreate",
] as const;
export type LogChange = (typeof LOG_CHANGES)[number];

export class DisorderedLog {
  readonly directory: string;
  /** By name. */
  readonly files = new Map<string, readonly Line[]>();
  /** The time of the last line that was on time. */
  nowMs = START_MS;
  readonly #random: SeededRandom;
  readonly #format: "json" | "text";
  readonly #usedTimes = new Set<number>();
  #lastId = 0;

  constructor(directory: string, format: "json" | "text", random: SeededRandom) {
    this.directory = directory;
    this.#format = format;
    this.#random = random;
    mkdirSync(directory, { recursive: true });
    this.#write("app.log", this.#nextLines(9000));
  }

  /** Each change but `append` and `rotate` puts recent lines where a summary has seen old ones. */
  apply(change: LogChange): void {
    const lines = this.files.get("app.log") ?? [];
    const at = this.#random.between(1, lines.length >> 1);
    if (change === "append") {
      const added = this.#nextLines(this.#random.between(1, 3000));
      appendFileSync(join(this.directory, "app.log"), this.#textOf(added));
      this.files.set("app.log", [...lines, ...added]);
    } else if (change === "insert") this.#write("app.log", lines.toSpliced(at, 0, this.#lineAt(this.nowMs, true)));
    else if (change === "delete") this.#write("app.log", lines.toSpliced(at, 2, this.#lineAt(this.nowMs, true)));
    else if (change === "shuffle") this.#write("app.log", [...lines.slice(-at), ...lines.slice(0, -at), this.#next()]);
    else {
      const rotated = `app.log.${this.files.size}`;
      if (change === "rotate") renameSync(join(this.directory, "app.log"), join(this.directory, rotated));
      if (change === "rotate") this.files.set(rotated, lines);
      if (change === "compress") this.#write(`${rotated}.gz`, lines);
      if (change === "copytruncate") this.#write(rotated, lines);
      // The file system usually gives the new file the same inode.
      if (change === "compress" || change === "recreate") rmSync(join(this.directory, "app.log"));
      // A longer file could pass for one that was appended to.
      this.#write("app.log", this.#nextLines(Math.min(12_000, lines.length + 100)));
    }
  }

  /** Returns the lines of all files, each with the time of the last line that has one. */
  placed(): readonly (Line & { readonly placeMs: number })[] {
    return [...this.files.values()].flatMap((lines) => {
      let placeMs = lines.find(({ ms }) => ms !== undefined)?.ms ?? 0;
      return lines.map((line) => {
        placeMs = line.ms ?? placeMs;
        return { ...line, placeMs };
      });
    });
  }

  #write(name: string, lines: readonly Line[]): void {
    const text = this.#textOf(lines);
    writeFileSync(join(this.directory, name), name.endsWith(".gz") ? gzipSync(text, { level: 0 }) : text);
    this.files.set(name, lines);
  }

  #nextLines(count: number): readonly Line[] {
    return Array.from({ length: count }, () => this.#next());
  }

  #next(): Line {
    const random = this.#random;
    this.nowMs += STEP_MS;
    // In a text log, a line without a timestamp continues the preceding record.
    if (this.#format === "json" && random.chance(1 / 1500)) return { id: this.#newId(), ms: undefined, isMatch: true };
    if (!random.chance(1 / 3000)) return this.#lineAt(this.nowMs, random.chance(1 / 100));
    return this.#lineAt(this.nowMs + random.between(-8000, 4000) * STEP_MS, true);
  }

  #lineAt(wantedMs: number, isMatch: boolean): Line {
    let ms = wantedMs;
    while (this.#usedTimes.has(ms)) ms += 1;
    this.#usedTimes.add(ms);
    return { id: this.#newId(), ms, isMatch };
  }

  #newId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }

  #textOf(lines: readonly Line[]): string {
    const textOf = ({ id, ms, isMatch }: Line): string => {
      const msg = `order n${id}n ${isMatch ? "declined" : "accepted"} ${PADDING}`;
      if (ms === undefined) return `${msg}\n`;
      const time = new Date(ms).toISOString();
      return this.#format === "json" ? `${JSON.stringify({ time, level: "info", msg })}\n` : `${time} INFO ${msg}\n`;
    };
    return lines.map(textOf).join("");
  }
}
