/** The sources that a job reads, and whether its submitter may read them. */

import { allFilesOf, type Manifest } from "./manifest.js";
import { includesPartOf, reachOf, sourceOfEntry } from "./source-rights.js";
import { forbiddenMessage } from "./submitter.js";

/** Returns the sorted names of a job's sources, including those with missing holders. */
export function sourcesOfJob(manifest: Pick<Manifest, "files" | "inputs" | "indexed" | "lacking">): readonly string[] {
  const files = allFilesOf(manifest);
  const named = [...files, ...(manifest.lacking?.parts ?? [])].map(({ source }) => source);
  return [...new Set([...named, ...files.flatMap(({ linkedSource }) => linkedSource ?? [])])].sort();
}

/** Returns `JobStatus.reach`, given the job's sources. An input that matched no file can still cause notes. */
export function reachOfJob({ request }: Manifest, sources: readonly string[]): { readonly reach?: readonly string[] } {
  const names = new Set([...sources, ...(sources.includes("") ? [] : (request.inputs ?? []).map(sourceOfEntry))]);
  const reach = reachOf(request.submitter?.sources, [...names]);
  return reach.join("\0") === sources.join("\0") ? {} : { reach };
}

/** Returns an error message if the job reads a source that its submitter may not read. */
export function forbiddenReading(manifest: Manifest): string | undefined {
  const { submitter } = manifest.request;
  if (submitter === undefined || submitter.sources === "all") return undefined;
  const forbidden = sourcesOfJob(manifest).find((source) => !includesPartOf(submitter.sources, source));
  return forbidden === undefined ? undefined : forbiddenMessage(submitter, forbidden);
}
