/**
 * Decides what a cluster of mixed versions supports. A feature is on once every member that may return advertises it, so a
 * member that is down keeps it off until that member is upgraded or retired.
 */

import { remedyFor, type VersionedMember } from "./releases.js";
import { RELEASE_0_6, type Revisions, SETTLED_IN_JOBS } from "./revisions.js";

interface FeatureDefinition {
  /** The entry of a member record that advertises it. All features of a release since 0.5 share one. */
  readonly revision: string;
  /** What happens while it is off, as the start of a message. */
  readonly without: string;
}

const FEATURES = {
  checkedSamples: {
    revision: RELEASE_0_6,
    without: "logs are read as in version 0.5, which misses or misreads some values",
  },
  perElement: {
    revision: RELEASE_0_6,
    without: "until every node is upgraded, this query can skip elements of an array, or mix up their values",
  },
  untimedRowsFirst: {
    revision: RELEASE_0_6,
    without: "until every node is upgraded, list and string_agg put rows without a timestamp last",
  },
  escapedKeys: {
    revision: RELEASE_0_6,
    without: "until every node is upgraded, a key that some records write with escapes is NULL in those",
  },
} as const satisfies Record<string, FeatureDefinition>;

export type Feature = keyof typeof FEATURES;

/** The features that are off, each with a message that names the effect, the outdated members and the remedy. */
export type LackingFeatures = Readonly<Partial<Record<Feature, string>>>;

const ALL_FEATURES = Object.keys(FEATURES) as readonly Feature[];

/** The features that change how a query is planned. A job records each one that is on among its revisions. */
const JOB_FEATURES: readonly Feature[] = ["checkedSamples", "perElement", "untimedRowsFirst", "escapedKeys"];

/** Whether a member advertises a feature, or a job was planned with it. */
export const hasFeature = (holder: Pick<VersionedMember, "revisions"> | undefined, feature: Feature): boolean =>
  Boolean(holder?.revisions?.[FEATURES[feature].revision]);

const lacks = (member: VersionedMember, feature: Feature): boolean =>
  member.state !== "left" && !hasFeature(member, feature);

/** Returns those of `features` that a cluster with these members lacks. */
export function lackingFeatures(members: readonly VersionedMember[], features = ALL_FEATURES): LackingFeatures {
  return Object.fromEntries(
    features.flatMap((feature) => {
      const outdated = members.filter((member) => lacks(member, feature));
      return outdated.length === 0 ? [] : [[feature, `${FEATURES[feature].without}; ${remedyFor(outdated)}`]];
    }),
  );
}

/** The fields of a manifest that freeze its features. */
interface JobFeatures {
  readonly revisions?: Revisions;
  readonly lackingFeatures?: LackingFeatures;
}

/** Resolves the features of a new job. */
export function jobFeaturesOf(members: readonly VersionedMember[]): JobFeatures {
  const lacking = lackingFeatures(members, JOB_FEATURES);
  const supported = JOB_FEATURES.filter((feature) => lacking[feature] === undefined);
  return {
    revisions: {
      ...SETTLED_IN_JOBS,
      ...Object.fromEntries(supported.map((feature) => [FEATURES[feature].revision, 1])),
    },
    ...(supported.length < JOB_FEATURES.length && { lackingFeatures: lacking }),
  };
}

/** Returns the features that a job was planned without. An older planner does not record which members lack them. */
export const lackingInJob = (job: JobFeatures): LackingFeatures =>
  Object.fromEntries(
    JOB_FEATURES.filter((feature) => !hasFeature(job, feature)).map((feature) => [
      feature,
      job.lackingFeatures?.[feature] ??
        `${FEATURES[feature].without}; upgrade or retire the older nodes that "logmr members" lists`,
    ]),
  );
