/** The limits on what describes a file. The guard of restricted nodes enforces them, so whatever writes a description must keep to them. */

import { digestOf } from "../base/digest.js";
import type { PodMetadata } from "./pods.js";

/** Lengths are in UTF-16 code units. */
export const DESCRIPTION_LIMITS = {
  /** Also applies to paths. */
  nameLength: 4_096,
  doubts: 256,
  doubtLength: 512,
  formatLength: 256 * 1024,
  /** Planning takes quadratic time in them. Sampling finds at most 1,000 keys. */
  formatFields: 2_048,
  labels: 1_024,
  labelNameLength: 512,
  labelValueLength: 65_536,
  /** The Unix milliseconds that a Date can hold, with room for time zones. */
  timeMs: 8e15,
} as const;

/** The limits on one source of a restricted node in one query. */
export const LISTING_LIMITS = {
  files: 100_000,
  formats: 1_024,
  /** The sum over the distinct formats, which the planner compiles on the event loop and sends to every holder. */
  formatLength: 2 ** 20,
  notes: 100,
  /** Applies to each of the other lists. */
  items: 4_096,
} as const;

/** A lone surrogate would make `encodeURIComponent` throw. */
export const isTextWithin = (text: string, maxLength: number): boolean =>
  text.length <= maxLength && !/\p{Cs}/u.test(text);

/** Shortens a text, and replaces its lone surrogates. */
export const textWithin = (text: string, maxLength: number): string =>
  text.slice(0, maxLength).replace(/\p{Cs}/gu, "\ufffd");

/** Moves a Unix time in milliseconds into the permitted range. */
export const boundedTime = (ms: number): number =>
  Math.max(-DESCRIPTION_LIMITS.timeMs, Math.min(DESCRIPTION_LIMITS.timeMs, ms));

/** A key of a log can have any length. The digest keeps two long ones apart. */
export const boundedDoubt = (doubt: string): string =>
  isTextWithin(doubt, DESCRIPTION_LIMITS.doubtLength)
    ? doubt
    : `${textWithin(doubt, DESCRIPTION_LIMITS.doubtLength / 2)} ${digestOf(JSON.stringify(doubt))}`;

/** If there are too many, the last ones stay, because those of blank columns come last and affect types. */
export const boundedDoubts = (doubts: readonly string[]): readonly string[] =>
  doubts.slice(-DESCRIPTION_LIMITS.doubts).map(boundedDoubt);

/** Shortens the names, and omits the labels beyond the limits. */
export function boundedPod({ workload, labels, container }: PodMetadata): PodMetadata {
  const { nameLength, labelNameLength, labelValueLength } = DESCRIPTION_LIMITS;
  const nameOf = (name: string): string => textWithin(name, nameLength);
  const fitting = Object.entries(labels).filter(
    ([name, value]) => isTextWithin(name, labelNameLength) && isTextWithin(value, labelValueLength),
  );
  return {
    workload: nameOf(workload),
    labels: Object.fromEntries(fitting.slice(0, DESCRIPTION_LIMITS.labels)),
    ...(container && {
      container: { name: nameOf(container.name), project: nameOf(container.project), image: nameOf(container.image) },
    }),
  };
}
