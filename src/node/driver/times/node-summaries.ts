/** A node stores its time summaries among the cached vertices, and trusts them as long as a file keeps its generation. */

import { digestOf } from "../../../base/digest.js";
import type { VertexKey } from "../../../base/ids.js";
import { isKeptGeneration, lineageOf, SEMANTICS_VERSION } from "../../../job/manifest.js";
import type { Store } from "../../../ports/store.js";
import type { SummarizedText, SummaryStore } from "../../../ports/summary-store.js";

const keyOf = ({ id }: SummarizedText): VertexKey =>
  digestOf(`logmr times\0${SEMANTICS_VERSION}\0${id}`) as string as VertexKey;

export const nodeSummaryStore = (store: Pick<Store, "getVertex" | "putVertex">): SummaryStore => ({
  savesEveryScan: false,

  textOf({ source, path, holeSize, generation, listedVersion, encoding, sealedSize }) {
    // The frames of kept text have their times, and the copy of a journal changes with each listing.
    if (generation === undefined || isKeptGeneration(generation) || listedVersion?.kind === "generation")
      return undefined;
    const identity = lineageOf(generation) ?? `${path}\0${generation}`;
    return { id: `${source}\0${identity}\0${holeSize}`, sealedSize: encoding === undefined ? sealedSize : 0 };
  },

  load: (text) => store.getVertex(keyOf(text)),
  save: (text, summary) => store.putVertex(keyOf(text), summary),
});
