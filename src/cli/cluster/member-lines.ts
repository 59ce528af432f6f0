/** The members of a cluster for people: a line each, with what to do where something is wrong. */

import { formatByteSize } from "../../base/byte-size.js";
import { shortDuration } from "../../base/duration.js";
import { safeText } from "../../base/safe-text.js";
import type { ListedMember } from "../../node/adapters/grpc/wire-cluster.js";
import { describeSkew } from "../../node/clock-skew.js";

/** Of the end of an id: enough to tell members of one name apart. */
const ID_END = 4;

export const idEnd = ({ id }: Pick<ListedMember, "id">): string => `…${id.slice(-ID_END)}`;

/** One line a member, their names in a column. */
export function memberLines(members: readonly ListedMember[]): readonly string[] {
  const isTwice = ({ name }: ListedMember): boolean => members.filter((other) => other.name === name).length > 1;
  const labels = members.map((member) => safeText(member.name) + (isTwice(member) ? ` (${idEnd(member)})` : ""));
  const width = Math.max(0, ...labels.map((label) => label.length));
  return members.map(
    (member, index) => `${(labels[index] ?? "").padEnd(width)}  ${stateText(member)}${skewText(member)}`,
  );
}

const skewText = ({ clockSkewMs }: ListedMember): string =>
  clockSkewMs === undefined ? "" : `; its clock is ${describeSkew(clockSkewMs)}`;

function stateText(member: ListedMember): string {
  const { state, away, absentMs = 0, awaitedMs = 0, retired } = member;
  const since = shortDuration(absentMs);
  if (retired !== undefined) {
    return `retired on ${new Date(retired.atMs).toISOString().slice(0, 10)}, at ${safeText(retired.by)}`;
  }
  if (state === "alive" || state === "left") return state;
  if (state === "suspect") return "suspect: it does not answer just now";
  if (away === true && awaitedMs > 0) {
    return `away for ${since} (restarts); queries wait for it for ${shortDuration(awaitedMs)} more`;
  }
  const own = ownSources(member).map(({ name }) => `"${safeText(name)}"`);
  const missing = own.length === 0 ? "." : `; ${own.join(", ")} on it ${own.length === 1 ? "is" : "are"} missing.`;
  const wayOut = `Start it, or if it is gone for good: logmr members retire ${safeText(member.name)}`;
  return `${away === true ? "away" : "dead"} for ${since}${missing} ${wayOut}`;
}

const ownSources = ({ sources }: ListedMember): ListedMember["sources"] => sources.filter(({ shared }) => !shared);

/** What is lost with a member: `web, 14 files, 3.1 GiB when last seen`; undefined if it has nothing that others lack. */
export function lossText(member: ListedMember): string | undefined {
  const own = ownSources(member);
  if (own.length === 0) return undefined;
  const sizes = own.map(({ name, files, bytes }) => {
    if (files === undefined) return safeText(name);
    return `${safeText(name)}, ${files} ${files === 1 ? "file" : "files"}, ${formatByteSize(bytes ?? 0)} when last seen`;
  });
  return sizes.join("; ");
}
