/** Runs the masking kernel. Each thread that masks has an instance for that alone, because a scan resets the memory of its own. */

import { MASK_KINDS, type ScanMask } from "../../../job/masks.js";
import type { Address } from "../kernel-exports.js";
import { Kernels } from "../kernels.js";
import type { Region } from "../linear-memory.js";
import { storeMaskSettings, workspaceBytes } from "./mask-tables.js";

/** The tables of a mask take about 2 MiB. */
const MAX_STORED_MASKS = 8;
const MIN_TEXT_BYTES = 512 * 1024;
/** The kernel reads a little past the text. */
const SLACK_BYTES = 64;
const NEWLINE = 0x0a;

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
    memory.write(text, address);
    memory.bytes.fill(NEWLINE, address + text.length, address + text.length + SLACK_BYTES);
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

/** Masks a text as it stands. `engine/masking/mask-lines.ts` also applies what its wrappers and its format hide. */
export function runMasker(text: Uint8Array, mask: ScanMask): ReturnType<Masker["run"]> {
  masker ??= new Masker();
  return masker.run(text, mask);
}

/** Whether a mask finds anything in a text. */
export const isMaskable = (text: string, mask: ScanMask): boolean => runMasker(Buffer.from(text), mask).found !== 0;

/** Returns the kinds for the kernel's bits, such as `secrets,ips`. */
export const kindsText = (bits: number): string => MASK_KINDS.filter((_, bit) => (bits >> bit) & 1).join();

/** The function `sensitive_kinds`. */
export function sensitiveKindsOf(text: string): string | null {
  return kindsText(runMasker(Buffer.from(text), { layers: [MASK_KINDS.join()] }).found) || null;
}
