/** Converts an opened snapshot to and from the wire format. */

import type { JobId } from "../base/ids.js";
import { LogTraits, type OpenedSnapshot as WireSnapshot } from "../generated/logmr/v1/jobs.js";
import type { OpenedSnapshot } from "../planner/snapshot-facts.js";

export const openedToWire = ({ id, nowMs, runsJobs, facts }: OpenedSnapshot): WireSnapshot => ({
  id,
  nowMs: nowMs === undefined ? undefined : BigInt(Math.floor(nowMs)),
  fields: [...facts.fields],
  traits: facts.traits,
  bytes: BigInt(facts.bytes),
  holdersTotal: facts.holders,
  sources: [...facts.sources],
  runsJobs,
});

export const openedFromWire = ({
  id,
  nowMs,
  runsJobs,
  fields,
  traits,
  bytes,
  holdersTotal,
  sources,
}: WireSnapshot): OpenedSnapshot => ({
  id: id as JobId,
  nowMs: nowMs === undefined ? undefined : Number(nowMs),
  runsJobs,
  facts: {
    fields,
    traits: traits ?? LogTraits.decode(new Uint8Array()),
    bytes: Number(bytes),
    holders: holdersTotal,
    sources,
  },
});
