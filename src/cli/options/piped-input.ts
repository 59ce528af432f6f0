/**
 * Decides whether a command reads standard input although it was not given `-`. Piped data wins over a cluster that the
 * command line does not name. Cron, ssh and other programs also pass pipes, which are empty or idle, so a pipe alone is not enough.
 */

import { readlinkSync } from "node:fs";
import { orElse } from "../../base/or-else.js";
import { namedInputs } from "../../client/default-inputs.js";
import { CommandError, usageError } from "../../client/exit-codes.js";
import { defaultNode } from "../../client/remote/default-node.js";
import { isPipe, platform, showsDescriptors } from "../../runtime/platform.js";
import { exactFstat, exactStat } from "../../sources/files/file-identity.js";
import { isSource } from "../../sources/files/is-source.js";
import { isJournalName } from "../../sources/journal/journal-name.js";
import type { ExactStats } from "../../sources/model/file-state.js";
import { peekStdin, type StdinState } from "../../sources/reading/stdin-peek.js";
import { printNotes } from "../output/result-notes.js";

interface Flags {
  readonly node?: string | undefined;
  readonly quiet?: boolean;
}

/** How long the first byte may take in a pipe that reaches this command through a script or a program such as sudo. */
const PIPE_WAIT_MS = 3_000;
/** Node.js gives each child process a socket, and most parents never write to it. */
const SOCKET_WAIT_MS = 200;
const POLL_MS = 2;
const SHELL = /\/(?:(?:ba|da|fi|k|z)?sh|busybox)$/;

/**
 * Returns `inputs`, or `["-"]` if neither they nor `sql` name any logs and data is piped in. With `hasDefault`, the command has
 * something else to read even without a cluster. Throws a {@link CommandError} for an unknown value of `LOGMR_STDIN`.
 */
export async function inputsOrPipe(
  inputs: readonly string[],
  flags: Flags,
  { sql, hasDefault = false }: { readonly sql?: string; readonly hasDefault?: boolean } = {},
): Promise<readonly string[]> {
  const isExplicit = isStdinExplicit();
  const stdin = redirectedStdin();
  if (stdin === undefined) return inputs;
  const [named] = await namedInputs(inputs, sql);
  const mayReadPipe = named === undefined && flags.node === undefined && !(isExplicit && hasDefaultCluster());
  if (mayReadPipe) return (await readsPipe(stdin, flags, hasDefault)) ? ["-"] : [];
  const namesCluster = named === undefined || (!isJournalName(named) && (await isSource(named)));
  if (namesCluster && !inputs.includes("-")) noteIgnoredPipe(flags);
  return inputs;
}

/** With `LOGMR_STDIN=explicit`, a default cluster wins over piped data, as it did in version 0.2. */
function isStdinExplicit(): boolean {
  const value = (process.env.LOGMR_STDIN ?? "").trim();
  if (value === "") return false;
  if (value.toLowerCase() === "explicit") return true;
  const advice = "set it to explicit to prefer a default cluster to piped data, or unset it";
  throw usageError(`LOGMR_STDIN is ${JSON.stringify(value)}; ${advice}`);
}

async function readsPipe(stdin: ExactStats, flags: Flags, hasDefault: boolean): Promise<boolean> {
  const isCluster = hasDefaultCluster();
  // With nothing else to read, an empty pipe is an empty log, and a slow one is worth waiting for.
  if (!isCluster && !hasDefault && !stdin.isSocket()) return true;
  if (isShellPipeline(stdin)) return true;
  const state = stdin.isFile() ? stateOfFile(stdin) : await awaitData(waitMsFor(stdin));
  if (!isCluster) return state === "data";
  const note = noteOnChoice(stdin, state);
  // Like an incomplete result, the wrong logs matter even with --quiet.
  if (note !== undefined) printNotes([note], state === "data" ? {} : flags);
  return state === "data";
}

const waitMsFor = (stdin: ExactStats): number => (stdin.isSocket() ? SOCKET_WAIT_MS : PIPE_WAIT_MS);

/** Returns a note if the user may have meant the other one of standard input and the cluster. */
function noteOnChoice(stdin: ExactStats, state: StdinState): string | undefined {
  const inheritance = inheritanceOf(stdin);
  if (state === "data" && inheritance === "inherited")
    return "reading standard input; to read the cluster instead, name a source, add </dev/null or set LOGMR_STDIN=explicit";
  if (state === "ended" && stdin.isFile() && stdin.size > 0)
    return "reading the cluster, because standard input is a partly read file; pass - to read its rest, or add </dev/null";
  if (state === "idle")
    return `reading the cluster, because standard input had no data for ${waitMsFor(stdin) / 1000} s; pass - to wait for it, or add </dev/null`;
  if (state === "ended" && !stdin.isSocket() && (inheritance === "own" || !showsDescriptors()))
    return "reading the cluster, because standard input is empty; pass - to read an empty input";
  return undefined;
}

/** For a command that reads a cluster. Prints a note if data is piped in, now or before the command ends. */
export function noteIgnoredPipe(flags: Flags): void {
  const stdin = redirectedStdin();
  // Peeking would take a byte from the calling script.
  if (stdin === undefined || flags.quiet === true || inheritanceOf(stdin) !== "own") return;
  const check = (): StdinState => {
    const state = stdin.isFile() ? stateOfFile(stdin) : peekStdin();
    if (state === "data")
      printNotes(["standard input was ignored, because this command reads a cluster; for piped logs, pass only -"]);
    return state;
  };
  if (check() === "idle") process.once("exit", check);
}

/** Returns undefined for a terminal, /dev/null or a closed descriptor. */
function redirectedStdin(): ExactStats | undefined {
  const stats = orElse(() => exactFstat(0), undefined);
  return stats && (isPipe(stats) || stats.isSocket() || stats.isFile()) ? stats : undefined;
}

export function hasDefaultCluster(): boolean {
  // After a failure, the command reports the problem if it needs the cluster.
  return orElse(() => defaultNode() !== undefined, true);
}

async function awaitData(waitMs: number): Promise<StdinState> {
  for (const endMs = performance.now() + waitMs; ; ) {
    const state = peekStdin(waitMs);
    if (state !== "idle" || performance.now() >= endMs) return state;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/** A file that is partly read belongs to the caller, as in `while read id; do logmr search "$id"; done < ids.txt`. */
function stateOfFile({ size }: ExactStats): StdinState {
  return size > 0 && (platform.stdinOffset() ?? 0) === 0 ? "data" : "ended";
}

/** Whether standard input is also that of the parent process, or was set up for this command. Only Linux shows that. */
function inheritanceOf({ dev, ino }: ExactStats): "inherited" | "own" | "unknown" {
  const parents = showsDescriptors() ? orElse(() => exactStat(`/proc/${process.ppid}/fd/0`), undefined) : undefined;
  if (parents === undefined) return "unknown";
  return parents.dev === dev && parents.ino === ino ? "inherited" : "own";
}

/** Whether a shell created the pipe for this command, as in `grep x app.log | logmr`. Such a pipe counts even if it is empty or slow. */
function isShellPipeline(stdin: ExactStats): boolean {
  // Cron, ssh and other programs that pass an idle pipe have no terminal.
  if (!showsDescriptors()) return isPipe(stdin) && process.stderr.isTTY === true;
  if (!isPipe(stdin) || inheritanceOf(stdin) !== "own") return false;
  const targetOf = (link: string): string => orElse(() => readlinkSync(link), "");
  return targetOf("/proc/self/fd/0").startsWith("pipe:") && SHELL.test(targetOf(`/proc/${process.ppid}/exe`));
}
