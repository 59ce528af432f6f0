/** Files that a job cannot read: the refusal that names them, or the manifest's record of them if the result may be incomplete. */

import { watermarkText } from "../analysis/shortfall.js";
import type { NodeId } from "../base/ids.js";
import { nameList } from "../base/name-list.js";
import { shellWord } from "../base/shell-word.js";
import type { PlanRefusal } from "../cluster/job/job-events.js";
import type { Member } from "../cluster/member.js";
import { addressText, isFull } from "../cluster/member.js";
import { blockageRemedy, blockageText } from "../cluster/reachability/blocked-port.js";
import { versionText } from "../cluster/work-view.js";
import type { MissingFileSet, MissingInput } from "../job/manifest.js";
import { type Note, noteOf } from "../job/note.js";
import type { JobRequest } from "../job/request.js";
import type { PlanJob } from "../ports/planner.js";
import type { FoundFiles, SourceFile, UnreachableHolder } from "./finding/source-files.js";
import type { SourceGlob } from "./source-glob.js";

/** A FROM clause and its files. */
export interface FoundInput extends SourceGlob {
  readonly found: FoundFiles;
  /** Set if `found` omits unreachable holders that the query does not need. */
  readonly omitsHolders?: boolean;
}

export const isReadable = (file: SourceFile): boolean => file.description.problem === undefined;

export const hasReadableFiles = ({ files, lists }: FoundFiles): boolean => lists.length > 0 || files.some(isReadable);

/** An unreadable file with a note, such as a symlink out of the source, is excluded on purpose and is not missing. */
const isMissing = ({ description: { problem, note } }: SourceFile): boolean =>
  problem !== undefined && note === undefined;

/** Returns how many more holders the request expects than the cluster knows. */
const unknownHolders = ({ found, isJoined }: FoundInput, { expectHolders = 0 }: JobRequest): number =>
  isJoined === true ? 0 : Math.max(0, expectHolders - found.holders);

/** Returns undefined if nothing is missing. */
export function missingInputOf(inputs: readonly FoundInput[], request: JobRequest): MissingInput | undefined {
  const displaced = inputs.flatMap(({ found }) => found.displaced ?? []).length;
  const holders = inputs.reduce((sum, input) => sum + input.found.holders + unknownHolders(input, request), displaced);
  const parts = inputs.flatMap((input): readonly MissingFileSet[] => {
    const { source, glob, found } = input;
    return [
      ...found.unreachable.map((holder) => unreachablePart(source, glob, holder)),
      ...(found.displaced ?? []).map((holder) => ({ source, node: null, holder, paths: [glob], bytes: null })),
      ...found.files.filter(isMissing).map(({ node, description: { path } }) => {
        return { source, node, holder: null, paths: [path], bytes: null };
      }),
      ...Array.from({ length: unknownHolders(input, request) }, () => {
        return { source, node: null, holder: "unknown", paths: [glob], bytes: null };
      }),
    ];
  });
  const untried = inputs.flatMap(({ found }) => found.unreachable.filter(({ isUntried }) => isUntried));
  return parts.length === 0
    ? undefined
    : { holders, parts, ...(untried.length + displaced === parts.length && { isUntried: true }) };
}

/** Says why running holders are missing from an incomplete result, if upgrading would include them. */
export function versionNotes(inputs: readonly Pick<FoundInput, "found">[]): readonly Note[] {
  const holders = inputs.flatMap(({ found }) => found.unreachable).filter(({ why }) => why === "version");
  const names = new Set(
    holders.flatMap(({ members }) => members.map((member) => `${member.name} (${versionText(member)})`)),
  );
  const text = `${nameList([...names])} cannot take part in this query; run the same version of logmr on all nodes`;
  return names.size === 0 ? [] : [noteOf("node-skipped", text)];
}

