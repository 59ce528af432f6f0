/** Judges one kept source on one node. */

import { shortDuration } from "../../base/duration.js";
import { listedTime } from "../../base/log-totals.js";
import { nameList } from "../../base/name-list.js";
import type { KeeperFailure, KeeperHealth, KeepQuota } from "../../generated/logmr/v1/cluster.js";
import { type Keeping, type Problem, problemOf } from "./diagnosis.js";
import { percentText, sentenceOf } from "./findings-text.js";

/** A healthy keeper reads an idle source every ten seconds. */
const LAG_MARGIN_MS = 15_000;

/** A size limit holds more than this share of its size, unless the disk is the smaller limit. */
const MIN_RETAINED_SHARE = 0.8;

type Place = Readonly<Record<"node" | "source", string>>;

export function keepingOf(
  node: string,
  { source, pause, lagMs, delayMs, storedBytes, oldestMs }: KeeperHealth,
): Keeping {
  const isPaused = pause !== "" && pause !== "starting";
  const state = isPaused ? "paused" : lagMs > delayMs + LAG_MARGIN_MS ? "behind" : "keeping";
  return { node, source, state, lagSeconds: Math.round(lagMs / 1000), storedBytes, oldest: listedTime(oldestMs) };
}

function pauseProblem(place: Place, { pause, minFreeDisk, lostFiles }: KeeperHealth, freeDisk: number): Problem {
  const lost = lostFiles === 0 ? "" : ` (${lostFiles} so far)`;
  const [cause, remedy] =
    pause === "disk-full"
      ? [
          `The disk has ${percentText(freeDisk)} free, and keeping needs ${percentText(minFreeDisk)}.`,
          "Free disk space, or lower --keep-min-free (Helm: settings.keep-min-free).",
        ]
      : ["Too many segments await their upload.", "Restore access to the destination in --keep-in."];
  const detail = `${cause} Log files that are deleted meanwhile are lost${lost}.`;
  return problemOf("keeping-paused", place, [`Keeping "${place.source}" is paused on ${place.node}.`, detail, remedy]);
}

function failureProblem(place: Place, { task, reason }: KeeperFailure): Problem {
  const { node, source } = place;
  const detail = reason === "" ? "The node's log has the reason." : sentenceOf(reason);
  return task === "upload" || task === "list"
    ? problemOf("upload-failing", place, [
        `${node} cannot upload "${source}".`,
        detail,
        "Check the address, credentials and free space of --keep-in. Uploads then resume automatically.",
      ])
    : problemOf("keeping-failing", place, [
        `${node} cannot store "${source}".`,
        detail,
        "Check the free space and permissions of its data directory. Keeping then resumes automatically.",
      ]);
}

function evictionProblem(place: Place, quota: KeepQuota, keeper: KeeperHealth): Problem {
  const { node, source } = place;
  const { glob, ageMs, storedBytes, capacityBytes, maxBytes = Number.POSITIVE_INFINITY } = quota;
  const title = `${node} evicts "${glob === "" ? source : `${source}:${glob}`}" logs early.`;
  // A user who may read only part of the source cannot see what fills it.
  const names =
    glob === "" && storedBytes !== undefined ? keeper.largestWithoutQuota.slice(0, 3).map(({ name }) => name) : [];
  const users = names.length === 0 ? "" : ` The most space is used by ${nameList(names)}.`;
  if (capacityBytes !== undefined && capacityBytes < maxBytes * MIN_RETAINED_SHARE)
    return problemOf("evicted", place, [
      title,
      `The disk is short of space, so new lines have replaced lines that were younger than ${shortDuration(ageMs)}.${users}`,
      "Free or add disk space, or move the segments to a bucket with --keep-in.",
    ]);
  return problemOf("evicted", place, [
    title,
    `The size limit has deleted lines that were younger than ${shortDuration(ageMs)}.${users}`,
    glob === ""
      ? `Raise the size in --keep, or give the largest logs a quota with --keep '${source}:GLOB=AGE:SIZE' (Helm: keep.size, keep.namespaces).`
      : "Raise the size of that rule in --keep (Helm: keep.namespaces), or log less.",
  ]);
}

/** `freeDisk` is that of the node, from 0 to 1. */
export function keeperProblems(node: string, keeper: KeeperHealth, freeDisk: number): readonly Problem[] {
  const { source, failures, quotas, lagMs, damagedSegment, missingFromMs, missingToMs } = keeper;
  const place = { node, source };
  const { state } = keepingOf(node, keeper);
  const problems = [
    ...failures.map((failure) => failureProblem(place, failure)),
    ...quotas.filter(({ isEvicting }) => isEvicting).map((quota) => evictionProblem(place, quota, keeper)),
  ];
  if (state === "paused") problems.push(pauseProblem(place, keeper, freeDisk));
  if (state === "behind" && failures.length === 0)
    problems.push(
      problemOf("keeping-behind", place, [
        `Keeping "${source}" is delayed by ${shortDuration(lagMs)} on ${node}.`,
        "The latest lines would be lost with their files or the machine.",
        "Wait if the node has just started. Otherwise, check that --keep-in responds, or give the node more CPU.",
      ]),
    );
  if (damagedSegment !== "")
    problems.push(
      problemOf("segment-damaged", place, [
        `A segment of "${source}" on ${node} is damaged.`,
        "Queries over its time range fail.",
        `Restore ${damagedSegment} and restart the node. Without a backup, delete it instead; its lines are then reported as missing until they expire.`,
      ]),
    );
  if (missingFromMs !== undefined && missingToMs !== undefined)
    problems.push(
      problemOf("segment-missing", place, [
        `A segment of "${source}" on ${node} is missing.`,
        `It was deleted before it expired, so lines from ${listedTime(missingFromMs)} to ${listedTime(missingToMs)} may be lost.`,
        "If you deleted it on purpose, this warning ends when those lines expire. Otherwise, restore it, restart the node, and keep cleanup jobs and lifecycle rules away from the segments.",
      ]),
    );
  return problems;
}

/** A namespace need not have pods on every node, so a glob is reported only if it matches nothing anywhere. */
export function unmatchedGlobs(source: string, keepers: readonly KeeperHealth[]): readonly Problem[] {
  const quotas = keepers.flatMap((keeper) => keeper.quotas);
  const matched = new Set(quotas.flatMap(({ glob, isUnmatched }) => (isUnmatched ? [] : glob)));
  return [...new Set(quotas.flatMap(({ glob }) => (matched.has(glob) ? [] : glob)))].map((glob) =>
    problemOf("glob-unmatched", { source }, [
      `--keep '${source}:${glob}' matches no log.`,
      "The rule has no effect until such a log appears.",
      "Compare the glob with the paths in logmr sources.",
    ]),
  );
}
