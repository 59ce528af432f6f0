/**
 * The directory of `logmr demo`. A hidden marker file records how each log begins, so that a later run replaces only the
 * logs that an earlier run wrote. Commands that read the directory skip hidden files.
 */

import {
  appendFileSync,
  closeSync,
  existsSync,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { messageOf } from "../base/message-of.js";
import { CommandError, EXIT } from "../client/exit-codes.js";
import { withFile } from "../runtime/with-file.js";
import { DEMO_DASHBOARDS } from "./demo-dashboards.js";
import type { LogText } from "./incident.js";

const MARKER = ".logmr-demo";
/** Covers at least one timestamp. The logs are ASCII. */
const HEAD_BYTES = 120;
const OTHER_DIRECTORY = "name a new or empty directory, as in: logmr demo /tmp/shop";

export const dashboardsFileOf = (directory: string): string => join(directory, ".dashboards.yaml");

export class DemoDirectory {
  readonly #path: string;
  /** By relative path. Writing through descriptors never touches a file that has since taken a log's place. */
  readonly #descriptors = new Map<string, number>();

  /** Creates the logs with their first text, or replaces those of an earlier run. Throws a {@link CommandError}. */
  constructor(path: string, texts: readonly LogText[]) {
    this.#path = path;
    const heads = new Map<string, string>();
    for (const { file, text } of texts) heads.set(file, ((heads.get(file) ?? "") + text).slice(0, HEAD_BYTES));
    this.#attempt(() => {
      mkdirSync(path, { recursive: true });
      this.#refuseOtherFiles([...heads.keys()]);
      for (const file of heads.keys()) rmSync(join(path, file), { force: true });
      const marker = [...heads].map(([file, head]) => markerLine(file, head));
      writeFileSync(join(path, MARKER), marker.join("\n"));
      for (const file of heads.keys()) {
        mkdirSync(dirname(join(path, file)), { recursive: true });
        this.#descriptors.set(file, openSync(join(path, file), "ax"));
      }
      // An existing file may have the user's own dashboards.
      if (!existsSync(dashboardsFileOf(path))) writeFileSync(dashboardsFileOf(path), DEMO_DASHBOARDS, { flag: "wx" });
    });
    this.append(texts);
  }

  /** Whether all logs were deleted, for example by a later run. */
  get isGone(): boolean {
    return [...this.#descriptors.values()].every((descriptor) => fstatSync(descriptor).nlink === 0);
  }

  /** Throws a {@link CommandError}. */
  append(texts: Iterable<LogText>): void {
    this.#attempt(() => {
      for (const { file, text } of texts) {
        const descriptor = this.#descriptors.get(file);
        if (descriptor !== undefined) appendFileSync(descriptor, text);
      }
    });
  }

  close(): void {
    for (const descriptor of this.#descriptors.values()) closeSync(descriptor);
    this.#descriptors.clear();
  }

  #refuseOtherFiles(files: readonly string[]): void {
    const names = readdirSync(this.#path);
    if (names.length === 0) return;
    if (!names.includes(MARKER)) {
      throw new CommandError(EXIT.usage, `${this.#path} has files that the demo did not write; ${OTHER_DIRECTORY}`);
    }
    const recorded = readFileSync(join(this.#path, MARKER), "latin1").split("\n");
    for (const file of files) {
      const path = join(this.#path, file);
      const info = lstatSync(path, { throwIfNoEntry: false });
      // An interrupted run may have left only a prefix.
      if (
        info === undefined ||
        (info.isFile() && recorded.some((line) => line.startsWith(markerLine(file, headOf(path)))))
      )
        continue;
      throw new CommandError(
        EXIT.usage,
        `${path} is not a log that the demo wrote; move it away, or ${OTHER_DIRECTORY}`,
      );
    }
  }

  #attempt(write: () => void): void {
    try {
      write();
    } catch (cause) {
      if (cause instanceof CommandError) throw cause;
      const problem = `cannot write the demo logs to ${this.#path} (${messageOf(cause)})`;
      throw new CommandError(EXIT.input, `${problem}; name a writable directory, as in: logmr demo /tmp/shop`, cause);
    }
  }
}

const markerLine = (file: string, head: string): string => `${file} ${head.replaceAll("\n", " ")}`;

function headOf(path: string): string {
  const head = Buffer.alloc(HEAD_BYTES);
  return withFile(path, (descriptor) => head.toString("latin1", 0, readSync(descriptor, head)));
}
