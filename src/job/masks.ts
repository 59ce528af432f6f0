/**
 * The masks of a request. They are the outermost prefix of its format string, so they reach every sampler, scan and cache key. Code that
 * does not remove the prefix rejects the format instead of reading unmasked text.
 */

import { lazy } from "../base/lazy.js";
/** In the order of their bits in the kernels. */
export const MASK_KINDS = ["secrets", "cards", "emails", "ips"] as const;

export const KEY_KIND = "key:";

/** Kinds in their canonical order, separated by commas, such as `secrets,ips,key:ssn`. Empty if nothing is masked. */
export type Mask = string;

export interface Masks {
  /** From the caller's certificate. Only a node sets it. */
  readonly enforced?: Mask | undefined;
  /** From `--mask`. It applies to the result of `enforced`, so it cannot probe the original text. */
  readonly requested?: Mask | undefined;
  /** Identifies the pseudonym key of a secured cluster. */
  readonly keyId?: string | undefined;
  /** The pseudonym key itself, on a cluster without credentials. */
  readonly key?: PseudonymKey | undefined;
}

/** 128 bits, as 32 hexadecimal digits. */
export type PseudonymKey = string;

/** What a scan or a tail applies. Without a key, all addresses of one shape get the same placeholder, which suffices for samples. */
export interface ScanMask {
  readonly layers: readonly Mask[];
  readonly key?: PseudonymKey | undefined;
}

const MAX_KEYS = 32;
const keyName = lazy(() => /^[\p{L}\p{N}_@$.-]{0,63}[\p{L}\p{N}]$/u);

export const kindsOfMask = (mask: Mask | undefined): readonly string[] => (mask ? mask.split(",") : []);

/** Returns the canonical form of a value of `--mask`. Throws a RangeError with a message for the user. */
export function parseMask(text: string): Mask {
  const kinds = new Set(text.split(",").map((kind) => kind.trim().replace(/[A-Z]/g, (letter) => letter.toLowerCase())));
  const keys = [...kinds].filter((kind) => kind !== "all" && !MASK_KINDS.some((known) => known === kind));
  const invalid = keys.find((kind) => !kind.startsWith(KEY_KIND) || !keyName().test(kind.slice(KEY_KIND.length)));
  if (invalid?.startsWith(KEY_KIND))
    throw new RangeError(
      `${JSON.stringify(invalid)} needs a name of up to 64 letters, digits and _ - . @ $, as in key:ssn`,
    );
  if (invalid !== undefined)
    throw new RangeError(
      `${JSON.stringify(invalid)} is not a kind of mask; use ${MASK_KINDS.join(", ")}, key:NAME or all`,
    );
  if (keys.length > MAX_KEYS) throw new RangeError(`a mask can name at most ${MAX_KEYS} keys`);
  return [...MASK_KINDS.filter((kind) => kinds.has(kind) || kinds.has("all")), ...keys.sort()].join();
}

/** Returns the union of masks. Throws like {@link parseMask}. */
export const joinMasks = (...masks: readonly (Mask | undefined)[]): Mask =>
  masks.some(Boolean) ? parseMask(masks.flatMap(kindsOfMask).join()) : "";

/** Returns the kinds of `mask` that `other` lacks. */
export const maskWithout = (mask: Mask | undefined, other: Mask | undefined): Mask =>
  kindsOfMask(mask)
    .filter((kind) => !kindsOfMask(other).includes(kind))
    .join();

/** Stored rules have this form. A colon would end the prefix, so `key:` is written `key/`. */
const MARK = "own:masks?,";
const PREFIX = /^own:masks\?,([^:&]*)&([^:&]*)&([0-9a-f]*)&([0-9a-f]{32}|):/;

/** Returns undefined if a value of `--format` has no masks. */
export function masksOf(format: string | null | undefined): Masks | undefined {
  const found = format?.startsWith(MARK) ? PREFIX.exec(format) : null;
  if (found === null) return undefined;
  const [, enforced, requested, keyId, key] = found.map((part) => part.replaceAll("/", ":") || undefined);
  return { enforced, requested, keyId, key };
}

/** Returns the rest of a value of `--format`, or undefined if it has only masks. */
export const withoutMasks = (format: string | undefined): string | undefined =>
  format?.startsWith(MARK) ? format.replace(PREFIX, "") || undefined : format;

/** Replaces the masks in a value of `--format`. */
export function withMasks(format: string | undefined, masks: Masks | undefined): string | undefined {
  const { enforced, requested, keyId, key } = masks ?? {};
  if (!enforced && !requested) return withoutMasks(format);
  return `${MARK}${[enforced, requested, keyId, key].join("&").replaceAll(":", "/")}:${withoutMasks(format) ?? ""}`;
}

/** Returns a value of `--format` that detects the format, and has the same masks. */
export const onlyMasks = (format: string | undefined): string | undefined => withMasks(undefined, masksOf(format));

/** Returns a value of `--format` that may be shown to the reader of a masked result. */
export const withoutPseudonymKey = (format: string | undefined): string | undefined =>
  withMasks(format, { ...masksOf(format), key: undefined });

/** Returns the values of `--format` and `--mask` for a suggested command. */
export const formatAndMask = (format: string | undefined): Record<"format" | "mask", string | undefined> => ({
  format: withoutMasks(format),
  mask: masksOf(format)?.requested,
});

export const layersOf = ({ enforced, requested }: Masks = {}): readonly Mask[] =>
  [enforced, requested].flatMap((mask) => mask || []);

export const hasPseudonyms = (masks: Masks | undefined): boolean =>
  layersOf(masks)
    .flatMap(kindsOfMask)
    .some((kind) => kind === "emails" || kind === "ips");

/** Returns the key with an ID, or undefined if this process does not have it. A local query has no ID. */
export type PseudonymKeyOf = (keyId: string | undefined) => PseudonymKey | undefined;

export const NO_PSEUDONYM_KEY = "has no key for the pseudonyms of this request; run the command again";

/** Returns undefined if the request has no masks, and `no-key` if it must be refused. */
export function scanMaskOf(
  format: string | undefined,
  keyOf: PseudonymKeyOf | undefined,
): ScanMask | "no-key" | undefined {
  const masks = masksOf(format);
  if (!hasPseudonyms(masks)) return masks && { layers: layersOf(masks) };
  const key = masks?.key ?? keyOf?.(masks?.keyId);
  return key === undefined ? "no-key" : { layers: layersOf(masks), key };
}
