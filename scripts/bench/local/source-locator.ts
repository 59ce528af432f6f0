/** Maps a position in a bundle to its source file, using the source map next to the bundle. */

import { existsSync, readFileSync } from "node:fs";
import { SourceMap } from "node:module";
import { fileURLToPath } from "node:url";

export interface BundlePosition {
  readonly url: string;
  /** Line and column are zero-based, as in V8 profiles. */
  readonly lineNumber: number;
  readonly columnNumber: number;
}

export class SourceLocator {
  readonly #maps = new Map<string, SourceMap | undefined>();

  /** Returns the path or URL of the source, or the bundle's URL if it has no source map. */
  sourceOf({ url, lineNumber, columnNumber }: BundlePosition): string {
    const entry = this.#mapOf(url)?.findEntry(lineNumber, columnNumber);
    return entry !== undefined && "originalSource" in entry ? entry.originalSource : url;
  }

  #mapOf(url: string): SourceMap | undefined {
    if (this.#maps.has(url)) return this.#maps.get(url);
    const file = url.startsWith("file:") ? `${fileURLToPath(url)}.map` : undefined;
    const map =
      file !== undefined && existsSync(file) ? new SourceMap(JSON.parse(readFileSync(file, "utf8"))) : undefined;
    this.#maps.set(url, map);
    return map;
  }
}
