/** The facts that a soak records. Times are Unix milliseconds. */

import { createHash } from "node:crypto";
import { NODE_NAMES } from "../chaos/arena.js";

export const SOURCES = ["web", "app", "pods"] as const;
export type Source = (typeof SOURCES)[number];

export interface Line {
  readonly node: string;
  readonly source: Source;
  /** Unique within the node and source. */
  readonly n: number;
  /** As in `_file` before any rotation, such as `web:access.log`. */
  readonly file: string;
  /** The timestamp in the line. */
  readonly timeMs: number;
}

export type LineName = Pick<Line, "node" | "source" | "n">;

/** Its rotation loses no line. */
export const LOSSLESS_LOG = "app:compress.log";

/** The noisy namespace. `input` selects its logs. */
export const NOISE = {
  namespace: "noisy",
  input: "pods:noisy_*/**",
  nodes: NODE_NAMES.slice(0, 2),
  quotaBytes: 2 ** 20,
  randomBytesPerLine: 1_800,
} as const;

export const isNoise = ({ file }: Line): boolean => file.startsWith(`pods:${NOISE.namespace}_`);

/** The restricted node, which is retired after the rollback. */
export const RESTRICTED = { name: "edge", sources: ["app", "pods"], linesPerSecond: 10 } as const;

export const PASSWORD_PREFIX = "plantedXq7Zk";
/** Every error in a node's application and pod logs has its password. */
export const passwordOf = (node: string): string => `${PASSWORD_PREFIX}${node}`;

/** Every third error in the application and pod logs has this stack trace. */
export const EXCEPTION = {
  stack: "TypeError: no card\n    at charge (/srv/shop/pay.js:9:5)",
  signature: "TypeError in charge (pay.js)",
} as const;

/** A run fails unless each of these has happened, because a check that has seen nothing finds no violation. */
export const CHECKS = [
  "rows of the restricted node judged",
  "searches for a canary",
  "answers with masked passwords",
  "masked answers during the upgrade",
  "masked answers during the rollback",
  "counts of exceptions judged",
  "values of the metric judged",
  "answers judged while a port was blocked",
  "answers judged in a surge",
  "answers judged while a node was starved",
] as const;
export type Check = (typeof CHECKS)[number];

/** The full load lasts from the end of the upgrade to the start of the rollback. */
export type Stage = "upgrade" | "full load" | "rollback";

export const VIOLATION_KINDS = [
  "wrong answer",
  "doubled line",
  "unreported loss",
  "false gap",
  "missed alert",
  "false alert",
  "wrong diagnosis",
  "leaked canary",
  "crash",
] as const;

export interface Finding {
  /** The kinds that are not violations count toward availability, except `overload`, which `doctor` reports. */
  readonly kind:
    | (typeof VIOLATION_KINDS)[number]
    | "omitted healthy node"
    | "omitted healthy bucket"
    | "no answer"
    | "late answer"
    | "overload";
  readonly atMs: number;
  readonly text: string;
  /** Saved as JSON. */
  readonly evidence?: unknown;
}

export const isError = (n: number): boolean => n % 13 === 0;
export const hasException = (n: number): boolean => n % 39 === 0;

/** Returns 32 hexadecimal digits that occur in only this line. */
export const traceOf = ({ node, source, n }: LineName): string =>
  createHash("sha256").update(`${node} ${source} ${n}`).digest("hex").slice(0, 32);

/** Every line contains its URL. */
export const urlOf = (line: LineName): string => `/order/${line.n}/${traceOf(line)}`;

/** Returns undefined unless the record has exactly one URL, and that belongs to the record's node and source. */
export function nameOf(record: {
  readonly node: string | null;
  readonly file: string;
  readonly raw: string;
}): LineName | undefined {
  const [match, another] = record.raw.matchAll(/\/order\/(\d+)\/[0-9a-f]{32}/g);
  const source = SOURCES.find((name) => record.file.startsWith(`${name}:`));
  if (match === undefined || another !== undefined || source === undefined) return undefined;
  const name = { node: record.node ?? "", source, n: Number(match[1]) };
  return urlOf(name) === match[0] ? name : undefined;
}

export const clockText = (timeMs: number): string => new Date(timeMs).toISOString().slice(11, 23);
