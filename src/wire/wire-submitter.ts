/** Converts a job's submitter to and from the wire format. */

import type { Submitter as WireSubmitter } from "../generated/logmr/v1/exchange.js";
import type { Submitter } from "../job/submitter.js";

export function submitterToWire(submitter: Submitter | undefined): WireSubmitter | undefined {
  if (submitter === undefined) return undefined;
  const { name, sources } = submitter;
  return { name, allSources: sources === "all", sources: sources === "all" ? [] : [...sources] };
}

export function submitterFromWire(wire: WireSubmitter | undefined): { readonly submitter?: Submitter } {
  if (wire === undefined) return {};
  return { submitter: { name: wire.name, sources: wire.allSources ? "all" : wire.sources } };
}
