/** Records every written line and every outage, and judges answers against them. It uses none of the product's logic. */

import type { LogGap } from "../../../src/job/gaps.js";
import { LineIndex } from "./line-index.js";
import { clockText, type Finding, isNoise, type Line, type Source } from "./model.js";

/** A node counts as healthy once it has been running again for this long. */
export const RECOVERY_MS = 10_000;
/** A job may wait for a node throughout the longest fault. */
export const MAX_REQUEST_MS = 120_000;
/** A line can be lost only this close to a rotation or an outage: a keeper commits and uploads well within this time. */
const AT_RISK_MS = { rotation: 5_000, outage: 30_000 };
/** How far back a query may start, as a multiple of the retention. */
export const QUERY_REACH = 1.1;
const EVIDENCE_ITEMS = 50;

/** The lines that a query selects. */
export interface Selection {
  readonly source: Source;
  readonly sinceMs: number;
  /** Exclusive. */
  readonly untilMs: number;
  readonly matches: (line: Line) => boolean;
  /** Lines from this time on may have been written after the query began. */
  readonly settledMs: number;
  /** The width of the time buckets in which lines are counted. Without it, each row is one line. */
  readonly stepMs?: number;
}

export interface Row {
  readonly node: string;
  /** The line's number, or the start of the time bucket. */
  readonly key: number;
  readonly count: number;
  /** The sum of the lines' numbers. */
  readonly sum?: number;
  readonly file?: string;
}

export interface Answer {
  readonly rows: readonly Row[];
  /** The nodes that the answer names as missing. It still claims to have their lines before `keptUntilMs`. */
  readonly absent: readonly { readonly node: string; readonly keptUntilMs: number }[];
  readonly gaps: readonly LogGap[];
  /** The times for which it reports early evictions. They excuse only the noise. */
  readonly evicted?: readonly Period[];
  /** The nodes whose lines up to a time it names as missing, because the bucket is unreachable. */
  readonly inBucket?: readonly { readonly node: string; readonly untilMs: number }[];
  /** Set if a limit has cut off lines up to this time. */
  readonly cutOffMs?: number;
}

export interface Period {
  readonly fromMs: number;
  toMs: number;
}

export const overlaps = (left: Period, right: Period): boolean =>
  left.fromMs <= right.toMs && right.fromMs <= left.toMs;

/** `target` is a node's name, or `bucket`. */
export type Outage = Period & { readonly target: string };

interface Group {
  readonly lines: Line[];
  readonly rows: Row[];
}

export class Ledger {
  readonly outages: Outage[] = [];
  /** The runs of logrotate, each with the replacement of pods that follows it. */
  readonly rotations: Period[] = [];
  readonly #retentionMs: number;
  readonly #lines: Readonly<Record<Source, LineIndex>>;

  constructor(retentionMs: number) {
    this.#retentionMs = retentionMs;
    // A query may be judged long after it began, and a dashboard rounds its start down.
    const keptMs = QUERY_REACH * retentionMs + 2 * MAX_REQUEST_MS;
    this.#lines = { web: new LineIndex(keptMs), app: new LineIndex(keptMs), pods: new LineIndex(keptMs) };
  }

  add(line: Line): void {
    this.#lines[line.source].add(line);
  }

  linesOf({ source, sinceMs, untilMs, matches }: Selection): readonly Line[] {
    return this.#lines[source].between(sinceMs, untilMs).filter(matches);
  }

  /** The caller sets `toMs` when the outage ends. */
  beginOutage(target: string, fromMs: number): Period {
    const outage = { target, fromMs, toMs: Number.POSITIVE_INFINITY };
    this.outages.push(outage);
    return outage;
  }

  wasDown(target: string, { fromMs, toMs }: Period, graceMs = 0): boolean {
    return this.outages.some(
      (outage) => outage.target === target && overlaps(outage, { fromMs: fromMs - graceMs, toMs }),
    );
  }

