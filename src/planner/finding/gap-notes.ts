/** The notes on gaps and on early evictions. Both accumulate, so each has one note per source. */

import { watermarkText } from "../../analysis/shortfall.js";
import { nameList } from "../../base/name-list.js";
import { type GapSummary, isEviction, limitSummaries, type SourceGaps } from "../../job/gap-summaries.js";
import { type LogGap, latestGaps } from "../../job/gaps.js";
import { type Note, noteOf } from "../../job/note.js";
import { scopeName } from "../../job/pods.js";

/** Limits what the gaps add to a manifest. */
const MAX_ITEMS = 1_000;

/** By the kind of gap. */
const CAUSES: ReadonlyMap<string, string> = new Map([
  ["truncated", "a file was truncated"],
  ["removed", "a file was removed"],
  ["unreadable", "a file could not be decoded"],
  ["vacuumed", "the journal was vacuumed"],
  ["rotated", "the kubelet rotated them away"],
  ["downtime", "files changed while the node was stopped or stalled"],
  ["paused", "keeping was paused (see logmr doctor)"],
  ["segment-missing", "a segment is missing"],
]);

export interface NodeGaps extends GapSummary {
  /** The name of the node that had the logs, which is not that of its stand-in. */
  readonly node: string;
}

export function sourceGapsOf(source: string, gaps: readonly NodeGaps[]): SourceGaps {
  const summaries = gaps.map(({ node, latest, ...rest }) => ({
    ...rest,
    nodes: [node],
    latest: latest.map((gap) => ({ ...gap, node })),
  }));
  return { source, summaries: limitSummaries(summaries, MAX_ITEMS) };
}

export const endOf = ({ latest, fromMs }: GapSummary): number => latest.at(-1)?.toMs ?? fromMs;

/** Returns what both notes say about some summaries. */
function factsOf(source: string, summaries: readonly GapSummary[]) {
  const listed: readonly LogGap[] = latestGaps(summaries.flatMap(({ latest }) => latest)).map(
    ({ path, fromMs, toMs, node = "" }) => ({
      fromMs,
      toMs,
      node,
      ...(path !== undefined && { file: `${source}:${path}` }),
    }),
  );
  const nodes = [...listed.toReversed().map(({ node }) => node), ...summaries.flatMap(({ nodes = [] }) => nodes)];
  const newestFirst = summaries.toSorted((left, right) => endOf(right) - endOf(left));
  const workloads = [...new Set(newestFirst.flatMap(({ pods }) => (pods ? scopeName(pods) : [])))];
  const others = summaries.some(({ pods }) => pods === undefined) ? ", among others" : "";
  return {
    listed,
    nodes: nameList([...new Set(nodes)]),
    since: watermarkText(Math.min(...summaries.map(({ fromMs }) => fromMs))),
    until: watermarkText(Math.max(...summaries.map(endOf)) + 999),
    affected: workloads.length === 0 ? "" : ` This affects ${nameList(workloads)}${others}.`,
  };
}

function noteOnGaps(source: string, summaries: readonly GapSummary[]): Note {
  const { listed, nodes, since, until, affected } = factsOf(source, summaries);
  const { file, node, fromMs = 0 } = listed.at(-1) ?? {};
  const count = summaries.reduce((sum, one) => sum + one.count, 0);
  const kinds = new Set(summaries.flatMap((one) => one.kinds));
  const causes = [...kinds].map((kind) => CAUSES.get(kind) ?? kind).sort();
  const place = `"${file ?? source}" on ${node} from ${watermarkText(fromMs)} to ${until}`;
  const text =
    count === 1
      ? `Lines of ${place} may be missing: ${causes[0]}.${file === undefined ? affected : ""}`
      : `Lines of "${source}" on ${nodes} may be missing in ${count} gaps since ${since}: ${causes.join("; ")}. The latest gap is in ${place}.${affected}`;
  return { ...noteOf("gaps", text, [], { source, count: String(count) }), gaps: listed };
}

function noteOnEvictions(source: string, summaries: readonly GapSummary[]): Note {
  const { nodes, since, until, affected } = factsOf(source, summaries);
  const cause = "the size limit of --keep or a lack of disk space evicted them early (see logmr doctor)";
  const text = `Lines of "${source}" on ${nodes} from ${since} to ${until} may be missing: ${cause}.${affected}`;
  return noteOf("evicted", text, [], { source, since, until });
}

/** Returns at most one note with the code `gaps`, and one with the code `evicted`. */
export function gapNotes({ source, summaries }: SourceGaps): readonly Note[] {
  const [gaps, evictions] = [summaries.filter((one) => !isEviction(one)), summaries.filter(isEviction)];
  return [
    ...(gaps.length === 0 ? [] : [noteOnGaps(source, gaps)]),
    ...(evictions.length === 0 ? [] : [noteOnEvictions(source, evictions)]),
  ];
}
