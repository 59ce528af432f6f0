/** How a holder computes the span of its listed files: as the root of a tree that only this node has. */

import type { Manifest } from "../../../job/manifest.js";
import { fileName } from "../../../job/missing-input.js";
import { childrenOf, spansOf, type Vertex } from "../../../job/tree.js";
import type { View } from "../../member.js";
import type { ReportedFailure } from "../fetching/vertex-fetch.js";
import { JobContext } from "../job-context.js";

export interface Expansion {
  readonly context: JobContext;
  /** The vertices of that tree to merge. */
  readonly vertices: readonly Vertex[];
  /** Set if the job needs only this many leading rows. */
  readonly firstRows: number | undefined;
}

/** Returns undefined for any other vertex, and a failure if the list is lost. */
export function expansionOf(
  job: JobContext,
  vertex: Vertex,
  { options, view }: ExpandingNode,
): Expansion | ReportedFailure | undefined {
  if (!job.isListed(vertex)) return undefined;
  const manifest = options.expand(job.manifest, vertex.file);
  if (manifest === undefined) {
    const holder = view.members.find(({ id }) => id === view.self)?.name;
    return {
      failure: "input-changed",
      detail: `the cached list of ${fileName(job.manifest.files[vertex.file])} on ${holder}`,
    };
  }
  const context = new JobContext(manifest);
  const firstRows = options.firstRowsOf(job.manifest);
  const below = firstRows !== undefined || context.isSpan(context.root) ? spansOf : childrenOf;
  return { context, vertices: below(context.shape, context.root), firstRows };
}

/** The part of `ReductionState` that is needed here. */
interface ExpandingNode {
  readonly view: View;
  readonly options: {
    readonly expand: (manifest: Manifest, entry: number) => Manifest | undefined;
    readonly firstRowsOf: (manifest: Manifest) => number | undefined;
  };
}
