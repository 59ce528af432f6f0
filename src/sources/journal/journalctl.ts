/** Runs journalctl. No other code in logmr reads the journal, and none parses its files. */

import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { orElse } from "../../base/or-else.js";
import { InputError } from "../model/input-error.js";
import { ExportParser, type JournalEntry } from "./export-parser.js";
import { isJournalFile, layoutOf, listJournalFiles } from "./journal-files.js";
import { type JournalSelection, journalName } from "./journal-name.js";

/** Where reading starts: after the entry with a cursor, at a time in Unix milliseconds, or else at the first entry. */
export interface JournalStart {
  readonly cursor?: string | undefined;
  readonly sinceMs?: number | undefined;
}

export interface ReadOptions extends JournalStart {
  /** journalctl takes whole seconds, so slightly later entries are returned too. */
  readonly untilMs?: number | undefined;
  /** See {@link ExportParser}. */
  readonly maxEntryBytes: number;
  /** Receives each warning of journalctl, such as that it skips a truncated file. */
  readonly onWarning?: (warning: string) => void;
}

const MAX_STDERR_CHARACTERS = 4096;
/** How journalctl fails if no unit matches a glob. */
const NO_MATCHING_UNIT = /filter for units: No data available/;
/** journalctl refuses later times. */
const MAX_TIME_MS = Date.UTC(9999, 0);
const ENVIRONMENT = { LC_ALL: "C", SYSTEMD_COLORS: "0", SYSTEMD_LOG_LEVEL: "info", SYSTEMD_LOG_TARGET: "console" };
const MAX_ATTEMPTS = 10;

/** Yields the entries that the journal had when this was called, in its order. Throws an {@link InputError}. */
export async function* readEntries(
  selection: JournalSelection,
  options: ReadOptions,
): AsyncGenerator<readonly JournalEntry[], void> {
  const { cursor, sinceMs = 0, untilMs = MAX_TIME_MS } = options;
  if (sinceMs > Math.min(untilMs, MAX_TIME_MS) || untilMs <= 0) return;
  // In older versions, --after-cursor skips an entry even if the one with the cursor is gone.
  const start =
    cursor === undefined ? (sinceMs > 0 ? [`--since=@${Math.floor(sinceMs / 1000)}`] : []) : [`--cursor=${cursor}`];
  const end = untilMs < MAX_TIME_MS ? [`--until=@${Math.ceil(untilMs / 1000)}`] : [];
  const [bootId, startedMs] = [currentBootId(), Date.now()];
  // While journald writes to several files, journalctl can see an entry before an earlier one, which it then skips.
  const isTooNew = (entry: JournalEntry): boolean =>
    entry.timeMicros >= (startedMs + 1) * 1000 && entry.bootId === bootId && entry.timeMicros < (Date.now() + 1) * 1000;
  for await (const entries of run(selection, [...start, ...end], options)) {
    const count = entries.findIndex(isTooNew);
    yield entries.slice(Number(entries[0]?.cursor === cursor), count < 0 ? undefined : count);
    if (count >= 0) return;
  }
}

/** Returns the newest entry, or with `cursor`, that entry if it still exists. Throws an {@link InputError}. */
export async function findEntry(selection: JournalSelection, cursor?: string): Promise<JournalEntry | undefined> {
  const start = cursor === undefined ? [] : [`--cursor=${cursor}`];
  for await (const [entry] of run(selection, [...start, "--lines=1"], { maxEntryBytes: 0 })) {
    return cursor === undefined || entry?.cursor === cursor ? entry : undefined;
  }
  return undefined;
}

/** Starts again if the journal was rotated while journalctl opened its files, because it may have missed one. */
async function* run(
  selection: JournalSelection,
  flags: readonly string[],
  options: ReadOptions,
): AsyncGenerator<readonly JournalEntry[], void> {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    const layout = layoutOf(listJournalFiles(selection));
    const warnings: string[] = [];
    const batches = runOnce(selection, flags, options.maxEntryBytes, warnings);
    let isKept = false;
    try {
      const first = await batches.next();
      if (layoutOf(listJournalFiles(selection)) !== layout) continue;
      isKept = true;
      if (first.done !== true) yield first.value;
      return yield* batches;
    } finally {
      await batches.return();
      if (isKept) for (const warning of warnings) options.onWarning?.(`journalctl: ${warning}`);
    }
  }
  const name = journalName(selection);
  throw InputError.about("changed", name, "was rotated each time it was opened. Try again.");
}

/**
 * Yields nonempty batches. journalctl is blocked while the consumer is, and is killed if the consumer stops. However it ends,
 * the lines of its stderr are appended to `warnings`.
 */
async function* runOnce(
  selection: JournalSelection,
  flags: readonly string[],
  maxEntryBytes: number,
  warnings: string[],
): AsyncGenerator<readonly JournalEntry[], void> {
  const name = journalName(selection);
  const child = spawn(
    "journalctl",
    ["--output=export", "--all", "--no-pager", ...selectionFlags(selection), ...flags],
    {
      stdio: ["ignore", "pipe", "pipe"],
      env: { PATH: process.env.PATH, ...ENVIRONMENT },
    },
  );
  const exit = new Promise<Error | number | string | null>((resolve) => {
    child.once("error", resolve).once("close", (code, signal) => resolve(code ?? signal));
  });
  let stderr = "";
  child.stderr.on("data", (chunk: Buffer) => {
    stderr = (stderr + chunk).slice(0, MAX_STDERR_CHARACTERS);
  });
  const stderrLines = (): readonly string[] => stderr.split("\n").filter((line) => line !== "");
  try {
    const parser = new ExportParser(maxEntryBytes);
    // If the pipe were closed before journalctl is killed, it could report a write error.
    for await (const chunk of child.stdout.iterator({ destroyOnReturn: false })) {
      const entries = parser.push(chunk);
      if (entries.length > 0) yield entries;
    }
    const status = await exit;
    if (status instanceof Error) throw cannotStart(name, status);
    if (status === 1 && NO_MATCHING_UNIT.test(stderr)) return;
    if (status !== 0 || !parser.isComplete) {
      const reason =
        stderrLines().join(" ") || (status === 0 ? "its output is incomplete" : `it exited with ${status}`);
      throw new InputError("unreadable", name, `journalctl cannot read "${name}": ${reason}`);
    }
  } finally {
    child.kill("SIGKILL");
    child.stdout.destroy();
    await exit;
    warnings.push(...stderrLines().filter((line) => !NO_MATCHING_UNIT.test(line)));
  }
}

/** Each value is attached to its flag, so that no text can become an option. */
function selectionFlags({ path, units }: JournalSelection): readonly string[] {
  const unitFlags = units.map((unit) => `--unit=${unit}`);
  if (path === undefined) return unitFlags;
  // The value of --file is a glob.
  return [isJournalFile(path) ? `--file=${path.replace(/[\\*?[{]/g, "\\$&")}` : `--directory=${path}`, ...unitFlags];
}

function cannotStart(name: string, error: NodeJS.ErrnoException): InputError {
  const problem =
    error.code === "ENOENT"
      ? "journalctl is not on the PATH. Install systemd, or pipe in the output of journalctl -o json."
      : `journalctl cannot be started (${error.code}).`;
  return new InputError("unreadable", name, `Cannot read "${name}": ${problem}`, error);
}

function currentBootId(): string | undefined {
  return orElse(() => readFileSync("/proc/sys/kernel/random/boot_id", "utf8").replace(/[-\n]/g, ""), undefined);
}
