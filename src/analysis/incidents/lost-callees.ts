/**
 * Finds a callee that went down and has not come back. A proxy with retries, or an application with a fallback, hides that
 * from users, and logs it only now and then or as a warning.
 */

import { type Group, groupsOf } from "../../base/group-by.js";
import { nameList } from "../../base/name-list.js";
import { sqlString } from "../../base/sql-text.js";
import { MINUTE_MS } from "../../base/time-units.js";
import { fieldTerm } from "../../engine/front/search.js";
import { type LifeEvent, lifeEventsOf, lifeEventsSql } from "../calls/lifecycle.js";
import { Topology } from "../calls/topology.js";
import type { Failure } from "../chain/chain-model.js";
import { sum } from "../series/statistics.js";
import { indexAt } from "../series/timeline.js";
import type { Detector, Survey } from "./detector.js";
import { type Instance, instancesOf, silentInstance } from "./instances.js";
import { signalFromZero } from "./new-errors.js";
import { type Report, readReports, reportedWindow } from "./outage-reports.js";
import { CALLEE_FIELD, type Signal, type SignalGroup } from "./signals.js";

/** A health check reports only the changes of a server's state. */
const DOWN = /\bis DOWN, reason|\bWent sick/;
/** A restart takes less. */
const MIN_DOWN_MS = 20_000;
/** Proxies retry a server at least this often. */
const MAX_RETRY_MS = 2 * MINUTE_MS;
const MIN_ATTEMPTS = 3;
/** The negative logarithm of the chance that steady failures would all be this late. */
const MIN_EVIDENCE = 4.5;

export const lostCallees: Detector = async (survey, earlier) => {
  const { timeline, outageReports, services, measures } = survey;
  if (outageReports === undefined) return {};
  const { errors } = await earlier;
  const { reports, sinceMs } = await readReports(outageReports, survey);
  // An incident that lasts explains the calls that fail after it began. But only a proxy knows which instance is down.
  const isExplained = ({ timeMs, call }: Report): boolean =>
    !call?.isUpstream && errors.flat().some(({ rise }) => rise.isOngoing && rise.fromMs < timeMs + MAX_RETRY_MS);
  const streaks = groupsOf(reports, ({ service, callee }) => `${service}\n${callee}`)
    .flatMap((own) => lastStreak(own) ?? [])
    .filter(({ reports: [{ timeMs }] }) => timeMs > sinceMs + MIN_DOWN_MS && timeMs <= timeline.lastMs - MIN_DOWN_MS)
    .filter(({ reports: [first] }) => !isExplained(first));
  if (streaks.length === 0) return {};
  const sql = lifeEventsSql(services, timeline.startMs, reportedWindow(timeline), measures.where);
  const life = lifeEventsOf((await survey.ask(sql)).table, services);
  const context = { survey, life, sinceMs, topology: new Topology(services, life), instances: instancesOf(survey) };
  const all = streaks.filter((streak) => isLost(streak, context)).flatMap(({ reports }) => reports);
  const [first, ...later] = all.sort((left, right) => left.timeMs - right.timeMs);
  if (first === undefined) return {};
  const isAlike = ({ service, callee, call }: Report): boolean =>
    service === first.service && (callee === first.callee || call?.isUpstream === true);
  return { errors: withSignal(errors, signalOf([first, ...later.filter(isAlike)], survey)) };
};

/** The errors with which a callee went down belong to the same incident. If they last, they describe it better. */
function withSignal(groups: readonly SignalGroup[], signal: Signal): readonly SignalGroup[] {
  const near = groups.filter(([{ rise }]) => Math.abs(rise.fromMs - signal.rise.fromMs) <= MAX_RETRY_MS);
  const lasting = near.find((group) => group.some(({ rise, isStrong }) => isStrong && rise.isOngoing));
  if (lasting === undefined) return [...groups.filter((group) => !near.includes(group)), [signal]];
  const [first, ...others] = lasting;
  return groups.map((group) => (group === lasting ? [{ ...first, lost: signal.lost }, ...others] : group));
}

