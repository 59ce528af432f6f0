/** Connects the driver to a node's small queries, in both directions. A local query has none. */

import type { JobId, NodeId } from "../../base/ids.js";
import type { KnownJob } from "../../cluster/job/user-job-limit.js";
import type { NodeDescription, View } from "../../cluster/member.js";
import type { Protocol } from "../../cluster/protocol.js";
import type { MapPlan } from "../../engine/plan.js";
import type { Manifest, ManifestFile, ScanHeader } from "../../job/manifest.js";
import type { Note } from "../../job/note.js";
import type { JobStatus } from "../../job/status.js";
import type { Cancel } from "../../ports/clock.js";
import type { HolderEvents, HolderRequest } from "../../ports/holder-requests.js";
import type { OldPrefix } from "./times/skip-old.js";
import type { TransientScan } from "./vertex-run.js";

/** What small queries need from the driver. */
export interface DriverServices {
  readonly self: NodeDescription;
  readonly protocol: Protocol;
  view(): View;
  hasJoined(): boolean;
  /** Returns a function that looks up what the time summaries say about each file of a scan. */
  oldPrefixes(header: ScanHeader, map: MapPlan): (file: ManifestFile) => OldPrefix | undefined;
  /** Returns false once the node is shutting down. */
  isRunning(): boolean;
  /** Waits until the member list is up to date, as after a freeze. */
  whenCaughtUp(done: () => void): void;
  clusterNotes(view: View): readonly Note[];
  /** The running jobs in the whole cluster. */
  runningJobs(): readonly KnownJob[];
  /** Whether this node stores the job, or has heard that it is running. */
  hasJob(id: JobId): boolean;
  /** Scans all files of a manifest, and keeps nothing. */
  scan(manifest: Manifest, scan: TransientScan): Cancel;
  /** Sends a message to the small queries of all other members. */
  announce(message: unknown): void;
  send(to: NodeId, message: unknown): void;
}

/** What the driver passes on to small queries, and asks them. */
export interface SmallQueryHooks {
  serve(request: HolderRequest, events: HolderEvents): Cancel;
  /** Whether a client or another node waits for a reply. */
  readonly isServing: boolean;
  /** Called during a graceful shutdown, so that open snapshots survive it. */
  saveLists(): void;
  /** The message comes from the network, and has not been validated. */
  receive(from: NodeId, message: unknown): void;
  /** Returns the manifest of a snapshot that a job may continue. */
  manifestOf(snapshot: JobId): Manifest | undefined;
  /** The running queries of a user in the whole cluster. */
  queriesOf(user: string): readonly JobId[];
  /** The statuses of the running queries of users, or of the query with this ID. */
  statuses(id?: JobId): readonly JobStatus[];
  /** The last status of a query that was listed while it ran, for a few seconds after its end. */
  endedStatus(id: JobId): JobStatus | undefined;
  /** Returns undefined if no query with this ID is running. */
  cancel(id: JobId): JobStatus | undefined;
}
