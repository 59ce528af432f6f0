/** Converts the segments in a data directory to another encryption key. */

import { closeSync, existsSync, fstatSync, fsyncSync, openSync, readdirSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Key } from "../runtime/encryption.js";
import { contentBytesOf, DecryptionError, FileAppender } from "../runtime/private-file.js";
import { syncToDisk } from "../runtime/replace-file.js";
import { closing } from "../runtime/with-file.js";
import { readerAt, readRange } from "../sources/files/read-at.js";
import { footersDirectory, keptDirectory } from "./keep-settings.js";
import { hasSignature, numbersOf } from "./segments/segment-format.js";
import { segmentKey } from "./stores/directory-store.js";

/** Returns undefined unless the file is an intact segment under this key. */
function contentOf(path: string, dataKey: Key | undefined): Buffer | undefined {
  const key = segmentKey(dataKey, path);
  const descriptor = openSync(path, "r");
  try {
    const content = readRange(readerAt(descriptor, 0, key), 0, contentBytesOf(fstatSync(descriptor).size, key));
    return hasSignature(content) ? content : undefined;
  } catch (error) {
    if (error instanceof DecryptionError) return undefined;
    throw error;
  } finally {
    closeSync(descriptor);
  }
}

/** It can be repeated after a crash, because it skips the files that the old key cannot read. Throws on I/O errors. */
export function convertSegments(
  dataDir: string,
  { key, oldKey }: Readonly<Record<"key" | "oldKey", Key | undefined>>,
): void {
  rmSync(footersDirectory(dataDir), { recursive: true, force: true });
  const directory = keptDirectory(dataDir);
  for (const name of existsSync(directory) ? readdirSync(directory, { recursive: true, encoding: "utf8" }) : []) {
    const path = join(directory, name);
    // An unfinished segment would stay unencrypted.
    if (name.endsWith(".new")) rmSync(path, { force: true });
    const content = numbersOf(name.split("/").slice(2).join("/")) && contentOf(path, oldKey);
    if (content === undefined) continue;
    closing(openSync(`${path}.new`, "w", 0o600), (descriptor) => {
      new FileAppender(descriptor, segmentKey(key, path)).append(content);
      fsyncSync(descriptor);
    });
    renameSync(`${path}.new`, path);
    syncToDisk(dirname(path));
  }
}
