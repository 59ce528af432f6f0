/** Parses and validates `--keep` and its companions. */

import { isAbsolute, resolve } from "node:path";
import { durationMs } from "../../base/duration.js";
import { columnsDirectory } from "../../keep/columns/column-directory.js";
import {
  CLUSTER_DESTINATION,
  DEFAULT_DELAY_MS,
  footersDirectory,
  type KeepRule,
  type KeepSettings,
  keptDirectory,
  parseKeepRule,
} from "../../keep/keep-settings.js";
import type { DeclaredSource } from "../../sources/catalog/node-catalog.js";
import { isWithin } from "../../sources/files/walk-files.js";
import { JOURNAL } from "../../sources/journal/journal-name.js";
import { isS3Url, problemWithUrl } from "../../sources/model/object-url.js";
import type { ServerEncryption } from "../../sources/objects/put-object.js";
import type { Given } from "./node-settings.js";

export const MIN_DELAY_MS = 100;

export function problemWithDestination(text: string): string | undefined {
  if (!isS3Url(text))
    return text === "" || /^\w+:\/\//.test(text) ? "expected a directory or s3://BUCKET/PREFIX" : undefined;
  const problem = problemWithUrl(text) ?? (/[*?[{]/.test(text) ? "must not have a wildcard" : undefined);
  return problem && `the URL ${problem}`;
}

export function keepSettingsOf(given: Given, isRestricted = false): KeepSettings {
  const [[destination], [delay = ""], [minFree]] = [given("keep-in"), given("keep-delay"), given("keep-min-free")];
  const podSources = given("kubernetes-enroll-sources");
  const [keyId] = given("keep-sse-key");
  const [algorithm = keyId && "aws:kms"] = given("keep-sse");
  return {
    ...(algorithm !== undefined && { encryption: { algorithm, keyId } }),
    ...(podSources.length > 0 && { podSources }),
    rules: given("keep").flatMap((text) => parseKeepRule(text) ?? []),
    destination:
      isRestricted && destination === CLUSTER_DESTINATION
        ? destination
        : destination && (isS3Url(destination) ? destination.replace(/\/+$/, "") : resolve(destination)),
    delayMs: Math.max(MIN_DELAY_MS, durationMs(delay) ?? DEFAULT_DELAY_MS),
    minFreeShare: minFree === undefined ? undefined : Number.parseInt(minFree, 10) / 100,
  };
}

/** Returns the directories that no source may list, because their segments would count as logs of their own. */
export function segmentDirectories({ rules, destination }: KeepSettings, dataDir: string): readonly string[] {
  const shared = destination === undefined || !isAbsolute(destination) ? [] : [destination];
  return rules.length === 0
    ? []
    : [keptDirectory(dataDir), footersDirectory(dataDir), columnsDirectory(dataDir), ...shared];
}

function problemWithEncryption({ algorithm, keyId }: ServerEncryption, destination = ""): string | undefined {
  if (keyId !== undefined && algorithm === "AES256") return "keep-sse-key needs --keep-sse aws:kms, not AES256";
  if (keyId !== undefined && !/^[\w:/-]+$/.test(keyId))
    return `keep-sse-key is "${keyId}"; expected the ARN of a KMS key`;
  return isS3Url(destination)
    ? undefined
    : "keep-sse and keep-sse-key apply only to a bucket; add --keep-in s3://BUCKET/PREFIX";
}

function problemWithGlob(glob: string, source: DeclaredSource, rules: readonly KeepRule[]): string | undefined {
  const { name } = source;
  const own = rules.filter((rule) => rule.source === name);
  if (!("directory" in source))
    return `keep names "${name}:${glob}", but globs apply only to directories; declare a separate source for those logs`;
  if (glob.split("/").some((part) => ["", ".", ".."].includes(part)))
    return `keep names "${name}:${glob}"; expected a glob of files that is relative to the source, such as ${name}:shop/**`;
  if (own.filter((rule) => rule.glob === glob).length > 1) return `keep names "${name}:${glob}" twice`;
  if (own.some((rule) => rule.glob === undefined)) return undefined;
  return `keep names "${name}:${glob}", but not its source; add --keep ${name}=AGE for the other logs, and a last rule '${name}:**=off' to omit them`;
}

export function problemWithKeeping(
  { rules, destination, encryption }: KeepSettings,
  sources: readonly DeclaredSource[],
  dataDir: string,
): string | undefined {
  const problem = encryption && problemWithEncryption(encryption, destination);
  if (problem !== undefined) return problem;
  for (const [index, { source: name, glob }] of rules.entries()) {
    const source = sources.find((one) => one.name === name);
    if (source === undefined)
      return `cannot keep "${name}": there is no such source; declare it with --logs ${name}=DIR`;
    const globProblem = glob === undefined ? undefined : problemWithGlob(glob, source, rules);
    if (globProblem !== undefined) return globProblem;
    if (rules.findIndex((rule) => rule.source === name && rule.glob === glob) !== index)
      return `keep names the source "${name}" twice`;
    if (source.shared)
      return `keep names the shared source "${name}", of which every node would keep a copy; declare it with --logs on one node`;
    if (!("directory" in source) && !source.location.startsWith(JOURNAL))
      return `keep names the source "${name}", which is not a directory or a journal`;
  }
  if (rules.length === 0 || destination === undefined || !isAbsolute(destination)) return undefined;
  const hidden = sources.find((source) => "directory" in source && isWithin(source.directory, destination));
  if (hidden !== undefined)
    return `keep-in is ${destination}, which contains the source "${hidden.name}"; choose a directory of its own`;
  return isWithin(destination, dataDir)
    ? `keep-in is ${destination}, which is within --data-dir; omit it to keep the logs there`
    : undefined;
}
