/** Detects the machines and logs that are silent, and those that were. */

import { groupsOf } from "../../base/group-by.js";
import { unrotatedPath } from "../../base/rotated-names.js";
import { sqlTime } from "../../base/sql-text.js";
import { MINUTE_MS } from "../../base/time-units.js";
import { fieldTerm, visibleTerm } from "../../engine/front/search.js";
import { type LogGap, missingMs } from "../../job/gaps.js";
import { HANDOVER_MS, MIN_SILENCE_MS, type SilentOrigin, silenceCheck } from "../anomaly/silence.js";
import { whereClause } from "../series/buckets.js";
import { machineOf, valueSql } from "../series/dimensions.js";
import { windowSql } from "../series/time-windows.js";
import { bucketSql, endOf } from "../series/timeline.js";
import { countSeries, type Detector, type Outage, type Survey } from "./detector.js";
import { recursDaily } from "./gaps.js";

export const silences: Detector = async (survey) => {
  const { ask, measures, timeline, files } = survey;
  const machine = machineOf(files);
  const span = { firstMs: timeline.startMs, lastMs: timeline.lastMs };
  const scope = { ...measures, ...span, table: "records()", machineOf: machine?.nameOf } as const;
  const check = silenceCheck(timeline.origins, scope);
  const all = (check?.silentIn((await ask(check.sql)).table) ?? []).map((origin): Outage => {
    const node = origin.field === "node" ? origin.value : origin.machine;
    const container =
      origin.field === "file" ? files.find(({ path }) => path === origin.lastFile.file)?.container : undefined;
    const { field, value } =
      node === undefined ? { ...origin, ...(container && { value: container.name }) } : { field: "node", value: node };
    const period = { fromMs: origin.lastMs, untilMs: endOf(timeline), isOngoing: true };
    const search = (node && machine?.search(node)) ?? searchOf(origin);
    return { ...origin, ...period, field, value, origin, search, isMachine: field === "node" || field === "host" };
  });
  const distinct = groupsOf(all, ({ value }) => value);
  return { outages: (await Promise.all(distinct.map(([first]) => unexplained(first, survey)))).flat() };
};

export const pauses: Detector = async (survey, earlier) => {
  const checked = survey.gaps.map(async (gap) => {
    const [{ dimension, value, usualPerMinute: typical }, condition] = [gap, valueSql(gap)];
    const histogram = { ...survey.timeline, matches: await countSeries(survey, [condition]) };
    if (recursDaily(gap, histogram.matches, histogram)) return [];
    const machine = { field: dimension.field, isMachine: true, search: dimension.search(value), condition };
    const expected = { low: typical, typical, high: typical };
    return await unexplained({ ...gap, ...machine, isOngoing: false, expected, histogram }, survey);
  });
  const past = (await Promise.all(checked)).flat().sort((left, right) => right.fromMs - left.fromMs);
  return { outages: [...(await earlier).outages, ...past] };
};

/** Drops an outage if its lines are only missing, or if the host was renamed: an idle name took over at the same rate. */
async function unexplained(outage: Outage, { ask, measures: { host, where }, timeline }: Survey) {
  const { field, fromMs, expected } = outage;
  const around = { fromMs: fromMs - HANDOVER_MS, untilMs: Math.min(outage.untilMs, fromMs + HANDOVER_MS) };
  const sql = `SELECT ${host} FROM records() ${whereClause(where, windowSql(around))} GROUP BY 1 HAVING min(_time) >= ${sqlTime(fromMs)}
    AND count(DISTINCT ${bucketSql(MINUTE_MS)}) > 1 AND 2 * count(*) >= ${(expected.typical * (around.untilMs - fromMs)) / MINUTE_MS} LIMIT 1`;
  const isRenamed = field === "host" && (await ask(sql, around)).table.rows.length > 0;
  return isRenamed ? [] : (withoutGaps(outage, timeline.gaps ?? []) ?? []);
}

/** Whether the gap may have had records of the machine or the log that is silent. */
function concerns({ node, file }: LogGap, outage: Outage): boolean {
  const last = outage.origin?.lastFile;
  if (outage.field === "node") return node === outage.value;
  if (last === undefined) return true;
  if (last.node !== null && node !== last.node) return false;
  return file === undefined || outage.field !== "file" || unrotatedPath(file) === unrotatedPath(last.file);
}

/** Returns the part of an outage that gaps do not explain, if there is one. */
function withoutGaps(outage: Outage, all: readonly LogGap[]): Outage | undefined {
  const gaps = all.filter((gap) => concerns(gap, outage));
  const { fromMs, untilMs, isOngoing } = outage;
  const missing = missingMs(gaps, fromMs, untilMs);
  if (missing < MINUTE_MS) return outage;
  if (!isOngoing && 2 * missing >= untilMs - fromMs) return undefined;
  // The machine may have logged until the end of the last gap.
  const endMs = Math.max(fromMs, ...gaps.filter((gap) => gap.fromMs < untilMs).map(({ toMs }) => toMs));
  if (!isOngoing) return outage;
  return untilMs - endMs > MIN_SILENCE_MS + MINUTE_MS ? { ...outage, fromMs: endMs } : undefined;
}

/** A directory or a file is represented by the file with its last record. */
function searchOf({ field, value, lastFile: part }: SilentOrigin): string {
  if (field === "host") return visibleTerm(value);
  return [fieldTerm("_file", part.file), ...(part.node === null ? [] : [fieldTerm("_node", part.node)])].join(" ");
}
