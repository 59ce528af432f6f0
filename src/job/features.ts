/**
 * Decides what a cluster of mixed versions supports. A feature is on once every member that may return advertises it, so a
 * member that is down keeps it off until that member is upgraded or retired.
 */

import { remedyFor, type VersionedMember } from "./releases.js";
import { RELEASE_0_5, RELEASE_0_6, type Revisions, SETTLED_IN_JOBS } from "./revisions.js";

interface FeatureDefinition {
  /** The entry of a member record that advertises it. All features of a release since 0.5 share one. */
  readonly revision: string;
  /** What happens while it is off, as the start of a message. */
  readonly without: string;
}

const FEATURES = {
  health: { revision: RELEASE_0_5, without: "logmr doctor cannot check every node" },
  bundledLogs: { revision: RELEASE_0_5, without: "a search lists each kept log" },
  listedSelections: { revision: RELEASE_0_5, without: "a report or a join lists each of its files" },
  podFields: { revision: RELEASE_0_5, without: "a plan has a table of all pods" },
  runs: { revision: RELEASE_0_5, without: "each span of a shared file is placed by itself" },
  nameProbe: { revision: RELEASE_0_5, without: "an unknown column takes several scans" },
  sharedRuleScans: { revision: RELEASE_0_5, without: "each SQL rule has a scan of its own" },
  timeOrder: {
    revision: RELEASE_0_5,
    without: 'until every node is upgraded, first, last, list and string_agg order rows by "time" instead of _time',
  },
  typedValues: {
    revision: RELEASE_0_5,
    without:
      "until every node is upgraded, this query treats lists as JSON text, or a divided interval as microseconds",
  },
  mixedTypes: { revision: RELEASE_0_5, without: "a field is NULL where another format writes it with another type" },
  textReaders: {
    revision: RELEASE_0_5,
    without: "logs are read as in version 0.4, which misses or misreads some values",
  },
  clauseLabels: {
    revision: RELEASE_0_5,
    without: 'until every node is upgraded, "key: value" is a field only after a comma',
  },
  inferredLayouts: { revision: RELEASE_0_5, without: "logs with this layout are misread on nodes of version 0.4" },
  actorColumns: { revision: RELEASE_0_5, without: "_client and _user need version 0.5 on every node" },
  addressPorts: {
    revision: RELEASE_0_5,
    without: "until every node is upgraded, an address with a port has no network or country",
  },
  cloudfrontParquet: { revision: RELEASE_0_5, without: "logs of CloudFront have no level and no access log columns" },
  ruleLabelSilences: { revision: RELEASE_0_5, without: "version 0.4 ignores a silence that names a label of the rule" },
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
const JOB_FEATURES: readonly Feature[] = [
  "podFields",
  "nameProbe",
  "timeOrder",
  "typedValues",
  "mixedTypes",
  "textReaders",
  "clauseLabels",
  "actorColumns",
  "addressPorts",
  "checkedSamples",
  "perElement",
  "untimedRowsFirst",
  "escapedKeys",
];

/** Whether a member advertises a feature, or a job was planned with it. */
export const hasFeature = (holder: Pick<VersionedMember, "revisions"> | undefined, feature: Feature): boolean =>
  Boolean(holder?.revisions?.[FEATURES[feature].revision]);

const lacks = (member: VersionedMember, feature: Feature): boolean =>
  member.state !== "left" && FEATURES[feature].revision === RELEASE_0_6 && !hasFeature(member, feature);

/** Returns those of `features` that a cluster with these members lacks. */
export function lackingFeatures(members: readonly VersionedMember[], features = ALL_FEATURES): LackingFeatures {
  return Object.fromEntries(
    features.flatMap((feature) => {
      const outdated = members.filter((member) => lacks(member, feature));
      return outdated.length === 0 ? [] : [[feature, `${FEATURES[feature].without}; ${remedyFor(outdated)}`]];
    }),
  );
}

/** Whether a feature is on. If users can notice that it is off, use {@link lackingFeatures} and show the message. */
export const supports = (members: readonly VersionedMember[], feature: Feature): boolean =>
  !members.some((member) => lacks(member, feature));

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
