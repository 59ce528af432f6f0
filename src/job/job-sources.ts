/** The sources that a job reads, and whether its submitter may read them. */

import { allFilesOf, type Manifest } from "./manifest.js";
import { forbiddenMessage, includesSource } from "./submitter.js";

/** Returns the sorted names of a job's sources, including those with missing holders. */
export function sourcesOfJob(manifest: Pick<Manifest, "files" | "inputs" | "indexed" | "lacking">): readonly string[] {
  const files = allFilesOf(manifest);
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
