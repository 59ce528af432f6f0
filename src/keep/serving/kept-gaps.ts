/** Selects the gaps and early evictions of kept logs that concern a request. They name only what its user may read. */

import { compileGlob, type Glob } from "../../base/glob.js";
import { expandBraces } from "../../base/glob-braces.js";
import { compileLogGlob } from "../../base/log-glob.js";
import { unrotatedPath } from "../../base/rotated-names.js";
import { EVICTED, type GapSummary } from "../../job/gap-summaries.js";
import type { Gap, GapDirectory, GapTimes } from "../../job/gaps.js";
import { isPodDirectory, type PodScope, parsePodPath } from "../../job/pods.js";
import { compilePermitted, isWithinRights, permittedGlobs } from "../../job/source-rights.js";
import { isEvaluation } from "../../job/submitter.js";
import type { DescribeRequest } from "../../ports/source-catalog.js";
import { type AffectedLogs, describeGaps } from "../../sources/gaps/describe-gaps.js";
import type { Eviction } from "../segments/segment-format.js";
import type { SegmentSet } from "../segments/segment-set.js";
import { lookupKey } from "../segments/stream-pack.js";
import type { StreamPods } from "../streams/stream-pods.js";
import { keptNameAt } from "./kept-names.js";

/** What one node's segments lack. */
export interface Losses {
  readonly set: SegmentSet;
  readonly gaps: readonly Gap[];
  readonly evictions: readonly Eviction[];
  /** Absent on a stand-in. */
  readonly pods?: StreamPods;
}

/** `paths` are the files and streams that the glob matched. */
export function describeKeptGaps(
  losses: Losses,
  request: DescribeRequest,
  paths: readonly string[],
): readonly GapSummary[] {
  // Evictions do not affect the state of a rule.
  const evictions = isEvaluation(request) ? [] : losses.evictions.map((one) => ({ ...one, kind: EVICTED }));
  if (losses.gaps.length + evictions.length === 0) return [];
  const requested = new RequestedLogs(losses, request, paths);
  return [
    ...describeGaps(losses.gaps, request.extent, (gap) => requested.inGap(gap)),
    ...describeGaps(evictions, request.extent, (eviction) => requested.inEviction(eviction)),
  ];
}

/** Returns what precedes the first wildcard of each alternative. */
const literalStartsOf = (glob: string): readonly string[] =>
  expandBraces(glob).map((one) => one.replace(/[*?[\\].*/s, ""));

/** False only if the glob matches no path that starts with `prefix`. */
export function mayMatchPrefix(glob: string, prefix: string): boolean {
  const end = prefix.lastIndexOf("/");
  if (end > 0 && !compileGlob(glob).reachesInto(prefix.slice(0, end))) return false;
  return literalStartsOf(glob).some((start) => start.startsWith(prefix) || prefix.startsWith(start));
}

class RequestedLogs {
  readonly #losses: Losses;
  readonly #request: DescribeRequest;
  readonly #glob: Glob;
  readonly #permittedGlobs: readonly string[] | undefined;
  readonly #permitted: Glob;
  readonly #logs: ReadonlySet<string>;
  #podKeys: ReadonlySet<string | undefined> | undefined;

  constructor(losses: Losses, request: DescribeRequest, paths: readonly string[]) {
    this.#losses = losses;
    this.#request = request;
    this.#glob = compileLogGlob(request);
    this.#permittedGlobs = permittedGlobs(request.submitter?.sources, request.source);
    this.#permitted = compilePermitted(this.#permittedGlobs);
    this.#logs = new Set(paths.map(unrotatedPath));
  }

  inGap(gap: Gap): readonly AffectedLogs[] {
    const { path, directories } = gap;
    if (path !== undefined && this.#losses.pods?.hasEndedBefore(path, gap)) return [];
    if (path !== undefined) return this.#reads(path, gap) ? [{ path, pods: this.#scopeOf(path) }] : [];
    const affected = directories?.flatMap((directory) => this.#inDirectory(directory, gap)) ?? [{}];
    return affected.some(({ pods }) => pods === undefined) ? [{}] : affected;
  }

  inEviction(eviction: Eviction): readonly AffectedLogs[] {
    const { prefix, path, pods } = eviction;
    if (!this.#mayRead(prefix) && (path === undefined || !this.#reads(path, eviction))) return [];
    if (path === undefined || !this.#permitted.matches(path)) return [{}];
    return [{ pods: this.#losses.pods?.scopeOfEviction(eviction) ?? pods }];
  }

  /** A gap has the path from when it occurred, and the lines around it have moved on since, so it counts for every file of its log. */
  #reads(path: string, { toMs }: GapTimes): boolean {
    const { matches } = this.#glob;
    const isMatched = matches(path) || this.#logs.has(unrotatedPath(path)) || matches(keptNameAt(path, toMs));
    return isMatched && this.#permitted.matches(path);
  }

  #mayRead(prefix: string): boolean {
    const mayMatch = (glob: string): boolean => mayMatchPrefix(glob, prefix);
    return mayMatch(this.#request.glob) && (this.#permittedGlobs?.some(mayMatch) ?? true);
  }

  #inDirectory({ path, hasPods }: GapDirectory, gap: GapTimes): readonly AffectedLogs[] {
    if (!this.#mayRead(path)) return [];
    if (hasPods) return this.#inUnseenPods(path, gap);
    const { source, submitter } = this.#request;
    const mayBeNamed = isWithinRights([`${source}:${path}**`], submitter?.sources ?? "all");
    const log = isPodDirectory(path.slice(0, -1)) ? `${path}container/0.log` : `${path}0.log`;
    if (this.#losses.pods?.hasEndedBefore(log, gap)) return [];
    return [mayBeNamed ? { pods: this.#scopeOf(log) } : {}];
  }

  /** A pod that has a file or a stream was followed, so any loss of its lines is a gap of its own. */
  #inUnseenPods(directory: string, gap: GapTimes): readonly AffectedLogs[] {
    const changed = this.#losses.pods?.changedDuring(gap);
    if (changed === undefined) {
      const namesKnownPod = (start: string): boolean => {
        const [name = ""] = start.slice(directory.length).split("/");
        return isPodDirectory(name) && this.#hasLogs(name.slice(name.lastIndexOf("_") + 1));
      };
      return literalStartsOf(this.#request.glob).every(namesKnownPod) ? [] : [{}];
    }
    return changed
      .filter(({ uid }) => !this.#hasLogs(uid))
      .flatMap(({ name, uid }) => this.#inDirectory({ path: `${directory}${name.replace("/", "_")}_${uid}/` }, gap));
  }

  #hasLogs(uid: string): boolean {
    const { set, gaps } = this.#losses;
    this.#podKeys ??= new Set(
      [
        ...this.#logs,
        ...Array.from(set.streams.unpacked, ({ stream }) => stream.path),
        ...gaps.flatMap(({ path }) => path ?? []),
      ].map((path) => parsePodPath(path)?.key),
    );
    return this.#podKeys.has(uid) || set.streams.packs.some((pack) => pack.mayHave(lookupKey("pod", uid)));
  }

  /** A stand-in does not have the workloads of another node's pods. */
  #scopeOf(path: string): PodScope | undefined {
    const parsed = parsePodPath(path);
    return parsed && (this.#losses.pods?.scopeOf(path) ?? { namespace: parsed.namespace, pod: parsed.pod });
  }
}
