/**
 * Decides which releases share work: a node works only with its own release and the previous one. Older members stay in the
 * cluster, so that their logs count as missing, and their data directories open after an upgrade.
 */

import { nameList } from "../base/name-list.js";

/** The release that this build is, or will become. To raise it, see docs/internals/testing.md#starting-the-next-release. */
export const RELEASE = "0.9";
export const PREVIOUS_RELEASE = "0.8";

export const RELEASE_PREFIX = "release:";

/** The entry of a member record or a manifest that stands for all changes of a release. */
export const RELEASE_REVISION = RELEASE_PREFIX + RELEASE;
export const PREVIOUS_REVISION = RELEASE_PREFIX + PREVIOUS_RELEASE;

/**
 * The features of earlier releases, which are now always on. Every job still records them, because a node of the previous release
 * would otherwise refuse it, or compile it as its own predecessor does. Never remove a name.
 */
export const SETTLED_IN_JOBS = {
  "feature:embedded-fields": 1,
  "feature:nested-values": 1,
  "format:revised-readers": 1,
  "release:0.5": 1,
  "release:0.6": 1,
  "release:0.7": 1,
  "release:0.8": 1,
};

/** The revisions that every new job has. */
export const JOB_REVISIONS = { ...SETTLED_IN_JOBS, [RELEASE_REVISION]: 1 };

/** The rest of those features. A member record still lists them, because older nodes and clients test for each. */
export const SETTLED_IN_MEMBERS = {
  "feature:date-call": 1,
  "feature:health-updates": 1,
  "feature:scoped-silences": 1,
  "feature:sql-syntax": 1,
};

/** A member or a manifest. */
interface Versioned {
  readonly revisions?: Readonly<Record<string, number>> | undefined;
}

export interface VersionedMember extends Versioned {
  readonly name: string;
  readonly state: string;
}

/** Whether a member runs this release, or a job was planned with its features. */
export const isCurrent = ({ revisions }: Versioned): boolean => Boolean(revisions?.[RELEASE_REVISION]);

/** Whether a member is older than the previous release. */
export const isOutdated = ({ revisions }: Versioned): boolean => !revisions?.[PREVIOUS_REVISION];

/** Whether a node must refuse a job, because it no longer compiles the plans of the release that the job was made for. */
export const isOutdatedFor = (job: Versioned, node: Versioned): boolean =>
  isCurrent(node) && Object.keys(SETTLED_IN_JOBS).some((name) => !job.revisions?.[name]);

/** Returns the outdated members that may return. While there is one, nodes of the previous release plan every job for it. */
export const outdatedMembers = <Member extends VersionedMember>(members: readonly Member[]): readonly Member[] =>
  members.filter((member) => member.state !== "left" && isOutdated(member));

/** Follows the name of an outdated member in a message. */
export const TOO_OLD = `runs a version older than ${PREVIOUS_RELEASE}, which cannot share work with this one; upgrade it`;

/** Says how to get rid of older members, as the end of a message. */
export function remedyFor(older: readonly VersionedMember[]): string {
  const upgrade = `upgrade ${nameList(older.map(({ name }) => name))}`;
  const down = older.filter(({ state }) => state === "dead").map(({ name }) => name);
  if (down.length === 0) return upgrade;
  return down.length === 1
    ? `${upgrade}, or if ${down[0]} will not return, run "logmr members retire ${down[0]}"`
    : `${upgrade}, or if ${nameList(down)} will not return, run "logmr members retire NAME" for each`;
}

/** Returns the error of a job that {@link isOutdatedFor} this node. */
export function outdatedJobMessage(members: readonly VersionedMember[]): string {
  const outdated = outdatedMembers(members);
  const problem = `the job was planned for a version older than ${PREVIOUS_RELEASE}, which the newest nodes cannot run`;
  return `${problem}; ${outdated.length === 0 ? "" : `${remedyFor(outdated)}, and then `}resubmit with a new --id`;
}
