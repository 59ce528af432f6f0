/** Whose job it is, and what that person may read: part of the request, so that every node that works for it can look. */

import type { Manifest } from "./manifest.js";

export interface Submitter {
  readonly name: string;
  readonly sources: Sources;
}

/** Names of sources. */
export type Sources = "all" | readonly string[];

export const includesSource = (sources: Sources, source: string): boolean =>
  sources === "all" || sources.includes(source);

/** The sources that a job reads, or would read if all of their holders were there; sorted. */
export function sourcesOfJob({ files, lacking }: Pick<Manifest, "files" | "lacking">): readonly string[] {
  const named = [...files, ...(lacking?.parts ?? [])].map(({ source }) => source);
  return [...new Set([...named, ...files.flatMap(({ linkedSource }) => linkedSource ?? [])])].sort();
}

/** Why a job may not be worked for: it would read what its submitter may not. Undefined for nothing. */
export function forbiddenReading(manifest: Manifest): string | undefined {
  const { submitter } = manifest.request;
  if (submitter === undefined || submitter.sources === "all") return undefined;
  const forbidden = sourcesOfJob(manifest).find((source) => !includesSource(submitter.sources, source));
  return forbidden === undefined ? undefined : forbiddenMessage(submitter, forbidden);
}

/** `ada may not ask about app (may: web)`. */
export const forbiddenMessage = ({ name, sources }: Submitter, source: string): string =>
  `${name} may not ask about ${source} (may: ${sources === "all" || sources.length === 0 ? "nothing" : sources.join(", ")})`;
