/** The notes on absent nodes. Those that are gone accumulate, so they share one note. */

import { OTHER_VERSION, watermarkText } from "../../analysis/shortfall.js";
import { nameOfKeeper } from "../../base/ids.js";
import { nameList } from "../../base/name-list.js";
import { type Note, noteOf } from "../../job/note.js";
import { type HolderListing, standInOf } from "./stand-ins.js";

/** The name of a node, and the time up to which its logs are kept. That is 0 until it has copied the existing files. */
export type Watermark = readonly [node: string, watermarkMs: number];

function absenceText(
  source: string,
  [node, watermarkMs]: Watermark,
  state: "down" | "gone" | typeof OTHER_VERSION,
): string {
  const time = watermarkText(watermarkMs);
  const kept = watermarkMs === 0 ? "were only partly kept" : `are kept up to ${time}; later lines are missing`;
  return `${nameOfKeeper(node)} is ${state}. Its "${source}" logs ${kept}.`;
}

/** `answers` are those of the stand-ins. The note names the one that reads the logs, because it holds only while that one responds. */
export function downNodeNote(
  source: string,
  watermark: Watermark,
  answers: readonly HolderListing[],
  isRunning: boolean,
): Note {
  const [node, watermarkMs] = watermark;
  const standIn = standInOf(node, answers);
  const parameters = {
    node: nameOfKeeper(node),
    source,
    time: watermarkText(watermarkMs),
    ...(standIn && { standIn: standIn.name }),
    ...(isRunning && { cause: "version" }),
  };
  return noteOf("kept-until", absenceText(source, watermark, isRunning ? OTHER_VERSION : "down"), [], parameters);
}

/** A restricted node inherits no segments by its name, so it may still have the files that its predecessor kept. */
export const namesakeNotes = (
  source: string,
  gone: readonly Watermark[],
  present: readonly HolderListing[],
): readonly Note[] =>
  gone.flatMap(([former]) => {
    const holder = present.find((one) => one.holder.name === nameOfKeeper(former))?.holder;
    if (holder === undefined) return [];
    const problem = `An earlier node named ${holder.name} has kept "${source}" logs. Lines that both nodes have are counted twice`;
    return noteOf("nodes-gone", `${problem}; see docs/restricted-nodes.md#replace-or-demote-a-node.`, [], { source });
  });

/** Returns at most one note. It names the nodes that left last. */
export function goneNodeNotes(source: string, watermarks: readonly Watermark[]): readonly Note[] {
  const sorted = [...watermarks].sort((left, right) => right[1] - left[1]);
  const [latest] = sorted;
  if (latest === undefined) return [];
  const namesOf = (some: readonly Watermark[]): string => nameList(some.map(([node]) => nameOfKeeper(node)));
  const partial = sorted.filter(([, watermarkMs]) => watermarkMs === 0);
  const time = watermarkText(latest[1]);
  const sentences = [
    `${namesOf(sorted)} are gone.`,
    latest[1] > 0 &&
      `Their "${source}" logs are kept up to each node's last upload (${time} for ${nameOfKeeper(latest[0])}); later lines are missing.`,
    partial.length > 0 && `The "${source}" logs of ${namesOf(partial)} were only partly kept.`,
  ];
  const text = sorted.length === 1 ? absenceText(source, latest, "gone") : sentences.filter(Boolean).join(" ");
  return [noteOf("nodes-gone", text, [], { source, time })];
}
