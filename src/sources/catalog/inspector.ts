/**
 * The thread for the reads that can take long: compressed files, archives, objects, and shared directories next to a keeper. All
 * threads of a process share its descriptors, so they are passed as numbers.
 */

import { closeSync } from "node:fs";
import { workerData } from "node:worker_threads";
import { cacheSizes } from "../../base/cache.js";
import type { Digest } from "../../base/ids.js";
import type { DiskVersion } from "../../job/manifest-entry.js";
import type { Locator } from "../../ports/executor.js";
import { returnGarbage } from "../../runtime/return-memory.js";
import { serveCalls } from "../../runtime/service-thread.js";
import { memberLocator } from "../archives/open-archive.js";
import { OpenArchives } from "../archives/open-archives.js";
import { SHARED_ARRIVALS_FILE } from "../arrivals/growth-store.js";
import type { ArchiveMember } from "../decoding/tar.js";
import { ConfinedDirectory, type SourceScope } from "../files/confined-directory.js";
import { hasVersion } from "../files/file-version.js";
import { readerAt } from "../files/read-at.js";
import { InputError } from "../model/input-error.js";
import { digestsOf } from "../sampling/job-description.js";
import { SHARED_GENERATIONS_FILE } from "../table/file-generations.js";
import { FileTable } from "../table/file-table.js";
import { directReads } from "../table/slow-reads.js";
import type { DirectoryOperations } from "../table/table-operations.js";
import { unreadableLogs } from "../table/unreadable-logs.js";
import { ObjectInspector, type ObjectMemberRequest, type ObjectRequest } from "./object-inspector.js";

export interface MemberRequest extends SourceScope {
  /** The path of the archive within the directory. */
  readonly archive: string;
  readonly member: string;
  readonly fileBytes: number;
  /** If set, it is checked instead of the digests. */
  readonly version: DiskVersion | undefined;
  readonly wallMs: number;
}

export interface InspectorStart {
  readonly dataDir: string;
}

const { dataDir } = workerData as InspectorStart;
const archives = new OpenArchives(dataDir);
const reads = directReads(archives);
let objects: ObjectInspector | undefined;
let sharedTable: FileTable | undefined;

function objectInspector(): ObjectInspector {
  objects ??= new ObjectInspector(archives);
  return objects;
}

const directories: DirectoryOperations = {
  describe(request) {
    sharedTable ??= new FileTable(
      dataDir,
      { generations: SHARED_GENERATIONS_FILE, arrivals: SHARED_ARRIVALS_FILE },
      reads,
    );
    return sharedTable.describe(request);
  },
  release: async (loanId) => sharedTable?.release(loanId),
  unreadableLogs,
  digests: reads.digests,
  cacheSizes: async () => cacheSizes(),
};

/** Every range of a member asks for all of its digests, and an open archive does not change. */
const memberDigests = new WeakMap<ArchiveMember, { readonly fileBytes: number; readonly digests: readonly Digest[] }>();

const operations = {
  ...reads,
  ...directories,
  describeObjects: (request: ObjectRequest) => objectInspector().describe(request),
  objectMember: (request: ObjectMemberRequest) => objectInspector().openMember(request),

  /** False if the thread holds something that would be costly to lose. */
  mayEnd: async (_: undefined) => archives.isEmpty && objects === undefined && sharedTable === undefined,

  /** Locates a member of an archive, and computes the digests of its first `fileBytes`. */
  async member(request: MemberRequest): Promise<{ locator: Locator; digests: readonly Digest[] } | undefined> {
    const { archive, fileBytes, version, wallMs } = request;
    const directory = new ConfinedDirectory(request);
    const file = directory.open(archive);
    if (file === undefined || file instanceof InputError) return undefined;
    try {
      if (version !== undefined && !hasVersion(file.descriptor, version)) return undefined;
      const open = await archives.open(archive, directory.locate(archive), file.descriptor, wallMs);
      const member = open.members.find(({ name }) => name === request.member);
      if (member === undefined || member.end - member.start < fileBytes) return undefined;
      if (version !== undefined) return { locator: memberLocator(open, member), digests: [] };
      const known = memberDigests.get(member);
      const digests =
        known?.fileBytes === fileBytes
          ? known.digests
          : digestsOf(readerAt(open.descriptor, member.start, open.key), fileBytes);
      memberDigests.set(member, { fileBytes, digests });
      return { locator: memberLocator(open, member), digests };
    } finally {
      closeSync(file.descriptor);
    }
  },
};

export type InspectorOperations = typeof operations;

returnGarbage();
serveCalls(operations);
