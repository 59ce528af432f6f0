/** Runs the masking kernel. Each thread that masks has an instance for that alone, because a scan resets the memory of its own. */

import { MASK_KINDS, type ScanMask } from "../../job/masks.js";
import type { Address } from "../kernels/kernel-exports.js";
import { Kernels } from "../kernels/kernels.js";
import type { Region } from "../kernels/linear-memory.js";
import { hiddenTextsIn } from "./hidden-texts.js";
import { storeMaskSettings, workspaceBytes } from "./mask-tables.js";

/** The tables of a mask take about 1 MiB. */
const MAX_STORED_MASKS = 8;
const MIN_TEXT_BYTES = 512 * 1024;
/** The kernel reads a little past the text. */
const SLACK_BYTES = 64;

class Masker {
  readonly #kernels = Kernels.instantiate();
  readonly #settings = new Map<string, readonly Address[]>();
  #region: Region | undefined;

  /** Returns the masked text, which is valid until the next call, and a bit for each kind and each wrapper that was found. */
  run(
    text: Uint8Array,
    mask: ScanMask,
  ): { readonly masked: Buffer; readonly found: number; readonly wrappers: number } {
    const { memory, call } = this.#kernels;
    const layers = this.#settingsOf(mask);
    const capacity = Math.max(MIN_TEXT_BYTES, text.length) + SLACK_BYTES;
    this.#region = memory.enlarge(this.#region, capacity + workspaceBytes(capacity));
    const { address } = this.#region;
    const masked = memory.texts.subarray(address, address + text.length);
    // Unlike `set`, `fill` copies into shared memory at full speed from any address.
    if (text.length > 0) masked.fill(text);
    memory.bytes.fill(0, address + text.length, address + text.length + SLACK_BYTES);
    const wrappers = call.findWrappers(address, text.length);
    let found = 0;
    for (const settings of layers) found |= call.maskText(settings, address, text.length, address + capacity, 1);
    return { masked, found, wrappers };
  }

  #settingsOf({ layers, key }: ScanMask): readonly Address[] {
    const { memory } = this.#kernels;
    const name = `${key} ${layers.join(" ")}`;
    const known = this.#settings.get(name);
    if (known !== undefined) return known;
    if (this.#settings.size === MAX_STORED_MASKS) {
      memory.releaseAll();
      this.#settings.clear();
      this.#region = undefined;
    }
    const stored = layers.map((layer) => storeMaskSettings(memory, layer, key));
    this.#settings.set(name, stored);
    return stored;
  }
}

let masker: Masker | undefined;

/** Masks lines of a log. The result has the same length, and is valid only until this thread masks anything else. */
export function maskedView(lines: Uint8Array, mask: ScanMask): Buffer {
  masker ??= new Masker();
  const { masked, wrappers } = masker.run(lines, mask);
  const hidden = hiddenTextsIn(Buffer.from(lines.buffer, lines.byteOffset, lines.length), wrappers);
  if (hidden.length === 0) return masked;
  const rest = Buffer.from(lines);
  for (const { start, end } of hidden.flatMap(({ ranges }) => ranges)) rest.fill(" ", start, end);
  rest.fill(masker.run(rest, mask).masked);
  for (const { ranges, text, encode } of hidden) {
    const encoded = encode(masker.run(text, mask).masked);
    let at = 0;
    for (const { start, end } of ranges) at += encoded.copy(rest, start, at, at + end - start);
  }
  return rest;
}

/** Like {@link maskedView}, but returns a copy. */
export const maskBytes = (lines: Uint8Array, mask: ScanMask): Buffer => Buffer.from(maskedView(lines, mask));

/** Whether a mask finds anything in a text. */
export function isMaskable(text: string, mask: ScanMask): boolean {
  masker ??= new Masker();
  return masker.run(Buffer.from(text), mask).found !== 0;
}

/** Returns the kinds for the kernel's bits, such as `secrets,ips`. */
export const kindsText = (bits: number): string => MASK_KINDS.filter((_, bit) => (bits >> bit) & 1).join();

/** The function `sensitive_kinds`. */
export function sensitiveKindsOf(text: string): string | null {
  masker ??= new Masker();
  return kindsText(masker.run(Buffer.from(text), { layers: [MASK_KINDS.join()] }).found) || null;
}
