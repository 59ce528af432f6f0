/** A job's owner and permissions. They are part of the request so that every participating node can enforce them. */

import type { Manifest } from "./manifest.js";

export interface Submitter {
  readonly name: string;
  readonly sources: Sources;
}

/** Names of sources. */
export type Sources = "all" | readonly string[];

export const includesSource = (sources: Sources, source: string): boolean =>
  sources === "all" || sources.includes(source);

/** Returns the sorted names of a job's sources, including those with missing holders. */
export function sourcesOfJob(manifest: Pick<Manifest, "files" | "inputs" | "lacking">): readonly string[] {
  const { files } = manifest.inputs ?? manifest;
  const named = [...files, ...(manifest.lacking?.parts ?? [])].map(({ source }) => source);
  return [...new Set([...named, ...files.flatMap(({ linkedSource }) => linkedSource ?? [])])].sort();
}

/** Returns an error message if the job reads a source that its submitter may not read. */
export function forbiddenReading(manifest: Manifest): string | undefined {
  const { submitter } = manifest.request;
  if (submitter === undefined || submitter.sources === "all") return undefined;
  const forbidden = sourcesOfJob(manifest).find((source) => !includesSource(submitter.sources, source));
  return forbidden === undefined ? undefined : forbiddenMessage(submitter, forbidden);
}

export const forbiddenMessage = ({ name, sources }: Submitter, source: string): string =>
  `${name} may not read ${source} (allowed: ${sources === "all" || sources.length === 0 ? "nothing" : sources.join(", ")})`;
