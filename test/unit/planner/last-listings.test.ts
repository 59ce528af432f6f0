import { expect, test } from "vitest";
import type { NodeId } from "../../../src/base/ids.js";
import { LastListings } from "../../../src/planner/finding/last-listings.js";
import type { FileDescription } from "../../../src/ports/source-catalog.js";

test("Only the listings of shared sources and of members that may return are retained", () => {
  const listings = new LastListings();
  const nodes = [null, "alive", "dead", "left", "forgotten"] as (NodeId | null)[];
  const parts = nodes.map((node) => ({ source: "web", node, permitted: undefined }));
  for (const part of parts)
    listings.record(part, "**", { files: [{ path: "a.log", size: 7 } as FileDescription], lists: [] });
  listings.retain((["alive", "dead", "left"] as const).map((state) => ({ id: state as NodeId, state })));
  expect(parts.map((part) => listings.totalOf(part)?.bytes)).toEqual([7, 7, 7, undefined, undefined]);
});
