/** Builds the substring index of a compressed file. */

import { statSync } from "node:fs";
import type { IndexBuilder } from "../../engine/front/text-index.js";
import { InputError } from "../model/input-error.js";
import { withReader } from "../reading/open-reader.js";
import { type IndexSizes, type IndexStore, indexNameOf, type StoredFile } from "./index-store.js";

const READ_BYTES = 1024 * 1024;

/** Stores the index under `name`. Throws an InputError if the file cannot be decoded or changes meanwhile, or a system error. */
export function indexFile(file: StoredFile, name: string, store: IndexStore, builder: IndexBuilder): IndexSizes {
  const buffer = new Uint8Array(READ_BYTES);
  try {
    withReader(file, (read) => {
      for (let count = read(buffer, 0); count > 0; count = read(buffer, builder.textBytes))
        builder.add(buffer.subarray(0, count));
    });
  } catch (error) {
    builder.finish();
    throw error;
  }
  const { textBytes } = builder;
  const index = builder.finish();
  if (file.locator.kind === "file" && currentNameOf(file) !== name) {
    throw InputError.about("changed", file.path, "changed while it was being indexed. Try again.");
  }
  store.write(name, index);
  return { textBytes, indexBytes: index.length };
}

function currentNameOf(file: StoredFile): string | undefined {
  const stats = statSync(file.locator.path, { throwIfNoEntry: false });
  const { path, locator, encoding } = file;
  return (
    stats && indexNameOf({ path, locator, size: stats.size, mtimeMs: stats.mtimeMs, ...(encoding && { encoding }) })
  );
}
