/** The notes on absent nodes and on gaps. Both accumulate, so each kind has one note. */

import { nameList } from "../base/name-list.js";
import { latestGaps } from "../job/gaps.js";
import { type Note, noteOf } from "../job/note.js";
import type { GapSummary } from "../ports/source-catalog.js";

/** The time is rounded down to a second, so that it can be passed to `--until`. */
export const watermarkText = (watermarkMs: number): string => `${new Date(watermarkMs).toISOString().slice(0, 19)}Z`;

/** The name of a node, and the time up to which its logs are kept. That is 0 until it has copied the existing files. */
export type Watermark = readonly [node: string, watermarkMs: number];

function absenceText(source: string, [node, watermarkMs]: Watermark, state: "down" | "gone"): string {
  const time = watermarkText(watermarkMs);
  const kept = watermarkMs === 0 ? "were only partly kept" : `are kept up to ${time}; later lines are missing`;
  return `${node} is ${state}. Its "${source}" logs ${kept}.`;
}

export function downNodeNote(source: string, watermark: Watermark): Note {
  const [node, watermarkMs] = watermark;
  const parameters = { node, source, time: watermarkText(watermarkMs) };
  return noteOf("kept-until", absenceText(source, watermark, "down"), [], parameters);
}

/** Returns at most one note. It names the nodes that left last. */
export function goneNodeNotes(source: string, watermarks: readonly Watermark[]): readonly Note[] {
  const sorted = [...watermarks].sort((left, right) => right[1] - left[1]);
  const [latest] = sorted;
  if (latest === undefined) return [];
  const namesOf = (some: readonly Watermark[]): string => nameList(some.map(([node]) => node));
  const partial = sorted.filter(([, watermarkMs]) => watermarkMs === 0);
  const time = watermarkText(latest[1]);
  const sentences = [
    `${namesOf(sorted)} are gone.`,
    latest[1] > 0 &&
      `Their "${source}" logs are kept up to each node's last upload (${time} for ${latest[0]}); later lines are missing.`,
    partial.length > 0 && `The "${source}" logs of ${namesOf(partial)} were only partly kept.`,
  ];
  const text = sorted.length === 1 ? absenceText(source, latest, "gone") : sentences.filter(Boolean).join(" ");
  return [noteOf("nodes-gone", text, [], { source, time })];
}

export interface NodeGaps extends GapSummary {
  /** The name of the node that had the logs, which is not that of its stand-in. */
  readonly node: string;
}

/** By the kind of gap. */
const CAUSES: ReadonlyMap<string, string> = new Map([
  ["truncated", "a file was truncated"],
  ["removed", "a file was removed"],
  ["unreadable", "a file could not be decoded"],
  ["vacuumed", "the journal was vacuumed"],
  ["rotated", "the kubelet rotated them away"],
  ["downtime", "files changed while the node was stopped or stalled"],
  ["segment-missing", "a segment is missing"],
]);

/** Returns at most one note. */
export function gapNotes(source: string, gaps: readonly NodeGaps[]): readonly Note[] {
  const listed = latestGaps(
    gaps.flatMap(({ node, latest }) =>
      latest.map(({ path, fromMs, toMs }) => ({
        fromMs,
        toMs,
        node,
        ...(path !== undefined && { file: `${source}:${path}` }),
      })),
    ),
  );
  const latest = listed.at(-1);
  if (latest === undefined) return [];
  const count = gaps.reduce((sum, one) => sum + one.count, 0);
  const kinds = new Set(gaps.flatMap((one) => one.kinds));
  const causes = [...kinds].map((kind) => CAUSES.get(kind) ?? kind).sort();
  const since = watermarkText(Math.min(...gaps.map(({ fromMs }) => fromMs)));
  const place = `"${latest.file ?? source}" on ${latest.node} from ${watermarkText(latest.fromMs)} to ${watermarkText(latest.toMs + 999)}`;
  const nodes = nameList([...new Set([...listed.toReversed(), ...gaps].map(({ node }) => node))]);
  const text =
    count === 1
      ? `Lines of ${place} may be missing: ${causes[0]}.`
      : `Lines of "${source}" on ${nodes} may be missing in ${count} gaps since ${since}: ${causes.join("; ")}. The latest gap is in ${place}.`;
  return [{ ...noteOf("gaps", text, [], { source, count: String(count) }), gaps: listed }];
}
