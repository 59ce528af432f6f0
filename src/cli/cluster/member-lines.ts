/** Formats the member list as text, with advice for members that have a problem. */

import { formatByteSize } from "../../base/byte-size.js";
import { describeSkew, shortDuration } from "../../base/duration.js";
import { nameList } from "../../base/name-list.js";
import { safeText } from "../../base/safe-text.js";
import { MAX_LISTED_MEMBERS, needsAttention } from "../../client/fleet-summary.js";
import type { ListedMember } from "../../wire/wire-cluster.js";

/** Number of trailing id characters that distinguish members with the same name. */
export const ID_SUFFIX_LENGTH = 4;

export const idSuffix = ({ id }: Pick<ListedMember, "id">): string => `…${id.slice(-ID_SUFFIX_LENGTH)}`;

/** Nodes of release 0.1 do not report their version. A retired member has none. */
export const versionOf = ({ version = "0.1", retired }: ListedMember): string =>
  retired === undefined ? safeText(version) : "";

const versionsOf = (members: readonly ListedMember[]): readonly string[] => [
  ...new Set(members.flatMap((member) => versionOf(member) || [])),
];

/** Returns the version of all members, or undefined if their versions differ. */
export function commonVersion(members: readonly ListedMember[]): string | undefined {
  const [version, ...others] = versionsOf(members);
  return others.length === 0 ? version : undefined;
}

/** Returns one line per member, in aligned columns. Versions are shown only if they differ. `cluster` has all members. */
export function memberLines(
  members: readonly ListedMember[],
  cluster: readonly ListedMember[] = members,
): readonly string[] {
  const isDuplicate = ({ name }: ListedMember): boolean => members.filter((other) => other.name === name).length > 1;
  const labels = members.map((member) => safeText(member.name) + (isDuplicate(member) ? ` (${idSuffix(member)})` : ""));
  const columns = versionsOf(members).length > 1 ? [labels, members.map(versionOf)] : [labels];
  const padded = columns.map((cells) => {
    const width = Math.max(0, ...cells.map((cell) => cell.length));
    return cells.map((cell) => cell.padEnd(width));
  });
  return members.map((member, index) => {
    const state = `${member.restricted ? "restricted; " : ""}${stateText(member, cluster)}${member.ephemeral === true ? "; ephemeral" : ""}${skewText(member)}`;
    return [...padded.map((cells) => cells[index]), state].join("  ");
  });
}

/** Like {@link memberLines}, but a large cluster has lines only for members with a problem, and then one per version. */
export function summaryLines(members: readonly ListedMember[]): readonly string[] {
  if (members.length <= MAX_LISTED_MEMBERS) return memberLines(members);
  const healthy = members.filter((member) => !needsAttention(member));
  const counts = versionsOf(healthy).map((version) => {
    const names = healthy.filter((member) => versionOf(member) === version).map(({ name }) => safeText(name));
    return `${names.length} of ${members.length} alive with version ${version}: ${nameList(names)}`;
  });
  return [
    ...memberLines(members.filter(needsAttention), members),
    ...counts,
    "To list every member, pass --output table.",
  ];
}

const skewText = ({ clockSkewMs }: ListedMember): string =>
  clockSkewMs === undefined ? "" : `; its clock is ${describeSkew(clockSkewMs)}`;

function stateText(member: ListedMember, cluster: readonly ListedMember[]): string {
  const { state, away, absentMs = 0, awaitedMs = 0, retired } = member;
  const since = shortDuration(absentMs);
  if (retired !== undefined) {
    return `retired on ${new Date(retired.atMs).toISOString().slice(0, 10)} by ${safeText(retired.by)}`;
  }
  if (state === "alive" || state === "left") return state;
  if (state === "suspect") return "suspect (not responding)";
  if (away === true && awaitedMs > 0) {
    return `away for ${since} (restarting); queries will wait another ${shortDuration(awaitedMs)}`;
  }
  const { lost, served } = privateSources(member, cluster);
  const missing = lost.length === 0 ? "" : `; its ${quotedNames(lost)} logs are unavailable`;
  const kept = served.length === 0 ? "" : `; other nodes serve its kept ${quotedNames(served)} logs`;
  const advice = `Start it, or remove it permanently with: logmr members retire ${safeText(member.name)}`;
  return `${away === true ? "away" : "dead"} for ${since}${missing}${kept}. ${advice}`;
}

type Sources = ListedMember["sources"];

const quotedNames = (sources: Sources): string => sources.map(({ name }) => `"${safeText(name)}"`).join(", ");

/** Splits a member's private sources by whether a running member of `others` keeps them in the same place. */
function privateSources(
  { sources }: ListedMember,
  others: readonly ListedMember[],
): Record<"lost" | "served", Sources> {
  const own = sources.filter(({ shared }) => !shared);
  const offers = others.flatMap((other) => (other.state === "alive" && !other.restricted ? other.sources : []));
  const served = own.filter(
    ({ name, keptIn }) =>
      keptIn !== undefined && offers.some((offer) => offer.name === name && offer.keptIn === keptIn),
  );
  return { lost: own.filter((source) => !served.includes(source)), served };
}

/** Returns sentences on what retiring a member does to its private logs. */
export function retirementEffects(member: ListedMember, remaining: readonly ListedMember[]): readonly string[] {
  const { lost, served } = privateSources(member, remaining);
  return [
    ...(lost.length === 0 ? [] : [`These logs will become unavailable: ${sizesText(lost)}.`]),
    ...(served.length === 0
      ? []
      : [`Of its ${quotedNames(served)} logs, only those already kept will remain available.`]),
  ];
}

/** For example: `web, 14 files, 3.1 GiB when last seen`. */
function sizesText(sources: Sources): string {
  const sizes = sources.map(({ name, files, bytes }) => {
    if (files === undefined) return safeText(name);
    return `${safeText(name)}, ${files} ${files === 1 ? "file" : "files"}, ${formatByteSize(bytes ?? 0)} when last seen`;
  });
  return sizes.join("; ");
}
