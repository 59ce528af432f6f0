/** Searches the restricted node's data directory for texts that only full nodes may have. */

import { MarkerSearch } from "../../../test/support/find-marker.js";
import type { Recorder } from "./recorder.js";

const holds = (dataDir: string, text: string): boolean => new MarkerSearch(text, dataDir).search().withMarker.size > 0;

export class Canaries {
  readonly #texts: ReadonlyMap<string, string>;
  /** Those not yet found on a full node. Until then, their absence elsewhere proves nothing. */
  readonly #unconfirmed: Map<string, string>;

  /** `texts` has each canary by its description. */
  constructor(texts: Readonly<Record<string, string>>) {
    this.#texts = new Map(Object.entries(texts));
    this.#unconfirmed = new Map(this.#texts);
  }

  /** `restricted` and `full` are data directories. */
  search(restricted: string, full: readonly string[], recorder: Pick<Recorder, "found" | "checked" | "event">): void {
    for (const [name, text] of this.#unconfirmed) {
      if (full.some((dataDir) => holds(dataDir, text))) this.#unconfirmed.delete(name);
      else recorder.event(`no full node has ${name}`);
    }
    for (const [name, text] of this.#texts) {
      const { written, withMarker } = new MarkerSearch(text, restricted).search();
      if (withMarker.size > 0)
        recorder.found({ kind: "leaked canary", atMs: Date.now(), text: `${name} is in ${[...withMarker]}` });
      if (written.size > 0 && this.#unconfirmed.size === 0) recorder.checked("searches for a canary");
    }
  }
}
