/**
 * The thread that reads files for a node's catalog. Describing a large source would block the event loop for seconds. All
 * threads of a process share its descriptors, so they are passed as numbers.
 */

import { closeSync } from "node:fs";
import { workerData } from "node:worker_threads";
import type { Digest } from "../../base/ids.js";
import { orElse } from "../../base/or-else.js";
import type { Locator } from "../../ports/executor.js";
import type { Listing } from "../../ports/source-catalog.js";
import { returnMemoryWhenIdle } from "../../runtime/return-memory.js";
import { serveCalls } from "../../runtime/service-thread.js";
import { memberLocator } from "../archives/open-archive.js";
import type { TarMember } from "../decoding/tar.js";
import { Discovery } from "../discover.js";
import { ConfinedDirectory, type SourceScope } from "../files/confined-directory.js";
import { type FileMark, hasMark } from "../files/file-mark.js";
import { readerAt } from "../files/read-at.js";
import type { WatchedSource } from "../gaps/gap-watcher.js";
import { GapWatchers } from "../gaps/gap-watchers.js";
import { nodeIndexDirectory } from "../index/index-directories.js";
import { InputError } from "../model/input-error.js";
import type { KnownFiles } from "../sampling/known-formats.js";
import { DescriptionCache } from "./description-cache.js";
import { type DescribedDirectory, type DirectoryRequest, describeDirectory } from "./directory-source.js";
import { FileGenerations } from "./file-generations.js";
import { digestsOf } from "./job-description.js";
import { ObjectInspector, type ObjectMemberRequest, type ObjectRequest } from "./object-inspector.js";
import { OpenArchives } from "./open-archives.js";
import { unreadableLogs } from "./unreadable-logs.js";

export interface MemberRequest extends SourceScope {
  /** The path of the archive within the directory. */
  readonly archive: string;
  readonly member: string;
  readonly fileBytes: number;
  /** If set, it is checked instead of the digests. */
  readonly mark: FileMark | undefined;
  readonly wallMs: number;
}

/** The `fileBytes` that follow `start` in an open file. */
export type DigestRequest = Readonly<Record<"descriptor" | "start" | "fileBytes", number>>;

export interface InspectorStart {
  readonly dataDir: string;
  /** What the previous thread has handed over. */
  readonly knownFiles: KnownFiles | undefined;
}

const { dataDir, knownFiles } = workerData as InspectorStart;
const state = {
  discovery: new Discovery(),
  descriptions: new DescriptionCache(),
  archives: new OpenArchives(dataDir),
  generations: new FileGenerations(dataDir),
  indexDirectory: nodeIndexDirectory(dataDir),
};

for (const [key, file] of knownFiles ?? []) state.descriptions.knownFiles.set(key, file);

const gapWatchers = new GapWatchers(dataDir);
const objects = new ObjectInspector(state.archives);

/** Every range of a member asks for all of its digests, and an open archive does not change. */
const memberDigests = new WeakMap<TarMember, { readonly fileBytes: number; readonly digests: readonly Digest[] }>();

const operations = {
  describeObjects: (request: ObjectRequest) => objects.describe(request),
  objectMember: (request: ObjectMemberRequest) => objects.openMember(request),

  unreadableLogs,
  watchGaps: async (sources: readonly WatchedSource[]) => gapWatchers.watch(sources),

  /** Returns what the next thread needs, or undefined if this one holds something that would be costly to lose. */
  async handOver(_: undefined): Promise<KnownFiles | undefined> {
    const { archives, descriptions } = state;
    return archives.isEmpty && descriptions.isSmall ? descriptions.knownFiles : undefined;
  },

  /** Describes the files that match a glob, and the gaps among them. */
  async describe(
    request: DirectoryRequest & { readonly source: string },
  ): Promise<DescribedDirectory & Pick<Listing, "gaps">> {
    const { files, pinned } = await describeDirectory(request, state);
    const watcher = request.needles === undefined ? gapWatchers.get(request.source) : undefined;
    const gaps = await watcher?.describe(
      request,
      files.map(({ description }) => description),
    );
    return { files, pinned, gaps: gaps ?? [] };
  },

  /** Computes the digests of each range. They are undefined for a file that is shorter or unreadable. */
  digests: async (ranges: readonly DigestRequest[]) =>
    ranges.map(({ descriptor, start, fileBytes }) =>
      orElse(() => digestsOf(readerAt(descriptor, start), fileBytes), undefined),
    ),

  /** Locates a member of an archive, and computes the digests of its first `fileBytes`. */
  async member(request: MemberRequest): Promise<{ locator: Locator; digests: readonly Digest[] } | undefined> {
    const { archive, fileBytes, mark, wallMs } = request;
    const directory = new ConfinedDirectory(request);
    const file = directory.open(archive);
    if (file === undefined || file instanceof InputError) return undefined;
    try {
      if (mark !== undefined && !hasMark(file.descriptor, mark)) return undefined;
      const open = await state.archives.open(archive, directory.locate(archive), file.descriptor, wallMs);
      const member = open.members.find(({ name }) => name === request.member);
      if (member === undefined || member.end - member.start < fileBytes) return undefined;
      if (mark !== undefined) return { locator: memberLocator(open, member), digests: [] };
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

returnMemoryWhenIdle();
serveCalls(operations);
