/** What a plan cannot have: the message that refuses it, or, where an incomplete answer is allowed, what the manifest says. */

import type { NodeId } from "../base/ids.js";
import { nameList } from "../base/name-list.js";
import type { Member } from "../cluster/member.js";
import { type Lacking, type LackingPart, SEMANTICS_VERSION } from "../job/manifest.js";
import type { JobRequest } from "../job/request.js";
import type { FoundFiles, SourceFile, UnreachableHolder } from "./source-files.js";

export const isReadable = (file: SourceFile): boolean => file.description.problem === undefined;

/** Whether an answer lacks it; others that cannot be read are only told of. */
const isMissed = ({ description: { problem, note } }: SourceFile): boolean =>
  problem !== undefined && note === undefined;

/** Holders that the answer needs: those that offer the source, or as many as the submitter expects. */
const neededHolders = (found: FoundFiles, request: JobRequest): number =>
  Math.max(found.holders, request.expectHolders ?? 0);

/** Undefined when everything that was asked for is there. */
export function lackingOf(source: string, glob: string, found: FoundFiles, request: JobRequest): Lacking | undefined {
  const holders = neededHolders(found, request);
  const unheard = Array.from({ length: holders - found.holders }, (): LackingPart => {
    return { source, node: null, holder: "unknown", paths: [glob], bytes: null };
  });
  const parts = [
    ...found.unreachable.map((holder) => silentPart(source, glob, holder)),
    ...found.files.filter(isMissed).map(unreadablePart),
    ...unheard,
  ];
  return parts.length === 0 ? undefined : { holders, parts };
}

function silentPart(source: string, glob: string, { members, node, remembered }: UnreachableHolder): LackingPart {
  const holder = members.map((member) => member.name).join(" or ");
  if (remembered === undefined || remembered.length === 0) {
    return { source, node, holder, paths: [glob], bytes: null };
  }
  const bytes = remembered.reduce((sum, file) => sum + file.bytes, 0);
  return { source, node, holder, paths: remembered.map((file) => file.path).sort(), bytes };
}

const unreadablePart = ({ source, node, description }: SourceFile): LackingPart => ({
  source,
  node,
  holder: null,
  paths: [description.path],
  bytes: null,
});

/**
 * Who has to come back for a plan to lack nothing: one member of each group, and for an empty one a member that nobody
 * knows. Undefined where that would not help.
 */
export function absentHolders(lacking: Lacking, found: FoundFiles): readonly (readonly NodeId[])[] | undefined {
  const isSilent = found.files.every(isReadable) && found.unreachable.every(({ why }) => why === "silent");
  if (!isSilent) return undefined;
  const unheard = Array.from({ length: lacking.parts.length - found.unreachable.length }, () => []);
  return [...found.unreachable.map(({ members }) => members.map(({ id }) => id)), ...unheard];
}

/** A member that reaches every holder that this node cannot reach; undefined where there is none. */
export function reacherOfAll(
  { unreachable }: FoundFiles,
  reacherOf: (holder: NodeId) => Member | undefined = () => undefined,
): Member | undefined {
  const reachers = unreachable.map(({ node, why }) =>
    node === null || why === "version" ? undefined : reacherOf(node),
  );
  const [first] = reachers;
  return reachers.every((reacher) => reacher?.id === first?.id) ? first : undefined;
}

export function elsewhereMessage({ unreachable }: FoundFiles, { name, grpc }: Member): string {
  const holders = unreachable.flatMap(({ members }) => members.map((member) => `${member.name} (${member.grpc})`));
  return `this node cannot reach ${nameList(holders)}, but ${name} can: ask at ${grpc}`;
}

/**
 * Why a plan that lacks something is refused: what is missing, and the ways out. An incomplete answer is none where that was
 * allowed, and there is nothing to answer from.
 */
export function missingMessage(source: string, lacking: Lacking, found: FoundFiles, allowIncomplete: boolean): string {
  const namesOf = (why: UnreachableHolder["why"]) =>
    found.unreachable.filter((holder) => holder.why === why).flatMap((holder) => holderTexts(source, holder));
  const silent = namesOf("silent");
  const other = namesOf("version");
  const unreadable = found.files.filter(isMissed).map(problemText);
  const missing = lacking.parts.filter((part) => part.holder !== null).length;
  const holders = missing === 0 ? "" : `holders: ${lacking.holders - missing} of ${lacking.holders}; `;
  const problems = [
    ...(silent.length === 0 ? [] : [`the files of "${source}" on ${nameList(silent)} cannot be learned`]),
    ...(other.length === 0
      ? []
      : [
          `the files of "${source}" on ${nameList(other)} cannot be read by this job of semantics version ${SEMANTICS_VERSION}`,
        ]),
    ...(unreadable.length === 0 ? [] : [`cannot read ${nameList(unreadable)}`]),
    ...(missing > found.unreachable.length ? [`${found.holders} offer "${source}"`] : []),
  ];
  const absent = found.unreachable.find(({ why }) => why === "silent")?.members[0]?.name;
  const ways = [
    ...(other.length === 0 ? [] : ["run the same logmr on all nodes"]),
    ...(absent === undefined && missing === found.unreachable.length ? [] : ["start the missing nodes"]),
    ...(unreadable.length === 0 ? [] : ["let the nodes read their files"]),
    ...(allowIncomplete ? [] : ["take --allow-incomplete"]),
    ...(absent === undefined ? [] : [`if ${absent} is gone for good: logmr members retire ${absent}`]),
  ];
  return `${holders}${problems.join("; ")}; ${ways.join(", or ")}`;
}

function holderTexts(source: string, { members, remembered = [], why }: UnreachableHolder): readonly string[] {
  const files = nameList(remembered.map((file) => `${source}:${file.path}`));
  return members.map(({ name, grpc, semanticsVersion, blocked = [] }) => {
    const version = why === "version" ? `, semantics version ${semanticsVersion}` : "";
    const closed = blocked.map((port) => `, its ${port.port} port is blocked: ${port.why}`).join("");
    return `${name} (${grpc}${version}${closed})${files === "" ? "" : ` with ${files}`}`;
  });
}

function problemText({ source, holders, description }: SourceFile): string {
  const where = holders.map((holder) => holder.name).join(" or ");
  return `${source}:${description.path} on ${where} (${description.problem})`;
}
