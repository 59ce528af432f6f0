/** What a cluster certifies about a restricted node. */

import { type NodeId, nodeId } from "../base/ids.js";

export interface RestrictedIdentity {
  readonly id: NodeId;
  readonly name: string;
  /** The only sources that it may offer. */
  readonly sources: readonly string[];
  /** The ID of the Kubernetes cluster that has proven its name. Absent if the node chose the name. */
  readonly provenIn?: string;
}

export const RESTRICTED_NAME_RULE =
  "the name of a restricted node must start with a letter or digit, and have up to 200 letters, digits and . _ -; choose one with --name";

/** It appears in results and in paths, so it cannot imitate another name with spaces or other scripts. */
export const isRestrictedName = (text: string): boolean => /^[A-Za-z0-9][\w.-]{0,199}$/.test(text);

/** The zones that a restricted node may have. */
export const RESTRICTED_ZONE = /^[\p{L}\p{N} .:/_-]{0,64}$/u;

/** Returns its entry in `ClusterFile.stays`. A bare ID there would earn the issuer's key. */
export const stayOf = ({ id, name, sources, provenIn }: RestrictedIdentity): string =>
  ["restricted", id, name, sources.join(), provenIn ?? []].flat().join(":");

/** Reverses {@link stayOf}. Returns undefined for the entry of a full node. */
export function parseStay(entry: string): RestrictedIdentity | undefined {
  const [kind, id = "", name = "", sources = "", provenIn] = entry.split(":");
  return kind === "restricted"
    ? { id: nodeId(id), name, sources: sources.split(","), ...(provenIn && { provenIn }) }
    : undefined;
}
