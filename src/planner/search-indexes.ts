/**
 * Finds the files of a job that substring indexes rule out. The job is first planned over all files, so that its columns and types
 * do not depend on any index. Their holders then search their indexes for the needles of the plan.
 */

import type { Member, View } from "../cluster/member.js";
import { holderOf, type IndexedFiles, type Manifest, type ManifestFile, seekOffsetOf } from "../job/manifest.js";
import type { IndexNeedles } from "../job/needles.js";
import { disagreements, INDEX_REVISIONS } from "../job/revisions.js";
import type { DescribeRequest, FileDescription } from "../ports/source-catalog.js";
import { needlesDigest } from "./manifest-state.js";
import { offersOf, type SourceFinder } from "./source-files.js";

interface IndexSearch {
  readonly view: View;
  readonly finder: Pick<SourceFinder, "searchIndexes">;
  /** The requests that list the job's files. */
  readonly questions: readonly DescribeRequest[];
}

/** Every member must support indexes, because any of them may merge or continue the job. */
export function mayUseIndexes(manifest: Manifest, { members }: View): boolean {
  const { request, inputs, indexed, semanticsVersion } = manifest;
  if (request.ignoresIndexes === true || inputs !== undefined || indexed !== undefined) return false;
  const required = { semanticsVersion, revisions: INDEX_REVISIONS };
  const isSupported = members.every(
    (member) => member.state === "left" || disagreements(required, member).length === 0,
  );
  return isSupported && manifest.files.some((file) => isCandidate(manifest, file));
}

/** A search for the newest matches skips old files only for now, so it gains from knowing that they have none. */
const isCandidate = (manifest: Manifest, file: ManifestFile): boolean =>
  file.encoding !== undefined && (manifest.request.seek?.sinceMs === undefined || seekOffsetOf(manifest, file) === 0);

/** Calls `done` once, with undefined if no file is ruled out. */
export function searchIndexes(
  manifest: Manifest,
  needles: IndexNeedles,
  { view, finder, questions }: IndexSearch,
  done: (indexed: IndexedFiles | undefined) => void,
): void {
  const { files } = manifest;
  const textBytes = new Map<string, number | undefined>();
  // The extra count keeps `done` from running before all requests have been sent.
  let pending = 1;
  const settle = (): void => {
    pending -= 1;
    if (pending > 0) return;
    const ruledOut = files.flatMap((file, position): [number, number][] => {
      const bytes = textBytes.get(versionOf(file, file));
      return bytes === undefined ? [] : [[position, bytes]];
    });
    done(ruledOut.length === 0 ? undefined : { files, needles: needlesDigest(needles), ruledOut });
  };
  const groups = new Map(files.filter((file) => isCandidate(manifest, file)).map((file) => [holderOf(file), file]));
  for (const group of groups.values()) {
    const holder = liveHolderOf(view, group);
    if (holder === undefined) continue;
    for (const question of questions.filter(({ source }) => source === group.source)) {
      pending += 1;
      finder.searchIndexes(view, holder, { ...question, detail: "names", needles }, (found) => {
        for (const file of found) textBytes.set(versionOf(group, file), file.ruledOutBytes);
        settle();
      });
    }
  }
  settle();
}

/** Prefers this node. */
function liveHolderOf(view: View, { source, node }: ManifestFile): Member | undefined {
  const offers = offersOf(view, source);
  const holders = node === null ? offers.shared : [...offers.private, ...offers.shared].filter(({ id }) => id === node);
  const alive = holders.filter(({ state }) => state === "alive");
  return alive.find(({ id }) => id === view.self) ?? alive[0];
}

/** A file may have been rotated since the manifest listed it. Each holder of a shared file has its own generations. */
const versionOf = (
  holder: Pick<ManifestFile, "source" | "node">,
  { path, size, mtimeMs, encoding, generation }: FileDescription | ManifestFile,
): string => JSON.stringify([holderOf(holder), path, size, mtimeMs, encoding, holder.node && generation]);