  /** Returns at most one finding of each kind. `period` lasts from the request to its answer. */
  judge(selection: Selection, answer: Answer, period: Period): readonly Finding[] {
    const optionalUntilMs = Math.max(period.toMs - this.#retentionMs, answer.cutOffMs ?? 0);
    const { gaps } = answer;
    const isRequired = (line: Line): boolean =>
      line.timeMs > optionalUntilMs &&
      line.timeMs < selection.settledMs &&
      !isReportedMissing(line, answer) &&
      !(isInGap(line, gaps) && this.#wasAtRisk(line));
    const faulty = new Map<Finding["kind"], Group[]>();
    for (const group of this.#groupsOf(selection, answer)) {
      const kind = faultOf(group, isRequired);
      if (kind === undefined) continue;
      if (!faulty.has(kind)) faulty.set(kind, []);
      faulty.get(kind)?.push(group);
    }
    const findings = [...faulty].map(([kind, groups]): Finding => {
      const evidence = groups.slice(0, EVIDENCE_ITEMS);
      return {
        kind,
        atMs: period.fromMs,
        text: `${groups.length} rows, first ${groups.slice(0, 1).map(groupText)}`,
        evidence,
      };
    });
    const overlong = gaps.filter((gap) => this.#unexplainedMs(gap) > this.#retentionMs + AT_RISK_MS.outage);
    if (overlong.length > 0)
      findings.push({ kind: "false gap", atMs: period.fromMs, text: JSON.stringify(overlong[0]) });
    const healthy = answer.absent.map(({ node }) => node).filter((node) => !this.wasDown(node, period, RECOVERY_MS));
    if (healthy.length > 0)
      findings.push({ kind: "omitted healthy node", atMs: period.fromMs, text: healthy.join(", ") });
    if (answer.inBucket?.length && !this.wasDown("bucket", period, RECOVERY_MS))
      findings.push({ kind: "omitted healthy bucket", atMs: period.fromMs, text: JSON.stringify(answer.inBucket) });
    return findings;
  }

  /** A gap excuses the loss of a line only if something in the soak can have destroyed it. */
  #wasAtRisk({ node, timeMs }: Line): boolean {
    const isNear = ({ fromMs, toMs }: Period, marginMs: number): boolean =>
      fromMs - marginMs <= timeMs && timeMs <= toMs + marginMs;
    return (
      this.rotations.some((rotation) => isNear(rotation, AT_RISK_MS.rotation)) ||
      this.outages.some((outage) => outage.target === node && isNear(outage, AT_RISK_MS.outage))
    );
  }

  /** Returns how much of a gap is outside the outages of its node. The lines of an unread file may be as old as the retention. */
  #unexplainedMs({ node, fromMs, toMs }: LogGap): number {
    const overlapOf = (outage: Period): number =>
      Math.max(0, Math.min(toMs, outage.toMs) - Math.max(fromMs, outage.fromMs));
    const outages = this.outages.filter(({ target }) => target === node);
    return outages.reduce((restMs, outage) => restMs - overlapOf(outage), toMs - fromMs);
  }

  #groupsOf(selection: Selection, { rows }: Answer): Iterable<Group> {
    const { stepMs } = selection;
    const groupsByNode = new Map<string, Map<number, Group>>();
    const groupOf = (node: string, key: number): Group => {
      const groups = groupsByNode.get(node) ?? new Map<number, Group>();
      const group = groups.get(key) ?? { lines: [], rows: [] };
      groupsByNode.set(node, groups.set(key, group));
      return group;
    };
    for (const line of this.linesOf(selection))
      groupOf(line.node, stepMs === undefined ? line.n : line.timeMs - (line.timeMs % stepMs)).lines.push(line);
    for (const row of rows) groupOf(row.node, row.key).rows.push(row);
    return [...groupsByNode.values()].flatMap((groups) => [...groups.values()]);
  }
}

const countOf = (rows: readonly Row[]): number => rows.reduce((sum, { count }) => sum + count, 0);

function faultOf({ lines, rows }: Group, isRequired: (line: Line) => boolean): Finding["kind"] | undefined {
  const count = countOf(rows);
  if (count > lines.length) return lines.length === 0 ? "wrong answer" : "doubled line";
  if (count < lines.length) return count < lines.filter(isRequired).length ? "unreported loss" : undefined;
  const sum = lines.reduce((total, { n }) => total + n, 0);
  return rows.length > 1 || (rows[0]?.sum ?? sum) !== sum ? "wrong answer" : undefined;
}

/** nginx rounds its timestamps down to a second. */
const latestMsOf = ({ source, timeMs }: Line): number => (source === "web" ? timeMs + 999 : timeMs);

function isReportedMissing(line: Line, { absent, evicted = [], inBucket = [] }: Answer): boolean {
  const { node, timeMs } = line;
  return (
    absent.some((one) => one.node === node && latestMsOf(line) >= one.keptUntilMs) ||
    inBucket.some((one) => one.node === node && timeMs <= one.untilMs) ||
    (isNoise(line) && evicted.some(({ fromMs, toMs }) => fromMs <= timeMs && timeMs <= toMs))
  );
}

const isInGap = (line: Line, gaps: readonly LogGap[]): boolean =>
  gaps.some(
    ({ node, file = line.file, fromMs, toMs }) =>
      node === line.node && fromMs <= latestMsOf(line) && line.timeMs <= toMs && file.startsWith(line.file),
  );

function groupText({ lines, rows }: Group): string {
  const [line] = lines;
  if (line === undefined) return JSON.stringify(rows[0]);
  return `${line.file} on ${line.node} at ${clockText(line.timeMs)}: ${countOf(rows)} instead of ${lines.length}`;
}