interface Streak {
  /** Those since the callee was last seen up. */
  readonly reports: Group<Report>;
  /** The number of earlier reports. */
  readonly before: number;
}

function lastStreak(all: readonly Report[]): Streak | undefined {
  const start = all.findLastIndex(({ timeMs }, at) => {
    const previous = all[at - 1];
    return previous === undefined || previous.isUp || timeMs - previous.lastMs > MAX_RETRY_MS;
  });
  const [first, ...others] = all.slice(start);
  return first === undefined || all.at(-1)?.isUp ? undefined : { reports: [first, ...others], before: start };
}

interface Context {
  readonly survey: Survey;
  readonly life: readonly LifeEvent[];
  readonly sinceMs: number;
  readonly topology: Topology;
  readonly instances: readonly Instance[];
}

function isLost({ reports, before }: Streak, { survey, life, sinceMs, topology, instances }: Context): boolean {
  const [{ service, call, timeMs: firstMs }] = reports;
  const [endMs, lastMs] = [survey.timeline.lastMs, Math.max(...reports.map((one) => one.lastMs))];
  const callee = call && topology.calleeOf(service, call);
  const starts = life.filter(
    (one) => one.kind === "start" && (callee ? topology.includes(callee, one) : call?.isUpstream),
  );
  if (starts.some(({ timeMs }) => timeMs >= Math.max(firstMs - 1000, lastMs - MIN_DOWN_MS / 4))) return false;
  if (reports.some(({ headline }) => DOWN.test(headline))) return true;
  const isRefused = reports.some((one) => one.call?.outcome === "unreachable");
  const hasAnnounced = isRefused && callee?.instance !== undefined && starts.length > 0;
  if (call?.isUpstream && silentInstance(instances, { firstMs, endMs, callee, hasAnnounced })) return true;
  const attempts = new Set(reports.flatMap((one) => [one.timeMs, one.lastMs].map((ms) => Math.floor(ms / 1000)))).size;
  // A caller that started late may never have reached the callee.
  const callerMs = Math.min(...instances.filter((one) => one.service === service).map((one) => one.firstMs), firstMs);
  const fromMs = callerMs <= sinceMs + MAX_RETRY_MS ? sinceMs : callerMs;
  return (
    isRefused &&
    attempts >= MIN_ATTEMPTS + before &&
    lastMs - firstMs >= MIN_DOWN_MS &&
    endMs - lastMs <= Math.max(MIN_DOWN_MS / 4, (2 * (lastMs - firstMs)) / (attempts - 1)) &&
    attempts * Math.log((endMs - fromMs) / (endMs - firstMs)) >= MIN_EVIDENCE
  );
}

function signalOf(reports: Group<Report>, { timeline }: Survey): Signal {
  const [first] = reports;
  const matches = new Array<number>(timeline.length).fill(0);
  for (const { timeMs, count } of reports) {
    const index = indexAt(timeline, timeMs);
    matches[index] = (matches[index] ?? 0) + count;
  }
  const [count, patterns] = [sum(matches), [...new Set(reports.map(({ pattern }) => pattern))]];
  const callees = nameList([...new Set(reports.map(({ callee }) => callee))]);
  const dimension = {
    field: CALLEE_FIELD,
    sql: `CASE WHEN _pattern IN (${patterns.map(sqlString).join(", ")}) THEN ${sqlString(callees)} END`,
    search: () => `(${patterns.map((pattern) => fieldTerm("_pattern", pattern)).join(" OR ")})`,
  };
  const errors = { firstMs: first.timeMs, lastMs: timeline.lastMs, count, value: { dimension, value: callees } };
  const lost: Failure = {
    ...first,
    count,
    addresses: [...new Set(reports.flatMap(({ addresses }) => addresses))],
    lastMs: Math.max(...reports.map(({ lastMs }) => lastMs)),
  };
  return { ...signalFromZero(errors, matches, timeline), lost };
}
