/** Converts an opened snapshot to and from the wire format. */

import type { JobId } from "../base/ids.js";
import { LogTraits, type OpenedSnapshot as WireSnapshot } from "../generated/logmr/v1/jobs.js";
import type { OpenedSnapshot } from "../planner/snapshot-facts.js";

export const openedToWire = ({ id, isGuess, runsJobs, facts }: OpenedSnapshot): WireSnapshot => ({
  id,
  isGuess,
  fields: [...facts.fields],
  traits: facts.traits,
  bytes: BigInt(facts.bytes),
  files: facts.files,
  holdersTotal: facts.holders,
  sources: [...facts.sources],
  runsJobs,
});

export function openedFromWire({
  id,
  isGuess,
  runsJobs,
  fields,
  files,
  sources,
  ...rest
}: WireSnapshot): OpenedSnapshot {
  const traits = rest.traits ?? LogTraits.decode(new Uint8Array());
  const facts = { fields, traits, bytes: Number(rest.bytes), files, holders: rest.holdersTotal, sources };
  return { id: id as JobId, isGuess, runsJobs, facts };
}
