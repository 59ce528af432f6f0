/** Copies one part of a manifest. The compiler checks that each list of fields is complete. */

import type { FileSnapshot, ScanHeader } from "./manifest.js";

type Fields<Part> = Readonly<Record<keyof Part, true>>;

const SNAPSHOT: Fields<FileSnapshot> = {
  nowMs: true,
  spanLevel: true,
  files: true,
  kinds: true,
  zones: true,
  inputs: true,
  indexed: true,
  seek: true,
  extent: true,
  hasInferredTypes: true,
  hasSeveralAccessLogs: true,
  readsStoredView: true,
  lacking: true,
  dropped: true,
  replaced: true,
  omitsHolders: true,
  unneeded: true,
  gaps: true,
};

const SCAN_HEADER: Fields<ScanHeader> = {
  jobId: true,
  clientKey: true,
  request: true,
  planner: true,
  semanticsVersion: true,
  isClusterJob: true,
  mayDropHolders: true,
  parts: true,
  compiledMap: true,
  nowMs: true,
  kinds: true,
};

const partOf = <Part extends object>(whole: Part, fields: Fields<Part>): Part =>
  Object.fromEntries(Object.entries(whole).filter(([name]) => Object.hasOwn(fields, name))) as Part;

export const snapshotOf = (manifest: FileSnapshot): FileSnapshot => partOf(manifest, SNAPSHOT);

/** The kinds have no paths, which only notes need. */
export function scanHeaderOf(manifest: ScanHeader): ScanHeader {
  const header = partOf(manifest, SCAN_HEADER);
  return header.kinds ? { ...header, kinds: header.kinds.map((kind) => ({ ...kind, paths: [] })) } : header;
}
