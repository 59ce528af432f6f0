/** Writes real journal files with systemd-journal-remote. */

import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, renameSync } from "node:fs";
import { join } from "node:path";

const works = (program: string): boolean => spawnSync(program, ["--version"]).status === 0;
const findWriter = (): string | undefined =>
  ["", "/usr/lib/systemd/", "/lib/systemd/"].map((directory) => `${directory}systemd-journal-remote`).find(works);

/** Returns the end of a suite's title, which is empty if the tools are installed. */
export const missingJournalTools = (): string =>
  works("journalctl") && findWriter() !== undefined ? "" : " (skipped without journalctl and systemd-journal-remote)";

export function exportField(name: string, value: string | Buffer): Buffer {
  if (typeof value === "string" && !/\p{Cc}/u.test(value)) return Buffer.from(`${name}=${value}\n`);
  const size = Buffer.alloc(8);
  size.writeUInt32LE(Buffer.byteLength(value));
  return Buffer.concat([Buffer.from(`${name}\n`), size, Buffer.from(value), Buffer.from("\n")]);
}

export interface TestEntry {
  readonly message: string;
  /** The default is the current time. */
  readonly timeMs?: number;
  readonly unit?: string;
  readonly priority?: number;
  readonly others?: Readonly<Record<string, string>>;
}

/** Names its files as journald does. */
export class JournalWriter {
  readonly directory: string;
  readonly #program = findWriter() ?? "";
  #count = 0;

  constructor(directory: string) {
    this.directory = directory;
    mkdirSync(directory);
  }

  write(entries: readonly TestEntry[]): void {
    const parts = entries.flatMap(({ message, timeMs = Date.now(), unit = "app", priority = 6, others }) => {
      this.#count += 1;
      const fields = {
        ...{
          __REALTIME_TIMESTAMP: `${timeMs * 1000}`,
          __MONOTONIC_TIMESTAMP: `${this.#count}`,
          _BOOT_ID: "a".repeat(32),
        },
        ...{ _SYSTEMD_UNIT: `${unit}.service`, PRIORITY: `${priority}`, MESSAGE: message, ...others },
      };
      return [...Object.entries(fields).map(([name, value]) => exportField(name, value)), Buffer.from("\n")];
    });
    const output = `--output=${join(this.directory, "system.journal")}`;
    execFileSync(this.#program, [output, "-"], { input: Buffer.concat(parts), stdio: "pipe" });
  }

  /** Returns the path of the archived file. */
  rotate(): string {
    const path = join(this.directory, `system@${this.#count}.journal`);
    renameSync(join(this.directory, "system.journal"), path);
    return path;
  }

  /** Counts the entries with journalctl. */
  count(...flags: readonly string[]): number {
    const fields = ["--output=json", "--output-fields=PRIORITY"];
    return (
      execFileSync("journalctl", [`--directory=${this.directory}`, ...fields, ...flags])
        .toString()
        .split("\n").length - 1
    );
  }
}
