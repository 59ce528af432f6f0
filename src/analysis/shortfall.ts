/** What a result lacks. The command, the console and alerts all describe it from this value. */

import { nameList } from "../base/name-list.js";
import type { Note } from "../job/note.js";
import type { JobStatus } from "../job/status.js";

/** An absent node whose logs are included up to a Unix time. That is 0 if only a part was kept. */
export interface KeptNode {
  readonly node: string;
  readonly timeMs: number;
  /** Set if it is not down, but runs another version. */
  readonly isRunning?: true;
}

export interface Shortfall {
  /** The files or globs that were not read completely. */
  readonly missing: readonly string[];
  /** The names of the nodes that did not respond. */
  readonly absentNodes: readonly string[];
  /** Absent if there are none. */
  readonly keptUntil?: readonly KeptNode[];
  /** Set if nothing is missing but what the nodes in `keptUntil` logged later. */
  readonly lacksOnlyLater?: true;
}

type Status = Pick<JobStatus, "missing"> & Partial<Pick<JobStatus, "absentHolders" | "hasUnreadableInput">>;

/** A node counts as included only if another one stands in for each of its sources. */
export function shortfallOf(
  { missing, absentHolders = [], hasUnreadableInput = false }: Status,
  notes: readonly Note[],
): Shortfall {
  const absentNodes = [...new Set(absentHolders)];
  const keptUntil = absentNodes.flatMap((node): KeptNode | [] => {
    const kept = notes.filter(({ code, parameters }) => code === "kept-until" && parameters.node === node);
    const sources = new Set(kept.map(({ parameters }) => parameters.source));
    // A node is among the absent holders once per source.
    if (sources.size < absentHolders.filter((name) => name === node).length) return [];
    const timeMs = Math.min(...kept.map(({ parameters }) => Date.parse(parameters.time ?? "") || 0));
    const isRunning = kept.some(({ parameters }) => parameters.cause === "version");
    return { node, timeMs, ...(isRunning && { isRunning }) };
  });
  if (keptUntil.length === 0) return { missing, absentNodes };
  const lacksOnlyLater = keptUntil.length === absentNodes.length && hasUnreadableInput === false;
  return { missing, absentNodes, keptUntil, ...(lacksOnlyLater && { lacksOnlyLater }) };
}

/** Whether a note only repeats {@link keptText}. */
export const isInShortfall = ({ code, parameters }: Note, { keptUntil = [] }: Shortfall): boolean =>
  code === "kept-until" && keptUntil.some(({ node }) => node === parameters.node);

/** Returns the absent nodes that no other node stands in for. */
export const omittedNodes = ({ absentNodes, keptUntil = [] }: Shortfall): readonly string[] =>
  absentNodes.filter((name) => !keptUntil.some(({ node }) => node === name));

export const namesWithVerb = (names: readonly string[]): string =>
  `${nameList(names)} ${names.length === 1 ? "is" : "are"}`;

/** Rounds down to a second, so that the time can be passed to `--until`. */
export const watermarkText = (timeMs: number): string => `${new Date(timeMs).toISOString().slice(0, 19)}Z`;

export const OTHER_VERSION = "running another version";

/** Returns a clause such as `web-3 is down, and included up to 15:13:01`, or undefined if no absent node is included. */
export function keptText({ keptUntil = [] }: Shortfall, timeText = watermarkText): string | undefined {
  if (keptUntil.length === 0) return undefined;
  const timeMs = Math.min(...keptUntil.map((kept) => kept.timeMs));
  const extent = timeMs === 0 ? "only partly included" : `included up to ${timeText(timeMs)}`;
  const running = keptUntil.filter(({ isRunning }) => isRunning).length;
  const state = running === 0 ? "down" : running === keptUntil.length ? OTHER_VERSION : `down or ${OTHER_VERSION}`;
  return `${namesWithVerb(keptUntil.map(({ node }) => node))} ${state}, and ${extent}`;
}

/** Returns the reason that an alert or `doctor` gives, such as `no logs from web-3`. */
export function absenceReason(shortfall: Shortfall): string {
  const omitted = omittedNodes(shortfall);
  return [omitted.length > 0 && `no logs from ${nameList(omitted)}`, keptText(shortfall)].filter(Boolean).join("; ");
}
