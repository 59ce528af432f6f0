/**
 * A client carries the manifest of its snapshot from one query to the next, so any node can continue it. Nodes trust a manifest, so
 * it is signed.
 */

import { createHmac, timingSafeEqual } from "node:crypto";
import { deflateJson, inflateJson } from "../../base/deflated-json.js";
import { type Manifest, SEMANTICS_VERSION } from "../../job/manifest.js";

const MAC_BYTES = 32;

const macOf = (secret: string, body: Uint8Array): Buffer =>
  createHmac("sha256", secret).update("logmr snapshot\0").update(body).digest();

/** `secret` is one that all nodes share. */
export function encodeSnapshotState({ parts: _, ...manifest }: Manifest, secret: string): Uint8Array {
  const body = deflateJson(manifest);
  return Buffer.concat([macOf(secret, body), body]);
}

/** Returns undefined unless a node with the same secret has made the state. */
export function decodeSnapshotState(state: Uint8Array, secret: string): Manifest | undefined {
  const body = state.subarray(MAC_BYTES);
  if (body.length === 0 || !timingSafeEqual(macOf(secret, body), state.subarray(0, MAC_BYTES))) return undefined;
  const manifest = inflateJson(body) as Manifest | undefined;
  return manifest?.semanticsVersion === SEMANTICS_VERSION ? manifest : undefined;
}
