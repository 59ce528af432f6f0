/** The status of a job that runs on two nodes. */

import type { JobId, NodeId } from "../../../src/base/ids.js";
import type { JobStatus } from "../../../src/job/status.js";

export const runningStatus: JobStatus = {
  id: "0123456789abcdef0123" as JobId,
  state: "RUNNING",
  sql: "SELECT count(*) FROM 'web:*'",
  title: null,
  continues: null,
  submitted: "2026-03-02T10:00:00.000Z",
  ended: null,
  format: null,
  coverage: 0.5,
  bytesDone: 50_000_000,
  bytesTotal: 100_000_000,
  chunksDone: 3,
  chunksTotal: 10,
  nodes: ["a", "b"],
  copies: 3,
  missing: [],
  unparsed: 0,
  unfitting: [],
  notes: [],
  typedNotes: [],
  manifestDigest: "d",
  root: "node-a" as NodeId,
  error: null,
  holders: 1,
  holdersTotal: 1,
  submitter: "ada",
  sources: ["web"],
  absentHolders: [],
  nodeProgress: [
    { node: "alpha", bytesDone: 40_000_000, bytesTotal: 60_000_000 },
    { node: "b", bytesDone: 10_000_000, bytesTotal: 40_000_000 },
  ],
};
