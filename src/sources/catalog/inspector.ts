/**
 * The thread that looks at files for the node: what it reads of a large source would keep the event loop from its peers for
 * seconds. Descriptors are the process's, so those that the node opened are read here under their numbers.
 */

import { closeSync } from "node:fs";
import { join } from "node:path";
import { parentPort, workerData } from "node:worker_threads";
import { assert } from "../../base/assert.js";
import type { Digest } from "../../base/ids.js";
import type { Encoding } from "../../job/manifest.js";
import { Discovery } from "../discover.js";
import { InputError } from "../input-error.js";
import { ConfinedDirectory, type SourceScope } from "./confined-directory.js";
import { describeFile, digestsOf, locatedFile, type OpenText } from "./describe-file.js";
import { DescriptionCache } from "./description-cache.js";
import { type DescribedDirectory, type DirectoryRequest, describeDirectory } from "./directory-source.js";
import { FileGenerations } from "./file-generations.js";
import { MemberFiles } from "./member-files.js";

export interface MemberRequest extends SourceScope {
  /** Of the archive, below the directory. */
  readonly archive: string;
  readonly member: string;
  readonly fileBytes: number;
}

export type InspectorRequest = { readonly number: number } & (
  | ({ readonly kind: "describe" } & DirectoryRequest)
  /** A member of an archive, and the digests of its first bytes. */
  | ({ readonly kind: "member"; readonly wallMs: number } & MemberRequest)
  /** Of an open descriptor's first bytes. */
  | { readonly kind: "digests"; readonly file: OpenText; readonly fileBytes: number }
);

/** Without a value: the file could not be read, or not so far. */
export type InspectorReply = { readonly number: number } & (
  | { readonly kind: "described"; readonly found: DescribedDirectory }
  | { readonly kind: "member"; readonly found: Awaited<ReturnType<MemberFiles["find"]>> }
  | { readonly kind: "digests"; readonly digests: readonly Digest[] | undefined }
);

assert(parentPort !== null, "this module runs in a worker thread");
const port = parentPort;

port.on("message", (request: InspectorRequest) => {
  serve(request).then((reply) => port.postMessage(reply));
});

async function serve(request: InspectorRequest): Promise<InspectorReply> {
  const { number, kind } = request;
  if (kind === "describe") return { number, kind: "described", found: await describeDirectory(request, state) };
  if (kind === "member") return { number, kind, found: await findMember(request).catch(() => undefined) };
  try {
    return { number, kind: "digests", digests: digestsOf(request.file, request.fileBytes) };
  } catch {
    return { number, kind: "digests", digests: undefined };
  }
}

const dataDir = String(workerData);
const members = new MemberFiles(dataDir);
const state = {
  discovery: new Discovery(),
  descriptions: new DescriptionCache(),
  archives: members,
  generations: new FileGenerations(dataDir),
};

async function findMember({
  directory,
  linkTargets,
  archive,
  member,
  fileBytes,
  wallMs,
}: MemberRequest & { readonly wallMs: number }) {
  const file = new ConfinedDirectory({ directory, linkTargets }).open(archive);
  if (file === undefined || file instanceof InputError) return undefined;
  const { descriptor } = file;
  try {
    const findEncoding = async (): Promise<Encoding | undefined> => {
      const found = await describeFile(locatedFile(descriptor), archive, { wallMs, detail: "names" });
      assert("kind" in found, "a file whose members are asked for is an archive");
      return found.encoding;
    };
    const path = join(directory, archive);
    return await members.find({ path, name: archive, descriptor, findEncoding, wallMs }, member, fileBytes);
  } finally {
    closeSync(descriptor);
  }
}
