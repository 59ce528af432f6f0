/** Assembles the parts of a node that list files and plan jobs. */

import type { Member } from "../cluster/member.js";
import type { Clock } from "../ports/clock.js";
import type { Exchange } from "../ports/exchange.js";
import type { SourceCatalog } from "../ports/source-catalog.js";
import type { Store } from "../ports/store.js";
import { SourceFinder } from "./finding/source-files.js";
import { HeldLists } from "./holder/held-lists.js";
import { ListingCatalog } from "./holder/listing-catalog.js";
import { ListingStore } from "./holder/listing-store.js";
import { SourcePlanner } from "./planner.js";

interface Needed {
  /** The node's own files. */
  readonly sources: SourceCatalog;
  readonly exchange: Exchange;
  readonly store: Store;
  readonly clock: Clock;
}

interface PlanningPorts {
  readonly catalog: SourceCatalog;
  readonly finder: SourceFinder;
  readonly lists: HeldLists;
  readonly planner: SourcePlanner;
}

export function planningPorts(
  self: Pick<Member, "id" | "zone" | "threads">,
  { sources, exchange, store, clock }: Needed,
): PlanningPorts {
  const listings = new ListingStore(store);
  const catalog = new ListingCatalog(sources, listings, self, clock);
  const finder = new SourceFinder(catalog, exchange, clock);
  const lists = new HeldLists(catalog, listings, self.id, clock);
  // A job may take over from a small query before a slow holder has stored its list.
  const get: ListingStore["get"] = (digest, source, submitter) =>
    listings.get(digest, source, submitter) ?? lists.get({ digest, source }, submitter);
  return { catalog, finder, lists, planner: new SourcePlanner(self.id, finder, clock, { get }) };
}
