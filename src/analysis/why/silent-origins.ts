/** Adds the machines and logs that fell silent to the result. */

import { fieldTerm } from "../../engine/front/search.js";
import { findSilence, type SilentOrigin } from "../anomaly/silence.js";
import { MINUTE_MS } from "../time-units.js";
import { LOOK_BACK_MS, type Subject } from "./compare-window.js";
import { machineOf } from "./dimensions.js";
import { firstRecordsOf, firstRecordsSql } from "./patterns.js";
import { isoOf, type Timeline } from "./timeline.js";
import type { Silence, WhyResult } from "./why-model.js";

/** A machine that fell silent within this time of a rise is a finding about that rise. */
const RELATED_MS = 10 * MINUTE_MS;

export async function silentOrigins(
  { run, files }: Subject,
  timeline: Timeline,
  host: string | undefined,
): Promise<readonly Silence[]> {
  const scope = { firstMs: timeline.startMs, lastMs: timeline.lastMs, hasNodes: true, host };
  const machine = machineOf(files);
  const nameOf = ({ field, value }: SilentOrigin): Pick<Silence, "field" | "value"> => {
    const isMachine = field === "directory" || (field === "file" && machine?.isFile === true);
    const node = isMachine ? machine?.nameOf(field === "file" ? value : `${value}/`) : undefined;
    return node ? { field: "node", value: node } : { field, value };
  };
  const found = (await findSilence(run, scope, timeline.origins)).map((origin) => {
    return { ...nameOf(origin), since: isoOf(origin.lastMs), usualShare: origin.share };
  });
  return found.filter(({ value }, index) => found.findIndex((other) => other.value === value) === index);
}

/** Without a rise that continues, a silent machine is the incident, unless the request was about particular records. */
export async function explainSilence(
  subject: Subject,
  timeline: Timeline,
  result: WhyResult,
  mayLead: boolean,
): Promise<WhyResult> {
  const machines = result.silent.filter(({ field }) => field !== "file" && field !== "directory");
  const findingsOf = (silences: readonly Silence[]): WhyResult["findings"] =>
    silences.map(({ field, value, usualShare }) => {
      const search = field === "node" ? machineOf(subject.files)?.search(value) : undefined;
      const shares = { share: 0, baselineShare: usualShare, matches: 0 };
      return {
        field,
        value,
        ...shares,
        baseline: "before",
        firstSeen: null,
        search: search ?? fieldTerm(field, value),
      };
    });
  const { onset, end, summary } = result;
  const related = machines.filter(
    ({ since }) => onset !== null && Math.abs(Date.parse(since) - Date.parse(onset)) <= RELATED_MS,
  );
  if (related.length > 0) return { ...result, findings: [...findingsOf(related), ...result.findings] };
  const first = machines.find(({ since }) => onset === null || (end !== null && end <= since));
  if (first === undefined || !mayLead) return result;
  const [sinceMs, machine] = [Date.parse(first.since), machineOf(subject.files)];
  const startMs = Math.max(timeline.startMs, sinceMs - LOOK_BACK_MS);
  const { table } = await subject.run({
    sql: firstRecordsSql("false", machine?.sql ?? "NULL", sinceMs),
    sinceMs: startMs,
  });
  return {
    ...{
      ...result,
      onset: first.since,
      end: null,
      cause: null,
      window: null,
      findings: findingsOf(machines),
      patterns: [],
      notDifferent: [],
    },
    justBefore: firstRecordsOf(table, sinceMs, startMs, first.field === "node" ? first.value : undefined),
    summary: [...summary.slice(-result.silent.length), ...summary.slice(0, 1)],
  };
}
