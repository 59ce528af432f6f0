/** The files that a keeper follows: all of a source. */

import { dirname } from "node:path";
import { getOrCreate } from "../../base/get-or-create.js";
import { ConfinedDirectory, type SourceScope } from "../../sources/files/confined-directory.js";
import { identityOf } from "../../sources/files/file-identity.js";
import { snapshotOf } from "../../sources/files/snapshot.js";
import { FileText } from "../../sources/follow/file-text.js";
import { type LogPlace, sourcePlace } from "../../sources/follow/log-place.js";
import { writerOf } from "../../sources/follow/open-writers.js";
import { QuietPaths } from "../../sources/follow/quiet-paths.js";
import { changedDirectories, lastChangeMs, watchOnce } from "../../sources/follow/source-watch.js";
import type { Snapshot } from "../../sources/model/file-state.js";
import type { Listing } from "../../sources/model/source.js";
import type { ListedLog, SourceFiles } from "../streams/keeper-ports.js";

/** Permissions and the targets of symlinks can change without a change to a directory. */
const MAX_LISTING_AGE_MS = 300_000;
const SWEEP_MS = 15_000;

export function keptFiles(scope: SourceScope): SourceFiles {
  const place = keptPlace(scope);
  const { directory, excluded = [] } = scope;
  const quiet = new QuietPaths();
  const locations = new Map<string, string>();
  const locate = (path: string): string => getOrCreate(locations, path, () => place.locate(path));
  let isCurrent: Listing["isCurrent"];
  let sweptAtMs = performance.now();
  return {
    changes: {
      hasSameFiles: () => isCurrent?.(quiet.isQuiet) === true,
      isQuiet: (path, identity) => quiet.isQuiet(locate(path), identity),
      stat: (path) => snapshotOf([path], locate).get(path),
    },
    async list() {
      if (performance.now() - sweptAtMs > SWEEP_MS) {
        sweptAtMs = performance.now();
        quiet.sweep();
        locations.clear();
      }
      const [listing] = await place.list();
      isCurrent = listing?.isCurrent;
      const files = new Map<string, ListedLog>();
      for (const [path, stat] of listing?.files ?? []) {
        if (stat?.isRegular && !files.has(identityOf(stat))) files.set(identityOf(stat), { path, stat });
      }
      return { files, problems: listing?.problems.map(({ message }) => message) ?? [] };
    },
    open(path) {
      const descriptor = place.open(path);
      return descriptor === undefined ? undefined : new FileText(descriptor);
    },
    writerOf,
    lastChangeMs: () => lastChangeMs(directory, excluded),
    changedDirectories: (sinceMs) => changedDirectories(directory, excluded, sinceMs),
    watch: (onChange) => watchOnce(directory, excluded, onChange),
  };
}

function keptPlace(scope: SourceScope): LogPlace {
  const place = sourcePlace(scope, ["**"]);
  const directory = new ConfinedDirectory(scope);
  let last: { readonly listing: Listing; readonly atMs: number } | undefined;
  const list: LogPlace["list"] = async () => {
    const atMs = performance.now();
    // Reading the directories costs several times as much as checking them.
    if (
      last?.listing.problems.length === 0 &&
      atMs - last.atMs < MAX_LISTING_AGE_MS &&
      last.listing.isCurrent?.() === true
    ) {
      const files = snapshotOf([...last.listing.files.keys()], place.locate);
      if (![...files.values()].includes(undefined)) return [{ ...last.listing, files }];
    }
    const [found = { files: new Map(), problems: [] }] = await place.list();
    // Symlinks into other sources are left to those sources, whose readers may differ.
    const problems = found.problems.filter(({ code }) => code !== "skipped");
    last = { listing: { ...found, files: withoutAliases(found.files, directory), problems }, atMs };
    return [last.listing];
  };
  return { ...place, list };
}

/**
 * The path of a stream decides who may read it, so a log must not be kept under the name of a symlink to it. That omits the
 * links to other listed files, and to anything in the source outside their own directory.
 */
function withoutAliases(files: Snapshot, directory: ConfinedDirectory): Snapshot {
  const isAlias = (link: string): boolean => {
    const own = link.includes("/") ? `${dirname(link)}/` : "";
    return directory.targetsOf(link).some((target) => files.has(target) || !target.startsWith(own));
  };
  const kept = [...files].filter(([path, stat]) => stat?.isSymlink !== true || !isAlias(path));
  return kept.length === files.size ? files : new Map(kept);
}
