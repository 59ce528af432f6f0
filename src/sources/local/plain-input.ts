/** A file whose bytes are its text. Its sample is read again where it is asked for later: those of many files fill the memory. */

import { closeSync, openSync, readSync } from "node:fs";
import type { Locator } from "../../ports/executor.js";
import { SAMPLE_BYTES } from "../file-heads.js";
import { type FileVersion, FileVersions } from "../files/file-version.js";
import { asInputError } from "../input-error.js";
import { fileLocator } from "../open-reader.js";
import type { InputFile, KnownFormat } from "./input-file.js";

/** And of its end, which may show other columns. */
export const END_BYTES = 8 * 1024;

/** Whether there are no lines to tell a format from. */
export const isEmptyInput = (input: InputFile): boolean =>
  input instanceof PlainInput ? input.size === 0 : input.sample.length === 0;

interface KnownOfFile {
  readonly place?: number;
  /** Good until {@link PlainInput.forgetSample}; read when it is asked for if it is absent. */
  readonly sample?: Uint8Array;
  readonly isUtf8?: boolean;
}

export class PlainInput implements InputFile {
  readonly path: string;
  readonly isUtf8: boolean;
  knownFormat?: KnownFormat;
  readonly #version: FileVersion | FileVersions;
  readonly #place: number;
  #sample: Uint8Array | undefined;

  /** `version`: its own, or those of many files, of which it has a place. */
  constructor(path: string, version: FileVersion | FileVersions, { place = 0, sample, isUtf8 = false }: KnownOfFile) {
    this.path = path;
    this.#version = version;
    this.#place = place;
    this.#sample = sample;
    this.isUtf8 = isUtf8;
  }

  get locator(): Locator {
    return fileLocator(this.path);
  }

  get version(): FileVersion {
    return this.#version instanceof FileVersions ? this.#version.get(this.#place) : this.#version;
  }

  get size(): number {
    return this.version.size;
  }

  get mtimeMs(): number {
    return this.version.mtimeMs;
  }

  get isSampleWhole(): boolean {
    return this.size <= SAMPLE_BYTES;
  }

  get sample(): Uint8Array {
    return this.#sample ?? this.#read(0, Math.min(SAMPLE_BYTES, this.size));
  }

  get end(): Uint8Array | undefined {
    return this.isSampleWhole ? undefined : this.#read(this.size - END_BYTES, END_BYTES);
  }

  forgetSample(): void {
    this.#sample = undefined;
  }

  #read(position: number, length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    let descriptor: number | undefined;
    try {
      descriptor = openSync(this.path, "r");
      return bytes.subarray(0, readSync(descriptor, bytes, 0, length, position));
    } catch (error) {
      throw asInputError(error, this.path);
    } finally {
      if (descriptor !== undefined) closeSync(descriptor);
    }
  }
}