/** Adds the inputs that name one file, of those that match none. A glob may match nothing. */
export function withUnmatchedNames(
  missing: MissingInput | undefined,
  inputs: readonly FoundInput[],
  unmatched: readonly FoundInput[],
): MissingInput | undefined {
  const parts = unmatched
    .filter(({ glob }) => !/[*?[{]/.test(glob))
    .map(({ source, glob }): MissingFileSet => ({ source, node: null, holder: null, paths: [glob], bytes: null }));
  if (parts.length === 0) return missing;
  const holders = missing?.holders ?? inputs.reduce((sum, { found }) => sum + found.holders, 0);
  return { holders, parts: [...(missing?.parts ?? []), ...parts] };
}

/** A firewall may block hundreds of holders. */
const MAX_UNREACHED_NOTES = 5;

/** Says why holders that have not stopped are missing from an incomplete result. */
export function unreachedNotes({ source, found }: FoundInput): readonly Note[] {
  const notes = found.unreachable.flatMap(({ members, isUntried, blockage }) => {
    const { name, grpc, restricted } = members.find((member) => member.grpc === blockage?.address) ?? members[0] ?? {};
    const lack = restricted ? "has not reached the gRPC port of any full node" : `no member has reached ${grpc}`;
    const problem = isUntried ? `is new, and ${lack} yet` : blockage && blockageText(blockage);
    const remedy = blockage === undefined ? "" : `; ${blockageRemedy(blockage)}`;
    return problem ? noteOf("node-skipped", `${name} ${problem}: its "${source}" logs were skipped${remedy}`) : [];
  });
  if (notes.length <= MAX_UNREACHED_NOTES) return notes;
  const shown = notes.slice(0, MAX_UNREACHED_NOTES - 1);
  const rest = `${notes.length - shown.length} more nodes are unreachable: their "${source}" logs were skipped; run logmr doctor`;
  return [...shown, noteOf("node-skipped", rest)];
}

/** A holder that is displaced or has never been reached blocks no query that has other files. */
function withoutUntried(input: FoundInput): FoundInput {
  const { found } = input;
  const unreachable = found.unreachable.filter(({ isUntried }) => !isUntried);
  const holders = found.holders - found.unreachable.length + unreachable.length;
  return hasReadableFiles(found) || unreachable.length > 0 || found.unreachable.length === 0
    ? { ...input, found: { ...found, unreachable, holders, displaced: [] } }
    : input;
}

function unreachablePart(source: string, glob: string, holder: UnreachableHolder): MissingFileSet {
  const { node, remembered: cached = [], mayHaveMore, cause } = holder;
  const part = { source, node, holder: holder.members.map(({ name }) => name).join(" or "), ...(cause && { cause }) };
  if (cached.length === 0 || mayHaveMore) return { ...part, paths: [glob], bytes: null };
  const bytes = cached.reduce((sum, file) => sum + file.bytes, 0);
  return { ...part, paths: cached.map((file) => file.path).sort(), bytes };
}

/** Returns undefined if nothing is missing, or if the result may be incomplete and some files are readable. */
export function missingFilesRefusal(given: FoundInput, job: PlanJob): PlanRefusal | undefined {
  const input = withoutUntried(given);
  const { found } = input;
  const { request, waitsForMissing } = job;
  const missing = missingInputOf([input], request);
  const allowIncomplete = request.allowIncomplete && waitsForMissing !== true;
  if (missing === undefined || (allowIncomplete && hasReadableFiles(found))) return undefined;
  const unknown = unknownHolders(input, request);
  const message = missingMessage(input, unknown, allowIncomplete);
  const canWait = found.files.every(isReadable) && found.unreachable.every(({ why }) => why === "silent");
  // The job needs one member of each group. An empty group stands for a member that this node does not know.
  const absent: readonly (readonly NodeId[])[] = [
    ...found.unreachable.map(({ members }) => members.map(({ id }) => id)),
    ...Array.from({ length: missing.parts.length - found.unreachable.length }, () => []),
  ];
  return { code: "holders-missing", message, ...(canWait && { absent }) };
}

/** A late holder that answers no probe either may be frozen. */
const isBusy = ({ cause, blockage, members }: UnreachableHolder): boolean =>
  cause === "late" && blockage === undefined && members.every(({ state }) => state === "alive");

/** Says what is missing and what to do about it. `unknown` is the number of expected holders that the cluster lacks. */
function missingMessage({ source, found }: FoundInput, unknown: number, allowIncomplete: boolean): string {
  const holdersThatAre = (why: UnreachableHolder["why"]): readonly string[] =>
    found.unreachable
      .filter((holder) => holder.why === why && !holder.blockage && !isBusy(holder))
      .flatMap((holder) => describeHolder(source, holder));
  const silent = holdersThatAre("silent");
  const [otherVersion, withoutCode] = [holdersThatAre("version"), holdersThatAre("no-code")];
  const unreadable = noteOnUnreadable(found.files);
  const absent = found.unreachable.flatMap((holder) =>
    holder.why === "silent" && !holder.blockage && !isBusy(holder) ? holder.members : [],
  );
  const busy = found.unreachable.filter(isBusy).flatMap(({ members }) => members.map(({ name }) => name));
  const blocked = found.unreachable.flatMap(({ members, blockage }) =>
    blockage ? members.filter(({ grpc }) => grpc === blockage.address).map(({ name }) => ({ name, blockage })) : [],
  );
  const [firstBlocked] = blocked;
  const unavailable = (holders: readonly string[], singular: string, plural: string): string =>
    holders.length === 1
      ? `${holders[0]} ${singular}, so its "${source}" logs are unavailable`
      : `${nameList(holders)} ${plural}, so their "${source}" logs are unavailable`;
  const problems = [
    silent.length > 0 && unavailable(silent, "is not responding", "are not responding"),
    busy.length > 0 && unavailable(busy, "is running but too busy to answer", "are running but too busy to answer"),
    otherVersion.length > 0 &&
      unavailable(otherVersion, "runs another version of logmr", "run other versions of logmr"),
    withoutCode.length > 0 && unavailable(withoutCode, "does not support user code", "do not support user code"),
    firstBlocked !== undefined &&
      unavailable(
        blocked.map(({ name }) => name),
        blockageText(firstBlocked.blockage),
        "are running, but their gRPC ports are unreachable",
      ),
    ...unreadable,
    unknown > 0 && `expected ${found.holders + unknown} holders of "${source}", but found ${found.holders}`,
  ].filter((problem) => problem !== false);
  const remedies = [
    busy.length > 0 && "try again in a few seconds",
    firstBlocked !== undefined &&
      blockageRemedy({ ...firstBlocked.blockage, address: nameList(blocked.map(({ blockage }) => blockage.address)) }),
    withoutCode.length > 0 &&
      (found.unreachable.every(({ members }) => members.every(isFull))
        ? "start every node with --allow-code"
        : "use SQL, since restricted nodes never run user code"),
    otherVersion.length > 0 && "run the same version of logmr on all nodes",
    (absent.length > 0 || unknown > 0) &&
      (silent.length === 1 && problems.length === 1 ? "start it" : "start the missing nodes"),
    unreadable.length > 0 && remedyForUnreadable(found.files),
    found.unreachable.some(({ watermarkMs = 0 }) => watermarkMs > 0) &&
      "pass --until with the time up to which the logs are kept",
    !allowIncomplete && "pass --allow-incomplete",
    absent.length > 0 && `run: ${retireCommandFor(absent)}`,
  ].filter((remedy) => remedy !== false);
  const advice = new Intl.ListFormat("en-US", { type: "disjunction" }).format(remedies);
  return `${problems.join("; ")}. ${advice.charAt(0).toUpperCase()}${advice.slice(1)}`;
}

/** A longer command might not fit in an error message, whose size is limited. */
const MAX_NAMES_TO_RETIRE = 10;

function retireCommandFor(members: readonly Member[]): string {
  const names = [...new Set(members.map(({ name }) => shellWord(name)))];
  return `logmr members retire ${names.length > MAX_NAMES_TO_RETIRE ? "--dead" : names.join(" ")}`;
}

function describeHolder(source: string, holder: UnreachableHolder): readonly string[] {
  const { members, remembered = [], why } = holder;
  const files = nameList(remembered.map((file) => `${source}:${file.path}`));
  return members.map((member) => {
    const { name, blocked = [] } = member;
    const grpc = addressText(member);
    if (why === "no-code") return `${name} (${grpc})`;
    const version = why === "version" ? `, ${versionText(member)}` : "";
    const ports = blocked.map((port) => `, its ${port.port} port is blocked: ${port.why}`).join("");
    const kept = holder.watermarkMs ? `, kept up to ${watermarkText(holder.watermarkMs)}` : "";
    return `${name} (${grpc}${version}${ports}${kept}${files === "" ? "" : `, last seen with ${files}`})`;
  });
}

function remedyForUnreadable(files: readonly SourceFile[]): string {
  if (files.some(isRemote)) return "check that the source's server is running and that the nodes can access it";
  const areKept = files.every(
    ({ description: { problem, isKept, keptNode } }) => problem === undefined || isKept || keptNode !== undefined,
  );
  return areKept ? "check the storage of the kept logs" : "make the files readable by the nodes";
}

const isRemote = ({ source, holders }: SourceFile): boolean =>
  holders.some(({ sources }) => sources.some((offer) => offer.name === source && offer.isRemote));

/** Returns a note that names the files that a query would fail on, if there are any. */
export function noteOnUnreadable(files: readonly SourceFile[]): readonly string[] {
  const unreadable = files.filter(isMissing).map(describeUnreadable);
  return unreadable.length === 0 ? [] : [`cannot read ${nameList(unreadable)}`];
}

/** The problem of an object names its server. Dead holders have not tried to read the file. */
function describeUnreadable(file: SourceFile): string {
  const { source, holders, description } = file;
  const names = holders.filter(({ state }) => state !== "dead").map(({ name }) => name);
  return `${source}:${description.path}${isRemote(file) ? "" : ` on ${names.join(" or ")}`} (${description.problem})`;
}
