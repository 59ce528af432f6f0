/** What the real builds of earlier releases stored and sent. See docs/internals/testing.md#earlier-releases. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import { packageRoot } from "../../src/base/package-root.js";

/** Every published release. */
export const OLD_RELEASES = ["0.1", "0.2", "0.3", "0.4", "0.5", "0.6", "0.7", "0.8", "0.9"] as const;

/** Bytes are Latin-1 text. */
export interface Fixtures {
  /** Of the node `one` of a stopped, secured cluster. `job` counted the 50 lines of a log. */
  readonly "data-directory": { readonly id: string; readonly job: string; readonly files: Record<string, string> };
  /** A compressed log with the orders `Order-0` to `Order-1999`, and the file that `logmr index` wrote for it. Only 0.3 has it. */
  readonly index: { readonly archive: string; readonly mtimeMs: number; readonly name: string; readonly index: string };
  /** The gRPC calls of the release's client, with the responses of its own node, whose source `web` had `logs`. */
  readonly requests: {
    readonly logs: Record<string, string>;
    readonly commands: readonly { readonly command: string; readonly calls: readonly RecordedCall[] }[];
  };
}

export interface RecordedCall {
  readonly path: string;
  /** Length-prefixed messages. */
  readonly request: string;
  readonly response: string;
  /** Absent if the client cancelled the call. */
  readonly status?: string;
}

export function fixtureOf<Name extends keyof Fixtures>(release: string, name: Name): Fixtures[Name] {
  const path = join(packageRoot(), "test/unit/release/fixtures", release, `${name}.json.br`);
  return JSON.parse(brotliDecompressSync(readFileSync(path)).toString());
}
