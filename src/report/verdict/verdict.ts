/** The first thing that a report says, in any form: whether everything is all right, and what changed. */

import { formatCount } from "../figures.js";
import type { Finding, Move } from "./findings.js";

export interface Verdict {
  /** `unknown` if there are no records to judge. */
  readonly tone: "ok" | "unknown" | Finding["tone"];
  /** Such as `Nothing looks wrong.` */
  readonly headline: string;
  readonly findings: readonly Finding[];
  /** Which times are compared; null where the log is too short. */
  readonly compared: string | null;
  readonly changes: readonly Move[];
}

const NUMBERS = ["No", "One", "Two", "Three", "Four", "Five", "Six", "Seven"] as const;

export const toneOf = (findings: readonly Finding[]): Exclude<Verdict["tone"], "unknown"> =>
  findings.some(({ tone }) => tone === "bad") ? "bad" : findings.length > 0 ? "warn" : "ok";

/** `nothing`: what to say of a log without requests or messages. */
export function headlineOf(findings: readonly Finding[], nothing?: string): string {
  const count = findings.length;
  const things = `${NUMBERS[count] ?? formatCount(count)} thing${count === 1 ? "" : "s"}`;
  switch (toneOf(findings)) {
    case "bad":
      return `${things} need${count === 1 ? "s" : ""} attention.`;
    case "warn":
      return `${things} ${count === 1 ? "is" : "are"} worth a look.`;
    case "ok":
      return nothing ?? "Nothing looks wrong.";
  }
}

/** What stands in place of the changes where there are none. */
export const noChangesText = (compared: string | null): string =>
  compared === null ? "The log is too short to compare." : "Nothing beyond the usual ups and downs.";
