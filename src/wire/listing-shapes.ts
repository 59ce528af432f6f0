/** Checks the structure of the JSON in a peer's reply, so that its readers can rely on their types. */

import type { Listing } from "../ports/source-catalog.js";

export type Check = (value: unknown) => boolean;

export const isText: Check = (value) => typeof value === "string";
export const isNumber: Check = (value) => typeof value === "number";

const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value);

export const listOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check);

/** Other keys are allowed. */
export function objectWith(fields: Readonly<Record<string, Check>>): Check {
  const checks = Object.entries(fields);
  return (value) =>
    typeof value === "object" && value !== null && checks.every(([name, check]) => check(Reflect.get(value, name)));
}

const texts = listOf(isText);
const isLabeledPod = objectWith({
  workload: isText,
  labels: objectWith({}),
  container: optional(objectWith({ name: isText, project: isText, image: isText })),
});
const pod = optional((value) => value === "unknown" || isLabeledPod(value));
const selectedBy = optional(listOf(isNumber));

const file = objectWith({
  ...{ path: isText, format: isText, size: isNumber, scanSize: isNumber, leafDigests: texts, pod, selectedBy },
  ...{ doubts: optional(texts), encoding: optional(isText), problem: optional(isText), note: optional(isText) },
});

const list = objectWith({
  ...{ glob: isText, digest: isText, sampleFormat: isText, fileCount: isNumber, scanSize: isNumber, selectedBy },
  kinds: listOf(objectWith({ format: isText, paths: texts, doubts: optional(texts), pod })),
  paths: optional(texts),
  notes: texts,
  onDisk: listOf(objectWith({ 0: isText, 1: isNumber })),
});

const LISTING: Readonly<Record<keyof Listing, Check>> = {
  files: listOf(file),
  lists: optional(listOf(list)),
  unreadable: optional(listOf(objectWith({ part: isText, problem: isText }))),
  gaps: optional(listOf(objectWith({ count: isNumber, kinds: texts, latest: listOf(objectWith({})) }))),
  watermarks: optional(listOf(objectWith({ keptNode: isText }))),
  notes: optional(listOf(objectWith({ text: isText }))),
  duplicates: optional(texts),
  copiedPaths: optional(texts),
  narrowed: optional(listOf(objectWith({ generation: isText, ruledOutBytes: isNumber }))),
};

export const isWellFormedListing = objectWith(LISTING);
