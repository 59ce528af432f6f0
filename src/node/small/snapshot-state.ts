/**
 * A client carries the manifest of its snapshot from one query to the next, so any node can continue it. Nodes trust a manifest, so
 * it is signed. For a masked user, it is encrypted.
 */

import { createHmac, timingSafeEqual } from "node:crypto";
import { deflateJson, inflateJson } from "../../base/deflated-json.js";
import { type Manifest, SEMANTICS_VERSION } from "../../job/manifest.js";
import { masksOf } from "../../job/masks.js";
import { fromOpaque, toOpaque } from "../security/opaque-bytes.js";

const MAC_BYTES = 32;
const PURPOSE = "snapshot";

const macOf = (secret: string, body: Uint8Array): Buffer =>
  createHmac("sha256", secret).update("logmr snapshot\0").update(body).digest();

/** `secret` is one that all nodes share. */
export function encodeSnapshotState({ parts: _, ...manifest }: Manifest, secret: string): Uint8Array {
  const body = deflateJson(manifest);
  if (masksOf(manifest.request.format)?.enforced !== undefined) return toOpaque(body, secret, PURPOSE);
  return Buffer.concat([macOf(secret, body), body]);
}

/** Returns undefined unless a node with the same secret has made the state. */
export function decodeSnapshotState(state: Uint8Array, secret: string): Manifest | undefined {
  const rest = state.subarray(MAC_BYTES);
  const isSigned = rest.length > 0 && timingSafeEqual(macOf(secret, rest), state.subarray(0, MAC_BYTES));
  const body = isSigned ? rest : fromOpaque(state, secret, PURPOSE);
  if (body === undefined) return undefined;
  const manifest = inflateJson(body) as Manifest | undefined;
  return manifest?.semanticsVersion === SEMANTICS_VERSION ? manifest : undefined;
}
