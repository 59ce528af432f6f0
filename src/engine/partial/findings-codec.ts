/**
 * Encodes a partial's findings and dropped values, which are stored between its rows and its trailer. The encoding does not depend on
 * input order.
 */

import { DROP_CAUSES, type DroppedValues, droppedField, mergeDropped } from "../../job/dropped-values.js";
import type { Finding } from "../../job/findings.js";
import type { ScanCounters } from "../../job/result.js";
import { PartialError } from "../errors/partial-error.js";

/** Layout of one finding. The field name follows, padded to a multiple of 8 bytes. */
const FINDING = { tokenClass: 0, nameBytes: 4, position: 8, sizeBytes: 16 } as const;

const paddedTo8 = (bytes: number): number => Math.ceil(bytes / 8) * 8;

/** Dropped values have the layout of a finding. Their class is this plus the index of their cause, and their position is their count. */
const DROPPED_CLASS = 2 ** 29;

type Findings = Pick<ScanCounters, "findings" | "dropped">;

/** The name is the example, preceded by one character for its length, and followed by the column. */
const asFinding = ({ column, cause, count, example }: DroppedValues): Finding => ({
  field: String.fromCharCode(example.length) + example + column,
  tokenClass: DROPPED_CLASS + DROP_CAUSES.indexOf(cause),
  position: count,
});

function asDropped({ field, tokenClass, position }: Finding): DroppedValues | undefined {
  const cause = DROP_CAUSES[tokenClass - DROPPED_CLASS];
  const end = 1 + field.charCodeAt(0);
  return cause && { column: field.slice(end), cause, count: position, example: field.slice(1, end) };
}

/** Returns an empty array if there are no findings, which is the usual case. */
export function encodeFindings({ findings = [], dropped = [] }: Findings): Uint8Array {
  const named = [...findings, ...dropped.map(asFinding)]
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
export function decodeFindings(bytes: Uint8Array): Findings {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const findings: Finding[] = [];
  const dropped: DroppedValues[] = [];
  let at = 0;
  while (at + FINDING.sizeBytes <= bytes.length) {
    const nameStart = at + FINDING.sizeBytes;
    const nameBytes = view.getUint32(at + FINDING.nameBytes, true);
    const finding: Finding = {
      field: Buffer.from(bytes.subarray(nameStart, nameStart + nameBytes)).toString(),
      tokenClass: view.getUint32(at + FINDING.tokenClass, true),
      position: view.getFloat64(at + FINDING.position, true),
    };
    const values = asDropped(finding);
    if (values === undefined) findings.push(finding);
    else dropped.push(values);
    at = nameStart + paddedTo8(nameBytes);
  }
  if (at !== bytes.length) {
    throw new PartialError("malformed", "A partial's findings do not match their declared length; run the query again");
  }
  return { ...(findings.length > 0 && { findings }), ...droppedField(mergeDropped([], dropped)) };
}
