/** The findings of `logmr doctor`, which the console shows too. These types are its JSON output. */

export type Severity = "error" | "warning";

/** Every problem code, worst first. Codes are public: never rename one. */
export const SEVERITIES = {
  "node-down": "error",
  "node-cut-off": "error",
  "large-packets-dropped": "error",
  "duplicate-identity": "error",
  "node-unresponsive": "error",
  "node-not-joined": "error",
  "port-blocked": "error",
  "keeping-paused": "error",
  "keeper-stalled": "error",
  "upload-failing": "error",
  "keeping-failing": "error",
  "segment-damaged": "error",
  "logs-unreadable": "error",
  "receiver-failing": "error",
  "node-restricted": "warning",
  "duplicate-name": "warning",
  "node-restarting": "warning",
  "node-busy": "warning",
  "queries-refused": "warning",
  "node-outdated": "warning",
  "keeping-behind": "warning",
  "segment-missing": "warning",
  evicted: "warning",
  "disk-low": "warning",
  "notification-lost": "warning",
  "rule-behind": "warning",
  "rule-unknown": "warning",
  "clock-skew": "warning",
  "kubernetes-api": "warning",
  "certificate-expiring": "warning",
  "glob-unmatched": "warning",
} as const satisfies Readonly<Record<string, Severity>>;

export type ProblemCode = keyof typeof SEVERITIES;

export interface Problem {
  readonly code: ProblemCode;
  readonly severity: Severity;
  /** The names of the node and the source, or null if the problem is not about one. */
  readonly node: string | null;
  readonly source: string | null;
  /** The next three, joined. */
  readonly text: string;
  /** One short sentence. */
  readonly summary: string;
  /** The cause or the effect. */
  readonly detail: string;
  readonly remedy: string;
}

/** One kept source on one node. */
export interface Keeping {
  readonly node: string;
  readonly source: string;
  readonly state: "keeping" | "behind" | "paused";
  /** How long a line may have waited to be copied or uploaded. */
  readonly lagSeconds: number;
  readonly storedBytes: number;
  /** The time of the oldest kept line in ISO 8601, or null if there is none. */
  readonly oldest: string | null;
}

/** One value of `--keep`, on all nodes that have it. */
export interface Retention {
  /** Null for the rule of the whole source. */
  readonly glob: string | null;
  /** The shortest age limit. */
  readonly days: number;
  /** The growth on all nodes together. Null if it is not known yet, or if the user may not read all its logs. */
  readonly bytesPerDay: number | null;
  /** How many days fit on `node`, which is the one with the fewest. Both are null without growth or without a limit. */
  readonly daysThatFit: number | null;
  readonly node: string | null;
}

/** One kept source on all nodes that have responded. */
export interface KeptSource {
  readonly source: string;
  readonly nodes: number;
  readonly storedBytes: number;
  /** The longest lag of any node. */
  readonly lagSeconds: number;
  readonly retention: readonly Retention[];
  /** The workloads or logs with the most compressed text. Each node contributes its 20 largest. */
  readonly largest: readonly { readonly name: string; readonly storedBytes: number }[];
}

export interface Diagnosis {
  /** The number of members, and of those that have reported and have no problem. */
  readonly nodes: { readonly total: number; readonly healthy: number };
  /** Worst first. */
  readonly problems: readonly Problem[];
  readonly keeping: readonly Keeping[];
  readonly sources: readonly KeptSource[];
  /** The names of the sources that no responding node keeps. */
  readonly unkept: readonly string[];
}

export function problemOf(
  code: ProblemCode,
  { node = null, source = null }: Partial<Pick<Problem, "node" | "source">>,
  [summary, detail, remedy]: readonly [summary: string, detail: string, remedy: string],
): Problem {
  return {
    code,
    severity: SEVERITIES[code],
    node,
    source,
    text: `${summary} ${detail} ${remedy}`,
    summary,
    detail,
    remedy,
  };
}

const CODES: readonly string[] = Object.keys(SEVERITIES);

/** Problems with the same code keep their order. */
export const worstFirst = (problems: readonly Problem[]): readonly Problem[] =>
  problems.toSorted((left, right) => CODES.indexOf(left.code) - CODES.indexOf(right.code));
