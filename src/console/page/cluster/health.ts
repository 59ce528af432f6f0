/** What every page shows about absent members. The overview has all findings of `logmr doctor`. */

import { computed } from "@preact/signals";
import { worstFirst } from "../../../client/doctor/diagnosis.js";
import { foldProblems } from "../../../client/doctor/findings-text.js";
import { memberProblems } from "../../../client/doctor/member-problems.js";
import type { ListedMember } from "../../../wire/wire-cluster.js";
import type { Tone } from "../parts.js";
import { status } from "../status.js";
import { outageText } from "./outage-text.js";

export interface Health {
  readonly tone: Tone;
  readonly headline: string;
  /** Which results are affected. */
  readonly impact: string;
  readonly members: readonly ListedMember[];
  /** The members that are not alive. */
  readonly absent: readonly ListedMember[];
  /** Names of the sources that lack files. */
  readonly lacking: readonly string[];
}

/** A restart and a suspicion usually end within seconds. */
export const toneOf = ({ state, awaitedMs }: ListedMember): Exclude<Tone, "none"> =>
  state === "alive" ? "good" : state === "suspect" || awaitedMs !== undefined ? "warn" : "bad";

export const stateOf = (member: ListedMember): string =>
  ({ good: "up", warn: member.away ? "restarting" : "not responding", bad: "down" })[toneOf(member)];

export const sourceNames = (members: readonly ListedMember[]): readonly string[] =>
  [...new Set(members.flatMap(({ sources }) => sources.map(({ name }) => name)))].sort();

export const health = computed((): Health => {
  const { cluster } = status.value;
  const members = (cluster?.members ?? [])
    .filter(({ state }) => state !== "left")
    .sort((left, right) => left.name.localeCompare(right.name, "en", { numeric: true }));
  const absent = members.filter(({ state }) => state !== "alive");
  const available = sourceNames(members.filter(({ state }) => state === "alive"));
  const lacking = sourceNames(absent).filter(
    (name) =>
      !available.includes(name) || absent.some(({ sources }) => sources.some((s) => s.name === name && !s.shared)),
  );
  const known = { members, absent, lacking };
  if (cluster?.problem !== undefined) return { ...known, tone: "bad", ...outageText(cluster) };
  const absences = worstFirst(memberProblems(members)).filter(({ node }) => absent.some(({ name }) => name === node));
  const [worst] = foldProblems(absences);
  if (worst === undefined) return { ...known, tone: "good", headline: "", impact: "" };
  return { ...known, tone: worst.code === "node-down" ? "bad" : "warn", headline: worst.summary, impact: worst.detail };
});
