/** The wording that `logmr doctor` and the console share. */

import { formatByteSize } from "../../base/byte-size.js";
import { counted } from "../../base/counted.js";
import { shortDuration } from "../../base/duration.js";
import { nameList } from "../../base/name-list.js";
import { DAY_MS } from "../../base/time-units.js";
import type { Diagnosis, KeptSource, Problem, Retention } from "./diagnosis.js";

const MAX_REASON_LENGTH = 300;
/** A rate of one day predicts no further. */
const MAX_DAYS = 1_000;

export const percentText = (share: number): string => `${Math.round(100 * share)}%`;

/** Turns an error message into one sentence of bounded length. */
export function sentenceOf(message: string): string {
  const [line = ""] = message.split("\n");
  return `Cause: ${line.length > MAX_REASON_LENGTH ? `${line.slice(0, MAX_REASON_LENGTH)}…` : line.replace(/\.?$/, ".")}`;
}

/** For example, `1 error and 2 warnings. 2 of 3 nodes are healthy.` */
export function verdictText({ problems, nodes }: Diagnosis): string {
  const counts = ["error", "warning"].flatMap((kind) => {
    const { length } = problems.filter(({ severity }) => severity === kind);
    return length === 0 ? [] : counted(length, kind);
  });
  const healthy = `${nodes.healthy} of ${counted(nodes.total, "node")} ${nodes.healthy === 1 || nodes.total === 1 ? "is" : "are"} healthy.`;
  return `${counts.join(" and ") || "No problems found"}. ${healthy}`;
}

/** Returns the first problem of each code, whose `detail` also names the places of the others. */
export function foldProblems(problems: readonly Problem[]): readonly Problem[] {
  // A member that has stopped needs another remedy than one that is unreachable.
  const kindOf = ({ code, node, summary }: Problem): string =>
    code === "node-down" ? summary.slice(node?.length) : code;
  return [...new Set(problems.map(kindOf))].flatMap((kind) => {
    const [first, ...others] = problems.filter((problem) => kindOf(problem) === kind);
    if (first === undefined || others.length === 0) return first ?? [];
    const places = others.flatMap(({ node, source }) => {
      if (node === null) return [];
      return source === first.source ? (node === first.node ? [] : node) : `"${source}" on ${node}`;
    });
    const more =
      places.length === 0
        ? `logmr doctor --all lists ${others.length} more.`
        : `This also affects ${nameList([...new Set(places)])}.`;
    return { ...first, detail: `${first.detail} ${more}` };
  });
}

function daysText(days: number): string {
  if (days < 1) return shortDuration(days * DAY_MS);
  return counted(Number(days.toFixed(days < 10 ? 1 : 0)), "day");
}

export const storageText = ({ storedBytes, nodes, lagSeconds }: KeptSource): string =>
  `${formatByteSize(storedBytes)} kept on ${counted(nodes, "node")}, lag up to ${lagSeconds < 10 ? `${lagSeconds} s` : shortDuration(lagSeconds * 1000)}`;

/** For example, `Retention is 30 days. At 1.2 GiB per day, there is room for only 4.1 days on web-2.` */
export function retentionText({ glob, days, bytesPerDay, daysThatFit, node }: Retention): string {
  const age = `Retention${glob === null ? "" : ` of ${glob}`} is ${daysText(days)}.`;
  if (bytesPerDay === null) return age;
  if (bytesPerDay === 0) return `${age} No lines were added recently.`;
  const rate = `${formatByteSize(bytesPerDay)} per day`;
  if (daysThatFit === null) return `${age} It grows by ${rate}, without a size limit.`;
  const room = daysThatFit > MAX_DAYS ? `over ${MAX_DAYS} days` : `${daysText(daysThatFit)} on ${node}`;
  return `${age} At ${rate}, there is room for ${daysThatFit < days ? "only " : ""}${room}.`;
}
