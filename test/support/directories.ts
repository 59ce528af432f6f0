/** Temporary directories for tests and tools. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Creates an empty directory with `label` in its name. The caller removes it with {@link removeDirectory}. */
export const temporaryDirectory = (label: string): string => mkdtempSync(join(tmpdir(), `logmr-${label}-`));

/** Removes a directory if it exists. Retries, because a process that was just killed may still write to it. */
export const removeDirectory = (path: string): void => rmSync(path, { recursive: true, force: true, maxRetries: 5 });
