/** Groups files by what planning needs to know about them. Thousands of files usually have only a few kinds. */

import { canonicalJson } from "../base/canonical-json.js";
import { compare } from "../base/compare.js";
import { definedOnly } from "../base/defined-only.js";
import { digestOf } from "../base/digest.js";
import { allFilesOf, type FileKind, type Manifest, type ManifestFile } from "../job/manifest.js";
import { isFile, type ManifestEntry } from "../job/manifest-entry.js";
import { fileName } from "../job/missing-input.js";
import { matchingSetsOf } from "./columns/computed-fields.js";
import type { Described } from "./manifest-files.js";

/** Notes name and count only the paths that the kinds have. These limits apply to all kinds together, and to each. */
export const MAX_PATHS = 256;
const MIN_PATHS_PER_KIND = 5;

/** A file, or a kind of files, as a plan and its notes see it. */
export type PlannedFile = Omit<FileKind, "listedAs" | "paths"> &
  Pick<ManifestFile, "hasEmptyText"> &
  Partial<Pick<ManifestFile, "scanSize">> & { readonly path: string };

export const isEmptyFile = (file: Pick<PlannedFile, "isEmpty" | "scanSize" | "hasEmptyText">): boolean =>
  file.isEmpty === true || file.scanSize === 0 || file.hasEmptyText === true;

/** Returns the kinds in the order of their first files. `files` are the manifest entries of `found`, and `requested` is the value of `--format`. */
export function kindsOf(
  found: readonly Described[],
  files: readonly ManifestEntry[],
  requested: string | undefined,
): readonly FileKind[] {
  const groups = new Map<
    string,
    { readonly traits: Omit<FileKind, "paths" | "listedAs">; readonly paths: Set<string> }
  >();
  for (const [index, file] of files.entries()) {
    const { list, description } = found[index] ?? {};
    for (const { paths, ...own } of isFile(file)
      ? [kindOf(file, description?.hasInvalidUtf8, requested)]
      : (list?.kinds ?? [])) {
      const traits = { ...own, ...definedOnly({ clauses: file.clauses }) };
      const key = canonicalJson({ ...traits, listedAs: undefined });
      const group = groups.get(key) ?? { traits, paths: new Set() };
      for (const path of paths) if (group.paths.size < MAX_PATHS) group.paths.add(path);
      groups.set(key, group);
    }
  }
  let spare = MAX_PATHS;
  return Array.from(groups.values(), ({ traits, paths: all }) => {
    const paths = [...all].slice(0, Math.max(MIN_PATHS_PER_KIND, spare));
    spare -= paths.length;
    return { ...traits, listedAs: digestOf(traits.format), paths };
  });
}

function kindOf(
  file: ManifestFile,
  hasInvalidUtf8: boolean | undefined,
  requested: string | undefined,
): Omit<FileKind, "listedAs"> {
  const { source, path, format, doubts, hasUnlistedKeys, pod } = file;
  return {
    source,
    format,
    paths: [path],
    ...definedOnly({ doubts, hasUnlistedKeys, fieldSets: matchingSetsOf(requested, fileName(file)) }),
    ...(isEmptyFile(file) && { isEmpty: true }),
    ...(pod !== undefined && {
      pod:
        pod === "unknown"
          ? pod
          : {
              workload: "",
              labels: Object.fromEntries(Object.keys(pod.labels).map((name) => [name, ""])),
              // Planning needs only whether the name is known.
              ...(pod.container && { container: { name: pod.container.name && "known", project: "", image: "" } }),
            },
    }),
    ...(hasInvalidUtf8 && { hasInvalidUtf8 }),
  };
}

type Files = Pick<Manifest, "kinds" | "files" | "inputs" | "indexed">;

/** Returns what determines a job's plan: its files, or one entry for each kind. */
export const plannedFilesOf = (manifest: Files): readonly PlannedFile[] =>
  manifest.kinds?.map((kind) => ({ ...kind, path: "" })) ?? allFilesOf(manifest).filter(isFile);

/** Returns the files that a job's notes can name. */
export const notedFilesOf = (manifest: Files): readonly PlannedFile[] =>
  manifest.kinds
    ?.flatMap((kind) => kind.paths.map((path) => ({ ...kind, path })))
    .sort((left, right) => compare(left.source, right.source) || compare(left.path, right.path)) ??
  allFilesOf(manifest).filter(isFile);
