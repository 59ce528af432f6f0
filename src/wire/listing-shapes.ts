/** Checks the structure of a peer's listing, so that its readers can rely on their types. */

import { type Check, isNumber, isString, listOf, objectWith, optional } from "../base/json-shape.js";
import type { Listing } from "../ports/source-catalog.js";

const texts = listOf(isString);
const isLabeledPod = objectWith({
  workload: isString,
  labels: objectWith({}),
  container: optional(objectWith({ name: isString, project: isString, image: isString })),
});
const pod = optional((value) => value === "unknown" || isLabeledPod(value));
const selectedBy = optional(listOf(isNumber));

const file = objectWith({
  path: isString,
  format: isString,
  size: isNumber,
  scanSize: isNumber,
  leafDigests: texts,
  pod,
  selectedBy,
  doubts: optional(texts),
  encoding: optional(isString),
  problem: optional(isString),
  note: optional(isString),
});

const list = objectWith({
  glob: isString,
  digest: isString,
  sampleFormat: isString,
  fileCount: isNumber,
  scanSize: isNumber,
  selectedBy,
  kinds: listOf(objectWith({ format: isString, paths: texts, doubts: optional(texts), pod })),
  paths: optional(texts),
  notes: texts,
  onDisk: listOf(objectWith({ 0: isString, 1: isNumber })),
});

const LISTING: Readonly<Record<keyof Listing, Check>> = {
  files: listOf(file),
  lists: optional(listOf(list)),
  unreadable: optional(listOf(objectWith({ part: isString, problem: isString }))),
  gaps: optional(listOf(objectWith({ count: isNumber, kinds: texts, latest: listOf(objectWith({})) }))),
  watermarks: optional(listOf(objectWith({ keptNode: isString }))),
  notes: optional(listOf(objectWith({ text: isString }))),
  duplicates: optional(texts),
  copiedPaths: optional(texts),
  narrowed: optional(listOf(objectWith({ generation: isString, ruledOutBytes: isNumber }))),
};

export const isWellFormedListing = objectWith(LISTING);
