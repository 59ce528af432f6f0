/**
 * Encodes a partial's findings, which are stored between its rows and its trailer. The encoding does not depend on
 * input order.
 */

import type { Finding } from "../../job/findings.js";
import { PartialError } from "../errors/partial-error.js";

/** Layout of one finding. The field name follows, padded to a multiple of 8 bytes. */
const FINDING = { tokenClass: 0, nameBytes: 4, position: 8, sizeBytes: 16 } as const;

const paddedTo8 = (bytes: number): number => Math.ceil(bytes / 8) * 8;

/** Returns an empty array if there are no findings, which is the usual case. */
export function encodeFindings(findings: readonly Finding[] = []): Uint8Array {
  const named = findings
    .map((finding) => ({ ...finding, name: Buffer.from(finding.field) }))
    .sort((left, right) => Buffer.compare(left.name, right.name) || left.tokenClass - right.tokenClass);
  const sizeBytes = named.reduce((sum, { name }) => sum + FINDING.sizeBytes + paddedTo8(name.length), 0);
  const bytes = new Uint8Array(sizeBytes);
  const view = new DataView(bytes.buffer);
  let at = 0;
  for (const { name, tokenClass, position } of named) {
    view.setUint32(at + FINDING.tokenClass, tokenClass, true);
    view.setUint32(at + FINDING.nameBytes, name.length, true);
    view.setFloat64(at + FINDING.position, position, true);
    bytes.set(name, at + FINDING.sizeBytes);
    at += FINDING.sizeBytes + paddedTo8(name.length);
  }
  return bytes;
}

/** Decodes bytes whose checksum has been verified. Throws a {@link PartialError} if they are malformed. */
export function decodeFindings(bytes: Uint8Array): readonly Finding[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const findings: Finding[] = [];
  let at = 0;
  while (at + FINDING.sizeBytes <= bytes.length) {
    const nameStart = at + FINDING.sizeBytes;
    const nameBytes = view.getUint32(at + FINDING.nameBytes, true);
    findings.push({
      field: Buffer.from(bytes.subarray(nameStart, nameStart + nameBytes)).toString(),
      tokenClass: view.getUint32(at + FINDING.tokenClass, true),
      position: view.getFloat64(at + FINDING.position, true),
    });
    at = nameStart + paddedTo8(nameBytes);
  }
  if (at !== bytes.length) {
    throw new PartialError("malformed", "A partial's findings do not match their declared length; run the query again");
  }
  return findings;
}
